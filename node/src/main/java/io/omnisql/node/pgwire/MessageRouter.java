package io.omnisql.node.pgwire;

import io.omnisql.node.gateway.ClientSessions;
import io.omnisql.node.gateway.LeaderObjects;
import io.omnisql.node.gateway.ReadLevel;
import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.pgprotocol.BackendMessage.TransactionStatus;
import io.omnisql.node.pgprotocol.Piece;
import io.omnisql.node.pgprotocol.ProtocolViolation;
import io.omnisql.node.pgprotocol.SqlState;
import io.omnisql.node.sql.Literals;
import io.omnisql.node.sql.ReadOnlyDefault;
import io.omnisql.node.sql.Tokens;
import io.omnisql.node.transaction.TransactionCoordinator;
import io.vertx.core.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Chooses which part of an open session handles the client's next message: the handlers of the query protocols, a {@link LeaderSession}
 * while a transaction runs on this node, or a {@link RelayedSession} while it runs on the leader. Event loop only.
 */
final class MessageRouter {
    private static final long RELAY_PAUSE_MILLIS = 50;

    private final PgSession session;
    private final SimpleQueries simple;
    private final ExtendedQueries extended;
    private @Nullable LeaderSession leader;
    private @Nullable RelayedSession relay;
    private @Nullable LostRelay lostRelay;
    private boolean mayBeBehind;

    MessageRouter(PgSession session) {
        this.session = session;
        this.simple = new SimpleQueries(session);
        this.extended = new ExtendedQueries(session);
    }

    // ---- the client's messages

    void take(Piece.Frame frame) {
        switch (frame.type()) {
            case 'X' -> session.end();
            case 'p' -> throw new ProtocolViolation("An authentication message after the authentication");
            default -> route(frame);
        }
    }

    private void route(Piece.Frame frame) {
        if (lostRelay != null && lostRelay.takes(frame)) {
            return;
        }
        if (relay != null && hasLostItsLeader(relay)) {
            session.fatal(SessionEnd.LEADER_LOST);
        } else if (relay != null && belongsToRelay(relay)) {
            mayBeBehind = true;
            relay.take(frame);
        } else if (leader != null) {
            leader.take(frame);
        } else {
            takeHere(frame);
        }
    }

    /** Whether the leader has changed, and with it the client has lost temporary tables, locks or subscriptions. */
    private boolean hasLostItsLeader(RelayedSession open) {
        long now = session.calls().leader();
        return now != 0 && now != open.node() && !open.isBusy() && open.state().isLostWithSession();
    }

    /**
     * Whether the next message goes to the client's session on the leader, because a transaction is open there or another session would
     * answer differently. Otherwise this node handles it, and can repeat a write after the loss of the leader.
     */
    private boolean belongsToRelay(RelayedSession open) {
        boolean readsThere = session.state().settings().readLevel() == ReadLevel.LEADER
                && session.calls().isLedElsewhere();
        return open.isBusy()
                || open.state().hasUnknownSettings()
                || (readsThere && open.state().mayDiffer());
    }

    private void takeHere(Piece.Frame frame) {
        switch (frame.type()) {
            case 'Q' -> extended.beforeQuery(() -> simple.query(frame));
            case 'F' -> extended.beforeQuery(() -> simple.call(frame));
            case 'd', 'c', 'f' -> {} // Late COPY data of a COPY that was refused: the protocol says to ignore it.
            default -> extended.message(frame);
        }
    }

    // ---- transactions

    /**
     * Passes a message to the session in which transactions run: on this node if it is the leader, else on the leader. The caller must
     * hold the session.
     *
     * @param refused gets the error if the leader cannot be reached. For a simple query or FunctionCall it must also release the session
     */
    void transact(TransactionCoordinator coordinator, Piece.Frame frame, Consumer<SqlError> refused) {
        long deadline = System.nanoTime() + session.state().settings().timeout().toNanos();
        transact(coordinator, frame, refused, deadline);
    }

