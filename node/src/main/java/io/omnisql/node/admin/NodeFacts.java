package io.omnisql.node.admin;

import io.omnisql.node.gateway.DivergenceMonitor;
import io.omnisql.node.gateway.Gateway;
import io.omnisql.node.gateway.PendingWrites;
import io.omnisql.node.gateway.ReplicaAccess;
import io.omnisql.node.gateway.ResultDigests;
import io.omnisql.node.replica.LogActivity;
import io.omnisql.node.replica.LogActivity.DiskUse;
import io.omnisql.node.replica.LogActivity.Retained;
import io.omnisql.node.replica.PeerTraffic;
import io.omnisql.omnipaxos.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The sources of a node's status, health and metrics.
 *
 * @param location zone or region of the node
 * @param clusterId name of its cluster
 * @param peers returns the other members, which may change
 * @param log disk activity of the log
 * @param traffic messages exchanged with the peers
 * @param outside state of PostgreSQL, the applier, snapshots and the SQL port
 */
public record NodeFacts(
        NodeId node,
        String location,
        String clusterId,
        Supplier<List<NodeId>> peers,
        ReplicaAccess replica,
        Gateway gateway,
        PendingWrites pendingWrites,
        DivergenceMonitor divergence,
        ResultDigests digests,
        LogActivity log,
        PeerTraffic traffic,
        Outside outside) {

    /** The state of the applier. */
    public enum ApplierState {
        STARTING,
        RUNNING,
        /** The applier retries because PostgreSQL fails; the node's log names the cause. */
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

    /** A command that takes long: its slot, and for how many seconds it has been executing. */
    public record Slow(long slot, long seconds) {}

    /**
     * The state of PostgreSQL, the applier, snapshots and the SQL port. Called often and on any thread, so each method must return at
     * once.
     */
    public interface Outside {
        /** Whether this node is a read replica. */
        boolean isReader();

        /**
         * For a read replica, whether it had caught up when members last reported their progress; for a voter, whether it has caught up.
         */
        boolean hasCaughtUp();

        /** Number of decided entries that this node has not executed, as far as it knows or members have reported. */
        long lagEntries();

        /** Whether PostgreSQL accepts sessions and has answered a query recently. */
        boolean isPostgresReady();

        /** The version that PostgreSQL reports, or "unknown" before the first query. */
        String postgresVersion();

        /** Whether SQL clients are accepted. */
        boolean isSqlPortOpen();

        /** The state of the applier. */
        ApplierState applierState();

        /** Number of applied entries whose effect survives a power failure. */
        long durableAppliedIndex();

        /** The command that has been executing for long, if any. */
        Optional<Slow> slowCommand();

        /** Disk space of the replicated database on this node, in bytes, at the last query. */
        long databaseBytes();

        /** Number of PostgreSQL sessions at the last query. */
        long postgresSessions();

        /** Disk space of the log's files at the last check. */
        DiskUse logDiskUse();

        /** The entries that the log held at the last check. */
        Retained logRetained();

        /** The state of snapshots. */
        SnapshotProgress snapshots();

        /** The last slot at which the tables were equal to those of a majority; 0 if there was none since the start. */
        long tablesConfirmedSlot();

        /** Whether the data from before a repair are still on disk. */
        boolean hasKeptDivergedData();

        /** Number of connected SQL clients. */
        int sqlConnections();
    }
}
