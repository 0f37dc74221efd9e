package io.omnisql.node.pgwire;

import io.omnisql.node.admission.ClientNetwork;
import io.omnisql.node.admission.UnauthenticatedConnections;
import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.pgprotocol.BackendDecoder;
import io.omnisql.node.pgprotocol.BackendMessage.BackendKeyData;
import io.omnisql.node.pgprotocol.FrameSplitter;
import io.omnisql.node.pgprotocol.FrontendDecoder;
import io.omnisql.node.pgprotocol.FrontendEncoder;
import io.omnisql.node.pgprotocol.FrontendMessage.CancelRequest;
import io.omnisql.node.pgprotocol.FrontendMessage.GSSENCRequest;
import io.omnisql.node.pgprotocol.FrontendMessage.SSLRequest;
import io.omnisql.node.pgprotocol.FrontendMessage.StartupMessage;
import io.omnisql.node.pgprotocol.FrontendMessage.StartupPacket;
import io.omnisql.node.pgprotocol.Piece;
import io.omnisql.node.pgprotocol.ProtocolViolation;
import io.omnisql.node.pgprotocol.SqlState;
import io.omnisql.node.scram.ScramVerifier;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.SocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Handles a connection from its first byte to the first ReadyForQuery: authenticates the client, and opens a PostgreSQL session for its
 * role that is read-only by default.
 */
final class StartupExchange {
    private static final int PACKETS_MAX = 3;
    private static final Duration POSTGRES_MAX = Duration.ofSeconds(30);
    private static final byte[] NO_ENCRYPTION = {'N'};
    private static final byte[] ENCRYPTION_FOLLOWS = {'S'};
    private static final SqlError TOO_MANY_CLIENTS =
            SqlError.of(SqlState.TOO_MANY_CONNECTIONS, "sorry, too many clients already");
    private static final SqlError DISPLACED = SqlError.withHint(
            SqlState.TOO_MANY_CONNECTIONS,
            "too many connections to this node are waiting for authentication",
            "Try again, or connect to another node.");

    private static final SqlError NO_POSTGRES = SqlError.withHint(
            SqlState.CANNOT_CONNECT_NOW,
            "this node's PostgreSQL does not take connections now",
            "Try again, or connect to another node.");

    private static final Logger LOG = Logger.getLogger(StartupExchange.class);

    /** Vert.x numbers timers from 0, so 0 may be the timer of another component. */
    private static final long NO_TIMER = -1;

    private final PgSession session;
    private final ServerParts parts;
    private final ClientNetwork network;
    private final UnauthenticatedConnections.Place place;
    private String role = "";
    private long timer = NO_TIMER;
    private int packets;
    private boolean isOver;
    private boolean isClientGone;
    private SessionRegistry.@Nullable Key ownKey;
    private @Nullable BackendKeyData postgresKey;
    private @Nullable StartupMessage forPostgres;
    private @Nullable Login login;

    StartupExchange(PgSession session) {
        this.session = session;
        this.parts = session.parts();
        this.network = ClientNetwork.of(session.socket().remoteAddress().hostAddress());
        this.place = parts.unauthenticated()
                .add(network, () -> session.context().runOnContext(ignored -> session.fatal(DISPLACED)));
    }

    void begin() {
        awaitClient();
    }

    private void awaitClient() {
        limit(parts.settings().startupTimeout());
    }

    /** Sets a separate time limit for the work of this node, which may be slow, for example when all clients reconnect at once. */
    private void awaitPostgres() {
        limit(POSTGRES_MAX);
    }

    private void limit(Duration patience) {
        session.context().owner().cancelTimer(timer);
        timer = session.context().owner().setTimer(patience.toMillis(), ignored -> {
            if (!isOver) {
                session.fatal(SqlError.of(
                        SqlState.INVALID_AUTHORIZATION_SPECIFICATION, "canceling authentication due to timeout"));
            }
        });
    }

    boolean isOver() {
        return isOver;
    }

    /** The client's startup message in the form that PostgreSQL gets. */
    StartupMessage message() {
        return Objects.requireNonNull(forPostgres);
    }

    /** The connection is closed. */
    void clientGone() {
        isClientGone = true;
        boolean _ = place.leave();
        session.context().owner().cancelTimer(timer);
    }

