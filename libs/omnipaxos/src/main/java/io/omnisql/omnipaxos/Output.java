package io.omnisql.omnipaxos;

import java.util.List;

/**
 * The work that the host must do after one step.
 *
 * <p>Order: the host may send {@code immediate} at once. {@code writes} is one atomic batch. When it is durable (survives a
 * power loss), the host calls {@link OmniPaxos#persisted} with {@code token} and only then sends {@code afterDurable}.
 * Batches become durable in the order of their tokens. The host may execute decided entries at once, because a quorum has
 * them on disk.
 *
 * @param token identifies the batch of {@code writes}; 0 and unused if {@code writes} and {@code afterDurable} are empty
 * @param writes one atomic, ordered batch, may be empty
 * @param immediate messages that do not depend on this node's disk
 * @param afterDurable messages that depend on {@code writes}
 * @param decidedFrom slot of the first entry of {@code decided}
 * @param decided newly decided entries in log order. Each entry appears once per start of the instance, beginning at the
 *     recovered decided index. After a crash entries may appear again, because that index may be too low
 * @param catchUps decided entries that the host must read from its durable log and send
 * @param snapshotsRequired snapshots that the host must fetch and install because the entries no longer exist; repeated
 *     until it has done so
 * @param reads the outcomes of linearizable reads
 * @param proposals the outcomes of this node's own proposals
 */
public record Output(
        long token,
        List<LogWrite> writes,
        List<Outgoing> immediate,
        List<Outgoing> afterDurable,
        long decidedFrom,
        List<Entry> decided,
        List<CatchUp> catchUps,
        List<SnapshotRequired> snapshotsRequired,
        List<ReadOutcome> reads,
        List<ProposalOutcome> proposals) {

    public Output {
        writes = List.copyOf(writes);
        immediate = List.copyOf(immediate);
        afterDurable = List.copyOf(afterDurable);
        decided = List.copyOf(decided);
        catchUps = List.copyOf(catchUps);
        snapshotsRequired = List.copyOf(snapshotsRequired);
        reads = List.copyOf(reads);
        proposals = List.copyOf(proposals);
    }

    /** A message and its receiver, which is never this node itself. */
    public record Outgoing(NodeId to, Message message) {}

    /**
     * Decided entries [from, until) that are no longer in memory. The host reads them outside the replica thread and sends
     * them as {@link #answer}. It may send fewer entries, from {@code from} on, to keep a frame small.
     *
     * @param isFollowed true if the receiver requested the decided log, false if it is behind in a prepare phase
     */
    public record CatchUp(NodeId to, Ballot ballot, long from, long until, boolean isFollowed) {
        /** The message that contains these entries, of which {@code from} is the first. */
        public Message answer(List<Entry> entries) {
            return isFollowed
                    ? new Message.FollowedEntries(ballot, from, entries)
                    : new Message.DecidedEntries(ballot, from, entries);
        }
    }

    /**
     * This node lacks decided entries that {@code sender} no longer has. It needs a snapshot from any node that covers at
     * least {@code minimumIndex} entries. The host installs it and calls {@link OmniPaxos#snapshotInstalled}.
     */
    public record SnapshotRequired(NodeId sender, long minimumIndex) {}

    /** The outcome of a linearizable read. */
    public sealed interface ReadOutcome {
        /** The id that the host gave in {@link OmniPaxos#requestReadIndex}. */
        long readId();

        /** The read sees every earlier write once {@code readIndex} entries are applied. */
        record Ready(long readId, long readIndex) implements ReadOutcome {}

        /** No leader confirmed the read. The host can request it again. */
        record Failed(long readId) implements ReadOutcome {}
    }

    /** The outcome of a proposal of this node. */
    public sealed interface ProposalOutcome {
        /** The id that the host gave in {@link OmniPaxos#propose}. */
        long proposalId();

        /** The leader of {@code ballot} put it at {@code slot}. It is not decided yet. */
        record Placed(long proposalId, Ballot ballot, long slot) implements ProposalOutcome {}

        /** The entry at its slot was decided, and it is this proposal. */
        record Decided(long proposalId, long slot) implements ProposalOutcome {}

        /**
         * The outcome is unknown: another ballot took over, the connection broke or the leader refused the proposal. The
         * entry may be in the log or not. The host can propose it again under the same request id.
         */
        record Superseded(long proposalId) implements ProposalOutcome {}
    }
}
