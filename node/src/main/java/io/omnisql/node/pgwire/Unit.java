package io.omnisql.node.pgwire;

import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.pgprotocol.BackendDecoder;
import io.omnisql.node.pgprotocol.BackendMessage.ErrorResponse;
import io.omnisql.node.pgprotocol.BackendMessage.ParameterDescription;
import io.omnisql.node.pgprotocol.BackendMessage.RowDescription;
import io.omnisql.node.pgprotocol.BackendMessage.TransactionStatus;
import io.omnisql.node.pgprotocol.FrontendEncoder;
import io.omnisql.node.pgprotocol.FrontendMessage.Close;
import io.omnisql.node.pgprotocol.FrontendMessage.Sync;
import io.omnisql.node.pgprotocol.FrontendMessage.Target;
import io.omnisql.node.pgprotocol.Piece;
import io.omnisql.node.pgprotocol.SqlState;
import io.omnisql.node.pgwire.PortalExecution.Call;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Handles a unit: the messages of the extended query protocol between two Syncs. PostgreSQL runs them in one implicit transaction; if they
 * write, they become one log entry instead. Tracks the captured statements and whether the rest is skipped after an error. Keeps the
 * answers to the client in order.
 */
final class Unit {
    private static final ByteBuffer SYNC = ByteBuffer.wrap(FrontendEncoder.encode(new Sync()));

    /** Classes of SQLSTATE: access rule violation, unknown schema, wrong data. */
    private static final Set<String> CATALOG_ERRORS = Set.of("42", "3F", "22");

    private final PgSession session;
    private final PreparedStatements names;
    private final BlockWatch blockWatch = new BlockWatch();
    private @Nullable Capture capture;
    private boolean isSkipping;
    private boolean hasError;
    private boolean sawTransactionControl;

    Unit(PgSession session, PreparedStatements names) {
        this.names = names;
        this.session = session;
    }

    boolean isCapturing() {
        return capture != null;
    }

    /** Whether all messages up to Sync are skipped because of an error. */
    boolean isSkipping() {
        return isSkipping || session.backend().skipsUntilSync();
    }

    /**
     * Whether a write would run in a transaction block. After BEGIN or COMMIT in a pipeline this is assumed until Sync reports the real
     * status.
     */
    boolean isInBlock() {
        return !session.isIdle() || sawTransactionControl;
    }

    void sawTransactionControl() {
        sawTransactionControl = true;
    }

    /** Answers a message in PostgreSQL's place, after PostgreSQL's answers to the earlier ones. */
    void answer(byte[] message) {
        Consumer<ByteBuffer> client = client();
        session.backend().answerInOrder(() -> client.accept(ByteBuffer.wrap(message)));
    }

    // ---- answers of PostgreSQL

    /** A reply that passes PostgreSQL's answer to the client in the order of the messages. */
    Reply relayed(Reply.Kind kind, Runnable undo) {
        return new RelayedReply(kind, client(), this::failedAtPostgres, undo);
    }

    /** The answer to Parse. */
    Reply parsed(String name, Prepared prepared, Runnable undo) {
        if (capture != null) {
            capture.prepared(name);
        }
        prepared.isParsed(true); // If it fails, nobody learns of the statement.
        return new RelayedReply(Reply.Kind.PARSE, client(), this::failedAtPostgres, undo) {
            @Override
            void failed(Piece.Frame error) {
                super.failed(error);
                if (name.isEmpty()) {
                    names.endUnnamed();
                }
            }
        };
    }

    /**
     * The answer to the Parse of a write, as the first message of a unit, on a node that may not have applied yet what the write
     * uses, for example a new table. So if the Parse fails, {@code atLeader} runs it on the leader, whose answer counts. The caller must
     * hold the session.
     */
    Reply parsedHereOr(Runnable atLeader, String name, Prepared prepared, Runnable undo) {
        Consumer<Piece.Frame> onError = error -> {
            if (mayDependOnCatalog(error)) {
                endThen(atLeader);
            } else {
                failedAtPostgres(error);
                if (name.isEmpty()) {
                    names.endUnnamed();
                }
            }
            session.release();
        };
        return new RelayedReply(Reply.Kind.PARSE, session::reply, onError, undo) {
            @Override
            void completed() {
                prepared.isParsed(true);
                session.release();
            }
        };
    }

