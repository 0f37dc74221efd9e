package io.omnisql.node.cluster.transport;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.net.BindException;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The listening socket for peers. A connection that is not verified yet has a short time limit, which includes the TLS handshake.
 * Such connections are counted separately. When there are too many, the port closes the oldest one of the address that has the
 * most. An unknown client therefore cannot block peers, which need only a moment. Used on one event loop.
 */
final class PeerPort {
    /** Maximum number of connections that are not verified yet. */
    static final int UNVERIFIED_MAX = 256;

    private static final int BIND_ATTEMPTS = 40;
    private static final int BIND_PAUSE_MILLIS = 50;

    private final Vertx vertx;

    private final TransportSettings settings;
    private final Handlers handlers;
    private volatile NetServer server;
    private final Map<NetSocket, Unverified> unproven = new LinkedHashMap<>(); // The oldest first.

    private static final class Unverified {
        private final NetSocket socket;
        private final String address;
        private @Nullable PeerSocket peer; // Null during the handshake of TLS.
        private boolean isRefused;

        private Unverified(NetSocket socket) {
            this.socket = socket;
            this.address = String.valueOf(socket.remoteAddress().host());
        }
    }

    /** The members' hosts, and the handlers. {@code refused} gets address and reason when a connection ends in its handshake. */
    record Handlers(
            Supplier<Collection<String>> hosts,
            DiscoveryService.Handler discovery,
            Hellos hellos,
            Hellos gateways,
            BiConsumer<String, String> refused) {}

    /** Receives the hellos of nodes that have proven that they belong to this cluster. An exception ends the connection. */
    interface Hellos {
        void received(AcceptedHandshake handshake, Buffer hello) throws IOException;
    }

    /** Does not listen before {@link #listen}. Throws {@link IllegalArgumentException} when the settings would accept any client. */
    PeerPort(Vertx vertx, TransportSettings settings, Handlers handlers) {
        this.vertx = vertx;
        this.settings = settings.checked();
        this.handlers = handlers;
        this.server = createServer();
    }

    private NetServer createServer() {
        NetServerOptions options = new NetServerOptions(settings.listen())
                .setSsl(false) // TLS begins when the connection is counted.
                .setSslHandshakeTimeout(settings.silenceMax().toMillis())
                .setSslHandshakeTimeoutUnit(TimeUnit.MILLISECONDS)
                .setTcpNoDelay(true)
                .setTcpKeepAlive(true);
        return vertx.createNetServer(options).connectHandler(this::accept);
    }

    Future<NetServer> listen() {
        return listen(BIND_ATTEMPTS);
    }

    /** Java releases a closed port only at its selector's next turn, so the port of discovery may still be bound. */
    private Future<NetServer> listen(int attempts) {
        return server.listen()
                .recover(failure -> failure instanceof BindException && attempts > 1
                        ? vertx.timer(BIND_PAUSE_MILLIS).compose(_ -> listenAgain(attempts - 1))
                        : Future.failedFuture(failure));
    }

    /** A server that has failed to listen cannot be used again. */
    private Future<NetServer> listenAgain(int attempts) {
        var _ = server.close();
        server = createServer();
        return listen(attempts);
    }

    Future<Void> close() {
        return server.close();
    }

    private void accept(NetSocket socket) {
        if (unproven.size() >= UNVERIFIED_MAX) {
            closeOne();
        }
        var arrived = new Unverified(socket);
        unproven.put(socket, arrived);
        if (!settings.isEncrypted()) {
            arrived.peer = handshake(socket);
            return;
        }
        socket.closeHandler(closed -> unproven.remove(socket));
        socket.pause(); // Data behind the handshake waits for its reader.
        socket.upgradeToSsl()
                .onSuccess(encrypted -> {
                    arrived.peer = handshake(socket);
                    socket.resume();
                })
                .onFailure(failure -> refuse(arrived, "no TLS: " + failure.getMessage()));
    }

    private PeerSocket handshake(NetSocket socket) {
        return new AcceptedHandshake(vertx, socket, settings, handlers, () -> unproven.remove(socket)).socket();
    }

    private void closeOne() {
        Map<String, Long> counts =
                unproven.values().stream().collect(Collectors.groupingBy(each -> each.address, Collectors.counting()));
        long most = Collections.max(counts.values());
        Unverified oldest = unproven.values().stream()
                .filter(each -> Long.valueOf(most).equals(counts.get(each.address)))
                .findFirst()
                .orElseThrow();
        refuse(oldest, "too many connections that are not verified yet");
    }

    private void refuse(Unverified connection, String reason) {
        if (connection.isRefused) {
            return;
        }
        connection.isRefused = true;
        unproven.remove(connection.socket);
        PeerSocket peer = connection.peer;
        if (peer != null) {
            peer.close(reason);
            return;
        }
        handlers.refused().accept(connection.address, reason);
        connection.socket.close();
    }
}
