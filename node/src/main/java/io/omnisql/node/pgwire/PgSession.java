package io.omnisql.node.pgwire;

import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.pgprotocol.BackendMessage.TransactionStatus;
import io.omnisql.node.pgprotocol.FrameSplitter;
import io.omnisql.node.pgprotocol.FrontendMessage.StartupMessage;
import io.omnisql.node.pgprotocol.Piece;
import io.omnisql.node.pgprotocol.SqlState;
import io.vertx.core.Context;
import io.vertx.core.net.NetSocket;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * One client's connection, from its first byte to its end. {@link ClientInput} delivers the client's messages. {@link StartupExchange}
 * handles them until the session is open, {@link MessageRouter} afterwards. {@link BackendSession} is the connection to PostgreSQL. Event
 * loop only.
 */
final class PgSession {
    private static final Logger LOG = Logger.getLogger(PgSession.class);

    private final ServerParts parts;
    private final NetSocket socket;
    private final Context context;
    private final ClientInput input;
    private final ChunkedOutput client;
    private final ClusterCalls calls;
    private final SessionState state;
    private final StartupExchange startup;
    private final boolean isRelayed;
    private @Nullable BackendSession backend;
    private @Nullable MessageRouter router;
    private TransactionStatus status = TransactionStatus.IDLE;
    private boolean isClosed;
    private boolean isLeaving;
    private @Nullable SqlError closeWhenFree;

    /** @param isRelayed whether another node of the cluster has authenticated the client */
    PgSession(ServerParts parts, NetSocket socket, Context context, boolean isRelayed) {
        this.isRelayed = isRelayed;
        this.parts = parts;
        this.socket = socket;
        this.context = context;
        this.input = new ClientInput(this, socket, parts.largeMessages());
        this.client = new ChunkedOutput(socket);
        this.calls = new ClusterCalls(parts.cluster(), context);
        this.state = new SessionState(parts.settings().defaults());
        this.startup = new StartupExchange(this);
    }

    /** Starts to handle the connection. */
    void begin() {
        socket.handler(input::received);
        socket.closeHandler(ignored -> clientGone());
        socket.exceptionHandler(failure -> LOG.debugf("Client socket failed: cause=%s", failure.getMessage()));
        startup.begin();
    }

    // ---- for the message handlers

    ServerParts parts() {
        return parts;
    }

    NetSocket socket() {
        return socket;
    }

    Context context() {
        return context;
    }

    BackendLink backend() {
        return Objects.requireNonNull(backend, "The session is not open yet").link();
    }

    MessageRouter router() {
        return Objects.requireNonNull(router, "The session is not open yet");
    }

    ClusterCalls calls() {
        return calls;
    }

    SessionState state() {
        return state;
    }

    TransactionStatus status() {
        return status;
    }

    boolean isIdle() {
        return status == TransactionStatus.IDLE;
    }

    void status(TransactionStatus now) {
        status = now;
    }

    boolean isSyncNext() {
        return input.isNext('S');
    }

    boolean isBindNext() {
        return input.isNext('B');
    }

    /** Whether the PostgreSQL session exists. */
    boolean hasBackend() {
        return backend != null && !backend.isGone();
    }

    int backendPid() {
        return startup.backendPid();
    }

    /** Cancels the statement that PostgreSQL executes for this session. */
    void cancelStatement() {
        startup.cancelAtPostgres();
    }

    void flushClient() {
        client.flush();
    }

    ClientInput input() {
        return input;
    }

    /** Whether the client has authenticated and its session of PostgreSQL is ready. */
    boolean isOpen() {
        return startup.isOver();
    }

    boolean isRelayed() {
        return isRelayed;
    }

    StartupMessage startupMessage() {
        return startup.message();
    }

    /** The client is authenticated: from now on its messages may have the configured maximum size. */
    void authenticated() {
        input.raiseBound(parts.settings().messageBytesMax());
    }

    /** Adds bytes to the client's output. The next flush sends them. */
    void reply(ByteBuffer bytes) {
        client.add(bytes);
    }

    void reply(byte[] bytes) {
        client.add(bytes);
    }

    /** Sends bytes to the client at once. */
    void replyNow(byte[] bytes) {
        client.add(bytes);
        client.flush();
    }

    /** Takes no further message until every hold is released. */
    void hold() {
        input.hold();
    }

    /** Releases one hold. After the last one the session handles the next message. */
    void release() {
        input.release();
        if (input.isHeld()) {
            return;
        }
        SqlError reason = closeWhenFree;
        if (reason != null) {
            fatal(reason);
            return;
        }
        input.pump();
    }

    /** The client gets ReadyForQuery. Reads the session's state again from PostgreSQL if necessary, and then releases the session. */
    void unitEnded() {
        if (isIdle()) {
            router().transactionEnded();
            router().forgetPortals();
        }
        if (isIdle() && isLeaving) {
            fatal(SessionEnd.DRAINED);
            return;
        }
        if (!isIdle() || !state.needsRefresh() || closeWhenFree != null) {
            release();
            return;
        }
        client.flush();
        state.refresh(backend())
                .onSuccess(ignored -> {
                    state.takeWarnings().forEach(warning -> reply(Answers.warning(warning)));
                    release();
                })
                .onFailure(this::broken);
    }

