package io.omnisql.node.cluster.transport;

import io.omnisql.node.cluster.transport.MutualAuthentication.NotAuthenticatedException;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The dialling side of the handshake. TLS has already verified that the peer's certificate names the dialled host. An object serves
 * one connection, on its event loop.
 */
final class DialledHandshake {
    private static final int REASON_CHARS_MAX = 300;

    private final PeerSocket socket;
    private final @Nullable MutualAuthentication proof;
    private final FrameKind kind;
    private final Buffer first;

    /**
     * Starts the handshake.
     *
     * @param first payload to send as soon as the protocol allows it
     */
    DialledHandshake(PeerSocket socket, @Nullable ClusterSecret secret, FrameKind kind, Buffer first) {
        this.socket = socket;
        this.proof = secret == null ? null : PeerPort.proof(secret, MutualAuthentication.Side.DIALLING);
        this.kind = kind;
        this.first = first;
        if (proof == null) {
            socket.writeNow(kind, first);
        } else {
            socket.writeNow(FrameKind.CHALLENGE, proof.nonce());
        }
    }

    /**
     * Returns the verified answer to this node's first payload; null while more frames are needed.
     *
     * @throws IOException when the peer refuses, fails the verification, or sends an unexpected frame
     */
    @Nullable
    Buffer received(FrameKind answer, Buffer payload) throws IOException {
        if (answer == FrameKind.REFUSAL) {
            throw new IOException("refused by the peer: " + printable(payload));
        }
        if (answer == FrameKind.CHALLENGE && proof != null) {
            proof.challenged(payload);
            socket.writeNow(kind, proof.seal(kind.code(), first));
            return null;
        }
        if (answer != kind) {
            throw new NotAuthenticatedException("unexpected frame in the handshake: " + answer);
        }
        return proof == null ? payload : proof.open(kind.code(), payload);
    }

    /** The text is not authenticated, so it is shortened and its control characters are removed. */
    private static String printable(Buffer text) {
        String bounded = text.getString(0, Math.min(text.length(), REASON_CHARS_MAX));
        return bounded.replaceAll("\\p{Cntrl}", " ");
    }
}
