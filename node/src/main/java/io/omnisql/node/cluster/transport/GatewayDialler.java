package io.omnisql.node.cluster.transport;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.SocketAddress;
import java.util.UUID;
import java.util.function.Function;

/** Opens a gateway's connections to the members' ports for peers. Thread-safe. */
public final class GatewayDialler implements AutoCloseable {
    private final Vertx vertx;
    private final TransportSettings settings;
    private final NetClient client;

    /** A gateway's link to one member, and the sessions that belong to it. */
    public final class Line {
        private final SocketAddress address;
        private final UUID id;
        private final GatewayLink link;
        private final DialQueue dials = new DialQueue();

        private Line(SocketAddress address, UUID id, GatewayLink link) {
            this.address = address;
            this.id = id;
            this.link = link;
        }

        /** The connection for calls. */
        public GatewayLink link() {
            return link;
        }

        /** Like {@link PeerTransport#openSession}. */
        public Future<NetSocket> openSession() {
            return dials.run(
                    vertx.getOrCreateContext(),
                    () -> dial(address, new GatewayHello(id, true), PeerSocket::detach)
                            .onSuccess(link::adopt));
        }
    }

    /** Throws {@link IllegalArgumentException} if the settings do not let it verify the members. */
    public GatewayDialler(Vertx vertx, TransportSettings settings) {
        this.vertx = vertx;
        this.settings = settings.checked();
        this.client = vertx.createNetClient(new NetClientOptions(settings.dial())
                .setTcpNoDelay(true)
                .setTcpKeepAlive(true)
                .setConnectTimeout((int) settings.silenceMax().toMillis()));
    }

    /** Connects to the member at this host:port. Call it on the event loop on which the handler is to get the member's calls. */
    public Future<Line> connect(String address, CallHandler handler) {
        SocketAddress where = PeerDirectory.Peer.address(address);
        UUID id = UUID.randomUUID();
        return dial(where, new GatewayHello(id, false), socket -> {
            var link = new GatewayLink(vertx, socket, settings);
            link.serve(handler);
            return new Line(where, id, link);
        });
    }

    /** The function runs before the next frame is read. */
    private <T> Future<T> dial(SocketAddress address, GatewayHello hello, Function<PeerSocket, T> accepted) {
        return client.connect(address).compose(socket -> {
            var handshake = new DialledHandshake(vertx, socket, settings, FrameKind.GATEWAY, hello.encode());
            return handshake.answer().map(_ -> accepted.apply(handshake.socket()));
        });
    }

    /** Closes all connections. Does not block. */
    @Override
    public void close() {
        var _ = client.close();
    }
}
