package io.omnisql.node.restore;

import io.omnisql.backup.archive.Archive;
import io.omnisql.backup.archive.BaseBackup;
import io.omnisql.backup.archive.Catalog;
import io.omnisql.backup.archive.RestorePoint;
import io.omnisql.backup.archive.WalArchive;
import io.omnisql.backup.archive.WalPosition;
import io.omnisql.backup.archive.WalRange;
import io.omnisql.base.settings.PostgresVersion;
import java.io.IOException;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Chooses the base backup and the WAL for a target. It refuses a target that the archive cannot reach, and never picks an earlier one. */
final class Planner {
    private final Archive archive;
    private final Optional<WalArchive.Completeness> completeness;
    private final Catalog catalog;
    private final List<BaseBackup> backups;

    /** Reads the catalog. {@code chosen} is the id or name of the only base backup that may be used. */
    Planner(Archive archive, Optional<String> chosen) throws IOException {
        this.archive = archive;
        this.completeness = archive.wal().completeness(); // First, because the archive may be growing.
        this.catalog = archive.catalog();
        this.backups = candidates(catalog, chosen);
        if (backups.isEmpty()) {
            throw new IOException("the archive " + archive.info().id() + " has no complete base backup"
                    + chosen.map(name -> " " + name).orElse(""));
        }
    }

    /** All backups, or those with the chosen id or name. */
    static List<BaseBackup> candidates(Catalog catalog, Optional<String> chosen) {
        return catalog.backups().stream()
                .filter(backup -> chosen.isEmpty()
                        || chosen.get().equals(backup.id())
                        || chosen.get().equals(backup.name()))
                .toList();
    }

    RestorePlan plan(RestoreTarget target) throws IOException {
        return switch (target) {
            case RestoreTarget.End _ -> until(lastKnownPosition(), "the end of the archive");
            case RestoreTarget.Index(long index) -> untilIndex(index);
            case RestoreTarget.Name(String name) -> untilName(name);
            case RestoreTarget.Time(Instant time) -> untilTime(time);
        };
    }

    /** The newest backup, with all WAL that follows it without a gap. */
    RestorePlan asFarAsPossible() throws IOException {
        BaseBackup backup = backups.getLast();
        return RestorePlan.until(backup, walOf(backup).end());
    }

    /** Other objects also prove that WAL was archived, so they reveal some losses at the end. */
    private WalPosition lastKnownPosition() {
        return Stream.of(
                        catalog.wal().stream().map(WalRange::end),
                        catalog.backups().stream().map(BaseBackup::endLsn),
                        completeness.stream().map(WalArchive.Completeness::lsn),
                        catalog.restorePoints().stream().map(RestorePoint::lsn))
                .flatMap(positions -> positions)
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }

    private RestorePlan untilIndex(long index) throws IOException {
        String what = "log index " + index;
        Optional<WalPosition> end = archive.wal().positionOf(index);
        return until(end.orElseThrow(() -> new IOException(what + " is not in the archive")), what);
    }

    private RestorePlan untilName(String name) throws IOException {
        String what = "restore point " + name;
        for (RestorePoint point : catalog.restorePoints()) {
            if (point.name().equals(name)) {
                return until(point.lsn(), what);
            }
        }
        // A superuser or a router may have created it with SQL.
        BaseBackup backup = newestBeforePoint(name);
        WalRange wal = walOf(backup);
        String missing = what + " is neither in the archive's list nor in the WAL after base backup " + backup.id()
                + gapAfter(wal);
        return new RestorePlan(backup, wal.end(), new RestorePlan.AtName(name, missing));
    }

    /** The oldest backup needs no search, because PostgreSQL looks for the point itself. */
    private BaseBackup newestBeforePoint(String name) throws IOException {
        WalPosition searchedFrom = lastKnownPosition();
        for (BaseBackup backup : backups.subList(1, backups.size()).reversed()) {
            WalPosition end = catalog.walOf(backup).map(WalRange::end).orElse(backup.startLsn());
            if (end.compareTo(backup.endLsn()) > 0) {
                var unread = RestorePlan.until(backup, Collections.min(List.of(end, searchedFrom)));
                if (new RestorePointSearch(version(), unread, name).mayReachPoint(archive.wal())) {
                    return backup;
                }
                searchedFrom = backup.endLsn();
            }
        }
        return backups.getFirst();
    }

