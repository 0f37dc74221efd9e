package io.omnisql.node.cluster.transport;

import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import javax.crypto.Mac;
import org.jspecify.annotations.Nullable;

/**
 * One side of the proof that both ends of a connection know the cluster's secret. The secret itself is never sent.
 *
 * <p>First both sides exchange random nonces. Then the dialling side sends its first payload with an HMAC-SHA-256 over purpose,
 * side, kind, both nonces and the payload. The accepting side answers in the same way; its HMAC also covers the HMAC of the
 * dialling side. The payloads name the two nodes and the purpose of the connection. A proof is therefore valid for one connection,
 * one direction and one payload: a replayed or reflected proof is refused.
 *
 * <p>An object serves one connection and one thread at a time.
 */
public final class MutualAuthentication {
    /** Length of a nonce. */
    public static final int NONCE_BYTES = 32;

    /** Length of the proof that is appended to a payload. */
    public static final int PROOF_BYTES = 32;

    private static final SecureRandom RANDOM = new SecureRandom();
    private static final byte[] NONE = {};

    private final ClusterSecret secret;
    private final byte[] purpose;
    private final Side side;
    private final byte[] nonce = new byte[NONCE_BYTES];
    private byte @Nullable [] otherNonce;
    private byte[] diallersProof = NONE;

    /** The side of the connection: the dialling side opened it. */
    public enum Side {
        DIALLING,
        ACCEPTING;

        private Side other() {
            return this == DIALLING ? ACCEPTING : DIALLING;
        }
    }

    /** The other side does not know the secret, or its proof belongs to another connection. The message is for this node's log only. */
    public static final class NotAuthenticatedException extends IOException {
        private static final long serialVersionUID = 1L;

        NotAuthenticatedException(String message) {
            super(message);
        }
    }

    /** Generates this side's nonce. A proof for one purpose, such as a port, is invalid for another. */
    public MutualAuthentication(ClusterSecret secret, String purpose, Side side) {
        this.secret = secret;
        this.purpose = purpose.getBytes(StandardCharsets.UTF_8);
        this.side = side;
        RANDOM.nextBytes(nonce);
    }

    /** This side's nonce. Send it first. */
    public Buffer nonce() {
        return Buffer.buffer(nonce);
    }

    /** Takes the other side's nonce. */
    public void challenged(Buffer otherNonce) throws NotAuthenticatedException {
        if (this.otherNonce != null || otherNonce.length() != NONCE_BYTES) {
            throw new NotAuthenticatedException("a malformed challenge");
        }
        this.otherNonce = otherNonce.getBytes();
    }

    /** Returns the payload followed by this side's proof. */
    public Buffer seal(int kind, Buffer payload) throws NotAuthenticatedException {
        byte[] proof = proof(side, kind, payload);
        if (side == Side.DIALLING) {
            diallersProof = proof;
        }
        return Buffer.buffer(payload.length() + PROOF_BYTES)
                .appendBuffer(payload)
                .appendBytes(proof);
    }

    /** Verifies the other side's proof and returns the payload without it. */
    public Buffer open(int kind, Buffer sealed) throws NotAuthenticatedException {
        int length = sealed.length() - PROOF_BYTES;
        if (length < 0 || otherNonce == null) {
            throw new NotAuthenticatedException("no proof that it knows the cluster's secret");
        }
        Buffer payload = sealed.getBuffer(0, length);
        byte[] given = sealed.getBytes(length, sealed.length());
        if (!MessageDigest.isEqual(proof(side.other(), kind, payload), given)) { // Constant-time comparison.
            throw new NotAuthenticatedException(
                    "a wrong proof: its secret (omnisql.peer.secret-file) is not this cluster's");
        }
        if (side == Side.ACCEPTING) {
            diallersProof = given;
        }
        return payload;
    }

    private byte[] proof(Side prover, int kind, Buffer payload) throws NotAuthenticatedException {
        byte[] other = otherNonce;
        boolean isFirst = diallersProof.length == 0;
        if (other == null || isFirst != (prover == Side.DIALLING)) {
            throw new NotAuthenticatedException("a proof out of order");
        }
        Mac mac = secret.mac();
        mac.update((byte) purpose.length);
        mac.update(purpose);
        mac.update((byte) (prover == Side.DIALLING ? 0 : 1));
        mac.update((byte) kind);
        mac.update(side == Side.DIALLING ? nonce : other);
        mac.update(side == Side.DIALLING ? other : nonce);
        mac.update(diallersProof);
        return mac.doFinal(payload.getBytes());
    }
}
