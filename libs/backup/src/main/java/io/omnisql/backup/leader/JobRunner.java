package io.omnisql.backup.leader;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;
import static java.util.Objects.requireNonNull;

import io.omnisql.backup.archive.Archive;
import io.omnisql.backup.archive.BaseBackup;
import io.omnisql.backup.archive.Catalog;
import io.omnisql.backup.archive.Expiry;
import io.omnisql.backup.archive.Lease;
import io.omnisql.backup.archive.RestorePoint;
import io.omnisql.backup.archive.Verification;
import io.omnisql.backup.store.ObjectStore;
import io.omnisql.backup.store.RetryingStore;
import io.omnisql.base.time.ClusterTime;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** Runs the requested and the scheduled jobs one after the other, and the retention between them. Thread-safe. */
final class JobRunner {
    private static final System.Logger LOG = System.getLogger(JobRunner.class.getName());
    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration LISTING_PERIOD = Duration.ofMinutes(10);
    private static final Duration LISTING_RETRY = Duration.ofSeconds(5);
    private static final int PAUSE_PER_LISTING = 5;
    private static final Duration SILENCE_MAX = Duration.ofSeconds(10);

    private final Cluster cluster;
    private final ObjectStore store;
    private final Policy policy;
    private final WalArchiver archiver;
    private final Jobs jobs;
    private final TermWaits lifetime;

    /** The restore points that were created since the last listing began. */
    private final List<RestorePoint> newPoints = new CopyOnWriteArrayList<>();

    private volatile @Nullable Catalog catalog;
    private volatile @Nullable Problem problem;
    private long nextListingNanos = System.nanoTime();

    /** Whether the last retention has run without the clocks of a majority. */
    private boolean lacksTime;

    JobRunner(Cluster cluster, ObjectStore store, Policy policy, WalArchiver archiver, Jobs jobs, TermWaits lifetime) {
        this.cluster = cluster;
        this.store = store;
        this.policy = policy;
        this.archiver = archiver;
        this.jobs = jobs;
        this.lifetime = lifetime;
    }

    /** Empty until the archive was listed. */
    Optional<Inventory> inventory() {
        List<RestorePoint> points = List.copyOf(newPoints); // First, because a listing moves them to the catalog.
        return Optional.ofNullable(catalog)
                .map(known -> new Inventory(policy, known.with(points), archiver.newRunStart(), cluster.time()));
    }

    /** Why the last listing or the retention has failed; null if they have not. */
    @Nullable
    Problem problem() {
        return problem;
    }

    /** Opens the archive, and creates it again if somebody has emptied the store. */
    Archive archive() throws IOException {
        return Archive.create(store, cluster.archiveInfo(), policy.keys());
    }

    /** Takes a stored restore point into the inventory. A listing would take too long for the request that has created it. */
    void add(RestorePoint point) {
        newPoints.add(point);
    }

    private Inventory list(Archive archive) throws IOException {
        List<RestorePoint> listed = List.copyOf(newPoints);
        catalog = archiver.catalog(archive);
        newPoints.removeAll(listed);
        return inventory().orElseThrow();
    }

    /** Returns when the term ends. */
    void run() {
        while (!lifetime.endsWithin(POLL)) {
            if (archiver.stored() == 0 && archiver.problem() == null) {
                continue; // The archiver creates the archive, and finds out whether it has a gap.
            }
            if (System.nanoTime() - nextListingNanos >= 0
                    || (lacksTime && cluster.time().isConfirmed())) {
                lacksTime = false;
                expire();
            }
            if (archiver.problem() == null && archiver.stored() > 0) {
                inventory().ifPresent(this::schedule);
            }
            jobs.next().ifPresent(this::run);
        }
    }

    /** It also runs while the WAL cannot be stored, because it may free space in a full store. */
    private void expire() {
        nextListingNanos = System.nanoTime() + LISTING_RETRY.toNanos();
        try {
            Archive archive = archive();
            long begun = System.nanoTime();
            Catalog listed = list(archive).catalog();
            // A failure that lasts must not keep the leader listing a large archive.
            nextListingNanos += (System.nanoTime() - begun) * PAUSE_PER_LISTING;
            ClusterTime time = cluster.time(Lease.VALIDITY);
            Expiry plan = Expiry.of(listed, time, policy.retainedSince(cluster), archive.leased(time));
            // A deposed leader would take the running backup of its successor for an abandoned one.
            if (!cluster.confirmLeadership()) {
                return;
            }
            archive.expire(plan, time);
            archive.wal().putHistories(cluster.histories());
            var _ = list(archive);
            if (!plan.backups().isEmpty()) {
                LOG.log(INFO, "Expired and abandoned base backups deleted: ids=" + plan.backups());
            }
            problem = null;
            nextListingNanos = System.nanoTime() + LISTING_PERIOD.toNanos();
            lacksTime = !time.isConfirmed();
        } catch (IOException | RuntimeException e) {
            if (problem == null && !lifetime.hasEnded()) {
                LOG.log(WARNING, "The retention of backups has failed: cause=" + Problem.messageOf(e));
            }
            problem = Problem.of(e, problem);
        }
    }

