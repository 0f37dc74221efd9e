package io.omnisql.node.api.roles;

import io.omnisql.node.api.client.LocalClient;
import io.omnisql.node.api.client.Result;
import io.omnisql.node.api.client.SqlWithParameters;
import io.omnisql.node.api.client.TransactionEnd;
import io.omnisql.postgres.client.PostgresError;
import io.omnisql.postgres.login.ReadLevel;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.server.Names;
import io.omnisql.postgres.server.Superuser;
import io.omnisql.session.PgServer;
import io.omnisql.session.leader.PrimarySessions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A session for one request of the admin API. Its reads see every earlier change, and its names resolve only in pg_catalog. */
public record AdminSession(LocalClient client, long deadlineNanos) implements AutoCloseable {
    /** Opens a session whose statements must end by the deadline. Its settings take precedence over those of the role and the database. */
    public static AdminSession open(PgServer sessions, String role, String database, long deadlineNanos)
            throws PostgresError {
        long timeoutMillis = Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime()));
        var startup = new HashMap<>(role.equals(Names.SUPERUSER) ? Superuser.SETTINGS : Superuser.UNPRIVILEGED);
        startup.put("user", role);
        startup.put("database", database);
        startup.put("application_name", PrimarySessions.CHORE);
        startup.put("omnisql.read_level", ReadLevel.LINEARIZABLE.text());
        startup.put("omnisql.timeout", timeoutMillis + "ms");
        return new AdminSession(LocalClient.open(sessions, startup, deadlineNanos), deadlineNanos);
    }

    /** Returns the rows of a query. Throws {@link PostgresError} if it fails. */
    public List<List<@Nullable String>> rows(String sql, String... parameters) throws PostgresError {
        List<List<@Nullable String>> rows = new ArrayList<>();
        run(List.of(SqlWithParameters.of(sql, parameters))).getFirst().rows().forEach(rows::add);
        return rows;
    }

    /** Executes statements as one transaction, and returns whether there were any. Throws {@link PostgresError} if it fails. */
    boolean execute(List<String> statements) throws PostgresError {
        return !statements.isEmpty()
                && !run(statements.stream().map(SqlWithParameters::of).toList()).isEmpty();
    }

    /** Executes statements with parameters as one transaction, and returns their results. Throws {@link PostgresError} if it fails. */
    List<Result> run(List<SqlWithParameters> statements) throws PostgresError {
        return switch (client.execute(statements, deadlineNanos)) {
            case TransactionEnd.Committed(List<Result> results) -> results;
            case TransactionEnd.Failed failed ->
                throw new PostgresError(failed.error().toError());
            case TransactionEnd.TooLarge _ ->
                throw new PostgresError(SqlState.OUT_OF_MEMORY, "the answer is too large");
            case TransactionEnd.Unknown(String reason) -> throw new PostgresError(SqlState.CANNOT_CONNECT_NOW, reason);
        };
    }

    @Override
    public void close() {
        client.close();
    }
}
