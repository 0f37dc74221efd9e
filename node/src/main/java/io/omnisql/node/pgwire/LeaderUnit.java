package io.omnisql.node.pgwire;

import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.pgprotocol.BackendMessage.TransactionStatus;
import io.omnisql.node.pgprotocol.FrontendEncoder;
import io.omnisql.node.pgprotocol.FrontendMessage.Sync;
import io.omnisql.node.pgprotocol.Piece;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Supplier;

/**
 * Handles a unit: the messages between two Syncs of the extended query protocol in a {@link LeaderSession}. Opens a transaction for writes
 * outside a block and commits it at Sync. Tracks whether the rest of the unit is skipped after an error. Event loop only.
 */
final class LeaderUnit {
    private static final ByteBuffer SYNC = ByteBuffer.wrap(FrontendEncoder.encode(new Sync()));

    private final LeaderSession leader;
    private final PgSession session;
    /** The node itself has reported an error: all messages up to Sync are skipped. */
    private boolean isSkipping;
    /** PostgreSQL has reported an error: the rest of the client's unit is skipped, even after a Sync that the node itself sends. */
    private boolean hasError;

    private long statements;

    LeaderUnit(LeaderSession leader, PgSession session) {
        this.leader = leader;
        this.session = session;
    }

    /** Whether the node skips all messages up to Sync. {@link BackendLink} tracks what PostgreSQL skips. */
    boolean isSkipping() {
        return isSkipping;
    }

    /** Whether the transaction has failed, so that PostgreSQL accepts only its end. */
    boolean hasFailed() {
        return session.status() == TransactionStatus.FAILED;
    }

    /** A reply that passes PostgreSQL's answer unchanged to the client. */
    Reply relayed(Reply.Kind kind, Runnable undo) {
        return new RelayedReply(kind, session::reply, this::failedAtPostgres, undo);
    }

    /** A statement of the node has failed among the client's messages. The client gets the error, because PostgreSQL skips the rest. */
    void failedHidden(byte[] error) {
        hasError = true;
        leader.replyError(ByteBuffer.wrap(error));
    }

    void failedAtPostgres(Piece.Frame error) {
        hasError = true;
        leader.replyError(error.bytes());
    }

    // ---- the node's own transaction around a unit

    /** Opens a transaction for a write if there is none. Before that, a Sync ends the unit's earlier messages at PostgreSQL. */
    Future<Void> begin() {
        if (leader.isInTransaction() || session.status() != TransactionStatus.IDLE) {
            return Future.succeededFuture();
        }
        if (!session.backend().isUnitOpen()) {
            beginIfNeeded();
            return Future.succeededFuture();
        }
        return syncHidden().map(ignored -> {
            beginIfNeeded();
            return null;
        });
    }

    /** Opens the transaction if neither the client nor the node has opened one. */
    void beginIfNeeded() {
        if (leader.isInTransaction() || session.status() != TransactionStatus.IDLE || isSkipping) {
            return;
        }
        leader.begun(true);
        session.status(TransactionStatus.IN_TRANSACTION);
        HiddenCall.sendWithin(session.backend(), leader.beginning(), List.of(), List.of(), this::failedHidden);
    }

    /** Sends a Sync to PostgreSQL after an error. The client's own Sync comes later. */
    void endFailed() {
        isSkipping = true;
        var _ = syncHidden();
    }

    /**
     * Sends a Sync to PostgreSQL whose ReadyForQuery does not go to the client. After an error, the client's messages up to its own Sync
     * are still skipped.
     */
    Future<Void> syncHidden() {
        Promise<Void> promise = Promise.promise();
        sendSync(() -> {
            isSkipping |= hasError;
            promise.complete();
        });
        session.backend().flush();
        return promise.future().compose(ignored -> session.state().restoreReadOnly(session));
    }

    private void sendSync(Runnable next) {
        var reply = new SyncedReply(session, leader::status, this::failedAtPostgres, next);
        session.backend().send(SYNC.duplicate(), reply);
    }

    /**
     * Executes the client's COMMIT after the answers to the unit's earlier messages, because after an error there is nothing to commit.
     */
    void commit(ClientTransaction open, Classified statement) {
        executeAlone(() -> hasFailed() && !open.isAborted()
                ? Future.succeededFuture(LeaderCommits.End.FAILED)
                : leader.commits().commit(open, statement));
    }

    /** Lets the node execute a statement in PostgreSQL's place, after the answers to the unit's earlier messages and unless one is an error. */
    void executeAlone(Supplier<Future<LeaderCommits.End>> statement) {
        session.hold();
        syncHidden()
                .compose(ignored -> isSkipping ? Future.succeededFuture() : committed(statement.get()))
                .onSuccess(ignored -> session.release())
                .onFailure(session::broken);
    }

    private Future<Void> committed(Future<LeaderCommits.End> commit) {
        return commit.compose(end -> {
            isSkipping |= end != LeaderCommits.End.COMMITTED;
            return session.state().restoreReadOnly(session);
        });
    }

    /** PostgreSQL itself has got COMMIT or ROLLBACK. Later statements of the unit wait until the session is certainly read-only again. */
    void afterTransactionEnd() {
        if (!session.isSyncNext()) {
            executeAlone(() -> Future.succeededFuture(LeaderCommits.End.COMMITTED));
        }
    }

    /** Notes a statement of the client. Returns whether it is the first one in this unit. */
    boolean countStatement() {
        return statements++ == 0;
    }

    // ---- ends

    /** The client's Sync. */
    void sync() {
        session.hold();
        if (session.backend().isUnitOpen() || session.backend().skipsUntilSync()) {
            sendSync(this::synced);
        } else {
            synced();
        }
    }

    private void synced() {
        ClientTransaction open = leader.transaction();
        if (open == null || !open.isImplicit()) {
            ended();
            return;
        }
        Future<Void> over = isSkipping || (hasFailed() && !open.isAborted())
                ? HiddenCommit.send(session.backend(), "ROLLBACK").map(answer -> {
                    leader.status(answer.status());
                    return null;
                })
                : committed(leader.commits().commit(open, "COMMIT"));
        session.backend().flush();
        over.onSuccess(ignored -> ended()).onFailure(session::broken);
    }

    private void ended() {
        isSkipping = false;
        hasError = false;
        statements = 0;
        leader.ready();
    }

    /** Refuses a message with an error. The rest of the unit is skipped, and an open transaction block fails. */
    void fail(SqlError error) {
        isSkipping = true;
        UnitRefusal.answer(session, error, leader::isInTransaction);
    }
}
