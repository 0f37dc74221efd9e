package io.omnisql.backup.archive;

import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * What retention deletes from an archive.
 *
 * @param backups the ids of base backups
 * @param restorePoints their names
 * @param firstSegment the oldest segment that stays
 */
public record Expiry(List<String> backups, List<String> restorePoints, long firstSegment) {

    /**
     * Keeps everything that a restore to {@code oldest} or later needs: the newest restorable backup that had ended by then, and all that
     * follows. Without a restorable backup it keeps all WAL. No backup may be running, because incomplete ones go.
     */
    public static Expiry of(Catalog catalog, Instant oldest) {
        List<BaseBackup> restorable = catalog.restorable();
        if (restorable.isEmpty()) {
            return new Expiry(catalog.incomplete(), List.of(), 0);
        }
        BaseBackup first = restorable.reversed().stream()
                .filter(backup -> !backup.finishedAt().isAfter(oldest))
                .findFirst()
                .orElse(restorable.getFirst());
        List<BaseBackup> all = catalog.backups();
        List<BaseBackup> expired = all.subList(0, all.indexOf(first)).stream()
                .filter(backup -> !backup.finishedAt().isAfter(oldest))
                .toList();
        long firstSegment = all.stream()
                .filter(backup -> !expired.contains(backup))
                .mapToLong(backup -> backup.startLsn().segment())
                .min()
                .orElseThrow();
        return new Expiry(
                Stream.concat(catalog.incomplete().stream(), expired.stream().map(BaseBackup::id))
                        .toList(),
                catalog.restorePoints().stream()
                        .filter(point -> point.lsn().compareTo(first.endLsn()) < 0)
                        .map(RestorePoint::name)
                        .toList(),
                firstSegment);
    }
}
