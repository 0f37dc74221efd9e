package io.omnisql.node.planning;

import io.omnisql.node.gateway.ClientFacts;
import io.omnisql.node.gateway.LeaderObjects;
import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.gateway.WriteCommand;
import io.omnisql.node.gateway.WriteCommand.WriteStatement;
import io.omnisql.node.gateway.WritePlanner;
import io.omnisql.node.pgclient.PostgresError;
import io.omnisql.node.postgres.PostgresInstance;
import io.omnisql.node.sql.ReplicatedStatement;
import io.omnisql.node.sql.ReplicatedStatement.Grouping;
import io.omnisql.node.sql.SearchPath;
import io.omnisql.node.sql.SimpleWrite;
import io.omnisql.node.sql.SqlStatement;
import io.omnisql.node.sql.TableFacts;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the writes that every node can execute by itself: {@linkplain SimpleWrite simple ones} on {@linkplain TableFacts plain tables}. What
 * is known about a table is cached until the catalog changes. Thread-safe.
 */
public final class SimpleWritePlanner implements WritePlanner, AutoCloseable {
    private static final int TABLES_MAX = 4_096;
    private static final int TEXTS_MAX = 1_024;
    private static final int CACHED_LENGTH_MAX = 8 << 10;
    /** Longer texts are not parsed by the caller's thread, which may be an event loop. */
    private static final int SHORT_LENGTH_MAX = 64 << 10;

    private static final int WAITING_MAX = 1_024;
    private static final String STANDARD_PATH = "\"$user\", public";
    private static final Planned TRANSACTION = new Planned.Transaction();

    private final String nodesOwnRole;
    private final LongSupplier catalogVersion;
    private final TableCatalog catalog;
    private final LeaderObjectCache leaderObjects;
    private final BoundedCache<TableKey, Optional<TableFacts>> tables = new BoundedCache<>(TABLES_MAX);
    /** Only texts with parameters: they recur often, and texts with literals rarely do. */
    private final BoundedCache<String, List<SimpleWrite>> texts = new BoundedCache<>(TEXTS_MAX);

    private final Semaphore waiting = new Semaphore(WAITING_MAX);
    private final ExecutorService threads = Executors.newThreadPerTaskExecutor(
            Thread.ofVirtual().name("planner-", 0).factory());

    /**
     * Creates a planner.
     *
     * @param postgres the instance to which this node applies the log
     * @param catalogVersion changes with each DDL statement that is applied there
     */
    public SimpleWritePlanner(PostgresInstance postgres, LongSupplier catalogVersion) {
        this.nodesOwnRole = postgres.superuser();
        this.catalog = new TableCatalog(postgres);
        this.catalogVersion = catalogVersion;
        this.leaderObjects = new LeaderObjectCache(catalog, catalogVersion, threads);
    }

    /** A table as a client names it. */
    private record TableKey(SimpleWrite.Table table, String role, String searchPath, long catalogVersion) {}

    /** The parameters belong to the one write of a statement that has any. */
    private record Step(SimpleWrite write, SimpleWrite.Input input, TableKey key) {}

    @Override
    public CompletionStage<Planned> plan(WriteCommand command) {
        if (command.client().sessionUser().equals(nodesOwnRole)) {
            return CompletableFuture.completedFuture(new Planned.Ready(ownStatements(command)));
        }
        if ("serializable".equals(command.client().settings().get("default_transaction_isolation"))) {
            return CompletableFuture.completedFuture(
                    TRANSACTION); // Only PostgreSQL knows whether there is a serial order.
        }
        int length = 0;
        for (WriteStatement statement : command.statements()) {
            length += statement.sql().length();
        }
        if (length <= SHORT_LENGTH_MAX) {
            List<Step> steps = steps(command);
            if (steps == null) {
                return CompletableFuture.completedFuture(TRANSACTION);
            }
            if (steps.stream().allMatch(step -> tables.get(step.key) != null)) {
                return CompletableFuture.completedFuture(planned(steps));
            }
        }
        if (!waiting.tryAcquire()) {
            return CompletableFuture.completedFuture(new Planned.Refused(
                    SqlError.of("53400", "more than " + WAITING_MAX + " writes of this node wait to be planned")));
        }
        return CompletableFuture.supplyAsync(() -> planned(command), threads)
                .whenComplete((planned, failure) -> waiting.release());
    }

