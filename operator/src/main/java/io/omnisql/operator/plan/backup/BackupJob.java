package io.omnisql.operator.plan.backup;

import io.omnisql.operator.api.OmniSqlBackupStatus;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A base backup, as the leader reports it.
 *
 * @param state {@code waiting}, {@code running}, {@code succeeded} or {@code failed}
 * @param message why it has failed
 */
public record BackupJob(
        String id,
        String state,
        @Nullable Instant startedAt,
        @Nullable Instant finishedAt,
        int donePercent,
        String message) {

    /** The status of the resource that has asked this cluster for the job. */
    public OmniSqlBackupStatus after(OmniSqlBackupStatus before, @Nullable String clusterUid) {
        var status = new OmniSqlBackupStatus(
                OmniSqlBackupStatus.Phase.Running,
                "the backup waits for other jobs of the cluster",
                before.attempts() + (id.equals(before.backupId()) ? 0 : 1),
                id,
                clusterUid,
                BackupStatus.text(startedAt),
                BackupStatus.text(finishedAt));
        return switch (state) {
            case "running" -> status.with(OmniSqlBackupStatus.Phase.Running, donePercent + " % are copied");
            case "succeeded" -> status.with(OmniSqlBackupStatus.Phase.Completed, "the backup is in the store");
            case "failed" -> status.with(OmniSqlBackupStatus.Phase.Failed, message);
            default -> status;
        };
    }
}
