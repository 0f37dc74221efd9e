package io.omnisql.node.replication.engine;

import java.time.Duration;

/**
 * A standby that replays, but accepts no sessions yet. After its start PostgreSQL must learn all open transactions. It cannot while one
 * with more than 64 subtransactions is open, which may last for hours.
 *
 * @param sinceNanos when it was first seen in this state
 * @param logEnd the end of the log at that time; from there on its data are consistent
 */
record ClosedStandby(long sinceNanos, long logEnd) {
    private static final Duration OPENING_MAX = Duration.ofSeconds(5);

    /** Whether only such a transaction can still keep it closed. */
    boolean waitsForTransaction(long replayed, long nowNanos) {
        return replayed >= logEnd && nowNanos - sinceNanos > OPENING_MAX.toNanos();
    }
}
