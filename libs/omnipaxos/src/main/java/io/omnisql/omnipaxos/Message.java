package io.omnisql.omnipaxos;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A message between nodes. Every message names its configuration. A node ignores messages of another configuration, except
 * those of {@link OfGroup}. Messages are immutable, also while they wait in a queue.
 */
public sealed interface Message {

    /** The configuration that the message belongs to. */
    long configurationId();

    /** The log entries in this message. Only they make a message large. */
    default List<Entry> entries() {
        return switch (this) {
            case Promise promise ->
                promise.sync() == null ? List.of() : promise.sync().suffix();
            case AcceptSync accept -> accept.sync().suffix();
            case ForwardedProposal proposal -> List.of(proposal.entry());
            case AcceptDecide accept -> accept.entries;
            case DecidedEntries decided -> decided.entries;
            case FollowedEntries followed -> followed.entries;
            case PrepareRequest _,
                    Prepare _,
                    Accepted _,
                    NotAccepted _,
                    Decide _,
                    Probe _,
                    SnapshotRequired _,
                    LaterConfiguration _,
                    FollowRequest _,
                    TakeOver _,
                    ForwardOutcome _,
                    HeartbeatRequest _,
                    HeartbeatReply _,
                    ReadIndexRequest _,
                    ReadIndexReply _,
                    ConfirmRound _,
                    RoundConfirmed _ -> List.of();
        };
    }

    /** A message that belongs to a ballot, and therefore to the configuration of that ballot. */
    sealed interface OfBallot extends Message {
        /** The ballot that the message belongs to. */
        Ballot ballot();

        @Override
        default long configurationId() {
            return ballot().configurationId();
        }
    }

    /** A message between any two nodes of the group. They may be replicas or learners, and in different configurations. */
    sealed interface OfGroup extends Message {}

    /** Position in the stream from a leader to one follower. Every AcceptSync starts a new session and has counter 1. */
    record Sequence(long session, long counter) implements Comparable<Sequence> {
        /** The position before the first session. */
        public static final Sequence NONE = new Sequence(0, 0);

        Sequence next() {
            return new Sequence(session, counter + 1);
        }

        @Override
        public int compareTo(Sequence other) {
            int bySession = Long.compare(session, other.session);
            return bySession != 0 ? bySession : Long.compare(counter, other.counter);
        }
    }

    /**
     * The entries that make a log equal to the sender's: the receiver keeps its entries below {@code syncIndex} and replaces
     * all others by {@code suffix}.
     */
    record LogSync(long syncIndex, List<Entry> suffix) {
        public LogSync {
            suffix = List.copyOf(suffix);
        }

        /** Length of the log after this sync is installed. */
        public long end() {
            return syncIndex + suffix.size();
        }
    }

    /** Follower to other replicas: requests a Prepare because the sender recovers. {@code ballot} is its promise. */
    record PrepareRequest(Ballot ballot) implements OfBallot {}

    /** Leader to follower: starts a round and states how much of the log the leader has. */
    record Prepare(Ballot ballot, Ballot acceptedRound, long acceptedIndex, long decidedIndex) implements OfBallot {}

    /**
     * Follower to leader: promises this ballot. Contains the length of the follower's log and the entries that the leader
     * lacks.
     */
    record Promise(
            Ballot ballot,
            Ballot acceptedRound,
            long acceptedIndex,
            long decidedIndex,
            @Nullable LogSync sync) implements OfBallot {
        /** This promise without the log entries. */
        Promise withoutSync() {
            return sync == null ? this : new Promise(ballot, acceptedRound, acceptedIndex, decidedIndex, null);
        }
    }

    /** Leader to follower: starts a session and makes the follower's log equal to the leader's. */
    record AcceptSync(Ballot ballot, Sequence sequence, long decidedIndex, LogSync sync) implements OfBallot {}

    /** Leader to follower: the next entries and the decided index. */
    record AcceptDecide(Ballot ballot, Sequence sequence, long decidedIndex, List<Entry> entries) implements OfBallot {
        public AcceptDecide {
            entries = List.copyOf(entries);
        }
    }

