package io.omnisql.session.execution;

import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.Outbox;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.sql.Statement;
import io.omnisql.postgres.sql.Statement.Kind;
import io.omnisql.session.plan.LostAttempt.Shown;
import io.omnisql.session.plan.Site;
import io.omnisql.session.request.Message;
import io.omnisql.session.request.Prepared;
import io.omnisql.session.request.Request;
import io.omnisql.session.request.RequestReader;
import io.omnisql.session.server.Target;
import io.omnisql.session.state.SessionState;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to run a request at one target. It passes the messages on, and matches the answers to them, to learn what has succeeded and
 * whether PostgreSQL waits for more input. Event loop only.
 */
final class Exchange {
    /** A standby answers so if the leader could do better: writes, unlogged tables, functions of a primary, conflicts with replay. */
    private static final Set<String> STANDBY_REFUSALS = Set.of(
            SqlState.READ_ONLY_SQL_TRANSACTION,
            SqlState.FEATURE_NOT_SUPPORTED,
            SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
            SqlState.INVALID_SQL_STATEMENT_NAME,
            SqlState.SERIALIZATION_FAILURE,
            SqlState.DEADLOCK_DETECTED);

    private final Target target;
    private final SessionState state;
    private final ClientOutput output;
    /** The messages whose answers are incomplete. */
    private final UnansweredMessages expected = new UnansweredMessages();

    private boolean endsInBlock;
    private boolean hasOpenedBlock;
    private Input input = Input.OPEN;
    private int parts;
    /** The number of completed statements of the Query that is being answered. */
    private int completed;

    private boolean hasCompletion;
    /** CopyDone and CopyFail messages that the client has sent before PostgreSQL has asked for the data. */
    private int earlyCopyEnds;

    private boolean awaitsCopyIn;
    private @Nullable Buffer lastBind;
    private @Nullable Buffer error;
    private char status;

    /** What PostgreSQL expects from the client. */
    private enum Input {
        /** More messages, up to a Sync. */
        OPEN,
        /** More messages up to a Sync, which it ignores after an error. */
        SKIPPING,
        /** The data of a COPY. */
        COPYING,
        /** Nothing. The node keeps the Sync after a COPY back, because PostgreSQL ignores it if, and only if, it reads the data. */
        SYNC_DEFERRED,
        /** Nothing until ReadyForQuery. */
        CLOSED
    }

    Exchange(Target target, SessionState state, ClientOutput output) {
        this.target = target;
        this.state = state;
        this.output = output;
    }

    Target target() {
        return target;
    }

    /** About the memory that it keeps of the parts after the first. */
    long heapBytes() {
        return parts > 1 ? expected.heapBytes() : 0;
    }

    /** How much of the answer the client has got. */
    Shown shown() {
        if (!output.hasDelivered()) {
            return Shown.NOTHING;
        }
        return output.isWithinMessage() ? Shown.PART_OF_MESSAGE : hasOpenedBlock ? Shown.BEGIN : Shown.SOME;
    }

    /** The status of ReadyForQuery; 0 before it has arrived. */
    char status() {
        return status;
    }

    boolean hasFailed() {
        return error != null;
    }

    /** The SQLSTATE of its error; null if it has none. */
    @Nullable
    String failure() {
        return error == null ? null : BackendMessage.sqlState(error);
    }

    /** Whether the leader might succeed. A client must learn that the columns of its statement have changed. */
    boolean isRefusedByStandby() {
        return target.site() == Site.STANDBY
                && error != null
                && STANDBY_REFUSALS.contains(BackendMessage.sqlState(error))
                && !BackendMessage.field(error, 'R').equals("RevalidateCachedQuery");
    }

    boolean takesInput() {
        return input == Input.OPEN || input == Input.SKIPPING || input == Input.COPYING;
    }

