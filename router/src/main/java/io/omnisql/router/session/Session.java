package io.omnisql.router.session;

import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.ProtocolViolation;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.sql.Classifier;
import io.omnisql.postgres.sql.Dialect;
import io.omnisql.postgres.sql.Statement;
import io.omnisql.router.across.Gateway;
import io.omnisql.router.execution.Dispatcher;
import io.omnisql.router.execution.FunctionCalls;
import io.omnisql.router.state.Account;
import io.omnisql.router.state.Prepared;
import io.omnisql.router.state.Request;
import io.omnisql.router.state.SessionParameters;
import io.omnisql.router.state.Shared;
import io.omnisql.router.state.Targets;
import io.omnisql.router.state.Types;
import io.omnisql.router.statement.Action;
import io.omnisql.router.statement.Parameters;
import io.omnisql.router.transaction.Blocks;
import io.omnisql.router.wire.Channel;
import io.omnisql.router.wire.Errors;
import io.omnisql.router.wire.Memory;
import io.omnisql.router.wire.Rejected;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads the messages of one authenticated client, and turns them into requests. It answers Parse and Bind itself, because only Execute
 * shows where a statement has to run.
 */
final class Session implements AutoCloseable {
    private static final Buffer PARSE_COMPLETE = Messages.end(Messages.begin('1'));
    private static final Duration PAUSE_MAX = Duration.ofMillis(500);
    private static final Buffer BIND_COMPLETE = Messages.end(Messages.begin('2'));
    private static final Buffer CLOSE_COMPLETE = Messages.end(Messages.begin('3'));
    private static final int STATEMENTS_MAX = 100_000;

    /** A message is copied this often on its way. */
    private static final int COPIES = 4;

    /** The name for the unnamed portal if it must outlast the router's own statements. */
    private static final String UNNAMED = "omnisql_unnamed";

    /** The types of messages after which an idle client is still idle: Close, Flush, and the rest of a COPY that has failed. */
    private static final String KEEPING_IDLE = "CHdcf";

    /** Without bytes if there was no memory for it. */
    private record Message(char type, @Nullable Buffer bytes) {
        Buffer whole() {
            if (bytes == null) {
                throw new SqlFailure(Errors.TOO_LARGE);
            }
            return bytes;
        }

        String text(int offset) {
            return Messages.text(whole(), Frames.HEADER_BYTES + offset);
        }
    }

    /** A statement with its parameters that has not run yet. */
    private record Bound(Prepared statement, Parameters parameters) {}

    private final Channel client;
    private final Targets targets;
    private final Dispatcher dispatcher;
    private final Blocks blocks;
    private final FunctionCalls functionCalls;
    private final RangeNames rangeNames;
    private final NullKeys nullKeys;
    private final Memory.Account memory;
    private final Map<String, Bound> bound = new HashMap<>();
    private long boundBytes;
    private @Nullable Message ahead;

    Session(
            Shared shared,
            Gateway gateway,
            RangeNames rangeNames,
            Channel client,
            Targets targets,
            SessionParameters settings) {
        this.client = client;
        this.targets = targets;
        this.dispatcher = new Dispatcher(shared, gateway, targets, settings, client);
        this.blocks = dispatcher.blocks();
        this.functionCalls = new FunctionCalls(dispatcher, shared.types(), client);
        this.rangeNames = rangeNames;
        this.nullKeys = new NullKeys(shared.catalog());
        this.memory = shared.memory().new Account();
    }

    /** Returns when the client has gone. */
    void serve() throws IOException {
        boolean isSkipping = false;
        boolean isIdle = true;
        for (Message message = next(); message.type != 'X'; message = next()) {
            boolean endsRequest = message.type == 'S' || (!isSkipping && (message.type == 'Q' || message.type == 'F'));
            if (!isSkipping) {
                isSkipping = !handle(message);
            }
            if (endsRequest) {
                isSkipping = false;
                ready();
            }
            memory.set(dispatcher.statementBytes() + boundBytes);
            isIdle = endsRequest ? !blocks.isOpen() : isIdle && KEEPING_IDLE.indexOf(message.type) >= 0;
            if (isIdle) {
                targets.listening().whileIdle(this::peek);
            }
        }
    }

