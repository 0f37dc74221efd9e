package io.omnisql.node.log.replica;

import io.omnisql.omnipaxos.Ballot;
import io.omnisql.omnipaxos.Entry;
import io.omnisql.omnipaxos.Message;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.OmniPaxos;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An input of the protocol. It waits in the {@link InputQueue} for the next step.
 *
 * @param bytes the size of the log entries in this input
 * @param isProposal proposals may be held back while the log is busy
 * @param action passes the input to the protocol, in a step
 */
record ReplicaInput(long bytes, boolean isProposal, Consumer<StepExecutor> action) {
    /** A call of the protocol that has no entries. */
    static ReplicaInput call(Consumer<OmniPaxos> call) {
        return new ReplicaInput(0, false, step -> call.accept(step.core()));
    }

    /** An entry of this node as the leader of a ballot. */
    static ReplicaInput proposal(Ballot ballot, long proposalId, Entry.Command command) {
        return new ReplicaInput(command.sizeBytes(), true, step -> step.append(ballot, proposalId, command));
    }

    /** A message of a peer. */
    static ReplicaInput message(NodeId from, Message message) {
        return new ReplicaInput(bytes(message), false, step -> step.receive(from, message));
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
}
