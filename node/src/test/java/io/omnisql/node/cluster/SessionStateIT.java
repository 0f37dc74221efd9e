package io.omnisql.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.PGStatement;

/** A client of a follower uses two sessions of PostgreSQL, which must behave like one. */
class SessionStateIT {
    private static final String BODIES = "SELECT body FROM document";

    @TempDir
    static Path folder;

    @AutoClose
    static TestCluster cluster;

    @BeforeAll
    static void startThreeNodes() throws Exception {
        cluster = TestCluster.start(folder, 3);
        try (Connection connection = cluster.connect(1, "leader");
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE document (tenant text, body text)");
            statement.execute("INSERT INTO document VALUES ('a', 'of a'), ('b', 'of b')");
            statement.execute("ALTER TABLE document ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY");
            statement.execute("CREATE POLICY own ON document USING (tenant = current_setting('app.tenant', true))");
            statement.execute("CREATE FUNCTION enter(tenant text) RETURNS text LANGUAGE sql"
                    + " AS $$SELECT set_config('app.tenant', tenant, false)$$");
        }
    }

    /** Returns the documents that the client sees after each statement. */
    private static List<String> seen(int node, String... statements) throws SQLException {
        List<String> seen = new ArrayList<>();
        try (Connection connection = cluster.connect(node, "leader");
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
                seen.addAll(TestCluster.query(connection, BODIES));
            }
        }
        return seen;
    }

    @ParameterizedTest
    @CsvSource({"ANALYZE, simple, 1", "VACUUM ANALYZE, extended, 1", "VACUUM ANALYZE, extended, 0"})
    void statisticsReachTheLeaderAndTheNodeOfTheClient(String command, String protocol, int distance)
            throws SQLException {
        int leader = cluster.awaitLeader();
        int own = (leader - 1 + distance) % 3 + 1;
        String url = cluster.node(own).jdbcUrl() + "?preferQueryMode=" + protocol;
        try (Connection client = DriverManager.getConnection(url, "app", TestCluster.PASSWORD)) {
            TestCluster.execute(
                    client,
                    "DROP TABLE IF EXISTS measured",
                    "CREATE TABLE measured AS SELECT generate_series(1, 7)",
                    command + " measured",
                    "SELECT 1");
        }
        for (int node : List.of(leader, own)) {
            try (Connection there = cluster.connect(node, "local")) {
                assertThat(TestCluster.query(there, "SELECT reltuples::int FROM pg_class WHERE relname = 'measured'"))
                        .as("node " + node)
                        .containsExactly("7");
            }
        }
    }

    @Test
    void commitWithoutBeginGivesAWarning() throws SQLException {
        String url = cluster.node(2).jdbcUrl() + "?preferQueryMode=simple";
        try (Connection client = DriverManager.getConnection(url, "app", TestCluster.PASSWORD);
                Statement statement = client.createStatement()) {
            statement.execute("DELETE FROM document WHERE false; COMMIT");

            assertThat((Throwable) statement.getWarnings()).hasMessage("there is no transaction in progress");
        }
    }

    @Test
    void settingsApplyToEveryStatement() throws SQLException {
        int leader = cluster.awaitLeader();
        for (int node : List.of(leader, leader % 3 + 1)) {
            assertThat(seen(
                            node,
                            "SET app.tenant = 'a'",
                            "SELECT set_config('app.tenant', 'b', false)",
                            "BEGIN",
                            "SET app.tenant = 'a'",
                            "SET LOCAL app.tenant = 'b'",
                            "COMMIT",
                            "SET omnisql.read_level = 'local'",
                            "SELECT enter('b')",
                            "BEGIN",
                            "SELECT enter('a')",
                            "ROLLBACK"))
                    .as("at node %s", node)
                    .containsExactly(
                            "of a", "of b", "of b", "of a", "of b", "of a", "of a", "of b", "of b", "of a", "of b");
        }
    }

    @Test
    void temporaryTableIsNotConfusedWithAPermanentOneAfterAChangeOfTheLeader() throws SQLException {
        int leader = cluster.awaitLeader();
        int next = leader % 3 + 1;
        try (Connection connection = cluster.connect(next, "leader");
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE shadowed (name text)");
            statement.execute("CREATE TEMP TABLE shadowed (name text)");
            cluster.node(leader).order("/admin/v1/leadership", "{\"memberId\": " + next + "}");
            Awaitility.await().until(() -> cluster.awaitLeader() == next);

            assertThatThrownBy(() -> statement.execute("INSERT INTO shadowed VALUES ('temporary')"))
                    .isInstanceOfSatisfying(
                            SQLException.class,
                            e -> assertThat(e.getSQLState()).as(e.getMessage()).isEqualTo("57P01"));
        }
        assertThat(seenRows(next, "SELECT name FROM shadowed")).isEmpty();
    }

    private static List<String> seenRows(int node, String sql) throws SQLException {
        try (Connection connection = cluster.connect(node, "leader")) {
            return TestCluster.query(connection, sql);
        }
    }

    @Test
    void currvalAndLastvalWorkAfterWrites() throws SQLException {
        int leader = cluster.awaitLeader();
        for (int node : List.of(leader, leader % 3 + 1)) {
            for (String mode : List.of("simple", "extended")) {
                String parent = "parent_" + mode + node;
                String url = cluster.node(node).jdbcUrl() + "?preferQueryMode=" + mode;
                try (Connection connection = DriverManager.getConnection(url, "app", TestCluster.PASSWORD);
                        Statement statement = connection.createStatement()) {
                    statement.execute("CREATE TABLE " + parent + " (id serial PRIMARY KEY, name text)");
                    statement.execute("CREATE TABLE " + parent + "_child (parent int REFERENCES " + parent + ")");
                    statement.execute("INSERT INTO " + parent + " (name) VALUES ('first'), ('second')");
                    assertThat(TestCluster.query(connection, "SELECT lastval()"))
                            .as("after an INSERT with %s queries at node %s", mode, node)
                            .containsExactly("2");
                    statement.execute(
                            "INSERT INTO " + parent + "_child VALUES (currval('" + parent + "_id_seq')), (lastval())");
                    assertThat(TestCluster.query(connection, "SELECT parent FROM " + parent + "_child"))
                            .containsExactly("2", "2");
                }
            }
        }
    }

    @Test
    void preparedWriteUsesEnumValuesNotYetAppliedLocally() throws Exception {
        int leader = cluster.awaitLeader();
        TestNode follower = cluster.node(leader % 3 + 1);
        try (Connection there = cluster.connect(leader, "leader");
                Statement definition = there.createStatement();
                Connection here = cluster.connect(leader % 3 + 1, "leader")) {
            definition.execute("CREATE TYPE light AS ENUM ('red')");
            definition.execute("CREATE TABLE lamp (id serial PRIMARY KEY, light light)");
            var insert = here.prepareStatement("INSERT INTO lamp (light) VALUES (?) RETURNING light");
            insert.setObject(1, "red", Types.OTHER);
            insert.execute();
            TestCluster.execute(
                    here, "SET omnisql.timeout = '5s'"); // The follower waits this long for its own applier.
            try (var _ = follower.pauseApplier()) {
                definition.execute("ALTER TYPE light ADD VALUE 'green'");
                insert.setObject(1, "green", Types.OTHER);
                insert.execute();
                insert.getResultSet().next();
                assertThat(insert.getResultSet().getString(1)).isEqualTo("green");
            }
            insert.close();
        }
    }

    @Test
    void commitAndChainStartsTheNextTransaction() throws SQLException {
        int leader = cluster.awaitLeader();
        for (int node : List.of(leader, leader % 3 + 1)) {
            String table = "chained_" + node;
            try (Connection connection = cluster.connect(node, "leader");
                    Statement statement = connection.createStatement()) {
                for (String sql : List.of(
                        "CREATE TABLE " + table + " (n int)",
                        "BEGIN ISOLATION LEVEL REPEATABLE READ",
                        "INSERT INTO " + table + " VALUES (1)",
                        "COMMIT AND CHAIN",
                        "INSERT INTO " + table + " VALUES (2)",
                        "ROLLBACK AND CHAIN",
                        "INSERT INTO " + table + " VALUES (3)")) {
                    statement.execute(sql);
                }
                assertThat(TestCluster.query(connection, "SHOW transaction_isolation"))
                        .containsExactly("repeatable read");
                statement.execute("COMMIT");
                assertThat(TestCluster.query(connection, "SELECT n FROM " + table + " ORDER BY n"))
                        .containsExactly("1", "3");
                try (Connection simple = DriverManager.getConnection(
                                cluster.node(node).jdbcUrl() + "?preferQueryMode=simple", "app", TestCluster.PASSWORD);
                        Statement script = simple.createStatement()) {
                    assertThatThrownBy(() -> script.execute("INSERT INTO " + table + " VALUES (4); COMMIT AND CHAIN"))
                            .hasMessageContaining("can only be used in transaction blocks");
                    assertThat(TestCluster.query(simple, "SELECT count(*) FROM " + table))
                            .containsExactly("2");
                }
            }
        }
    }

    @Test
    void clientCanMakeItsTransactionsReadOnlyByDefault() throws SQLException {
        int leader = cluster.awaitLeader();
        for (int node : List.of(leader, leader % 3 + 1)) {
            try (Connection connection = cluster.connect(node, "leader");
                    Statement statement = connection.createStatement()) {
                statement.execute("CREATE TABLE protected_" + node + " (n int)");
                String insert = "INSERT INTO protected_" + node + " VALUES (1)";
                for (String setting : List.of(
                        "SET default_transaction_read_only = on",
                        "SET SESSION CHARACTERISTICS AS TRANSACTION READ ONLY")) {
                    statement.execute(setting);
                    assertReadOnly(statement, insert);
                    assertReadOnly(statement, "DROP TABLE protected_" + node);
                    statement.execute("BEGIN");
                    assertReadOnly(statement, insert);
                    statement.execute("ROLLBACK");
                    statement.execute("BEGIN READ WRITE");
                    statement.execute(insert);
                    statement.execute("COMMIT");
                    statement.execute("RESET default_transaction_read_only");
                    statement.execute(insert);
                }
                assertThat(TestCluster.query(connection, "SELECT count(*) FROM protected_" + node))
                        .containsExactly("4");
            }
        }
    }

    @Test
    void preparedBeginFollowsALaterChangeOfTheReadOnlyDefault() throws SQLException {
        for (int node : cluster.ids()) {
            try (Connection connection = cluster.connect(node, "leader");
                    Statement statement = connection.createStatement();
                    PreparedStatement begin = connection.prepareStatement("BEGIN")) {
                begin.unwrap(PGStatement.class).setPrepareThreshold(1);
                for (String isOn : List.of("off", "on", "off", "on")) {
                    statement.execute("SET default_transaction_read_only = " + isOn);
                    begin.execute();
                    if (isOn.equals("on")) {
                        assertReadOnly(statement, "CREATE TABLE rolled_back ()");
                    } else {
                        statement.execute("CREATE TABLE rolled_back ()");
                    }
                    statement.execute("ROLLBACK");
                }
            }
        }
    }

    @Test
    void blocksBehaveAsInPostgres() throws SQLException {
        int leader = cluster.awaitLeader();
        for (int node : List.of(leader, leader % 3 + 1)) {
            String table = "audited_" + node;
            try (Connection connection = cluster.connect(node, "leader");
                    Statement statement = connection.createStatement()) {
                for (String sql : List.of(
                        "CREATE TABLE " + table + " (n int)",
                        "CREATE FUNCTION tell_" + node + "() RETURNS trigger LANGUAGE plpgsql"
                                + " AS $$ BEGIN RAISE NOTICE 'notified'; RETURN NULL; END $$",
                        "CREATE CONSTRAINT TRIGGER notifier AFTER INSERT ON " + table
                                + " DEFERRABLE INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION tell_" + node + "()",
                        "BEGIN",
                        "ANALYZE " + table,
                        "COMMIT",
                        "BEGIN READ ONLY",
                        "DO $$ BEGIN PERFORM 1; END $$",
                        "COMMIT",
                        "BEGIN READ ONLY")) {
                    statement.execute(sql);
                }
                assertReadOnly(statement, "SELECT n FROM " + table + " FOR UPDATE");
                statement.execute("ROLLBACK");
                statement.execute("BEGIN");
                statement.execute("INSERT INTO " + table + " VALUES (1)");
                statement.execute("COMMIT");
                assertThat(statement.getWarnings().getMessage())
                        .as("at node %s", node)
                        .isEqualTo("notified");
            }
        }
    }

    private static void assertReadOnly(Statement statement, String sql) {
        assertThatThrownBy(() -> statement.execute(sql))
                .isInstanceOfSatisfying(
                        SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("25006"));
    }

    /** Connection pools reset a connection before reuse. */
    @Test
    void resetAffectsBothSessions() throws SQLException {
        int follower = cluster.awaitLeader() % 3 + 1;
        assertThat(seen(
                        follower,
                        "SET app.tenant = 'a'",
                        "LISTEN news",
                        "DISCARD ALL",
                        "SET omnisql.read_level = 'local'"))
                .containsExactly("of a", "of a");
        assertThat(seen(follower, "SET app.tenant = 'a'", "BEGIN", "RESET ALL", "COMMIT"))
                .containsExactly("of a", "of a");
    }

    /** A function refers to a column with the name of a setting that sessions cannot change. */
    @Test
    void columnMayHaveTheNameOfAServerSetting() throws SQLException {
        int follower = cluster.awaitLeader() % 3 + 1;
        try (Connection connection = cluster.connect(follower, "leader");
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE server (port int)");
            statement.execute("CREATE FUNCTION move() RETURNS void LANGUAGE sql AS 'UPDATE server SET port = 1'");
            statement.execute("SELECT move()");
            statement.execute("BEGIN");
            assertThat(TestCluster.query(connection, "SELECT count(*) FROM server"))
                    .containsExactly("0");
            statement.execute("COMMIT");
        }
    }

    @Test
    void writesOutsideTransactionsUseTheSettings() throws SQLException {
        int follower = cluster.awaitLeader() % 3 + 1;
        try (Connection connection = cluster.connect(follower, "leader");
                Statement statement = connection.createStatement()) {
            statement.execute("SET app.tenant = 'c'");
            statement.execute("INSERT INTO document VALUES ('c', 'first')");
            try (var insert = connection.prepareStatement("INSERT INTO document VALUES ('c', ?)")) {
                insert.setString(1, "second");
                insert.execute();
            }
            assertThat(TestCluster.query(connection, BODIES)).containsExactlyInAnyOrder("first", "second");
            assertThat(statement.executeUpdate("DELETE FROM document")).isEqualTo(2);
        }
    }

    /** Notifications come from the leader, so that a client listening on the old leader would wait forever. */
    @Test
    void sessionWithStateOnTheOldLeaderEndsAfterAFailover() throws SQLException, IOException {
        int leader = cluster.awaitLeader();
        try (Connection atLeader = cluster.connect(leader, "leader");
                Connection atFollower = cluster.connect(leader % 3 + 1, "leader");
                Connection without = cluster.connect(leader, "leader")) {
            for (Connection connection : List.of(atLeader, atFollower)) {
                try (Statement statement = connection.createStatement()) {
                    statement.execute("LISTEN news");
                }
            }
            cluster.node(leader).pause();
            Awaitility.await().atMost(Duration.ofSeconds(30)).until(() -> cluster.awaitLeader() != leader);
            try (Connection connection = cluster.connect(cluster.awaitLeader(), "leader");
                    Statement statement = connection.createStatement()) {
                statement.execute("NOTIFY news");
            }
            cluster.node(leader).resume();

            Awaitility.await()
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> !atLeader.isValid(5) && !atFollower.isValid(5));
            assertThat(without.isValid(5)).isTrue();
        }
    }
}
