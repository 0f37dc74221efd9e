package io.omnisql.node.session.leader;

import io.omnisql.node.replication.Primary;
import io.omnisql.postgres.jdbc.Queries;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jboss.logging.Logger;

/**
 * Counts the requests at one primary whose commits may be visible before they are decided. While there is one, the answer of any session
 * may depend on such a commit. No method blocks. Thread-safe.
 */
final class AsynchronousCommits {
    private static final Logger LOG = Logger.getLogger(AsynchronousCommits.class);
    private static final Executor NEXT_POLL =
            CompletableFuture.delayedExecutor(250, TimeUnit.MILLISECONDS, Thread::startVirtualThread);

    private final AtomicInteger open = new AtomicInteger();
    private final Primary primary;
    private final Queries queries;

    AsynchronousCommits(Primary primary, Queries queries) {
        this.primary = primary;
        this.queries = queries;
    }

    /** Whether all their commits so far are decided. Ask after reading an answer. */
    boolean areDecided() {
        return open.get() == 0;
    }

    /** Call it before PostgreSQL gets the request. */
    void begin() {
        open.incrementAndGet();
    }

    /** The request has ended, and a later barrier has completed. */
    void end() {
        open.decrementAndGet();
    }

    /** The request's session is closed. Its backend does not notice that, and can still commit, so it counts until that has exited. */
    void abandon(int processId, BooleanSupplier isTermCurrent) {
        NEXT_POLL.execute(() -> {
            if (isTermCurrent.getAsBoolean() && mayRun(processId)) {
                abandon(processId, isTermCurrent);
            } else {
                var _ = primary.barrier().thenRun(this::end);
            }
        });
    }

    private boolean mayRun(int processId) {
        try {
            return queries.single(
                    "SELECT EXISTS (SELECT FROM pg_stat_get_activity(?))", row -> row.getBoolean(1), processId);
        } catch (IOException e) {
            LOG.debugf("Cannot tell whether a backend has exited: pid=%d cause=%s", processId, e.getMessage());
            return true;
        }
    }
}
