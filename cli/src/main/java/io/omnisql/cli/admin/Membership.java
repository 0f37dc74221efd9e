package io.omnisql.cli.admin;

import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a node knows about itself and its cluster. Uid, member id and configuration are null until it belongs to a cluster.
 *
 * @param state Joining, Learner, Reading, Voting or Retired
 * @param address host:port at which peers reach the node
 */
public record Membership(
        @Nullable String clusterUid,
        @Nullable Long memberId,
        String incarnation,
        String state,
        String address,
        @Nullable Configuration configuration,
        @Nullable Long leader,
        long acceptedIndex,
        long decidedIndex,
        long appliedIndex,
        boolean caughtUp,
        long lagEntries,
        String version) {

    /** A voting member, identified by its id and the incarnation of its data folder. */
    public record Member(long memberId, String incarnation, String address, int priority) {}

    /** The members and quorum sizes that are in force. */
    public record Configuration(long id, long nextMemberId, List<Member> members, int prepareQuorum, int acceptQuorum) {
        /** Whether a member has this id. */
        public boolean has(long memberId) {
            return members.stream().anyMatch(member -> member.memberId() == memberId);
        }
    }

    /** Whether the node is a voting member. */
    public boolean votes() {
        return state.equals("Voting");
    }

    /** Whether the node is a read replica. */
    public boolean reads() {
        return state.equals("Reading");
    }

    /** Whether the node considers itself the leader. */
    public boolean leads() {
        return leader != null && leader.equals(memberId);
    }

    /** The configuration. Fails if the node belongs to no cluster. */
    public Configuration currentConfiguration() {
        if (configuration == null) {
            throw new Failure(ExitCode.FAILED, "The node at " + address + " belongs to no cluster yet");
        }
        return configuration;
    }
}
