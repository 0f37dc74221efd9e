package io.omnisql.node.session.login;

import io.omnisql.node.replication.Replication;
import io.omnisql.node.replication.reads.ReadRequest;
import io.omnisql.node.session.backend.PrimaryQuery;
import io.omnisql.postgres.client.PostgresError;
import io.omnisql.postgres.login.ReadLevel;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.scram.ScramVerifier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Reads the SCRAM verifiers of roles from the node's PostgreSQL, one query at a time. Thread-safe. */
public final class LoginVerifiers implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger(LoginVerifiers.class);

    /** Maximum wait for the queries of earlier clients. It is long, because all clients may reconnect at once to a busy node. */
    private static final Duration QUEUE_MAX = Duration.ofSeconds(20);

    /** Maximum wait until this node knows all acknowledged passwords. Without a majority, clients log in with what it knows. */
    private static final Duration CURRENT_MAX = Duration.ofSeconds(1);

    /** Maximum wait for a PostgreSQL to ask. There is none during a promotion. */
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

    private final Replication replication;
    private final PrimaryQuery primary;
    private final ExecutorService thread = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().name("login").daemon().factory());

    /** Asks the primary only while the node's own standby cannot accept sessions. */
    public LoginVerifiers(Replication replication, PrimaryQuery primary) {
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
        var lookup = new Lookup(role, checksLogin, System.nanoTime(), new CompletableFuture<>());
        var current =
                new ReadRequest(ReadLevel.LINEARIZABLE, 0, Duration.ZERO, lookup.startNanos + CURRENT_MAX.toNanos());
        var _ = replication.awaitRead(current).whenCompleteAsync((grant, failure) -> attempt(lookup), thread);
        return lookup.found;
    }

    /** The same from what this node knows now. It checks LOGIN. */
    public CompletionStage<ScramVerifier> findLocally(String role) {
        var lookup = new Lookup(role, true, System.nanoTime(), new CompletableFuture<>());
        thread.execute(() -> attempt(lookup));
        return lookup.found;
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }

    private record Lookup(String role, boolean checksLogin, long startNanos, CompletableFuture<ScramVerifier> found) {
        boolean isOlderThan(Duration age) {
            return System.nanoTime() - startNanos > age.toNanos();
        }
    }

    private void attempt(Lookup lookup) {
        try {
            lookup.found.complete(ask(lookup));
        } catch (IOException | RuntimeException e) {
            if (lookup.isOlderThan(SERVER_MAX)) {
                LOG.debugf("Cannot look up the role of a client: cause=%s", e.getMessage());
                lookup.found.completeExceptionally(new PostgresError(
                        SqlState.CANNOT_CONNECT_NOW, "this node's PostgreSQL does not take connections now"));
            } else {
                CompletableFuture.delayedExecutor(RETRY_MILLIS, TimeUnit.MILLISECONDS, thread)
                        .execute(() -> attempt(lookup));
            }
        }
    }

    private ScramVerifier ask(Lookup lookup) throws IOException {
        if (lookup.isOlderThan(QUEUE_MAX)) {
            throw new IOException("Too many clients are logging in");
        }
        if (replication.isForwarding()) {
            List<@Nullable String> row =
                    primary.row(QUERY.formatted("$1", "$2"), lookup.role, String.valueOf(lookup.checksLogin));
            return verifier(lookup.role, row.get(0), row.get(1));
        }
        if (replication.primary() == null && replication.standby() == null) {
            throw new IOException("This node's PostgreSQL is neither a primary nor a standby now");
        }
        return replication
                .queries()
                .single(
                        QUERY.formatted("?", "?"),
                        row -> verifier(lookup.role, row.getString(1), row.getString(2)),
                        lookup.role,
                        lookup.checksLogin);
    }

    private static ScramVerifier verifier(String role, @Nullable String stored, @Nullable String secret) {
        return Optional.ofNullable(stored)
                .flatMap(ScramVerifier::parse)
                .orElseGet(() -> ScramVerifier.mock(String.valueOf(secret).getBytes(StandardCharsets.UTF_8), role));
    }
}
