package io.omnisql.node.restore;

import io.omnisql.postgres.client.PostgresError;
import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.server.PostgresServer;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Disables the subscriptions of restored data. They would take their rows from the slots of the origin, which may still run, and would
 * lack those after the target.
 */
final class Subscriptions {
    private static final Logger LOG = Logger.getLogger(Subscriptions.class);
    private static final Duration STATEMENT_MAX = Duration.ofMinutes(1);
    private static final Duration VACUUM_MAX = Duration.ofDays(1);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /** This is all that ALTER SUBSCRIPTION does, but that needs a session in each database, and some accept none. */
    private static final String DISABLE =
            "UPDATE pg_subscription SET subenabled = false WHERE subenabled RETURNING subname";

    /** PostgreSQL refuses ids at an age of 2^31 minus 3 million, and vacuum cannot pass a prepared transaction. */
    private static final String BLOCKERS =
            "SELECT gid FROM pg_prepared_xacts WHERE age(transaction) >= (1::bigint << 31) - 3000001";

    private Subscriptions() {}

    /** Blocks. At the limit of transaction ids it waits up to a day for PostgreSQL's vacuum, and says so to {@code status}. */
    static void disable(PostgresServer server, Consumer<String> status) throws IOException {
        long deadline = System.nanoTime() + VACUUM_MAX.toNanos();
        try (PostgresSession session = server.session(STATEMENT_MAX)) {
            while (!tryDisable(session)) {
                checkVacuumCanHelp(session);
                status.accept("waiting for vacuum, because the data are at the limit of transaction ids");
                // This makes PostgreSQL start its vacuum against wraparound, although autovacuum is off.
                session.execute("VACUUM (ONLY_DATABASE_STATS)");
                LockSupport.parkNanos(PAUSE.toNanos());
                if (Thread.currentThread().isInterrupted()) {
                    throw new InterruptedIOException("the restore was cancelled");
                }
                if (System.nanoTime() - deadline > 0) {
                    throw new IOException("vacuum has freed no transaction id within a day; choose an earlier target");
                }
            }
        }
    }

    private static boolean tryDisable(PostgresSession session) throws IOException {
        session.deadline(STATEMENT_MAX);
        try {
            for (@Nullable String[] row : session.execute(DISABLE)) {
                LOG.warnf("Subscription disabled by the restore: subscription=%s", row[0]);
            }
            return true;
        } catch (PostgresError e) {
            if (!e.sqlState().equals(SqlState.PROGRAM_LIMIT_EXCEEDED)) {
                throw e;
            }
            return false;
        }
    }

    private static void checkVacuumCanHelp(PostgresSession session) throws IOException {
        List<@Nullable String[]> blockers = session.execute(BLOCKERS);
        if (!blockers.isEmpty()) {
            throw new IOException("the subscriptions cannot be disabled, because the prepared transaction '"
                    + blockers.getFirst()[0] + "' keeps the data at the limit of transaction ids."
                    + " Choose a target before the source's last write, or after the end of that transaction");
        }
    }
}
