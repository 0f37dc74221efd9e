package io.omnisql.session.leader;

import io.omnisql.postgres.jdbc.Queries;
import io.omnisql.session.cluster.Primary;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Counts the requests at one primary whose commits may be visible before they are decided. While there is one, the answer of any session
 * may depend on such a commit. No method blocks. Thread-safe.
 */
final class AsynchronousCommits {
    private static final Logger LOG = Logger.getLogger(AsynchronousCommits.class);
    private static final Executor NEXT_POLL =
            CompletableFuture.delayedExecutor(250, TimeUnit.MILLISECONDS, Thread::startVirtualThread);
    private static final Executor NEXT_SLOW_POLL =
            CompletableFuture.delayedExecutor(5, TimeUnit.SECONDS, Thread::startVirtualThread);

    /** Those of about a minute. */
    private static final int QUICK_POLLS = 240;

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
        poll(processId, isTermCurrent, 1);
    }

    /** Only the end of the backend or of the term ends the polls, because giving up would show an undecided commit. */
    private void poll(int processId, BooleanSupplier isTermCurrent, long number) {
        (number <= QUICK_POLLS ? NEXT_POLL : NEXT_SLOW_POLL).execute(() -> {
            String cause = isTermCurrent.getAsBoolean() ? whyItMayRun(processId) : null;
            if (cause == null) {
                var _ = primary.barrier().thenRun(this::end);
                return;
            }
            if (number == QUICK_POLLS) {
                LOG.warnf(
                        "All answers wait for a majority until the backend of a closed session with synchronous_commit off has exited: pid=%d cause=%s",
                        processId, cause);
            }
            poll(processId, isTermCurrent, number + 1);
        });
    }

    /** Null if the backend has exited. */
    private @Nullable String whyItMayRun(int processId) {
        try {
            boolean runs = queries.single(
                    "SELECT EXISTS (SELECT FROM pg_stat_get_activity(?))", row -> row.getBoolean(1), processId);
            return runs ? "it still runs" : null;
        } catch (IOException e) {
            return "cannot tell whether it runs: " + e.getMessage();
        }
    }
}
