package io.omnisql.node.runtime;

import io.omnisql.node.postgres.PostgresInstance;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The long waits during the start of a node. They end early when the node stops: its PostgreSQL may never become ready. */
final class StartWaits {
    private @Nullable Thread waiting;
    private boolean cancelled;

    /** Something that blocks and can be interrupted. */
    @FunctionalInterface
    interface Wait<T> {
        T await() throws IOException;
    }

    /** Returns the result of the wait. Throws {@link IOException} if the node stops. */
    <T> T run(Wait<T> wait) throws IOException {
        synchronized (this) {
            if (cancelled) {
                throw new IOException("The node stops");
            }
            waiting = Thread.currentThread();
        }
        try {
            return wait.await();
        } finally {
            synchronized (this) {
                waiting = null;
                boolean _ = Thread.interrupted(); // Only the wait was to end, not what the thread does next.
            }
        }
    }

    /** Waits until PostgreSQL is ready. Throws {@link IOException} if the time is over or the node stops. */
    void awaitReady(PostgresInstance postgres, Duration timeout) throws IOException {
        PostgresInstance _ = run(() -> {
            postgres.awaitReady(timeout);
            return postgres;
        });
    }

    /** Interrupts the current wait and prevents later ones. */
    synchronized void cancel() {
        cancelled = true;
        if (waiting != null) {
            waiting.interrupt();
        }
    }
}