    /** Handles the client's next message before its session is open. Returns false if it has not arrived completely. */
    boolean takePacket(FrameSplitter splitter) {
        if (login != null) {
            return authenticate(login, splitter);
        }
        ByteBuffer body = splitter.nextStartupPacket();
        if (body == null) {
            return false;
        }
        if (++packets > PACKETS_MAX) {
            throw new ProtocolViolation("Too many packets before the session is opened");
        }
        StartupPacket packet = FrontendDecoder.UTF_8.startup(body);
        switch (packet) {
            case SSLRequest ignored -> encrypt(splitter);
            case GSSENCRequest ignored -> {
                session.reply(NO_ENCRYPTION);
                awaitClient();
            }
            case CancelRequest cancel -> cancel(cancel);
            case StartupMessage startup -> open(startup);
        }
        return true;
    }

    private void encrypt(FrameSplitter splitter) {
        awaitClient();
        if (parts.encryption() == null) {
            session.reply(NO_ENCRYPTION);
            return;
        }
        // Unencrypted bytes, perhaps from an attacker, must not be taken for bytes of the encrypted connection.
        if (session.socket().isSsl() || !splitter.isEmpty()) {
            throw new ProtocolViolation("Unexpected bytes around the request for encryption");
        }
        session.hold();
        session.replyNow(ENCRYPTION_FOLLOWS);
        var _ = session.socket()
                .upgradeToSsl()
                .onSuccess(ignored -> session.release())
                .onFailure(failure -> {
                    LOG.debugf("TLS of a client failed: %s", failure.getMessage());
                    session.socket().close();
                });
    }

    private boolean mustEncrypt() {
        Encryption encryption = parts.encryption();
        return encryption != null
                && !session.isRelayed() // The connection between nodes has its own encryption.
                && encryption.isRequired()
                && !session.socket().isSsl();
    }

    private boolean authenticate(Login client, FrameSplitter splitter) {
        Piece piece = splitter.next();
        if (!(piece instanceof Piece.Frame frame)) {
            return false;
        }
        switch (client.take(frame)) {
            case Login.Verdict.Asked(byte[] answer) -> session.reply(answer);
            case Login.Verdict.Proven(byte[] answer) -> {
                session.reply(answer);
                parts.passwordAttempts().succeeded(network, role);
                session.hold(); // Until the session is open.
                awaitPostgres();
                connect();
            }
            case Login.Verdict.Wrong() -> {
                parts.passwordAttempts().failed(network, role);
                session.fatal(SqlError.of(
                        SqlState.INVALID_PASSWORD, "password authentication failed for user \"" + role + "\""));
            }
        }
        return true;
    }

    /** Handles a CancelRequest. The protocol defines no answer, so that a client cannot find out which keys exist. */
    private void cancel(CancelRequest request) {
        PgSession target = parts.registry().find(request.processId(), request.secretKey());
        if (target != null) {
            target.context().runOnContext(ignored -> target.cancel());
        }
        session.socket().close();
    }

    private void open(StartupMessage client) {
        if (mustEncrypt()) {
            session.fatal(SqlError.withHint(
                    SqlState.INVALID_AUTHORIZATION_SPECIFICATION,
                    "this node takes encrypted connections only",
                    "Connect with sslmode=require or, better, verify-full."));
            return;
        }
        try {
            forPostgres = SessionOptions.forPostgres(client, parts.settings());
            session.state().changed().startedWith(SessionOptions.settings(forPostgres));
            if (!session.isRelayed()
                    && SessionOptions.startsReadOnly(client)) { // Else the message has the node's own option.
                session.state().startedReadOnly();
            }
        } catch (SessionOptions.Refused refused) {
            session.fatal(refused.error());
            return;
        }
        Optional<SqlError> reason = parts.unavailability().get();
        if (reason.isPresent()) {
            session.fatal(reason.get());
            return;
        }
        if (parts.registry().isFull()) {
            session.fatal(TOO_MANY_CLIENTS);
            return;
        }
        role = forPostgres.parameters().getOrDefault("user", "");
        ownKey = parts.registry().register(session);
        session.hold();
        awaitPostgres();
        if (session.isRelayed()) {
            connect(); // The node that relays the session has authenticated the client.
            return;
        }
        SessionOptions.negotiation(client).map(Answers::encoded).ifPresent(session::reply);
        askWhenAdmitted();
    }

