package io.omnisql.session.login;

import io.omnisql.base.hba.HbaRules;
import io.omnisql.base.hba.RoleRules;
import io.omnisql.postgres.client.PostgresError;
import io.omnisql.postgres.login.Memberships;
import io.omnisql.postgres.login.ReadLevel;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.scram.ScramVerifier;
import io.omnisql.session.cluster.ReadRequest;
import io.omnisql.session.cluster.Replication;
import io.omnisql.session.server.PrimaryQuery;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Reads the SCRAM verifiers and the memberships of roles from the node's PostgreSQL, one query at a time. Thread-safe. */
public final class RoleLookup implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger(RoleLookup.class);

    /** Maximum wait for earlier clients and for a failover. It is long, because all clients may reconnect at once to a busy node. */
    private static final Duration QUEUE_MAX = Duration.ofSeconds(20);

    /** Maximum wait until this node knows all acknowledged passwords. Without a majority, clients log in with what it knows. */
    private static final Duration CURRENT_MAX = Duration.ofSeconds(1);

    /** Maximum wait for a PostgreSQL to ask, unless a failover is under way. A client is then better off at another node. */
    private static final Duration SERVER_MAX = Duration.ofSeconds(5);

    private static final long RETRY_MILLIS = 50;

    /**
     * Returns the role's verifier, unless the password has expired, and a secret from which verifiers for unknown roles are derived.
     * The secret is the verifier of the cluster's first role, which is the same on all nodes.
     */
    private static final String QUERY = """
            SELECT (SELECT rolpassword FROM pg_catalog.pg_authid
                     WHERE rolname = %s::pg_catalog.text AND (rolvaliduntil IS NULL OR rolvaliduntil >= pg_catalog.now())
                       AND (rolcanlogin OR NOT %s::pg_catalog.bool)),
                   (SELECT rolpassword FROM pg_catalog.pg_authid
                     WHERE oid >= 16384 AND rolpassword IS NOT NULL ORDER BY oid LIMIT 1)
            """;

    /** The roles for the server's files and programs are as powerful. A client can use them by SET ROLE and then inheritance. */
    static final String CAN_BECOME_SUPERUSER = """
            SELECT EXISTS (SELECT FROM pg_catalog.pg_authid client, pg_catalog.pg_authid assumed
                            WHERE client.rolname = ?::pg_catalog.text AND pg_catalog.pg_has_role(client.oid, assumed.oid, 'SET')
                              AND (assumed.rolsuper
                                OR pg_catalog.pg_has_role(assumed.oid, 'pg_read_server_files', 'USAGE')
                                OR pg_catalog.pg_has_role(assumed.oid, 'pg_write_server_files', 'USAGE')
                                OR pg_catalog.pg_has_role(assumed.oid, 'pg_execute_server_program', 'USAGE')))""";

    private final Replication replication;
    private final PrimaryQuery primary;
    private final ExecutorService thread = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().name("login").daemon().factory());

    /** Asks the primary only while the node's own standby cannot accept sessions. */
    public RoleLookup(Replication replication, PrimaryQuery primary) {
        this.primary = primary;
        this.replication = replication;
    }

    /**
     * Returns the verifier of the role. If the role does not exist, has no SCRAM verifier, or its password has expired, returns a
     * verifier that matches no password. Fails with {@link PostgresError} 57P03 if PostgreSQL does not answer in time.
     *
     * @param checksLogin whether the same holds for a role without LOGIN. Otherwise PostgreSQL refuses it when the session is opened
     */
    public CompletionStage<ScramVerifier> find(String role, boolean checksLogin) {
        return whenCurrent(() -> readVerifier(role, checksLogin));
    }

    /** Like {@link #find}, from what this node knows now. It checks LOGIN. */
    public CompletionStage<ScramVerifier> findLocally(String role) {
        var lookup = new Lookup<>(() -> readVerifier(role, true));
        thread.execute(() -> attempt(lookup));
        return lookup.found;
    }

    /** The rules that concern the role. Asks PostgreSQL only if they depend on its attributes or memberships, and can then fail like {@link #find}. */
    public CompletionStage<RoleRules> select(HbaRules rules, String role) {
        if (!rules.admitSuperusers()) {
            return whenCurrent(() -> replication.queries().single(CAN_BECOME_SUPERUSER, row -> row.getBoolean(1), role)
                    ? RoleRules.none(role)
                    : rules.forRole(role, readMemberships(role)));
        }
        return rules.needMemberships()
                ? whenCurrent(() -> rules.forRole(role, readMemberships(role)))
                : CompletableFuture.completedFuture(rules.forRole(role, Set.of()));
    }

    private <T> CompletionStage<T> whenCurrent(Query<T> query) {
        var lookup = new Lookup<>(query);
        var current =
                new ReadRequest(ReadLevel.LINEARIZABLE, 0, Duration.ZERO, lookup.startNanos + CURRENT_MAX.toNanos());
        var _ = replication.awaitRead(current).whenCompleteAsync((grant, failure) -> attempt(lookup), thread);
        return lookup.found;
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }

    private interface Query<T> {
        T run() throws IOException;
    }

    private record Lookup<T>(Query<T> query, long startNanos, CompletableFuture<T> found) {
        Lookup(Query<T> query) {
            this(query, System.nanoTime(), new CompletableFuture<>());
        }

        boolean isOlderThan(Duration age) {
            return System.nanoTime() - startNanos > age.toNanos();
        }
    }

    private <T> void attempt(Lookup<T> lookup) {
        try {
            lookup.found.complete(ask(lookup));
        } catch (IOException | RuntimeException e) {
            if (lookup.isOlderThan(replication.isFailingOver() ? QUEUE_MAX : SERVER_MAX)) {
                LOG.debugf("Cannot look up the role of a client: cause=%s", e.getMessage());
                lookup.found.completeExceptionally(new PostgresError(
                        SqlState.CANNOT_CONNECT_NOW, "this node's PostgreSQL does not take connections now"));
            } else {
                CompletableFuture.delayedExecutor(RETRY_MILLIS, TimeUnit.MILLISECONDS, thread)
                        .execute(() -> attempt(lookup));
            }
        }
    }

    private <T> T ask(Lookup<T> lookup) throws IOException {
        if (lookup.isOlderThan(QUEUE_MAX)) {
            throw new IOException("Too many clients are logging in");
        }
        if (!replication.isForwarding() && replication.primary() == null && replication.standby() == null) {
            throw new IOException("This node's PostgreSQL is neither a primary nor a standby now");
        }
        return lookup.query.run();
    }

    private ScramVerifier readVerifier(String role, boolean checksLogin) throws IOException {
        if (replication.isForwarding()) {
            List<@Nullable String> row = primary.row(QUERY.formatted("$1", "$2"), role, String.valueOf(checksLogin));
            return verifier(role, row.get(0), row.get(1));
        }
        return replication
                .queries()
                .single(
                        QUERY.formatted("?", "?"),
                        row -> verifier(role, row.getString(1), row.getString(2)),
                        role,
                        checksLogin);
    }

    private Set<String> readMemberships(String role) throws IOException {
        return replication.isForwarding()
                ? Memberships.parse(primary.row(Memberships.query("$1"), role).getFirst())
                : replication
                        .queries()
                        .single(Memberships.query("?"), row -> Memberships.parse(row.getString(1)), role);
    }

    private static ScramVerifier verifier(String role, @Nullable String stored, @Nullable String secret) {
        return Optional.ofNullable(stored)
                .flatMap(ScramVerifier::parse)
                .orElseGet(() -> ScramVerifier.mock(String.valueOf(secret).getBytes(StandardCharsets.UTF_8), role));
    }
}
