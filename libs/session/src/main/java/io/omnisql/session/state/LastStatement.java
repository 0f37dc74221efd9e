package io.omnisql.session.state;

import io.omnisql.postgres.log.Secrets;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.sql.Dialect;
import io.omnisql.postgres.sql.Lexer;
import io.omnisql.postgres.sql.Statement;
import io.omnisql.session.pool.Urgency;
import io.omnisql.session.request.Message;
import io.omnisql.session.request.PlainRequest;
import io.omnisql.session.request.Prepared;
import io.omnisql.session.request.PreparedStatements;
import io.omnisql.session.request.RequestReader;
import io.omnisql.session.server.Script;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The statement that a client has sent last, as pg_stat_activity would have it. It reuses one buffer. Event loop only. */
public final class LastStatement {
    /** PostgreSQL's default of track_activity_query_size. */
    private static final int SHOWN_BYTES_MAX = 1 << 10;

    private static final int BYTES_MAX = 2 << 10;

    /** The functions that end what other sessions wait for. */
    private static final Set<String> SIGNALS =
            Set.of("pg_cancel_backend", "pg_terminate_backend", "cancel_session", "terminate_session");

    private final PreparedStatements prepared;

    /** The text with its final zero, and for a Parse the types of its parameters. */
    private byte[] bytes = {};

    private int length;
    private @Nullable Statement only = Statement.EMPTY;
    private long startMillis;

    /** Whether the part of the text that is not kept may show that the beginning has a password. */
    private boolean hidesPassword;

    /** For a session with these prepared statements. */
    public LastStatement(PreparedStatements prepared) {
        this.prepared = prepared;
    }

    /** The client has sent these messages. */
    public void sent(List<Message> messages) {
        int executions = 0;
        for (int i = 0; i < messages.size(); i++) {
            Message message = messages.get(i);
            executions += message.executes() ? 1 : 0;
            if (message.type() == 'Q') {
                List<Statement> statements = message.statements();
                keep(message.bytes(), Frames.HEADER_BYTES, statements.size() == 1 ? statements.getFirst() : null);
            } else if (message.type() == 'P') {
                keepParse(message.bytes(), message.statements().getFirst());
            } else if (message.type() == 'B' && !followsItsParse(messages, i)) {
                bound(message.bytes());
            }
        }
        if (executions > 1) {
            only = null; // The last one may depend on local settings of the others.
        }
    }

    /** The session learns a definition only from PostgreSQL's answer. */
    private static boolean followsItsParse(List<Message> messages, int bind) {
        int before = bind - (bind > 1 && messages.get(bind - 1).type() == 'D' ? 2 : 1);
        return before >= 0
                && messages.get(before).type() == 'P'
                && statementOf(messages.get(bind).bytes())
                        .equals(messages.get(before).name());
    }

    /** The client has sent this request. */
    public void sent(PlainRequest request) {
        Prepared unnamed = request.definition();
        if (request.isSimple()) {
            keep(request.bytes(), Frames.HEADER_BYTES, request.statement());
        } else if (unnamed != null) {
            keepParse(Objects.requireNonNull(unnamed.parse()), request.statement());
        } else {
            bound(request.bytes());
        }
    }

    private void bound(Buffer bind) {
        Prepared definition = prepared.all().get(statementOf(bind));
        Buffer parse = definition == null ? null : definition.parse();
        String sql = definition == null ? null : definition.sql();
        if (definition != null && parse != null) {
            keepParse(parse, definition.statement());
        } else if (sql != null) {
            keep(Buffer.buffer(sql, StandardCharsets.ISO_8859_1.name()), 0, null);
        }
    }

    private static String statementOf(Buffer bind) {
        return RequestReader.truncated(Messages.text(bind, afterText(bind, Frames.HEADER_BYTES)));
    }

    private static int afterText(Buffer message, int start) {
        int at = start;
        while (at < message.length() && message.getByte(at) != 0) {
            at++;
        }
        return Math.min(at + 1, message.length());
    }

    private void keepParse(Buffer parse, Statement statement) {
        keep(parse, afterText(parse, Frames.HEADER_BYTES), statement);
    }

