package io.omnisql.omnipaxos;

import io.omnisql.omnipaxos.Status.Phase;
import io.omnisql.omnipaxos.Status.Role;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The protocol instance of one node in one group. The host passes inputs to it and then executes the result of {@link #takeOutput}.
 *
 * <p>A group goes through a sequence of configurations over one log. The last entry of each configuration is a stop sign that names the
 * next one. When the stop sign is decided here, this node enters the next configuration in one atomic batch. If that configuration names
 * this node, the node is a replica and votes. Otherwise it is a learner, which only follows the decided log.
 *
 * <p>The instance has no clock and no thread. Only one thread may call it at a time, time is the number of {@link #tick}s, and equal
 * inputs give equal outputs. The host may pass any number of inputs before it takes an output; their results are combined into few
 * messages. A broken invariant is thrown as {@link InvariantViolation}; the instance must not be used after that.
 */
public final class OmniPaxos {
    private final NodeId self;
    private final Settings settings;
    private final Outbox outbox;
    private final Acceptor acceptor;
    private final Proposals proposals;
    private final DecidedLogFollower logFollower;
    private final DecidedLogFeed logFeed;
    private final ElectionTimeout electionTimeout = new ElectionTimeout();
    private @Nullable Voter voter;
    private int priority;
    private boolean isCandidate = true;
    private long returnedDecidedIndex;
    private int resendTicks;

    /**
     * Starts or restarts a node.
     *
     * <p>Outputs contain no entries below the recovered decided index. The host reads those that it has not applied yet from its log.
     *
     * @param first the state of a node with an empty disk; ignored if {@code recovered} has a configuration state
     */
    public OmniPaxos(NodeId self, ConfigurationState first, Settings settings, DurableState recovered) {
        this.self = self;
        this.settings = settings;
        this.priority = settings.priority();
        this.outbox = new Outbox();
        this.acceptor = new Acceptor(first, recovered);
        this.proposals = new Proposals(settings.proposalsInFlightMax(), outbox);
        this.logFollower = new DecidedLogFollower(self, acceptor, outbox);
        this.logFeed = new DecidedLogFeed(acceptor, outbox, settings.catchUpEntriesMax());
        this.returnedDecidedIndex = recovered.decidedIndex();
        beginConfiguration();
        enterNextConfiguration();
    }

    /** Advances the time by one tick. */
    public void tick() {
        if (voter != null) {
            voter.tick();
        }
        resendTicks++;
        if (resendTicks >= settings.resendTicks()) {
            resendTicks = 0;
            resend();
        }
        enterNextConfiguration();
    }

    /**
     * How many of the next ticks only advance the time. The host may defer them until its next call. They are less than half of a heartbeat
     * round, so that a host which was paused meanwhile has time left to receive the replies.
     */
    public int deferrableTicks() {
        int untilResend = settings.resendTicks() - resendTicks;
        int untilTimeout = voter == null ? untilResend : Math.min(untilResend, voter.ticksUntilElectionTimeout());
        return Math.min(untilTimeout, Math.ceilDiv(settings.electionTimeoutTicks(), 2)) - 1;
    }

    private void resend() {
        if (voter != null) {
            voter.resend();
        } else {
            acceptor.writeDecidedIndex();
        }
        if (voter == null || logFollower.isLeftBehind()) {
            logFollower.resend();
        }
        logFeed.resend();
    }

    /** Handles a message from another node. Ignores messages that do not belong to the current configuration. */
    public void receive(NodeId from, Message message) {
        if (from.equals(self)) {
            return;
        }
        if (message.configurationId() > configuration().id()) {
            logFollower.onLaterConfiguration(from, message.configurationId());
        }
        switch (message) {
            case Message.FollowRequest request -> logFeed.onRequest(from, request);
            case Message.FollowedEntries followed -> onFollowedEntries(from, followed);
            case Message.LaterConfiguration _ -> {} // The check above has handled it.
            case Message.SnapshotRequired required -> onSnapshotRequired(from, required);
            case Message.HeartbeatRequest _, Message.OfBallot _ -> receiveOfConfiguration(from, message);
        }
        enterNextConfiguration();
    }

    private void receiveOfConfiguration(NodeId from, Message message) {
        boolean isEarlier = message.configurationId() < configuration().id();
        if (voter != null && message.configurationId() == configuration().id()) {
            voter.receive(from, message);
        } else if (isEarlier && message instanceof Message.HeartbeatRequest) {
            outbox.send(from, new Message.LaterConfiguration(configuration().id()));
        }
    }

    private void onSnapshotRequired(NodeId from, Message.SnapshotRequired required) {
        if (required.minimumIndex() <= acceptor.log().decidedIndex()) {
            if (voter != null && required.configurationId() == configuration().id()) {
                voter.onOutdatedPrepare(from);
            }
            return;
        }
        if (voter != null && !logFollower.isLeftBehind()) {
            voter.receive(from, required);
        } else {
            logFollower.answered(from, true);
            outbox.requireSnapshot(from, required.minimumIndex());
        }
    }

    /**
     * Entries after a stop sign were decided under ballots of another configuration. This node ignores them here and requests them again.
     */
    private void onFollowedEntries(NodeId from, Message.FollowedEntries followed) {
        boolean isWanted = voter == null || logFollower.isLeftBehind();
        if (!isWanted || followed.configurationId() != configuration().id()) {
            return;
        }
        List<Entry> entries = logFollower.untilStopSign(followed.entries());
        long decidedIndex = acceptor.log().decidedIndex();
        boolean isNewer = followed.from() <= decidedIndex && decidedIndex < followed.from() + entries.size();
        logFollower.answered(from, isNewer);
        if (isNewer) {
            if (voter != null) {
                voter.onFollowedEntries(followed, entries);
            } else {
                acceptor.promiseAtLeast(followed.ballot());
                acceptor.installDecided(followed.from(), entries, followed.ballot());
            }
            leaveIfBallotIsUnknown();
            enterNextConfiguration();
        }
        if (voter == null || logFollower.isLeftBehind()) {
            logFollower.ask();
        }
    }

    /**
     * Proposes an entry, directly or through the leader. If the result is {@code Accepted}, exactly one {@code Decided} or {@code
     * Superseded} follows as soon as the outcome is certain. While no leader can be reached, the outcome may stay open. At the end of a
     * configuration all open proposals are superseded; the host can propose them again in the next one.
     *
     * @param proposalId must never be reused, not even after a restart (begin at a random number). Otherwise a late answer
     *     to the old proposal would count for the new one
     */
    public ProposeResult propose(long proposalId, Entry.Command command) {
        return voter == null
                ? new ProposeResult.NoLeader()
                : voter.sequencePaxos().propose(proposalId, command);
    }

    /**
     * Like {@link #propose}, but only if this node leads in the accept phase under this ballot. The entry is never forwarded and never
     * waits for another ballot or configuration, so the entries of one ballot are decided in their order and before those of any later one.
     */
    public ProposeResult append(Ballot ballot, long proposalId, Entry.Command command) {
        if (voter == null || !voter.isLeading() || !acceptor.promise().equals(ballot)) {
            return new ProposeResult.NoLeader();
        }
        return acceptor.log().isSealed()
                ? new ProposeResult.Outdated()
                : voter.sequencePaxos().propose(proposalId, command);
    }

    /**
     * Proposes the next configuration, in the same way as {@link #propose}. It is in force when its stop sign is decided; {@link #status}
     * shows this. Check the status before you repeat the proposal, whatever its outcome was.
     *
     * @return {@link ProposeResult.Outdated} if {@code next} does not directly follow the current configuration, or if
     *     another change is in progress
     */
    public ProposeResult reconfigure(long proposalId, Configuration next) {
        if (next.id() != configuration().id() + 1 || acceptor.log().isSealed()) {
            return new ProposeResult.Outdated();
        }
        return voter == null
                ? new ProposeResult.NoLeader()
                : voter.sequencePaxos().propose(proposalId, new Entry.StopSign(next));
    }

    /**
     * Requests the index up to which the host must apply the log before it executes a linearizable read. Exactly one {@link
     * Output.ReadOutcome} follows.
     *
     * @param readId must never be reused, not even after a restart (begin at a random number). Otherwise a late answer to
     *     the old read would allow a stale read
     */
    public void requestReadIndex(long readId) {
        if (voter == null) {
            outbox.report(new Output.ReadOutcome.Failed(readId));
        } else {
            voter.sequencePaxos().requestReadIndex(readId);
        }
    }

    /**
     * The connection to a node was established (again), or messages to or from it may be lost for another reason. A learner requests
     * entries from every node that it was ever connected to, because the replicas that it knows may be gone.
     */
    public void reconnected(NodeId peer) {
        logFollower.met(peer);
        if (voter != null) {
            voter.reconnected(peer);
        }
    }

    /** The connection that carries heartbeats to a node was opened or broke. The call is optional; it makes elections faster. */
    public void heartbeatLinkChanged(NodeId peer, boolean isUp) {
        if (voter != null) {
            voter.heartbeatLinkChanged(peer, isUp);
        }
    }

    /**
     * Deletes entries below {@code index}. The host calls this when its own durable snapshot covers them and no relevant peer needs them.
     * Entries stay if they are not decided, not durable, or not yet returned by {@link #takeOutput}.
     *
     * @return the compacted index after the call
     */
    public long trim(long index) {
        ReplicatedLog log = acceptor.log();
        log.compact(Math.min(index, Math.min(acceptor.readableIndex(), returnedDecidedIndex)));
        return log.compactedIndex();
    }

    /**
     * The mark that the host stores with a snapshot of the first {@code index} entries. Null if an earlier configuration was in force at
     * that index: the host must then take the snapshot later, after it has applied more entries.
     *
     * @throws IllegalArgumentException if {@link #takeOutput} has not returned all of these entries yet
     */
    public @Nullable SnapshotMark mark(long index) {
        if (index > returnedDecidedIndex) {
            throw new IllegalArgumentException("No mark for index " + index + ", returned: " + returnedDecidedIndex);
        }
        boolean isInForce = index >= acceptor.configurationState().since();
        return isInForce ? new SnapshotMark(index, configuration(), acceptor.promise()) : null;
    }

    /**
     * The host has durably installed the snapshot with this mark. Later outputs do not contain the entries below it. If these entries were
     * already decided here, nothing else changes; a repeated call is harmless. After a crash the host repeats the call before any other
     * input if its snapshot covers more than the recovered decided index.
     */
    public void snapshotInstalled(SnapshotMark mark) {
        if (mark.index() > acceptor.log().decidedIndex()) {
            if (mark.configuration().id() > configuration().id()) {
                endConfiguration();
                acceptor.enterBySnapshot(mark);
                beginConfiguration();
            } else if (voter != null) {
                voter.snapshotInstalled(mark);
            } else {
                acceptor.installSnapshot(mark);
            }
            leaveIfBallotIsUnknown();
        }
        returnedDecidedIndex = Math.max(returnedDecidedIndex, mark.index());
    }

    /** The batch with this token and all earlier batches are durable. */
    public void persisted(long token) {
        acceptor.persisted(token);
        if (voter != null) {
            voter.sequencePaxos().onPersisted();
        }
        enterNextConfiguration();
    }

    /** Sets the priority of this node's next ballot. The current leader stays. */
    public void setPriority(int priority) {
        this.priority = priority;
        if (voter != null) {
            voter.setPriority(priority);
        }
    }

    /**
     * Sets whether the host could do a leader's work. If not, this node leaves an election to the others for a few election timeouts.
     * It stands after that, because it may be the only node that is connected to a quorum.
     */
    public void setCandidate(boolean isCandidate) {
        this.isCandidate = isCandidate;
        if (voter != null) {
            voter.setCandidate(isCandidate);
        }
    }

    /**
     * Sets whether the host lacks processor time. If so, this node waits ten election timeouts for a silent leader, and as the leader for
     * its quorum. A broken link still counts at once.
     */
    public void setOverloaded(boolean isOverloaded) {
        electionTimeout.setOverloaded(isOverloaded);
    }

    /**
     * Makes this node a candidate at once. This deposes the current leader even if it works well. No effect if this node is the leader or
     * a learner.
     */
    public void tryBecomeLeader() {
        if (voter != null) {
            voter.tryBecomeLeader();
        }
    }

    /**
     * Asks another replica to become the leader at once, without an election timeout. Proposals in the meantime are accepted or
     * superseded. This is best effort: check {@link #status} before you repeat it.
     *
     * @param to the next leader, or null for the connected follower with the most entries on disk
     * @return false if this node does not lead, or if no suitable follower has taken over its log
     */
    public boolean transferLeadership(@Nullable NodeId to) {
        return voter != null && voter.transferLeadership(to);
    }

    /** Whether {@link #takeOutput} would return anything new. */
    public boolean hasOutput() {
        return !outbox.isEmpty()
                || acceptor.hasWrites()
                || returnedDecidedIndex < acceptor.log().decidedIndex()
                || (voter != null && voter.sequencePaxos().hasUnsent())
                || logFeed.hasUnsent();
    }

    /** Returns the work that results from all inputs since the last call. */
    public Output takeOutput() {
        if (voter != null) {
            voter.sequencePaxos().flush();
        }
        logFeed.flush();
        long token = 0;
        List<LogWrite> writes = List.of();
        if (acceptor.hasWrites() || outbox.waitsForDisk()) {
            writes = acceptor.takeWrites();
            token = acceptor.nextToken();
        }
        ReplicatedLog log = acceptor.log();
        long decidedFrom = returnedDecidedIndex;
        returnedDecidedIndex = log.decidedIndex();
        List<Entry> decided = log.entries(decidedFrom, returnedDecidedIndex);
        log.forget(acceptor.readableIndex(), settings.retainedBytes());
        return outbox.take(token, writes, decidedFrom, decided);
    }

    /** The current state of this instance. */
    public Status status() {
        return new Status(
                self,
                configuration(),
                voter == null ? Role.LEARNER : voter.role(),
                voter == null ? Phase.NONE : voter.phase(),
                acceptor.promise(),
                acceptor.acceptedRound(),
                voter == null ? null : voter.leader(),
                acceptor.log().acceptedIndex(),
                acceptor.log().decidedIndex(),
                acceptor.log().compactedIndex(),
                voter == null ? 0 : voter.roundStartIndex(),
                voter != null && voter.isHappy(),
                acceptor.log().isSealed(),
                electionTimeout.rounds() * settings.electionTimeoutTicks(),
                voter == null ? List.of() : voter.peers());
    }

    private Configuration configuration() {
        return acceptor.configuration();
    }

    /**
     * Enters the next configuration if the stop sign is decided. All resulting changes become durable in one batch. The former leader
     * starts the first election if it stays a replica, else the first replica that stays.
     */
    private void enterNextConfiguration() {
        while (acceptor.log().isEndDecided()) {
            Configuration before = configuration();
            Configuration next = acceptor.log().lastStopSign().next();
            NodeId first = isUpToDate() ? next.firstCandidate(before, voter == null ? null : voter.leader()) : null;
            endConfiguration();
            acceptor.enterNext(next);
            beginConfiguration();
            if (voter != null && self.equals(first)) {
                voter.tryBecomeLeader();
            } else if (voter != null) {
                voter.sequencePaxos().askForPrepare();
            }
        }
    }

    /** A node that is behind must not start an election: the next configuration may have had a leader for a long time. */
    private boolean isUpToDate() {
        return voter == null ? !logFollower.isLeftBehind() : voter.phase() == Phase.ACCEPT;
    }

    private void endConfiguration() {
        if (voter != null) {
            voter.end();
            voter = null;
        }
        logFeed.flush();
        proposals.supersedeAll();
    }

    private void beginConfiguration() {
        if (acceptor.configurationState().votes(self) && !acceptor.promise().isUnknown()) {
            Voter next = new Voter(self, settings, acceptor, outbox, proposals, electionTimeout);
            next.setPriority(priority);
            next.setCandidate(isCandidate);
            voter = next;
        } else {
            logFollower.onConfiguration();
        }
    }

    /** Stops voting in this configuration if this node does not know which ballots decided its log. */
    private void leaveIfBallotIsUnknown() {
        if (voter != null && acceptor.promise().isUnknown()) {
            endConfiguration();
        }
    }
}
