package io.omnisql.node.cluster.membership;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.omnisql.admin.ClusterMembership;
import java.io.IOException;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A request that a node sends to another node before they are peers. Nodes of other versions read it, too: the names in JSON must not
 * change.
 *
 * @param clusterUid the cluster that the request is about
 * @param memberId of the sender; 0 if it has none yet
 * @param incarnation of the sender's data folder
 * @param firstConfiguration configuration 1, which the node that created it sends to the other initial members; null in a mere request
 */
public record DiscoveryMessage(
        UUID clusterUid,
        long memberId,
        UUID incarnation,
        @JsonProperty("found") @Nullable ClusterMembership firstConfiguration) {

    /**
     * The answer to a discovery request.
     *
     * @param clusterUid the cluster to which the node belongs or will belong
     * @param memberId its id there
     * @param incarnation of its data folder
     * @param address host:port at which peers reach it
     * @param firstConfiguration configuration 1 if the node is one of the initial members; otherwise null
     * @param configuration the latest one that the node knows; null while it belongs to no cluster
     * @param learning how it follows the log; null while it belongs to no cluster
     * @param restores whether it expects its future cluster to begin with a backup. Earlier releases refuse the field, so it is left
     *     out unless it is true
     */
    public record Answer(
            UUID clusterUid,
            long memberId,
            UUID incarnation,
            String address,
            @JsonProperty("founding") @Nullable ClusterMembership firstConfiguration,
            @Nullable ClusterMembership configuration,
            @Nullable Learning learning,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean restores) {
        /** The answer of a node that expects no restore. */
        public Answer(
                UUID clusterUid,
                long memberId,
                UUID incarnation,
                String address,
                @Nullable ClusterMembership firstConfiguration,
                @Nullable ClusterMembership configuration,
                @Nullable Learning learning) {
            this(clusterUid, memberId, incarnation, address, firstConfiguration, configuration, learning, false);
        }
    }

    /** The progress of a node that may become a voting member. The fields mean the same as in {@link MembershipView}. */
    public record Learning(boolean isLearner, boolean caughtUp, long lagEntries, long acceptedIndex) {}

    /** Sends discovery requests to nodes that are not peers yet. Blocks for a limited time. */
    @FunctionalInterface
    public interface Asking {
        /** Returns the answer of the node at {@code address}. Both messages are JSON. */
        byte[] ask(String address, byte[] request) throws IOException;
    }

    /** Sends this request to the node at {@code address}. */
    public Answer ask(String address, Asking asking) throws IOException {
        return Json.read(asking.ask(address, Json.write(this)), Answer.class);
    }
}
