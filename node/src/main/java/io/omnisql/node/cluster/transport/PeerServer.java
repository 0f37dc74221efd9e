package io.omnisql.node.cluster.transport;

import io.omnisql.omnipaxos.NodeId;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Accepts the connections of verified peers only. Used on one event loop. */
final class PeerServer {
    private static final Logger LOG = Logger.getLogger(PeerServer.class);
    private static final int GUESTS_LINKS_MAX = 256;
    private static final int REASON_CHARS_MAX = 1_000;

    private final TransportContext context;
    private final Answers answers;
    private final PeerPort port;
    private final OnceLog refusals = new OnceLog(); // Separate: unknown clients must not suppress warnings about peers.
    private final Map<Slot, Inbound> links = new ConcurrentHashMap<>(); // Other threads only read it.

    private record Slot(NodeId peer, Channel channel) {}

    /**
     * The components that handle the requests of peers.
     *
     * @param handler answers the calls of peers
     * @param discovery answers nodes that have no peers yet
     * @param guests is notified of nodes that the configuration does not name
     * @param sessions takes the connections that carry SQL sessions of the peers' clients
     * @param rewinds takes the connections of pg_rewind
     */
    record Answers(
            PeerCalls.Handler handler,
            DiscoveryService.Handler discovery,
            Guests guests,
            Consumer<NetSocket> sessions,
            Consumer<NetSocket> rewinds) {}

    /** Is notified of nodes that connect although this node's configuration does not name them. Called on the server's event loop. */
    interface Guests {
        /** A node has connected. */
        void arrived(NodeId guest, Identity identity);

        /** The last connection of a node has ended. */
        void left(NodeId node);
    }

    PeerServer(TransportContext context, Answers answers) {
        this.context = context;
        this.answers = answers;
        this.port =
                new PeerPort(context.vertx(), context.settings(), this::refused, socket -> new Inbound(socket).socket);
    }

    Future<NetServer> listen() {
        return port.listen();
    }

