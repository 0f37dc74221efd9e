package io.omnisql.router.wire;

import com.ongres.scram.common.ScramFunctions;
import com.ongres.scram.common.ScramMechanism;
import com.ongres.scram.common.StringPreparation;
import io.omnisql.postgres.login.RouterSecret;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.scram.ScramVerifier;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.Base64;

/** The client's side of SCRAM-SHA-256 with the routers' secret. The keys are derived once. Thread-safe. */
public final class SecretProof {
    private static final ScramMechanism MECHANISM = ScramMechanism.SCRAM_SHA_256;
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int NONCE_BYTES = 18;
    private static final int ANSWER_BYTES_MAX = 10_000;

    private final ScramVerifier verifier;
    private final byte[] clientKey;

    /** Derives the keys. */
    public SecretProof(RouterSecret secret) {
        this.verifier = secret.verifier();
        this.clientKey = ScramFunctions.clientKey(
                MECHANISM,
                ScramFunctions.saltedPassword(
                        MECHANISM,
                        StringPreparation.POSTGRESQL_PREPARATION,
                        secret.text().toCharArray(),
                        verifier.salt(),
                        verifier.iterations()));
    }

    /** Answers the server's request for SASL, and checks that the server knows the secret too. */
    void give(Channel server) throws IOException {
        String nonce = ScramFunctions.nonce(NONCE_BYTES, RANDOM);
        String first = "n=,r=" + nonce;
        Buffer chosen = Buffer.buffer("SCRAM-SHA-256\0").appendInt(first.length() + 3);
        String challenge = exchange(server, chosen.appendString("n,," + first));
        if (!challenge.startsWith("r=" + nonce)) {
            throw new IOException("the server has changed the nonce of the login");
        }
        String last = "c=biws," + challenge.split(",", 2)[0];
        String all = first + "," + challenge + "," + last;
        byte[] proof = ScramFunctions.clientProof(
                clientKey, ScramFunctions.clientSignature(MECHANISM, verifier.storedKey(), all));
        Base64.Encoder base64 = Base64.getEncoder();
        String signature = exchange(server, Buffer.buffer(last + ",p=" + base64.encodeToString(proof)));
        if (!signature.equals("v=" + base64.encodeToString(verifier.serverSignature(all)))) {
            throw new IOException("the server does not know the routers' secret");
        }
    }

    private static String exchange(Channel server, Buffer body) throws IOException {
        server.write(Messages.message('p', body));
        server.flush();
        if (server.next() != 'R' || server.size() > ANSWER_BYTES_MAX) {
            throw new IOException("the server has refused the routers' secret");
        }
        return Messages.text(server.message(), Frames.HEADER_BYTES + Integer.BYTES);
    }
}
