package io.omnisql.backup.archive;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What retention deletes from an archive.
 *
 * @param backups the ids of base backups
 * @param restorePoints their names
 * @param firstSegment all segments from this one on stay
 * @param verified the newest backup that has passed its verification; it stays with its own WAL, however old it is
 */
public record Expiry(
        List<String> backups, List<String> restorePoints, long firstSegment, Optional<BaseBackup> verified) {

    /**
     * Keeps everything that a restore to {@code oldest} or later needs: the newest restorable backup that had ended by then and has not
     * failed its verification, and all that follows. Without a restorable backup it keeps all WAL. No backup may be running, because
     * incomplete ones go.
     *
     * @param leased the ids of the backups that restores read; they stay with all later WAL and restore points
     */
    public static Expiry of(Catalog catalog, Instant oldest, Set<String> leased) {
        List<BaseBackup> restorable = catalog.restorable();
        if (restorable.isEmpty()) {
            return new Expiry(catalog.incomplete(), List.of(), 0, Optional.empty());
        }
        BaseBackup first = restorable.reversed().stream()
                .filter(backup -> !backup.finishedAt().isAfter(oldest) && !catalog.isVerifiedAs(backup, false))
                .findFirst()
                .orElse(restorable.getFirst());
        List<BaseBackup> all = catalog.backups();
        List<BaseBackup> expired = all.subList(0, all.indexOf(first)).stream()
                .filter(backup -> !backup.finishedAt().isAfter(oldest) && !leased.contains(backup.id()))
                .toList();
        long firstSegment = all.stream()
                .filter(backup -> !expired.contains(backup))
                .mapToLong(backup -> backup.startLsn().segment())
                .min()
                .orElseThrow();
        Optional<BaseBackup> verified = restorable.reversed().stream()
                .filter(backup -> catalog.isVerifiedAs(backup, true))
                .findFirst();
        BaseBackup firstInUse = all.stream()
                .filter(backup -> backup.equals(first) || leased.contains(backup.id()))
                .findFirst()
                .orElseThrow();
        Stream<String> deleted = expired.stream()
                .filter(backup -> !verified.equals(Optional.of(backup)))
                .map(BaseBackup::id);
        return new Expiry(
                Stream.concat(catalog.incomplete().stream(), deleted).toList(),
                catalog.restorePoints().stream()
                        .filter(point -> point.lsn().compareTo(firstInUse.endLsn()) < 0)
                        .map(RestorePoint::name)
                        .toList(),
                firstSegment,
                verified);
    }

    /** Whether this segment goes. */
    boolean covers(long segment) {
        return segment < firstSegment
                && verified.filter(kept -> kept.startLsn().segment() <= segment
                                && segment <= kept.endLsn().segment())
                        .isEmpty();
    }
}