    int port() {
        return port.port();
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

    /** One accepted connection, verified or not. */
    private final class Inbound implements PeerSocket.Events {
        private final NetSocket netSocket;
        private final PeerSocket socket;
        private final AcceptedHandshake handshake;
        private final String address;
        private @Nullable Slot slot;
        private boolean isDiscovery;
        private boolean hasGap;
        private int callsInFlight;

        Inbound(NetSocket netSocket) {
            this.netSocket = netSocket;
            this.address = String.valueOf(netSocket.remoteAddress().host());
            this.socket = new PeerSocket(context.vertx(), netSocket, context.settings(), this);
            this.handshake = new AcceptedHandshake(
                    socket,
                    context.settings().secret(),
                    () -> context.directory().get().hosts());
        }

        @Override
        public void received(FrameKind kind, Buffer payload) throws IOException {
            Slot known = slot;
            if (known == null) {
                onHandshake(kind, payload);
                return;
            }
            switch (kind) {
                case PING -> socket.writeNow(FrameKind.PONG, Buffer.buffer());
                case MESSAGE -> onMessage(known.peer(), payload);
                case CALL -> onCall(known.peer(), payload);
                case REFUSAL -> throw new IOException("refused by the peer: " + payload);
                case HELLO, PONG, ANSWER, FAILURE, DISCOVERY, CHALLENGE ->
                    throw new IOException("unexpected frame: " + kind);
            }
        }

        private void onHandshake(FrameKind kind, Buffer payload) throws IOException {
            if (kind != FrameKind.CHALLENGE && kind != FrameKind.HELLO && kind != FrameKind.DISCOVERY) {
                throw new Handshake.UnknownProtocolException("no hello");
            }
            Buffer verified = handshake.received(kind, payload);
            if (verified != null && kind == FrameKind.DISCOVERY) {
                isDiscovery = true;
                handshake.answer(kind, Buffer.buffer(answers.discovery().answer(verified.getBytes())));
            } else if (verified != null) {
                onHello(verified);
            }
        }

        /** Handles the hello of a verified node of this cluster. A refusal may therefore contain the reason. */
        private void onHello(Buffer verified) throws IOException {
            Handshake hello;
            try {
                hello = Handshake.decode(verified);
            } catch (Handshake.UnknownProtocolException unknownProtocol) {
                throw unknownProtocol;
            } catch (IOException wrong) {
                socket.refuse(String.valueOf(wrong.getMessage()));
                return;
            }
            String mismatch = mismatch(hello);
            if (mismatch == null && !Channel.LINKS.contains(hello.channel())) {
                onSession(hello.self(), hello.channel());
            } else if (mismatch == null) {
                onPeer(new Slot(hello.self().node(), hello.channel()), hello.self());
            } else {
                socket.refuse(mismatch);
            }
        }

        private @Nullable String mismatch(Handshake hello) {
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

        private void onSession(Identity identity, Channel channel) throws IOException {
            port.release(netSocket);
            handshake.answer(
                    FrameKind.HELLO,
                    context.hello(Handshake.Addressee.of(identity), channel).encode());
            NetSocket detached = socket.detach();
            context.sessions().add(identity.node(), detached);
            (channel == Channel.REWIND ? answers.rewinds() : answers.sessions()).accept(detached);
        }

        private void onPeer(Slot claimed, Identity identity) throws IOException {
            slot = claimed;
            port.release(netSocket);
            socket.establish(context.traffic().of(claimed.peer()));
            handshake.answer(
                    FrameKind.HELLO,
                    context.hello(Handshake.Addressee.of(identity), claimed.channel())
                            .encode());
            Inbound older = links.put(claimed, this);
            if (older != null) {
                older.socket.close("the peer has connected again");
            }
            refusals.forget(address);
            answers.guests().arrived(claimed.peer(), identity);
            reportReconnected(claimed);
        }

        private void onMessage(NodeId peer, Buffer payload) throws IOException {
            if (context.passes(peer, LinkFilter.Direction.IN)) {
                context.inbox().received(peer, MessageCodec.decode(payload));
            } else {
                hasGap = true;
            }
        }

        private void onCall(NodeId peer, Buffer payload) throws IOException {
            Cursor in = new Cursor(payload);
            long id = in.nextLong();
            PeerCalls.Kind kind = Calls.kind(in.nextByte());
            if (!context.passes(peer, LinkFilter.Direction.IN)) {
                return;
            }
            if (callsInFlight >= context.settings().callsMax()) {
                answer(FrameKind.FAILURE, id, Buffer.buffer("too many requests at once"));
                return;
            }
            callsInFlight++;
            ask(peer, kind, in.rest()).onComplete(answered -> {
                callsInFlight--;
                if (answered.succeeded()) {
                    answerWith(id, answered.result());
                } else {
                    fail(id, answered.cause());
                }
            });
        }

        /** Calls the handler. If the handler throws, only this request fails and the connection remains. */
        private Future<byte[]> ask(NodeId peer, PeerCalls.Kind kind, byte[] request) {
            try {
                return Future.fromCompletionStage(
                        answers.handler().handle(peer, kind, request),
                        context.vertx().getOrCreateContext());
            } catch (RuntimeException failure) {
                return Future.failedFuture(failure);
            }
        }

        private void answerWith(long id, byte[] bytes) {
            if ((long) Long.BYTES + bytes.length > context.settings().messageBytesMax()) {
                fail(id, new IOException("an answer of " + bytes.length + " bytes is too large"));
            } else {
                answer(FrameKind.ANSWER, id, Buffer.buffer(bytes));
            }
        }

        private void fail(long id, Throwable cause) {
            String reason = String.valueOf(cause.getMessage());
            answer(
                    FrameKind.FAILURE,
                    id,
                    Buffer.buffer(reason.substring(0, Math.min(reason.length(), REASON_CHARS_MAX))));
        }

        private void answer(FrameKind kind, long id, Buffer payload) {
            Slot known = slot;
            if (known == null || !context.passes(known.peer(), LinkFilter.Direction.OUT)) {
                return;
            }
            var frame = new FrameSender.Outgoing(
                    kind,
                    payload.length(),
                    () -> Buffer.buffer(Long.BYTES + payload.length())
                            .appendLong(id)
                            .appendBuffer(payload));
            if (!socket.sender().offer(frame)) {
                LOG.debugf("An answer is dropped, the request will time out: peer=%s", known.peer());
            }
        }

        @Override
        public void tick() {
            Slot known = slot;
            if (hasGap && known != null && context.passes(known.peer(), LinkFilter.Direction.IN)) {
                hasGap = false;
                reportReconnected(known);
            }
        }

        private void reportReconnected(Slot link) {
            if (link.channel() == Channel.BULK) {
                context.inbox().reconnected(link.peer());
            }
        }

        @Override
        public void drained() {
            // Answers have their own time-out: nothing is to be repaired.
        }

        @Override
        public void closed(String reason) {
            port.release(netSocket);
            Slot known = slot;
            if (known == null && !isDiscovery) {
                refused(address, reason);
            } else if (known != null) {
                links.remove(known, this);
                if (!hasLinkOf(known.peer())) {
                    answers.guests().left(known.peer());
                }
                LOG.debugf("Peer's link closed: peer=%s channel=%s reason=%s", known.peer(), known.channel(), reason);
            }
        }
    }
}