    /** For example an unknown table or enum value, a missing unique key for ON CONFLICT, or a missing privilege. */
    private static boolean mayDependOnCatalog(Piece.Frame error) {
        if (!(BackendDecoder.UTF_8.decode(error.type(), error.body()) instanceof ErrorResponse response)) {
            return false;
        }
        String sqlState = response.fields().sqlState();
        return CATALOG_ERRORS.contains(sqlState.substring(0, 2))
                && !sqlState.equals(SqlState.SYNTAX_ERROR)
                && !sqlState.equals(SqlState.DUPLICATE_PREPARED_STATEMENT);
    }

    /** The reply for the Describe of a statement that answers the Describe of its portal. */
    Reply columnsOf(Portal portal) {
        Consumer<ByteBuffer> client = client();
        return new RelayedReply(Reply.Kind.DESCRIBE, client, this::failedAtPostgres, () -> {}) {
            @Override
            void frame(Piece.Frame frame) {
                if (frame.type() == 'T') {
                    var columns = (RowDescription) BackendDecoder.UTF_8.decode(frame.type(), frame.body());
                    client.accept(ByteBuffer.wrap(
                            Answers.encoded(columns.inFormats(portal.bind().resultFormats()))));
                } else if (frame.type() == 'n') {
                    portal.givesNoRows();
                    super.frame(frame);
                }
            }
        };
    }

    /** The reply for Describe. Records the parameter types. The client gets the answer only if it has sent the Describe itself. */
    Reply typesOf(Prepared prepared, boolean isForClient) {
        Consumer<ByteBuffer> client = isForClient ? client() : ignored -> {};
        return new RelayedReply(Reply.Kind.DESCRIBE, client, this::failedAtPostgres, () -> {}) {
            @Override
            void frame(Piece.Frame frame) {
                if (frame.type() == 't') {
                    var described = (ParameterDescription) BackendDecoder.UTF_8.decode(frame.type(), frame.body());
                    prepared.resolved(described.types());
                } else if (frame.type() == 'n') {
                    prepared.givesNoRows();
                }
                super.frame(frame);
            }
        };
    }

    /** The destination of the answer to the message that is sent now. The answer follows the captured statements, if there are any. */
    private Consumer<ByteBuffer> client() {
        Capture behind = capture;
        return behind == null ? session::reply : behind.placeForAnswer();
    }

    /** Passes PostgreSQL's error to the client. */
    void failedAtPostgres(Piece.Frame error) {
        hasError = true;
        if (capture == null) {
            session.reply(error.bytes());
        } else {
            byte[] copy = new byte[error.bytes().remaining()];
            error.bytes().duplicate().get(copy);
            capture.fail(copy);
        }
    }

    // ---- Execute

    /**
     * Runs an Execute in the client's own session. Only a Sync may follow before the answer, so that no later statement has run if this
     * one turns out to write.
     */
    void passExecute(Call call) {
        if (!blockWatch.admits(call.statement(), !session.isIdle())) {
            fail(PortalExecution.NOT_IN_LOCAL_BLOCK);
            return;
        }
        boolean isSyncNext = session.isSyncNext();
        if (!isSyncNext) {
            session.hold();
        }
        TransactionEnds.renewBegin(call.portal(), Classified::localSql, session.backend(), this::failedAtPostgres);
        ByteBuffer execute =
                TransactionEnds.execute(call.portal(), call.bytes(), session.backend(), this::failedAtPostgres);
        session.backend().send(execute, new PassedExecute(session, this, call, isSyncNext));
        if (!isSyncNext) {
            session.backend().requestFlush();
            session.backend().flush();
        }
    }

    /** Captures an Execute. The cluster executes it when the unit ends. */
    void capture(Portal portal, int rowsMax) {
        if (capture == null) {
            capture = new Capture();
        }
        capture.execute(portal, rowsMax);
        if (capture.bytes() > session.parts().settings().messageBytesMax()) {
            fail(SqlError.withHint(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "the writes of one pipeline are larger than one entry of the log may be",
                    "Send Sync more often."));
        }
    }

