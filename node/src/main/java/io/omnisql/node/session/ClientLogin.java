package io.omnisql.node.session;

import io.omnisql.node.session.leader.Control;
import io.omnisql.node.session.login.LoginVerifiers;
import io.omnisql.node.session.stream.ReplicationSession;
import io.omnisql.node.session.wire.Link;
import io.omnisql.node.session.wire.SocketLink;
import io.omnisql.node.session.wire.Sockets;
import io.omnisql.node.session.wire.Stages;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.postgres.admission.ClientNetwork;
import io.omnisql.postgres.admission.PasswordAttempts;
import io.omnisql.postgres.admission.UnauthenticatedConnections;
import io.omnisql.postgres.login.RouterSecret;
import io.omnisql.postgres.login.ScramExchange;
import io.omnisql.postgres.login.Startup;
import io.omnisql.postgres.protocol.BackendMessage;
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
import io.omnisql.postgres.server.Names;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetSocket;
import java.time.Duration;
import java.util.LinkedHashMap;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Handles a connection to the SQL port from its first byte until the client is authenticated. Event loop only. */
final class ClientLogin implements Link.Listener {
    private static final Logger LOG = Logger.getLogger(ClientLogin.class);
    private static final int PACKETS_MAX = 3;
    private static final int PACKET_BYTES_MAX = 10_000;

    /** The default of PostgreSQL's authentication_timeout. Both sides are slow when a client opens many connections at once. */
    private static final Duration LOGIN_MAX = Duration.ofSeconds(60);

    /** What decides who may log in. */
    record Guards(
            @Nullable Encryption encryption,
            UnauthenticatedConnections unauthenticated,
            PasswordAttempts attempts,
            LoginVerifiers verifiers,
            @Nullable RouterSecret routerSecret) {}

    private sealed interface Step {}

    private record AwaitingPacket() implements Step {}

    /** The client must wait for the node. */
    private record Working() implements Step {}

    private record Authenticating(Startup startup, ScramExchange scram) implements Step {}

    private record Over() implements Step {}

    private final Shared shared;
    private final Guards guards;
    private final Context loop;
    private final NetSocket socket;
    private final Link client;
    private final ClientNetwork network;
    private final UnauthenticatedConnections.Place place;
    private final Frames input = new Frames();
    private Step step = new AwaitingPacket();
    private long timer = -1;
    private int packets;

    ClientLogin(Shared shared, Guards guards, Context loop, NetSocket socket) {
        this.shared = shared;
        this.guards = guards;
        this.loop = loop;
        this.socket = socket;
        this.client = new SocketLink(socket);
        this.network = ClientNetwork.of(socket.remoteAddress().hostAddress());
        this.place = guards.unauthenticated.add(network, () -> loop.runOnContext(ignored -> refuse(Errors.DISPLACED)));
    }

    void begin() {
        timer = Stages.schedule(loop, LOGIN_MAX, () -> refuse(Errors.LOGIN_TIMEOUT));
        client.listen(this);
    }

    @Override
    public void received(Buffer bytes) {
        input.add(bytes);
        advance();
    }

    @Override
    public void closed() {
        finish();
    }

    private void advance() {
        try {
            while (takeNext()) {
                packets++;
            }
            if (step instanceof Working && input.unread() > PACKET_BYTES_MAX) {
                throw new ProtocolViolation("unexpected data before the authentication");
            }
        } catch (SqlFailure e) {
            refuse(e.error());
        }
    }

    private boolean takeNext() {
        if (step instanceof Authenticating authenticating) {
            if (input.nextSize() > PACKET_BYTES_MAX) {
                throw new ProtocolViolation("invalid message length");
            }
            boolean hasMessage = input.next();
            if (hasMessage) {
                authenticate(authenticating);
            }
            return hasMessage;
        }
        Buffer packet = step instanceof AwaitingPacket ? input.nextPacket(PACKET_BYTES_MAX) : null;
        if (packet == null) {
            return false;
        }
        if (packets == PACKETS_MAX) {
            throw new ProtocolViolation("too many packets before the session is opened");
        }
        switch (StartupPacket.decode(packet)) {
            case StartupPacket.SslRequest _ when guards.encryption != null -> encrypt();
            case StartupPacket.SslRequest _, StartupPacket.GssRequest _ -> client.write(Buffer.buffer("N"));
            case CancelKey key -> cancel(key);
            case StartupMessage startup -> start(startup);
        }
        return true;
    }

    private void encrypt() {
        // Unencrypted bytes, perhaps from an attacker, must not be taken for bytes of the encrypted connection.
        if (socket.isSsl() || input.unread() > 0) {
            throw new ProtocolViolation("unexpected bytes around the request for encryption");
        }
        client.write(Buffer.buffer("S"));
        var _ = socket.upgradeToSsl().onFailure(failure -> {
            LOG.debugf("TLS of a client failed: cause=%s", failure.getMessage());
            close();
        });
    }

