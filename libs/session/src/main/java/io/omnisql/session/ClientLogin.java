package io.omnisql.session;

import static java.util.Objects.requireNonNull;

import io.omnisql.base.hba.HbaRules;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.postgres.admission.ClientNetwork;
import io.omnisql.postgres.admission.PasswordAttempts;
import io.omnisql.postgres.admission.UnauthenticatedConnections;
import io.omnisql.postgres.login.LoginAction;
import io.omnisql.postgres.login.LoginMachine;
import io.omnisql.postgres.login.RouterSecret;
import io.omnisql.postgres.login.Startup;
import io.omnisql.postgres.login.TlsSession;
import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.protocol.StartupPacket.CancelKey;
import io.omnisql.postgres.scram.ScramVerifier;
import io.omnisql.postgres.server.ClientLog;
import io.omnisql.postgres.server.Names;
import io.omnisql.session.leader.Control;
import io.omnisql.session.login.ClientTls;
import io.omnisql.session.login.RoleLookup;
import io.omnisql.session.request.Errors;
import io.omnisql.session.stream.ReplicationSession;
import io.omnisql.session.wire.ClientReads;
import io.omnisql.session.wire.Link;
import io.omnisql.session.wire.SocketLink;
import io.omnisql.session.wire.Sockets;
import io.omnisql.session.wire.Stages;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.SocketAddress;
import java.net.InetAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs the {@link LoginMachine} for a connection to the SQL port, with the node's rules, and opens the session. Event loop only. */
final class ClientLogin implements Link.Listener {
    /** What decides who may log in, and the log of it. */
    record Guards(
            LoginMachine.TlsMode tlsMode,
            @Nullable ClientTls tls,
            Supplier<HbaRules> rules,
            UnauthenticatedConnections unauthenticated,
            PasswordAttempts attempts,
            RoleLookup roles,
            @Nullable RouterSecret routerSecret,
            ClientLog log) {}

    private final Shared shared;
    private final Guards guards;
    private final Context loop;
    private final SocketLink client;
    private final SocketAddress remote;
    private final UnauthenticatedConnections.Place place;
    private final LoginMachine login;
    private @Nullable Startup checked;
    private @Nullable TlsSession encrypted;

    /** What the client's password must match; null for a router, and if a certificate suffices. */
    private @Nullable ScramVerifier challenged;

    private long timer = -1;
    private boolean refusesDumps;
    private boolean isOver;

    ClientLogin(Shared shared, Guards guards, Context loop, NetSocket socket) {
        this.shared = shared;
        this.guards = guards;
        this.loop = loop;
        this.client = new SocketLink(socket);
        ClientReads.install(client.channel());
        this.remote = socket.remoteAddress();
        var address = InetAddress.ofLiteral(remote.hostAddress());
        this.login = new LoginMachine(guards.tlsMode, guards.attempts, address);
        this.place = guards.unauthenticated.add(
                ClientNetwork.of(address), () -> loop.runOnContext(ignored -> refuse(Errors.DISPLACED)));
    }

    static LoginMachine.TlsMode tlsMode(@Nullable Encryption encryption) {
        if (encryption == null) {
            return new LoginMachine.TlsMode.Off();
        }
        return encryption.isRequired()
                ? new LoginMachine.TlsMode.Required(Errors.NOT_ENCRYPTED)
                : new LoginMachine.TlsMode.Offered();
    }

    void begin() {
        timer = Stages.schedule(loop, LoginMachine.TIMEOUT, () -> refuse(Errors.LOGIN_TIMEOUT));
        client.listen(this);
    }

    @Override
    public void received(Buffer bytes) {
        if (encrypted == null && guards.tls != null) {
            encrypted = guards.tls.sessionOf(client.channel());
        }
        advance(() -> login.received(bytes, encrypted));
    }

    @Override
    public void closed() {
        finish();
    }

    /** Gives the machine an input, unless the connection has ended meanwhile. */
    private void advance(Supplier<LoginMachine.Output> input) {
        if (isOver) {
            return;
        }
        LoginMachine.Output output = input.get();
        if (output.answer().length() > 0) {
            client.write(output.answer());
        }
        try {
            perform(output.action());
        } catch (SqlFailure e) {
            refuse(e.error());
        }
    }

    private void perform(LoginAction action) {
        switch (action) {
            case LoginAction.Wait _ -> {}
            case LoginAction.StartTls(Buffer received) ->
                requireNonNull(guards.tls)
                        .start(client.channel(), received, guards.rules.get().needCertificates());
            case LoginAction.Cancel(CancelKey key) -> cancel(key);
            case LoginAction.Check check -> check(check.parameters());
            case LoginAction.Delay(Duration time) -> {
                long _ = Stages.schedule(loop, time, () -> advance(login::admit));
            }
            case LoginAction.FindVerifier(String role) -> findVerifier(role);
            case LoginAction.Open open -> open(requireNonNull(checked), open.unread());
            case LoginAction.Refuse(SqlError error) -> refuse(error);
        }
    }