    @Override
    public CompletionStage<LeaderObjects> leaderObjects() {
        return leaderObjects.get();
    }

    @Override
    public void close() {
        threads.shutdownNow();
        catalog.close();
    }

    /** The node's own code writes only what has the same effect everywhere. No client can log in as its role. */
    private static List<ReplicatedStatement> ownStatements(WriteCommand command) {
        return command.statements().stream()
                .map(statement -> new ReplicatedStatement(
                        statement.sql(), Grouping.ALONE, statement.parameters(), statement.resultFormats()))
                .toList();
    }

    /** The writes of the command, or null if one of them is not simple. */
    private @Nullable List<Step> steps(WriteCommand command) {
        ClientFacts client = command.client();
        String path = client.settings().getOrDefault("search_path", STANDARD_PATH);
        List<Step> steps = new ArrayList<>();
        for (WriteStatement statement : command.statements()) {
            List<SimpleWrite> writes = writes(statement);
            if (writes.isEmpty()) {
                return null;
            }
            var input = new SimpleWrite.Input(statement.parameters(), statement.resultFormats());
            for (SimpleWrite write : writes) {
                var key = new TableKey(write.table(), client.role(), path, catalogVersion.getAsLong());
                steps.add(new Step(write, input, key));
            }
        }
        return steps;
    }

    /** The writes of a text; none if one of them is not simple. */
    private List<SimpleWrite> writes(WriteStatement statement) {
        boolean isCached = !statement.parameters().isEmpty() && statement.sql().length() <= CACHED_LENGTH_MAX;
        List<SimpleWrite> known = isCached ? texts.get(statement.sql()) : null;
        if (known != null) {
            return known;
        }
        List<SimpleWrite> writes = new ArrayList<>();
        for (SqlStatement part : statement.parts()) {
            SimpleWrite write = SimpleWrite.of(part);
            if (write == null) {
                writes.clear();
                break;
            }
            writes.add(write);
        }
        if (isCached) {
            texts.put(statement.sql(), List.copyOf(writes));
        }
        return writes;
    }

    private Planned planned(WriteCommand command) {
        List<Step> steps = steps(command);
        if (steps == null) {
            return TRANSACTION;
        }
        try {
            for (Step step : steps) {
                if (tables.get(step.key) == null) {
                    tables.put(step.key, facts(step.key));
                }
            }
        } catch (PostgresError e) {
            return TRANSACTION; // For example, another session has locked the table. The transaction will wait for it.
        } catch (IOException e) {
            return new Planned.Refused(SqlError.withHint(
                    "57P03",
                    "this node's PostgreSQL does not answer: " + e.getMessage(),
                    "Try again, or another node."));
        }
        return planned(steps);
    }

    private Optional<TableFacts> facts(TableKey key) throws IOException {
        List<String> path = SearchPath.schemas(key.searchPath, key.role);
        String schema = key.table.schema();
        return path == null
                ? Optional.empty()
                : catalog.facts(key.table, schema == null ? path : List.of(schema), key.role);
    }

    private Planned planned(List<Step> steps) {
        Instant now = Instant.now();
        List<ReplicatedStatement> statements = new ArrayList<>();
        for (Step step : steps) {
            Optional<TableFacts> facts = tables.get(step.key);
            ReplicatedStatement statement =
                    facts == null || facts.isEmpty() ? null : step.write.replicated(facts.get(), step.input, now);
            if (statement == null) {
                return TRANSACTION;
            }
            statements.add(statement);
        }
        return new Planned.Ready(statements);
    }
}
