package io.omnisql.omnipaxos;

import io.omnisql.omnipaxos.Message.HeartbeatReply;
import io.omnisql.omnipaxos.Message.HeartbeatRequest;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Elects as leader a replica that is connected to a quorum, regardless of the length of its log. The election serves
 * liveness only: Sequence Paxos is safe with any choice. All state of this class is volatile.
 *
 * <p>A node follows the highest ballot that it receives from the owner of the ballot. It counts the ballots that other nodes
 * follow, but it never adopts them. Otherwise two nodes that are not connected to each other could depose each other
 * forever.
 */
final class BallotLeaderElection {
    private static final int ROUND_BITS = 32;
    private static final int TIMEOUTS_GIVEN_WAY = 5;

    private final Members members;
    private final Quorum quorum;
    private final long configurationId;
    private final Outbox outbox;
    private final ElectionTimeout timeout;
    private final boolean[] isLinkDown;
    private final @Nullable HeartbeatReply[] replies;
    private final @Nullable HeartbeatRequest[] lastRequests;
    private @Nullable HeartbeatReply[] lastReplies;
    private int priority;
    private Ballot own;
    private Ballot leader;
    private boolean happy = true;
    private long round;
    private int timeoutsToGiveWay;
    private boolean isCandidate = true;
    private int unhappyTimeouts;
    private Watch watch;

    /** What this node knows of the leader of a ballot, and for how many rounds in a row it has had no proof that the leader works. */
    private record Watch(Ballot ballot, Contact contact, int missedRounds) {}

    private enum Contact {
        /** The leader is from before this node's start, or the link to it has broken since its last proof. */
        NONE,
        ELECTED,
        PROVEN
    }

    BallotLeaderElection(
            Members members,
            Configuration configuration,
            int priority,
            Ballot promise,
            Outbox outbox,
            ElectionTimeout timeout) {
        this.members = members;
        this.quorum = configuration.quorum();
        this.configurationId = configuration.id();
        this.outbox = outbox;
        this.timeout = timeout;
        this.isLinkDown = new boolean[members.count()];
        this.priority = priority;
        this.replies = new HeartbeatReply[members.count()];
        this.lastReplies = replies.clone();
        this.lastRequests = new HeartbeatRequest[members.count()];
        // After a restart this node's own ballot has number 0, so the other nodes see that their leader is gone.
        this.own = ballot(promise.isNone() ? 1 : 0);
        this.leader = promise.isNone() ? own : promise;
        this.watch = new Watch(leader, Contact.NONE, 0);
        // Replies to heartbeat rounds from before the restart must not count. The promise usually rises between two
        // restarts, so the round numbers start from it.
        this.round = promise.number() << ROUND_BITS;
        newRound();
    }

    boolean isHappy() {
        return happy;
    }

    /** Whether the member answered in the last complete round. */
    boolean isConnected(int member) {
        return lastReplies[member] != null;
    }

    /** Applies from the next ballot of this node on. The priority influences an election but never causes one. */
    void setPriority(int priority) {
        this.priority = priority;
    }

    void setCandidate(boolean isCandidate) {
        this.isCandidate = isCandidate;
    }

    /** Creates a ballot of this node that is higher than every ballot it knows. */
    Ballot takeOver(Ballot promise) {
        own = ballot(Math.max(leader.number(), promise.number()) + 1);
        leader = own;
        happy = true;
        return own;
    }

    /**
     * This node led, or tried to lead, and cannot. Its own ballot gets number 0, so the other nodes see that their leader is
     * gone. They have precedence for a few election timeouts only, because this node may be the only one that is connected
     * to a quorum.
     */
    void giveWay() {
        own = ballot(0);
        timeoutsToGiveWay = TIMEOUTS_GIVEN_WAY;
    }

    /**
     * A member's first request shows that it has entered the configuration. It has ignored an earlier request of this node, so that one
     * is repeated. Otherwise a leader that stays would seem to have lost its quorum.
     */
    void onRequest(int from, HeartbeatRequest request) {
        if (lastRequests[from] == null && replies[from] == null) {
            outbox.send(from, new HeartbeatRequest(configurationId, round));
        }
        lastRequests[from] = request;
        reply(from);
    }

    /** Answers the member's last request. A repeated reply replaces the earlier one. */
    private void reply(int member) {
        HeartbeatRequest request = lastRequests[member];
        if (request != null) {
            outbox.send(member, new HeartbeatReply(request.round(), own, leader, happy));
        }
    }

    /** Repeats the heartbeats that were lost without the link. Otherwise the nodes of a new cluster would all elect themselves. */
    void onLinkUp(int member) {
        isLinkDown[member] = false;
        outbox.send(member, new HeartbeatRequest(configurationId, round));
        reply(member);
    }

    /**
     * If the member is the leader, this node is unhappy at once and corrects its replies. When the leader's process ends, all nodes do
     * so, and the next election timeout elects a successor. A single broken link deposes no leader, because other nodes stay happy.
     *
     * @return whether the member is the leader
     */
    boolean onLinkDown(int member) {
        isLinkDown[member] = true;
        if (members.leaderOf(leader) != member) {
            return false;
        }
        replies[member] = null;
        happy = false;
        watch = new Watch(leader, Contact.NONE, 0);
        for (int peer = 0; peer < members.count(); peer++) {
            reply(peer);
        }
        return true;
    }

    /** Counts one reply per member, even if the reply arrives several times. */
    void onReply(int from, HeartbeatReply reply) {
        if (reply.round() == round) {
            replies[from] = reply;
        }
    }