    /** Returns false after an error. */
    private boolean handle(Message message) throws IOException {
        targets.forgetCancel();
        Buffer error;
        try {
            execute(message);
            return true;
        } catch (Rejected e) {
            error = e.message();
        } catch (ProtocolViolation e) {
            throw e;
        } catch (IndexOutOfBoundsException e) {
            throw new ProtocolViolation("invalid message format");
        } catch (SqlFailure e) {
            error = BackendMessage.error(e.error());
        } catch (IOException e) {
            error = BackendMessage.error(Errors.lost(e));
        }
        if (dispatcher.isLost()) {
            throw new SqlFailure(Errors.STATE_LOST);
        }
        client.write(nullKeys.explained(rangeNames.translated(ClientErrors.explained(error, blocks.fail()))));
        client.flush();
        return false;
    }

    private void execute(Message message) throws IOException {
        switch (message.type) {
            case 'Q' -> query(message.whole());
            case 'P' -> parse(message);
            case 'B' -> bind(message);
            case 'D' -> describe(message.text(0));
            case 'E' -> execute(message, false);
            case 'C' -> close(message.text(0));
            case 'S' -> blocks.sync();
            case 'H' -> client.flush();
            case 'd', 'c', 'f' -> {}
            case 'F' -> functionCalls.run(message.whole());
            default -> throw new ProtocolViolation("invalid frontend message type " + (int) message.type);
        }
    }

    private void ready() throws IOException {
        if (!blocks.isOpen()) {
            bound.clear();
            boundBytes = 0;
            targets.listening().beforeIdle();
        }
        client.write(BackendMessage.ready(blocks.status()));
        client.flush();
    }

    private void query(Buffer message) throws IOException {
        byte[] sql = Messages.text(message, Frames.HEADER_BYTES).getBytes(StandardCharsets.ISO_8859_1);
        List<Statement> classified = Classifier.classify(sql, Dialect.STANDARD);
        if (classified.size() <= 1 && !classified.contains(Statement.UNKNOWN)) {
            dispatcher.run(Request.simple(new Prepared("", sql, List.of(), classified)), true);
        } else {
            List<Classifier.Span> spans = Classifier.split(sql, STATEMENTS_MAX + 1);
            if (spans.size() > STATEMENTS_MAX) {
                throw new SqlFailure(
                        SqlState.PROGRAM_LIMIT_EXCEEDED,
                        "a query string can have at most " + STATEMENTS_MAX + " statements");
            }
            for (int i = 0; i < spans.size(); i++) {
                byte[] one = Arrays.copyOfRange(
                        sql, spans.get(i).commentsStart(), spans.get(i).end());
                var statement = Prepared.of("", one, List.of());
                dispatcher.run(Request.simple(statement), spans.size() == 1); // Even the last of several is in a block.
            }
        }
        blocks.sync();
    }

    private void parse(Message message) throws IOException {
        String name = message.text(0);
        String sql = message.text(name.length() + 1);
        int at = Frames.HEADER_BYTES + name.length() + sql.length() + 2;
        List<Integer> types = new ArrayList<>();
        for (int i = 0; i < message.whole().getUnsignedShort(at); i++) {
            types.add(message.whole().getInt(at + Short.BYTES + i * Integer.BYTES));
        }
        dispatcher.checkFree(name);
        byte[] text = sql.getBytes(StandardCharsets.ISO_8859_1);
        var statement = Prepared.of(name, text, types);
        if (!memory.add(statement.bytes())) {
            throw new SqlFailure(Errors.TOO_LARGE);
        }
        if (peek().type != 'B') { // Otherwise its execution reports any fault.
            var _ = dispatcher.describe(statement);
        }
        dispatcher.add(statement);
        client.write(PARSE_COMPLETE);
    }

