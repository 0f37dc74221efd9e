package io.omnisql.session.request;

import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.ProtocolViolation;
import io.omnisql.postgres.sql.Classifier;
import io.omnisql.postgres.sql.Dialect;
import io.omnisql.postgres.sql.Statement;
import io.omnisql.postgres.sql.Statement.Kind;
import io.omnisql.session.request.RequestMemory.Grant;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Groups the bytes of a client into requests, and attaches to each message the statements that it refers to. Not thread-safe. */
public final class RequestReader {
    private static final int NAME_BYTES_MAX = 63;
    private static final int BODY = Frames.HEADER_BYTES;
    private static final String TYPES = "QPBDECHSFXdcf";

    /** Drivers use FunctionCall for large objects. */
    private static final Statement FUNCTION_CALL = Statement.of(Kind.OTHER, Set.of());

    /** The object ids of the functions for large objects, which are the same in every PostgreSQL. */
    private static final Set<Integer> LARGE_OBJECT_FUNCTIONS =
            Set.of(715, 952, 953, 954, 955, 956, 957, 958, 964, 1004, 3170, 3171, 3172, 3457, 3458, 3459, 3460);

    private final Frames input = new Frames();
    private final PreparedStatements prepared;
    private final RequestMemory memory;
    private final ClientSettings defaults;
    /** The statements of Parse messages that PostgreSQL may not have answered yet. */
    private final RecentStatements parsed = new RecentStatements();

    private final RecentStatements portals = new RecentStatements();
    private List<Message> messages = new ArrayList<>();

    /** The statements of the next message, if {@link #peekPlain} has read them. */
    private @Nullable List<Statement> peeked;

    private long bytes;
    private boolean isReleaseDue;
    private boolean isAnswerDue;

    /** {@code SHOW omnisql.*} shows the defaults for unchanged settings. */
    public RequestReader(PreparedStatements prepared, RequestMemory memory, ClientSettings defaults) {
        this.defaults = defaults;
        this.prepared = prepared;
        this.memory = memory;
    }

    /** Appends received bytes. */
    public void add(Buffer received) {
        input.add(received);
    }

    /** Whether the client should be paused while the session takes no request. */
    public boolean isFull() {
        return memory.isFull(input.unread());
    }

    /** About the memory of what it has not returned yet, and of the statements of portals. */
    public long heapBytes() {
        return Math.max(input.heapBytes(), input.unread() + bytes) + parsed.heapBytes() + portals.heapBytes();
    }

    /** The next request or part; null if more bytes or memory must arrive. Throws {@link ProtocolViolation} if they are no client's messages. */
    public @Nullable Request next(Dialect dialect) {
        releaseMemory();
        while (true) {
            int size = input.nextSize();
            if (size > 0 && TYPES.indexOf(input.nextType()) < 0) {
                throw new ProtocolViolation("invalid frontend message type " + (int) input.nextType());
            }
            if (size > 0 && !messages.isEmpty() && (startsNewPart(input.nextType()) || isOverdue(size))) {
                return finish(false);
            }
            Grant grant = size == 0 ? Grant.KEEP : ask(input.nextType(), size);
            if (grant == Grant.STREAM && !messages.isEmpty()) {
                return finish(false);
            }
            if (grant == Grant.WAIT) {
                return null;
            }
            if (!input.next(grant == Grant.KEEP ? size : 0)) {
                return isAnswerDue ? finish(false) : null;
            }
            Message message = message(dialect);
            messages.add(message);
            bytes += message.heapBytes();
            isAnswerDue |= message.type() == 'H' || message.isCopy();
            boolean isWhole = input.isFirst() && input.isLast();
            if (!isWhole || message.endsRequest() || message.type() == 'X') {
                return finish(isWhole && message.endsRequest());
            }
        }
    }

    /** The next request, if it is plain and nothing follows it; otherwise null. It stays unread until {@link #skip} or {@link #next}. */
    public @Nullable PlainRequest peekPlain(Dialect dialect) {
        int size = messages.isEmpty() ? input.nextSize() : 0;
        if (size <= BODY || input.unread() < size || input.unread() > PlainRequest.BYTES_MAX) {
            return null;
        }
        Buffer all = input.peekUnread();
        return switch (input.nextType()) {
            case 'B' -> {
                String name = PlainRequest.boundStatement(all, 0);
                yield name == null || describesFirst(name, all) ? null : PlainRequest.of(statement(name), all, null);
            }
            case 'Q' -> size == all.length() ? peekText(queryText(all), all, null, dialect) : null;
            case 'P' -> {
                Buffer parse = all.slice(0, size);
                yield all.getByte(BODY) == 0 && "".equals(PlainRequest.boundStatement(all, size))
                        ? peekText(parseText(parse, ""), all, parse, dialect)
                        : null;
            }
            default -> null;
        };
    }

