package io.omnisql.backup.archive;

import io.omnisql.base.time.ClusterTime;
import java.time.Instant;
import java.util.Comparator;

/**
 * The result of a trial restore of a base backup.
 *
 * @param message what was checked, or what is wrong
 */
public record Verification(Instant at, boolean ok, String message) {
    /** The newest first. One with a date in the future comes last, because it would hide all that follow it. */
    public static Comparator<Verification> byAge(ClusterTime time) {
        return Comparator.comparing((Verification each) -> time.isFuture(each.at))
                .thenComparing(Verification::at, Comparator.reverseOrder());
    }
}