    /** Whether the client waits for ReadyForQuery after an error, instead of sending a Sync. */
    boolean isReadyDue() {
        return status != 0 || input == Input.SYNC_DEFERRED || expected.endRequest();
    }

    /** Whether the only statement is a COPY that still waits for data. */
    boolean isWithinOnlyCopy() {
        return input == Input.COPYING && !hasCompletion;
    }

    /** Notes the statements of a part, before it is sent. */
    void announce(Request part, boolean leavesBlockOpen) {
        parts++;
        endsInBlock = leavesBlockOpen;
        state.executing(target, part.executed());
    }

    /** Appends the messages of a part that was announced. */
    void pass(Request part, Outbox toTarget) {
        for (Message message : part.messages()) {
            if (message.type() == 'S' && awaitsCopyIn && input == Input.OPEN) {
                input = Input.SYNC_DEFERRED;
                toTarget.add(FrontendMessage.FLUSH);
            } else if (input != Input.COPYING || message.type() != 'S') {
                expect(message);
                toTarget.add(message.bytes());
            }
        }
    }

    private void expect(Message message) {
        char type = message.type();
        if (type == 'c' || type == 'f') {
            earlyCopyEnds += awaitsCopyIn ? 1 : 0;
            awaitsCopyIn = false;
            input = input == Input.COPYING ? inputAfterCopy() : input;
        } else if (type == 'S' || (input != Input.SKIPPING && "QFPBDEC".indexOf(type) >= 0)) {
            expected.add(parts > 1 ? message.withoutPayload() : message);
            awaitsCopyIn = type == 'E' && message.statements().getFirst().kind() == Kind.COPY_IN;
            input = message.endsRequest() ? Input.CLOSED : input;
        }
    }

    private Input inputAfterCopy() {
        return expected.endRequest() ? Input.CLOSED : Input.OPEN;
    }

    /** Answers an announced request that ends outside a block with messages that the node has collected. */
    void play(Request request, List<Buffer> answers) {
        pass(request, new Outbox());
        var frames = new Frames();
        for (Buffer answer : answers) {
            frames.add(answer);
            while (frames.next(Integer.MAX_VALUE)) {
                take(frames);
            }
        }
        ready('I');
    }

    /** Takes a frame of the answer, and passes it on unless it is ReadyForQuery. */
    void take(Frames frame) {
        if (!frame.isFirst()) {
            output.pass(frame);
            return;
        }
        switch (frame.type()) {
            case 'Z' -> ready(frame.firstByte());
            case 'D' -> row(frame);
            case 'N' -> output.notice(frame, !hasCompletion && target.site() == Site.LEADER);
            case 'S' -> output.report(frame.bytes());
            default -> {
                track(frame);
                output.pass(ExtensionHint.addedTo(frame));
            }
        }
        if (input == Input.SYNC_DEFERRED && expected.isEmpty()) {
            expect(Message.plain('S', FrontendMessage.SYNC));
            target.write(FrontendMessage.SYNC);
        }
    }

    private void row(Frames frame) {
        Statement running = running();
        if (running != null && running.kind() == Kind.SHOW && frame.isLast()) {
            output.shown(running.name(), frame.bytes(), target.site(), endsInBlock);
        } else {
            output.pass(frame);
        }
    }

    private void track(Frames frame) {
        Message asked = expected.peek();
        char askedType = asked == null ? 0 : asked.type();
        switch (frame.type()) {
            case '1', '3' -> defined(expected.remove());
            case '2' -> lastBind = expected.remove().bytes();
            case 't' -> described(asked, frame);
            case 'T', 'n' -> {
                described(asked, frame);
                removeIf(askedType == 'D');
            }
            case 'I', 's' -> {
                hasCompletion = true;
                removeIf(askedType == 'E');
            }
            case 'C' -> {
                completed(frame);
                removeIf(askedType == 'E');
            }
            case 'G' -> copyStarted();
            case 'E' -> failed(frame, asked);
            default -> {}
        }
    }

