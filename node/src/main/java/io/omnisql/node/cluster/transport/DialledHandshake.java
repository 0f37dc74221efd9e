package io.omnisql.node.cluster.transport;

import io.omnisql.node.cluster.transport.MutualAuthentication.NotAuthenticatedException;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** The dialling side of one handshake, on its event loop. TLS has verified that the peer's certificate names the host. */
final class DialledHandshake implements PeerSocket.Events {
    private static final int REASON_CHARS_MAX = 300;

    private final PeerSocket socket;
    private final @Nullable MutualAuthentication proof;
    private final FrameKind kind;
    private final Buffer first;
    private final @Nullable SSLSession session;
    private final Promise<Buffer> answer = Promise.promise();

    /** Starts the handshake, and sends {@code first} as soon as the protocol allows it. */
    DialledHandshake(Vertx vertx, NetSocket connected, TransportSettings settings, FrameKind kind, Buffer first) {
        this.socket = new PeerSocket(vertx, connected, settings, this);
        this.proof = settings.proof(MutualAuthentication.Side.DIALLING);
        this.kind = kind;
        this.first = first;
        this.session = connected.sslSession();
        if (proof == null) {
            socket.writeNow(kind, first);
        } else {
            socket.writeNow(FrameKind.CHALLENGE, proof.nonce());
        }
    }

    PeerSocket socket() {
        return socket;
    }

    /** The verified answer to the first payload; its listeners run before the next frame is read. Fails when the connection ends. */
    Future<Buffer> answer() {
        return answer.future();
    }

    @Override
    public void received(FrameKind received, Buffer payload) throws IOException {
        if (received == FrameKind.REFUSAL) {
            throw new IOException("refused by the peer: " + printable(payload));
        }
        if (received == FrameKind.CHALLENGE && proof != null) {
            proof.challenged(payload);
            socket.writeNow(kind, proof.seal(kind.code(), first));
        } else if (received == kind) {
            answer.complete(proof == null ? payload : proof.open(kind.code(), payload));
        } else {
            throw new NotAuthenticatedException("unexpected frame in the handshake: " + received);
        }
    }

    @Override
    public void closed(String reason) {
        if (session != null && !answer.future().isComplete()) {
            session.invalidate(); // A resumed session would show the refused certificate again, also after its renewal.
        }
        answer.tryFail(new IOException(reason));
    }

    /** The text is not authenticated, so it is shortened and its control characters are removed. */
    private static String printable(Buffer text) {
        String bounded = text.getString(0, Math.min(text.length(), REASON_CHARS_MAX));
        return bounded.replaceAll("\\p{Cntrl}", " ");
    }
}
