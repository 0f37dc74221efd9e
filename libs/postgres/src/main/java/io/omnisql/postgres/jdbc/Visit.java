package io.omnisql.postgres.jdbc;

import io.omnisql.base.concurrent.Periodic;
import io.omnisql.postgres.client.PostgresError;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a session of the node from failing a client's statement that needs the database empty: DROP, RENAME or TEMPLATE. With FORCE,
 * PostgreSQL neither waits for a superuser's session nor lets an ordinary role end it. But DROP and RENAME lock the database first.
 *
 * <p>So a session of the pool holds a weak lock on the database, from before the login until the backend has exited. A visit that lasts
 * longer than a moment is ended when such a statement waits. Thread-safe.
 */
public final class Visit implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger(Visit.class);

    /** Most visits end sooner. A copy of a template waits only five seconds. */
    private static final Duration YIELD_PERIOD = Duration.ofMillis(500);

    private static final Duration EXIT_MAX = Duration.ofSeconds(5);
    private static final Duration EXIT_POLL = Duration.ofMillis(2);

    /** The function locks the object until the end of the transaction, and needs no transaction id. */
    private static final String LOCK =
            "SELECT objid::bigint FROM pg_get_object_address('database', ARRAY[?::text], '{}')";

    /**
     * A login may queue behind a statement that waits for the visit, so the lock must also go before the backend is known. But a login
     * that has its own lock is already in the database, and may have no row in pg_stat_activity yet.
     */
    private static final String IS_IN_THE_WAY = """
            SELECT coalesce(bool_or(mode = 'AccessExclusiveLock' OR mode = 'ShareLock' AND granted AND ?)
                            AND NOT bool_or(mode = 'RowExclusiveLock' AND granted AND NOT ?), false)
              FROM pg_locks WHERE locktype = 'object' AND classid = 'pg_database'::regclass AND objid = ?::oid""";

    private static final String END = """
            SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity
             WHERE datid = ?::oid AND usename = current_user AND (pid = ? OR ? AND application_name = 'omnisql')""";

    private static final String HAS_EXITED =
            "SELECT NOT EXISTS (SELECT FROM pg_stat_get_activity(?) WHERE datid = ?::oid)";

    private final Queries queries;
    private final long database;
    private final Periodic watch = new Periodic();

    // Guarded by this.
    private @Nullable Connection holder;
    private int pid;
    private boolean hasGivenWay;

    private Visit(Queries queries, @Nullable Connection holder, long database) {
        this.queries = queries;
        this.holder = holder;
        this.database = database;
    }

    /** For the pool's own database, which is never empty. */
    static Visit unguarded(Queries queries) {
        return new Visit(queries, null, 0);
    }

    /** Takes the lock in this session of the pool, which it keeps until the end of the visit or closes after a failure. */
    static Visit begin(Queries queries, Connection holder, String database) throws SQLException {
        try {
            execute(holder, "BEGIN");
            long oid = JdbcSession.run(holder, LOCK, row -> row.getLong(1), database)
                    .getFirst();
            execute(
                    holder,
                    "SET LOCAL lock_timeout = 0"); // Any utility statement frees the snapshot of the last query.
            var visit = new Visit(queries, holder, oid);
            visit.watch.start("visit-yield", YIELD_PERIOD, visit::giveWay);
            return visit;
        } catch (SQLException | RuntimeException e) {
            release(holder);
            throw e;
        }
    }

    /** The login has ended with this backend. Throws 55006 if the visit has given way meanwhile. */
    public synchronized void entered(int backendPid) throws PostgresError {
        if (hasGivenWay) {
            throw new PostgresError("55006", "a client drops or renames the database");
        }
        pid = backendPid;
    }

    private synchronized void giveWay() {
        boolean isKnown = pid != 0;
        try {
            if (holder != null && queries.single(IS_IN_THE_WAY, row -> row.getBoolean(1), isKnown, isKnown, database)) {
                hasGivenWay = true;
                queries.execute(END, database, pid, !isKnown);
                unlock();
            }
        } catch (IOException e) {
            LOG.debugf("Cannot tell whether a session of the node blocks a client: cause=%s", e.getMessage());
        }
    }

    /** Ends the visit after its session was closed. Waits for the exit of the backend, at most five seconds. */
    @Override
    public synchronized void close() {
        long start = System.nanoTime();
        try {
            while (holder != null
                    && pid != 0
                    && System.nanoTime() - start < EXIT_MAX.toNanos()
                    && !queries.single(HAS_EXITED, row -> row.getBoolean(1), pid, database)) {
                LockSupport.parkNanos(EXIT_POLL.toNanos());
            }
        } catch (IOException e) {
            LOG.debugf("Cannot tell whether a session of the node has ended: cause=%s", e.getMessage());
        } finally {
            unlock();
        }
    }

    private void unlock() {
        watch.close();
        if (holder != null) {
            release(holder);
            holder = null;
        }
    }

    private static void release(Connection holder) {
        try (holder) {
            execute(holder, "ROLLBACK");
        } catch (SQLException e) {
            LOG.debugf("The lock on a database has ended with its session: cause=%s", e.getMessage());
        }
    }

    private static void execute(Connection holder, String sql) throws SQLException {
        var _ = JdbcSession.run(holder, sql, _ -> true);
    }
}
