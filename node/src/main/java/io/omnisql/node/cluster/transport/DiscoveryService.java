package io.omnisql.node.cluster.transport;

import io.omnisql.base.concurrent.Blocking;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Requests between nodes that are not connected as peers yet, on the port for peers. A connection carries one request and one
 * response. Both sides first prove that they belong to the same cluster. The contents are opaque here.
 */
public final class DiscoveryService implements AutoCloseable {
    /** Maximum length of a request and of a response. */
    public static final int BYTES_MAX = 32 << 10;

    /** Maximum length of a response that {@link Handler#answerLater} gives. */
    public static final int LATE_BYTES_MAX = 1 << 20;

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

        /** What the port calls. Override it for responses that need the disk. A failure closes the connection. */
        default CompletionStage<byte[]> answerLater(byte[] request) throws IOException {
            return CompletableFuture.completedFuture(answer(request));
        }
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
        port = new PeerPort(
                vertx,
                settings,
                new PeerPort.Handlers(
                        () -> known,
                        handler,
                        DiscoveryService::postpone,
                        (gateway, _) -> gateway.postpone(),
                        new OnceLog()::warn));
        Blocking.await(port.listen().toCompletionStage(), STOP_MAX, "The port for peers cannot be opened");
    }

    /** A node of another release learns why it need not try again. */
    private static void postpone(AcceptedHandshake handshake, Buffer hello) {
        try {
            Handshake _ = Handshake.decode(hello);
            handshake.postpone();
        } catch (IOException mismatch) {
            handshake.socket().refuse(String.valueOf(mismatch.getMessage()));
        }
    }

    /** Sends a request to the node at {@code address} (host:port). Blocks: do not call it on an event loop. */
    public byte[] ask(String address, byte[] request, Duration timeout) throws IOException {
        try {
            Future<Buffer> answer = client.connect(PeerDirectory.Peer.address(address))
                    .compose(socket -> {
                        var handshake = new DialledHandshake(
                                vertx, socket, settings, FrameKind.DISCOVERY, Buffer.buffer(request));
                        handshake.socket().allowFirstFrame(LATE_BYTES_MAX);
                        return handshake
                                .answer()
                                .onSuccess(ignored -> handshake.socket().close("answered"));
                    });
            return Blocking.await(answer.toCompletionStage(), timeout, "no answer")
                    .getBytes();
        } catch (IllegalArgumentException noAddress) {
            throw new IOException(noAddress.getMessage(), noAddress);
        }
    }

    /** Closes the port. Blocks. */
    @Override
    public void close() throws IOException {
        if (port != null) {
            Blocking.await(port.close().toCompletionStage(), STOP_MAX, "The port for peers did not close");
        }
        Blocking.await(client.close().toCompletionStage(), STOP_MAX, "The connections to other nodes did not close");
    }
}