    private void transact(
            TransactionCoordinator coordinator, Piece.Frame frame, Consumer<SqlError> refused, long deadlineNanos) {
        if (!session.calls().isLedElsewhere()) {
            LeaderSession here = lead(coordinator);
            if (isWhole(frame)) {
                here.run(frame);
            } else {
                here.take(frame);
            }
            return;
        }
        if (session.state().isBoundToLeader()) {
            session.fatal(SessionEnd.LEADER_LOST); // The new leader does not have its temporary tables and locks.
            return;
        }
        session.hold();
        relay().onSuccess(open -> {
                    mayBeBehind = true;
                    open.take(frame);
                    if (isWhole(frame)) {
                        session.release(); // The caller's hold.
                    }
                    session.release();
                })
                .onFailure(failure -> {
                    if (!session.isClosed() && System.nanoTime() - deadlineNanos < 0) {
                        session.context().owner().setTimer(RELAY_PAUSE_MILLIS, due -> {
                            transact(coordinator, frame, refused, deadlineNanos);
                            session.release();
                        });
                        return;
                    }
                    refused.accept(SqlError.withHint(
                            SqlState.CANNOT_CONNECT_NOW,
                            "the leader cannot be reached; nothing was done: " + failure.getMessage(),
                            "Try again. Check that a majority of nodes is up."));
                    session.release();
                });
    }

    /** Whether ReadyForQuery ends the answer to this single message. */
    private static boolean isWhole(Piece.Frame frame) {
        return frame.type() == 'Q' || frame.type() == 'F';
    }

    /** Whether the client has seen on the leader what this node may not have applied yet, such as a new table. */
    boolean mayBeBehind() {
        return mayBeBehind;
    }

    /** Waits until this node has applied all that, or until the client's time limit: then the next statement reports it. */
    Future<?> catchUp() {
        if (!mayBeBehind) {
            return Future.succeededFuture();
        }
        mayBeBehind = false;
        return session.calls().awaitRead(ReadLevel.LEADER, session.state().settings(), true);
    }

    /** The client's session on the leader, with the settings of the one on this node. */
    private Future<RelayedSession> relay() {
        RelayedSession known = relay;
        ChangedSettings missing =
                known == null ? session.state().changed() : session.state().unknownToLeader();
        return (known != null ? Future.succeededFuture(known) : RelayedSession.open(session, extended.names()))
                .compose(open -> (missing.isEmpty() ? Future.<Void>succeededFuture() : open.configure(missing))
                        .onFailure(failure -> open.abandon())
                        .map(open))
                .onSuccess(open -> {
                    relay = open;
                    session.state().unknownToLeader().clear();
                });
    }

    /** The client's session on the leader; null if it must be opened or get settings first. */
    ClientSessions.@Nullable Key sessionAtLeader() {
        return relay == null || !session.state().unknownToLeader().isEmpty() ? null : relay.key();
    }

    /** Opens the client's session on the leader if necessary. Fails if the leader cannot be reached or refuses it. */
    Future<ClientSessions.Key> openAtLeader() {
        return relay().map(RelayedSession::key);
    }

    /**
     * Whether a text must run in a session whose transactions commit through the log. Within a READ ONLY transaction of this node's session,
     * that session answers everything, because nothing may write.
     */
    boolean needsTransactions(Script script) {
        return session.calls().transactions() != null
                && session.isIdle()
                && (script.needsTransactions() || isForLeaderInThisSession(script));
    }

    /** Whether the client's settings make the text need its session on the leader. */
    boolean isForLeaderInThisSession(Script script) {
        return writesAtLeader(script) || isForbidden(script) || readsAtLeader(script);
    }

    /** At read level {@code leader}, read-only transactions and cursors also see the leader's locks, unlogged tables and transaction ids. */
    private boolean readsAtLeader(Script script) {
        boolean needsLeader = script.opensBlockOrCursor()
                || (script.need() == LeaderObjects.Need.READ && session.calls().isLedElsewhere());
        return needsLeader && session.state().settings().readLevel() == ReadLevel.LEADER && !script.choosesReadLevel();
    }

    /** Whether it writes although the client has made its transactions read-only. PostgreSQL then allows temporary tables only. */
    private boolean isForbidden(Script script) {
        return script.isLogged() && session.state().readsOnly();
    }

    /**
     * Whether a write outside a transaction must run in the client's own session on the leader, because it may depend on settings that only
     * that session gets.
     */
    private boolean writesAtLeader(Script script) {
        SessionState state = session.state();
        return script.isLogged()
                && session.isIdle()
                && state.changed().matterElsewhere()
                && state.settings().idempotencyKey() == null
                && session.calls().isLedElsewhere();
    }

