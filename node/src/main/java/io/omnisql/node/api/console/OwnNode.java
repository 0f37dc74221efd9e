package io.omnisql.node.api.console;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.omnisql.admin.ClusterMembership;
import io.omnisql.admin.Member;
import io.omnisql.node.api.admin.NodeFacts;
import io.omnisql.node.api.admin.NodeView;
import io.omnisql.node.cluster.transport.Identity;
import io.omnisql.node.cluster.transport.PeerTransport;
import io.omnisql.node.replication.engine.Replicator;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Status;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The running node as the console sees it. No method waits for PostgreSQL or a peer. */
record OwnNode(
        NodeFacts facts,
        NodeView view,
        Identity identity,
        Supplier<ClusterMembership> configuration,
        PeerTransport transport,
        int httpPort,
        MeterRegistry meters) {

    long id() {
        return identity.node().value();
    }

    List<Long> members() {
        return configuration.get().members().stream().map(Member::memberId).toList();
    }

    /** The members, learners and read replicas to which this node is connected. */
    List<Long> links() {
        return transport.connectedPeers().stream().map(NodeId::value).toList();
    }

    /** A member without a quorum may still remember a leader, which does not count. */
    @Nullable
    Long leader() {
        Status status = status();
        NodeId leader = status.leader();
        boolean lacksQuorum = status.role() != Status.Role.LEARNER && !status.happy();
        return leader == null || lacksQuorum ? null : leader.value();
    }

    EventLog.Observation observe() {
        Replicator replicator = facts.replicator();
        return new EventLog.Observation(
                leader(),
                members(),
                links(),
                replicator.report().activity(),
                replicator.report().problem().orElse(null),
                view.isDraining());
    }

    NodeReport report(String history) {
        Status status = status();
        Replicator replicator = facts.replicator();
        return new NodeReport(
                role(status),
                leader(),
                identity.address(),
                identity.incarnation(),
                httpPort,
                facts.location(),
                view.version(),
                Duration.ofMillis(ManagementFactory.getRuntimeMXBean().getUptime())
                        .toSeconds(),
                NodeReport.text(replicator.report().activity()),
                replicator.report().problem().orElse(null),
                view.warnings().current(),
                view.isDraining(),
                facts.progress().isCaughtUp(),
                links(),
                status.decidedIndex(),
                replicator.appliedIndex(),
                facts.progress().lagEntries(),
                Math.max(
                        0,
                        replicator.report().decidedPosition()
                                - replicator.report().appliedPosition()),
                facts.sqlServer().sessions(),
                facts.sqlServer().backends().backends(),
                facts.sqlServer().backends().waiting(),
                pinnedSessions(),
                facts.gateways().count(),
                facts.gateways().clients(),
                replicator.slots().status(),
                history);
    }

    private int pinnedSessions() {
        return (int) meters.find("omnisql.sessions.pinned").gauges().stream()
                .mapToDouble(Gauge::value)
                .sum();
    }

    private String role(Status status) {
        if (status.role() == Status.Role.LEARNER) {
            return facts.replicator().isReadReplica() ? "reader" : "learner";
        }
        return status.isLeading() ? "leader" : "follower";
    }

    private Status status() {
        return Objects.requireNonNull(facts.loop().status());
    }
}
