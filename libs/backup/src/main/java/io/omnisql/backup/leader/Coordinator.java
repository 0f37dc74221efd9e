package io.omnisql.backup.leader;

import io.omnisql.backup.archive.Archive;
import io.omnisql.backup.archive.BaseBackup;
import io.omnisql.backup.archive.Catalog;
import io.omnisql.backup.archive.RestorePoint;
import io.omnisql.backup.archive.WalPosition;
import io.omnisql.backup.store.ObjectStore;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs the backups of one term, and answers the administrator. Only a restore point waits for the store. Thread-safe. */
public final class Coordinator implements AutoCloseable {
    private static final Duration RESTORE_POINT_MAX = Duration.ofSeconds(20);
    private static final Duration LAST_WAL_MAX = Duration.ofSeconds(3);
    private static final Catalog UNLISTED = new Catalog(List.of(), Map.of(), List.of(), List.of(), List.of());

    private final Cluster cluster;
    private final Policy policy;
    private final ObjectStore store;
    private final Instant begunAt = Instant.now();
    private final TermWaits lifetime = new TermWaits();
    private final Jobs jobs = new Jobs();
    private final Semaphore restorePoints = new Semaphore(1);
    private final WalArchiver archiver;
    private final JobRunner runner;
    private final Thread archiving;

    /** Starts to work on threads of its own. */
    public Coordinator(Cluster cluster, Policy policy) {
        this.cluster = cluster;
        this.policy = policy;
        this.store = ObjectStore.open(policy.store());
        this.archiver = new WalArchiver(cluster, store, policy.keys(), lifetime);
        this.runner = new JobRunner(cluster, store, policy, archiver, jobs, lifetime);
        this.archiving = Thread.ofPlatform().name("backup-wal").daemon().start(archiver::run);
        Thread.ofPlatform().name("backup-jobs").daemon().start(runner::run);
    }

    /** The position beyond which the archive would lag by more than this; {@link Long#MAX_VALUE} while the store takes no WAL. */
    public long walLimit(long lagBytesMax) {
        return archiver.isWorking() ? archiver.stored() + lagBytesMax : Long.MAX_VALUE;
    }

    /** The figures and the most urgent problem. */
    public Report.Summary summary() {
        return summary(runner.inventory());
    }

    private Report.Summary summary(Optional<Inventory> inventory) {
        Optional<BaseBackup> newest = inventory.flatMap(Inventory::newest);
        Optional<Problem> problem = Stream.of(
                        storeProblem(),
                        inventory.flatMap(Inventory::gap),
                        Optional.ofNullable(jobs.problem(Job.Kind.BACKUP)),
                        Optional.ofNullable(jobs.problem(Job.Kind.VERIFICATION)),
                        inventory.flatMap(Inventory::failedVerification))
                .flatMap(Optional::stream)
                .findFirst();
        return new Report.Summary(
                inventory.isPresent(),
                problem.orElse(null),
                newest.map(BaseBackup::finishedAt).orElse(null),
                inventory.flatMap(known -> known.nextBackupAt(begunAt)).orElse(null),
                inventory.flatMap(Inventory::lastVerifiedAt).orElse(null),
                inventory.flatMap(Inventory::nextVerificationAt).orElse(null),
                newest.map(BaseBackup::storedBytes).orElse(0L),
                wal());
    }

    private Optional<Problem> storeProblem() {
        return Optional.ofNullable(archiver.problem()).or(() -> Optional.ofNullable(runner.problem()));
    }

    private Report.Wal wal() {
        long stored = archiver.stored();
        long decided = cluster.decidedPosition();
        Duration lag = archiver.lag();
        Instant at = cluster.time().now().minus(lag);
        double lagSeconds = lag.toMillis() / 1000.0;
        return stored == 0
                ? new Report.Wal(null, at, lagSeconds, null)
                : new Report.Wal(
                        new WalPosition(Math.min(stored, decided)), at, lagSeconds, Math.max(0, decided - stored));
    }

