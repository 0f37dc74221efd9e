package io.omnisql.node.cluster.transport;

import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Requests between nodes that are not connected as peers yet, on the port for peers. A connection carries one request and one
 * response. Both sides first prove that they belong to the same cluster. The contents are opaque here.
 */
public final class DiscoveryService implements AutoCloseable {
    /** Maximum length of a request and of a response. */
    public static final int BYTES_MAX = 32 << 10;

    private static final Duration STOP_MAX = Duration.ofSeconds(10);

    private final Vertx vertx;
    private final TransportSettings settings;
    private final NetClient client;
    private @Nullable PeerPort port;

    /** Answers requests. Called on an event loop: must not block. */
    @FunctionalInterface
    public interface Handler {
        /** Returns the response, of at most {@link #BYTES_MAX} bytes. Throws when the request is malformed. */
        byte[] answer(byte[] request) throws IOException;
    }

    /** Creates a service that only sends requests until {@link #listen}. */
    public DiscoveryService(Vertx vertx, TransportSettings settings) {
        this.vertx = vertx;
        this.settings = settings.checked();
        this.client = vertx.createNetClient(new NetClientOptions(settings.dial())
                .setConnectTimeout((int) settings.silenceMax().toMillis()));
    }

    /**
     * Answers requests on the port for peers until a {@link PeerTransport} takes over. Blocks until the port is open.
     *
     * @param addresses addresses (host:port) of nodes of this cluster; without a secret, a certificate must name one of these hosts
     */
    public void listen(Collection<String> addresses, Handler handler) throws IOException {
        List<String> known = addresses.stream()
                .map(address -> PeerDirectory.Peer.address(address).host())
                .toList();
        var refusals = new OnceLog();
        var listening = new PeerPort(
                vertx,
                settings,
                refusals::warn,
                socket -> new IncomingRequest(socket, known, handler, refusals).socket);
        port = listening;
        await(listening.listen().toCompletionStage().toCompletableFuture(), STOP_MAX);
    }

    /** One accepted connection. */
    private final class IncomingRequest implements PeerSocket.Events {
        private final NetSocket netSocket;
        private final PeerSocket socket;
        private final AcceptedHandshake handshake;
        private final Handler handler;
        private final OnceLog refusals;
        private boolean isVerified;

        IncomingRequest(NetSocket netSocket, List<String> hosts, Handler handler, OnceLog refusals) {
            this.netSocket = netSocket;
            this.handler = handler;
            this.refusals = refusals;
            this.socket = new PeerSocket(vertx, netSocket, settings, this);
            this.handshake = new AcceptedHandshake(socket, settings.secret(), () -> hosts);
        }

        @Override
        public void received(FrameKind kind, Buffer payload) throws IOException {
            Buffer request = handshake.received(kind, payload);
            isVerified = request != null;
            if (request != null && kind == FrameKind.DISCOVERY) {
                handshake.answer(kind, Buffer.buffer(handler.answer(request.getBytes())));
            } else if (request != null) {
                socket.close("this node does not accept peers yet"); // The peer tries again.
            }
        }

        @Override
        public void tick() {
            // Only peers get pings.
        }

        @Override
        public void drained() {
            // The answer does not wait in the queue.
        }

        @Override
        public void closed(String reason) {
            Objects.requireNonNull(port).release(netSocket);
            if (!isVerified) {
                refusals.warn(String.valueOf(netSocket.remoteAddress().host()), reason);
            }
        }
    }

    /** Sends a request to the node at {@code address} (host:port). Blocks: do not call it on an event loop. */
    public byte[] ask(String address, byte[] request, Duration timeout) throws IOException {
        var answer = new CompletableFuture<byte[]>();
        try {
            client.connect(PeerDirectory.Peer.address(address))
                    .onSuccess(socket -> new Answer(socket, request, answer))
                    .onFailure(answer::completeExceptionally);
            return await(answer, timeout);
        } catch (IllegalArgumentException noAddress) {
            throw new IOException(noAddress.getMessage(), noAddress);
        }
    }

    /** One dialled connection. */
    private final class Answer implements PeerSocket.Events {
        private final PeerSocket socket;
        private final DialledHandshake handshake;
        private final CompletableFuture<byte[]> answer;

        Answer(NetSocket netSocket, byte[] request, CompletableFuture<byte[]> answer) {
            this.answer = answer;
            this.socket = new PeerSocket(vertx, netSocket, settings, this);
            this.handshake =
                    new DialledHandshake(socket, settings.secret(), FrameKind.DISCOVERY, Buffer.buffer(request));
        }

        @Override
        public void received(FrameKind kind, Buffer payload) throws IOException {
            Buffer received = handshake.received(kind, payload);
            if (received != null) {
                answer.complete(received.getBytes());
                socket.close("answered");
            }
        }

        @Override
        public void tick() {
            // Only peers get pings.
        }

        @Override
        public void drained() {
            // The request does not wait in the queue.
        }

        @Override
        public void closed(String reason) {
            answer.completeExceptionally(new IOException(reason)); // No effect after an answer.
        }
    }

    private static <T extends @Nullable Object> T await(CompletableFuture<T> future, Duration timeout)
            throws IOException {
        try {
            return future.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException failure) {
            throw new IOException(String.valueOf(failure.getCause()), failure.getCause());
        } catch (TimeoutException late) {
            throw new IOException("No answer within " + timeout.toMillis() + " ms", late);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IOException("Interrupted", interrupted);
        }
    }

    /** Closes the port. Blocks. */
    @Override
    public void close() throws IOException {
        PeerPort listening = port;
        if (listening != null) {
            await(listening.close().toCompletionStage().toCompletableFuture(), STOP_MAX);
        }
        await(client.close().toCompletionStage().toCompletableFuture(), STOP_MAX);
    }
}
