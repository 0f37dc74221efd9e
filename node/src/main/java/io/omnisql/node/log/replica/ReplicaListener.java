package io.omnisql.node.log.replica;

import io.omnisql.omnipaxos.Ballot;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Output.ReadOutcome;
import io.omnisql.omnipaxos.Status;

/** Receives the results of this node's requests. Called in a protocol step, on any thread: implementations must only enqueue. */
public interface ReplicaListener {

    /** The protocol did not accept an entry for this ballot. */
    void notAppended(Ballot ballot);

    /** The outcome of a linearizable read. */
    void read(ReadOutcome outcome);

    /** Role, ballot, phase or configuration changed. */
    void changed(Status status);

    /** This node needs a snapshot of at least so many entries, because the sender has trimmed them. Repeated while that is so. */
    void snapshotRequired(NodeId sender, long minimumIndex);
}
