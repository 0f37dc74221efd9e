package io.omnisql.session.wire;

import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.buffer.BufferInternal;
import io.vertx.core.internal.net.NetSocketInternal;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.SocketAddress;
import io.vertx.core.net.impl.ConnectionBase;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** A link over a TCP or Unix socket. */
public final class SocketLink implements Link {
    private static final Logger LOG = Logger.getLogger(SocketLink.class);
    private static final int WRITES_PER_FLUSH_MAX = 16;

    /** The kernel's buffer keeps the connection busy, so the queue before it can be short. */
    private static final WriteBufferWaterMark QUEUE = new WriteBufferWaterMark(4 << 10, 8 << 10);

    private final NetSocket socket;
    private final ChannelHandlerContext netty;
    private final ChannelHandlerContext output;
    private @Nullable Listener listener;
    private boolean isDrainDue;
    private boolean isClosed;

    /** Takes over the handlers of the socket. */
    public SocketLink(NetSocket socket) {
        this.socket = socket;
        this.netty = ((NetSocketInternal) socket).channelHandlerContext();
        var flushes = new Output();
        this.output = netty.pipeline().addBefore(netty.name(), null, flushes).context(flushes);
        netty.channel().config().setWriteBufferWaterMark(QUEUE);
        socket.handler(this::received);
        socket.exceptionHandler(failure -> {
            LOG.debugf("Connection of a session failed: cause=%s", failure.getMessage());
            var _ = socket.close();
        });
        socket.closeHandler(ignored -> {
            isClosed = true;
            drained();
        });
        socket.endHandler(ignored -> ended());
    }

    /** The channel, only for its options. */
    public Channel channel() {
        return netty.channel();
    }

    /** The other end; null if the connection was reset before it was accepted. */
    public @Nullable SocketAddress remote() {
        return socket.remoteAddress();
    }

    @Override
    public void listen(Listener next) {
        listener = next;
    }

    /** Bypasses the write queue of Vert.x, which takes 16 further buffers of any size before it is full. */
    @Override
    public void write(Buffer bytes) {
        if (!isClosed) {
            var _ = netty.writeAndFlush(((BufferInternal) bytes).getByteBuf(), netty.voidPromise());
            if (!netty.channel().isWritable()) {
                output.flush();
            }
        }
    }

    @Override
    public boolean isFull() {
        boolean isFull = !isClosed && !netty.channel().isWritable();
        isDrainDue |= isFull;
        return isFull;
    }

    @Override
    public long heldBytes() {
        return isFull() ? QUEUE.low() + netty.channel().bytesBeforeWritable() : 0;
    }

    /** Bypasses the pause of Vert.x, which reads further buffers into a queue. */
    @Override
    public void setPaused(boolean pause) {
        ChannelConfig config = netty.channel().config();
        if (config.isAutoRead() == pause) {
            config.setAutoRead(!pause);
        }
    }

    @Override
    public void close() {
        listener = null;
        if (isFull()) {
            // An orderly close would wait forever for a peer that does not read.
            var _ = netty.close();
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

    /** Bytes leave after the loop has read all its sockets. Otherwise each peer that wakes up would interrupt it. */
    private final class Output extends FlushConsolidationHandler {
        Output() {
            super(WRITES_PER_FLUSH_MAX, true);
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext context) throws Exception {
            super.channelWritabilityChanged(context);
            if (isDrainDue && context.channel().isWritable()) {
                isDrainDue = false;
                ((ConnectionBase) socket).context().emit(_ -> drained());
            }
        }
    }
}
