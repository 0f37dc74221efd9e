package io.omnisql.node.api.connections;

import io.netty.channel.Channel;
import io.omnisql.postgres.admission.ClientNetwork;
import io.omnisql.postgres.admission.UnauthenticatedConnections;
import io.omnisql.session.wire.SocketTransport;
import io.quarkus.runtime.StartupEvent;
import io.quarkus.vertx.http.ManagementInterface;
import io.quarkus.vertx.http.runtime.filters.Filters;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.SocketAddress;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;

/**
 * Limits the connections to the HTTP port and to the management port whose clients have not sent a valid password or token. Each such
 * connection may stay open for at most {@value #UNAUTHENTICATED_SECONDS} seconds. Quarkus opens these ports and has no such limits, so
 * this class watches what they accept. Responses on such a connection tell the client not to use it again, since its time could
 * end in the middle of the next request. Thread-safe.
 */
@Singleton
public class HttpConnections {
    static final int UNAUTHENTICATED_MAX = 500;
    static final int UNAUTHENTICATED_SECONDS = 30;

    private static final int BEFORE_ALL_ROUTES = 2_000;

    private final ConcurrentMap<Connection, UnauthenticatedConnections.Place> places = new ConcurrentHashMap<>();
    private final Config config;

    @Inject
    HttpConnections(Config config) {
        this.config = config;
    }

    /** A TCP connection by both of its ends. */
    record Connection(InetSocketAddress client, int port) {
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
        Predicate<InetSocketAddress> isHttp = httpAddresses(config);
        Map<Integer, UnauthenticatedConnections> ports = new ConcurrentHashMap<>();
        SocketTransport.observeAccepted(vertx, connection -> {
            if (connection.localAddress() instanceof InetSocketAddress local
                    && connection.remoteAddress() instanceof InetSocketAddress client
                    && isHttp.test(local)) {
                var ofPort = ports.computeIfAbsent(
                        local.getPort(), _ -> new UnauthenticatedConnections(UNAUTHENTICATED_MAX));
                limit(connection, new Connection(client, local.getPort()), ofPort);
            }
        });
    }

    /**
     * Tells the local addresses of HTTP connections. The SQL port or the port for peers can have the same number: on another address, or that for
     * HTTPS, which Quarkus has even without a certificate.
     */
    static Predicate<InetSocketAddress> httpAddresses(Config config) {
        List<Integer> numbers = Stream.of("quarkus.http.port", "quarkus.http.ssl-port", "quarkus.management.port")
                .flatMap(key -> config.getOptionalValue(key, Integer.class).stream())
                .toList();
        List<InetSocketAddress> others = Stream.of("omnisql.sql", "omnisql.peer")
                .flatMap(name ->
                        config.getOptionalValue(name + ".port", Integer.class).filter(numbers::contains).stream()
                                .map(port ->
                                        new InetSocketAddress(config.getValue(name + ".host", String.class), port)))
                .toList();
        return local -> numbers.contains(local.getPort()) && others.stream().noneMatch(bound -> accepts(bound, local));
    }

    private static boolean accepts(InetSocketAddress bound, InetSocketAddress local) {
        return bound.equals(local)
                || (bound.getPort() == local.getPort()
                        && !bound.isUnresolved()
                        && bound.getAddress().isAnyLocalAddress());
    }

    /** Gives the connection a place, and closes it when its client does not authenticate in time. */
    private void limit(Channel connection, Connection key, UnauthenticatedConnections ofPort) {
        UnauthenticatedConnections.Place place = ofPort.add(ClientNetwork.of(key.client.getAddress()), () -> {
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
