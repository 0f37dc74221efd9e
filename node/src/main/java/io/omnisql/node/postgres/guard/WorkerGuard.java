package io.omnisql.node.postgres.guard;

import io.omnisql.base.concurrent.Blocking;
import io.omnisql.postgres.jdbc.JdbcSession;
import io.omnisql.postgres.server.PostgresServer;
import io.omnisql.postgres.server.WorkerRestarts;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Restarts the workers of subscriptions only when all commits of their predecessors are decided. A new worker confirms to the publisher
 * whatever the primary has committed, also a commit whose wait for the log ended with the previous worker. For one thread.
 */
public final class WorkerGuard {
    private static final Duration RESTART_PERIOD = Duration.ofSeconds(2);
    private static final Duration ANSWER_MAX = Duration.ofSeconds(5);

    private static final String DATABASES = """
            SELECT DISTINCT datname FROM pg_subscription JOIN pg_database d ON d.oid = subdbid WHERE subenabled""";

    /** A subscription has one worker that applies changes, and a limited number that copy tables. */
    private static final String LACKS_WORKER = """
            SELECT EXISTS (
                SELECT FROM pg_subscription s WHERE subenabled
                   AND (SELECT count(*) FROM pg_stat_subscription WHERE subid = s.oid AND worker_type <> 'parallel apply')
                       < 1 + least(current_setting('max_sync_workers_per_subscription')::int,
                                   (SELECT count(*) FROM pg_subscription_rel WHERE srsubid = s.oid AND srsubstate NOT IN ('s', 'r'))))""";

    /** PostgreSQL would restart a worker by itself if it became older than the interval of {@link WorkerRestarts}. */
    private static final String END_OLD_WORKERS = """
            SELECT pg_terminate_backend(pid) FROM pg_stat_activity
             WHERE backend_type = 'logical replication apply worker' AND backend_start < now() - interval '20 days'""";

    private final PostgresServer server;
    private final WorkerRestarts restarts;
    private long dueNanos = System.nanoTime();
    private boolean areAllowed;

    /** Does nothing before {@link #allowRestarts}. */
    public WorkerGuard(PostgresServer server) {
        this.server = server;
        this.restarts = new WorkerRestarts(server);
    }

    /** Allows restarts on the primary if a worker is missing and a barrier succeeds. {@link #forbidRestarts} must follow soon. */
    public void allowRestarts(Supplier<CompletionStage<Void>> barrier) throws IOException {
        if (System.nanoTime() - dueNanos < 0) {
            return;
        }
        dueNanos = System.nanoTime() + RESTART_PERIOD.toNanos();
        if (server.queries().list(DATABASES, row -> row.getString(1)).stream().anyMatch(this::mayLackWorker)) {
            Blocking.await(barrier.get(), ANSWER_MAX, "The primary's WAL is not decided");
            areAllowed = true;
            restarts.allow();
        }
    }

    /** Ends the time in which workers restart, in any role of PostgreSQL. */
    public void forbidRestarts() throws IOException {
        if (areAllowed) {
            restarts.forbid();
            areAllowed = false;
        }
    }

    private boolean mayLackWorker(String database) {
        try (JdbcSession session = server.queries().open(database, ANSWER_MAX)) {
            session.execute(END_OLD_WORKERS);
            return session.single(LACKS_WORKER, row -> row.getBoolean(1));
        } catch (IOException unknown) {
            return true;
        }
    }
}
