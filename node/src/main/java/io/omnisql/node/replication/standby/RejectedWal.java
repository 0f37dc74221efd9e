package io.omnisql.node.replication.standby;

import io.omnisql.node.replication.wal.Lsn;
import io.omnisql.postgres.server.WalRetries;
import java.time.Duration;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether one run of a standby rejects the decided WAL. It then asks for WAL again and again, although its receiver works.
 *
 * <p>A standstill alone proves nothing. But a replay that is slow, paused, or waits for a query does not ask for WAL, and one that waits
 * for the log keeps its stream. A receiver without its source or without disk space fails. One thread calls {@link #isProven}.
 */
public final class RejectedWal {
    private static final Logger LOG = Logger.getLogger(RejectedWal.class);

    /** The retries must go on for this long. */
    private static final Duration DURATION_MIN = Duration.ofSeconds(5);

    /** A standby retries up to 50 times a second. A change of the timeline takes a few retries. */
    private static final int RETRIES_MIN = 20;

    private @Nullable Sample first;
    private @Nullable Sample lastRetry;
    private volatile boolean isStuck;

    private record Sample(long replayed, WalRetries retries, long nanos) {}

    /** Takes the standby's current replay position and counts, and returns the verdict. */
    public boolean isProven(long replayed, WalRetries retries, long nowNanos) {
        var now = new Sample(replayed, retries, nowNanos);
        Sample start = first;
        Sample last = lastRetry;
        boolean hasRetried = last != null && retries.count() != last.retries.count();
        if (start != null && replayed != start.replayed) {
            isStuck = false;
        }
        if (start == null
                || last == null
                || replayed != start.replayed
                || retries.receiverFailures() != start.retries.receiverFailures()
                || (!hasRetried && nowNanos - last.nanos > DURATION_MIN.toNanos())) {
            first = now;
            lastRetry = now;
            return false;
        }
        if (!hasRetried) {
            return false;
        }
        lastRetry = now;
        boolean isProven = retries.count() - start.retries.count() >= RETRIES_MIN
                && nowNanos - start.nanos >= DURATION_MIN.toNanos();
        if (isProven && !isStuck) {
            isStuck = true;
            LOG.warnf("The standby rejects the decided WAL, so it needs a snapshot: replayed=%s", Lsn.text(replayed));
        }
        return isProven;
    }

    /** Whether the rejection has been proven at the position where the replay still is. Any thread. */
    public boolean isStuck() {
        return isStuck;
    }
}
