package io.omnisql.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.admin.MembershipView;
import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.Program;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyOut;

/** Three members and a read replica, node 4, during several failures. The tests depend on their order. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
@Tag("full")
class ReadReplicaIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int READER = 4;
    private static final long FIRST_READER_ID = 1L << 32;
    private static final String ALL = "SELECT id, v FROM item ORDER BY id";

    @TempDir
    static Path folder;

    @AutoClose
    static TestCluster cluster;

    private static Administration administration;
    private static long lastId;

    @BeforeAll
    static void startMembersWithTrimmedLogs() throws IOException, SQLException {
        cluster = TestCluster.start(folder, 3, Map.of("OMNISQL_LOG_RETAINED_BYTES", "1048576"));
        administration = new Administration(cluster);
        try (Connection connection = cluster.connect(1, "leader");
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE item (id bigint PRIMARY KEY, v text)");
            statement.execute("CREATE FUNCTION adds() RETURNS bigint LANGUAGE sql"
                    + " AS 'INSERT INTO item VALUES (-1, ''never'') RETURNING id'");
            for (int i = 0; i < 50; i++) {
                insert(connection);
            }
            TestCluster.execute(connection, "SELECT pg_logical_emit_message(true, 'test', repeat('x', 17000000))");
        }
        for (int member = 1; member <= 3; member++) {
            awaitTrimmed(member);
        }
    }

    private static void awaitTrimmed(int member) {
        Awaitility.await("node " + member + " has trimmed its log")
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(200))
                .until(() -> {
                    Administration.accepted(cluster.node(member).order("/admin/v1/trim", "{}"));
                    return cluster.node(member).statusNumber("compactedIndex") > 40;
                });
    }

    private static long insert(Connection connection) throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement("INSERT INTO item VALUES (?, ?)")) {
            insert.setLong(1, ++lastId);
            insert.setString(2, "v" + lastId);
            insert.executeUpdate();
            return lastId;
        }
    }

    private static boolean isReady() {
        return cluster.node(READER).isReady();
    }

    private static void awaitReady() {
        Awaitility.await("the reader is ready; its log is "
                        + cluster.node(READER).logFile())
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(200))
                .until(ReadReplicaIT::isReady);
    }

    private static void assertHasAll(int node) throws SQLException {
        try (Connection there = cluster.connect(node, "linearizable");
                Connection here = cluster.connect(READER, "linearizable")) {
            assertThat(TestCluster.query(here, ALL)).hasSizeGreaterThan(49).isEqualTo(TestCluster.query(there, ALL));
        }
    }

    @Test
    @Order(1)
    void joinsAClusterWithTrimmedLogs() throws IOException, SQLException {
        cluster.addReader(READER);
        awaitReady();

        MembershipView view = administration.membership(READER);
        assertThat(view.state()).isEqualTo(MembershipView.State.Reading);
        assertThat(view.memberId()).isGreaterThanOrEqualTo(FIRST_READER_ID);
        assertThat(view.caughtUp()).isTrue();
        assertThat(cluster.node(READER).status("role")).isEqualTo("reader");
        assertThat(cluster.node(READER).get("/q/metrics"))
                .contains("omnisql_reader 1.0")
                .doesNotContain("omnisql_happy");
        assertThat(administration.voting()).as("it does not vote").containsExactly(1, 2, 3);
        try (Connection local = cluster.connect(READER, "local")) {
            assertThat(TestCluster.query(local, "SELECT count(*) FROM item")).containsExactly("50");
        }
    }

    @Test
    @Order(2)
    void seesAllAcknowledgedWritesDuringAFailover() throws SQLException {
        int leader = cluster.awaitLeader();
        int writer = leader % 3 + 1;
        try (Connection members = cluster.connect(writer, "leader");
                Connection linearizable = cluster.connect(READER, "linearizable");
                Connection leading = cluster.connect(READER, "leader")) {
            for (int i = 0; i < 120; i++) {
                if (i == 40) {
                    cluster.node(leader).kill();
                } else if (i == 80) {
                    cluster.node(leader).start();
                }
                long id = insert(members);
                Connection reader = i % 2 == 0 ? linearizable : leading;
                assertThat(TestCluster.query(reader, "SELECT max(id) FROM item"))
                        .as("read %d", i)
                        .containsExactly(Long.toString(id));
            }
        }
        cluster.awaitReady();
    }

    @Test
    @Order(3)
    void refusesBoundedReadsWhileIsolated() throws SQLException {
        try (Connection bounded = cluster.connect(READER, "local");
                Connection plain = cluster.connect(READER, "local");
                Statement statement = bounded.createStatement()) {
            statement.execute("SET omnisql.max_staleness = '500ms'");
            statement.execute("SET omnisql.timeout = '1s'");
            List<String> rows = TestCluster.query(bounded, ALL);
            cluster.isolate(READER);

            Awaitility.await("refused").atMost(TIMEOUT).until(() -> isRefused(bounded));
            assertThat(TestCluster.query(plain, ALL)).isEqualTo(rows);
            assertThat(isReady()).as("it stays ready, because local reads work").isTrue();

            cluster.heal();
            Awaitility.await("answered again").atMost(TIMEOUT).until(() -> !isRefused(bounded));
        }
        assertHasAll(1);
    }

    private static boolean isRefused(Connection reader) {
        try {
            TestCluster.query(reader, ALL);
            return false;
        } catch (SQLException e) {
            assertThat(e.getSQLState()).isEqualTo("57P03");
            return true;
        }
    }

    @Test
    @Order(4)
    void refusesWritesImmediately() throws SQLException {
        List<String> writes =
                List.of("INSERT INTO item VALUES (-1, 'never')", "CREATE TABLE never ()", "SELECT adds()");
        for (String mode : List.of("simple", "extended")) {
            try (Connection connection = connect("preferQueryMode", mode);
                    Statement statement = connection.createStatement()) {
                for (String write : writes) {
                    assertThatThrownBy(() -> statement.execute(write))
                            .as("%s, %s", mode, write)
                            .isInstanceOfSatisfying(
                                    SQLException.class,
                                    e -> assertThat(e.getSQLState()).isEqualTo("25006"))
                            .hasMessageContaining("read-only transaction");
                }
                connection.setAutoCommit(false);
                assertThat(TestCluster.query(connection, "SELECT count(*) > 49 FROM item"))
                        .containsExactly("t");
                assertThatThrownBy(() -> statement.execute(writes.getFirst()))
                        .isInstanceOfSatisfying(
                                SQLException.class,
                                e -> assertThat(e.getSQLState()).isEqualTo("25006"));
                connection.rollback();
            }
        }
        for (String write : writes) {
            HttpResponse<String> answer = cluster.node(READER).sql("{\"sql\": \"" + write + "\"}");
            assertThat(answer.body()).contains("25006").contains("read-only transaction");
        }
        HttpResponse<String> read = cluster.node(READER).sql("{\"sql\": \"SELECT count(*) FROM item\"}");
        assertThat(read.statusCode()).as(read.body()).isEqualTo(200);
        assertThat(cluster.node(READER).order("/admin/v1/leadership", "{}").body())
                .contains("read_replica");
    }

    /** A member would end it after a second, and call a standstill of ten seconds a failure. */
    @Test
    @Order(4)
    void reportMayHoldUpTheReplayAlsoWhileItsClientDoesNotRead() throws SQLException {
        TestNode reader = cluster.node(READER);
        cluster.execute("CREATE TABLE queue (n int)");
        try (Connection report = cluster.connect(READER, "linearizable")) {
            TestCluster.execute(report, "BEGIN READ ONLY", "TABLE queue");
            CopyOut rows = report.unwrap(PGConnection.class)
                    .getCopyAPI()
                    .copyOut("COPY (SELECT repeat('x', 100000) FROM generate_series(1, 1000)) TO STDOUT");
            reader.awaitInPostgres("count(*) = 1 FROM pg_stat_activity WHERE wait_event = 'ClientWrite'");

            cluster.execute("TRUNCATE queue");

            reader.awaitInPostgres("count(*) = 1 FROM pg_locks WHERE NOT granted");
            Awaitility.await()
                    .during(Duration.ofSeconds(13))
                    .atMost(TIMEOUT)
                    .failFast(() -> reader.get("/v1/status").contains("stopped replaying"))
                    .until(() -> true);
            int count = 0;
            while (rows.readFromCopy() != null) {
                count++;
            }
            assertThat(count).isEqualTo(1000);
            TestCluster.execute(report, "COMMIT");
        }
        awaitReady();
        assertHasAll(1);
    }

    private static Connection connect(String key, String value) throws SQLException {
        return DriverManager.getConnection(cluster.node(READER).jdbcUrl(), properties(key, value));
    }

    private static Properties properties(String key, String value) {
        var properties = new Properties();
        properties.setProperty("user", "app");
        properties.setProperty("password", TestCluster.PASSWORD);
        properties.setProperty(key, value);
        return properties;
    }

    @Test
    @Order(5)
    void driversRecogniseAReadReplica() throws SQLException {
        String member = "127.0.0.1:" + cluster.node(1).sqlPort();
        String reader = "127.0.0.1:" + cluster.node(READER).sqlPort();
        assertThat(inRecovery(member + "," + reader, "secondary")).isEqualTo("on");
        assertThat(inRecovery(reader + "," + member, "primary")).isEqualTo("off");
        for (int id : cluster.ids()) {
            try (Connection connection = cluster.connect(id, "leader")) {
                assertThat(TestCluster.query(connection, "select pg_is_in_recovery()"))
                        .as("what pgx asks node %d", id)
                        .containsExactly(id == READER ? "t" : "f");
            }
        }

        String memberPort = Integer.toString(cluster.node(1).sqlPort());
        String readerPort = Integer.toString(cluster.node(READER).sqlPort());
        assertThat(connectionInfo(member + "," + reader, "standby")).contains(readerPort);
        assertThat(connectionInfo(member + "," + reader, "read-only")).contains(readerPort);
        assertThat(connectionInfo(reader + "," + member, "primary")).contains(memberPort);
        assertThat(connectionInfo(reader + "," + member, "read-write")).contains(memberPort);
    }

    private static String inRecovery(String hosts, String type) throws SQLException {
        String url = "jdbc:postgresql://" + hosts + "/omnisql";
        var properties = properties("targetServerType", type);
        properties.setProperty("preferQueryMode", "simple");
        try (Connection connection = DriverManager.getConnection(url, properties)) {
            return TestCluster.query(connection, "SHOW in_hot_standby").getFirst();
        }
    }

    private static String connectionInfo(String hosts, String attributes) {
        String uri = "postgresql://app:" + TestCluster.PASSWORD.replace(" ", "%20") + "@" + hosts
                + "/omnisql?target_session_attrs=" + attributes;
        return Program.run(folder, TIMEOUT, PostgresPrograms.path("psql"), "-X", uri, "-c", "\\conninfo")
                .output();
    }

    @Test
    @Order(6)
    void continuesAfterACrash() throws SQLException {
        long memberId = administration.memberId(READER);
        cluster.node(READER).kill();
        try (Connection connection = cluster.connect(1, "leader")) {
            insert(connection);
        }
        cluster.node(READER).start();
        awaitReady();

        assertThat(administration.memberId(READER)).isEqualTo(memberId);
        assertHasAll(1);
    }

    @Test
    @Order(7)
    void readReplicaWithAnEmptiedDiskGetsANewId() throws IOException, SQLException {
        long memberId = administration.memberId(READER);
        cluster.node(READER).kill();
        cluster.node(READER).emptyFolder();
        cluster.node(READER).start();
        awaitReady();

        assertThat(administration.memberId(READER))
                .isGreaterThanOrEqualTo(FIRST_READER_ID)
                .isNotEqualTo(memberId);
        assertHasAll(2);
    }

    @Test
    @Order(8)
    void retiredReadReplicaJoinsAgain() throws SQLException {
        long memberId = administration.memberId(READER);

        Administration.accepted(cluster.node(READER).order("/admin/v1/retire", "{}"));

        Awaitility.await("it joins again")
                .atMost(TIMEOUT)
                .until(() ->
                        administration.state(READER).equals("Reading") && administration.memberId(READER) != memberId);
        awaitReady();
        assertHasAll(2);
    }

    @Test
    @Order(9)
    void followsTheClusterAfterAllMembersWereReplaced() throws IOException, SQLException {
        cluster.addNode(5);
        administration.join(5);
        cluster.node(READER).kill();
        administration.reconfigure(2, List.of(1, 2, 5));
        try (Connection connection = cluster.connect(5, "leader")) {
            insert(connection);
        }
        cluster.removeNode(3);
        cluster.node(READER).start();
        awaitReady();
        assertHasAll(5);

        administration.handOver(2);
        administration.reconfigure(5, List.of(1, 5));
        cluster.removeNode(2);
        try (Connection connection = cluster.connect(5, "leader")) {
            insert(connection);
        }
        assertHasAll(5);
        assertThat(administration.state(READER)).isEqualTo("Reading");
    }

    @Test
    @Order(10)
    void followsTheNewClusterAfterALostQuorum() throws IOException, SQLException {
        UUID before = administration.clusterUid(READER);
        cluster.removeNode(5);
        try (Connection member = cluster.connect(1, "leader");
                Statement statement = member.createStatement();
                Connection local = cluster.connect(READER, "local")) {
            statement.execute("SET omnisql.timeout = '2s'");
            assertThatThrownBy(() -> statement.execute("INSERT INTO item VALUES (-2, 'no quorum')"))
                    .isInstanceOf(SQLException.class);
            assertThat(TestCluster.query(local, "SELECT count(*) > 49 FROM item"))
                    .containsExactly("t");
        }
        assertThat(isReady()).isTrue();
        String typed = "{\"clusterUid\":\"" + before + "\"}";
        assertThat(cluster.node(READER)
                        .order("/admin/v1/recover-from-quorum-loss", typed)
                        .body())
                .contains("no_member");

        Administration.accepted(cluster.node(1).order("/admin/v1/recover-from-quorum-loss", typed));

        Awaitility.await("the reader belongs to the new cluster; its log is "
                        + cluster.node(READER).logFile())
                .atMost(TIMEOUT)
                .until(() -> administration
                        .observe(READER)
                        .filter(view -> view.reads() && !before.equals(view.clusterUid()))
                        .isPresent());
        awaitReady();
        try (Connection connection = cluster.connect(1, "leader")) {
            insert(connection);
        }
        assertHasAll(1);
        cluster.assertEqualDumps();
        try (Stream<Path> parts = Files.list(cluster.node(READER).folder())) {
            assertThat(parts.filter(part -> part.getFileName().toString().startsWith("retired-")))
                    .as("archives")
                    .hasSize(1);
        }
    }
}