    /** The whole state. Its lists are empty if a problem has kept this leader from listing the archive. */
    public Report report() throws Refusal {
        Optional<Inventory> inventory = storeProblem().isPresent() ? runner.inventory() : Optional.of(inventory());
        Catalog catalog = inventory.map(Inventory::catalog).orElse(UNLISTED);
        List<Report.Period> periods =
                inventory.map(known -> known.periods(archiver.completeAt())).orElse(List.of());
        return new Report(
                true,
                policy.store().location(),
                cluster.archiveInfo().id(),
                policy.keys().encrypts(),
                policy.schedule().toString(),
                policy.retention(),
                policy.verificationSchedule().toString(),
                summary(inventory),
                periods.isEmpty() ? null : periods.getLast(),
                periods,
                catalog.backups().stream()
                        .map(backup -> new Report.Backup(
                                backup,
                                catalog.walOf(backup).isPresent(),
                                catalog.verifications().get(backup.id())))
                        .toList(),
                catalog.restorePoints(),
                jobs.views());
    }

    private Inventory inventory() throws Refusal {
        return runner.inventory()
                .orElseThrow(() -> storeProblem()
                        .map(Problem::refusal)
                        .orElseGet(() -> Refusal.unavailable("starting", "the leader has not read the archive yet")));
    }

    private void requireArchiving() throws Refusal {
        Problem problem = archiver.problem();
        if (problem != null) {
            throw problem.refusal();
        }
    }

    /** Queues a base backup. Returns a waiting, running or complete backup of the same name instead, if there is one. */
    public Job.View startBackup(@Nullable String name) throws Refusal {
        synchronized (jobs) { // No job ends between the two looks.
            for (BaseBackup backup : inventory().catalog().backups()) {
                if (name != null && name.equals(backup.name())) {
                    return Job.View.of(backup);
                }
            }
            requireArchiving();
            return jobs.request(Job.backup(name));
        }
    }

    /** Queues the verification of this base backup, or of the newest one. */
    public Job.View startVerification(@Nullable String backupId) throws Refusal {
        Optional<BaseBackup> found = backupId == null ? inventory().newest() : backup(backupId);
        BaseBackup backup = found.orElseThrow(() -> Refusal.conflict(
                "no_backup", backupId == null ? "there is no base backup yet" : "there is no base backup " + backupId));
        if (backup.encrypted() && !policy.keys().decrypts()) {
            throw Refusal.conflict("no_identity", "the backup is encrypted; set omnisql.backup.age-identity-file");
        }
        return jobs.request(Job.verification(backup));
    }

    private Optional<BaseBackup> backup(String id) throws Refusal {
        return inventory().catalog().backups().stream()
                .filter(backup -> backup.id().equals(id))
                .findFirst();
    }

    /** A job of this term, or that of a complete backup. */
    public Job.View job(String id) throws Refusal {
        Optional<Job.View> own =
                jobs.views().stream().filter(job -> job.id().equals(id)).findFirst();
        if (own.isPresent()) {
            return own.get();
        }
        return backup(id)
                .map(Job.View::of)
                .orElseThrow(() -> Refusal.conflict(
                        "unknown_job", "the leader knows no job " + id + "; a change of the leader ends all jobs"));
    }

    /** Creates a restore point, and waits until it is archived. */
    public RestorePoint createRestorePoint(String name) throws Refusal {
        requireArchiving();
        if (!inventory().reachesPresent()) {
            throw Refusal.conflict("no_backup", "no base backup leads to the present yet; wait for the next one");
        }
        if (!restorePoints.tryAcquire()) {
            throw Refusal.conflict("busy", "another restore point is being created");
        }
        try {
            Archive archive = runner.archive();
            if (archive.restorePoint(name).isPresent()) {
                throw Refusal.conflict("name_exists", "the restore point " + name + " exists; choose another name");
            }
            var point = new RestorePoint(
                    name, cluster.createRestorePoint(name), cluster.time().now());
            archiver.awaitComplete(RESTORE_POINT_MAX);
            archive.putRestorePoint(point);
            runner.add(point);
            return point;
        } catch (IOException e) {
            throw Problem.of(e, null).refusal();
        } finally {
            restorePoints.release();
        }
    }

    /** Gives the jobs up, and waits a few seconds for the last WAL to be stored. */
    @Override
    public void close() {
        lifetime.end();
        try (store) {
            boolean _ = archiving.join(LAST_WAL_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
