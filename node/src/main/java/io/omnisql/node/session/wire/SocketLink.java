package io.omnisql.node.session.wire;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.SocketAddress;
import io.vertx.core.net.impl.NetSocketInternal;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** A link over a TCP or Unix socket. */
public final class SocketLink implements Link {
    private static final Logger LOG = Logger.getLogger(SocketLink.class);
    private static final int WRITES_PER_FLUSH_MAX = 16;

    private final NetSocket socket;
    private @Nullable Listener listener;
    private boolean isPaused;
    private boolean isClosed;

    /** Takes over the handlers of the socket. */
    public SocketLink(NetSocket socket) {
        this.socket = socket;
        ChannelHandlerContext context = ((NetSocketInternal) socket).channelHandlerContext();
        // Bytes leave after the loop has read all its sockets. Otherwise each peer that wakes up would interrupt it.
        context.pipeline().addBefore(context.name(), null, new FlushConsolidationHandler(WRITES_PER_FLUSH_MAX, true));
        socket.handler(this::received);
        socket.drainHandler(ignored -> drained());
        socket.exceptionHandler(failure -> {
            LOG.debugf("Connection of a session failed: cause=%s", failure.getMessage());
            var _ = socket.close();
        });
        // Vert.x reports the close at once, and the end after the bytes that a pause has held back.
        socket.closeHandler(ignored -> {
            isClosed = true;
            drained();
        });
        socket.endHandler(ignored -> ended());
    }

    /** The channel, only for its options. */
    public Channel channel() {
        return ((NetSocketInternal) socket).channelHandlerContext().channel();
    }

    /** The other end; null if the connection was reset before it was accepted. */
    public @Nullable SocketAddress remote() {
        return socket.remoteAddress();
    }

    @Override
    public void listen(Listener next) {
        listener = next;
    }

    @Override
    public void write(Buffer bytes) {
        if (!isClosed) {
            socket.write(bytes, null);
        }
    }

    @Override
    public boolean isFull() {
        return !isClosed && socket.writeQueueFull();
    }

    @Override
    public void setPaused(boolean pause) {
        if (pause != isPaused) {
            isPaused = pause;
            var _ = pause ? socket.pause() : socket.resume();
        }
    }

    @Override
    public void close() {
        listener = null;
        if (isFull()) {
            // An orderly close would wait forever for a peer that does not read.
            var _ = ((NetSocketInternal) socket).channelHandlerContext().close();
        } else {
            var _ = socket.close();
        }
        isClosed = true;
    }

    private void received(Buffer bytes) {
        if (listener != null) {
            listener.received(bytes);
        }
    }

    private void drained() {
        if (listener != null) {
            listener.drained();
        }
    }

    private void ended() {
        isClosed = true;
        Listener last = listener;
        listener = null;
        if (last != null) {
            last.closed();
        }
    }
}
