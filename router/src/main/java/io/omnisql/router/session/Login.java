package io.omnisql.router.session;

import static java.util.Objects.requireNonNull;

import io.omnisql.base.hba.HbaRules;
import io.omnisql.base.hba.RoleRules;
import io.omnisql.postgres.admission.PasswordAttempts;
import io.omnisql.postgres.login.LoginAction;
import io.omnisql.postgres.login.LoginMachine;
import io.omnisql.postgres.login.Memberships;
import io.omnisql.postgres.login.TlsSession;
import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.protocol.StartupPacket.CancelKey;
import io.omnisql.postgres.scram.ScramVerifier;
import io.omnisql.postgres.server.Names;
import io.omnisql.router.state.Account;
import io.omnisql.router.state.Services;
import io.omnisql.router.wire.Channel;
import io.omnisql.router.wire.Deadline;
import io.omnisql.router.wire.Row;
import io.omnisql.router.wire.Sql;
import io.omnisql.router.wire.Tls;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLSocket;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Runs the {@link LoginMachine} on a client's thread, with the roles and passwords of the groups. */
final class Login {
    private static final Logger LOG = Logger.getLogger(Login.class);
    private static final SqlError NOT_ENCRYPTED = SqlError.withHint(
            SqlState.INVALID_AUTHORIZATION_SPECIFICATION,
            "this router accepts only encrypted sessions",
            "Set sslmode.");

    /** A superuser's definitions would be replayed in the router's PostgreSQL, so no superuser logs in. */
    private static final String ACCOUNT = """
            SELECT rolname, CASE WHEN rolvaliduntil IS NULL OR rolvaliduntil >= now() THEN rolpassword END, version, omnisql.roles(), number, oid
            FROM omnisql.identity LEFT JOIN pg_authid ON rolname = $1::name AND rolcanlogin AND NOT rolsuper""";

    /** An authenticated client, and the parameters for its control session. */
    record Admitted(Account account, Map<String, String> parameters) {}

    private final Services services;
    private final SqlPort.Access access;
    private final LoginMachine machine;
    private final Map<String, String> parameters = new HashMap<>();
    private Channel client;
    private @Nullable TlsSession encrypted;
    private @Nullable Row found;

    Login(Services services, SqlPort.Access access, PasswordAttempts attempts, InetAddress address, Channel client) {
        this.services = services;
        this.access = access;
        this.machine = new LoginMachine(tlsMode(access), attempts, address);
        this.client = client;
    }

    /** The connection, which TLS replaces. */
    Channel client() {
        return client;
    }

    /** Returns the authenticated client, or null after a cancel request. Throws {@link SqlFailure} with the error for a refused one. */
    @Nullable
    Admitted run(Deadline deadline) throws IOException {
        LoginMachine.Output output = receive();
        while (true) {
            client.write(output.answer());
            switch (output.action()) {
                case LoginAction.Wait _ -> output = receive();
                case LoginAction.StartTls(Buffer received) -> {
                    encrypt(requireNonNull(access.tls()), received);
                    output = receive();
                }
                case LoginAction.Cancel(CancelKey key) -> {
                    services.cancellations().cancel(key);
                    return null;
                }
                case LoginAction.Check check -> { // The router's own checks follow the authentication.
                    parameters.putAll(check.parameters());
                    output = machine.authorize(rulesOf(check.role()));
                }
                case LoginAction.Delay(Duration time) -> output = admitAfter(time, deadline);
                case LoginAction.FindVerifier(String role) -> output = machine.challenge(findVerifier(role));
                case LoginAction.Open(String role, Buffer unread) -> {
                    client.unread(unread.length());
                    client.write(BackendMessage.AUTHENTICATION_OK);
                    return open(role, requireNonNull(found));
                }
                case LoginAction.Refuse(SqlError error) -> throw new SqlFailure(error);
            }
        }
    }

    private void encrypt(Tls tls, Buffer received) throws IOException {
        client.flush();
        client = client.encrypted(plain -> {
            SSLSocket socket = tls.accept(plain, received, access.rules().needCertificates());
            encrypted = tls.sessionOf(socket);
            return socket;
        });
    }

    private RoleRules rulesOf(String role) {
        HbaRules rules = access.rules();
        if (!rules.needMemberships()) {
            return rules.forRole(role, Set.of());
        }
        Row memberships = services.catalog().ask(system -> system.row(Memberships.query("$1"), role));
        return rules.forRole(role, Memberships.parse(memberships.optional(0)));
    }

    private LoginMachine.Output receive() throws IOException {
        client.flush();
        return machine.received(client.readAvailable(), encrypted);
    }

    private LoginMachine.Output admitAfter(Duration delay, Deadline deadline) throws IOException {
        if (deadline.isOver()) {
            throw new IOException("the login took too long");
        }
        LockSupport.parkNanos(delay.toNanos());
        return machine.admit();
    }

    private ScramVerifier findVerifier(String role) {
        found = services.catalog().ask(system -> system.row(ACCOUNT, role));
        return Optional.ofNullable(found.optional(1))
                .flatMap(ScramVerifier::parse)
                .orElseGet(() -> ScramVerifier.mock(access.secret().verifier().serverKey(), role));
    }

    private Admitted open(String role, Row account) throws IOException {
        if (account.optional(0) == null) { // A certificate can name any role.
            throw new SqlFailure(
                    SqlState.INVALID_AUTHORIZATION_SPECIFICATION, "role \"" + role + "\" is not permitted to log in");
        }
        String database = parameters.getOrDefault("database", role);
        if (!database.equals(Names.DATABASE)) {
            throw new SqlFailure("3D000", "database \"" + database + "\" does not exist");
        }
        if (!Set.of("false", "off", "no", "0").contains(parameters.getOrDefault("replication", "off"))) {
            throw Sql.unsupported("a router takes no replication connections", "Connect to a group.");
        }
        try {
            services.catalog().atLeast(account.number(2));
            services.engine().follow(account.number(2), account.text(3));
        } catch (SqlFailure e) { // Statements in one group work all the same.
            LOG.warnf("The router cannot follow the history of the schema: cause=%s", e.getMessage());
        }
        parameters.put("idle_session_timeout", "0"); // The control session is idle while the groups work.
        return new Admitted(new Account(role, (int) account.number(4), account.text(5)), parameters);
    }

    private static LoginMachine.TlsMode tlsMode(SqlPort.Access access) {
        if (access.isTlsRequired()) {
            return new LoginMachine.TlsMode.Required(NOT_ENCRYPTED);
        }
        return access.tls() == null ? new LoginMachine.TlsMode.Off() : new LoginMachine.TlsMode.Offered();
    }
}
