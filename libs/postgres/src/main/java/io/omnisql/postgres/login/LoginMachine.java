package io.omnisql.postgres.login;

import io.omnisql.base.hba.Client;
import io.omnisql.base.hba.Method;
import io.omnisql.base.hba.RoleRules;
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
import java.net.InetAddress;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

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

    /** The first byte of a TLS handshake. No startup packet is long enough to begin with it. */
    private static final byte TLS_HANDSHAKE = 0x16;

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

    private sealed interface AwaitingServer extends State {
        String role();
    }

    private record AwaitingRules(String role, Map<String, String> parameters) implements AwaitingServer {}

    private record AwaitingVerifier(String role, boolean needsPassword) implements AwaitingServer {}

    private record Authenticating(String role, ScramExchange scram) implements State {}

    private record Over() implements State {}

    /** How the client has started TLS. */
    private enum TlsStart {
        NONE,
        REQUESTED,
        DIRECT
    }

    private final TlsMode tls;
    private final PasswordAttempts attempts;
    private final InetAddress address;
    private final ClientNetwork network;
    private final Frames input = new Frames();

    private State state = new AwaitingPacket(0);
    private TlsStart tlsStart = TlsStart.NONE;
    private @Nullable TlsSession session;

    /** @param attempts shared by all logins of the server */
    public LoginMachine(TlsMode tls, PasswordAttempts attempts, InetAddress address) {
        this.tls = tls;
        this.attempts = attempts;
        this.address = address;
        this.network = ClientNetwork.of(address);
    }

    /**
     * Takes bytes of the client, in pieces of any size. Ignores them once the login is over.
     *
     * @param through null if the bytes were not encrypted
     */
    public Output received(Buffer bytes, @Nullable TlsSession through) {
        if (state instanceof Over || bytes.length() == 0) {
            return only(WAIT);
        }
        if (tlsStart != TlsStart.NONE && through == null) {
            return refuse(Buffer.buffer(), unexpectedBytes());
        }
        // ALPN shows that the client means this protocol, and not another port with the same certificate.
        if (tlsStart == TlsStart.DIRECT && through != null && !through.hasAlpn()) {
            return refuse(Buffer.buffer(), new ProtocolViolation("direct TLS needs the ALPN protocol \"postgresql\""));
        }
        session = through;
        boolean isFirst = state.equals(new AwaitingPacket(0)) && input.unread() == 0;
        if (isFirst && bytes.getByte(0) == TLS_HANDSHAKE && !(tls instanceof TlsMode.Off)) {
            state = new AwaitingPacket(1);
            tlsStart = TlsStart.DIRECT;
            return only(new LoginAction.StartTls(bytes));
        }
        input.add(bytes);
        return advance(Buffer.buffer());
    }

    /** Continues after {@link LoginAction.Check}, with the rules for its role. */
    public Output authorize(RoleRules rules) {
        AwaitingRules login = expect(AwaitingRules.class);
        var check =
                new HbaCheck(rules, new Client(address, session != null), session == null ? null : session.client());
        try {
            Method method = Startup.asksForPhysicalReplication(login.parameters)
                    ? check.physicalReplication()
                    : check.database(Startup.databaseIn(login.parameters, login.role));
            state = new AwaitingVerifier(login.role, method != Method.OWN_CERTIFICATE);
            return admit();
        } catch (SqlFailure e) {
            return refuse(Buffer.buffer(), e);
        }
    }

    /** Continues after {@link LoginAction.Delay}. */
    public Output admit() {
        AwaitingVerifier login = expect(AwaitingVerifier.class);
        Duration delay = login.needsPassword ? attempts.admit(network, login.role) : Duration.ZERO;
        return only(delay.isZero() ? new LoginAction.FindVerifier(login.role) : new LoginAction.Delay(delay));
    }

    /**
     * Asks the client to prove its password, unless its certificate suffices. For the routers' secret, which is too long to be guessed and
     * to which no rules apply, the server skips {@link #authorize}.
     */
    public Output challenge(ScramVerifier verifier) {
        String role = expect(AwaitingServer.class).role();
        if (state instanceof AwaitingVerifier login && !login.needsPassword) {
            return only(end(new LoginAction.Open(role, input.takeUnread())));
        }
        var scram = new ScramExchange(verifier, session == null ? null : session.binding());
        state = new Authenticating(role, scram);
        return advance(scram.request());
    }

    private <T extends State> T expect(Class<T> kind) {
        if (!kind.isInstance(state)) {
            throw new IllegalStateException("The login is not in the state " + kind.getSimpleName());
        }
        return kind.cast(state);
    }

    private static Output only(LoginAction action) {
        return new Output(Buffer.buffer(), action);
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
        if (tlsStart != TlsStart.NONE || input.unread() > 0) {
            throw unexpectedBytes();
        }
        tlsStart = TlsStart.REQUESTED;
        answer.appendString("S");
        return new LoginAction.StartTls(Buffer.buffer());
    }

    /** Unencrypted bytes, perhaps from an attacker, must not be taken for bytes of the encrypted connection. */
    private static ProtocolViolation unexpectedBytes() {
        return new ProtocolViolation("unexpected bytes around the request for encryption");
    }

    private LoginAction start(StartupMessage message, Buffer answer) {
        if (tls instanceof TlsMode.Required(SqlError refusal) && session == null) {
            throw new SqlFailure(refusal);
        }
        Startup.negotiation(message).ifPresent(answer::appendBuffer);
        String role = Startup.roleIn(message.parameters());
        state = new AwaitingRules(role, message.parameters());
        return new LoginAction.Check(role, Startup.forSession(message.parameters(), role));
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
