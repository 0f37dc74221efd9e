package io.omnisql.node.postgres.client;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.vertx.core.impl.VertxBuilder;
import io.vertx.core.impl.transports.JDKTransport;
import io.vertx.core.net.SocketAddress;
import io.vertx.core.spi.VertxServiceProvider;
import java.net.UnixDomainSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * Lets Vert.x clients connect to unix sockets through the JDK's own channels, because Vert.x 4 itself needs native libraries for them.
 * Vert.x loads this class as a service.
 */
public final class UnixSocketTransport extends JDKTransport implements VertxServiceProvider {
    @Override
    public void init(VertxBuilder builder) {
        if (!builder.findTransport().supportsDomainSockets()) {
            builder.findTransport(this);
        }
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
