package io.omnisql.node.cluster.transport;

import io.omnisql.omnipaxos.Message;
import io.omnisql.omnipaxos.NodeId;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** The outgoing connection to one peer for one channel. Dials until it succeeds, and again after each break. */
final class PeerConnection {
    private static final Logger LOG = Logger.getLogger(PeerConnection.class);
    private static final int DOUBLINGS_MAX = 16;

    private final TransportContext transportContext;
    private final NetClient client;
    private final Context context;
    private final Target target;
    private final Calls calls;
    private final AtomicBoolean hasGap = new AtomicBoolean();
    private volatile boolean closed;
    private volatile @Nullable PeerSocket link;
    private @Nullable PeerSocket attempt; // Event loop only.
    private int failures; // Event loop only.

    /** The peer, its address and the channel. */
    record Target(NodeId peer, PeerDirectory.Peer where, Channel channel) {
        Handshake.Addressee addressee() {
            return new Handshake.Addressee(peer, where.incarnation());
        }

        String name() {
            return "node " + peer;
        }
    }

    PeerConnection(TransportContext transportContext, NetClient client, Context context, Target target) {
        this.transportContext = transportContext;
        this.client = client;
        this.context = context;
        this.target = target;
        this.calls = new Calls(transportContext.vertx(), transportContext.settings());
    }

    Calls calls() {
        return calls;
    }

    boolean isUp() {
        return link != null;
    }

    void open() {
        context.runOnContext(ignored -> dial());
    }

    void close(String reason) {
        closed = true;
        context.runOnContext(ignored -> {
            PeerSocket current = attempt;
            if (current != null) {
                current.close(reason);
            }
        });
    }

    /** Sends a message. If the queue is full, drops the message and notes the gap, so that the protocol can repair it. Any thread. */
    void send(Message message) {
        send(message, this::offer);
    }

    /** Like {@link #send}, but the message waits for the next one, or for {@link #flush}. */
    void sendCoalesced(Message message) {
        send(message, frame -> offer(frame, FrameSender::offerCoalesced));
    }

    /** Sends the messages that {@link #sendCoalesced} has delayed. Any thread. */
    void flush() {
        PeerSocket current = link;
        if (current != null) {
            current.sender().sendSoon();
        }
    }

    private void send(Message message, Predicate<FrameSender.Outgoing> way) {
        long bytes = MessageCodec.encodedBytesMax(message);
        var frame = new FrameSender.Outgoing(FrameKind.MESSAGE, bytes, () -> MessageCodec.encode(message));
        if (transportContext.isTooLarge(message)) {
            transportContext
                    .refusals()
                    .warn(
                            target.name(),
                            "a message is too large: " + message.getClass().getSimpleName());
        } else if (!way.test(frame) && link != null) {
            hasGap.set(true);
        }
    }

    /**
     * Enqueues a frame. Returns false without a connection, when the queue is full or when the {@link LinkFilter} drops the frame.
     * Any thread.
     */
    boolean offer(FrameSender.Outgoing frame) {
        return offer(frame, FrameSender::offer);
    }

    private boolean offer(FrameSender.Outgoing frame, BiPredicate<FrameSender, FrameSender.Outgoing> way) {
        PeerSocket current = link;
        return current != null
                && transportContext.passes(target.peer(), LinkFilter.Direction.OUT)
                && way.test(current.sender(), frame);
    }

    private void dial() {
        if (!closed) {
            client.connect(target.where().address())
                    .onSuccess(this::onConnected)
                    .onFailure(failure -> {
                        if (failures == 0) {
                            LOG.infof("Peer not reachable: peer=%s reason=%s", target.peer(), failure.getMessage());
                        }
                        redial();
                    });
        }
    }

    private void onConnected(NetSocket socket) {
        Attempt events = new Attempt();
        PeerSocket current = new PeerSocket(transportContext.vertx(), socket, transportContext.settings(), events);
        events.socket = current;
        attempt = current;
        if (closed) {
            current.close("not needed any more");
            return;
        }
        Handshake hello = transportContext.hello(target.addressee(), target.channel());
        events.handshake =
                new DialledHandshake(current, transportContext.settings().secret(), FrameKind.HELLO, hello.encode());
    }

