package io.omnisql.node.backup;

import io.omnisql.backup.leader.Coordinator;
import io.omnisql.backup.leader.Policy;
import io.omnisql.backup.leader.Refusal;
import io.omnisql.backup.leader.Report;
import io.omnisql.backup.leader.Task;
import io.omnisql.base.concurrent.Periodic;
import io.omnisql.node.cluster.transport.CallDispatcher;
import io.omnisql.node.cluster.transport.PeerCalls;
import io.omnisql.session.cluster.Primary;
import io.omnisql.session.cluster.Term;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** The backups on one node: a {@link Coordinator} while it runs the primary, and a {@link Worker} at all times. Thread-safe. */
public final class Backups implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger(Backups.class);
    private static final Duration ROLE_PERIOD = Duration.ofMillis(100);
    private static final Duration SUMMARY_PERIOD = Duration.ofSeconds(1);
    private static final Duration SUMMARY_AGE_MAX = Duration.ofSeconds(30);

    /** A write goes on for a moment before it is slowed down, and even then the lag can grow. */
    private static final int LOG_BYTES_PER_LAG_BYTE = 4;

    private final BackupParts parts;
    private final long lagBytesMax;
    private final ArchiveBacklog backlog;
    private final Policy policy;
    private final Worker worker;
    private final BackupCalls calls;
    private final Periodic periodic = new Periodic();
    private volatile @Nullable Leading leading;
    private volatile @Nullable Fetched fetched;
    private boolean isClosed; // Guarded by this.

    private record Leading(Primary primary, Coordinator coordinator) {}

    private record Fetched(Report.Summary summary, long nanos) {}

    /** Does nothing before {@link #start}. {@code logBytesMax} is the limit of the log. */
    public Backups(BackupParts parts, Policy policy, long logBytesMax) {
        this.lagBytesMax = logBytesMax / LOG_BYTES_PER_LAG_BYTE;
        this.backlog = new ArchiveBacklog(logBytesMax);
        this.parts = parts;
        this.policy = policy;
        this.worker = new Worker(parts, policy);
        this.calls = new BackupCalls(parts.replicator().self(), parts.peers(), this::answer);
    }

    /** Follows the node's role from now on. Replication must run. */
    public void start() {
        periodic.start("backup-role", ROLE_PERIOD, this::followRole);
        periodic.start("backup-summary", SUMMARY_PERIOD, this::fetchSummary);
    }

    private synchronized void followRole() {
        worker.cancelAbandoned();
        Primary primary = isClosed ? null : parts.replicator().primary();
        Leading before = leading;
        if (before != null && !before.primary.equals(primary)) {
            leading = null;
            before.coordinator.close();
        }
        if (leading == null && primary != null) {
            leading = new Leading(primary, new Coordinator(new LedCluster(parts, primary, calls), policy));
        }
        Leading current = leading;
        if (current != null) {
            current.primary.throttleBeyond(current.coordinator.walLimit(lagBytesMax));
        }
    }

    private void fetchSummary() {
        try {
            Report.Summary summary = askLeader(new BackupRequest.GetSummary(), Report.Summary.class);
            fetched = new Fetched(summary, System.nanoTime());
            backlog.update(summary.wal(), summary.problem() != null, System.nanoTime());
        } catch (Refusal e) {
            LOG.debugf("The state of backups is unknown: cause=%s", e.getMessage());
        }
    }

    /** The position, in bytes, from which this node's log should keep the WAL, so that it could continue the archive as the leader. */
    public long neededPosition() {
        return backlog.start();
    }

    /** Whether even a full log must keep the WAL from {@link #neededPosition} on, because a working store will soon have it. */
    public boolean protectsBacklog() {
        return backlog.isProtected(System.nanoTime());
    }

    /** What the leader has said within the last 30 seconds. Does not block. */
    public Optional<Report.Summary> summary() {
        return Optional.ofNullable(fetched)
                .filter(last -> System.nanoTime() - last.nanos < SUMMARY_AGE_MAX.toNanos())
                .map(Fetched::summary);
    }

    /** Has the leader carry out an administrator's request, and waits for the answer. */
    public JsonNode askLeader(BackupRequest request) throws Refusal {
        return askLeader(request, JsonNode.class);
    }

    private <T> T askLeader(BackupRequest request, Class<T> type) throws Refusal {
        Term term = parts.replicator().term();
        if (term == null) {
            throw Refusal.unavailable("no_leader", "the cluster has no leader now");
        }
        try {
            return calls.ask(term.node(), request, type);
        } catch (IOException e) {
            throw Refusal.unavailable("no_leader", String.valueOf(e.getMessage()));
        }
    }

    /** Registers the handler that answers the backups of peers. */
    public void answerPeers(CallDispatcher dispatcher) {
        dispatcher.register(PeerCalls.Marker.BACKUP, (_, payload) -> calls.answerPeer(payload));
    }

    private Object answer(BackupRequest request) throws Refusal {
        return switch (request) {
            case BackupRequest.GetSummary _ -> coordinator().summary();
            case BackupRequest.GetReport _ -> coordinator().report();
            case BackupRequest.GetJob(String id) -> coordinator().job(id);
            case BackupRequest.StartBackup start -> coordinator().startBackup(start.name());
            case BackupRequest.StartVerification start -> coordinator().startVerification(start.backupId());
            case BackupRequest.CreateRestorePoint(String name) -> coordinator().createRestorePoint(name);
            case BackupRequest.StartTask(Task task) -> worker.start(task);
            case BackupRequest.GetProgress(String taskId) -> worker.progress(taskId);
        };
    }

    private Coordinator coordinator() throws Refusal {
        Leading current = leading;
        if (current == null) {
            throw Refusal.unavailable("no_leader", "the leader is changing");
        }
        return current.coordinator;
    }

    /** Waits a few seconds for the last WAL to be stored. */
    @Override
    public synchronized void close() {
        periodic.close();
        isClosed = true;
        followRole();
        worker.close();
    }
}
