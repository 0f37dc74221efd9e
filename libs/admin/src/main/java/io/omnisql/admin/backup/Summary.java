package io.omnisql.admin.backup;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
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

    /** The answer has the state of the WAL in an object of its own. */
    record Wal(@Nullable Instant archivedAt, long lagSeconds) {}

    @JsonCreator
    static Summary of(
            @JsonProperty("listed") boolean listed,
            @JsonProperty("problem") @Nullable Problem problem,
            @JsonProperty("lastBackupAt") @Nullable Instant lastBackupAt,
            @JsonProperty("lastVerifiedAt") @Nullable Instant lastVerifiedAt,
            @JsonProperty("wal") @Nullable Wal given) {
        Wal wal = Objects.requireNonNullElse(given, new Wal(null, 0));
        return new Summary(
                listed, problem, lastBackupAt, lastVerifiedAt, wal.archivedAt, Duration.ofSeconds(wal.lagSeconds));
    }

    /** A code for programs, such as {@code store_denied}, and a message for people. */
    public record Problem(String code, String message) {}
}