    /** Sends the next rows of a result from the cluster. */
    void goOn(Portal portal, int rowsMax) {
        if (portal.result() != null && !portal.result().canRunAgain()) {
            fail(Answers.portalRunOut(portal.bind().portal()));
            return;
        }
        session.hold();
        session.backend()
                .drain()
                .onSuccess(ignored -> {
                    if (!isSkipping() && portal.result() != null) {
                        portal.result().execute(rowsMax, session::reply);
                    }
                    session.release();
                })
                .onFailure(session::broken);
    }

    // ---- errors of the node itself

    /** Refuses a message with an error. The rest of the unit is skipped, and an open transaction block fails. */
    void fail(SqlError error) {
        isSkipping = true;
        if (capture != null) {
            capture.fail(Answers.error(error));
            return;
        }
        UnitRefusal.answer(session, error, this::isInBlock);
    }

    // ---- ends

    /** Handles the client's Sync, which ends the unit. */
    void sync(Piece.Frame frame) {
        session.hold();
        if (needsSync()) {
            session.backend()
                    .send(
                            frame.bytes(),
                            new SyncedReply(session, this::reported, this::failedAtPostgres, this::syncEnded));
        } else {
            syncEnded();
        }
    }

    private void reported(TransactionStatus status) {
        blockWatch.reset();
        session.status(status);
    }

    /** Whether PostgreSQL has got a message of this unit, or an answer in its place still waits for PostgreSQL. */
    private boolean needsSync() {
        return session.backend().isUnitOpen() || !session.backend().owesNothing();
    }

    private void syncEnded() {
        if (capture == null) {
            ended();
        } else {
            execute(this::ended);
        }
    }

    private void ended() {
        isSkipping = false;
        hasError = false;
        sawTransactionControl = false;
        session.reply(Answers.ready(session.status()));
        session.unitEnded();
    }

    /** Handles the client's Flush. The captured statements are executed now, in a different transaction than the following ones. */
    void flush() {
        if (capture == null || isSkipping()) {
            session.backend().requestFlush();
        } else {
            flushThen(() -> {});
        }
    }

    /** Executes the captured statements, if there are any, and then runs {@code next}. */
    void flushThen(Runnable next) {
        if (capture == null) {
            next.run();
            return;
        }
        session.hold();
        syncHidden(() -> execute(() -> {
            next.run();
            session.release();
        }));
    }

    /** Sends a Sync to PostgreSQL, executes the captured statements, and then runs {@code next} unless the unit has failed. */
    void endThen(Runnable next) {
        session.hold();
        syncHidden(() -> execute(() -> {
            isSkipping |= hasError; // PostgreSQL itself skips no more after the Sync.
            if (!isSkipping) {
                next.run();
            }
            session.release();
        }));
    }

    /** Sends a Sync to PostgreSQL if necessary, and then runs {@code next}. */
    void syncHidden(Runnable next) {
        if (!needsSync()) {
            next.run();
            return;
        }
        Runnable synced = () -> session.state()
                .restoreReadOnly(session)
                .onSuccess(ignored -> next.run())
                .onFailure(session::broken);
        session.backend()
                .send(SYNC.duplicate(), new SyncedReply(session, this::reported, this::failedAtPostgres, synced));
        session.backend().flush();
    }

    /** Closes statements whose Parse was skipped from the view of the client, because it may use their names again. */
    private void forget(List<String> statements) {
        if (statements.isEmpty()) {
            return;
        }
        for (String name : statements) {
            var _ = names.removeStatement(name);
            session.backend()
                    .send(
                            new Close(Target.STATEMENT, name),
                            new RelayedReply(Reply.Kind.CLOSE, ignored -> {}, ignored -> {}, () -> {}));
        }
        syncHidden(() -> {});
    }

    /** Lets the cluster execute the captured statements. PostgreSQL's own implicit transaction has already ended. */
    private void execute(Runnable next) {
        Capture captured = capture;
        capture = null;
        if (captured == null) {
            next.run();
            return;
        }
        new CaptureExecution(session, captured)
                .run()
                .compose(isWhole -> session.state().restoreReadOnly(session).map(isWhole))
                .onSuccess(isWhole -> {
                    if (!isWhole) {
                        isSkipping = true;
                        forget(captured.unreportedStatements());
                    }
                    next.run();
                })
                .onFailure(session::broken);
    }
}
