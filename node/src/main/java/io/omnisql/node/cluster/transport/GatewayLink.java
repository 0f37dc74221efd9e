package io.omnisql.node.cluster.transport;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * One end of the connection between a gateway and a member, on which both make calls. When it ends or is silent for too long, the
 * connections of the clients' sessions between the two end as well, which releases their locks. Thread-safe.
 */
public final class GatewayLink {
    private final PeerSocket socket;
    private final Calls calls;
    private final Answers answers;
    private final Promise<String> closed = Promise.promise();

    /** Holds weak references, so unused connections disappear from it. Guarded by this. */
    private final Set<NetSocket> sessions = Collections.newSetFromMap(new WeakHashMap<>());

    private volatile CallHandler handler = (_, _) -> CompletableFuture.failedStage(new IOException("takes no calls"));

    /** Takes over a socket after its handshake, on its event loop. */
    GatewayLink(Vertx vertx, PeerSocket socket, TransportSettings settings) {
        this.socket = socket;
        this.calls = new Calls(vertx, settings);
        this.answers = new Answers(vertx, socket, settings);
        socket.establish(Traffic.newTally(), new Events());
    }

    /** Sets the handler. Call it on the event that has delivered this link, so that it misses no call. */
    public void serve(CallHandler next) {
        handler = next;
    }

    /** Sends a request, and fails as {@link PeerCalls#call} describes. */
    public CompletionStage<byte[]> call(byte kind, byte[] request, Duration timeout) {
        return calls.call(kind, request, timeout, socket.sender()::offer).thenApply(Calls::bytes);
    }

    /** Completes with the reason when the connection has ended. */
    public Future<String> closed() {
        return closed.future();
    }

    /** Lets a session's connection end with this one. */
    void adopt(NetSocket session) {
        synchronized (this) {
            sessions.add(session);
        }
        if (closed.future().isComplete()) {
            SessionSockets.abort(session);
        }
    }

    private synchronized List<NetSocket> sessions() {
        return List.copyOf(sessions);
    }

    private final class Events implements PeerSocket.Events {
        @Override
        public void received(FrameKind kind, Buffer payload) throws IOException {
            switch (kind) {
                case CALL -> answers.take(payload, handler);
                case ANSWER -> calls.onAnswer(payload);
                case FAILURE -> calls.onFailure(payload);
                case PING -> {} // Both ends send them.
                case HELLO, REFUSAL, PONG, MESSAGE, DISCOVERY, CHALLENGE, GATEWAY ->
                    throw new IOException("unexpected frame: " + kind);
            }
        }

        @Override
        public void tick() {
            socket.writeNow(FrameKind.PING, Buffer.buffer());
        }

        @Override
        public void closed(String reason) {
            closed.complete(reason);
            calls.failAll("The link broke: " + reason);
            sessions().forEach(SessionSockets::abort);
        }
    }
}
