package io.omnisql.node.replication.primary;

import io.omnisql.node.replication.wal.Lsn;
import io.omnisql.postgres.jdbc.Queries;
import java.io.IOException;
import java.time.Duration;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Proves that the primary's WAL reaches the log. Any progress is proof, however large the backlog. Without progress the WAL sender must
 * reply, and the primary must have nothing to send. So an idle primary writes no WAL for it.
 *
 * <p>WAL that waits in the log is no fault of the primary: without a majority no other node could commit either.
 */
final class StreamCheck {
    private static final Logger LOG = Logger.getLogger(StreamCheck.class);

    /** How often {@link #run} must be called. */
    static final Duration PERIOD = Duration.ofSeconds(1);

    /** After a success so many calls check nothing, which spares an idle primary. */
    private static final int CALLS_WITHOUT_CHECK = 1;

    private static final int PAGE_BYTES = 8192;
    private static final int PAGE_HEADER_BYTES_MAX = 40;

    private final Queries queries;
    private final Runnable flush;
    private long lastDecided;
    private int callsUntilCheck;
    private volatile int failedChecks;

    /** @param flush starts a flush of the primary's WAL, and does not block */
    StreamCheck(Queries queries, Runnable flush) {
        this.queries = queries;
        this.flush = flush;
    }

    /** For how long the checks have failed. It counts checks, so that a pause of the whole machine is no failure. Any thread. */
    Duration failingFor() {
        return PERIOD.multipliedBy(failedChecks);
    }

    /** Checks once. For one thread. */
    void run(@Nullable WalStream stream) {
        if (callsUntilCheck > 0) {
            callsUntilCheck--;
            return;
        }
        long before = lastDecided;
        lastDecided = stream == null ? 0 : stream.decided();
        int failed = failedChecks;
        if (stream == null
                || lastDecided != before
                || stream.waitsForLog()
                || (stream.ping() && !hasWalAfter(lastDecided))) {
            failedChecks = 0;
            callsUntilCheck = CALLS_WITHOUT_CHECK;
            return;
        }
        if (failed == 1) {
            flush.run(); // PostgreSQL leaves the last page of an open transaction in memory.
        }
        failedChecks = failed + 1;
    }

    /** False if unknown: the check of logins reports a server that does not answer. */
    private boolean hasWalAfter(long position) {
        try {
            long next = Lsn.parse(queries.single("SELECT pg_current_wal_insert_lsn()", row -> row.getString(1)));
            return next > position + (position % PAGE_BYTES == 0 ? PAGE_HEADER_BYTES_MAX : 0);
        } catch (IOException e) {
            LOG.debugf("The end of the primary's WAL is unknown: cause=%s", e.getMessage());
            return false;
        }
    }
}
