package io.omnisql.backup.archive;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What an archive contains. Each list begins with the oldest.
 *
 * @param verifications by the id of the backup
 * @param incomplete the ids of base backups that are being written, were given up, or have a damaged {@code backup.json}
 */
public record Catalog(
        List<BaseBackup> backups,
        Map<String, Verification> verifications,
        List<WalRange> wal,
        List<RestorePoint> restorePoints,
        List<String> incomplete) {

    /** The WAL that a recovery from this backup can replay; empty if WAL of the backup itself is missing. */
    public Optional<WalRange> walOf(BaseBackup backup) {
        return wal.stream().filter(range -> range.covers(backup)).findFirst();
    }

    /** The backups whose WAL is there. */
    public List<BaseBackup> restorable() {
        return backups.stream().filter(backup -> walOf(backup).isPresent()).toList();
    }

    /** Whether the last verification of this backup had this result. */
    boolean isVerifiedAs(BaseBackup backup, boolean ok) {
        Verification last = verifications.get(backup.id());
        return last != null && last.ok() == ok;
    }

    /** This catalog with further restore points, which it may have already. */
    public Catalog with(List<RestorePoint> points) {
        List<RestorePoint> all = Stream.concat(restorePoints.stream(), points.stream())
                .distinct()
                .toList();
        return new Catalog(backups, verifications, wal, all, incomplete);
    }
}
