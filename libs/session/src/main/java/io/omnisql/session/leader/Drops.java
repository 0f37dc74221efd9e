package io.omnisql.session.leader;

import io.omnisql.session.cluster.Primary;
import java.util.concurrent.CompletableFuture;

/**
 * Logs the backends of one term that end without the consent of their sessions. Such a session may not know that others can have its locks,
 * and the next leader must refuse its claim. Thread-safe.
 */
final class Drops {
    private final Primary primary;
    private volatile CompletableFuture<Void> last = CompletableFuture.completedFuture(null);

    Drops(Primary primary) {
        this.primary = primary;
    }

    /** Completes when the drop is decided, and fails if the term ends first. */
    synchronized CompletableFuture<Void> add(int processId) {
        last = primary.barrierWithDrop(processId).toCompletableFuture();
        return last;
    }

    /** Whether an answer may show that a lock was free. Otherwise it may leave after a barrier. */
    boolean areDecided() {
        return last.state() == CompletableFuture.State.SUCCESS;
    }
}
