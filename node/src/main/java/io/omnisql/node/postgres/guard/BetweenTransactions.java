package io.omnisql.node.postgres.guard;

import io.omnisql.base.concurrent.Blocking;
import io.omnisql.base.concurrent.Periodic;
import io.omnisql.postgres.client.PostgresError;
import io.omnisql.postgres.jdbc.JdbcSession;
import io.omnisql.postgres.jdbc.Queries;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Rewrites a table while the primary serves. The rewrite begins and commits at moments in which no transaction of a client is open, so no
 * snapshot sees the table empty. New transactions wait for those moments, and for a short rewrite. A long one gives way to a client that
 * needs its table.
 */
public record BetweenTransactions(Queries queries, Clients clients) implements UnloggedRelations.Method {
    private static final Duration QUIET_MAX = Duration.ofMillis(500);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(1);
    private static final Duration YIELD_PERIOD = Duration.ofMillis(200);

    private static final String LOCK_NOT_AVAILABLE = "55P03";

    /** Such a transaction would probably make the others wait for nothing. */
    private static final String HAS_LONG_TRANSACTION = """
            SELECT EXISTS (SELECT FROM pg_stat_activity WHERE backend_type = 'client backend' AND usename <> current_user
                              AND xact_start < clock_timestamp() - interval '0.5 s')""";

    /** The sessions of the primary. */
    @FunctionalInterface
    public interface Clients {
        /** Makes new transactions wait until {@code end} completes. The result completes when none is open. */
        CompletionStage<Void> pause(CompletionStage<Void> end);
    }

    @Override
    public void run(JdbcSession session, String database, String statement) throws IOException {
        int pid = session.single("SELECT pg_backend_pid()", row -> row.getInt(1));
        var forRewrite = new CompletableFuture<Void>();
        var forCommit = new CompletableFuture<Void>();
        try (var watch = new Periodic()) {
            pause(forRewrite);
            var _ = forRewrite.completeOnTimeout(null, PAUSE_MAX.toMillis(), TimeUnit.MILLISECONDS);
            watch.start("rewrite-yield", YIELD_PERIOD, () -> StatisticsRefresh.giveWay(queries, pid));
            session.execute("BEGIN");
            session.execute("SET LOCAL lock_timeout = '500ms'");
            session.execute(statement);
            pause(forCommit);
            session.execute("COMMIT");
        } catch (IOException e) {
            session.execute("ROLLBACK");
            boolean isLocked =
                    e instanceof PostgresError error && error.sqlState().equals(LOCK_NOT_AVAILABLE);
            // The clients have waited for nothing, so the other tables are left to the next attempt.
            throw isLocked ? new IOException("A table is locked", e) : e;
        } finally {
            forRewrite.complete(null);
            forCommit.complete(null);
        }
    }

    private void pause(CompletionStage<Void> end) throws IOException {
        if (queries.single(HAS_LONG_TRANSACTION, row -> row.getBoolean(1))) {
            throw new IOException("A long transaction is open");
        }
        Blocking.await(clients.pause(end), QUIET_MAX, "Transactions are open");
    }
}
