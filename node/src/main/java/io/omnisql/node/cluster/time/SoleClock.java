package io.omnisql.node.cluster.time;

import io.omnisql.base.time.ClusterTime;
import java.time.Duration;
import java.time.Instant;

/**
 * The clock of a cluster's only member. No other clock can confirm a jump forward, so the jump counts only after it has lasted a day.
 * Thread-safe.
 */
final class SoleClock {
    static final Duration PROBATION = Duration.ofDays(1);

    private Instant believed;
    private long believedNanos;

    /** The arguments are the wall clock and {@link System#nanoTime} at one moment. */
    SoleClock(Instant wall, long nanos) {
        this.believed = wall;
        this.believedNanos = nanos;
    }

    /** The time that has certainly come, if the clock was right at the start. Call it regularly, so that drift does not add up to a jump. */
    synchronized Instant reached(Instant wall, long nanos) {
        Duration elapsed = Duration.ofNanos(nanos - believedNanos);
        Instant expected = believed.plus(elapsed);
        if (wall.isAfter(expected.plus(ClusterTime.TOLERANCE)) && elapsed.compareTo(PROBATION) < 0) {
            return expected;
        }
        believed = wall;
        believedNanos = nanos;
        return wall;
    }
}
