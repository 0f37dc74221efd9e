package io.omnisql.node.session.login;

import io.omnisql.node.postgres.protocol.BackendMessage.AuthenticationSASL;
import io.omnisql.node.postgres.protocol.BackendMessage.AuthenticationSASLContinue;
import io.omnisql.node.postgres.protocol.BackendMessage.AuthenticationSASLFinal;
import io.omnisql.node.postgres.protocol.FrontendDecoder;
import io.omnisql.node.postgres.protocol.FrontendMessage.SASLInitialResponse;
import io.omnisql.node.postgres.protocol.ProtocolViolation;
import io.omnisql.node.postgres.scram.ScramVerifier;
import io.omnisql.node.session.wire.Messages;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Authenticates a client for its role by SCRAM-SHA-256, message by message and without PostgreSQL. */
public final class Login {
    private static final String MECHANISM = "SCRAM-SHA-256";
    private static final int NONCE_BYTES = 18;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final ScramExchange exchange;
    private Step step = Step.MECHANISM;

    private enum Step {
        MECHANISM,
        FIRST,
        LAST
    }

    /** The result of one message of the client. */
    public sealed interface Verdict {
        /** The exchange continues with this answer. */
        record Asked(Buffer answer) implements Verdict {}

        /** The client is authenticated and gets this answer. */
        record Proven(Buffer answer) implements Verdict {}

        /** The password is wrong, or the role cannot log in. */
        record Wrong() implements Verdict {}
    }

    /** @param verifier the role's verifier, or one that no password satisfies */
    public Login(ScramVerifier verifier) {
        var nonce = new byte[NONCE_BYTES];
        RANDOM.nextBytes(nonce);
        this.exchange = new ScramExchange(verifier, Base64.getEncoder().encodeToString(nonce));
    }

    /** The first message to the client. */
    public Buffer request() {
        return Messages.answer(new AuthenticationSASL(List.of(MECHANISM)));
    }

    /** Handles the client's next message. Throws a {@link ProtocolViolation} if the message is unexpected or malformed. */
    public Verdict take(char type, byte[] body) {
        if (type != 'p') {
            throw new ProtocolViolation("expected SASL response, got message type " + (int) type);
        }
        return switch (step) {
            case MECHANISM -> chosen(FrontendDecoder.UTF_8.saslInitialResponse(ByteBuffer.wrap(body)));
            case FIRST -> first(body);
            case LAST -> last(body);
        };
    }

    private Verdict chosen(SASLInitialResponse response) {
        if (!response.mechanism().equals(MECHANISM)) {
            throw new ProtocolViolation("client selected an invalid SASL authentication mechanism");
        }
        byte @Nullable [] data = response.data();
        if (data == null) { // The client waits for an empty challenge.
            step = Step.FIRST;
            return new Verdict.Asked(Messages.answer(new AuthenticationSASLContinue(new byte[0])));
        }
        return first(data);
    }

    private Verdict first(byte[] message) {
        step = Step.LAST;
        return new Verdict.Asked(Messages.answer(new AuthenticationSASLContinue(exchange.first(message))));
    }

    private Verdict last(byte[] message) {
        byte[] answer = exchange.last(message);
        return answer == null
                ? new Verdict.Wrong()
                : new Verdict.Proven(Messages.answer(new AuthenticationSASLFinal(answer)));
    }
}
