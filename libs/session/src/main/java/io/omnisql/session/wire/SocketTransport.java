package io.omnisql.session.wire;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.RecvByteBufAllocator;
import io.vertx.core.Vertx;
import io.vertx.core.impl.transports.NioTransport;
import io.vertx.core.internal.VertxBootstrap;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.net.TcpConfig;
import io.vertx.core.spi.VertxServiceProvider;
import java.util.function.Consumer;

/**
 * The JDK's sockets, with two things for which Vert.x has no option: the sizes of all receive buffers, and a look at each accepted
 * connection before its first byte. Vert.x loads this class as a service.
 */
public final class SocketTransport extends NioTransport implements VertxServiceProvider {
    static final int READ_BYTES_MIN = 8 << 10;
    static final int READ_BYTES_MAX = 64 << 10;

    /** Then the other sockets of the event loop have their turn. */
    static final int READS_PER_TURN_MAX = 4;

    /** Netty's default shrinks to 64 bytes, so that a slightly longer answer is read, and passed on, in two parts. */
    private static final RecvByteBufAllocator RECEIVE_BUFFERS = new AdaptiveRecvByteBufAllocator(
                    READ_BYTES_MIN, READ_BYTES_MIN, READ_BYTES_MAX)
            .maxMessagesPerRead(READS_PER_TURN_MAX);

    private volatile Consumer<Channel> observer = _ -> {};

    /** Passes the connections that any port accepts from now on to the observer, on the thread that accepts them. */
    public static void observeAccepted(Vertx vertx, Consumer<Channel> observer) {
        ((SocketTransport) ((VertxInternal) vertx).transport()).observer = observer;
    }

    @Override
    public void init(VertxBootstrap vertx) {
        vertx.transport(this);
    }

    @Override
    public void configure(TcpConfig config, boolean isDomainSocket, Bootstrap bootstrap) {
        bootstrap.option(ChannelOption.RECVBUF_ALLOCATOR, RECEIVE_BUFFERS);
        super.configure(config, isDomainSocket, bootstrap);
    }

    @Override
    public void configure(TcpConfig config, boolean isDomainSocket, ServerBootstrap bootstrap) {
        bootstrap.handler(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext port, Object accepted) {
                port.fireChannelRead(accepted); // First: a connection can be closed only when it has an event loop.
                observer.accept((Channel) accepted);
            }
        });
        bootstrap.childOption(ChannelOption.RECVBUF_ALLOCATOR, RECEIVE_BUFFERS);
        super.configure(config, isDomainSocket, bootstrap);
    }
}