    /** The protocol defines no answer, so a client cannot find out which keys exist. It waits until the connection closes. */
    private void cancel(CancelKey key) {
        NodeId issuer = SessionRegistry.issuer(key);
        Future<?> handled = issuer == null || issuer.equals(shared.replication().self())
                ? cancelOwn(key)
                : Sockets.sendOnly(shared.servers().connect(issuer), new Control.CancelSession(key).encode());
        var _ = handled.onComplete(ignored -> loop.runOnContext(here -> close()));
    }

    private Future<?> cancelOwn(CancelKey key) {
        return shared.registry()
                .cancel(key)
                .compose(isKnown -> isKnown
                        ? Future.succeededFuture()
                        : Future.fromCompletionStage(shared.replication().cancelElsewhere(key))
                                .mapEmpty());
    }

    private void check(Map<String, String> given) {
        var parameters = new LinkedHashMap<>(given);
        boolean isRouter = parameters.remove(RouterSecret.PARAMETER) != null;
        Startup startup = Startup.of(parameters, shared.defaults());
        if (startup.role().equals(Names.SUPERUSER) && !isRouter) {
            throw new SqlFailure(
                    SqlState.INVALID_AUTHORIZATION_SPECIFICATION,
                    "role \"" + startup.role() + "\" is OmniSQL's own and cannot log in from outside");
        }
        refusesDumps = guards.routerSecret != null && !isRouter && GroupDumps.admit(parameters);
        SqlError refusal =
                shared.replication().unavailability().orElse(shared.registry().admitsLogins() ? null : Errors.DRAINING);
        if (refusal != null || shared.registry().isFull()) {
            throw new SqlFailure(refusal != null ? refusal : Errors.TOO_MANY_CLIENTS);
        }
        checked = startup.from(remote.hostAddress());
        if (isRouter) {
            askForSecret();
        } else {
            authorize(startup.role());
        }
    }

    private void authorize(String role) {
        var _ = Stages.onLoop(loop, guards.roles.select(guards.rules.get(), role))
                .onFailure(failure -> refuse(Errors.NO_POSTGRES))
                .onSuccess(rules -> advance(() -> login.authorize(rules)));
    }

    /** A router applies its own rules to its clients, and does not wait after the wrong passwords of others. */
    private void askForSecret() {
        if (guards.routerSecret == null) {
            throw new SqlFailure(
                    SqlState.INVALID_AUTHORIZATION_SPECIFICATION,
                    "this node admits no routers: it has no omnisql.sql.router-secret-file");
        }
        ScramVerifier verifier = guards.routerSecret.verifier();
        advance(() -> login.challenge(verifier));
    }

    private void findVerifier(String role) {
        var _ = Stages.onLoop(loop, guards.roles.find(role, false))
                .onFailure(failure -> refuse(Errors.NO_POSTGRES))
                .onSuccess(verifier -> advance(() -> {
                    LoginMachine.Output output = login.challenge(verifier);
                    challenged = output.action() instanceof LoginAction.Open ? null : verifier;
                    return output;
                }));
    }

    private void open(Startup startup, Buffer unread) {
        Runnable logEnd =
                guards.log.authenticated(remote.hostAddress(), remote.port(), startup.role(), startup.database());
        var _ = client.channel().closeFuture().addListener(closed -> logEnd.run());
        if (startup.isReplication()) {
            var stream = new ReplicationSession(loop, client, shared.servers(), startup, shared.memory());
            finish();
            stream.open(unread);
            return;
        }
        var session = new Session(shared, loop, client, startup, false);
        if (refusesDumps) {
            session.refuseDumps();
        }
        session.borrower().serve(startup, session.lastStatement());
        if (challenged != null) {
            RoleLookup roles = guards.roles;
            session.borrower()
                    .password()
                    .proven(challenged, () -> Stages.onLoop(session.context(), roles.find(startup.role(), false)));
        }
        if (!shared.registry().add(session)) {
            throw new SqlFailure(Errors.TOO_MANY_CLIENTS);
        }
        finish();
        session.open(unread);
    }

    private void refuse(SqlError error) {
        if (!isOver) {
            guards.log.refused(remote.hostAddress(), remote.port(), error.message());
            client.write(BackendMessage.fatal(error));
            close();
        }
    }

    private void close() {
        finish();
        client.close();
    }

    private void finish() {
        isOver = true;
        loop.owner().cancelTimer(timer);
        boolean _ = place.leave();
    }
}
