package io.omnisql.node.cluster.transport;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.NetSocket;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The listening socket for peers. A connection that is not verified yet has a short time limit, which includes the TLS handshake.
 * Such connections are counted separately. When there are too many, the port closes the oldest one of the address that has the
 * most. An unknown client therefore cannot block peers, which need only a moment. Used on one event loop.
 */
final class PeerPort {
    /** Maximum number of connections that are not verified yet. */
    static final int UNVERIFIED_MAX = 64;

    private static final String PURPOSE = "omnisql peers";

    private final TransportSettings settings;
    private final BiConsumer<String, String> refused;
    private final NetServer server;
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

    /**
     * Does not listen before {@link #listen}.
     *
     * @param refused receives the address and the reason of each connection that ends before {@code connected} gets it
     * @param connected takes each connection, after the TLS handshake if the settings require one, and must {@link #release} it
     * @throws IllegalArgumentException when the settings would accept any client
     */
    PeerPort(
            Vertx vertx,
            TransportSettings settings,
            BiConsumer<String, String> refused,
            Function<NetSocket, PeerSocket> connected) {
        this.settings = settings.checked();
        this.refused = refused;
        NetServerOptions options = new NetServerOptions(settings.listen())
                .setSsl(false) // TLS begins when the connection is counted.
                .setSslHandshakeTimeout(settings.silenceMax().toMillis())
                .setSslHandshakeTimeoutUnit(TimeUnit.MILLISECONDS)
                .setTcpNoDelay(true)
                .setTcpKeepAlive(true);
        this.server = vertx.createNetServer(options).connectHandler(socket -> accept(socket, connected));
    }

    /** Creates the proof for this port that both sides know the secret. */
    static MutualAuthentication proof(ClusterSecret secret, MutualAuthentication.Side side) {
        return new MutualAuthentication(secret, PURPOSE, side);
    }

    Future<NetServer> listen() {
        return server.listen();
    }

    int port() {
        return server.actualPort();
    }

    Future<Void> close() {
        return server.close();
    }

    private void accept(NetSocket socket, Function<NetSocket, PeerSocket> connected) {
        if (unproven.size() >= UNVERIFIED_MAX) {
            closeOne();
        }
        var arrived = new Unverified(socket);
        unproven.put(socket, arrived);
        if (!settings.isEncrypted()) {
            arrived.peer = connected.apply(socket);
            return;
        }
        socket.closeHandler(closed -> release(socket));
        socket.pause(); // Data behind the handshake waits for its reader.
        socket.upgradeToSsl()
                .onSuccess(encrypted -> {
                    arrived.peer = connected.apply(socket);
                    socket.resume();
                })
                .onFailure(failure -> refuse(arrived, "no TLS: " + failure.getMessage()));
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
        release(connection.socket);
        PeerSocket peer = connection.peer;
        if (peer != null) {
            peer.close(reason);
            return;
        }
        refused.accept(connection.address, reason);
        connection.socket.close();
    }

    /** Stops counting a connection as unverified, because it is verified or has ended. */
    void release(NetSocket socket) {
        unproven.remove(socket);
    }
}
