package io.omnisql.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.pgclient.PostgresSession;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An endless write does not block other clients, and its client can cancel it. */
@Tag("long")
class SlowWriteIT {
    private static final Duration SOON = Duration.ofSeconds(90);

    @TempDir
    static Path folder;

    @AutoClose
    static TestCluster cluster;

    @BeforeAll
    static void startThreeNodes() throws IOException {
        cluster = TestCluster.start(folder, 3, Map.of("OMNISQL_SQL_TIMEOUT", "15s"));
    }

    @BeforeEach
    void createTableAndEndlessFunction() throws SQLException {
        execute("CREATE TABLE IF NOT EXISTS item (id bigint PRIMARY KEY, name text)");
        execute("DELETE FROM item");
        execute(
                "CREATE OR REPLACE FUNCTION spin() RETURNS text LANGUAGE plpgsql AS 'BEGIN LOOP PERFORM pg_sleep(0.01); END LOOP; END'");
    }

    @AfterEach
    void allNodesContinueWithEqualData() throws SQLException {
        cluster.awaitReady();
        execute("INSERT INTO item VALUES (3, 'c')");
        cluster.assertEqualDatabases("SELECT * FROM item ORDER BY id");
        for (int node : cluster.ids()) {
            assertThat(cluster.node(node).status("divergences")).startsWith("[]");
        }
    }

    private static void execute(String sql) throws SQLException {
        try (Connection connection = cluster.connect(1, "leader");
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    /** Starts an endless write and returns its future SQLSTATE. */
    private static CompletableFuture<String> spin(int node, int timeoutSeconds) {
        return CompletableFuture.supplyAsync(() -> {
            try (Connection connection = cluster.connect(node, "leader");
                    Statement statement = connection.createStatement()) {
                statement.setQueryTimeout(timeoutSeconds);
                statement.execute("INSERT INTO item VALUES (1, spin())");
                return "it ended";
            } catch (SQLException e) {
                return e.getSQLState();
            }
        });
    }

    private static void awaitSpinning() {
        Awaitility.await("the endless write runs")
                .atMost(SOON)
                .until(() -> !spinning().isEmpty());
    }

    /** Returns the nodes whose PostgreSQL executes the endless write. */
    private static List<Integer> spinning() throws SQLException {
        List<Integer> found = new ArrayList<>();
        for (int node : cluster.ids()) {
            try (PostgresSession session = cluster.node(node).connectToPostgres()) {
                if (!TestCluster.query(
                                session,
                                "SELECT pid FROM pg_stat_activity WHERE state = 'active' AND query LIKE '%spin()%' AND pid <> pg_backend_pid()")
                        .isEmpty()) {
                    found.add(node);
                }
            }
        }
        return found;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void clientCanCancelAnEndlessWrite(boolean isAtLeader) throws SQLException {
        int leader = cluster.awaitLeader();
        CompletableFuture<String> sqlState = spin(isAtLeader ? leader : leader % 3 + 1, 3);

        assertThat(sqlState).succeedsWithin(SOON).isEqualTo("57014");
        assertThat(spinning()).isEmpty();
    }

    @Test
    void endlessWriteDoesNotBlockOthers() throws SQLException {
        CompletableFuture<String> sqlState = spin(2, 0);
        awaitSpinning();

        for (int node : cluster.ids()) {
            try (Connection connection = cluster.connect(node, "linearizable")) {
                TestCluster.query(connection, "INSERT INTO item VALUES (" + (10 + node) + ", 'b') RETURNING id");
                assertThat(TestCluster.query(connection, "SELECT count(*) FROM item"))
                        .containsExactly(String.valueOf(node));
            }
        }

        assertThat(spinning()).containsExactly(cluster.awaitLeader());
        assertThat(sqlState).succeedsWithin(SOON).isEqualTo("57014"); // After omnisql.sql.timeout.
    }

    @Test
    void endlessWriteEndsWhenItsNodeStops() throws SQLException {
        CompletableFuture<String> sqlState = spin(2, 0);
        awaitSpinning();

        cluster.ids().forEach(id -> cluster.node(id).kill());
        cluster.ids().forEach(id -> cluster.node(id).start());

        assertThat(sqlState).succeedsWithin(SOON);
        cluster.awaitReady();
        assertThat(spinning()).isEmpty();
    }
}
