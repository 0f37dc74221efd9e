package io.omnisql.node.log.replica;

import io.omnisql.omnipaxos.Message;
import io.omnisql.omnipaxos.NodeId;

/** Receives messages of the peers from the transport. Never blocks; callable from any thread. */
public interface ReplicaInbox {

    /** A message has arrived. It is dropped, and counted, when the input queue is full: the protocol repeats important messages. */
    void received(NodeId from, Message message);

    /** The connection to a peer was made again. Messages in either direction may have been lost. */
    void reconnected(NodeId peer);

    /** The connection that carries this node's heartbeats to a peer was opened or broke. */
    void heartbeatLinkChanged(NodeId peer, boolean isUp);

    /** Whether this process has lacked processor time lately. */
    boolean isOverloaded();
}
