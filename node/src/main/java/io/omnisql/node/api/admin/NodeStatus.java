package io.omnisql.node.api.admin;

import java.util.List;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/**
 * The state of a node as JSON. Scripts and the operator use these names, so they must not change. The order must not change either: the
 * first occurrence of a name must be the node's own.
 */
@Schema(description = "State of this node. Each index is a number of log entries, counted from the beginning.")
record NodeStatus(
        @Schema(description = "This node's id.", examples = "1")
        long node,

        String clusterId,
        @Schema(description = "Zone or region.") String location,

        @Schema(
                description =
                        "leader: decides log entries; reader: a read replica; starting: the replication protocol does not run yet.",
                enumeration = {"leader", "follower", "learner", "reader", "starting"})
        String role,

        @Schema(description = "Id of the leader that this node follows, or null if it knows none.", nullable = true)
        @Nullable
        Long leader,

        @Schema(
                description = "Phase of the round.",
                enumeration = {"none", "prepare", "accept", "recover"})
        String phase,

        @Schema(description = "Number of stored log entries.")
        long acceptedIndex,

        @Schema(description = "Number of log entries that this node knows as decided.")
        long decidedIndex,

        @Schema(description = "Number of log entries whose WAL this node's PostgreSQL has applied.")
        long appliedIndex,

        @Schema(description = "Length of the log that this node adopted as leader.")
        long roundStartIndex,

        @Schema(description = "Whether the node is connected to a quorum that agrees on a leader.")
        boolean happy,

        @Schema(description = "Highest ballot that this node has promised.") @Nullable
        BallotStatus ballot,

        @Nullable ConfigurationStatus configuration,
        List<PeerStatus> peers,
        PostgresStatus postgres,
        LogStatus log,
        SnapshotStatus snapshot,
        WaitingStatus waiting,
        VersionStatus versions,
        long uptimeSeconds,
        ReplicationStatus replication,

        @Schema(description = "Conditions that need a person, although the node serves.")
        List<WarningStatus> warnings,

        GatewayStatus gateways,
        ElectionStatus elections) {

    /** How stable the leadership is. */
    @Schema(name = "Elections")
    record ElectionStatus(
            @Schema(description = "The election timeout in force: from one to ten times the configured one.")
            long timeoutMillis,

            @Schema(description = "Elections and handovers that this node has seen in the last ten minutes.")
            int recent,

            @Schema(description = "Whether this node lacks processor time.")
            boolean overloaded) {}

    /** The gateways of the cluster, as one member sees them. */
    @Schema(name = "Gateways")
    record GatewayStatus(
            int connected,

            @Schema(description = "The SQL clients of all of them.")
            int clients) {}

    /** A condition that needs a person. */
    @Schema(name = "Warning")
    record WarningStatus(
            @Schema(description = "The label of the metric omnisql_warnings.")
            String kind,

            @Schema(description = "What is wrong and what to do.")
            String message) {}

    /** The node's PostgreSQL and the decided WAL. */
    @Schema(
            name = "Replication",
            description = "This node's PostgreSQL and the decided WAL. Positions are LSNs, in bytes.")
    record ReplicationStatus(
            @Schema(
                    description =
                            "What PostgreSQL does; rejoining: its data are being rewound or replaced by a snapshot.",
                    enumeration = {"starting", "standby", "promoting", "primary", "rejoining"})
            String activity,

            @Schema(description = "Whether this node's data allow it to run the primary.")
            boolean canLead,

            @Schema(description = "Why this node cannot do its job, or null if it can.", nullable = true) @Nullable
            String problem,

            @Schema(description = "The last timeline of the decided WAL; 0 in a new cluster.")
            int timeline,

            @Schema(description = "The end of the decided WAL.")
            long decidedPosition,

            @Schema(description = "The position up to which this node's PostgreSQL has applied the decided WAL.")
            long appliedPosition) {}

    /** A ballot. */
    @Schema(name = "Ballot")
    record BallotStatus(long configurationId, long number, int priority, long node) {}

    /** Members and quorums. */
    @Schema(name = "Configuration")
    record ConfigurationStatus(long id, List<Long> members, int prepareQuorum, int acceptQuorum) {}

    /** Another member. */
    @Schema(name = "Peer")
    record PeerStatus(
            long node,

            @Schema(description = "Whether the peer answered the last heartbeat.")
            boolean connected,

            @Schema(description = "Number of entries that it has stored. Only known to the leader.", nullable = true)
            @Nullable
            Long acceptedIndex,

            @Schema(description = "Number of entries that it lacks. Only known to the leader.", nullable = true)
            @Nullable
            Long lag) {}

    /** The node's own PostgreSQL. */
    @Schema(name = "Postgres")
    record PostgresStatus(
            boolean ready,

            @Schema(
                    description =
                            "Whether decided WAL reaches PostgreSQL; retrying: see replication.problem; stopped: the node is rejoining.",
                    enumeration = {"starting", "running", "retrying", "stopped"})
            String applier,

            @Schema(description = "Number of applied entries whose effect survives a power failure.")
            long durableAppliedIndex,

            boolean sqlPortOpen,
            int sqlConnections,

            @Schema(description = "Backends that those clients have, at the primary and at this node's standby.")
            int backends,

            @Schema(description = "Their requests and logins that wait for a backend.")
            int waitingForBackend) {}

    /** The log on this node's disk. */
    @Schema(name = "Log")
    record LogStatus(
            @Schema(description = "Number of entries that were removed from the beginning of the log.")
            long compactedIndex,

            @Schema(description = "Approximate size of the remaining entries.")
            long retainedBytes,

            @Schema(description = "Size of the log's files on the disk.")
            long diskBytes) {}

    /** The snapshots that this node takes, serves and fetches. */
    @Schema(name = "Snapshot")
    record SnapshotStatus(
            @Schema(description = "Whether this node is taking a snapshot.")
            boolean taking,

            @Schema(description = "Bytes taken so far of the snapshot for peers.")
            long servedBytes,

            @Schema(description = "Whether this node waits for a snapshot of another node.")
            boolean fetching,

            @Schema(description = "Bytes received so far.") long fetchedBytes) {}

    /** Requests and protocol inputs that wait in this node. */
    @Schema(name = "Waiting")
    record WaitingStatus(
            @Schema(description = "Writes of this node's clients that wait for their result.")
            int writes,

            @Schema(description = "Reads that wait.") int reads,

            @Schema(description = "Protocol inputs that wait for the next step.")
            int inputs,

            @Schema(description = "Protocol inputs refused since the start because the queue was full.")
            long inputsRefused) {}

    /** Software versions on this node. */
    @Schema(name = "Versions")
    record VersionStatus(String omnisql, String java, String postgresql) {}
}
