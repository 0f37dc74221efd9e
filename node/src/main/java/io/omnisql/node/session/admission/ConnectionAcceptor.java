package io.omnisql.node.session.admission;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.ScheduledFuture;
import io.omnisql.node.session.admission.HttpConnections.Connection;
import java.net.InetSocketAddress;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;

/**
 * Registers each connection that a listening socket accepts as unauthenticated, and closes it when its client does not authenticate in
 * time.
 */
final class ConnectionAcceptor extends ChannelInboundHandlerAdapter {
    private final UnauthenticatedConnections unauthenticated;
    private final ConcurrentMap<Connection, UnauthenticatedConnections.Place> places;

    /** @param places receives the place of each connection, to be released when the client authenticates */
    ConnectionAcceptor(int connectionsMax, ConcurrentMap<Connection, UnauthenticatedConnections.Place> places) {
        this.unauthenticated = new UnauthenticatedConnections(connectionsMax);
        this.places = places;
    }

    @Override
    public void channelRead(ChannelHandlerContext server, Object accepted) {
        server.fireChannelRead(accepted); // First: a connection can be closed only when it has an event loop.
        if (accepted instanceof Channel connection && connection.remoteAddress() instanceof InetSocketAddress client) {
            limit(connection, client);
        }
    }

    private void limit(Channel connection, InetSocketAddress client) {
        Connection key = Connection.of(connection);
        UnauthenticatedConnections.Place place =
                unauthenticated.add(ClientNetwork.of(client.getAddress()), () -> close(connection));
        places.put(key, place);
        ScheduledFuture<?> end = connection
                .eventLoop()
                .schedule(
                        () -> {
                            if (place.leave()) {
                                close(connection);
                            }
                        },
                        HttpConnections.UNAUTHENTICATED_SECONDS,
                        TimeUnit.SECONDS);
        connection.closeFuture().addListener(closed -> {
            boolean _ = end.cancel(false);
            places.remove(key, place);
            boolean _ = place.leave();
        });
    }

    private static void close(Channel connection) {
        var _ = connection.close();
    }
}