    /** Starts the authentication. After many wrong passwords the next attempt is delayed. */
    private void askWhenAdmitted() {
        if (isClientGone) {
            return;
        }
        Duration wait = parts.passwordAttempts().admit(network, role);
        if (wait.isZero()) {
            var _ = Future.fromCompletionStage(parts.verifiers().apply(role), session.context())
                    .onComplete(this::ask);
        } else {
            long millis = Math.max(1, wait.toMillis());
            long _ = session.context().owner().setTimer(millis, ignored -> askWhenAdmitted());
        }
    }

    private void ask(AsyncResult<ScramVerifier> verifier) {
        if (verifier.failed()) {
            LOG.debugf(
                    "A client's role could not be looked up: cause=%s",
                    verifier.cause().getMessage());
            session.fatal(NO_POSTGRES);
            return;
        }
        Login begun = new Login(verifier.result());
        login = begun;
        awaitClient();
        session.reply(begun.request());
        session.release();
    }

    /** The client is authenticated: connects to PostgreSQL. */
    private void connect() {
        boolean _ = place.leave();
        if (parts.registry().authenticated(session)) {
            var _ = toPostgres().onComplete(this::begin);
        } else {
            session.fatal(TOO_MANY_CLIENTS);
        }
    }

    private Future<NetSocket> toPostgres() {
        return parts.toPostgres()
                .connect(SocketAddress.domainSocketAddress(
                        parts.settings().postgresSocket().toString()));
    }

    private void begin(AsyncResult<NetSocket> connected) {
        if (connected.failed()) {
            session.fatal(NO_POSTGRES);
            return;
        }
        if (session.isClosed()) {
            connected.result().close(); // The client left meanwhile.
            return;
        }
        session.connected(connected.result());
        session.backend().send(Objects.requireNonNull(forPostgres), new Relay());
        session.backend().flush();
    }

    /**
     * PostgreSQL's answer to the startup message. PostgreSQL asks for no password, but it refuses roles that may not log in, may not use
     * the database, or have reached their connection limit.
     */
    private final class Relay extends Reply {
        Relay() {
            super(Kind.QUERY); // As for a query, only ReadyForQuery ends the answer.
        }

        @Override
        void frame(Piece.Frame frame) {
            switch (frame.type()) {
                case 'K' -> replaceKey(frame);
                case 'Z' -> {} // Sent when the session's settings are known.
                default -> session.reply(frame.bytes());
            }
        }

        @Override
        void passing(ByteBuffer bytes) {
            throw new ProtocolViolation("PostgreSQL sent rows during the authentication");
        }

        @Override
        void failed(Piece.Frame error) {
            session.reply(error.bytes());
        }

        @Override
        void completed() {
            var _ = session.state().refresh(session.backend()).onComplete(known -> opened(known.cause()));
        }
    }

    private void opened(@Nullable Throwable failure) {
        if (failure != null) {
            session.broken(failure);
            return;
        }
        var wrong = session.state().takeWarnings();
        if (!wrong.isEmpty()) {
            session.fatal(SqlError.of(
                    SqlState.INVALID_PARAMETER_VALUE, wrong.getFirst().message()));
            return;
        }
        isOver = true;
        session.authenticated();
        session.context().owner().cancelTimer(timer);
        session.reply(Answers.ready(session.status()));
        session.release();
    }

    private void replaceKey(Piece.Frame frame) {
        postgresKey = (BackendKeyData) BackendDecoder.UTF_8.decode(frame.type(), frame.body());
        if (ownKey != null) {
            session.reply(Answers.encoded(new BackendKeyData(ownKey.processId(), ownKey.secret())));
        }
    }

    /** PostgreSQL's process id of this session; 0 before it is open. */
    int backendPid() {
        BackendKeyData key = postgresKey;
        return key == null ? 0 : key.processId();
    }

    /**
     * Cancels the statement that PostgreSQL executes for this session. Holds the session until PostgreSQL has handled the request, which
     * could otherwise cancel a later statement. If that was BEGIN, the statements sent with it would commit one by one.
     */
    void cancelAtPostgres() {
        BackendKeyData key = postgresKey;
        if (key == null) {
            return;
        }
        byte[] request = FrontendEncoder.encode(new CancelRequest(key.processId(), key.secretKey()));
        session.hold();
        var _ = toPostgres().onFailure(failure -> session.release()).onSuccess(socket -> {
            var _ = socket.closeHandler(closed -> session.release()).write(Buffer.buffer(request));
        });
    }
}
