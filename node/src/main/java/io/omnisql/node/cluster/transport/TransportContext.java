package io.omnisql.node.cluster.transport;

import io.omnisql.node.log.replica.ReplicaInbox;
import io.omnisql.omnipaxos.Message;
import io.omnisql.omnipaxos.NodeId;
import io.vertx.core.Vertx;
import java.util.function.Supplier;

/** The objects that all connections of one transport share. */
record TransportContext(
        Vertx vertx,
        Identity self,
        Supplier<PeerDirectory> directory,
        TransportSettings settings,
        ReplicaInbox inbox,
        Supplier<LinkFilter> filter,
        OnceLog refusals,
        Traffic traffic,
        SessionSockets sessions) {

    boolean passes(NodeId peer, LinkFilter.Direction direction) {
        return filter.get().passes(peer, direction);
    }

    boolean isTooLarge(Message message) {
        return MessageCodec.encodedBytesMax(message) > settings.messageBytesMax();
    }

    /** This node's hello for a connection. */
    Handshake hello(Handshake.Addressee to, Channel channel) {
        return new Handshake(self, directory.get().configurationId(), to, channel);
    }
}
