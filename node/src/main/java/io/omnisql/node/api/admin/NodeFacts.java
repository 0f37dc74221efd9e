package io.omnisql.node.api.admin;

import io.omnisql.node.log.replica.LogActivity;
import io.omnisql.node.log.replica.LogActivity.DiskUse;
import io.omnisql.node.log.replica.LogActivity.Retained;
import io.omnisql.node.log.replica.PeerTraffic;
import io.omnisql.node.log.replica.ReplicaLoop;
import io.omnisql.node.replication.Replication;
import io.omnisql.node.replication.ReplicationState;
import io.omnisql.node.session.SqlServer;
import io.omnisql.omnipaxos.NodeId;
import java.util.List;
import java.util.function.Supplier;

/**
 * The sources of a node's status, health and metrics.
 *
 * @param location zone or region of the node
 * @param clusterId name of its cluster
 * @param peers returns the other members, which may change
 * @param log disk activity of the log
 * @param traffic messages exchanged with the peers
 * @param outside what the node measures periodically
 */
public record NodeFacts(
        NodeId node,
        String location,
        String clusterId,
        Supplier<List<NodeId>> peers,
        ReplicaLoop loop,
        Replication replication,
        ReplicationState state,
        SqlServer sqlServer,
        LogActivity log,
        PeerTraffic traffic,
        Outside outside) {

    /** Whether PostgreSQL accepts sessions and nothing keeps the node from doing its job. */
    boolean isPostgresReady() {
        return PostgresReadiness.isServing(state.activity()) && state.problem().isEmpty();
    }

    /** Whether decided WAL reaches PostgreSQL. */
    ApplierState applierState() {
        if (state.problem().isPresent()) {
            return ApplierState.RETRYING;
        }
        return switch (state.activity()) {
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

    /**
     * The snapshots that this node takes, serves and fetches.
     *
     * @param isTaking whether this node is taking a snapshot of its PostgreSQL
     * @param servedBytes size of the snapshot that peers can fetch
     * @param isFetching whether this node waits for a snapshot
     * @param fetchedBytes how much of it has arrived
     */
    public record SnapshotProgress(boolean isTaking, long servedBytes, boolean isFetching, long fetchedBytes) {}

    /** Measurements of the node. Called often and on any thread, so each method must return at once. */
    public interface Outside {
        /**
         * For a read replica, whether it had caught up when members last reported their progress; for a voter, whether it has caught up.
         */
        boolean hasCaughtUp();

        /** Number of decided entries that this node has not applied, as far as it knows or members have reported. */
        long lagEntries();

        /** The version that PostgreSQL reports, or "unknown" before the first query. */
        String postgresVersion();

        /** Disk space of the databases on this node, in bytes, at the last query. */
        long databaseBytes();

        /** Number of PostgreSQL sessions at the last query. */
        long postgresSessions();

        /** Disk space of the log's files at the last check. */
        DiskUse logDiskUse();

        /** The entries that the log held at the last check. */
        Retained logRetained();

        /** The state of snapshots. */
        SnapshotProgress snapshots();
    }
}
