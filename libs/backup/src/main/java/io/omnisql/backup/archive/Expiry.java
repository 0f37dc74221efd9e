package io.omnisql.backup.archive;

import io.omnisql.base.time.ClusterTime;
import java.time.Instant;
import java.util.ArrayList;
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
     * @param time tells which dates cannot be true
     * @param leased the ids of the backups that restores read; they stay with all later WAL and restore points
     */
    public static Expiry of(Catalog catalog, ClusterTime time, Instant oldest, Set<String> leased) {
        List<BaseBackup> restorable = catalog.restorable();
        if (restorable.isEmpty()) {
            return new Expiry(catalog.incomplete(), List.of(), 0, Optional.empty());
        }
        Optional<BaseBackup> oldEnough = withCredibleDates(catalog, time).reversed().stream()
                .filter(restorable::contains)
                .filter(backup -> isOld(backup, oldest) && !catalog.isVerifiedAs(backup, false))
                .findFirst();
        BaseBackup first = oldEnough.orElse(restorable.getFirst());
        List<BaseBackup> all = catalog.backups();
        List<BaseBackup> expired = all.subList(0, all.indexOf(first)).stream()
                .filter(backup -> oldEnough.isPresent() || isOld(backup, oldest))
                .filter(backup -> !leased.contains(backup.id()))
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

    private static boolean isOld(BaseBackup backup, Instant oldest) {
        return !backup.finishedAt().isAfter(oldest);
    }

    /** The backups are in the order of their WAL. A date before that of an earlier backup may come from a clock that was behind. */
    private static List<BaseBackup> withCredibleDates(Catalog catalog, ClusterTime time) {
        List<BaseBackup> credible = new ArrayList<>();
        for (BaseBackup backup : catalog.backups()) {
            Instant date = backup.finishedAt();
            if (!time.isFuture(date)
                    && (credible.isEmpty() || !date.isBefore(credible.getLast().finishedAt()))) {
                credible.add(backup);
            }
        }
        return credible;
    }

    /** Whether this segment goes. */
    boolean covers(long segment) {
        return segment < firstSegment
                && verified.filter(kept -> kept.startLsn().segment() <= segment
                                && segment <= kept.endLsn().segment())
                        .isEmpty();
    }
}
