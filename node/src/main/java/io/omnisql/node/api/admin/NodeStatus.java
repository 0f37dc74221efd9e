package io.omnisql.node.api.admin;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a node as JSON; docs/openapi.yaml describes the fields. Scripts and the operator use these names, so they must not change. The order must not change either: the
 * first occurrence of a name must be the node's own.
 */
record NodeStatus(
        long node,
        String clusterId,
        String location,
        String role,
        @Nullable Long leader,
        String phase,
        long acceptedIndex,
        long decidedIndex,
        long appliedIndex,
        long roundStartIndex,
        boolean happy,
        @Nullable BallotStatus ballot,
        @Nullable ConfigurationStatus configuration,
        List<PeerStatus> peers,
        PostgresStatus postgres,
        LogStatus log,
        SnapshotStatus snapshot,
        WaitingStatus waiting,
        VersionStatus versions,
        long uptimeSeconds,
        ReplicationStatus replication,
        List<WarningStatus> warnings,
        GatewayStatus gateways,
        ElectionStatus elections) {

    /** How stable the leadership is. */
    record ElectionStatus(long timeoutMillis, int recent, boolean overloaded) {}

    /** The gateways of the cluster, as one member sees them. */
    record GatewayStatus(int connected, int clients) {}

    /** A condition that needs a person. */
    record WarningStatus(String kind, String message) {}

    /** The node's PostgreSQL and the decided WAL. */
    record ReplicationStatus(
            String activity,
            boolean canLead,
            @Nullable String problem,
            int timeline,
            long decidedPosition,
            long appliedPosition) {}

    /** A ballot. */
    record BallotStatus(long configurationId, long number, int priority, long node) {}

    /** Members and quorums. */
    record ConfigurationStatus(long id, List<Long> members, int prepareQuorum, int acceptQuorum) {}

    /** Another member. */
    record PeerStatus(
            long node,
            boolean connected,
            @Nullable Long acceptedIndex,
            @Nullable Long lag) {}

    /** The node's own PostgreSQL. */
    record PostgresStatus(
            boolean ready,
            String applier,
            long durableAppliedIndex,
            boolean sqlPortOpen,
            int sqlConnections,
            int backends,
            int waitingForBackend) {}

    /** The log on this node's disk. */
    record LogStatus(long compactedIndex, long retainedBytes, long diskBytes) {}

    /** The snapshots that this node takes, serves and fetches. */
    record SnapshotStatus(boolean taking, long servedBytes, boolean fetching, long fetchedBytes) {}

    /** Requests and protocol inputs that wait in this node. */
    record WaitingStatus(int writes, int reads, int inputs, long inputsRefused) {}

    /** Software versions on this node. */
    record VersionStatus(String omnisql, String java, String postgresql) {}
}
