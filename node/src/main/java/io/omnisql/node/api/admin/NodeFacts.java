package io.omnisql.node.api.admin;

import io.omnisql.node.api.sessions.ClusterSessions;
import io.omnisql.node.cluster.membership.Progress;
import io.omnisql.node.cluster.transport.PeerTransport;
import io.omnisql.node.gateway.GatewayService;
import io.omnisql.node.log.replica.LogActivity;
import io.omnisql.node.log.replica.ReplicaLoop;
import io.omnisql.node.replication.engine.Replicator;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Status;
import io.omnisql.session.PgServer;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/** The sources of a node's status, health and metrics. {@code peers} returns the other members, which may change. */
public record NodeFacts(
        String location,
        String clusterId,
        Supplier<List<NodeId>> peers,
        ReplicaLoop loop,
        Replicator replicator,
        PgServer sqlServer,
        LogActivity log,
        PeerTransport transport,
        Progress progress,
        NodeWatch watch,
        GatewayService gateways) {

    /** The sessions of the whole cluster. */
    public ClusterSessions sessions() {
        return new ClusterSessions(replicator, sqlServer, transport, gateways, peers);
    }

    /** The status of the replica, which has started before the node reports anything. */
    Status status() {
        return Objects.requireNonNull(loop.status());
    }

    /** Whether PostgreSQL accepts sessions and nothing keeps the node from doing its job. */
    boolean isPostgresReady() {
        return PostgresReadiness.isServing(replicator.report().activity())
                && replicator.report().problem().isEmpty();
    }

    /** Whether decided WAL reaches PostgreSQL. */
    ApplierState applierState() {
        if (replicator.report().problem().isPresent()) {
            return ApplierState.RETRYING;
        }
        return switch (replicator.report().activity()) {
            case STARTING -> ApplierState.STARTING;
            case STANDBY, PROMOTING, PRIMARY -> ApplierState.RUNNING;
            case REJOINING -> ApplierState.STOPPED;
        };
    }

    /** A summary of the activity and the problem of replication. */
    enum ApplierState {
        STARTING,
        RUNNING,
        RETRYING,
        STOPPED
    }
}
