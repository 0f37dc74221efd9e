package io.omnisql.backup.leader;

import io.omnisql.backup.archive.BaseBackup;
import io.omnisql.backup.archive.Catalog;
import io.omnisql.backup.archive.Verification;
import io.omnisql.backup.archive.WalPosition;
import io.omnisql.backup.archive.WalRange;
import io.omnisql.base.time.ClusterTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What can be restored, and what is due.
 *
 * @param catalog as it was last listed; its last run of WAL may have grown since
 * @param newRunStart see {@link WalArchiver#newRunStart}
 */
record Inventory(Policy policy, Catalog catalog, long newRunStart, ClusterTime time) {

    /** The run of WAL that the archiver extends; empty if it has begun one since the listing. */
    private Optional<WalRange> currentRun() {
        return catalog.wal().reversed().stream()
                .findFirst()
                .filter(run -> run.end().bytes() >= newRunStart);
    }

    /** Whether a base backup and WAL without a gap lead to the present. */
    boolean reachesPresent() {
        return currentRun().flatMap(this::firstBackupIn).isPresent();
    }

    /** The first start of a segment from which on the WAL is archived without a gap, in bytes. */
    long earliestBackupStart() {
        return currentRun()
                .map(run -> WalPosition.nextSegmentStart(run.start().bytes()))
                .orElse(newRunStart);
    }

    private Optional<BaseBackup> firstBackupIn(WalRange run) {
        return catalog.backups().stream().filter(run::covers).findFirst();
    }

    /** The newest backup that can be restored. */
    Optional<BaseBackup> newest() {
        return catalog.restorable().reversed().stream().findFirst();
    }

    /** The restorable periods, the oldest first. The current run is complete until {@code completeAt}, unless that is unknown. */
    List<Report.Period> periods(Instant completeAt) {
        List<Report.Period> periods = new ArrayList<>();
        for (WalRange run : catalog.wal()) {
            boolean isGrowing = currentRun().equals(Optional.of(run)) && completeAt.isAfter(Instant.EPOCH);
            Instant until = isGrowing ? completeAt : run.completeUntil();
            firstBackupIn(run)
                    .map(BaseBackup::finishedAt)
                    .ifPresent(from -> periods.add(new Report.Period(from, until.isAfter(from) ? until : from)));
        }
        return periods;
    }

    /** When the next base backup is due; {@code atOnce} if the present cannot be restored, or the age of the newest backup is unknown. */
    Optional<Instant> nextBackupAt(Instant atOnce) {
        if (!reachesPresent()) {
            return Optional.of(notAfterNow(atOnce));
        }
        return newest().map(BaseBackup::startedAt)
                .flatMap(last ->
                        policy.schedule().after(last).map(next -> time.isFuture(last) ? notAfterNow(atOnce) : next));
    }

    private Instant notAfterNow(Instant date) {
        return date.isAfter(time.now()) ? time.now() : date;
    }

    /** The first verification is due when there is a backup. */
    Optional<Instant> nextVerificationAt() {
        if (policy.verificationSchedule().isOff()) {
            return Optional.empty();
        }
        return lastVerifiedAt()
                .flatMap(policy.verificationSchedule()::after)
                .or(() -> catalog.restorable().stream().findFirst().map(first -> notAfterNow(first.finishedAt())));
    }

    Optional<Instant> lastVerifiedAt() {
        return verifications()
                .filter(Verification::ok)
                .map(Verification::at)
                .filter(at -> !time.isFuture(at))
                .findFirst();
    }

    Optional<Problem> gap() {
        if (reachesPresent() || catalog.backups().isEmpty()) {
            return Optional.empty();
        }
        Instant since = periods(Instant.EPOCH).reversed().stream()
                .findFirst()
                .map(Report.Period::until)
                .orElse(catalog.backups().getLast().finishedAt());
        return Optional.of(new Problem(
                Problem.Code.WAL_GAP,
                "The archive lacks WAL, so the time since then cannot be restored. A new base backup ends the gap",
                since));
    }

    Optional<Problem> failedVerification() {
        return verifications()
                .findFirst()
                .filter(last -> !last.ok())
                .map(last -> new Problem(Problem.Code.VERIFICATION_FAILED, last.message(), last.at()));
    }

    /** The newest first, and those with a date in the future last. */
    private Stream<Verification> verifications() {
        return catalog.verifications().values().stream().sorted(Verification.byAge(time));
    }
}
