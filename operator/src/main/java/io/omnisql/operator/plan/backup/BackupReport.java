package io.omnisql.operator.plan.backup;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** What the operator knows about the backups of a cluster. */
public sealed interface BackupReport {
    /** The leader was not asked, or has not answered. */
    record Unknown(String why) implements BackupReport {}

    /** A Secret of the spec is missing or incomplete, so a new pod would not start. */
    record SecretUnusable(String why) implements BackupReport {}

    /**
     * The leader's answer.
     *
     * @param listed the leader has read the archive; until then it does not know the last backup and verification
     * @param problem the most urgent one
     * @param archivedAt when all decided WAL was last in the store
     */
    record Summary(
            boolean listed,
            @Nullable Problem problem,
            @Nullable Instant lastBackupAt,
            @Nullable Instant lastVerifiedAt,
            Instant archivedAt,
            Duration lag)
            implements BackupReport {}

    /** A problem with its code in the admin API, such as {@code store_denied}. */
    record Problem(String code, String message) {}
}
