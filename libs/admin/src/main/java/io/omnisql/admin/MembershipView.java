package io.omnisql.admin;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The membership state of a node. The admin API returns it as JSON, so the names must not change.
 *
 * @param clusterUid null until it belongs to a cluster
 * @param memberId null until it belongs to a cluster
 * @param incarnation of its data folder
 * @param address host:port at which peers reach it
 * @param configuration in force here; null until it belongs to a cluster
 * @param leader id of the leader; null if unknown
 * @param caughtUp whether the node has executed nearly all entries that it or a member knows to be decided, and keeps up
 * @param lagEntries number of these entries that it has not executed
 * @param draining whether it ends client sessions and refuses new ones
 * @param bootstrapped whether its cluster exists
 * @param configurationConfirmed whether the node leads and no later configuration can have been accepted
 */
public record MembershipView(
        @Nullable UUID clusterUid,
        @Nullable Long memberId,
        UUID incarnation,
        State state,
        String address,
        @Nullable ClusterMembership configuration,
        @Nullable Long leader,
        long acceptedIndex,
        long decidedIndex,
        long appliedIndex,
        long trimmedIndex,
        boolean caughtUp,
        long lagEntries,
        boolean draining,
        boolean bootstrapped,
        boolean configurationConfirmed,
        String version) {
    /** Whether the node is a voting member. */
    public boolean votes() {
        return state == State.Voting;
    }

    /** Whether the node is a read replica. */
    public boolean reads() {
        return state == State.Reading;
    }

    /** Whether the node considers itself the leader. */
    public boolean leads() {
        return leader != null && leader.equals(memberId);
    }

    /** The role of a node. */
    public enum State {
        /** The node has an empty folder and belongs to no cluster. */
        Joining,
        /** The node follows the decided log and does not vote. */
        Learner,
        /** The node is a read replica: it follows the decided log and never votes. */
        Reading,
        /** The node is a voting member. */
        Voting,
        /** The node was a member, or its id was skipped. It never votes again under this identity. */
        Retired
    }
}
