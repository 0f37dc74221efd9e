package io.omnisql.node.postgres.guard;

import io.omnisql.postgres.jdbc.Queries;
import java.io.IOException;
import java.time.Duration;
import org.jboss.logging.Logger;

/**
 * Ends the sessions that hold up a standby's replay because their clients do not read. PostgreSQL cancels a query that conflicts with the
 * replay, but a backend that is blocked in sending reacts only to its termination. For one thread.
 */
public final class ReplayGuard {
    private static final Logger LOG = Logger.getLogger(ReplayGuard.class);

    /** More than max_standby_streaming_delay, so PostgreSQL has already cancelled all queries that it can. */
    private static final Duration STANDSTILL_MAX = Duration.ofMillis(1_500);

    /** Only the holders of a lock are known, and not to pg_blocking_pids. A database with the limit -2 is being dropped. */
    private static final String END_BLOCKERS = """
            SELECT client.pid, pg_terminate_backend(client.pid) FROM pg_stat_activity replay, pg_stat_activity client
             WHERE replay.backend_type = 'startup' AND client.backend_type = 'client backend' AND client.wait_event = 'ClientWrite'
               AND (client.pid IN (SELECT held.pid FROM pg_locks held JOIN pg_locks wanted USING (database, relation)
                                    WHERE held.granted AND NOT wanted.granted AND wanted.pid = replay.pid)
                    OR replay.wait_event IN ('RecoveryConflictSnapshot', 'BufferPin')
                    OR client.datid IN (SELECT oid FROM pg_database WHERE datconnlimit = -2))""";

    private final Queries queries;
    private long lastReplayed;
    private long progressNanos = System.nanoTime();

    /** Does nothing before {@link #run}. */
    public ReplayGuard(Queries queries) {
        this.queries = queries;
    }

    /** Takes the positions that the standby has replayed and could replay. Asks PostgreSQL only while the replay stands still. */
    public void run(long replayed, long available) throws IOException {
        if (replayed != lastReplayed || replayed >= available) {
            lastReplayed = replayed;
            progressNanos = System.nanoTime();
        } else if (System.nanoTime() - progressNanos > STANDSTILL_MAX.toNanos()) {
            for (int backend : queries.list(END_BLOCKERS, row -> row.getInt(1))) {
                LOG.warnf("Query ended, because it held up the replay and its client did not read: pid=%d", backend);
            }
        }
    }
}
