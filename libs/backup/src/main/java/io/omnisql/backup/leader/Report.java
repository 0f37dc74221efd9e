package io.omnisql.backup.leader;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.omnisql.backup.archive.BaseBackup;
import io.omnisql.backup.archive.RestorePoint;
import io.omnisql.backup.archive.Verification;
import io.omnisql.backup.archive.WalPosition;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The state of backups in the admin API. Each list begins with the oldest. */
public record Report(
        boolean enabled,
        String location,
        String archive,
        boolean encrypted,
        String schedule,
        String retention,
        String verificationSchedule,
        @JsonUnwrapped Summary summary,
        @Nullable Period restorable,
        List<Period> periods,
        List<Backup> backups,
        List<RestorePoint> restorePoints,
        List<Job.View> jobs) {

    /**
     * The part of the state that every node fetches for its metrics and its log.
     *
     * @param listed whether the leader has read the catalog; until then the times and the size are unknown
     */
    public record Summary(
            boolean listed,
            @Nullable Problem problem,
            @Nullable Instant lastBackupAt,
            @Nullable Instant nextBackupAt,
            @Nullable Instant lastVerifiedAt,
            @Nullable Instant nextVerificationAt,
            long lastStoredBytes,
            Wal wal) {}

    /**
     * How far the WAL is archived. The position and the bytes are null until the store has answered this leader.
     *
     * @param archivedLsn the archive needs no WAL before it
     * @param archivedAt when all decided WAL was last in the store
     */
    public record Wal(
            @Nullable WalPosition archivedLsn,
            Instant archivedAt,
            double lagSeconds,
            @Nullable Long lagBytes) {}

    /** Every moment of a period can be restored. */
    public record Period(Instant from, Instant until) {}

    /** A complete base backup, whether its WAL is there, and its last verification. */
    public record Backup(
            @JsonUnwrapped BaseBackup backup,
            boolean restorable,
            @Nullable Verification verification) {}
}
