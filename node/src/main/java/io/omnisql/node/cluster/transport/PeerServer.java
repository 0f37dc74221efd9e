package io.omnisql.node.cluster.transport;

import io.omnisql.omnipaxos.NodeId;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Accepts the connections of verified peers only. Used on one event loop. */
final class PeerServer {
    private static final Logger LOG = Logger.getLogger(PeerServer.class);
    private static final int GUESTS_LINKS_MAX = 256;
    private static final int GATEWAYS_MAX = 256;

    private final TransportContext context;
    private final PeerTransport transport;
    private final PeerPort port;
    private final OnceLog refusals = new OnceLog(); // Separate: unknown clients must not suppress warnings about peers.
    private final Map<Slot, Inbound> links = new ConcurrentHashMap<>(); // Other threads only read it.
    private final Map<UUID, GatewayLink> gateways = new HashMap<>();

    private record Slot(NodeId peer, Channel channel) {}

    /** @param transport learns of the nodes that connect and leave, on this server's event loop */
    PeerServer(TransportContext context, PeerTransport transport) {
        this.context = context;
        this.transport = transport;
        var handlers = new PeerPort.Handlers(
                () -> context.directory().get().hosts(),
                context.handlers().discovery(),
                this::onHello,
                this::onGateway,
                this::refused);
        this.port = new PeerPort(context.vertx(), context.settings(), handlers);
    }

    Future<NetServer> listen() {
        return port.listen();
    }

    boolean hasLinkOf(NodeId peer) {
        return links.keySet().stream().anyMatch(slot -> slot.peer().equals(peer));
    }

    Future<Void> close() {
        return port.close();
    }

    private void refused(String address, String reason) {
        context.traffic().refused();
        refusals.warn(address, reason);
    }

    /** Handles the hello of a verified node of this cluster. A refusal may therefore contain the reason. */
    private void onHello(AcceptedHandshake handshake, Buffer verified) throws IOException {
        Handshake hello;
        try {
            hello = Handshake.decode(verified);
        } catch (Handshake.UnknownProtocolException unknownProtocol) {
            throw unknownProtocol;
        } catch (IOException wrong) {
            handshake.socket().refuse(String.valueOf(wrong.getMessage()));
            return;
        }
        String mismatch = mismatch(handshake, hello);
        if (mismatch != null) {
            handshake.socket().refuse(mismatch);
            return;
        }
        handshake.accept(context.hello(Handshake.Addressee.of(hello.self()), hello.channel()));
        if (hello.channel().isLink()) {
            refusals.forget(handshake.address());
            onLink(handshake.socket(), hello.self(), hello.channel());
        } else {
            NetSocket session = handshake.socket().detach();
            context.sessions().add(hello.self().node(), session);
            PeerTransport.Handlers handlers = context.handlers();
            (hello.channel() == Channel.REWIND ? handlers.rewinds() : handlers.sessions()).accept(session);
        }
    }

    private void onGateway(AcceptedHandshake handshake, Buffer verified) throws IOException {
        GatewayHello hello = GatewayHello.decode(verified);
        GatewayLink known = gateways.get(hello.link());
        if (hello.isSession() && known != null) {
            handshake.accept(hello);
            NetSocket session = handshake.socket().detach();
            known.adopt(session);
            context.handlers().sessions().accept(session);
        } else if (hello.isSession() || known != null) {
            handshake.postpone();
        } else if (gateways.size() >= GATEWAYS_MAX) {
            handshake.socket().refuse("too many gateways are connected");
        } else {
            handshake.accept(hello);
            var link = new GatewayLink(context.vertx(), handshake.socket(), context.settings());
            gateways.put(hello.link(), link);
            var _ = link.closed().onComplete(_ -> gateways.remove(hello.link()));
            context.handlers().gateways().accept(link);
        }
    }

    private @Nullable String mismatch(AcceptedHandshake handshake, Handshake hello) {
        PeerDirectory directory = context.directory().get();
        NodeId node = hello.self().node();
        PeerDirectory.Peer member = directory.members().get(node);
        String host = member == null ? hello.self().host() : member.host();
        if (!handshake.mayBeAt(host)) {
            return "the certificate does not name " + host + ", where node " + node + " is";
        }
        boolean isNew = !links.containsKey(new Slot(node, hello.channel()));
        if (member == null && isNew && links.size() >= GUESTS_LINKS_MAX) {
            return "too many nodes are connected that are no members";
        }
        return hello.mismatch(context.self(), directory);
    }

    private void onLink(PeerSocket socket, Identity peer, Channel channel) {
        var link = new Inbound(socket, new Slot(peer.node(), channel));
        socket.establish(context.traffic().of(peer.node()), link);
        Inbound older = links.put(link.slot, link);
        if (older != null) {
            older.socket.close("the peer has connected again");
        }
        transport.arrived(peer);
        if (channel == Channel.BULK) {
            context.handlers().inbox().reconnected(peer.node());
        }
    }

    /** An established link that a peer has opened. */
    private final class Inbound implements PeerSocket.Events {
        private final PeerSocket socket;
        private final Slot slot;
        private final Answers answers;

        Inbound(PeerSocket socket, Slot slot) {
            this.socket = socket;
            this.slot = slot;
            this.answers = new Answers(context.vertx(), socket, context.settings());
        }

        @Override
        public void received(FrameKind kind, Buffer payload) throws IOException {
            switch (kind) {
                case PING -> socket.writeNow(FrameKind.PONG, Buffer.buffer());
                case MESSAGE -> context.handlers().inbox().received(slot.peer(), MessageCodec.decode(payload));
                case CALL ->
                    answers.take(
                            payload,
                            (call, request) ->
                                    context.handlers().calls().handle(slot.peer(), PeerCalls.Kind.of(call), request));
                case REFUSAL -> throw new IOException("refused by the peer: " + payload);
                case HELLO, PONG, ANSWER, FAILURE, DISCOVERY, CHALLENGE, GATEWAY ->
                    throw new IOException("unexpected frame: " + kind);
            }
        }

        @Override
        public boolean isPatient() {
            return context.handlers().inbox().isOverloaded();
        }

        @Override
        public void closed(String reason) {
            links.remove(slot, this);
            if (!hasLinkOf(slot.peer())) {
                transport.left(slot.peer());
            }
            LOG.debugf("Peer's link closed: peer=%s channel=%s reason=%s", slot.peer(), slot.channel(), reason);
        }
    }
}
