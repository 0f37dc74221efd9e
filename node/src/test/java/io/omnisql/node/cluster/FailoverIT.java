package io.omnisql.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.node.pgclient.PostgresSession;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A three-node cluster from the view of an application, also during failures. */
@Tag("long")
class FailoverIT {
    @TempDir
    static Path folder;

    @AutoClose
    static TestCluster cluster;

    @BeforeAll
    static void startThreeNodes() throws IOException {
        cluster = TestCluster.start(folder, 3, TestCluster.PRODUCT_TIMING);
    }

    @BeforeEach
    void everyNodeRuns() throws SQLException {
        cluster.heal();
        cluster.ids().stream()
                .map(cluster::node)
                .filter(node -> !node.isRunning())
                .forEach(TestNode::start);
        cluster.awaitReady();
        execute(1, "CREATE TABLE IF NOT EXISTS item (id bigint PRIMARY KEY, name text, at timestamptz DEFAULT now())");
        execute(1, "DELETE FROM item");
    }

    private static void execute(int node, String... statements) throws SQLException {
        try (Connection connection = cluster.connect(node, "leader");
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    @Test
    void writeIsVisibleOnEveryNodeAtEachReadLevel() throws SQLException {
        for (int node : cluster.ids()) {
            execute(node, "INSERT INTO item (id, name) VALUES (" + node + ", 'from " + node + "')");
            try (Connection own = cluster.connect(node, "local")) {
                assertThat(TestCluster.query(own, "SELECT name FROM item WHERE id = " + node))
                        .as("a node sees its own writes in local reads")
                        .containsExactly("from " + node);
            }
            for (int other : cluster.ids()) {
                for (String level : List.of("leader", "linearizable")) {
                    try (Connection connection = cluster.connect(other, level)) {
                        assertThat(TestCluster.query(connection, "SELECT name FROM item WHERE id = " + node))
                                .containsExactly("from " + node);
                    }
                }
            }
        }

        cluster.assertEqualDatabases("SELECT * FROM item ORDER BY id");
    }

    /** The client's node may not have applied the DDL statement yet when the write arrives. */
    @Test
    void everyNodeCanWriteToANewTableImmediately() throws SQLException {
        int leader = cluster.awaitLeader();
        int follower = leader % 3 + 1;
        execute(leader, "DROP SCHEMA IF EXISTS fresh CASCADE", "CREATE SCHEMA fresh");
        try (Connection here = cluster.connect(follower, "local");
                Statement statement = here.createStatement()) {
            for (int i = 0; i < 20; i++) {
                String table = "fresh.t" + i;
                execute(leader, "CREATE TABLE " + table + " (id int PRIMARY KEY)");
                if (i % 2 == 0) {
                    statement.execute("INSERT INTO " + table + " VALUES (1)");
                } else {
                    try (var insert = here.prepareStatement("INSERT INTO " + table + " VALUES (?)")) {
                        insert.setInt(1, i);
                        insert.execute();
                    }
                }
            }
            assertThatThrownBy(() -> statement.execute("INSERT INTO fresh.never VALUES (1)"))
                    .hasMessageContaining("does not exist");
            assertThatThrownBy(() -> statement.execute("INSERT INTO fresh.t0 VALUES (1"))
                    .hasMessageContaining("syntax error");
        }
        execute(leader, "DROP SCHEMA fresh CASCADE");
    }

    /** Rule R21. */
    @Test
    void newRoleCanLogInOnEveryNodeImmediately() throws SQLException {
        int leader = cluster.awaitLeader();
        for (int i = 0; i < 5; i++) {
            String first = "a" + i;
            String second = "b" + i;
            int follower = (leader + i % 2) % 3 + 1;
            execute(leader, "DROP ROLE IF EXISTS fresh");
            execute(leader, "CREATE ROLE fresh LOGIN PASSWORD '" + first + "'");
            logIn(follower, first);
            execute(leader, "ALTER ROLE fresh PASSWORD '" + second + "'");
            logIn(follower, second);
            assertThatThrownBy(() -> logIn(follower, first)).hasMessageContaining("password authentication failed");
        }
        execute(leader, "DROP ROLE fresh");
    }

    private static void logIn(int node, String password) throws SQLException {
        DriverManager.getConnection(cluster.node(node).jdbcUrl(), "fresh", password)
                .close();
    }

    /** The second attempt may use another session on another node. */
    @Test
    void writeWithAnIdempotencyKeyRunsOnce() throws SQLException {
        int leader = cluster.awaitLeader();
        for (String sql : List.of(
                "INSERT INTO item (id) VALUES (1)",
                "INSERT INTO item (id) SELECT 2",
                "UPDATE item SET name = concat(name, 'x')")) {
            for (int node : List.of(leader, leader % 3 + 1, leader)) {
                execute(node, "SET omnisql.idempotency_key = 'key " + sql.hashCode() + "'", sql);
            }
        }
        cluster.assertEqualDatabases("SELECT id, name FROM item ORDER BY id");
        try (Connection connection = cluster.connect(leader, "leader")) {
            assertThat(TestCluster.query(connection, "SELECT id, name FROM item ORDER BY id"))
                    .containsExactly("1|x", "2|x");
        }
    }

    /**
     * This also holds when no node runs transactions, and a simple write to the permanent table would run on every
     * node.
     */
    @Test
    void temporaryTableHidesAPermanentTable() throws SQLException {
        int leader = cluster.awaitLeader();
        try (Connection connection = cluster.connect(leader, "leader");
                Statement statement = connection.createStatement();
                PostgresSession postgres = cluster.node(leader).connectToPostgres()) {
            statement.execute("CREATE TEMPORARY TABLE item (id bigint)");
            Awaitility.await("no transactions")
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> TestCluster.query(postgres, "SELECT executor FROM omnisql.epoch")
                            .equals(List.of("0")));

            statement.execute("INSERT INTO item (id) VALUES (1)");

            assertThat(TestCluster.query(connection, "SELECT id FROM pg_temp.item"))
                    .containsExactly("1");
            assertThat(TestCluster.query(connection, "SELECT id FROM public.item"))
                    .isEmpty();
        }
    }

    @Test
    void lastvalWorksAfterAWriteAtTheLeader() throws SQLException {
        execute(1, "CREATE TABLE IF NOT EXISTS numbered (id serial PRIMARY KEY, n int)");
        try (Connection connection = cluster.connect(cluster.awaitLeader(), "leader");
                Statement statement = connection.createStatement()) {
            statement.execute("INSERT INTO numbered (n) VALUES (1)");
            assertThat(TestCluster.query(connection, "SELECT lastval() = max(id) FROM numbered"))
                    .containsExactly("t");
        }
    }

    @Tag("reference-defect-8")
    @Test
    void everyNodeHasItsOwnPostgres() throws SQLException {
        Set<String> databases = new TreeSet<>();
        for (int node : cluster.ids()) {
            try (Connection connection = cluster.connect(node, "local")) {
                databases.addAll(TestCluster.query(connection, "SELECT pg_postmaster_start_time()"));
            }
        }

        assertThat(databases).hasSize(cluster.ids().size());
    }

    @Tag("reference-defect-15")
    @Test
    void slowStatementsDoNotChangeTheLeader() throws SQLException {
        TestNode leader = cluster.node(cluster.awaitLeader());
        String ballot = leader.status("number");

        execute(leader.id(), "SELECT pg_sleep(3)");
        execute(leader.id(), "INSERT INTO item (id) SELECT generate_series(1, 400000)");

        assertThat(leader.status("number")).isEqualTo(ballot);
        execute(leader.id(), "TRUNCATE item");
    }

    @Tag("reference-defect-14")
    @Test
    void returningAndUpsertsWorkAtAFollower() throws SQLException {
        int follower = cluster.awaitLeader() % 3 + 1;

        try (Connection connection = cluster.connect(follower, "local")) {
            String upsert = "INSERT INTO item (id, name) VALUES (7, 'a') ON CONFLICT (id)"
                    + " DO UPDATE SET name = item.name || 'b' RETURNING id, name";
            assertThat(TestCluster.query(connection, upsert)).containsExactly("7|a");
            assertThat(TestCluster.query(connection, upsert)).containsExactly("7|ab");
        }
    }

    @Tag("reference-defect-9")
    @Test
    void writeSucceedsOnTheSameConnectionAfterALeaderCrash() throws SQLException {
        int leader = cluster.awaitLeader();
        int other = leader % 3 + 1;

        try (Connection connection = cluster.connect(other, "leader");
                Statement statement = connection.createStatement()) {
            statement.execute("INSERT INTO item (id) VALUES (1)");
            cluster.node(leader).kill();
            statement.execute("INSERT INTO item (id) VALUES (2)");

            assertThat(TestCluster.query(connection, "SELECT id FROM item ORDER BY id"))
                    .containsExactly("1", "2");
        }
        cluster.node(leader).start();
        cluster.awaitReady();
        cluster.assertEqualDatabases("SELECT * FROM item ORDER BY id");
    }

    /**
     * Rule R16: while transactions run, a write runs on the leader only. After its loss, the outcome is unknown at
     * first.
     */
    @Test
    void writeRunsOnceAlthoughTheLeaderHangs() throws SQLException {
        int leader = cluster.awaitLeader();
        int other = leader % 3 + 1;
        try (Connection connection = cluster.connect(other, "leader");
                Statement statement = connection.createStatement()) {
            openTransactionAndCommit(connection);
            cluster.node(leader).pause();
            try {
                statement.execute("INSERT INTO item (id) VALUES (1)");
                assertThat(TestCluster.query(connection, "SELECT id FROM item ORDER BY id"))
                        .containsExactly("0", "1");
            } finally {
                cluster.node(leader).resume();
            }
        }
        cluster.awaitReady();
        cluster.assertEqualDatabases("SELECT * FROM item ORDER BY id");
    }

    private static void openTransactionAndCommit(Connection connection) throws SQLException {
        connection.setAutoCommit(false);
        try (Statement statement = connection.createStatement()) {
            statement.execute("INSERT INTO item (id) VALUES (0)");
        }
        connection.commit();
        connection.setAutoCommit(true);
    }

    /** The node still answers heartbeats, so that no election starts by itself. */
    @Test
    void leaderWithAHangingPostgresTransfersLeadership() throws SQLException {
        int leader = cluster.awaitLeader();
        int other = leader % 3 + 1;
        try (Connection connection = cluster.connect(other, "leader")) {
            openTransactionAndCommit(connection);
            cluster.node(leader).pausePostgres();
            try (Statement statement = connection.createStatement()) {
                statement.execute("INSERT INTO item (id) VALUES (1)");
                assertThat(TestCluster.query(connection, "SELECT id FROM item")).containsExactly("0", "1");
                assertThat(cluster.awaitLeader()).isNotEqualTo(leader);
            } finally {
                cluster.node(leader).resumePostgres();
            }
        }
        cluster.awaitReady();
        cluster.assertEqualDatabases("SELECT * FROM item ORDER BY id");
    }

    @Test
    void tokenMakesAWriteVisibleOnAnotherNodeAfterAFailover() throws SQLException {
        int leader = cluster.awaitLeader();
        int first = leader % 3 + 1;
        int second = first % 3 + 1;

        try (Connection writer = cluster.connect(first, "local");
                Connection reader = cluster.connect(second, "local");
                Statement write = writer.createStatement();
                Statement read = reader.createStatement()) {
            for (int id = 1; id <= 50; id++) {
                if (id == 25) {
                    cluster.node(leader).kill();
                }
                write.execute("INSERT INTO item (id) VALUES (" + id + ")");
                String token =
                        TestCluster.query(writer, "SHOW omnisql.applied_index").getFirst();
                read.execute("SET omnisql.not_before = '" + token + "'");
                assertThat(TestCluster.query(reader, "SELECT count(*) FROM item"))
                        .containsExactly(Integer.toString(id));
            }
            read.execute("SET omnisql.timeout = '200ms'");
            read.execute("SET omnisql.not_before = '1000000000'");
            assertThatThrownBy(() -> TestCluster.query(reader, "SELECT count(*) FROM item"))
                    .isInstanceOfSatisfying(
                            SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("57P03"))
                    .hasMessageContaining("omnisql.not_before");
        }
    }

    @Tag("reference-defect-6")
    @Test
    void restartedNodeCatchesUp() throws SQLException {
        int away = cluster.awaitLeader() % 3 + 1;
        int present = away % 3 + 1;
        cluster.node(away).kill();

        for (int i = 0; i < 200; i++) {
            execute(present, "INSERT INTO item (id, name) VALUES (" + i + ", 'while away')");
        }
        cluster.node(away).start();
        cluster.awaitReady();

        cluster.assertEqualDatabases("SELECT count(*) FROM item", "SELECT * FROM item ORDER BY id");
    }

    @Test
    void nodeRestartsItsCrashedPostgres() throws SQLException {
        int node = cluster.awaitLeader();
        execute(node, "INSERT INTO item (id) VALUES (1)");

        cluster.node(node).killPostgres();
        Awaitility.await("a write at the node whose PostgreSQL was killed")
                .atMost(Duration.ofSeconds(60))
                .ignoreExceptionsInstanceOf(SQLException.class)
                .until(() -> {
                    execute(node, "INSERT INTO item (id) VALUES (2) ON CONFLICT DO NOTHING");
                    return true;
                });

        cluster.assertEqualDatabases("SELECT id FROM item ORDER BY id");
    }

    @Test
    void withoutAQuorumOnlyLocalReadsWork() throws SQLException {
        execute(1, "INSERT INTO item (id) VALUES (1)");
        cluster.isolate(1);
        try (Connection connection = cluster.connect(1, "local");
                Statement statement = connection.createStatement()) {
            statement.execute("SET omnisql.timeout = '3s'");
            String state = "00000";
            try {
                statement.execute("INSERT INTO item (id) VALUES (2)");
            } catch (SQLException expected) {
                state = expected.getSQLState();
            }

            assertThat(state).isIn("40003", "57P03");
        }
        // Uses another connection, because the connection of a write with an unknown outcome is closed.
        try (Connection connection = cluster.connect(1, "local")) {
            assertThat(TestCluster.query(connection, "SELECT count(*) FROM item"))
                    .containsExactly("1");
        }

        cluster.heal();
        cluster.awaitReady();
        cluster.assertEqualDatabases("SELECT id FROM item ORDER BY id");
    }
}
