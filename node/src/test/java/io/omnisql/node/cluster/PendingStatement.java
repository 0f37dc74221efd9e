package io.omnisql.node.cluster;

import static io.omnisql.testkit.TestCluster.TIMEOUT;

import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A statement whose answer a test takes later, because the statement may have to wait. */
final class PendingStatement {
    static final String DONE = "done";

    private final CompletableFuture<String> answer;

    /** Sends the statement. */
    PendingStatement(Connection connection, String sql) {
        answer = CompletableFuture.supplyAsync(
                () -> execute(connection, sql),
                task -> Thread.ofPlatform().daemon().start(task));
    }

    /**
     * Cuts the leader off, and waits until a COMMIT of the statement has reached its disk. The commit can never be decided
     * if another node takes over before the partition ends.
     */
    static PendingStatement undecidedCommit(TestCluster cluster, TestNode leader, Connection client, String sql)
            throws SQLException {
        TestCluster.execute(client, "BEGIN", "SET LOCAL omnisql.replay = off", sql);
        cluster.isolate(leader.id());
        var commit = new PendingStatement(client, "COMMIT");
        leader.awaitInPostgres("count(*) > 0 FROM pg_stat_activity WHERE wait_event = 'SyncRep' AND usename = 'app'");
        return commit;
    }

    private static String execute(Connection connection, String sql) {
        try (Statement statement = connection.createStatement()) {
            if (!statement.execute(sql)) {
                return DONE;
            }
            try (ResultSet rows = statement.getResultSet()) {
                return rows.next() ? String.valueOf(rows.getString(1)) : DONE;
            }
        } catch (SQLException e) {
            return "error " + e.getSQLState();
        }
    }

    boolean isAnswered() {
        return answer.isDone();
    }

    /** Waits for the answer: the first value, {@link #DONE} without one, or "error" and the SQLSTATE. */
    String answer() {
        return answer.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    }
}