    private void schedule(Inventory inventory) {
        Instant now = inventory.time().now();
        // First, because a short interval of backups would leave no time for it.
        if (inventory.reachesPresent()
                && inventory
                        .nextVerificationAt()
                        .filter(due -> !due.isAfter(now))
                        .isPresent()) {
            inventory.newest().ifPresent(backup -> jobs.schedule(Job.verification(backup)));
        }
        if (inventory.nextBackupAt(Instant.EPOCH).filter(now::isAfter).isPresent()) {
            jobs.schedule(Job.backup(null));
        }
    }

    private void run(Job job) {
        job.start(now());
        Job.View view = job.view();
        String named = "kind=" + view.kind() + " id=" + view.id();
        LOG.log(INFO, "Backup job started: " + named);
        try {
            var retrying = new RetryingStore(store, RetryingStore.JOB_RETRY_MAX, _ -> {});
            Archive archive = Archive.create(retrying, cluster.archiveInfo(), policy.keys());
            String result = switch (view.kind()) {
                case BACKUP -> backUp(job, archive);
                case VERIFICATION -> verify(job, archive);
            };
            jobs.succeed(job, result, now());
            LOG.log(INFO, "Backup job succeeded: " + named + " result=" + result);
        } catch (IOException | RuntimeException e) {
            jobs.fail(job, Problem.messageOf(e), now());
            LOG.log(WARNING, "Backup job failed: " + named + " cause=" + Problem.messageOf(e));
        }
        nextListingNanos = System.nanoTime();
    }

    private Instant now() {
        return cluster.time().now();
    }

    private String backUp(Job job, Archive archive) throws IOException {
        job.report(new Task.Progress("checkpoint", 0, 0, null));
        // The backup of a standby begins at the last checkpoint that it has replayed.
        long position = cluster.checkpoint(list(archive).earliestBackupStart());
        Task.Outcome outcome =
                delegate(job, new Task(job.view().id(), archive.info().id(), position, null));
        Task.Copy copy = outcome.copy();
        if (copy == null) {
            throw new IOException(outcome.message());
        }
        job.report(new Task.Progress("archiving", copy.databaseBytes(), copy.databaseBytes(), null));
        BaseBackup backup = describe(job.view(), copy);
        cluster.awaitDecided(); // A copy of the primary may contain changes that are not decided yet.
        archiver.awaitComplete(RetryingStore.JOB_RETRY_MAX);
        if (archiver.catalog(archive).walOf(backup).isEmpty()) {
            throw new IOException("The archive lacks WAL between " + copy.startLsn() + " and " + copy.endLsn());
        }
        archive.commit(backup);
        var _ = list(archive);
        return outcome.message();
    }

    private BaseBackup describe(Job.View job, Task.Copy copy) {
        return new BaseBackup(
                job.id(),
                job.name(),
                requireNonNull(job.node()),
                requireNonNull(job.startedAt()),
                now(),
                copy.timeline(),
                copy.startLsn(),
                copy.endLsn(),
                copy.databaseBytes(),
                copy.storedBytes(),
                policy.keys().encrypts());
    }

    private String verify(Job job, Archive archive) throws IOException {
        String id = job.view().backupId();
        BaseBackup backup = list(archive).catalog().backups().stream()
                .filter(candidate -> candidate.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new IOException("The base backup " + id + " no longer exists"));
        Task.Outcome outcome =
                delegate(job, new Task(job.view().id(), archive.info().id(), 0, backup));
        archive.putVerification(id, new Verification(now(), outcome.ok(), outcome.message()));
        var _ = list(archive);
        if (!outcome.ok()) {
            throw new IOException(outcome.message());
        }
        return outcome.message();
    }

    /** Has a node do the task. Throws if that node is lost. */
    private Task.Outcome delegate(Job job, Task task) throws IOException {
        long node = cluster.assign(task);
        job.assignTo(node);
        long answered = System.nanoTime();
        while (true) {
            lifetime.pause(POLL);
            try {
                Task.Progress progress = cluster.progress(node, task);
                answered = System.nanoTime();
                job.report(progress);
                if (progress.outcome() != null) {
                    return progress.outcome();
                }
            } catch (IOException e) {
                if (System.nanoTime() - answered > SILENCE_MAX.toNanos()) {
                    throw new IOException("Node " + node + " has not finished the job: " + e.getMessage(), e);
                }
            }
        }
    }
}
