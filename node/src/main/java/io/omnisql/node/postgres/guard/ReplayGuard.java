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

    /** This long after max_standby_streaming_delay, PostgreSQL has cancelled all queries that it can. */
    private static final Duration GRACE = Duration.ofMillis(500);

    /** A shorter standstill is common, and is not worth a query. */
    private static final Duration STANDSTILL_MIN = Duration.ofMillis(1_500);

    /** Only the holders of a lock are known, and not to pg_blocking_pids. A database with the limit -2 is being dropped. */
    private static final String END_BLOCKERS = """
            SELECT client.pid, pg_terminate_backend(client.pid) FROM pg_stat_activity replay, pg_stat_activity client
             WHERE replay.backend_type = 'startup' AND client.backend_type = 'client backend' AND client.wait_event = 'ClientWrite'
               AND current_setting('max_standby_streaming_delay')::interval BETWEEN '0' AND ? * interval '1 ms'
               AND (client.pid IN (SELECT held.pid FROM pg_locks held JOIN pg_locks wanted USING (database, relation)
                                    WHERE held.granted AND NOT wanted.granted AND wanted.pid = replay.pid)
                    OR replay.wait_event IN ('RecoveryConflictSnapshot', 'BufferPin')
                    OR client.datid IN (SELECT oid FROM pg_database WHERE datconnlimit = -2))""";

    private static final String WAITS_FOR_QUERY = """
            SELECT EXISTS (SELECT FROM pg_stat_activity WHERE backend_type = 'startup'
                              AND (wait_event_type ~ '^(Lock|Buffer)' OR wait_event ~ '^RecoveryConflict'))""";

    private final Queries queries;
    private long lastReplayed;
    private long progressNanos = System.nanoTime();

    /** Does nothing before {@link #run}. */
    public ReplayGuard(Queries queries) {
        this.queries = queries;
    }

    /** Whether the replay waits for a query now, which it does for up to max_standby_streaming_delay. */
    public static boolean waitsForQuery(Queries queries) throws IOException {
        return queries.single(WAITS_FOR_QUERY, row -> row.getBoolean(1));
    }

    /** Takes the positions that the standby has replayed and could replay. Asks PostgreSQL only while the replay stands still. */
    public void run(long replayed, long available) throws IOException {
        Duration standstill = Duration.ofNanos(System.nanoTime() - progressNanos);
        if (replayed != lastReplayed || replayed >= available) {
            lastReplayed = replayed;
            progressNanos = System.nanoTime();
        } else if (standstill.compareTo(STANDSTILL_MIN) > 0) {
            long overdueMillis = standstill.minus(GRACE).toMillis();
            for (int backend : queries.list(END_BLOCKERS, row -> row.getInt(1), overdueMillis)) {
                LOG.warnf("Query ended, because it held up the replay and its client did not read: pid=%d", backend);
            }
        }
    }
}
