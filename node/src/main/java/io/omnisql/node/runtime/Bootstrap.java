package io.omnisql.node.runtime;

import io.omnisql.node.apply.DatabaseBootstrap;
import io.omnisql.node.gateway.ClientFacts;
import io.omnisql.node.gateway.Gateway;
import io.omnisql.node.gateway.StatementResult;
import io.omnisql.node.gateway.WriteCommand;
import io.omnisql.node.gateway.WriteCommand.WriteStatement;
import io.omnisql.node.gateway.WriteOutcome;
import io.omnisql.node.postgres.CatalogQueries;
import io.omnisql.node.postgres.PostgresInstance;
import io.omnisql.node.scram.ScramVerifier;
import io.omnisql.node.settings.NodeConfig;
import io.omnisql.node.sql.RequestId;
import io.omnisql.node.sql.RolePasswords;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;

/**
 * Creates the first role of a new cluster and executes the SQL statements that the settings name. Every node writes them to the log
 * under the same idempotency keys, so each is executed once. Objects that exist already stay as they are.
 */
final class Bootstrap {
    private static final Logger LOG = Logger.getLogger(Bootstrap.class);
    private static final Duration ATTEMPT = Duration.ofSeconds(10);
    private static final String DUPLICATE_OBJECT = "42710";
    private static final RequestId UNUSED = new RequestId(0, 0, 0);

    private final NodeConfig config;
    private final Gateway gateway;
    private final String systemUser;
    private final FirstRole firstRole;
    private final CatalogQueries catalog;
    private volatile String lastReason = "";

    Bootstrap(NodeConfig config, Gateway gateway, PostgresInstance postgres, FirstRole firstRole) {
        this.config = config;
        this.gateway = gateway;
        this.systemUser = postgres.superuser();
        this.catalog = new CatalogQueries(postgres, DatabaseBootstrap.DATABASE);
        this.firstRole = firstRole;
    }

    /**
     * Completes when all statements have been executed. Retries without limit, because a new cluster may wait long for its first
     * quorum.
     */
    CompletionStage<Void> run() throws IOException {
        String role = identifier(firstRole.name());
        String password = password().map(text -> " PASSWORD " + literal(text)).orElse("");
        CompletionStage<Void> done = execute(
                systemUser,
                "role:" + role,
                List.of(
                        RolePasswords.hashed(
                                "CREATE ROLE " + role + " LOGIN CREATEROLE" + password, ScramVerifier::textOf),
                        "GRANT CREATE ON DATABASE omnisql TO " + role,
                        "ALTER SCHEMA public OWNER TO " + role));
        for (String sql : config.bootstrap().sql().orElse(List.of())) {
            done = done.thenCompose(before -> execute(firstRole.name(), "sql:" + sql, List.of(sql)));
        }
        return done.thenRun(() -> LOG.infof("Cluster initialized: role=%s", role));
    }

    private Optional<String> password() throws IOException {
        if (config.bootstrap().passwordFile().isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                Files.readString(config.bootstrap().passwordFile().get()).strip());
    }

    /** Executes the statements together. The node's own ones create the first role, and are not repeated when it exists. */
    private CompletionStage<Void> execute(String user, String key, List<String> statements) {
        if (user.equals(systemUser) && hasFirstRole()) {
            return CompletableFuture.completedFuture(null);
        }
        var command = new WriteCommand(
                new ClientFacts(user, user, new TreeMap<>()),
                UNUSED,
                "omnisql.bootstrap:" + key,
                statements.stream()
                        .map(sql -> new WriteStatement(sql, List.of(), List.of()))
                        .toList(),
                System.nanoTime() + ATTEMPT.toNanos());
        return gateway.write(command).thenCompose(outcome -> switch (outcome) {
            case WriteOutcome.Applied applied -> {
                applied.result().results().stream()
                        .filter(StatementResult::isError)
                        .forEach(Bootstrap::logFailure);
                yield CompletableFuture.completedFuture(null);
            }
            case WriteOutcome.NotDone(var error) -> later(user, key, statements, error.message());
            case WriteOutcome.Unknown(var error) -> later(user, key, statements, error.message());
        });
    }

    /** Whether this node's PostgreSQL has the role. Blocks for a moment. */
    private boolean hasFirstRole() {
        try {
            return catalog.hasRole(firstRole.name());
        } catch (IOException e) {
            LOG.debugf("The first role could not be looked up: cause=%s", e.getMessage());
            return false;
        }
    }

    private CompletionStage<Void> later(String user, String key, List<String> statements, String reason) {
        if (!reason.equals(lastReason)) {
            lastReason = reason;
            LOG.infof("The cluster is not initialized yet, retrying: cause=%s", reason);
        }
        return CompletableFuture.runAsync(() -> {}, CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS))
                .thenCompose(waited -> execute(user, key, statements));
    }

    private static void logFailure(StatementResult failed) {
        if (!DUPLICATE_OBJECT.equals(failed.sqlState())) {
            LOG.errorf("A SQL statement of the cluster's initialization failed: sqlState=%s", failed.sqlState());
        }
    }

    private static String identifier(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }

    private static String literal(String text) {
        return '\'' + text.replace("'", "''") + '\'';
    }
}
