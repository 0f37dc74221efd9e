package io.omnisql.session.idempotency;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.sql.Dialect;
import io.omnisql.postgres.sql.Lexer;
import io.omnisql.postgres.sql.Lexer.Token;
import io.omnisql.session.request.Message;
import io.omnisql.session.request.Prepared;
import io.omnisql.session.request.Request;
import io.omnisql.session.request.RequestReader;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The statements that a request executes, and their parameters. It leaves out what a driver may change between two attempts: the protocol,
 * the names of statements and portals, comments, and the length of white space. It reads the request in linear time.
 */
public final class RequestContent {
    /** Stands for any type that is not built in. Its object id differs among the groups of a sharded database. */
    private static final int USER_TYPE = -1;

    private static final int USER_OID_MIN = 16_384;
    private static final int BODY = Frames.HEADER_BYTES;

    private final Map<String, Prepared> prepared;
    private final Dialect dialect;
    private final Map<String, Text> texts = new HashMap<>();
    private final Map<String, byte[]> bodies = new HashMap<>();
    private final Set<String> preparedHere = new HashSet<>();
    private final Map<String, Call> portals = new HashMap<>();
    private final List<Call> executed = new ArrayList<>();

    /** The declared types of a text, and the digests of its statements. */
    @SuppressWarnings("ArrayRecordComponent") // It is never compared.
    private record Text(List<Integer> types, byte[] digests) {}

    /**
     * A text with values for its parameters.
     *
     * @param values their digest; empty without parameters
     */
    @SuppressWarnings("ArrayRecordComponent") // It is never compared.
    private record Call(Text text, byte[] values) {
        Call(Text text) {
            this(text, new byte[0]);
        }
    }

    /** @param prepared the session's statements before the request */
    public RequestContent(Request request, Map<String, Prepared> prepared, Dialect dialect) {
        this.prepared = prepared;
        this.dialect = dialect;
        try {
            request.messages().forEach(this::read);
        } catch (IndexOutOfBoundsException malformed) { // PostgreSQL reports it.
            executed.add(new Call(unknown()));
        }
    }

    /** The SHA-256 of the statements, and of each parameter's declared type, format and bytes. Stored results contain it. */
    byte[] digest() {
        MessageDigest all = sha256();
        for (Call call : executed) {
            all.update(call.text.digests);
            all.update(call.values);
        }
        return all.digest();
    }

    /** @param type 0 if PostgreSQL infers it */
    private static void addValue(MessageDigest digest, int type, boolean isBinary, byte @Nullable [] value) {
        ByteBuffer head = ByteBuffer.allocate(2 * Integer.BYTES + 1);
        if (value == null) {
            digest.update(head.putInt(-1).array());
        } else {
            digest.update(head.putInt(value.length)
                    .putInt(type < 0 || type >= USER_OID_MIN ? USER_TYPE : type)
                    .put((byte) (isBinary ? 1 : 0))
                    .array());
            digest.update(value);
        }
    }

    private void read(Message message) {
        Buffer bytes = message.bytes();
        String first = Messages.text(bytes, BODY);
        switch (message.type()) {
            case 'Q' -> executed.add(new Call(new Text(List.of(), digests(first, 0, true))));
            case 'P' -> texts.put(Objects.requireNonNull(message.name()), parsed(bytes, true));
            case 'B' -> portals.put(first, bound(bytes, BODY + first.length() + 1));
            case 'E' -> executed.add(portals.computeIfAbsent(first, _ -> new Call(unknown())));
            default -> {}
        }
    }

    private Text parsed(Buffer parse, boolean resolvesNames) {
        int at = BODY + Messages.text(parse, BODY).length() + 1;
        String sql = Messages.text(parse, at);
        at += sql.length() + 1;
        List<Integer> types = new ArrayList<>();
        for (int i = 0; i < parse.getUnsignedShort(at); i++) {
            types.add(parse.getInt(at + Short.BYTES + i * Integer.BYTES));
        }
        MessageDigest shortened = sha256();
        byte[] digests = digests(sql, 0, resolvesNames);
        return new Text(types, digests.length > shortened.getDigestLength() ? shortened.digest(digests) : digests);
    }

    private Call bound(Buffer bind, int nameStart) {
        String name = Messages.text(bind, nameStart);
        Text text = texts.computeIfAbsent(RequestReader.truncated(name), known -> definition(known, true));
        int formats = nameStart + name.length() + 1;
        int formatCount = bind.getUnsignedShort(formats);
        int at = formats + Short.BYTES * (formatCount + 1);
        int count = bind.getUnsignedShort(at);
        at += Short.BYTES;
        MessageDigest values = sha256();
        for (int i = 0; i < count; i++) {
            int length = bind.getInt(at);
            at += Integer.BYTES;
            Objects.checkFromIndexSize(at, Math.max(length, 0), bind.length());
            boolean isBinary =
                    formatCount > 0 && bind.getShort(formats + Short.BYTES * Math.min(i + 1, formatCount)) != 0;
            int type = i < text.types.size() ? text.types.get(i) : 0;
            addValue(values, type, isBinary, length < 0 ? null : bind.getBytes(at, at + length));
            at += Math.max(length, 0);
        }
        return count == 0 ? new Call(text) : new Call(text, values.digest());
    }

    private Text definition(String name, boolean resolvesNames) {
        Prepared known = prepared.get(name);
        Buffer parse = known == null ? null : known.parse();
        String sql = known == null ? null : known.sql();
        if (parse != null) {
            return parsed(parse, resolvesNames);
        }
        return sql == null ? unknown() : new Text(List.of(), digests(sql, 2, false)); // Without PREPARE and the name.
    }

    /** A text that equals no other. */
    private static Text unknown() {
        return new Text(List.of(), UUID.randomUUID().toString().getBytes(ISO_8859_1));
    }

    /** One digest for each statement. No text has a zero byte, so that marks a gap between two tokens. */
    private byte[] digests(String sql, int skippedTokens, boolean resolvesNames) {
        byte[] text = sql.getBytes(ISO_8859_1);
        var lexer = new Lexer(text, dialect);
        for (int i = 0; i < skippedTokens; i++) {
            Token _ = lexer.next();
        }
        Buffer digests = Buffer.buffer();
        MessageDigest statement = sha256();
        String previous = "";
        int previousEnd = -1;
        while (lexer.next() != Token.END || previousEnd >= 0) {
            if (lexer.start() >= text.length || text[lexer.start()] == ';') {
                digests.appendBytes(previousEnd < 0 ? new byte[0] : statement.digest());
                previousEnd = -1;
                continue;
            }
            if (previousEnd >= 0 && previousEnd < lexer.start()) {
                statement.update((byte) 0);
            }
            byte[] body = resolvesNames ? bodyNamed(previous, lexer) : null;
            if (body == null) {
                statement.update(text, lexer.start(), lexer.end() - lexer.start());
            } else {
                statement.update(body);
            }
            previous = lexer.token() == Token.WORD ? lexer.value() : "";
            previousEnd = lexer.end();
        }
        return digests.getBytes();
    }

    /** The name after EXECUTE stands for its statement, unless the request has the text of that anyway. */
    private byte @Nullable [] bodyNamed(String previous, Lexer lexer) {
        if (previous.equals("prepare")) {
            preparedHere.add(lexer.value());
        }
        String name = previous.equals("execute") ? lexer.value() : "";
        return name.isEmpty() || preparedHere.contains(name) || !prepared.containsKey(name)
                ? null
                : bodies.computeIfAbsent(name, _ -> definition(name, false).digests);
    }

    static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every Java platform has SHA-256", e);
        }
    }
}
