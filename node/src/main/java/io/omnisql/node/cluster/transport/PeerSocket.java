package io.omnisql.node.cluster.transport;

import io.netty.buffer.ByteBuf;
import io.omnisql.base.concurrent.Timers;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.buffer.BufferInternal;
import io.vertx.core.internal.net.NetSocketInternal;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * One TCP connection with a peer, whichever side dialled. Sends and receives frames and detects a dead connection. Used on one
 * event loop; only the sender may be used by any thread.
 */
final class PeerSocket {
    private static final int FIRST_FRAME_BYTES_MAX = DiscoveryService.BYTES_MAX + MutualAuthentication.PROOF_BYTES;

    private static final int PATIENCE = 3;

    private final Vertx vertx;
    private final NetSocket socket;
    private final TransportSettings settings;

    private final FrameCodec.Parser parser;
    private final FrameSender sender;
    private final long openedNanos = System.nanoTime();
    /** The reason for closing a connection whose peer has not answered in time. */
    static final String SILENT = "silent for too long";

    private final long timer;
    private Events events;
    private long lastBytesNanos = openedNanos;
    private Traffic.@Nullable Tally tally; // Null until the handshake is done.
    private boolean closing;
    private String reason = "closed by the other side during the handshake; its log may say why";

    /** Receives the events of a connection: first its handshake, then the established link. */
    interface Events extends FrameCodec.Receiver {
        /** Called at each {@link TransportSettings#pingInterval} interval after the handshake. */
        default void tick() {}

        /** Whether the established link may be silent for longer, because this node is overloaded and its peers may be too. */
        default boolean isPatient() {
            return false;
        }

        /** The send queue is empty. */
        default void drained() {}

        /** The connection has ended. Called once. */
        void closed(String reason);
    }

    /** Call this constructor on the socket's event loop. */
    PeerSocket(Vertx vertx, NetSocket socket, TransportSettings settings, Events events) {
        this.vertx = vertx;
        this.socket = socket;
        this.settings = settings;
        this.events = events;
        this.parser = new FrameCodec.Parser(FIRST_FRAME_BYTES_MAX, FIRST_FRAME_BYTES_MAX, this::onFrame);
        this.sender = new FrameSender(vertx.getOrCreateContext(), socket, settings, () -> this.events.drained());
        Duration interval = settings.pingInterval();
        this.timer = vertx.setPeriodic(Timers.about(interval).toMillis(), interval.toMillis(), id -> onTimer());
        socket.exceptionHandler(failure -> reason = String.valueOf(failure.getMessage()));
        socket.closeHandler(closed -> onClosed());
        socket.handler(this::onBytes);
    }

    FrameSender sender() {
        return sender;
    }

    /** Raises the limit of the handshake's payload. Only for a connection that this node has dialled. */
    void allowFirstFrame(int bytes) {
        parser.widen(bytes + MutualAuthentication.PROOF_BYTES, bytes + MutualAuthentication.PROOF_BYTES);
    }

    /** Passes the further events of the handshake to its next step. */
    void continueHandshake(Events step) {
        events = step;
    }

    /** Ends the handshake. Frames may now be as large as the settings allow, and the time limit counts from the last byte. */
    void establish(Traffic.Tally counts, Events link) {
        events = link;
        tally = counts;
        reason = "closed by the peer";
        counts.links().increment();
        sender.count(counts);
        parser.widen(settings.frameBytesMax(), settings.messageBytesMax());
        ((NetSocketInternal) socket).messageHandler(message -> onPooledBytes((ByteBuf) message));
    }

    /** Writes one small frame immediately, bypassing the queue. */
    void writeNow(FrameKind kind, Buffer payload) {
        for (Buffer frame : FrameCodec.encode(kind, payload, settings.frameBytesMax())) {
            socket.write(frame);
            if (tally != null) {
                tally.sent(1, frame.length());
            }
        }
    }

    /** Sends the reason to the other side, then closes the connection. Call it only after the other side is verified. */
    void refuse(String why) {
        reason = why;
        closing = true;
        Buffer text = Buffer.buffer(why);
        Buffer bounded = text.slice(0, Math.min(text.length(), Handshake.BYTES_MAX));
        Buffer frame = FrameCodec.encode(FrameKind.REFUSAL, bounded, Handshake.BYTES_MAX)
                .getFirst();
        socket.write(frame).onComplete(written -> socket.close());
    }

    void close(String why) {
        reason = why;
        closing = true;
        socket.close();
    }

    /** Hands the connection over to the caller, who sets new handlers. It carries no more frames. */
    NetSocket detach() {
        closing = true;
        vertx.cancelTimer(timer);
        sender.close();
        socket.handler(null);
        socket.exceptionHandler(null);
        socket.closeHandler(null);
        return socket;
    }

    /** The parser copies the bytes, so Vert.x need not copy them first. */
    private void onPooledBytes(ByteBuf bytes) {
        try {
            onBytes(BufferInternal.buffer(bytes.slice()));
        } finally {
            bytes.release();
        }
    }

    private void onBytes(Buffer bytes) {
        if (closing) {
            return;
        }
        lastBytesNanos = System.nanoTime();
        if (tally != null) {
            tally.bytesIn().add(bytes.length());
        }
        try {
            parser.handle(bytes);
        } catch (UncheckedIOException wrong) {
            close(String.valueOf(wrong.getMessage()));
        }
    }

    private void onFrame(FrameKind kind, Buffer payload) throws IOException {
        if (tally != null) {
            tally.framesIn().increment();
        }
        if (!closing) {
            events.received(kind, payload);
        }
    }

    private void onTimer() {
        boolean established = tally != null;
        long since = established ? lastBytesNanos : openedNanos;
        long silenceNanosMax = settings.silenceMax().toNanos() * (events.isPatient() ? PATIENCE : 1);
        if (System.nanoTime() - since > silenceNanosMax) {
            close(established ? SILENT : "no handshake in time");
            SessionSockets.abort(socket);
        } else if (established) {
            events.tick();
        }
    }

    private void onClosed() {
        closing = true;
        vertx.cancelTimer(timer);
        sender.close();
        events.closed(reason);
    }
}
