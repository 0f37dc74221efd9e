package io.omnisql.certificates;

import java.time.Duration;
import java.time.Instant;

/** The validity period of a certificate. */
public record Lifetime(Instant from, Instant until) {
    private static final int RENEWED_IN_THE_LAST = 3;

    /** The period of this length from the given start. */
    public static Lifetime of(Instant from, Duration length) {
        return new Lifetime(from, from.plus(length));
    }

    /** Whether at most a third of the period remains. That leaves time for retries, and for users to react. */
    public boolean isDue(Instant now) {
        return !now.plus(Duration.between(from, until).dividedBy(RENEWED_IN_THE_LAST))
                .isBefore(until);
    }

    /** Whether the period has not started or is over. */
    public boolean isOutside(Instant now) {
        return now.isBefore(from) || isOver(now);
    }

    /** Whether the period is over. */
    public boolean isOver(Instant now) {
        return !now.isBefore(until);
    }
}
