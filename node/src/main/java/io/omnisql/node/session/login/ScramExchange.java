package io.omnisql.node.session.login;

import io.omnisql.node.postgres.protocol.ProtocolViolation;
import io.omnisql.node.postgres.protocol.SqlState;
import io.omnisql.node.postgres.scram.ScramVerifier;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The server's side of one SCRAM exchange without channel binding (RFC 5802), as strict as PostgreSQL's. A malformed message causes a
 * {@link ProtocolViolation}.
 */
final class ScramExchange {
    private static final int MESSAGE_BYTES_MAX = 1_024;
    /** Channel binding flag, no authorization identity, the bare message with its nonce, extensions. */
    private static final Pattern FIRST = Pattern.compile("([ny],,)(n=[^,]*,r=([!-+\\--~]+)(?:,.*)?)", Pattern.DOTALL);

    private static final String PROOF = ",p=";

    private final ScramVerifier verifier;
    private final String serverNonce;
    private String messages = "";
    private String expected = "";

    /** @param serverNonce printable characters without a comma, from a secure random source, never used before */
    ScramExchange(ScramVerifier verifier, String serverNonce) {
        this.verifier = verifier;
        this.serverNonce = serverNonce;
    }

    /** The answer to the client's first message. */
    byte[] first(byte[] clientFirst) {
        String text = text(clientFirst);
        Matcher matcher = FIRST.matcher(text);
        if (!matcher.matches()) {
            throw refused(text);
        }
        String nonce = matcher.group(3) + serverNonce;
        String answer = "r=" + nonce + ",s=" + base64(verifier.salt()) + ",i=" + verifier.iterations();
        messages = matcher.group(2) + "," + answer;
        expected = "c=" + base64(matcher.group(1).getBytes(StandardCharsets.UTF_8)) + ",r=" + nonce;
        return answer.getBytes(StandardCharsets.UTF_8);
    }

    /** The answer to the client's last message; null if the password is wrong. */
    byte @Nullable [] last(byte[] clientLast) {
        String text = text(clientLast);
        int end = text.lastIndexOf(PROOF);
        if (end < 0) {
            throw malformed();
        }
        String withoutProof = text.substring(0, end);
        if (!withoutProof.equals(expected) && !withoutProof.startsWith(expected + ",")) {
            throw new ProtocolViolation("invalid SCRAM response");
        }
        String authMessage = messages + "," + withoutProof;
        return verifier.isProvenBy(proof(text.substring(end + PROOF.length())), authMessage)
                ? ("v=" + base64(verifier.serverSignature(authMessage))).getBytes(StandardCharsets.UTF_8)
                : null;
    }

    private static ProtocolViolation refused(String first) {
        if (first.startsWith("p=")) {
            return new ProtocolViolation(
                    "client selected SCRAM-SHA-256 without channel binding, but the SCRAM message includes channel binding data");
        }
        if (first.startsWith("n,a=") || first.startsWith("y,a=")) {
            return new ProtocolViolation(
                    SqlState.FEATURE_NOT_SUPPORTED, "client uses authorization identity, but it is not supported");
        }
        if (first.startsWith("n,,m=") || first.startsWith("y,,m=")) {
            return new ProtocolViolation(
                    SqlState.FEATURE_NOT_SUPPORTED, "client requires an unsupported SCRAM extension");
        }
        return malformed();
    }

    private static ProtocolViolation malformed() {
        return new ProtocolViolation("malformed SCRAM message");
    }

    private static byte[] proof(String base64) {
        try {
            return Base64.getDecoder().decode(base64);
        } catch (IllegalArgumentException noBase64) {
            throw malformed();
        }
    }

    private static String text(byte[] message) {
        if (message.length > MESSAGE_BYTES_MAX) {
            throw malformed();
        }
        return new String(message, StandardCharsets.UTF_8);
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }
}
