package io.omnisql.node.session.login;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.SingleThreadEventLoop;
import io.netty.util.concurrent.EventExecutor;
import io.omnisql.postgres.admission.ClientNetwork;
import io.omnisql.postgres.admission.UnauthenticatedConnections;
import io.quarkus.runtime.StartupEvent;
import io.quarkus.vertx.http.ManagementInterface;
import io.quarkus.vertx.http.runtime.filters.Filters;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.impl.VertxInternal;
import io.vertx.core.net.SocketAddress;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.eclipse.microprofile.config.Config;
import org.jboss.logging.Logger;

/**
 * Limits the connections to the HTTP port and to the management port whose clients have not sent a valid password or token. Each such
 * connection may stay open for at most {@value #UNAUTHENTICATED_SECONDS} seconds. Quarkus opens these ports and has no such limits, so
 * this class adds a handler to its servers. Responses on such a connection tell the client not to use it again, since its time could
 * end in the middle of the next request. Thread-safe.
 */
@Singleton
public class HttpConnections {
    static final int UNAUTHENTICATED_MAX = 500;
    static final int UNAUTHENTICATED_SECONDS = 30;

    private static final Logger LOG = Logger.getLogger(HttpConnections.class);
    private static final int BEFORE_ALL_ROUTES = 2_000;
    private static final int SEARCH_MILLIS = 50;
    private static final int SEARCHES_MAX = 1_200;

    private final ConcurrentMap<Connection, UnauthenticatedConnections.Place> places = new ConcurrentHashMap<>();
    private final Config config;

    @Inject
    HttpConnections(Config config) {
        this.config = config;
    }

    /** A TCP connection by both of its ends. */
    record Connection(InetSocketAddress client, int port) {
        static Connection of(Channel channel) {
            return new Connection(
                    (InetSocketAddress) channel.remoteAddress(),
                    ((InetSocketAddress) channel.localAddress()).getPort());
        }

        static Connection of(HttpServerRequest request) {
            SocketAddress client = request.connection().remoteAddress();
            SocketAddress local = request.connection().localAddress();
            return new Connection(new InetSocketAddress(client.hostAddress(), client.port()), local.port());
        }
    }

    /** The client of this request has sent a valid password or token. The limits no longer apply to its connection. */
    public void authenticated(HttpServerRequest request) {
        UnauthenticatedConnections.Place place = places.remove(Connection.of(request));
        if (place != null) {
            boolean _ = place.leave();
        }
    }

    void clientsPort(@Observes Filters filters) {
        filters.register(this::discourageReuse, BEFORE_ALL_ROUTES);
    }

    void managementPort(@Observes ManagementInterface management) {
        management.router().route().order(-BEFORE_ALL_ROUTES).handler(this::discourageReuse);
    }

    private void discourageReuse(RoutingContext call) {
        Connection connection = Connection.of(call.request());
        call.addHeadersEndHandler(ignored -> {
            // HTTP/2 forbids the header, and announces the end of a connection by itself.
            if (places.containsKey(connection) && call.request().version() != HttpVersion.HTTP_2) {
                call.response().putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
            }
        });
        call.next();
    }

    void begin(@Observes StartupEvent started, Vertx vertx) {
        Set<Integer> ports = new HashSet<>();
        for (String key : new String[] {"quarkus.http.port", "quarkus.http.ssl-port", "quarkus.management.port"}) {
            config.getOptionalValue(key, Integer.class).ifPresent(ports::add);
        }
        for (EventExecutor executor : ((VertxInternal) vertx).getAcceptorEventLoopGroup()) {
            var acceptor = (SingleThreadEventLoop) executor;
            acceptor.execute(() -> guard(acceptor, ports, SEARCHES_MAX));
        }
    }

    /** Quarkus opens the ports one by one after the start event and sends no event for it, so this searches until it has all. */
    private void guard(SingleThreadEventLoop acceptor, Set<Integer> missing, int searches) {
        Iterator<Channel> channels = acceptor.registeredChannelsIterator();
        while (channels.hasNext()) {
            Channel channel = channels.next();
            if (channel.localAddress() instanceof InetSocketAddress local && missing.remove(local.getPort())) {
                channel.pipeline().addFirst(new Acceptor());
                LOG.debugf("Connections are limited: port=%d", local.getPort());
            }
        }
        if (!missing.isEmpty() && searches > 1) {
            var _ = ((EventLoop) acceptor)
                    .schedule(() -> guard(acceptor, missing, searches - 1), SEARCH_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Gives each connection of one listening socket a place, and closes it when its client does not authenticate in time. */
    private final class Acceptor extends ChannelInboundHandlerAdapter {
        private final UnauthenticatedConnections unauthenticated = new UnauthenticatedConnections(UNAUTHENTICATED_MAX);

        @Override
        public void channelRead(ChannelHandlerContext server, Object accepted) {
            server.fireChannelRead(accepted); // First: a connection can be closed only when it has an event loop.
            if (accepted instanceof Channel connection
                    && connection.remoteAddress() instanceof InetSocketAddress client) {
                limit(connection, client);
            }
        }

        private void limit(Channel connection, InetSocketAddress client) {
            Connection key = Connection.of(connection);
            UnauthenticatedConnections.Place place = unauthenticated.add(ClientNetwork.of(client.getAddress()), () -> {
                var _ = connection.close();
            });
            places.put(key, place);
            Runnable expire = () -> {
                if (place.leave()) {
                    var _ = connection.close();
                }
            };
            ScheduledFuture<?> end = connection.eventLoop().schedule(expire, UNAUTHENTICATED_SECONDS, TimeUnit.SECONDS);
            connection.closeFuture().addListener(closed -> {
                boolean _ = end.cancel(false);
                places.remove(key, place);
                boolean _ = place.leave();
            });
        }
    }
}