    /**
     * Evaluates the current heartbeat round and starts the next one.
     *
     * @param isAccepting whether this node leads in the accept phase
     * @param promise the ballot that Sequence Paxos follows; it may be higher than the ballots known here
     * @return this node's ballot if this node is to lead, else null
     */
    @Nullable
    Ballot onElectionTimeout(boolean isAccepting, Ballot promise) {
        followHighest();
        happy = countRound(isLeaderProven(isAccepting), promise);
        timeoutsToGiveWay = Math.max(0, timeoutsToGiveWay - 1);
        unhappyTimeouts = happy ? 0 : Math.min(unhappyTimeouts + 1, TIMEOUTS_GIVEN_WAY);
        boolean stands = timeoutsToGiveWay == 0 && (isCandidate || unhappyTimeouts == TIMEOUTS_GIVEN_WAY);
        // The replies of this round can be older than the promise, so they prove nothing about its leader.
        boolean hasNewLeader = promise.compareTo(leader) > 0;
        if (!happy && !hasNewLeader && stands && isConnectedToPrepareQuorum() && isNoPeerHappy()) {
            own = ballot(leader.number() + 1);
            leader = own;
            happy = true;
        }
        handleStrandedPeers();
        newRound();
        if (promise.compareTo(leader) > 0) {
            leader = promise;
            happy = true;
            own = members.leaderOf(promise) == members.self() ? promise : own;
        }
        return leader.equals(own) ? own : null;
    }

    /** Uses only the peers' own ballots, not the ballots that they follow. */
    private void followHighest() {
        for (HeartbeatReply reply : replies) {
            if (reply != null && reply.ballot().compareTo(leader) > 0) {
                leader = reply.ballot();
            }
        }
    }

    /** Returns whether this node keeps its leader. Waiting can only prevent an election: a candidate needs the replies of this round. */
    private boolean countRound(boolean isProven, Ballot promise) {
        timeout.onRoundEnded();
        Watch before = watch.ballot.equals(leader) ? watch : new Watch(leader, Contact.ELECTED, 0);
        if (isProven) {
            timeout.onProven(before.contact == Contact.PROVEN ? before.missedRounds : 0);
            watch = new Watch(leader, Contact.PROVEN, 0);
            return true;
        }
        watch = new Watch(leader, before.contact, Math.min(before.missedRounds + 1, ElectionTimeout.ROUNDS_MAX));
        if (!happy || watch.contact == Contact.NONE || isLeaderGone()) {
            return false;
        }
        boolean hasExpired = watch.missedRounds >= timeout.rounds();
        if (hasExpired && leader.equals(promise) && !leader.equals(own)) {
            timeout.onExpired();
        }
        return !hasExpired;
    }

    /** Whether more than silence speaks against the leader: its link is broken, or it has given up its ballot or its quorum. */
    private boolean isLeaderGone() {
        int member = members.leaderOf(leader);
        if (member < 0 || member == members.self()) {
            return !leader.equals(own);
        }
        HeartbeatReply reply = replies[member];
        return isLinkDown[member] || (reply != null && !(reply.ballot().equals(leader) && reply.happy()));
    }

    private boolean isLeaderProven(boolean isAccepting) {
        if (!leader.equals(own)) {
            return isConnectedToHappyLeader();
        }
        int supporters = 1;
        for (HeartbeatReply reply : replies) {
            if (reply != null && reply.leader().compareTo(own) <= 0) {
                supporters++;
            }
        }
        int needed = isAccepting ? quorum.accept() : quorum.prepare();
        return supporters >= needed || happyPeerFollowsHigherBallot();
    }

    private boolean isConnectedToHappyLeader() {
        for (HeartbeatReply reply : replies) {
            if (reply != null && reply.ballot().equals(leader) && reply.happy()) {
                return true;
            }
        }
        return false;
    }

    /** Whether a peer has a working leader with a higher ballot. Then this node does not need a quorum of its own. */
    private boolean happyPeerFollowsHigherBallot() {
        for (HeartbeatReply reply : replies) {
            if (reply != null && reply.happy() && reply.leader().compareTo(own) > 0) {
                return true;
            }
        }
        return false;
    }

    private boolean isNoPeerHappy() {
        for (HeartbeatReply reply : replies) {
            if (reply != null && reply.happy()) {
                return false;
            }
        }
        return true;
    }

    private boolean isConnectedToPrepareQuorum() {
        int connected = 1;
        for (HeartbeatReply reply : replies) {
            connected += reply != null ? 1 : 0;
        }
        return connected >= quorum.prepare();
    }

    /**
     * A peer may have promised a ballot above this leader's ballot, while the Prepare messages of that ballot were lost. The
     * peer would refuse every message of this leader, and no node would raise its ballot. So this leader raises its own
     * ballot. Only unhappy peers count, so a working leader is never deposed.
     */
    private void handleStrandedPeers() {
        if (!leader.equals(own) || !happy || happyPeerFollowsHigherBallot() || !isConnectedToPrepareQuorum()) {
            return;
        }
        long stranded = -1;
        for (HeartbeatReply reply : replies) {
            if (reply != null && !reply.happy() && reply.leader().compareTo(own) > 0) {
                stranded = Math.max(stranded, reply.leader().number());
            }
        }
        if (stranded >= 0) {
            own = ballot(stranded + 1);
            leader = own;
        }
    }

    private void newRound() {
        lastReplies = replies.clone();
        Arrays.fill(replies, null);
        round++;
        outbox.sendToPeers(new HeartbeatRequest(configurationId, round));
    }

    private Ballot ballot(long number) {
        return new Ballot(
                configurationId, number, priority, members.node(members.self()).value());
    }
}