    /**
     * The leader was lost, and with it the client's session there.
     *
     * @param reason the error for the client; null if nothing was running
     * @param heldState whether that session held state such as temporary tables; then the connection must end
     */
    void relayLost(@Nullable SqlError reason, LostRelay.Interrupted how, boolean heldState) {
        relay = null;
        mayBeBehind = false; // Without a leader nobody can say how far this node is behind.
        if (session.isClosed()) {
            return;
        }
        session.regulateClient();
        if (heldState) {
            session.fatal(SessionEnd.LEADER_LOST);
        } else if (reason != null) {
            var lost = new LostRelay(session, extended.names(), reason);
            lostRelay = lost;
            lost.begin(how);
        }
    }

    /**
     * Another node leads now. Ends the session on the old leader, and the client's connection if state of it is lost.
     *
     * @param isLast whether a statement that the old leader executes must not be waited for any longer
     */
    void leaderChanged(long newLeader, boolean isLast) {
        RelayedSession open = relay;
        if (open != null && open.node() != newLeader && (isLast || !open.isBusy())) {
            open.abandon();
        }
    }

    /**
     * Opens a {@link LeaderSession}: until the end of the transaction all statements run in this node's PostgreSQL and commit through the
     * log.
     */
    LeaderSession lead(TransactionCoordinator coordinator) {
        var begun = new LeaderSession(session, coordinator, extended.names());
        leader = begun;
        return begun;
    }

    /** Whether a transaction of the client is open in this node's PostgreSQL. */
    boolean isLeading() {
        return leader != null;
    }

    /** The transaction has ended: the router chooses a handler again for the next message. */
    void transactionEnded() {
        if (!isSettling()) {
            leader = null;
        }
    }

    /** Whether a commit of this node is in progress, so that the PostgreSQL session must stay open. */
    boolean isSettling() {
        return leader != null && leader.isSettling();
    }

    /** Whether PostgreSQL waits for COPY data, so that the client may send although the session is held. */
    boolean isCopying() {
        return leader != null && leader.isCopying();
    }

    // ---- events of the session

    /** A statement of the client runs in this node's PostgreSQL. */
    void ran(Classified statement) {
        SessionState state = session.state();
        Tokens tokens = statement.statement().tokens();
        String deallocated = extended.names().deallocatedBy(tokens);
        if (deallocated != null && session.status() != TransactionStatus.FAILED) {
            extended.names().deallocate(deallocated, session.backend());
            statementClosed(deallocated);
            return;
        }
        // The session on the leader may get the text while it has other rules for strings.
        String sql = (SessionTraces.prepares(tokens) ? Literals.withExplicitEscapes(tokens) : statement.sql())
                + statement.statement().terminator();
        state.ran(sql, tokens);
        if (relay != null && (SessionTraces.prepares(tokens) || ReadOnlyDefault.of(tokens) != null)) {
            relay.statements().executes(tokens);
            relay.repeat(sql);
        }
        if (state.changed().areTooMany()) {
            session.endWhenFree(SessionEnd.TOO_MANY_SETTINGS);
        }
    }

    /** This node has dropped or replaced a prepared statement. */
    void statementClosed(String name) {
        if (relay != null) {
            relay.statements().closedHere(name);
        }
    }

    /** PostgreSQL may have dropped prepared statements. */
    void doubtStatements() {
        extended.doubtStatements();
    }

    /** Forgets all portals, because they end with their transaction. */
    void forgetPortals() {
        extended.forgetPortals();
    }

    /** PostgreSQL has answered all messages. */
    void answered() {
        if (leader != null) {
            leader.answered();
        }
    }

    /** Whether the client has got the answers to all its messages. Their memory is free then. */
    boolean isAnswered() {
        return session.backend().owesNothing() && (relay == null || relay.link().owesNothing());
    }

    /** Whether the send buffer to the leader is full, or COPY data must wait. */
    boolean isFull() {
        return (relay != null && relay.link().socket().writeQueueFull()) || (leader != null && leader.isThrottled());
    }

    /** Cancels the statement that the leader executes for the client. */
    void cancelRelayed() {
        if (relay != null && relay.isBusy()) {
            relay.cancel();
        }
    }

    /** This node's PostgreSQL has ended the session. */
    void postgresLost() {
        if (leader != null) {
            leader.lost();
        }
    }

    /** The client has disconnected. */
    void close() {
        extended.close();
        if (relay != null) {
            relay.close();
        }
    }
}