    /** The protocol defines no answer, so a client cannot find out which keys exist. It waits until the connection closes. */
    private void cancel(CancelKey key) {
        step = new Working();
        NodeId issuer = SessionRegistry.issuer(key);
        Future<Void> handled =
                issuer == null || issuer.equals(shared.replication().self())
                        ? shared.registry().cancel(key)
                        : Sockets.sendOnly(shared.servers().connect(issuer), new Control.CancelSession(key).encode());
        var _ = handled.onComplete(ignored -> loop.runOnContext(here -> close()));
    }

    private void start(StartupMessage message) {
        if (guards.encryption != null && guards.encryption.isRequired() && !socket.isSsl()) {
            throw new SqlFailure(Errors.NOT_ENCRYPTED);
        }
        Startup.negotiation(message).ifPresent(client::write);
        var parameters = new LinkedHashMap<>(message.parameters());
        boolean isRouter = parameters.remove(RouterSecret.PARAMETER) != null;
        Startup startup = Startup.of(parameters, shared.defaults());
        if (startup.role().equals(Names.SUPERUSER) && !isRouter) {
            throw new SqlFailure(
                    SqlState.INVALID_AUTHORIZATION_SPECIFICATION,
                    "role \"" + startup.role() + "\" is OmniSQL's own and cannot log in from outside");
        }
        // pg_dump reads no rows of a partitioned table, so the guards of a sharded database do not see it.
        if (guards.routerSecret != null && "pg_dump".equals(parameters.get("application_name"))) {
            throw new SqlFailure(SqlError.withHint(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "pg_dump at a group would miss rows of sharded tables",
                    "Use backups, or COPY (TABLE name) TO at a router. For the schema alone, set PGAPPNAME."));
        }
        SqlError refusal =
                shared.replication().unavailability().orElse(shared.registry().isDraining() ? Errors.DRAINING : null);
        if (refusal != null || shared.registry().isFull()) {
            throw new SqlFailure(refusal != null ? refusal : Errors.TOO_MANY_CLIENTS);
        }
        step = new Working();
        if (isRouter) {
            askForSecret(startup);
        } else {
            askWhenAdmitted(startup);
        }
    }

    /** The secret is too long to be guessed, so a router does not wait after the wrong passwords of others. */
    private void askForSecret(Startup startup) {
        if (guards.routerSecret == null) {
            throw new SqlFailure(
                    SqlState.INVALID_AUTHORIZATION_SPECIFICATION,
                    "this node admits no routers: it has no omnisql.sql.router-secret-file");
        }
        ask(startup, guards.routerSecret.verifier());
    }

    private void ask(Startup startup, ScramVerifier verifier) {
        step = new Authenticating(startup, new ScramExchange(verifier));
        client.write(ScramExchange.REQUEST);
    }

    /** After many wrong passwords the next attempt is delayed. */
    private void askWhenAdmitted(Startup startup) {
        if (step instanceof Over) {
            return;
        }
        Duration delay = guards.attempts.admit(network, startup.role());
        if (!delay.isZero()) {
            long _ = Stages.schedule(loop, delay, () -> askWhenAdmitted(startup));
            return;
        }
        var _ = Stages.onLoop(loop, guards.verifiers.find(startup.role(), false))
                .onFailure(failure -> refuse(Errors.NO_POSTGRES))
                .onSuccess(verifier -> {
                    if (step instanceof Working) {
                        ask(startup, verifier);
                        advance();
                    }
                });
    }

    private void authenticate(Authenticating exchange) {
        String role = exchange.startup.role();
        switch (exchange.scram.take(input.type(), Messages.body(input.bytes()))) {
            case ScramExchange.Verdict.Asked(Buffer answer) -> client.write(answer);
            case ScramExchange.Verdict.Wrong() -> {
                guards.attempts.failed(network, role);
                refuse(SqlError.of(
                        SqlState.INVALID_PASSWORD, "password authentication failed for user \"" + role + "\""));
            }
            case ScramExchange.Verdict.Proven(Buffer answer) -> {
                guards.attempts.succeeded(network, role);
                client.write(answer);
                open(exchange.startup);
            }
        }
    }

    private void open(Startup startup) {
        if (startup.isReplication()) {
            var stream = new ReplicationSession(loop, client, shared.servers(), startup);
            finish();
            stream.open(input.takeUnread());
            return;
        }
        var session = new Session(shared, loop, client, startup, false);
        if (!shared.registry().add(session)) {
            throw new SqlFailure(Errors.TOO_MANY_CLIENTS);
        }
        finish();
        session.open(input.takeUnread());
    }

    private void refuse(SqlError error) {
        if (!(step instanceof Over)) {
            client.write(BackendMessage.fatal(error));
            close();
        }
    }

    private void close() {
        finish();
        client.close();
    }

    private void finish() {
        step = new Over();
        loop.owner().cancelTimer(timer);
        boolean _ = place.leave();
    }
}
