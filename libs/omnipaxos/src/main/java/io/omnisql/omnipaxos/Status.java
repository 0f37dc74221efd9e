package io.omnisql.omnipaxos;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An immutable view of one instance.
 *
 * @param leader the leader that this node follows, or null if none is known
 * @param roundStartIndex length of the log that the leader adopted; 0 unless this node leads in the accept phase
 * @param reconfiguring whether the log ends with a stop sign that is not known to be decided
 * @param electionTimeoutTicks the timeout in force: from one to ten times the configured one
 */
public record Status(
        NodeId node,
        Configuration configuration,
        Role role,
        Phase phase,
        Ballot promise,
        Ballot acceptedRound,
        @Nullable NodeId leader,
        long acceptedIndex,
        long decidedIndex,
        long compactedIndex,
        long roundStartIndex,
        boolean happy,
        boolean reconfiguring,
        int electionTimeoutTicks,
        List<Peer> peers) {

    public Status {
        peers = List.copyOf(peers);
    }

    /** A learner does not vote; the others are replicas of the configuration. */
    public enum Role {
        LEARNER,
        FOLLOWER,
        LEADER
    }

    /** The phase of a round, as in the paper; NONE before the first round. */
    public enum Phase {
        NONE,
        PREPARE,
        ACCEPT,
        RECOVER
    }

    /**
     * The state of a peer as this node knows it.
     *
     * @param connected whether the peer answered in the last heartbeat round
     * @param acceptedIndex the index that the peer acknowledged in this node's round, or -1 if this node does not lead
     */
    public record Peer(NodeId node, boolean connected, long acceptedIndex) {}

    /** Whether this node leads and may decide entries. */
    public boolean isLeading() {
        return role == Role.LEADER && phase == Phase.ACCEPT;
    }

    /**
     * Whether no later configuration can have been accepted by a quorum: a leader in the accept phase has adopted every entry that may
     * be decided, and its log contains no stop sign.
     */
    public boolean isConfigurationConfirmed() {
        return isLeading() && !reconfiguring;
    }
}
