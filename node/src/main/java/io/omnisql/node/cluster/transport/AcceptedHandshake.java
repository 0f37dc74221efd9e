package io.omnisql.node.cluster.transport;

import io.omnisql.node.cluster.transport.MutualAuthentication.NotAuthenticatedException;
import io.vertx.core.buffer.Buffer;
import java.util.Collection;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The accepting side of the handshake. It reads nothing from a dialling node that has not withSecret its membership in this cluster.
 * The proof is the cluster's secret; without a secret it is a certificate that names the host of a member. An object serves one
 * connection, on its event loop.
 */
final class AcceptedHandshake {
    private final PeerSocket socket;
    private final @Nullable MutualAuthentication proof;
    private final @Nullable PeerCertificate certificate;
    private final Supplier<Collection<String>> hosts;

    /**
     * Starts the handshake.
     *
     * @param hosts the hosts of the members that this node knows
     */
    AcceptedHandshake(PeerSocket socket, @Nullable ClusterSecret secret, Supplier<Collection<String>> hosts) {
        this.socket = socket;
        this.proof = secret == null ? null : PeerPort.proof(secret, MutualAuthentication.Side.ACCEPTING);
        this.certificate = socket.certificate();
        this.hosts = hosts;
    }

    /**
     * Returns the payload of the dialling node's first frame once the node is verified; null while more frames are needed.
     *
     * @throws NotAuthenticatedException when the node does not belong to this cluster
     */
    @Nullable
    Buffer received(FrameKind kind, Buffer payload) throws NotAuthenticatedException {
        if (kind == FrameKind.CHALLENGE) {
            answerChallenge(payload);
            return null;
        }
        if (proof != null) {
            return proof.open(kind.code(), payload);
        }
        if (certificate == null || !certificate.namesOneOf(hosts.get())) {
            throw new NotAuthenticatedException("its certificate names no member of this cluster, but "
                    + (certificate == null ? "nothing" : certificate.hosts()));
        }
        return payload;
    }

    private void answerChallenge(Buffer nonce) throws NotAuthenticatedException {
        if (proof == null) {
            throw new NotAuthenticatedException(
                    "it proves itself by a secret, and this node has none (omnisql.peer.secret-file)");
        }
        proof.challenged(nonce);
        socket.writeNow(FrameKind.CHALLENGE, proof.nonce());
    }

    /** Answers a verified node. */
    void answer(FrameKind kind, Buffer payload) throws NotAuthenticatedException {
        socket.writeNow(kind, proof == null ? payload : proof.seal(kind.code(), payload));
    }

    /**
     * Whether the dialling node may be the one at this host. Always true without encryption, because then there is no certificate
     * to check.
     */
    boolean mayBeAt(String host) {
        return certificate == null || certificate.names(host);
    }
}
