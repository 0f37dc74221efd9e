package io.omnisql.router.session;

import io.omnisql.postgres.admission.ClientNetwork;
import io.omnisql.postgres.admission.PasswordAttempts;
import io.omnisql.postgres.login.ScramExchange;
import io.omnisql.postgres.login.Startup;
import io.omnisql.postgres.protocol.BackendMessage;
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
import io.omnisql.router.wire.Channel;
import io.omnisql.router.wire.Deadline;
import io.omnisql.router.wire.Row;
import io.omnisql.router.wire.Sql;
import io.omnisql.router.wire.Tls;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.jboss.logging.Logger;

/** Handles a connection from its first byte until the client is authenticated, by the roles and passwords of the groups. */
final class Login {
    private static final Logger LOG = Logger.getLogger(Login.class);
    private static final int PACKETS_MAX = 3;
    private static final int PACKET_BYTES_MAX = 10_000;

    /** A superuser's definitions would be replayed in the router's PostgreSQL, so no superuser logs in. */
    private static final String ACCOUNT = """
            SELECT rolname, rolpassword, version, omnisql.roles(), number, oid FROM omnisql.identity
            LEFT JOIN pg_authid ON rolname = $1::name AND rolcanlogin AND NOT rolsuper AND (rolvaliduntil IS NULL OR rolvaliduntil >= now())""";

    /** An authenticated client, and the parameters for its control session. */
    record Admitted(Account account, Map<String, String> parameters) {}

    private final Services services;
    private final SqlPort.Access access;
    private final PasswordAttempts attempts;
    private final ClientNetwork network;
    private Channel client;

    Login(Services services, SqlPort.Access access, PasswordAttempts attempts, ClientNetwork network, Channel client) {
        this.services = services;
        this.access = access;
        this.attempts = attempts;
        this.network = network;
        this.client = client;
    }

    /** The connection, which TLS replaces. */
    Channel client() {
        return client;
    }

    /** Returns the StartupMessage or the CancelKey. */
    StartupPacket open() throws IOException {
        for (int i = 0; i < PACKETS_MAX; i++) {
            StartupPacket packet = client.readPacket(PACKET_BYTES_MAX);
            if (packet instanceof StartupMessage || packet instanceof CancelKey) {
                return packet;
            }
            Tls tls = packet instanceof StartupPacket.SslRequest ? access.tls() : null;
            client.write(Buffer.buffer(tls == null ? "N" : "S"));
            client.flush();
            if (tls != null) {
                client = client.encrypted(tls::accept);
            }
        }
        throw new ProtocolViolation("too many packets before the session is opened");
    }

    /** Checks the password and the startup parameters. */
    Admitted authenticate(StartupMessage message, Deadline deadline) throws IOException {
        if (access.isTlsRequired() && !client.isEncrypted()) {
            throw new SqlFailure(SqlError.withHint(
                    SqlState.INVALID_AUTHORIZATION_SPECIFICATION,
                    "this router accepts only encrypted sessions",
                    "Set sslmode."));
        }
        client.write(Startup.negotiation(message).orElse(Buffer.buffer(0)));
        var parameters = new HashMap<>(message.parameters());
        parameters.keySet().removeIf(name -> name.startsWith("_pq_."));
        String role = parameters.getOrDefault("user", "");
        for (Duration delay = attempts.admit(network, role); !delay.isZero(); delay = attempts.admit(network, role)) {
            if (deadline.isOver()) {
                throw new IOException("the login took too long");
            }
            LockSupport.parkNanos(delay.toNanos());
        }
        Row account = services.catalog().ask(system -> system.row(ACCOUNT, role));
        prove(
                role,
                Optional.ofNullable(account.optional(1))
                        .flatMap(ScramVerifier::parse)
                        .orElseGet(() ->
                                ScramVerifier.mock(access.secret().verifier().serverKey(), role)));
        String database = parameters.getOrDefault("database", role);
        if (!database.equals(Names.DATABASE)) {
            throw new SqlFailure("3D000", "database \"" + database + "\" does not exist");
        }
        if (!Set.of("false", "off", "no", "0").contains(parameters.getOrDefault("replication", "off"))) {
            throw Sql.unsupported("a router takes no replication connections", "Connect to a group.");
        }
        if (parameters
                .getOrDefault("application_name", "")
                .equals("pg_dump")) { // It takes a sharded table for one without rows.
            throw Sql.unsupported(
                    "pg_dump would miss the rows of sharded tables", "Use backups, or COPY (TABLE name) TO.");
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

    private void prove(String role, ScramVerifier verifier) throws IOException {
        var exchange = new ScramExchange(verifier);
        client.write(ScramExchange.REQUEST);
        while (true) {
            client.flush();
            char type = client.next();
            if (client.size() > PACKET_BYTES_MAX) {
                throw new ProtocolViolation("invalid message length");
            }
            switch (exchange.take(type, Messages.body(client.message()))) {
                case ScramExchange.Verdict.Asked(Buffer answer) -> client.write(answer);
                case ScramExchange.Verdict.Wrong() -> {
                    attempts.failed(network, role);
                    throw new SqlFailure(
                            SqlState.INVALID_PASSWORD, "password authentication failed for user \"" + role + "\"");
                }
                case ScramExchange.Verdict.Proven(Buffer answer) -> {
                    attempts.succeeded(network, role);
                    client.write(answer);
                    client.write(BackendMessage.AUTHENTICATION_OK);
                    return;
                }
            }
        }
    }
}
