package io.omnisql.operator.plan.model;

import org.jspecify.annotations.Nullable;

/**
 * The state that a node reports about itself.
 *
 * @param clusterUid the cluster to which it belongs, if any
 * @param memberId its ID, if it has one
 * @param incarnation ID of its data directory: an emptied disk gets a new one
 * @param configuration the newest configuration that it knows
 * @param leader ID of the member that it regards as the leader
 * @param acceptedIndex it has accepted the log entries below this index
 * @param decidedIndex it knows that the log entries below this index are decided
 * @param appliedIndex it has applied the log entries below this index
 * @param caughtUp it has a usable PostgreSQL that has replayed the decided entries; false during a rewind or the fetch of a snapshot
 * @param bootstrapped its cluster is bootstrapped
 * @param configurationConfirmed it leads, and no later configuration can have been accepted
 * @param draining it ends its client sessions and refuses new ones
 */
public record MemberAnswer(
        @Nullable String clusterUid,
        @Nullable Long memberId,
        String incarnation,
        State state,
        String address,
        @Nullable Configuration configuration,
        @Nullable Long leader,
        long acceptedIndex,
        long decidedIndex,
        long appliedIndex,
        boolean caughtUp,
        boolean bootstrapped,
        boolean configurationConfirmed,
        String version,
        boolean draining) {
    /** ID of the newest configuration that it knows; 0 if it knows none. */
    long configurationId() {
        return configuration == null ? 0 : configuration.id();
    }

    /** Membership state of a node. */
    public enum State {
        /** Its disk is empty. */
        JOINING,
        /** It follows the log without a vote. */
        LEARNER,
        /** It votes. */
        VOTING,
        /** It was a member, but the newest configuration does not contain it. */
        RETIRED
    }
}
