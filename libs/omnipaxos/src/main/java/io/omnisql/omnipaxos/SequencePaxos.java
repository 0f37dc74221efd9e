package io.omnisql.omnipaxos;

import io.omnisql.omnipaxos.Output.ReadOutcome;
import io.omnisql.omnipaxos.Status.Phase;
import io.omnisql.omnipaxos.Status.Role;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Sequence Paxos, which replicates the log. Owns role and phase, and discards all state of a ballot when the ballot ends. */
final class SequencePaxos {
    private final Shared shared;
    private final Follower follower;
    private final ReadRequests readRequests;
    private @Nullable Leader leader;
    private long period;

    SequencePaxos(Shared shared) {
        this.shared = shared;
        this.follower = new Follower(shared);
        this.readRequests = new ReadRequests(shared.settings().proposalsInFlightMax(), shared.outbox());
        follower.resend(); // After a crash: ask all peers for the current round.
    }

    Role role() {
        return leader == null ? Role.FOLLOWER : Role.LEADER;
    }

    Phase phase() {
        if (leader == null) {
            return follower.phase();
        }
        return leader.isAccepting() ? Phase.ACCEPT : Phase.PREPARE;
    }

    @Nullable
    Leader leader() {
        return leader;
    }

    /**
     * The member that leads, as far as this node knows, or -1. After a restart this node does not count as the leader of its
     * own former round.
     */
    int leaderMember() {
        int member = shared.members().leaderOf(acceptor().promise());
        return member == shared.members().self() && leader == null ? -1 : member;
    }

    /**
     * Ballot leader election selected this node as the leader. It repeats this at every timeout, so a ballot that is not new
     * has no effect.
     */
    void onLeader(Ballot ballot) {
        if (ballot.compareTo(acceptor().promise()) <= 0) {
            return;
        }
        follow(ballot);
        follower.reset();
        leader = new Leader(shared, ballot);
        leader.start();
    }

    void onPrepare(int from, Message.Prepare prepare) {
        int order = prepare.ballot().compareTo(acceptor().promise());
        boolean isOfItsLeader = shared.members().leaderOf(prepare.ballot()) == from;
        if (order < 0 || !isOfItsLeader) {
            return; // An outdated candidate learns of the new leader through ballot leader election.
        }
        if (order > 0) {
            follow(prepare.ballot());
        }
        follower.onPrepare(prepare);
    }

    void onPrepareRequest(int from, Message.PrepareRequest request) {
        if (leader != null) {
            leader.onPrepareRequest(from, request);
        }
    }

    void onPromise(int from, Message.Promise promise) {
        if (leader != null) {
            leader.onPromise(from, promise);
        }
    }

    void onAccepted(int from, Message.Accepted accepted) {
        if (leader != null) {
            leader.onAccepted(from, accepted);
        }
    }

    void onNotAccepted(int from, Message.NotAccepted refusal) {
        if (leader != null) {
            leader.onNotAccepted(from, refusal);
        }
    }

    void onDecidedEntries(int from, Message.DecidedEntries entries) {
        if (leader != null) {
            leader.onDecidedEntries(from, entries);
        } else {
            follower.onDecidedEntries(entries);
        }
    }

    /**
     * A peer has deleted entries that this node lacks. A leader must have the whole log, so a candidate without these
     * entries gives way.
     *
     * @return whether this node was a candidate and gave way
     */
    boolean onSnapshotRequired(int from, long minimumIndex) {
        if (phase() != Phase.PREPARE || minimumIndex <= shared.log().decidedIndex()) {
            return false;
        }
        shared.outbox().requireSnapshot(from, minimumIndex);
        return stopLeading();
    }

    /**
     * The host installed a snapshot that covers more than was decided here.
     *
     * @return whether this node led and has stopped, because other nodes have newer entries
     */
    boolean onSnapshotInstalled(SnapshotMark mark) {
        boolean hasLed = stopLeading();
        if (mark.ballot().compareTo(acceptor().promise()) > 0) {
            follow(mark.ballot());
            follower.restartRecovery();
        }
        // This node does not know the entries that the snapshot covers, so it cannot confirm its own proposals there.
        shared.proposals().supersedeAll();
        acceptor().installSnapshot(mark);
        follower.onSnapshotInstalled();
        return hasLed;
    }

    /**
     * Handles decided entries from a node in a later configuration. The current configuration has ended, although no replica
     * of it has reported that to this node.
     *
     * @return whether this node led and has stopped
     */
    boolean onFollowedEntries(Message.FollowedEntries followed, List<Entry> entries) {
        boolean hasLed = stopLeading();
        if (followed.ballot().compareTo(acceptor().promise()) > 0) {
            follow(followed.ballot());
            follower.restartRecovery();
        }
        shared.proposals().supersedeAll();
        acceptor().installDecided(followed.from(), entries, followed.ballot());
        follower.onSnapshotInstalled();
        return hasLed;
    }

