package io.omnisql.node.replication.engine;

import io.omnisql.postgres.server.PostgresServer;
import io.omnisql.session.cluster.Primary;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.SocketAddress;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jboss.logging.Logger;

/** Carries the session of pg_rewind over a peer connection, because the PostgreSQL servers cannot reach each other. */
final class RewindTunnel implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger(RewindTunnel.class);
    private static final int BUFFER_BYTES = 64 << 10;
    private static final long CONNECT_SECONDS_MAX = 10;

    private final ServerSocketChannel listener;
    private final ExecutorService writer = Executors.newSingleThreadExecutor(
            Thread.ofVirtual().name("rewind-down").factory());
    private volatile boolean hasAccepted;
    private volatile boolean hasReceived;

    private RewindTunnel(ServerSocketChannel listener) {
        this.listener = listener;
    }

    /** Opens the socket for one session of pg_rewind on this node. {@code dial} runs on the event loop. */
    static RewindTunnel open(PostgresServer server, Context loop, Supplier<Future<NetSocket>> dial) throws IOException {
        var tunnel = new RewindTunnel(server.listen(PostgresServer.REWIND_PORT));
        Thread.ofVirtual().name("rewind-up").start(() -> tunnel.run(loop, dial));
        return tunnel;
    }

    private void run(Context loop, Supplier<Future<NetSocket>> dial) {
        var connected = new CompletableFuture<NetSocket>();
        try (SocketChannel local = listener.accept()) {
            hasAccepted = true;
            loop.runOnContext(ignored -> dial.get()
                    .onSuccess(peer -> connected.complete(forwardTo(local, peer)))
                    .onFailure(connected::completeExceptionally));
            NetSocket peer = connected.get(CONNECT_SECONDS_MAX, TimeUnit.SECONDS);
            var bytes = new byte[BUFFER_BYTES];
            InputStream in = Channels.newInputStream(local);
            for (int count = in.read(bytes); count >= 0; count = in.read(bytes)) {
                var _ = peer.write(Buffer.buffer(count).appendBytes(bytes, 0, count))
                        .toCompletionStage()
                        .toCompletableFuture()
                        .get();
            }
        } catch (IOException | ExecutionException | TimeoutException | InterruptedException e) {
            LOG.debugf("The connection of pg_rewind has ended: cause=%s", e); // pg_rewind reports it.
        } finally {
            var _ = connected.thenAccept(NetSocket::close);
        }
    }

    private NetSocket forwardTo(SocketChannel local, NetSocket peer) {
        OutputStream out = Channels.newOutputStream(local);
        peer.closeHandler(closed -> onWriter(peer, () -> out.close()));
        return peer.handler(bytes -> {
            hasReceived = true;
            onWriter(peer.pause(), () -> out.write(bytes.getBytes()));
        });
    }

    /** Whether the source has sent anything. If it has not when the tunnel is closed, pg_rewind gets nothing. */
    boolean hasReceived() {
        return hasReceived;
    }

    /** Whether pg_rewind runs, and has changed nothing yet. */
    boolean awaitsSource() {
        return hasAccepted && !hasReceived && listener.isOpen();
    }

    @FunctionalInterface
    private interface Blocking {
        void run() throws IOException;
    }

    /** Runs the action outside the event loop, after the earlier ones, and then lets the peer send more. */
    private void onWriter(NetSocket peer, Blocking action) {
        try {
            writer.execute(() -> {
                try {
                    action.run();
                    peer.resume();
                } catch (IOException e) {
                    var _ = peer.close();
                }
            });
        } catch (RejectedExecutionException ended) {
            var _ = peer.close();
        }
    }

    /**
     * The other end: connects a peer's pg_rewind with this node's primary. The rewound data must replay up to the primary's position at
     * the end of the session, so a barrier then makes the log reach it. The result completes at that end.
     */
    static Future<Void> serve(NetSocket peer, Primary primary, NetClient client) {
        peer.pause();
        return client.connect(SocketAddress.domainSocketAddress(
                        primary.socketAddress().getPath().toString()))
                .onFailure(failure -> peer.close())
                .compose(postgres -> {
                    var _ = peer.pipeTo(postgres);
                    return postgres.pipeTo(peer).onComplete(ended -> {
                        var _ = primary.barrier();
                    });
                });
    }

    @Override
    public void close() throws IOException {
        writer.shutdown();
        listener.close();
    }
}
