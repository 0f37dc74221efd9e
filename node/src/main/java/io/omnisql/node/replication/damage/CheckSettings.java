package io.omnisql.node.replication.damage;

import java.time.Duration;

/**
 * The pace of the background checks. The constructor throws {@link IllegalArgumentException} with the key's name for a wrong value.
 *
 * @param period how often all pages are read, if the rate allows it
 * @param rateKib maximum rate of reading, in KiB/s
 */
public record CheckSettings(Duration period, int rateKib) {
    private static final int RATE_KIB_MIN = 32;

    public CheckSettings {
        if (period.toSeconds() < 1 || period.compareTo(Duration.ofDays(365)) > 0) {
            throw new IllegalArgumentException("omnisql.verify.period: " + period + " is not between 1s and 365d");
        }
        if (rateKib < RATE_KIB_MIN) {
            throw new IllegalArgumentException("omnisql.verify.rate-kib: " + rateKib + " is less than " + RATE_KIB_MIN);
        }
    }
}
