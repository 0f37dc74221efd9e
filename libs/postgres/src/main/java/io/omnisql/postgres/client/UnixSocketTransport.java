package io.omnisql.postgres.client;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelOption;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.vertx.core.impl.VertxBuilder;
import io.vertx.core.impl.transports.JDKTransport;
import io.vertx.core.net.ClientOptionsBase;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.SocketAddress;
import io.vertx.core.spi.VertxServiceProvider;
import java.net.UnixDomainSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * Lets Vert.x clients connect to unix sockets through the JDK's own channels, because Vert.x 4 itself needs native libraries for them.
 * It also sizes the receive buffers of all connections. Vert.x loads this class as a service.
 */
public final class UnixSocketTransport extends JDKTransport implements VertxServiceProvider {
    private static final int READ_BYTES_MIN = 8 << 10;
    private static final int READ_BYTES_MAX = 64 << 10;
    private static final int READS_PER_TURN_MAX = 16;

    /** Netty's default shrinks to 64 bytes, so that a slightly longer answer is read, and passed on, in two parts. */
    private static final RecvByteBufAllocator RECEIVE_BUFFERS = new AdaptiveRecvByteBufAllocator(
                    READ_BYTES_MIN, READ_BYTES_MIN, READ_BYTES_MAX)
            .maxMessagesPerRead(READS_PER_TURN_MAX);

    @Override
    public void init(VertxBuilder builder) {
        if (!builder.findTransport().supportsDomainSockets()) {
            builder.findTransport(this);
        }
    }

    @Override
    public void configure(ClientOptionsBase options, boolean isDomainSocket, Bootstrap bootstrap) {
        bootstrap.option(ChannelOption.RCVBUF_ALLOCATOR, RECEIVE_BUFFERS);
        super.configure(options, isDomainSocket, bootstrap);
    }

    @Override
    public void configure(NetServerOptions options, boolean isDomainSocket, ServerBootstrap bootstrap) {
        bootstrap.childOption(ChannelOption.RCVBUF_ALLOCATOR, RECEIVE_BUFFERS);
        super.configure(options, isDomainSocket, bootstrap);
    }

    @Override
    public boolean supportsDomainSockets() {
        return true;
    }

    @Override
    public java.net.SocketAddress convert(SocketAddress address) {
        return address.isDomainSocket() ? UnixDomainSocketAddress.of(address.path()) : super.convert(address);
    }

    @Override
    public @Nullable SocketAddress convert(java.net.SocketAddress address) {
        if (address instanceof UnixDomainSocketAddress unix) {
            String path = unix.getPath().toString();
            return path.isEmpty() ? null : SocketAddress.domainSocketAddress(path); // A client's own end has no name.
        }
        return super.convert(address);
    }

    @Override
    public ChannelFactory<? extends Channel> channelFactory(boolean isDomainSocket) {
        return isDomainSocket ? NioDomainSocketChannel::new : super.channelFactory(false);
    }
}
