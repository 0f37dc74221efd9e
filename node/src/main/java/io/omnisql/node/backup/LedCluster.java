package io.omnisql.node.backup;

import io.omnisql.backup.archive.ArchiveInfo;
import io.omnisql.backup.archive.WalPosition;
import io.omnisql.backup.leader.Cluster;
import io.omnisql.backup.leader.Refusal;
import io.omnisql.backup.leader.Task;
import io.omnisql.backup.leader.WalReader;
import io.omnisql.base.concurrent.Blocking;
import io.omnisql.base.time.ClusterTime;
import io.omnisql.node.replication.decided.LogPoint;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Status;
import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.login.ReadLevel;
import io.omnisql.session.cluster.Primary;
import io.omnisql.session.cluster.ReadGrant;
import io.omnisql.session.cluster.ReadRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.jboss.logging.Logger;

/** The cluster as the backups of this primary's term see it. */
record LedCluster(BackupParts parts, Primary primary, BackupCalls calls) implements Cluster {
    private static final Logger LOG = Logger.getLogger(LedCluster.class);
    private static final Duration CONFIRMATION_MAX = Duration.ofMillis(800);
    private static final Duration STATEMENT_MAX = Duration.ofSeconds(15);
    private static final Duration CHECKPOINT_MAX = Duration.ofMinutes(30);
    private static final Duration FOLLOWER_MAX = Duration.ofSeconds(10);
    private static final Duration FOLLOWER_PAUSE = Duration.ofMillis(250);

    private LogPoint decided() {
        return parts.replicator().progress().decided().point();
    }

    /** The creator of the first timeline is random, so a fresh or restored cluster never writes into the archive of another. */
    @Override
    public ArchiveInfo archiveInfo() {
        var first = decided().timelines().getFirst();
        return new ArchiveInfo(
                ArchiveInfo.VERSION,
                parts.clusterUid() + "_"
                        + HexFormat.of().toHexDigits(first.creator().getLeastSignificantBits()),
                parts.clusterName(),
                Long.toUnsignedString(first.systemId()),
                parts.server().version().major(),
                time().now());
    }

    @Override
    public ClusterTime time() {
        return parts.replicator().time();
    }

    @Override
    public ClusterTime time(Duration age) {
        return parts.replicator().clocks().time(age);
    }

    @Override
    public Map<Integer, String> histories() {
        LogPoint point = decided();
        return point.timelines().stream()
                .map(timeline -> timeline.id())
                .filter(id -> id > 1)
                .collect(Collectors.toMap(id -> id, point::history));
    }

    @Override
    public Optional<Timeline> timeline() {
        var last = decided().timelines().getLast();
        return lasts() && last.isCreatedAt(calls.self())
                ? Optional.of(new Timeline(last.id(), last.start()))
                : Optional.empty();
    }

    @Override
    public long decidedPosition() {
        return decided().end();
    }

    @Override
    public WalReader readWal() {
        return new LogWalReader(parts.replicator().progress(), parts.log());
    }

    @Override
    public boolean confirmLeadership() {
        var read = new ReadRequest(
                ReadLevel.LINEARIZABLE, 0, Duration.ZERO, System.nanoTime() + CONFIRMATION_MAX.toNanos());
        try {
            return lasts()
                    && Blocking.await(parts.replicator().reads().await(read), CONFIRMATION_MAX, "No read index")
                            instanceof ReadGrant.Local
                    && lasts();
        } catch (IOException noQuorum) {
            return false;
        }
    }

    private boolean lasts() {
        return primary.equals(parts.replicator().primary())
                && primary.term().equals(parts.replicator().term());
    }

    @Override
    public void awaitDecided() throws IOException {
        Blocking.await(primary.barrier(), STATEMENT_MAX, "The primary's WAL is not decided");
    }

    @Override
    public long checkpoint(long notBefore) throws IOException {
        try (PostgresSession session = parts.server().session(STATEMENT_MAX)) {
            session.deadline(CHECKPOINT_MAX);
            if (decidedPosition() < notBefore) {
                session.execute("SELECT pg_switch_wal()");
            }
            session.execute("CHECKPOINT");
        }
        awaitDecided();
        return decidedPosition();
    }

    @Override
    public WalPosition createRestorePoint(String name) throws IOException {
        try (PostgresSession session = parts.server().session(STATEMENT_MAX)) {
            session.deadline(STATEMENT_MAX);
            WalPosition end = WalPosition.parse(session.single("SELECT pg_create_restore_point($1)", name));
            awaitDecided();
            return end;
        }
    }

    /** Waits a little for followers that are connected, because their standbys may be starting. */
    @Override
    public long assign(Task task) throws IOException {
        long deadline = System.nanoTime() + FOLLOWER_MAX.toNanos();
        for (List<NodeId> followers = followers();
                !followers.isEmpty() && System.nanoTime() - deadline < 0 && lasts();
                followers = followers()) {
            for (NodeId follower : followers) {
                if (takes(follower, task)) {
                    return follower.value();
                }
            }
            LockSupport.parkNanos(FOLLOWER_PAUSE.toNanos());
        }
        if (!lasts() || !takes(calls.self(), task)) {
            throw new IOException("No node can take the job now");
        }
        return calls.self().value();
    }

    /** In random order, so that one that fails does not get every job. */
    private List<NodeId> followers() {
        List<NodeId> followers = parts.watch().current().peers().stream()
                .filter(Status.Peer::connected)
                .map(Status.Peer::node)
                .collect(Collectors.toCollection(ArrayList::new));
        Collections.shuffle(followers);
        return followers;
    }

    private boolean takes(NodeId node, Task task) {
        try {
            var _ = calls.ask(node, new BackupRequest.StartTask(task), Task.Progress.class);
            return true;
        } catch (IOException | Refusal e) {
            LOG.debugf("A node does not take a backup job: node=%s cause=%s", node, e.getMessage());
            return false;
        }
    }

    @Override
    public Task.Progress progress(long node, Task task) throws IOException {
        try {
            return calls.ask(new NodeId(node), new BackupRequest.GetProgress(task.id()), Task.Progress.class);
        } catch (Refusal e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
