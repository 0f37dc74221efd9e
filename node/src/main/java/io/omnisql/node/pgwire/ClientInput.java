package io.omnisql.node.pgwire;

import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.pgprotocol.FrameSplitter;
import io.omnisql.node.pgprotocol.Piece;
import io.omnisql.node.pgprotocol.ProtocolViolation;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetSocket;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The client's input that the session has not handled yet. The session gets one message at a time. While the session is held, further
 * messages wait here and, above a limit, in the client's socket. This bounds the memory however fast the client sends. Event loop only.
 */
final class ClientInput {
    private static final int WAITING_BYTES_MAX = 256 << 10;
    private static final int LOOKAHEAD_MESSAGES_MAX = 4_096;

    /** Types of the messages whose answers a client may only expect after a later Sync or Flush. */
    private static final String PIPELINED_TYPES = "PBDEC";

    /** Enough for every message before and during the authentication. */
    private static final int UNAUTHENTICATED_BYTES_MAX = 64 << 10;

    private final PgSession session;
    private final NetSocket socket;
    private final FrameSplitter splitter = FrameSplitter.ofFrontend(UNAUTHENTICATED_BYTES_MAX);
    private final LargeMessages largeMessages;
    /** The memory for the message with this number; null while no large message arrives. */
    private LargeMessages.@Nullable Permit permit;

    private long permitted;
    private boolean isAuthenticated;
    private int holds;
    private boolean isPaused;
    private boolean isPumping;
    private @Nullable Promise<List<Piece.Frame>> pipeline;

    ClientInput(PgSession session, NetSocket socket, LargeMessages largeMessages) {
        this.session = session;
        this.socket = socket;
        this.largeMessages = largeMessages;
    }

    /** The client has authenticated: its messages may be as large as the settings allow. */
    void raiseBound(int messageBytesMax) {
        isAuthenticated = true;
        splitter.raiseBound(messageBytesMax, OversizedMessages.TYPES);
    }

    /** Whether the next message has arrived and is of this type. */
    boolean isNext(char type) {
        return splitter.isNext(type);
    }

    /**
     * The waiting messages up to the next Sync, as soon as the client expects an answer or no more may wait. The caller must hold the session.
     */
    Future<List<Piece.Frame>> awaitPipeline() {
        Promise<List<Piece.Frame>> promise = Promise.promise();
        pipeline = promise;
        completePipeline();
        if (pipeline != null) {
            session.flushClient(); // The client may wait for the answers to its previous Sync.
        }
        return promise.future();
    }

    /** The number of messages that the session has got. */
    long taken() {
        return splitter.returned();
    }

    private void completePipeline() {
        Promise<List<Piece.Frame>> waiting = pipeline;
        if (waiting == null) {
            return;
        }
        List<Piece.Frame> frames = splitter.peek('S', LOOKAHEAD_MESSAGES_MAX);
        boolean isFull = frames.size() == LOOKAHEAD_MESSAGES_MAX || splitter.pendingBytes() > WAITING_BYTES_MAX;
        if (isFull || frames.stream().anyMatch(frame -> PIPELINED_TYPES.indexOf(frame.type()) < 0)) {
            pipeline = null;
            waiting.complete(frames);
        }
    }

    /** The session takes no further message until every hold is released. */
    void hold() {
        holds++;
    }

    /** Releases one hold. After the last one the caller must call {@link #pump}. */
    void release() {
        holds--;
    }

    boolean isHeld() {
        return holds > 0;
    }

    /** Bytes from the client's socket. */
    void received(Buffer chunk) {
        if (!session.isClosed()) {
            splitter.push(chunk.getBytes());
            completePipeline();
            pump();
        }
    }

    /** Passes messages to the session until the session is held or no complete message is left. A held session accepts COPY data only. */
    void pump() {
        if (isPumping) {
            return; // The outer call continues its loop.
        }
        isPumping = true;
        try {
            boolean more = true;
            while (more && (holds == 0 || session.isCopying()) && !session.isClosed()) {
                more = session.takeNext(splitter);
            }
        } catch (ProtocolViolation violation) {
            session.fatal(SqlError.of(violation.sqlState(), String.valueOf(violation.getMessage())));
        } catch (RuntimeException e) {
            session.broken(e);
        } finally {
            isPumping = false;
        }
        session.flush();
    }

    /**
     * Stops or resumes reading from the client's socket.
     *
     * @param isBackendFull whether the send buffer to PostgreSQL or to the leader is full
     */
    void regulate(boolean isBackendFull) {
        boolean isTaken = splitter.returned() != permitted;
        if (permit != null
                && isTaken
                && (session.isCopying() || (holds == 0 && session.router().isAnswered()))) {
            releasePermit();
        }
        // COPY data is taken although the session is held, but each message only as a whole.
        boolean isWaiting = holds > 0 && !session.isCopying();
        boolean isFull = isBackendFull
                || (isWaiting && splitter.pendingBytes() > WAITING_BYTES_MAX)
                || (!isWaiting && !hasMemory());
        if (isFull && !isPaused) {
            socket.pause();
        } else if (!isFull && isPaused && !session.isClosed()) {
            socket.resume();
        }
        isPaused = isFull;
    }

    /** Whether the rest of the next message may arrive. If it is large, it first needs memory. */
    private boolean hasMemory() {
        if (!isAuthenticated || session.isClosed()) {
            return true;
        }
        int bytes = splitter.nextBytes();
        if (permit == null && bytes >= LargeMessages.BYTES_MIN) {
            permitted = splitter.returned();
            permit =
                    largeMessages.request(bytes, () -> session.context().runOnContext(now -> session.regulateClient()));
            if (!permit.isGranted()) {
                endIfStarved(permit);
            }
        }
        if (permit != null && permit.isGranted()) {
            splitter.reserveNext();
        }
        return permit == null || permit.isGranted();
    }

    /** Another client may have begun a large message that it does not finish. */
    @SuppressWarnings("ReferenceEquality") // Identity is meant, not equality.
    private void endIfStarved(LargeMessages.Permit waiting) {
        long millis = session.state().settings().timeout().toMillis();
        session.context().owner().setTimer(Math.max(1, millis), late -> {
            if (permit == waiting && !waiting.isGranted()) {
                session.fatal(SessionEnd.NO_ROOM);
            }
        });
    }

    /** The client has disconnected. */
    void close() {
        releasePermit();
    }

    private void releasePermit() {
        if (permit != null) {
            permit.release();
            permit = null;
        }
    }
}
