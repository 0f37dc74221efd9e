package io.omnisql.node.api.admin;

import io.omnisql.node.api.admin.NodeStatus.BallotStatus;
import io.omnisql.node.api.admin.NodeStatus.ConfigurationStatus;
import io.omnisql.node.api.admin.NodeStatus.ElectionStatus;
import io.omnisql.node.api.admin.NodeStatus.LogStatus;
import io.omnisql.node.api.admin.NodeStatus.PeerStatus;
import io.omnisql.node.api.admin.NodeStatus.PostgresStatus;
import io.omnisql.node.api.admin.NodeStatus.ReplicationStatus;
import io.omnisql.node.api.admin.NodeStatus.SnapshotStatus;
import io.omnisql.node.api.admin.NodeStatus.VersionStatus;
import io.omnisql.node.api.admin.NodeStatus.WaitingStatus;
import io.omnisql.node.api.admin.NodeStatus.WarningStatus;
import io.omnisql.node.log.replica.Elections;
import io.omnisql.node.log.replica.ReplicaLoop;
import io.omnisql.node.replication.engine.ReplicationReport;
import io.omnisql.node.replication.snapshot.Snapshots;
import io.omnisql.omnipaxos.Configuration;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Status;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** Creates the status report of a node. */
final class StatusReport {
    private StatusReport() {}

    static NodeStatus of(NodeFacts facts, NodeView view) {
        Status status = facts.status();
        // Read after the status, so the applied index may briefly exceed the reported decided index.
        long appliedIndex = facts.replicator().appliedIndex();
        return new NodeStatus(
                facts.replicator().self().value(),
                facts.clusterId(),
                facts.location(),
                role(facts, status),
                status.leader() == null ? null : status.leader().value(),
                text(status.phase()),
                status.acceptedIndex(),
                status.decidedIndex(),
                appliedIndex,
                status.roundStartIndex(),
                status.happy(),
                ballot(status),
                configuration(status.configuration()),
                peers(status),
                postgres(facts),
                new LogStatus(
                        status.compactedIndex(),
                        facts.watch().retained().bytes(),
                        facts.watch().diskUse().bytes()),
                snapshot(facts.replicator().snapshots().progress()),
                waiting(facts),
                new VersionStatus(
                        view.version(),
                        Runtime.version().toString(),
                        facts.watch().answer().version()),
                Duration.ofMillis(ManagementFactory.getRuntimeMXBean().getUptime())
                        .toSeconds(),
                replication(facts.replicator().report()),
                view.warnings().current().stream()
                        .map(warning -> new WarningStatus(warning.kind(), warning.message()))
                        .toList(),
                new NodeStatus.GatewayStatus(
                        facts.gateways().count(), facts.gateways().clients()),
                elections(facts.loop()));
    }

    /** The name of a state in status, readiness and metrics. */
    static String text(Enum<?> state) {
        return state.name().toLowerCase(Locale.ROOT);
    }

    private static String role(NodeFacts facts, Status status) {
        if (status.role() == Status.Role.LEARNER) {
            return facts.replicator().isReadReplica() ? "reader" : "learner";
        }
        return status.isLeading() ? "leader" : "follower";
    }

    private static ElectionStatus elections(ReplicaLoop loop) {
        Elections elections = loop.elections();
        return new ElectionStatus(elections.timeout().toMillis(), elections.recent(), loop.isOverloaded());
    }

    private static BallotStatus ballot(Status status) {
        var ballot = status.promise();
        return new BallotStatus(ballot.configurationId(), ballot.number(), ballot.priority(), ballot.node());
    }

    private static ConfigurationStatus configuration(Configuration configuration) {
        return new ConfigurationStatus(
                configuration.id(),
                configuration.replicas().stream().map(NodeId::value).toList(),
                configuration.quorum().prepare(),
                configuration.quorum().accept());
    }

    private static List<PeerStatus> peers(Status status) {
        return status.peers().stream()
                .map(peer -> peer.acceptedIndex() < 0
                        ? new PeerStatus(peer.node().value(), peer.connected(), null, null)
                        : new PeerStatus(
                                peer.node().value(),
                                peer.connected(),
                                peer.acceptedIndex(),
                                Math.max(0, status.acceptedIndex() - peer.acceptedIndex())))
                .toList();
    }

    private static ReplicationStatus replication(ReplicationReport state) {
        return new ReplicationStatus(
                text(state.activity()),
                state.canLead(),
                state.problem().orElse(null),
                state.timeline(),
                state.decidedPosition(),
                state.appliedPosition());
    }

    private static SnapshotStatus snapshot(Snapshots.Progress progress) {
        return new SnapshotStatus(
                progress.isTaking(), progress.servedBytes(), progress.isFetching(), progress.fetchedBytes());
    }

    private static PostgresStatus postgres(NodeFacts facts) {
        return new PostgresStatus(
                facts.isPostgresReady(),
                text(facts.applierState()),
                facts.replicator().report().durableAppliedIndex(),
                facts.sqlServer().isOpen(),
                facts.sqlServer().sessions(),
                facts.sqlServer().backends().backends(),
                facts.sqlServer().backends().waiting());
    }

    private static WaitingStatus waiting(NodeFacts facts) {
        return new WaitingStatus(
                facts.replicator().report().writesWaiting(),
                facts.replicator().reads().waiting(),
                facts.loop().queuedInputs(),
                facts.loop().refusedInputs());
    }
}
