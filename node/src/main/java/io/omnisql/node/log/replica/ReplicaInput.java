package io.omnisql.node.log.replica;

import io.omnisql.omnipaxos.Ballot;
import io.omnisql.omnipaxos.Entry;
import io.omnisql.omnipaxos.Message;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.OmniPaxos;
import java.util.function.Consumer;

/** An input that waits for the next step: the size of its log entries, and the action that passes it to the protocol. */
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
        long bytes = message.entries().stream().mapToLong(Entry::sizeBytes).sum();
        return new ReplicaInput(bytes, false, step -> step.receive(from, message));
    }
}