    private void keep(Buffer message, int start, @Nullable Statement statement) {
        length = Math.min(message.length() - start, BYTES_MAX);
        if (length > bytes.length) {
            bytes = new byte[Math.min(2 * length, BYTES_MAX)];
        }
        message.getBytes(start, start + length, bytes);
        only = length < BYTES_MAX ? statement : null;
        hidesPassword = length == BYTES_MAX
                && (isPartial(message, start) || Secrets.hasKeyword(message::getByte, start, message.length()));
        startMillis = System.currentTimeMillis();
    }

    /** A large message arrives in pieces. The text of a PREPARE has no header. */
    private static boolean isPartial(Buffer message, int start) {
        return start > 0 && message.getInt(1) >= message.length();
    }

    /** When it was sent, since 1970; null before the first statement. */
    public @Nullable Long startMillis() {
        return startMillis == 0 ? null : startMillis;
    }

    /** The beginning of the text without passwords, for a client with this encoding. Characters that Java cannot decode are replaced. */
    public String text(String encoding) {
        Charset charset = Charset.forName(encoding.replace("WIN", "windows-"), StandardCharsets.UTF_8);
        String kept = new String(bytes, 0, textBytes(), charset);
        String masked = hidesPassword ? Secrets.beforeFirstValue(kept) : Secrets.removedFrom(kept);
        byte[] encoded = masked.getBytes(StandardCharsets.UTF_8);
        return new String(encoded, 0, Math.min(encoded.length, SHOWN_BYTES_MAX), StandardCharsets.UTF_8);
    }

    /** The raw tokens of the text as far as it is kept. Words are in lower case, and a string begins with a quote. */
    public List<String> tokens() {
        var lexer = new Lexer(Arrays.copyOf(bytes, textBytes()), Dialect.STANDARD);
        List<String> tokens = new ArrayList<>();
        while (lexer.next() != Lexer.Token.END) {
            tokens.add((lexer.token() == Lexer.Token.STRING ? "'" : "") + lexer.value());
        }
        return tokens;
    }

    /** False for nearly all statements that set no password. */
    boolean mayAlterPassword() {
        return (only == null || only.kind() == Statement.Kind.OTHER) && Secrets.hasKeyword(at -> bytes[at], 0, length);
    }

    /** Whether those who have all backends may be waiting for this statement. */
    public Urgency urgency() {
        Statement statement = only;
        if (statement != null && statement.kind() == Statement.Kind.OTHER) {
            List<String> tokens = tokens();
            boolean isSecondPhase = tokens.indexOf("prepared") == 1
                    && Set.of("commit", "rollback").contains(tokens.getFirst());
            return isSecondPhase ? Urgency.ENDS_TRANSACTION : Urgency.NONE;
        }
        boolean intervenes = statement != null
                && statement.kind() == Statement.Kind.READ
                && (!Collections.disjoint(statement.routines(), SIGNALS) || statement.inspectsOthers());
        return intervenes ? Urgency.INTERVENES : Urgency.NONE;
    }

    /** What the text does; null unless it is whole, and the one statement of its request. */
    public @Nullable Statement only() {
        return only;
    }

    /** Appends a Parse of the statement, which must be the {@link #only} one and have succeeded. */
    public Script parse(Script script) {
        Buffer kept = Buffer.buffer(bytes);
        List<Integer> types = new ArrayList<>();
        for (int at = textBytes() + 1 + Short.BYTES; at + Integer.BYTES <= length; at += Integer.BYTES) {
            types.add(kept.getInt(at));
        }
        return script.prepare(raw(), types);
    }

    /** Appends a Parse of the text as a comment, which cannot fail. For that it replaces the bytes that may be invalid in the encoding. */
    public Script parseAsComment(Script script, boolean hasSucceeded) {
        String line = raw().replaceAll("[\\r\\n]", " ");
        boolean isValid = hasSucceeded && length < BYTES_MAX;
        return script.prepare(
                line.isEmpty() ? "" : "-- " + (isValid ? line : line.replaceAll("\\P{ASCII}", "?")), List.of());
    }

    private String raw() {
        return new String(bytes, 0, textBytes(), StandardCharsets.ISO_8859_1);
    }

    private int textBytes() {
        int end = 0;
        while (end < length && bytes[end] != 0) {
            end++;
        }
        return end;
    }
}
