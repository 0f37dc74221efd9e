package io.omnisql.postgres.login;

import io.omnisql.postgres.admission.ClientNetwork;
import io.omnisql.postgres.admission.PasswordAttempts;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.ProtocolViolation;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.protocol.StartupPacket;
import io.omnisql.postgres.protocol.StartupPacket.CancelKey;
import io.omnisql.postgres.protocol.StartupPacket.StartupMessage;
import io.omnisql.postgres.scram.ScramVerifier;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;

/**
 * The server's side of a connection, from the first byte until the client is authenticated. It does no I/O: each input returns the bytes
 * for the client and the server's next action. Not thread-safe.
 */
public final class LoginMachine {
    /** The server ends a login that takes longer. This is the default of PostgreSQL's authentication_timeout. */
    public static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** A client may ask for GSSAPI and for TLS before its StartupMessage. */
    private static final int PACKETS_MAX = 3;

    private static final int PACKET_BYTES_MAX = 10_000;
    private static final LoginAction WAIT = new LoginAction.Wait();

    /** Whether a port uses TLS. */
    public sealed interface TlsMode {
        /** The port has no certificate. */
        record Off() implements TlsMode {}

        /** The client chooses. */
        record Offered() implements TlsMode {}

        /** A session without TLS gets this error. A cancel request needs no TLS. */
        record Required(SqlError refusal) implements TlsMode {}
    }

    /** The server first sends the answer, which may be empty, and then does the action. */
    public record Output(Buffer answer, LoginAction action) {}

    private sealed interface State {}

    private record AwaitingPacket(int packets) implements State {}

    private record AwaitingServer(String role) implements State {}

    private record Authenticating(String role, ScramExchange scram) implements State {}

    private record Over() implements State {}

    private final TlsMode tls;
    private final PasswordAttempts attempts;
    private final ClientNetwork network;
    private final Frames input = new Frames();

    private State state = new AwaitingPacket(0);
    private boolean hasStartedTls;

    /** @param attempts shared by all logins of the server */
    public LoginMachine(TlsMode tls, PasswordAttempts attempts, ClientNetwork network) {
        this.tls = tls;
        this.attempts = attempts;
        this.network = network;
    }

    /** Takes bytes of the client, in pieces of any size, and whether they came through TLS. Ignores them once the login is over. */
    public Output received(Buffer bytes, boolean isEncrypted) {
        if (state instanceof Over) {
            return new Output(Buffer.buffer(), WAIT);
        }
        if (hasStartedTls && !isEncrypted) {
            return refuse(Buffer.buffer(), unexpectedBytes());
        }
        input.add(bytes);
        return advance(Buffer.buffer());
    }

    /** Continues after {@link LoginAction.Check} or {@link LoginAction.Delay}. */
    public Output admit() {
        String role = waitingRole();
        Duration delay = attempts.admit(network, role);
        return new Output(
                Buffer.buffer(), delay.isZero() ? new LoginAction.FindVerifier(role) : new LoginAction.Delay(delay));
    }

    /** Asks the client to prove its password. For a secret that is too long to be guessed, the server may skip {@link #admit}. */
    public Output challenge(ScramVerifier verifier) {
        state = new Authenticating(waitingRole(), new ScramExchange(verifier));
        return advance(Buffer.buffer().appendBuffer(ScramExchange.REQUEST));
    }

    private String waitingRole() {
        if (state instanceof AwaitingServer(String role)) {
            return role;
        }
        throw new IllegalStateException("The login does not wait for the server");
    }

    /** Handles complete messages until one needs an action of the server. */
    private Output advance(Buffer answer) {
        try {
            LoginAction action;
            int unread;
            do {
                unread = input.unread();
                action = switch (state) {
                    case AwaitingPacket(int packets) -> takePacket(packets, answer);
                    case Authenticating exchange -> takeMessage(exchange, answer);
                    case AwaitingServer _, Over _ -> WAIT;
                };
            } while (action instanceof LoginAction.Wait && input.unread() < unread);
            if (state instanceof AwaitingServer && input.unread() > PACKET_BYTES_MAX) {
                throw new ProtocolViolation("unexpected data before the authentication");
            }
            return new Output(answer, action);
        } catch (SqlFailure e) {
            return refuse(answer, e);
        }
    }

    private LoginAction takePacket(int packets, Buffer answer) {
        Buffer packet = input.nextPacket(PACKET_BYTES_MAX);
        if (packet == null) {
            return WAIT;
        }
        if (packets == PACKETS_MAX) {
            throw new ProtocolViolation("too many packets before the session is opened");
        }
        state = new AwaitingPacket(packets + 1);
        return switch (StartupPacket.decode(packet)) {
            case StartupPacket.SslRequest _ when !(tls instanceof TlsMode.Off) -> startTls(answer);
            case StartupPacket.SslRequest _, StartupPacket.GssRequest _ -> {
                answer.appendString("N");
                yield WAIT;
            }
            case CancelKey key -> end(new LoginAction.Cancel(key));
            case StartupMessage message -> start(message, answer);
        };
    }

    private LoginAction startTls(Buffer answer) {
        if (hasStartedTls || input.unread() > 0) {
            throw unexpectedBytes();
        }
        hasStartedTls = true;
        answer.appendString("S");
        return new LoginAction.StartTls();
    }

    /** Unencrypted bytes, perhaps from an attacker, must not be taken for bytes of the encrypted connection. */
    private static ProtocolViolation unexpectedBytes() {
        return new ProtocolViolation("unexpected bytes around the request for encryption");
    }

    private LoginAction start(StartupMessage message, Buffer answer) {
        if (tls instanceof TlsMode.Required(SqlError refusal) && !hasStartedTls) {
            throw new SqlFailure(refusal);
        }
        Startup.negotiation(message).ifPresent(answer::appendBuffer);
        String role = Startup.roleIn(message.parameters());
        state = new AwaitingServer(role);
        return new LoginAction.Check(Startup.forSession(message.parameters(), role));
    }

    private LoginAction takeMessage(Authenticating exchange, Buffer answer) {
        if (input.nextSize() > PACKET_BYTES_MAX) {
            throw new ProtocolViolation("invalid message length");
        }
        if (!input.next()) {
            return WAIT;
        }
        String role = exchange.role;
        return switch (exchange.scram.take(input.type(), Messages.body(input.bytes()))) {
            case ScramExchange.Verdict.Asked(Buffer challenge) -> {
                answer.appendBuffer(challenge);
                yield WAIT;
            }
            case ScramExchange.Verdict.Wrong() -> {
                attempts.failed(network, role);
                throw new SqlFailure(
                        SqlState.INVALID_PASSWORD, "password authentication failed for user \"" + role + "\"");
            }
            case ScramExchange.Verdict.Proven(Buffer signature) -> {
                attempts.succeeded(network, role);
                answer.appendBuffer(signature);
                yield end(new LoginAction.Open(role, input.takeUnread()));
            }
        };
    }

    private Output refuse(Buffer answer, SqlFailure failure) {
        return new Output(answer, end(new LoginAction.Refuse(failure.error())));
    }

    private LoginAction end(LoginAction last) {
        state = new Over();
        return last;
    }
}
