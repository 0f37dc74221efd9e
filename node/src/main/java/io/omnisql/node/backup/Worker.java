package io.omnisql.node.backup;

import io.omnisql.backup.archive.Archive;
import io.omnisql.backup.archive.BackupWriter;
import io.omnisql.backup.archive.BaseBackup;
import io.omnisql.backup.leader.Policy;
import io.omnisql.backup.leader.Problem;
import io.omnisql.backup.leader.Refusal;
import io.omnisql.backup.leader.Task;
import io.omnisql.backup.store.ObjectStore;
import io.omnisql.backup.store.RetryingStore;
import io.omnisql.node.replication.damage.DamageChecks;
import io.omnisql.node.replication.engine.Replicator;
import io.omnisql.node.replication.slots.AnchorReport;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Does the leader's tasks on this node, one at a time. Thread-safe. */
final class Worker implements AutoCloseable {
    private static final Duration UNASKED_MAX = Duration.ofSeconds(30);
    private static final Duration STANDSTILL_MAX = Duration.ofMinutes(5);
    private static final Duration REPLAY_PAUSE = Duration.ofMillis(50);
    private static final Duration STOP_MAX = Duration.ofSeconds(5);

    private final BackupParts parts;
    private final Policy policy;
    private volatile @Nullable Run run;

    Worker(BackupParts parts, Policy policy) {
        this.parts = parts;
        this.policy = policy;
    }

    /** Starts the task. The leader runs one at a time, so an earlier one is abandoned and must end first. */
    synchronized Task.Progress start(Task task) throws Refusal {
        Run last = run;
        if (last != null && last.task.id().equals(task.id())) {
            return progress(task.id());
        }
        if (last != null && last.progress.outcome() == null) {
            last.thread.interrupt();
            throw Refusal.unavailable("busy", "an earlier job is ending");
        }
        Replicator node = parts.replicator();
        if ((node.standby() == null && node.primary() == null)
                || node.report().problem().isPresent()) {
            throw Refusal.unavailable("starting", "its PostgreSQL is not ready");
        }
        if (task.verified() == null && node.damage().mark().isSet()) {
            throw Refusal.unavailable("damaged", "its copy of the database is damaged");
        }
        if (node.slots().coverage() == AnchorReport.Coverage.INCOMPLETE) {
            throw Refusal.unavailable("starting", "its standby may restart to repair its anchor slot");
        }
        var started = new Run(task);
        run = started;
        started.thread.start();
        return started.progress;
    }

    Task.Progress progress(String taskId) throws Refusal {
        Run current = run;
        if (current == null || !current.task.id().equals(taskId)) {
            throw Refusal.conflict("unknown_job", "it has restarted");
        }
        current.askedNanos = System.nanoTime();
        return current.progress;
    }

    /** Cancels a task about which no leader asks any more. Must be called regularly. */
    void cancelAbandoned() {
        Run current = run;
        if (current != null && System.nanoTime() - current.askedNanos > UNASKED_MAX.toNanos()) {
            current.thread.interrupt();
        }
    }

    @Override
    public void close() {
        Run current = run;
        try {
            if (current != null && current.thread.isAlive()) {
                current.thread.interrupt();
                boolean _ = current.thread.join(STOP_MAX);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private final class Run implements JobProgress {
        private final Task task;
        private final Thread thread =
                Thread.ofPlatform().name("backup-task").daemon().unstarted(this::run);
        private volatile Task.Progress progress = new Task.Progress("starting", 0, 0, null);
        private volatile long askedNanos = System.nanoTime();

        Run(Task task) {
            this.task = task;
        }

        @Override
        public void report(String phase, long doneBytes, long totalBytes) {
            progress = new Task.Progress(phase, doneBytes, totalBytes, null);
        }

        private void run() {
            var outcome = new Task.Outcome(false, "The job has ended unexpectedly", null);
            try (ObjectStore store =
                    new RetryingStore(ObjectStore.open(policy.store()), RetryingStore.JOB_RETRY_MAX, _ -> {})) {
                Archive archive = Archive.open(store, task.archive(), policy.keys());
                BaseBackup verified = task.verified();
                outcome = verified == null
                        ? new Task.Outcome(true, "The base backup is complete.", copy(archive))
                        : new Task.Outcome(true, parts.verifier().verify(archive, verified, this), null);
            } catch (IOException | RuntimeException e) {
                outcome = new Task.Outcome(false, Problem.messageOf(e), null);
            } finally {
                progress = new Task.Progress(progress.phase(), progress.doneBytes(), progress.totalBytes(), outcome);
            }
        }

        private void awaitReplay() throws IOException {
            long applied = parts.replicator().report().appliedPosition();
            long advancedNanos = System.nanoTime();
            while (applied < task.position()) {
                if (System.nanoTime() - advancedNanos > STANDSTILL_MAX.toNanos() || thread.isInterrupted()) {
                    throw new IOException("The standby has stopped replaying before the checkpoint");
                }
                LockSupport.parkNanos(REPLAY_PAUSE.toNanos());
                long before = applied;
                applied = parts.replicator().report().appliedPosition();
                advancedNanos = applied > before ? System.nanoTime() : advancedNanos;
            }
        }

        private Task.Copy copy(Archive archive) throws IOException {
            report("checkpoint", 0, 0);
            awaitReplay();
            report("checking", 0, 0);
            parts.replicator().damage().verify(DamageChecks.Purpose.BACKUP).awaitIntact();
            try (BackupWriter writer = archive.writeBackup(task.id())) {
                return new BaseCopy(writer, this)
                        .run(parts.server(), parts.replicator().damage());
            }
        }
    }
}