    /** The node must learn what the client is told about the columns of a statement. */
    private boolean describesFirst(String name, Buffer request) {
        Prepared known = prepared.get(truncated(name));
        return known != null && known.needsLabels() && PlainRequest.describes(request);
    }

    private @Nullable PlainRequest peekText(byte[] sql, Buffer all, @Nullable Buffer parse, Dialect dialect) {
        peeked = Classifier.classify(sql, dialect);
        if (peeked.size() != 1) {
            return null;
        }
        Statement only = peeked.getFirst();
        return PlainRequest.of(only, all, parse == null ? null : Prepared.byMessage(only, parse.copy()));
    }

    /** The statements of the current message. */
    private List<Statement> classify(byte[] sql, Dialect dialect) {
        List<Statement> known = peeked;
        peeked = null;
        return known == null ? Classifier.classify(sql, dialect) : known;
    }

    private static byte[] queryText(Buffer query) {
        return query.getBytes(BODY, query.length() - 1);
    }

    private static byte[] parseText(Buffer parse, String name) {
        return Messages.text(parse, BODY + name.length() + 1).getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Drops the request that {@link #peekPlain} has returned, because it is answered. No bytes may have been added since. */
    public void skip(PlainRequest answered) {
        Buffer _ = input.takeUnread();
        peeked = null;
        if (!answered.isSimple()) {
            portals.put("", answered.statement());
        }
    }

    /** Whether messages wait for the end of their request, and no further one has begun to arrive. */
    public boolean isBetweenMessages() {
        return !messages.isEmpty() && input.unread() == 0;
    }

    /** The messages that wait for the end of their request. Requires {@link #isBetweenMessages}. */
    public Request waiting() {
        return Request.of(messages, false);
    }

    /** Lets {@link #next} return the waiting messages as a part. Requires {@link #isBetweenMessages}. */
    public void endPart() {
        isAnswerDue = true;
    }

    /** Whether the last part has ended within a message other than CopyData. */
    public boolean isWithinMessage() {
        return !input.isLast() && input.type() != 'd';
    }

    /** Forgets what only holds until ReadyForQuery, and the portals if the transaction has ended. */
    public void requestEnded(boolean isIdle) {
        parsed.clear();
        if (isIdle) {
            portals.clear();
        }
    }

    /** Gives the memory of the last request back. */
    public void releaseMemory() {
        if (isReleaseDue) {
            isReleaseDue = false;
            memory.release();
        }
    }

    /** The data of a COPY and Terminate do not share a part with the messages around them. */
    private boolean startsNewPart(char type) {
        return type == 'X'
                || messages.getLast().isCopy() != Message.isCopy(type)
                || "cf".indexOf(messages.getLast().type()) >= 0;
    }

    /** Whether the client waits for answers, and the next message is still arriving. */
    private boolean isOverdue(int nextSize) {
        return isAnswerDue && input.unread() < nextSize;
    }

    private Grant ask(char type, int size) {
        if (type == 'd') {
            return bytes + size <= RequestMemory.ACTIVE_BYTES ? Grant.KEEP : Grant.STREAM;
        }
        return memory.ask(bytes + size);
    }

    private Request finish(boolean isComplete) {
        Request request = Request.of(messages, isComplete);
        messages = new ArrayList<>();
        bytes = 0;
        isAnswerDue = false;
        isReleaseDue = true;
        return request;
    }

    private Message message(Dialect dialect) {
        char type = input.type();
        if (type == 'd') {
            return Message.plain(type, copyData());
        }
        Buffer frame = input.bytes();
        if (!input.isFirst()) {
            return Message.plain(Message.CONTINUATION, frame);
        }
        return switch (type) {
            case 'Q' -> query(frame, dialect);
            case 'P' -> parse(frame, dialect);
            case 'B' -> bind(frame);
            case 'D' -> new Message(type, frame, null, List.of(described(frame)), null);
            case 'E' -> execute(frame);
            case 'C' -> close(frame);
            case 'F' -> new Message(type, frame, null, List.of(functionCall(frame)), null);
            default -> Message.plain(type, frame);
        };
    }

    private static Statement functionCall(Buffer frame) {
        boolean isKnown = frame.length() >= BODY + Integer.BYTES && LARGE_OBJECT_FUNCTIONS.contains(frame.getInt(BODY));
        return isKnown ? FUNCTION_CALL : Statement.UNKNOWN_FUNCTION;
    }

    private Buffer copyData() {
        if (input.isFirst() && input.isLast()) {
            input.joinFollowing(
                    (int) (RequestMemory.ACTIVE_BYTES - bytes)); // Some clients send a message for each row.
            return input.bytes();
        }
        // COPY ignores the boundaries of messages, and may end while a large one is still arriving.
        return Messages.message('d', input.isFirst() ? Messages.body(input.bytes()) : input.bytes());
    }

    private Message query(Buffer frame, Dialect dialect) {
        if (!input.isLast() || frame.length() == BODY) {
            return new Message('Q', frame, null, List.of(Statement.UNKNOWN), null);
        }
        List<Statement> statements = new ArrayList<>(classify(queryText(frame), dialect));
        Map<String, Statement> bodies = new HashMap<>();
        statements.replaceAll(statement -> {
            if (statement.body() != null) {
                bodies.put(statement.name(), statement.body());
            }
            Statement body = statement.kind() == Kind.EXECUTE ? bodies.get(statement.name()) : null;
            return body == null
                    ? resolved(statement)
                    : statement.executing(body).atPrimary();
        });
        return new Message(
                'Q',
                isShowAll(statements) ? FrontendMessage.query(defaults.showAllQuery()) : frame,
                null,
                statements,
                null);
    }

    private Message parse(Buffer frame, Dialect dialect) {
        String name = Messages.text(frame, BODY);
        Prepared definition = Prepared.byMessage(Statement.UNKNOWN, null);
        Buffer sent = frame;
        if (input.isLast()) {
            List<Statement> statements = classify(parseText(frame, name), dialect);
            // PostgreSQL refuses a Parse with several statements.
            Statement statement = statements.isEmpty() ? Statement.EMPTY : statements.getFirst();
            sent = isShowAll(statements) ? FrontendMessage.parse(name, defaults.showAllQuery(), List.of()) : frame;
            definition = Prepared.byMessage(statement, Buffer.buffer(sent.getBytes()));
        }
        parsed.put(truncated(name), definition.statement());
        return new Message('P', sent, truncated(name), List.of(resolved(definition.statement())), definition);
    }

    private Message bind(Buffer frame) {
        String portal = Messages.text(frame, BODY);
        String name = Messages.text(frame, BODY + portal.length() + 1);
        Statement statement = resolved(statement(name));
        if (statement.callsSetConfig()) {
            int formats = BODY + portal.length() + name.length() + 2;
            statement = statement
                    .boundTo(frame.toString(StandardCharsets.ISO_8859_1))
                    .withParameters(number -> parameter(frame, formats, number));
        }
        portals.put(truncated(portal), statement);
        return new Message('B', frame, null, List.of(statement), null);
    }

    /** The raw value of a parameter of a Bind, numbered from 1; empty if it is null or has not arrived. */
    private static String parameter(Buffer bind, int formats, int number) {
        if (formats + Short.BYTES > bind.length()) {
            return "";
        }
        int at = formats + Short.BYTES * (bind.getUnsignedShort(formats) + 2);
        for (int i = 1; i <= number && at + Integer.BYTES <= bind.length(); i++) {
            int length = Math.max(0, bind.getInt(at));
            at += Integer.BYTES;
            if (length > bind.length() - at) {
                break;
            }
            if (i == number) {
                return new String(bind.getBytes(at, at + length), StandardCharsets.ISO_8859_1);
            }
            at += length;
        }
        return "";
    }

    private Statement described(Buffer frame) {
        String target = Messages.text(frame, BODY);
        return target.startsWith("S")
                ? resolved(statement(target.substring(1)))
                : portal(Messages.text(frame, BODY + 1));
    }

    private Message execute(Buffer frame) {
        String portal = Messages.text(frame, BODY);
        return new Message('E', frame, portal, List.of(portal(portal)), null);
    }

    private Message close(Buffer frame) {
        String name = truncated(Messages.text(frame, BODY + 1));
        boolean isStatement = Messages.text(frame, BODY).startsWith("S");
        (isStatement ? parsed : portals).remove(name);
        return new Message('C', frame, isStatement ? name : null, List.of(), null);
    }

    private Statement portal(String name) {
        return Objects.requireNonNullElse(portals.get(truncated(name)), Statement.UNKNOWN);
    }

    private Statement statement(String name) {
        Statement recent = parsed.get(truncated(name));
        if (recent != null) {
            return recent;
        }
        Prepared known = prepared.get(truncated(name));
        return known == null ? Statement.UNKNOWN : known.statement();
    }

    /** Replaces an EXECUTE by the statement that it runs. */
    private Statement resolved(Statement statement) {
        if (statement.kind() != Kind.EXECUTE) {
            return statement;
        }
        Statement named = statement(statement.name());
        return named.kind() == Kind.READ || named.kind() == Kind.WRITE ? statement.executing(named) : Statement.UNKNOWN;
    }

    private static boolean isShowAll(List<Statement> statements) {
        return statements.size() == 1
                && statements.getFirst().kind() == Kind.SHOW
                && statements.getFirst().name().equals(ClientSettings.PREFIX + "*");
    }

    /** A raw name as PostgreSQL keeps it. */
    public static String truncated(String name) {
        return name.length() > NAME_BYTES_MAX ? name.substring(0, NAME_BYTES_MAX) : name;
    }
}
