package io.omnisql.node.api.roles;

import io.omnisql.node.api.client.Answer;
import io.omnisql.node.api.client.LocalClient;
import io.omnisql.node.api.client.Result;
import io.omnisql.node.api.client.Statement;
import io.omnisql.node.postgres.client.PostgresError;
import io.omnisql.node.replication.reads.ReadLevel;
import io.omnisql.node.session.PgServer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A session for one request of the admin API. Its reads see every earlier change, and its names resolve only in pg_catalog. */
record AdminSession(LocalClient client, long deadlineNanos) implements AutoCloseable {

    /** Opens a session whose statements must end by the deadline. Its settings take precedence over those of the role and the database. */
    static AdminSession open(PgServer sessions, String role, String database, long deadlineNanos) throws PostgresError {
        long timeoutMillis = Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime()));
        var startup = Map.of(
                "user",
                role,
                "database",
                database,
                "application_name",
                "omnisql-admin",
                "search_path",
                "pg_catalog",
                "default_transaction_read_only",
                "off",
                "omnisql.read_level",
                ReadLevel.LINEARIZABLE.text(),
                "omnisql.timeout",
                timeoutMillis + "ms");
        return new AdminSession(LocalClient.open(sessions, startup, deadlineNanos), deadlineNanos);
    }

    /** Returns the rows of a query. Throws {@link PostgresError} if it fails. */
    List<List<@Nullable String>> rows(String sql, String... parameters) throws IOException {
        Answer answer = client.execute(List.of(Statement.of(sql, parameters)), deadlineNanos);
        if (answer instanceof Answer.Failed failed) {
            throw new PostgresError(failed.error().toError());
        }
        if (!(answer instanceof Answer.Committed(List<Result> results))) {
            throw new IOException("the cluster did not answer in time");
        }
        List<List<@Nullable String>> rows = new ArrayList<>();
        results.getFirst().rows().forEach(rows::add);
        return rows;
    }

    /** Executes statements as one transaction. */
    Answer execute(List<String> statements) {
        return client.execute(statements.stream().map(Statement::of).toList(), deadlineNanos);
    }

    @Override
    public void close() {
        client.close();
    }
}