    private void bind(Message message) throws IOException {
        String portal = message.text(0);
        String name = message.text(portal.length() + 1);
        Buffer whole = message.whole();
        int start = Frames.HEADER_BYTES + portal.length() + name.length() + 2;
        Objects.checkIndex(start, whole.length());
        var parameters = new Parameters(whole.slice(start, whole.length()));
        unbind(portal);
        bound.put(portal, new Bound(dispatcher.statement(name), parameters));
        boundBytes += size(parameters);
        client.write(BIND_COMPLETE);
    }

    private @Nullable Bound unbind(String portal) {
        Bound removed = bound.remove(portal);
        boundBytes -= removed == null ? 0 : size(removed.parameters);
        return removed;
    }

    private static long size(Parameters parameters) {
        return 256L + parameters.bytes().length();
    }

    private void describe(String kindAndName) throws IOException {
        String name = kindAndName.substring(1);
        Bound portal = bound.get(name);
        if (kindAndName.charAt(0) == 'S') {
            Prepared.Description description = dispatcher.describe(dispatcher.statement(name));
            client.write(description.parameters());
            client.write(description.rows());
        } else if (portal == null) {
            dispatcher.continueWith(
                    inServer(name),
                    holder -> client.write(holder.describe('P', inServer(name)).rows()));
        } else if (isNext('E') && peek().text(0).equals(name)) {
            execute(next(), true);
        } else {
            client.write(Types.inFormats(dispatcher.describe(portal.statement).rows(), portal.parameters));
        }
    }

    private void execute(Message message, boolean describes) throws IOException {
        String name = message.text(0);
        int rowsMax = Math.max(0, message.whole().getInt(Frames.HEADER_BYTES + name.length() + 1));
        Bound portal = unbind(name);
        if (portal == null) {
            dispatcher.continueWith(inServer(name), holder -> holder.resume(inServer(name), rowsMax));
            return;
        }
        boolean isLast = isNext('S');
        Action action = portal.statement.action();
        // Only the rows of data can be fetched in parts; all other statements have few.
        boolean mayStayOpen = rowsMax > 0 && (blocks.isOpen() || !isLast);
        boolean staysOpen = mayStayOpen && (action == Action.DATA || action == Action.CURSOR);
        int limit = mayStayOpen && !staysOpen ? 0 : rowsMax;
        String kept = staysOpen ? inServer(name) : "";
        long received = client.received();
        try {
            dispatcher.run(new Request(portal.statement, portal.parameters, kept, describes, limit, null), isLast);
        } finally {
            if (client.received() != received) { // COPY has read the client's rows, and ignores a Sync before them.
                ahead = null;
            }
        }
    }

    private static String inServer(String portal) {
        return portal.isEmpty() ? UNNAMED : portal;
    }

    private void close(String kindAndName) throws IOException {
        String name = kindAndName.substring(1);
        if (kindAndName.charAt(0) == 'S') {
            dispatcher.forget(name);
        } else if (unbind(name) == null) {
            dispatcher.closePortal(inServer(name));
        }
        client.write(CLOSE_COMPLETE);
    }

    /** A client that pauses may be waiting for the effect of its last message, which in PostgreSQL needs no Sync or Flush. */
    private boolean isNext(char type) throws IOException {
        return (ahead != null || !client.isSilentFor(PAUSE_MAX)) && peek().type == type;
    }

    private Message peek() throws IOException {
        if (ahead == null) {
            char type = client.next();
            ahead = new Message(
                    type, client.size() == 0 || memory.add((long) COPIES * client.size()) ? client.message() : null);
        }
        return ahead;
    }

    private Message next() throws IOException {
        Message message = peek();
        ahead = null;
        return message;
    }

    /** Any thread may call it. */
    void cancel() {
        dispatcher.cancel();
    }

    @Override
    public void close() {
        dispatcher.close();
        memory.set(0);
    }
}
