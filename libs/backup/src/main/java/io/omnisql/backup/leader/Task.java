package io.omnisql.backup.leader;

import io.omnisql.backup.archive.BaseBackup;
import io.omnisql.backup.archive.WalPosition;
import org.jspecify.annotations.Nullable;

/**
 * The part of a job that another node does: it copies its PostgreSQL to the store, or verifies a base backup.
 *
 * @param id that of the job
 * @param archive the id of the archive
 * @param position how far the node must have the WAL before it copies, in bytes
 * @param verified the backup to verify; null for a copy
 */
public record Task(
        String id, String archive, long position, @Nullable BaseBackup verified) {

    /**
     * How far a task has come.
     *
     * @param totalBytes 0 if unknown
     * @param outcome null while the task runs
     */
    public record Progress(
            String phase,
            long doneBytes,
            long totalBytes,
            @Nullable Outcome outcome) {}

    /**
     * How a task has ended.
     *
     * @param message why it failed, or what it has done
     * @param copy the result of a successful copy
     */
    public record Outcome(
            boolean ok, String message, @Nullable Copy copy) {}

    /** Files that are in the store, but do not count yet. The fields are those of {@link BaseBackup}. */
    public record Copy(int timeline, WalPosition startLsn, WalPosition endLsn, long databaseBytes, long storedBytes) {}
}