    /**
     * Requests a Prepare at the start of a configuration: its leader may have sent one before this node entered the
     * configuration.
     */
    void askForPrepare() {
        shared.outbox().sendToPeers(new Message.PrepareRequest(acceptor().promise()));
    }

    /** The current configuration ends at this node. */
    void end() {
        stopLeading();
        readRequests.failAll();
    }

    private boolean stopLeading() {
        if (leader == null) {
            return false;
        }
        leader.abandon();
        leader = null;
        shared.proposals().supersedeAll();
        follower.restartRecovery();
        return true;
    }

    Follower follower() {
        return follower;
    }

    ProposeResult propose(long proposalId, Entry entry) {
        if (shared.proposals().isFull()) {
            return new ProposeResult.Overloaded();
        }
        if (leader != null) {
            boolean isTaken = leader.propose(shared.members().self(), proposalId, entry);
            return isTaken ? new ProposeResult.Accepted() : new ProposeResult.Overloaded();
        }
        int member = leaderMember();
        if (member < 0) {
            return new ProposeResult.NoLeader();
        }
        shared.proposals().forwarded(proposalId, period);
        shared.outbox().send(member, new Message.ForwardedProposal(acceptor().promise(), proposalId, entry));
        return new ProposeResult.Accepted();
    }

    /**
     * Handles a forwarded proposal. If this node does not lead the ballot, it refuses at once and never forwards the
     * proposal again.
     */
    void onForwardedProposal(int from, Message.ForwardedProposal proposal) {
        boolean isTaken = leader != null
                && proposal.ballot().equals(acceptor().promise())
                && leader.propose(from, proposal.proposalId(), proposal.entry());
        if (!isTaken) {
            shared.outbox().send(from, new Message.ForwardOutcome(proposal.ballot(), proposal.proposalId(), -1));
        }
    }

    void onForwardOutcome(Message.ForwardOutcome outcome) {
        if (leader == null && outcome.ballot().equals(acceptor().promise())) {
            shared.proposals().answered(outcome, shared.log().decidedIndex());
        }
    }

    void requestReadIndex(long readId) {
        int member = leaderMember();
        if (leader != null) {
            leader.reads().request(shared.members().self(), readId, period);
        } else if (member < 0 || readRequests.isFull()) {
            shared.outbox().report(new ReadOutcome.Failed(readId));
        } else {
            readRequests.asked(readId, period);
            shared.outbox().send(member, new Message.ReadIndexRequest(acceptor().promise(), readId));
        }
    }

    void onReadIndexRequest(int from, Message.ReadIndexRequest request) {
        if (leader != null && request.ballot().equals(acceptor().promise())) {
            leader.reads().request(from, request.readId(), period);
        } else {
            shared.outbox().send(from, new Message.ReadIndexReply(request.ballot(), request.readId(), -1));
        }
    }

    void onReadIndexReply(Message.ReadIndexReply reply) {
        if (reply.ballot().equals(acceptor().promise())) {
            readRequests.answered(reply);
        }
    }

    /**
     * The answer does not have to wait for the disk. It only states that no higher promise was durable when the question
     * arrived, and the promise in memory is never lower than the one on disk.
     */
    void onConfirmRound(int from, Message.ConfirmRound question) {
        int order = question.ballot().compareTo(acceptor().promise());
        if (order == 0) {
            shared.outbox().send(from, new Message.RoundConfirmed(question.ballot(), question.confirmation()));
        } else if (order < 0) {
            shared.outbox().send(from, new Message.NotAccepted(acceptor().promise()));
        }
    }

    void onRoundConfirmed(int from, Message.RoundConfirmed answer) {
        if (leader != null && answer.ballot().equals(acceptor().promise())) {
            leader.reads().confirmed(from, answer.confirmation());
        }
    }

    /** Messages to or from the peer may be lost. */
    void reconnected(int peer) {
        if (leader == null && peer == leaderMember()) {
            shared.proposals().supersedeUnanswered();
            readRequests.failAll();
            follower.recover(peer);
        }
    }

    void onPersisted() {
        if (leader != null) {
            leader.onPersisted();
        }
    }

    /** Repeats messages that may be lost, and gives up requests that have waited too long. */
    void resend() {
        period++;
        shared.proposals().expire(period);
        readRequests.expire(period);
        if (leader != null) {
            leader.resend(period);
        } else {
            follower.resend();
        }
        acceptor().writeDecidedIndex();
    }

    boolean hasUnsent() {
        return follower.hasUnsent() || (leader != null && leader.hasUnsent());
    }

    void flush() {
        follower.flush();
        if (leader != null) {
            leader.flush();
        }
    }

    private void follow(Ballot ballot) {
        if (leader != null) {
            leader.abandon();
            leader = null;
        }
        acceptor().promise(ballot);
        shared.proposals().supersedeAll();
        readRequests.failAll();
    }

    private Acceptor acceptor() {
        return shared.acceptor();
    }
}