    /**
     * Dials again after a pause. The pause grows with each failure and is partly random, so that nodes that failed together do not
     * dial together.
     */
    private void redial() {
        long most = transportContext.settings().redialMax().toMillis();
        long doubled = transportContext.settings().redialMin().toMillis() << Math.min(failures, DOUBLINGS_MAX);
        long pause = Math.min(most, doubled);
        failures++;
        long jittered = pause / 2 + ThreadLocalRandom.current().nextLong(pause / 2 + 1);
        if (!closed) {
            transportContext.vertx().setTimer(Math.max(1, jittered), due -> dial());
        }
    }

    private void onUp(PeerSocket socket) {
        failures = 0;
        hasGap.set(false);
        link = socket;
        transportContext.refusals().forget(target.name());
        LOG.infof("Peer link up: peer=%s channel=%s", target.peer(), target.channel());
        reportReconnected();
        reportHeartbeatLink();
    }

    private void onDown(PeerSocket socket, String reason) {
        attempt = null;
        if (link == socket) {
            link = null;
            LOG.infof("Peer link down: peer=%s channel=%s reason=%s", target.peer(), target.channel(), reason);
            reportHeartbeatLink();
            calls.failAll("The link to the peer broke: " + reason);
            if (reason.equals(PeerSocket.SILENT)) {
                transportContext.sessions().close(target.peer());
            }
        }
        redial();
    }

    /** Reports a reconnection when messages were dropped on an existing connection, so that the protocol repairs the gap. */
    private void repairGap() {
        boolean isOpen = link != null && transportContext.passes(target.peer(), LinkFilter.Direction.OUT);
        if (isOpen && hasGap.getAndSet(false)) {
            reportReconnected();
        }
    }

    private void reportHeartbeatLink() {
        if (target.channel() == Channel.URGENT && !closed) {
            transportContext.inbox().heartbeatLinkChanged(target.peer(), isUp());
        }
    }

    private void reportReconnected() {
        if (target.channel() == Channel.BULK) {
            transportContext.inbox().reconnected(target.peer());
        }
    }

    /** One TCP connection, from the handshake to its end. */
    private final class Attempt implements PeerSocket.Events {
        private @Nullable PeerSocket socket;
        private @Nullable DialledHandshake handshake;

        private PeerSocket socket() {
            return Objects.requireNonNull(socket);
        }

        @Override
        public void received(FrameKind kind, Buffer payload) throws IOException {
            if (link != socket) {
                onHandshake(kind, payload);
                return;
            }
            if (!transportContext.passes(target.peer(), LinkFilter.Direction.IN)) {
                return;
            }
            switch (kind) {
                case ANSWER -> calls.onAnswer(payload);
                case FAILURE -> calls.onFailure(payload);
                case PONG -> {}
                case HELLO, REFUSAL, PING, MESSAGE, CALL, DISCOVERY, CHALLENGE ->
                    throw new IOException("unexpected frame: " + kind);
            }
        }

        private void onHandshake(FrameKind kind, Buffer payload) throws IOException {
            Buffer hello = Objects.requireNonNull(handshake).received(kind, payload);
            if (hello == null) {
                return;
            }
            String mismatch = Handshake.decode(hello).mismatch(transportContext.self(), target.addressee());
            if (mismatch == null) {
                socket().establish(transportContext.traffic().of(target.peer()));
                onUp(socket());
            } else {
                socket().refuse(mismatch);
            }
        }

        @Override
        public void tick() {
            socket().writeNow(FrameKind.PING, Buffer.buffer());
            repairGap();
        }

        @Override
        public void drained() {
            repairGap();
        }

        @Override
        public void closed(String reason) {
            if (link != socket && !closed) {
                transportContext.traffic().refused();
                transportContext.refusals().warn(target.name(), reason);
            }
            onDown(socket(), reason);
        }
    }
}
