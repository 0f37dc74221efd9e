package io.omnisql.session.wire;

import io.omnisql.postgres.server.ClientLog;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.SocketAddress;
import java.net.UnixDomainSocketAddress;

/** Opens connections to this node's PostgreSQL. Thread-safe. */
public final class Sockets implements AutoCloseable {
    private static final int CONNECT_MILLIS = 5_000;

    private final NetClient client;
    private final ClientLog log;

    /** Opens nothing yet. */
    public Sockets(Vertx vertx, ClientLog log) {
        this.log = log;
        this.client = vertx.createNetClient(new NetClientOptions().setConnectTimeout(CONNECT_MILLIS));
    }

    /** Connects on the caller's event loop. Fails after {@link #close}. */
    public Future<Link> connect(UnixDomainSocketAddress address) {
        return open(address).map(Link.class::cast);
    }

    /** Connects for a session with this StartupMessage, which the caller sends. Its lines in the log get the client's address. */
    public Future<Link> connect(UnixDomainSocketAddress address, Buffer startup) {
        return open(address).map(link -> {
            BackendRegistration.install(link.channel(), startup, log);
            return link;
        });
    }

    private Future<SocketLink> open(UnixDomainSocketAddress address) {
        SocketAddress path = SocketAddress.domainSocketAddress(address.getPath().toString());
        try {
            return client.connect(path).map(SocketLink::new);
        } catch (IllegalStateException closed) {
            return Future.failedFuture(closed);
        }
    }

    /** Sends a message that has no answer. Completes when the other side has closed the connection. */
    public static Future<Void> sendOnly(Future<Link> connecting, Buffer message) {
        return ask(connecting, message).mapEmpty();
    }

    /** Sends a message. The result tells whether the other side has sent anything before it closed the connection. */
    public static Future<Boolean> ask(Future<Link> connecting, Buffer message) {
        return connecting.compose(link -> {
            Promise<Boolean> closed = Promise.promise();
            link.listen(new Link.Listener() {
                private boolean hasAnswered;

                @Override
                public void received(Buffer bytes) {
                    hasAnswered = true;
                }

                @Override
                public void closed() {
                    closed.complete(hasAnswered);
                }
            });
            link.write(message);
            return closed.future();
        });
    }

    /** Closes all connections. */
    @Override
    public void close() {
        var _ = client.close();
    }
}
