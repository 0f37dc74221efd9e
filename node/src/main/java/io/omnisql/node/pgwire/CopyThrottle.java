package io.omnisql.node.pgwire;

import io.omnisql.node.transaction.TransactionCoordinator;
import io.vertx.core.Future;

/**
 * Slows COPY FROM STDIN down to the speed of change capture (rule R12). PostgreSQL inserts rows faster than it decodes them, and every commit waits
 * for the decoding of all earlier changes. Event loop only.
 */
final class CopyThrottle {
    /** The client may be two windows ahead of change capture. Each window costs one flush of PostgreSQL's WAL. */
    private static final int WINDOW_BYTES = 128 << 10;

    private final PgSession session;
    private final TransactionCoordinator coordinator;
    private Future<Void> previousWindow = Future.succeededFuture();
    private long windowBytes;

    CopyThrottle(PgSession session, TransactionCoordinator coordinator) {
        this.session = session;
        this.coordinator = coordinator;
    }

    /** Counts data that goes to PostgreSQL. */
    void sent(int bytes) {
        boolean wasFull = isFull();
        windowBytes += bytes;
        if (isFull() && !wasFull) {
            previousWindow.onComplete(captured -> beginWindow());
        }
    }

    /** Whether the node must not read more data from the client now. */
    boolean isFull() {
        return windowBytes >= WINDOW_BYTES;
    }

    private void beginWindow() {
        windowBytes = 0;
        previousWindow = Future.fromCompletionStage(
                coordinator.awaitCapture(session.state().settings().timeout()), session.context());
        session.regulateClient();
    }
}
