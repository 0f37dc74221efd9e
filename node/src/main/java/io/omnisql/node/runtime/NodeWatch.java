package io.omnisql.node.runtime;

import io.omnisql.node.postgres.CatalogQueries;
import io.omnisql.node.replica.LogActivity;
import io.omnisql.node.replica.LogActivity.DiskUse;
import io.omnisql.node.replica.LogActivity.Retained;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Queries PostgreSQL and the size of the log every few seconds on its own virtual thread. Status, health checks and metrics read the
 * latest results and never wait.
 */
final class NodeWatch implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger(NodeWatch.class);
    private static final Duration PERIOD = Duration.ofSeconds(2);
    /** Until PostgreSQL answers again. */
    private static final Duration PERIOD_AFTER_FAILURE = Duration.ofSeconds(1);
    /** From this number of consecutive queries without an answer on, this node should not lead. */
    private static final int FAILURES_MAX = 2;
    /** Tolerates several failed queries, which are normal on a busy machine. */
    private static final Duration FRESH = Duration.ofSeconds(30);

    private final Query query;
    private final LogActivity log;
    private final Runnable whenPostgresHangs;
    private int failures; // Only the watch's own thread uses it.
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile CatalogQueries.@Nullable Answer answer;
    private volatile long answeredNanos;
    private volatile DiskUse diskUse = new DiskUse(0, 0);
    private volatile Retained retained = new Retained(0, 0);
    private String lastProblem = ""; // Only the watch's own thread uses it.

    /** {@link CatalogQueries#ask}. */
    @FunctionalInterface
    interface Query {
        CatalogQueries.Answer ask() throws IOException;
    }

    private NodeWatch(Query query, LogActivity log, Runnable whenPostgresHangs) {
        this.whenPostgresHangs = whenPostgresHangs;
        this.query = query;
        this.log = log;
    }

    /**
     * Returns after the first query.
     *
     * @param whenPostgresHangs called again and again while PostgreSQL does not answer. May block for a few seconds
     */
    static NodeWatch start(Query query, LogActivity log, Runnable whenPostgresHangs) {
        var watch = new NodeWatch(query, log, whenPostgresHangs);
        watch.check();
        Thread.ofVirtual().name("node-watch").start(watch::run);
        return watch;
    }

    /** Whether PostgreSQL has answered within the last 30 seconds. */
    boolean postgresAnswers() {
        return answer != null && System.nanoTime() - answeredNanos < FRESH.toNanos();
    }

    /** PostgreSQL's latest answer; null if it has never answered. */
    CatalogQueries.@Nullable Answer answer() {
        return answer;
    }

    DiskUse diskUse() {
        return diskUse;
    }

    Retained retained() {
        return retained;
    }

    private void run() {
        try {
            Duration pause = PERIOD;
            while (!closed.await(pause.toMillis(), TimeUnit.MILLISECONDS)) {
                check();
                pause = failures == 0 ? PERIOD : PERIOD_AFTER_FAILURE;
                if (failures >= FAILURES_MAX) {
                    whenPostgresHangs.run();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void check() {
        try {
            diskUse = log.diskUse();
            retained = log.retained();
            failures++; // Until PostgreSQL answers.
            answer = query.ask();
            answeredNanos = System.nanoTime();
            lastProblem = "";
            failures = 0;
        } catch (IOException | RuntimeException e) {
            logIfNew(String.valueOf(e.getMessage()));
        }
    }

    private void logIfNew(String problem) {
        if (!problem.equals(lastProblem)) {
            lastProblem = problem;
            LOG.warnf("Self-check failed: cause=%s", problem);
        }
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
