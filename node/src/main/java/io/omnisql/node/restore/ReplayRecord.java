package io.omnisql.node.restore;

import io.omnisql.backup.archive.Archive;
import io.omnisql.backup.archive.ArchiveJson;
import io.omnisql.backup.archive.WalPosition;
import io.omnisql.base.file.DurableFile;
import io.omnisql.postgres.server.DataFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Says which replay has begun in a data folder, so that the next attempt can continue it at PostgreSQL's last restartpoint.
 *
 * @param timeline the target; the data lack the history files of later ones
 * @param restorePoint at which PostgreSQL stops; empty if it stops at {@code end}
 */
record ReplayRecord(String archive, String backup, String timeline, String restorePoint, WalPosition end) {

    static ReplayRecord of(Archive archive, RestorePlan plan, String timeline) {
        String point = plan.stop() instanceof RestorePlan.AtName at ? at.name() : "";
        return new ReplayRecord(archive.info().id(), plan.backup().id(), timeline, point, plan.end());
    }

    private static Path file(DataFolder files) {
        return files.data().resolveSibling("replay.json");
    }

    /** Whether these data are on the way to this replay's end. PostgreSQL must not run. */
    boolean canContinueIn(DataFolder files) {
        // PostgreSQL removes the label when all files are on the disk, and the signal when it leaves the source's
        // history.
        if (Files.exists(files.data().resolve("backup_label"))
                || !Files.exists(files.data().resolve("recovery.signal"))
                || files.isControlDamaged()) {
            return false;
        }
        try {
            ReplayRecord begun = ArchiveJson.read(Files.readAllBytes(file(files)), ReplayRecord.class);
            return equals(new ReplayRecord(begun.archive, begun.backup, begun.timeline, begun.restorePoint, end))
                    && begun.end.compareTo(end) <= 0;
        } catch (IOException missingOrDamaged) {
            return false;
        }
    }

    void writeTo(DataFolder files) throws IOException {
        DurableFile.write(file(files), ArchiveJson.write(this));
    }

    static void deleteFrom(DataFolder files) throws IOException {
        DurableFile.delete(file(files));
    }
}
