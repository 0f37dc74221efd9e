package io.omnisql.node.backup;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.omnisql.backup.leader.Task;
import org.jspecify.annotations.Nullable;

/** A request about backups that one node sends to another, as JSON. The names of the records are sent. */
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "request")
@JsonSubTypes({
    @JsonSubTypes.Type(BackupRequest.GetSummary.class),
    @JsonSubTypes.Type(BackupRequest.GetReport.class),
    @JsonSubTypes.Type(BackupRequest.GetJob.class),
    @JsonSubTypes.Type(BackupRequest.StartBackup.class),
    @JsonSubTypes.Type(BackupRequest.StartVerification.class),
    @JsonSubTypes.Type(BackupRequest.CreateRestorePoint.class),
    @JsonSubTypes.Type(BackupRequest.StartTask.class),
    @JsonSubTypes.Type(BackupRequest.GetProgress.class)
})
public sealed interface BackupRequest {
    /** Asks the leader for its figures. */
    record GetSummary() implements BackupRequest {}

    /** Asks the leader for the whole state. */
    record GetReport() implements BackupRequest {}

    /** Asks the leader for a job. */
    record GetJob(String id) implements BackupRequest {}

    /** Asks the leader for a base backup. */
    record StartBackup(@Nullable String name) implements BackupRequest {}

    /** Asks the leader to verify this base backup, or the newest one. */
    record StartVerification(@Nullable String backupId) implements BackupRequest {}

    /** Asks the leader for a restore point. */
    record CreateRestorePoint(String name) implements BackupRequest {}

    /** The leader gives a node a task. */
    record StartTask(Task task) implements BackupRequest {}

    /** The leader asks that node how far the task has come. */
    record GetProgress(String taskId) implements BackupRequest {}
}
