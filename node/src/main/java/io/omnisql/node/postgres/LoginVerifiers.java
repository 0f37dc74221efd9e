package io.omnisql.node.postgres;

import io.omnisql.node.pgclient.PostgresSession;
import io.omnisql.node.scram.ScramVerifier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/**
 * Reads the SCRAM verifiers of roles from the catalogs of the node's PostgreSQL. Uses one session, which runs one query at a time.
 * Thread-safe.
 */
public final class LoginVerifiers implements AutoCloseable {
    private static final Duration ANSWER_MAX = Duration.ofSeconds(5);

    /** Maximum wait for the queries of earlier clients. It is long, because all clients may reconnect at once to a busy node. */
    private static final Duration QUEUE_MAX = Duration.ofSeconds(20);

    /**
     * Returns the role's verifier, unless the password has expired, and a secret from which verifiers for unknown roles are derived.
     * The secret is the verifier of the cluster's first role, which is the same on all nodes. PostgreSQL itself checks LOGIN and the
     * connection limit when the client's session is opened.
     */
    private static final String QUERY = """
            SELECT (SELECT rolpassword FROM pg_catalog.pg_authid
                     WHERE rolname = $1::pg_catalog.text AND (rolvaliduntil IS NULL OR rolvaliduntil >= pg_catalog.now())),
                   (SELECT rolpassword FROM pg_catalog.pg_authid
                     WHERE oid >= 16384 AND rolpassword IS NOT NULL ORDER BY oid LIMIT 1)
            """;

    private final PostgresInstance postgres;
    private final ExecutorService thread = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().name("login").daemon().factory());
    private volatile @Nullable PostgresSession session;

    /** Opens a session at the first query. */
    public LoginVerifiers(PostgresInstance postgres) {
        this.postgres = postgres;
    }

    /**
     * Returns the verifier of the role. If the role does not exist, has no SCRAM verifier, or its password has expired, returns a
     * verifier that matches no password. Fails with an {@link IOException} if PostgreSQL does not answer in time.
     */
    public CompletionStage<ScramVerifier> find(String role) {
        var found = new CompletableFuture<ScramVerifier>();
        long deadline = System.nanoTime() + QUEUE_MAX.toNanos();
        thread.execute(() -> {
            try {
                found.complete(ask(role, deadline));
            } catch (IOException | RuntimeException e) {
                found.completeExceptionally(e);
            }
        });
        return found;
    }

    @Override
    public void close() {
        thread.shutdownNow();
        forget();
    }

    private ScramVerifier ask(String role, long deadlineNanos) throws IOException {
        if (System.nanoTime() - deadlineNanos > 0) {
            throw new IOException("PostgreSQL did not return a role's verifier in time");
        }
        @Nullable String[] row = row(role);
        String verifier = row[0];
        String secret = row[1];
        return Optional.ofNullable(verifier)
                .flatMap(ScramVerifier::parse)
                .orElseGet(() -> ScramVerifier.mock(String.valueOf(secret).getBytes(StandardCharsets.UTF_8), role));
    }

    private @Nullable String[] row(String role) throws IOException {
        PostgresSession known = session;
        if (known != null) {
            try {
                return rows(known, role).getFirst();
            } catch (IOException e) {
                forget(); // PostgreSQL may have restarted since the last query.
            }
        }
        PostgresSession fresh = open();
        session = fresh;
        return rows(fresh, role).getFirst();
    }

    private static List<@Nullable String[]> rows(PostgresSession session, String role) throws IOException {
        session.deadline(ANSWER_MAX);
        return session.rows(QUERY, role);
    }

    private PostgresSession open() throws IOException {
        var options = Map.of(
                "application_name", "omnisql-login",
                "search_path", "pg_catalog",
                "default_transaction_read_only", "on");
        return PostgresSession.open(postgres.socketAddress(), postgres.superuser(), "postgres", options, ANSWER_MAX);
    }

    private void forget() {
        PostgresSession known = session;
        session = null;
        if (known != null) {
            known.close();
        }
    }
}
