package io.omnisql.node.cluster.membership;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.omnisql.admin.ClusterMembership;
import io.omnisql.omnipaxos.NodeId;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The identity of a data folder in its cluster, stored there as identity.json.
 *
 * @param clusterUid null until it belongs to a cluster
 * @param memberId null until it belongs to a cluster
 * @param incarnation random id from the formatting of the folder; an emptied disk gets another one
 * @param lastConfigurationId the latest configuration that was in force here
 * @param walFormat format of the log
 * @param logBegun whether the log has its first file; if the log is missing later, the node has lost its promises
 * @param beginning how it began to belong to the cluster; null until then
 */
public record NodeIdentity(
        @Nullable UUID clusterUid,
        @Nullable Long memberId,
        UUID incarnation,
        long lastConfigurationId,
        int walFormat,
        boolean logBegun,
        @Nullable Beginning beginning) {
    /** The log carries PostgreSQL's WAL. */
    static final int WAL_FORMAT = 3;

    /** The log carries SQL text and row changes. The node migrates such a folder. */
    static final int MIGRATED_FORMAT = 2;

    /** The first configuration that a node knew, and whether it is an initial member. Stored files call that {@code founded}. */
    public record Beginning(@JsonProperty("founded") boolean initialMember, ClusterMembership configuration) {}

    /** The identity of a folder that was just formatted. */
    public static NodeIdentity fresh() {
        return new NodeIdentity(null, null, UUID.randomUUID(), 0, WAL_FORMAT, false, null);
    }

    NodeIdentity belonging(UUID cluster, long member, Beginning how) {
        return new NodeIdentity(cluster, member, incarnation, how.configuration.id(), walFormat, logBegun, how);
    }

    NodeIdentity migrated(ClusterMembership first) {
        var how = new Beginning(first.names(belonging().self().value(), incarnation), first);
        return new NodeIdentity(clusterUid, memberId, incarnation, first.id(), WAL_FORMAT, false, how);
    }

    NodeIdentity inCluster(UUID other) {
        return new NodeIdentity(other, memberId, incarnation, lastConfigurationId, walFormat, logBegun, beginning);
    }

    NodeIdentity withLogBegun() {
        return new NodeIdentity(clusterUid, memberId, incarnation, lastConfigurationId, walFormat, true, beginning);
    }

    NodeIdentity inConfiguration(long configurationId) {
        return new NodeIdentity(clusterUid, memberId, incarnation, configurationId, walFormat, logBegun, beginning);
    }

    /** Whether it belongs to a cluster. */
    @JsonIgnore
    public boolean belongs() {
        return beginning != null;
    }

    /** Returns the identity without nulls. Throws {@link IllegalStateException} if the node belongs to no cluster. */
    @JsonIgnore
    public Belonging belonging() {
        if (clusterUid == null || memberId == null || beginning == null) {
            throw new IllegalStateException("This node does not belong to a cluster yet");
        }
        return new Belonging(clusterUid, new NodeId(memberId), incarnation, beginning);
    }

    /** The identity of a node that belongs to a cluster. */
    public record Belonging(UUID clusterUid, NodeId self, UUID incarnation, Beginning beginning) {}
}