    private void defined(Message message) {
        if (message.name() != null) {
            state.copies().prepared(target, message.name(), message.prepared());
        }
    }

    /** A driver may keep the types of a statement. It describes a portal right after its Bind. */
    private void described(@Nullable Message asked, Frames description) {
        if (asked == null || asked.type() != 'D' || !description.isLast()) {
            return;
        }
        String name = Messages.text(asked.bytes(), Frames.HEADER_BYTES + 1);
        if (asked.bytes().getByte(Frames.HEADER_BYTES) == 'P') {
            if (lastBind == null
                    || !Messages.text(lastBind, Frames.HEADER_BYTES).equals(name)) {
                return;
            }
            name = Messages.text(lastBind, Frames.HEADER_BYTES + name.length() + 1);
        }
        Prepared statement = state.statements().all().get(RequestReader.truncated(name));
        if (statement == null) {
            return;
        }
        statement.described(description.bytes());
        if (statement.statement().kind() == Kind.EXECUTE && description.type() != 't') {
            Prepared executed =
                    state.statements().all().get(statement.statement().name());
            if (executed != null) {
                executed.described(description.bytes());
            }
        }
    }

    private void completed(Frames frame) {
        Statement statement = running();
        hasCompletion = true;
        completed++;
        if (statement != null) {
            state.parseSettings().completed(statement);
        }
        if (statement == null || statement.kind() == Kind.READ || statement.kind() == Kind.WRITE) {
            return;
        }
        String tag = Messages.text(frame.bytes(), Frames.HEADER_BYTES);
        output.keepalives().completed(tag, statement);
        switch (tag) {
            case "BEGIN", "START TRANSACTION" -> hasOpenedBlock = true;
            case "SET", "RESET" -> state.completed(statement);
            case "PREPARE" -> state.copies().prepared(target, nameOf(statement), Prepared.bySql(statement));
            case "DEALLOCATE" -> state.copies().prepared(target, nameOf(statement), null);
            case "DEALLOCATE ALL" -> state.copies().deallocatedAll(target);
            case "DISCARD ALL" -> state.discardedAll(target);
            default -> {}
        }
    }

    /** A statement that the node has not read gets a name that no client can use. */
    private static String nameOf(Statement statement) {
        return statement.name().isEmpty() ? "\0" : statement.name();
    }

    private void copyStarted() {
        awaitsCopyIn = false;
        if (earlyCopyEnds > 0) {
            earlyCopyEnds--;
        } else {
            input = Input.COPYING;
        }
    }

    /** After an error in the extended protocol, PostgreSQL skips all messages up to the next Sync. */
    private void failed(Frames frame, @Nullable Message asked) {
        error = frame.bytes();
        state.failed(BackendMessage.sqlState(error));
        awaitsCopyIn = false;
        earlyCopyEnds = 0;
        if (asked != null && asked.endsRequest()) {
            input = Input.CLOSED;
            return;
        }
        if (asked != null && asked.type() == 'P' && "".equals(asked.name())) {
            state.copies().prepared(target, "", null);
        }
        expected.skipToSync();
        if (input != Input.SYNC_DEFERRED) {
            input = expected.isEmpty() ? Input.SKIPPING : Input.CLOSED;
        }
    }

    private void ready(char transactionStatus) {
        if (expected.endWithQuery()) {
            state.copies().prepared(target, "", null);
        }
        expected.clear();
        input = Input.CLOSED;
        status = transactionStatus;
    }

    private @Nullable Statement running() {
        Message asked = expected.peek();
        if (asked == null || !asked.executes()) {
            return null;
        }
        List<Statement> statements = asked.statements();
        return statements.isEmpty() ? null : statements.get(Math.min(completed, statements.size() - 1));
    }

    private void removeIf(boolean isAnswered) {
        if (isAnswered) {
            expected.remove();
            completed = 0;
        }
    }
}
