package io.omnisql.backup.archive;

import io.omnisql.base.time.ClusterTime;
import java.time.Duration;
import java.time.Instant;

/** How far a leader's clock is ahead of the cluster's time; negative if it is behind. The bounds differ if that is not known exactly. */
public record ClockOffset(long minMillis, long maxMillis) {
    /** That of a clock that agrees with the cluster's time. */
    public static final ClockOffset NONE = new ClockOffset(0, 0);

    /** The offset of a clock that shows {@code own} at this confirmed time. */
    public static ClockOffset of(Instant own, ClusterTime time) {
        return new ClockOffset(millisAhead(own, time.now()), millisAhead(own, time.reached()));
    }

    private static long millisAhead(Instant own, Instant time) {
        Duration ahead = Duration.between(time, own);
        return ahead.abs().compareTo(ClusterTime.TOLERANCE) <= 0 ? 0 : ahead.toMillis();
    }

    /** The offset of a clock that has either this one or the other. */
    public ClockOffset or(ClockOffset other) {
        return new ClockOffset(Math.min(minMillis, other.minMillis), Math.max(maxMillis, other.maxMillis));
    }

    /** The earliest time of the cluster at which the clock may have shown this date. */
    public Instant earliest(Instant date) {
        return date.minusMillis(maxMillis);
    }

    /** The latest time of the cluster at which the clock may have shown this date. */
    public Instant latest(Instant date) {
        return date.minusMillis(minMillis);
    }
}
