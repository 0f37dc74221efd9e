package io.omnisql.backup.archive;

import java.time.Instant;

/**
 * Archived WAL without a gap.
 *
 * @param completeUntil about the last time at which the cluster had no WAL beyond {@code end}
 */
public record WalRange(WalPosition start, WalPosition end, Instant completeUntil) {

    /** Whether the range has all WAL that makes this backup consistent. */
    public boolean covers(BaseBackup backup) {
        return start.compareTo(backup.startLsn()) <= 0 && backup.endLsn().compareTo(end) <= 0;
    }
}
