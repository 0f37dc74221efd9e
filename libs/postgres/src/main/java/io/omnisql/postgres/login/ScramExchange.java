package io.omnisql.postgres.login;

import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.ProtocolViolation;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.scram.ScramVerifier;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Authenticates a client by SCRAM-SHA-256 without channel binding (RFC 5802), as strictly as PostgreSQL but without it. */
public final class ScramExchange {
    private static final String MECHANISM = "SCRAM-SHA-256";
    private static final int SASL = 10;
    private static final int SASL_CONTINUE = 11;
    private static final int SASL_FINAL = 12;

    /** The first message to the client. */
    public static final Buffer REQUEST = authentication(SASL, MECHANISM + "\0\0");

    private static final int MESSAGE_BYTES_MAX = 1_024;
    private static final int NONCE_BYTES = 18;
    private static final SecureRandom RANDOM = new SecureRandom();

    /** Channel binding flag, no authorization identity, the bare message with its nonce, extensions. */
    private static final Pattern FIRST = Pattern.compile("([ny],,)(n=[^,]*,r=([!-+\\--~]+)(?:,.*)?)", Pattern.DOTALL);

    private static final String PROOF = ",p=";

    /** The result of one message of the client. */
    public sealed interface Verdict {
        /** The exchange continues with this answer. */
        record Asked(Buffer answer) implements Verdict {}

        /** The client is authenticated and gets this answer. */
        record Proven(Buffer answer) implements Verdict {}

        /** The password is wrong, or the role cannot log in. */
        record Wrong() implements Verdict {}
    }

    private enum Step {
        MECHANISM,
        FIRST,
        LAST
    }

    private final ScramVerifier verifier;
    private Step step = Step.MECHANISM;
    private String messages = "";
    private String expected = "";

    /** @param verifier the role's verifier, or one that no password satisfies */
    public ScramExchange(ScramVerifier verifier) {
        this.verifier = verifier;
    }

    /** Handles the client's next message. Throws {@link SqlFailure} if the message is unexpected or malformed. */
    public Verdict take(char type, Buffer body) {
        if (type != 'p') {
            throw new ProtocolViolation("expected SASL response, got message type " + (int) type);
        }
        return switch (step) {
            case MECHANISM -> chosen(body);
            case FIRST -> first(text(body));
            case LAST -> last(text(body));
        };
    }

    /** SASLInitialResponse has the mechanism, and then the first message with its length. */
    private Verdict chosen(Buffer body) {
        if (!Messages.text(body, 0).equals(MECHANISM)) {
            throw new ProtocolViolation("client selected an invalid SASL authentication mechanism");
        }
        int start = MECHANISM.length() + 1 + Integer.BYTES;
        if (body.length() < start) {
            throw malformed();
        }
        int length = body.getInt(start - Integer.BYTES);
        if (length == -1 && body.length() == start) { // The client waits for an empty challenge.
            step = Step.FIRST;
            return new Verdict.Asked(authentication(SASL_CONTINUE, ""));
        }
        if (length != body.length() - start) {
            throw malformed();
        }
        return first(text(body.slice(start, body.length())));
    }

    private Verdict first(String text) {
        Matcher matcher = FIRST.matcher(text);
        if (!matcher.matches()) {
            throw refused(text);
        }
        var serverNonce = new byte[NONCE_BYTES];
        RANDOM.nextBytes(serverNonce);
        String nonce = matcher.group(3) + base64(serverNonce);
        String answer = "r=" + nonce + ",s=" + base64(verifier.salt()) + ",i=" + verifier.iterations();
        messages = matcher.group(2) + "," + answer;
        expected = "c=" + base64(matcher.group(1).getBytes(StandardCharsets.UTF_8)) + ",r=" + nonce;
        step = Step.LAST;
        return new Verdict.Asked(authentication(SASL_CONTINUE, answer));
    }

    private Verdict last(String text) {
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
                ? new Verdict.Proven(authentication(SASL_FINAL, "v=" + base64(verifier.serverSignature(authMessage))))
                : new Verdict.Wrong();
    }

    private static Buffer authentication(int step, String data) {
        return Messages.end(Messages.begin('R').appendInt(step).appendString(data));
    }

    private static SqlFailure refused(String first) {
        if (first.startsWith("p=")) {
            return new ProtocolViolation(
                    "client selected SCRAM-SHA-256 without channel binding, but the SCRAM message includes channel binding data");
        }
        if (first.startsWith("n,a=") || first.startsWith("y,a=")) {
            return new SqlFailure(
                    SqlState.FEATURE_NOT_SUPPORTED, "client uses authorization identity, but it is not supported");
        }
        if (first.startsWith("n,,m=") || first.startsWith("y,,m=")) {
            return new SqlFailure(SqlState.FEATURE_NOT_SUPPORTED, "client requires an unsupported SCRAM extension");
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

    private static String text(Buffer message) {
        if (message.length() > MESSAGE_BYTES_MAX) {
            throw malformed();
        }
        return message.toString(StandardCharsets.UTF_8);
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }
}