    private PostgresVersion version() throws IOException {
        int major = archive.info().postgresVersion();
        return PostgresVersion.find(Integer.toString(major))
                .orElseThrow(() -> new IOException(
                        "the archive " + archive.info().id() + " is of the unknown PostgreSQL " + major));
    }

    /** A later commit proves that the WAL reaches a time, but an idle cluster has none. */
    private RestorePlan untilTime(Instant time) throws IOException {
        BaseBackup backup = newest(candidate -> !candidate.finishedAt().isAfter(time), time.toString());
        WalRange wal = walOf(backup);
        Optional<String> missing = isComplete(wal, time)
                ? Optional.empty()
                : Optional.of("the archive does not reach " + time
                        + ": no later transaction is in its WAL, which ends at about " + wal.completeUntil()
                        + gapAfter(wal));
        var stop = new RestorePlan.AtTime(time, missing, datesSince(backup), LeaderClocks.read(archive.wal()));
        return new RestorePlan(backup, wal.end(), stop);
    }

    /** A date before that of the backup says nothing about later WAL, or comes from a clock that was behind. */
    private List<RestorePlan.Dated> datesSince(BaseBackup first) {
        return Stream.of(
                        catalog.backups().stream()
                                .map(backup -> new RestorePlan.Dated(backup.endLsn(), backup.finishedAt())),
                        completeness.stream()
                                .flatMap(known -> Stream.ofNullable(known.decided())
                                        .map(decided -> new RestorePlan.Dated(decided, known.at()))),
                        // The other dates of a cluster with one member are as wrong as its clock.
                        Stream.of(new RestorePlan.Dated(lastKnownPosition(), Instant.now())))
                .flatMap(dates -> dates)
                .filter(dated -> !dated.time().isBefore(first.finishedAt()))
                .toList();
    }

    /** Only the origin's own word counts. The store's times change with a copy, and say nothing of a lag. */
    private boolean isComplete(WalRange wal, Instant time) {
        return completeness
                .filter(known -> known.lsn().compareTo(wal.end()) <= 0 && !time.isAfter(known.at()))
                .isPresent();
    }

    private RestorePlan until(WalPosition end, String what) throws IOException {
        BaseBackup backup = newest(candidate -> candidate.endLsn().compareTo(end) <= 0, what);
        WalRange wal = walOf(backup);
        if (wal.end().compareTo(end) < 0) {
            throw new IOException(lack(wal.end()) + ", so a restore cannot reach " + what + ". Base backup "
                    + backup.id() + " can be restored to a time until about " + wal.completeUntil());
        }
        return RestorePlan.until(backup, end);
    }

    private BaseBackup newest(Predicate<BaseBackup> isBeforeTarget, String what) throws IOException {
        BaseBackup first = backups.getFirst();
        return backups.reversed().stream()
                .filter(isBeforeTarget)
                .findFirst()
                .orElseThrow(() -> new IOException(what + " is before the end of base backup " + first.id()
                        + ", which is at " + first.finishedAt()));
    }

    private WalRange walOf(BaseBackup backup) throws IOException {
        WalPosition start = backup.startLsn();
        WalPosition firstMissing = catalog.wal().stream()
                .filter(range -> range.start().compareTo(start) <= 0 && start.compareTo(range.end()) < 0)
                .map(WalRange::end)
                .findFirst()
                .orElse(start);
        return catalog.walOf(backup)
                .orElseThrow(
                        () -> new IOException(lack(firstMissing) + ", which base backup " + backup.id() + " needs"));
    }

    private String gapAfter(WalRange wal) {
        return wal.end().equals(lastKnownPosition()) ? "" : ", and " + lack(wal.end());
    }

    /** Names the objects that would have the WAL from this position on. */
    static String lack(WalPosition from) {
        String segment = WalFeed.name(from.segment());
        return "the archive lacks the WAL from " + from + " on (wal/" + segment.substring(0, segment.length() / 2)
                + "/*" + segment + ".*)";
    }
}
