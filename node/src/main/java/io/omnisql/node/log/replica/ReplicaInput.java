package io.omnisql.node.log.replica;

import io.omnisql.omnipaxos.Ballot;
import io.omnisql.omnipaxos.Configuration;
import io.omnisql.omnipaxos.Entry;
import io.omnisql.omnipaxos.Message;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.ProposeResult;
import io.omnisql.omnipaxos.SnapshotMark;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** An input of the protocol. It waits in the {@link InputQueue} for the next step. */
sealed interface ReplicaInput {
    /** Whether this is a proposal. Proposals may be held back while the log is busy. */
    default boolean isProposal() {
        return this instanceof Append;
    }

    /** The size of the log entries in this input, in bytes. */
    default long bytes() {
        return switch (this) {
            case FromPeer(NodeId _, Message message) -> bytes(message);
            case Append(Ballot _, long _, Entry.Command command) -> command.sizeBytes();
            case Reconnected _,
                    HeartbeatLink _,
                    ReadIndex _,
                    HandOver _,
                    Reconfigure _,
                    SetPriority _,
                    Mark _,
                    Trim _,
                    SetCandidate _,
                    InstallSnapshot _ -> 0;
        };
    }

    private static long bytes(Message message) {
        return switch (message) {
            case Message.AcceptDecide more -> bytes(more.entries());
            case Message.AcceptSync sync -> bytes(sync.sync());
            case Message.Promise promise -> bytes(promise.sync());
            case Message.DecidedEntries decided -> bytes(decided.entries());
            case Message.FollowedEntries followed -> bytes(followed.entries());
            case Message.ForwardedProposal proposal -> proposal.entry().sizeBytes();
            case Message.OfBallot _, Message.OfGroup _, Message.HeartbeatRequest _ -> 0;
        };
    }

    private static long bytes(Message.@Nullable LogSync sync) {
        return sync == null ? 0 : bytes(sync.suffix());
    }

    private static long bytes(List<Entry> entries) {
        long bytes = 0;
        for (Entry entry : entries) {
            bytes += entry.sizeBytes();
        }
        return bytes;
    }

    /** A message of a peer. */
    record FromPeer(NodeId from, Message message) implements ReplicaInput {}

    /** The connection to a peer was made again. */
    record Reconnected(NodeId peer) implements ReplicaInput {}

    /** The connection for heartbeats to a peer was opened or broke. */
    record HeartbeatLink(NodeId peer, boolean isUp) implements ReplicaInput {}

    /** An entry of this node as the leader of a ballot. */
    record Append(Ballot ballot, long proposalId, Entry.Command command) implements ReplicaInput {}

    /** A linearizable read of a client of this node. */
    record ReadIndex(long readId) implements ReplicaInput {}

    /** A request to transfer leadership to the given node, or to the best follower when none is given. */
    record HandOver(@Nullable NodeId to) implements ReplicaInput {}

    /** A request for another configuration; the answer says whether the protocol accepted the proposal. */
    record Reconfigure(long proposalId, Configuration next, CompletableFuture<ProposeResult> answer)
            implements ReplicaInput {}

    /** Another election priority of this node. */
    record SetPriority(int priority) implements ReplicaInput {}

    /**
     * A request for the mark of a snapshot that covers {@code index} entries. The answer is empty when an earlier configuration was
     * in force at that index.
     */
    record Mark(long index, CompletableFuture<Optional<SnapshotMark>> answer) implements ReplicaInput {}

    /** A request to trim the log: entries below {@code index} are no longer needed. */
    record Trim(long index) implements ReplicaInput {}

    /** Whether this node could do a leader's work. */
    record SetCandidate(boolean isCandidate) implements ReplicaInput {}

    /** This node has durably installed a snapshot. {@code installed} runs in the step, before later entries are reported. */
    record InstallSnapshot(SnapshotMark mark, Runnable installed) implements ReplicaInput {}
}
