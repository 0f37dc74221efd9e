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
import org.jspecify.annotations.Nullable;

/** Authenticates a client by SCRAM-SHA-256, with or without channel binding (RFC 5802), as strictly as PostgreSQL. */
public final class ScramExchange {
    private static final String MECHANISM = "SCRAM-SHA-256";
    private static final String BOUND_MECHANISM = "SCRAM-SHA-256-PLUS";
    private static final String BOUND_FLAG = "p=tls-server-end-point";
    private static final int SASL = 10;
    private static final int SASL_CONTINUE = 11;
    private static final int SASL_FINAL = 12;

    private static final int MESSAGE_BYTES_MAX = 1_024;
    private static final int NONCE_BYTES = 18;
    private static final SecureRandom RANDOM = new SecureRandom();

    /** Channel binding flag, no authorization identity, the bare message with its nonce, extensions. */
    private static final Pattern FIRST = Pattern.compile("([^,]++,,)(n=[^,]*,r=([!-+\\--~]+)(?:,.*)?)", Pattern.DOTALL);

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
    private final @Nullable Buffer binding;
    private boolean isBound;
    private Step step = Step.MECHANISM;
    private String messages = "";
    private String expectedBinding = "";
    private String expected = "";

    /**
     * Starts an exchange.
     *
     * @param verifier the role's verifier, or one that no password satisfies
     * @param binding {@link TlsSession#binding}; null if the connection has none
     */
    public ScramExchange(ScramVerifier verifier, @Nullable Buffer binding) {
        this.verifier = verifier;
        this.binding = binding;
    }

    /** The first message to the client, which lists the mechanisms. */
    Buffer request() {
        return authentication(SASL, (binding == null ? "" : BOUND_MECHANISM + "\0") + MECHANISM + "\0\0");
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
        String mechanism = Messages.text(body, 0);
        isBound = binding != null && mechanism.equals(BOUND_MECHANISM);
        if (!isBound && !mechanism.equals(MECHANISM)) {
            throw new ProtocolViolation("client selected an invalid SASL authentication mechanism");
        }
        int start = mechanism.length() + 1 + Integer.BYTES;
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
        checkBindingFlag(text.split(",", 2)[0]);
        Matcher matcher = FIRST.matcher(text);
        if (!matcher.matches()) {
            throw refused(text);
        }
        var serverNonce = new byte[NONCE_BYTES];
        RANDOM.nextBytes(serverNonce);
        String nonce = matcher.group(3) + base64(serverNonce);
        String answer = "r=" + nonce + ",s=" + base64(verifier.salt()) + ",i=" + verifier.iterations();
        messages = matcher.group(2) + "," + answer;
        Buffer header = Buffer.buffer(matcher.group(1));
        expectedBinding = "c=" + base64((isBound ? header.appendBuffer(binding) : header).getBytes()) + ",";
        expected = expectedBinding + "r=" + nonce;
        step = Step.LAST;
        return new Verdict.Asked(authentication(SASL_CONTINUE, answer));
    }

    private void checkBindingFlag(String flag) {
        if (isBound) {
            if (!flag.equals(BOUND_FLAG)) {
                throw new ProtocolViolation("SCRAM-SHA-256-PLUS needs the channel binding type tls-server-end-point");
            }
        } else if (flag.startsWith("p=")) {
            throw new ProtocolViolation(
                    "client selected SCRAM-SHA-256 without channel binding, but the SCRAM message includes channel binding data");
        } else if (flag.equals("y") && binding != null) {
            // The client would have bound the channel, so the offer was removed on its way (RFC 5802, section 6).
            throw new SqlFailure(
                    SqlState.INVALID_AUTHORIZATION_SPECIFICATION, "SCRAM channel binding negotiation error");
        } else if (!flag.equals("y") && !flag.equals("n")) {
            throw malformed();
        }
    }

    private Verdict last(String text) {
        int end = text.lastIndexOf(PROOF);
        if (end < 0) {
            throw malformed();
        }
        String withoutProof = text.substring(0, end);
        if (isBound && !withoutProof.startsWith(expectedBinding)) {
            throw new SqlFailure(SqlState.INVALID_AUTHORIZATION_SPECIFICATION, "SCRAM channel binding check failed");
        }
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
        String afterFlag = first.substring(first.indexOf(',') + 1);
        if (afterFlag.startsWith("a=")) {
            return new SqlFailure(
                    SqlState.FEATURE_NOT_SUPPORTED, "client uses authorization identity, but it is not supported");
        }
        if (afterFlag.startsWith(",m=")) {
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
