package io.omnisql.node.runtime;

import io.omnisql.node.gateway.Gateway;
import io.omnisql.node.gateway.ReadLevel;
import io.omnisql.node.gateway.ReadRequest;
import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.pgwire.ClusterStatements;
import io.omnisql.node.pgwire.Encryption;
import io.omnisql.node.pgwire.PgServer;
import io.omnisql.node.postgres.LoginVerifiers;
import io.omnisql.node.postgres.PostgresInstance;
import io.omnisql.node.settings.Limits;
import io.omnisql.node.settings.NodeConfig;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Creates and opens the server for PostgreSQL clients according to the settings.
 *
 * @param config of this node
 * @param limits of this node
 * @param encryption TLS for clients that ask for it; null if TLS is not available
 * @param isReader whether this node is a read replica
 */
record NodeSqlServer(
        NodeConfig.Sql config, Limits limits, @Nullable Encryption encryption, boolean isReader) {
    private static final Duration START_MAX = Duration.ofSeconds(30);
    private static final Duration CLIENT_SILENCE_MAX = Duration.ofSeconds(10);
    private static final Duration STOP_GRACE = Duration.ofSeconds(5);
    private static final Duration CURRENT_MAX = Duration.ofSeconds(1);

    /** Creates the server; it does not listen yet. It refuses clients while the gateway or PostgreSQL is unavailable. */
    PgServer build(
            Vertx vertx,
            PostgresInstance postgres,
            LoginVerifiers verifiers,
            Gateway gateway,
            ClusterStatements statements) {
        var settings = new PgServer.Settings(
                config.host(),
                config.port(),
                postgres.socketAddress().getPath(),
                postgres.superuser(),
                config.defaultReadLevel(),
                config.timeout(),
                CLIENT_SILENCE_MAX,
                limits.clientConnectionsMax(),
                limits.unauthenticatedConnectionsMax(),
                limits.clientMessageBytesMax(),
                Limits.clientBytesMax(),
                isReader);
        return new PgServer(
                vertx,
                settings,
                encryption,
                statements,
                role -> catalogIsCurrent(gateway).thenCompose(ignored -> verifiers.find(role)),
                () -> gateway.unavailability()
                        .or(() -> postgres.isReady()
                                ? Optional.empty()
                                : Optional.of(SqlError.of("57P03", "this node's PostgreSQL is starting up"))));
    }

    /**
     * Waits until this node knows every role and password that any node has acknowledged. Without a majority this is impossible; then the
     * client logs in with what the node knows.
     */
    private static CompletionStage<?> catalogIsCurrent(Gateway gateway) {
        long deadline = System.nanoTime() + CURRENT_MAX.toNanos();
        return gateway.awaitRead(new ReadRequest(ReadLevel.LINEARIZABLE, 0, Duration.ZERO, deadline, true))
                .exceptionally(failure -> null);
    }

    /** Opens the port and returns a handle that closes it. Blocks until the server accepts clients. */
    AutoCloseable open(PgServer server, List<Context> loops) throws IOException {
        try {
            server.start(loops).toCompletableFuture().get(START_MAX.toSeconds(), TimeUnit.SECONDS);
            return () -> server.stop(STOP_GRACE);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("The SQL port " + config.port() + " cannot be opened: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("Interrupted at the start", e);
        }
    }
}
