package io.omnisql.node.log.replica;

import io.omnisql.omnipaxos.Message;
import io.omnisql.omnipaxos.NodeId;

/** Sends protocol messages to the other replicas. */
public interface PeerLinks {

    /**
     * Sends without blocking. Messages to one peer keep their order while the connection exists. A message is dropped when there is
     * no connection or the send queue is full. The transport calls {@link ReplicaInbox#reconnected} when the connection exists
     * again, and the protocol repairs the gap. May be called from any thread.
     */
    void send(NodeId to, Message message);

    /** Like {@link #send}, but the message waits for the next one to that peer, or for {@link #flush}. */
    default void sendCoalesced(NodeId to, Message message) {
        send(to, message);
    }

    /** Sends all messages that {@link #sendCoalesced} has delayed. */
    default void flush() {}
}
