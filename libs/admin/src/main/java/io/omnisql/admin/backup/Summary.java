package io.omnisql.admin.backup;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The state of backups without their list.
 *
 * @param listed the leader has read the archive; until then it does not know the last backup and verification
 * @param problem the most urgent one
 * @param archivedAt when all decided WAL was last in the store; null if backups are off
 * @param lag how far the archived WAL is behind, in whole seconds
 */
public record Summary(
        boolean listed,
        @Nullable Problem problem,
        @Nullable Instant lastBackupAt,
        @Nullable Instant lastVerifiedAt,
        @Nullable Instant archivedAt,
        Duration lag) {

    /** A code for programs, such as {@code store_denied}, and a message for people. */
    public record Problem(String code, String message) {}
}
