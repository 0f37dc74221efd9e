package io.omnisql.node.cluster.transport;

import io.omnisql.omnipaxos.Message;
import io.omnisql.omnipaxos.NodeId;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiPredicate;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** The outgoing connection to one peer for one channel. Dials until it succeeds, and again after each break. */
final class PeerConnection implements PeerSocket.Events {
    private static final Logger LOG = Logger.getLogger(PeerConnection.class);
    private static final int DOUBLINGS_MAX = 16;

    private final TransportContext transport;

    private final Context context;
    private final NodeId peer;
    private final PeerDirectory.Peer where;
    private final Channel channel;
    private final Calls calls;
    private final AtomicBoolean hasGap = new AtomicBoolean();
    private volatile boolean closed;
    private volatile boolean hasFailed;
    private volatile boolean wasUp;
    private volatile @Nullable PeerSocket link;
    private @Nullable NetSocket attempt; // The latest connection; event loop only.
    private int failures; // Event loop only.

    PeerConnection(
            TransportContext transport, Context context, NodeId peer, PeerDirectory.Peer where, Channel channel) {
        this.transport = transport;

        this.context = context;
        this.peer = peer;
        this.where = where;
        this.channel = channel;
        this.calls = new Calls(transport.vertx(), transport.settings());
    }

    /** Sends a request as {@link PeerCalls#call} describes. Any thread. */
    CompletionStage<ByteBuffer> call(PeerCalls.Kind kind, byte[] payload, Duration timeout) {
        return calls.call(kind.code(), payload, timeout, frame -> {
            PeerSocket current = link;
            return current != null && current.sender().offer(frame);
        });
    }

    boolean isUp() {
        return link != null;
    }

    /** Whether the peer has ever passed the handshake and the {@link ReleaseCheck}. */
    boolean wasUp() {
        return wasUp;
    }

    /** Whether the first attempt to connect has ended. */
    boolean hasDialled() {
        return isUp() || hasFailed;
    }

    void open() {
        context.runOnContext(ignored -> dial());
    }

    void close(String reason) {
        closed = true;
        context.runOnContext(ignored -> {
            PeerSocket current = link;
            if (current != null) {
                current.close(reason);
            } else if (attempt != null) {
                attempt.close();
            }
        });
    }

    /** Sends a message. If the queue is full, drops the message and notes the gap, so that the protocol can repair it. Any thread. */
    void send(Message message) {
        send(message, FrameSender::offer);
    }

    /** Like {@link #send}, but the message waits for the next one, or for {@link #flush}. */
    void sendCoalesced(Message message) {
        send(message, FrameSender::offerCoalesced);
    }

    /** Sends the messages that {@link #sendCoalesced} has delayed. Any thread. */
    void flush() {
        PeerSocket current = link;
        if (current != null) {
            current.sender().sendSoon();
        }
    }

    private void send(Message message, BiPredicate<FrameSender, FrameSender.Outgoing> offer) {
        long bytes = MessageCodec.encodedBytesMax(message);
        var frame = new FrameSender.Outgoing(FrameKind.MESSAGE, bytes, () -> MessageCodec.encode(message));
        PeerSocket current = link;
        if (bytes > transport.settings().messageBytesMax()) {
            warn("a message is too large: " + message.getClass().getSimpleName());
        } else if (current != null && !offer.test(current.sender(), frame)) {
            hasGap.set(true);
        }
    }

    private void warn(String reason) {
        transport.refusals().warn("node " + peer, reason);
    }

    private void dial() {
        if (!closed) {
            transport
                    .client()
                    .connect(where.address())
                    .onSuccess(this::onConnected)
                    .onFailure(failure -> {
                        if (failures == 0) {
                            LOG.infof("Peer not reachable: peer=%s reason=%s", peer, failure.getMessage());
                        }
                        redial();
                    });
        }
    }

    private void onConnected(NetSocket socket) {
        if (closed) {
            socket.close();
            return;
        }
        attempt = socket;
        transport
                .greet(socket, new Handshake.Addressee(peer, where.incarnation()), channel)
                .compose(ReleaseCheck::run)
                .onSuccess(this::onUp)
                .onFailure(this::onRefused);
    }

    private void onRefused(Throwable cause) {
        if (!closed) {
            transport.traffic().refused();
            warn(String.valueOf(cause.getMessage()));
            redial();
        }
    }

    /** Dials again after a pause that grows with each failure. It is partly random, so that nodes do not dial together. */
    private void redial() {
        long most = transport.settings().redialMax().toMillis();
        long doubled = transport.settings().redialMin().toMillis() << Math.min(failures, DOUBLINGS_MAX);
        long pause = Math.min(most, doubled);
        failures++;
        hasFailed = true;
        long jittered = pause / 2 + ThreadLocalRandom.current().nextLong(pause / 2 + 1);
        if (!closed) {
            transport.vertx().setTimer(Math.max(1, jittered), due -> dial());
        }
    }

    private void onUp(PeerSocket socket) {
        socket.establish(transport.traffic().of(peer), this);
        failures = 0;
        hasGap.set(false);
        wasUp = true;
        link = socket;
        transport.refusals().forget("node " + peer);
        LOG.infof("Peer link up: peer=%s channel=%s", peer, channel);
        reportReconnected();
        reportHeartbeatLink();
    }

    @Override
    public void received(FrameKind kind, Buffer payload) throws IOException {
        switch (kind) {
            case ANSWER -> calls.onAnswer(payload);
            case FAILURE -> calls.onFailure(payload);
            case PONG -> {}
            case HELLO, REFUSAL, PING, MESSAGE, CALL, DISCOVERY, CHALLENGE, GATEWAY ->
                throw new IOException("unexpected frame: " + kind);
        }
    }

    @Override
    public void tick() {
        Objects.requireNonNull(link).writeNow(FrameKind.PING, Buffer.buffer());
        drained();
    }

    @Override
    public boolean isPatient() {
        return transport.handlers().inbox().isOverloaded();
    }

    @Override
    public void closed(String reason) {
        link = null;
        LOG.infof("Peer link down: peer=%s channel=%s reason=%s", peer, channel, reason);
        reportHeartbeatLink();
        calls.failAll("The link to the peer broke: " + reason);
        if (reason.equals(PeerSocket.SILENT)) {
            transport.sessions().close(peer);
        }
        redial();
    }

    /** Reports a reconnection when messages were dropped on an existing connection, so that the protocol repairs the gap. */
    @Override
    public void drained() {
        if (isUp() && hasGap.getAndSet(false)) {
            reportReconnected();
        }
    }

    private void reportHeartbeatLink() {
        if (channel == Channel.URGENT && !closed) {
            transport.handlers().inbox().heartbeatLinkChanged(peer, isUp());
        }
    }

    private void reportReconnected() {
        if (channel == Channel.BULK) {
            transport.handlers().inbox().reconnected(peer);
        }
    }
}