    /** An unexpected internal error, or the loss of PostgreSQL: this session ends, the node continues. */
    void broken(Throwable cause) {
        if (!hasBackend() && startup.isOver()) {
            LOG.debugf("Client session ended with its PostgreSQL session: cause=%s", cause);
            fatal(SessionEnd.BACKEND_LOST);
            return;
        }
        LOG.error("Client session ended by an internal error", cause);
        fatal(SqlError.of(SqlState.INTERNAL_ERROR, "the session failed: " + cause.getMessage()));
    }

    /** Sends the reason to the client and ends the connection. */
    void fatal(SqlError reason) {
        if (!isClosed) {
            reply(Answers.fatal(reason));
            end();
        }
    }

    /** Ends the connection. The client has already got the reason. */
    void end() {
        isClosed = true;
        client.close();
        socket.resume();
        socket.close();
    }

    /** Whether the client has disconnected or this node has ended the connection. */
    boolean isClosed() {
        return isClosed;
    }

    // ---- the client's side

    /** Handles the client's next message. Returns false if it has not arrived completely. */
    boolean takeNext(FrameSplitter splitter) {
        if (!startup.isOver()) {
            return startup.takePacket(splitter);
        }
        Piece piece =
                OversizedMessages.replace(splitter.next(), parts.settings().messageBytesMax());
        if (piece instanceof Piece.Frame frame) {
            router().take(frame);
        }
        return piece != null;
    }

    /** Whether PostgreSQL waits for COPY data, so that the client may send although the session is held. */
    boolean isCopying() {
        return router != null && router.isCopying();
    }

    /** Sends the output that the handled messages have caused. */
    void flush() {
        if (!input.isHeld() || !startup.isOver()) {
            client.flush(); // While the session is held, output waits for the next answer: half the writes.
        }
        flushBackend();
    }

    void flushBackend() {
        if (backend != null) {
            backend.flush();
        }
        regulateClient();
    }

    /** Pauses reading from the client while PostgreSQL, the leader or this node cannot accept more bytes. */
    void regulateClient() {
        input.regulate((backend != null && backend.isFull()) || (router != null && router.isFull()));
    }

    /** Pauses reading from {@code source} (PostgreSQL or the leader) while the client cannot accept more bytes. */
    void regulate(NetSocket source) {
        client.regulate(source);
        regulateClient();
    }

    private void clientGone() {
        isClosed = true;
        client.close();
        parts.registry().remove(this);
        startup.clientGone();
        input.close();
        if (router != null) {
            router.close();
        }
        if (!isSettling()) {
            closeBackend();
        }
    }

    private boolean isSettling() {
        return router != null && router.isSettling();
    }

    /** A commit has ended. If the client has disconnected, the PostgreSQL session is no longer needed. */
    void settled() {
        if (isClosed) {
            closeBackend();
        }
    }

    private void closeBackend() {
        if (backend != null) {
            backend.close();
        }
    }

    // ---- PostgreSQL's side

    /** The connection to PostgreSQL is open. No startup message was sent on it yet. */
    void connected(NetSocket toPostgres) {
        backend = new BackendSession(this, toPostgres);
        router = new MessageRouter(this);
    }

    /** PostgreSQL has ended the session. */
    void backendLost() {
        router().postgresLost();
        if (isClosed) {
            return;
        }
        if (!startup.isOver()) {
            end(); // PostgreSQL has sent the reason to the client.
        } else if (calls.isWriting() || isSettling()) {
            // The write does not need the PostgreSQL session, and the client must still get its outcome.
            closeWhenFree = SessionEnd.BACKEND_LOST;
        } else {
            fatal(SessionEnd.BACKEND_LOST);
        }
    }

    // ---- called by other threads through the event loop

    /** The client has sent a CancelRequest on another connection. */
    void cancel() {
        if (calls.cancel() || isSettling()) {
            return; // Only the log decides on a proposed write.
        }
        if (router != null) {
            router.cancelRelayed();
        }
        if (backend != null && !backend.link().owesNothing()) {
            startup.cancelAtPostgres();
        }
    }

    /** While the node is being drained, the session ends now if it is idle, else after its transaction. */
    void drain(boolean drain) {
        isLeaving = drain;
        if (drain && !input.isHeld() && isIdle() && startup.isOver()) {
            fatal(SessionEnd.DRAINED);
        }
    }

    /** The node stops: the session ends now if no statement runs, else after the current statement. */
    void stop() {
        endWhenFree(SessionEnd.SHUTDOWN);
    }

    void endWhenFree(SqlError reason) {
        if (input.isHeld() && startup.isOver()) {
            closeWhenFree = reason;
        } else {
            fatal(reason);
        }
    }

    /**
     * Another node leads now.
     *
     * @param isLast whether the session must not wait any longer for an answer of the old leader
     */
    void leaderChanged(long leader, boolean isLast) {
        if (startup.isOver() && !isClosed) {
            router().leaderChanged(leader, isLast);
        }
    }

    /** Another node has run transactions: locks and subscriptions of this session had no effect on them. */
    void othersRanTransactions(long othersEpochs) {
        if (!startup.isOver() || isClosed || !state.hasLostLeader(othersEpochs)) {
            return;
        }
        if (isRelayed) {
            end(); // The client's own node reports the reason.
        } else {
            endWhenFree(SessionEnd.LEADER_LOST);
        }
    }
}