    /** Follower to leader: the follower's log up to {@code acceptedIndex} is durable and equal to the leader's. Cumulative. */
    record Accepted(Ballot ballot, long acceptedIndex) implements OfBallot {}

    /** Follower to an outdated leader: the follower has promised {@code ballot}, which is higher than the leader's. */
    record NotAccepted(Ballot ballot) implements OfBallot {}

    /** Leader to follower: the log is decided up to this index. */
    record Decide(Ballot ballot, Sequence sequence, long decidedIndex) implements OfBallot {}

    /**
     * Leader to follower, periodically: the last message that the leader sent. The follower detects with it that the end of
     * the stream was lost.
     */
    record Probe(Ballot ballot, Sequence lastSequence, long decidedIndex) implements OfBallot {}

    /**
     * Leader to follower or back, in the prepare phase: decided entries from slot {@code from}. They bring a log that is far
     * behind closer before it is synchronised. Decided entries never change, so the receiver does not have to accept a
     * round.
     */
    record DecidedEntries(Ballot ballot, long from, List<Entry> entries) implements OfBallot {
        public DecidedEntries {
            entries = List.copyOf(entries);
        }
    }

    /**
     * To a node that is behind: the sender has deleted decided entries up to {@code minimumIndex} that the receiver lacks.
     * The receiver needs a snapshot that covers them.
     */
    record SnapshotRequired(long configurationId, long minimumIndex) implements OfGroup {}

    /** To a node that sent a message of an earlier configuration: the group is now in this configuration. */
    record LaterConfiguration(long configurationId) implements OfGroup {}

    /**
     * To any node: requests the decided entries from slot {@code from} on. {@code configurationId} is the configuration of
     * the sender.
     */
    record FollowRequest(long configurationId, long from) implements OfGroup {}

    /**
     * Answer to {@link FollowRequest}: decided entries, perhaps none.
     *
     * @param ballot a ballot of the requester's configuration; no higher one had a part in deciding the entries of that
     *     configuration
     */
    record FollowedEntries(Ballot ballot, long from, List<Entry> entries) implements OfGroup {
        public FollowedEntries {
            entries = List.copyOf(entries);
        }

        @Override
        public long configurationId() {
            return ballot.configurationId();
        }
    }

    /** Leader to a follower: asks the follower to become the leader. */
    record TakeOver(Ballot ballot) implements OfBallot {}

    /** Coordinator to the leader that it knows: asks the leader to propose this entry. */
    record ForwardedProposal(Ballot ballot, long proposalId, Entry entry) implements OfBallot {}

    /** Leader to coordinator: the leader put the proposal at {@code slot} in its round, or refused it (slot -1). */
    record ForwardOutcome(Ballot ballot, long proposalId, long slot) implements OfBallot {}

    /** Any replica to any other: starts a heartbeat round of the ballot leader election. */
    record HeartbeatRequest(long configurationId, long round) implements Message {}

    /**
     * Answer to a heartbeat.
     *
     * @param ballot the sender's own ballot
     * @param leader the ballot that the sender follows; the receiver counts it but never adopts it
     * @param happy whether the sender is a leader that can make progress, or is connected to one
     */
    record HeartbeatReply(long round, Ballot ballot, Ballot leader, boolean happy) implements OfBallot {}

    /**
     * Coordinator to leader: asks up to which index the coordinator must apply the log to see every earlier write. The
     * request also confirms that the coordinator has promised no higher ballot.
     */
    record ReadIndexRequest(Ballot ballot, long readId) implements OfBallot {}

    /** Leader to coordinator: the index to apply, or -1 if the read failed and has to be requested again. */
    record ReadIndexReply(Ballot ballot, long readId, long readIndex) implements OfBallot {}

    /** Leader to followers: asks whether they still follow this ballot. One confirmation serves all reads before it. */
    record ConfirmRound(Ballot ballot, long confirmation) implements OfBallot {}

    /** Follower to leader: the follower has promised no higher ballot. */
    record RoundConfirmed(Ballot ballot, long confirmation) implements OfBallot {}
}
