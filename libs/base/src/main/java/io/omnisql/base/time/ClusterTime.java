package io.omnisql.base.time;

import java.time.Duration;
import java.time.Instant;

/**
 * The time by the clocks of a cluster's members. Both values are the same while the clocks agree. Otherwise each errs on its safe side.
 *
 * @param now decides what is due, and is stored as the date of an event. One clock that is behind does not lower it
 * @param reached decides what has expired. A majority of the clocks has reached it; {@link Instant#EPOCH} while too few are known
 */
public record ClusterTime(Instant now, Instant reached) {
    /** Clocks that differ by no more than this agree. */
    public static final Duration TOLERANCE = Duration.ofSeconds(10);

    /** The time of clocks that agree. */
    public static ClusterTime agreed(Instant time) {
        return new ClusterTime(time, time);
    }

    /** Whether the clocks of a majority are known. Until then nothing may be deleted because of its date. */
    public boolean isConfirmed() {
        return reached.isAfter(Instant.EPOCH);
    }

    /** Whether the date of a past event lies in the future, so that it says nothing about the event's age. */
    public boolean isFuture(Instant date) {
        return date.isAfter(now.plus(TOLERANCE));
    }
}
