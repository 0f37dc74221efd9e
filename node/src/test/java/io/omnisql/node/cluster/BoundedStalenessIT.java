package io.omnisql.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Local reads with {@code omnisql.max_staleness} respect this limit during all failures. */
@Tag("long")
@Tag("full")
class BoundedStalenessIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String READ = "SELECT n FROM clock";

    @TempDir
    static Path folder;

    @AutoClose
    static TestCluster cluster;

    @BeforeAll
    static void startThreeNodes() throws IOException, SQLException {
        cluster = TestCluster.start(folder, 3);
        try (Connection connection = cluster.connect(1, "leader");
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE clock (n bigint)");
            statement.execute("INSERT INTO clock VALUES (0)");
        }
    }

    @AfterEach
    void awaitHealthyCluster() {
        cluster.recover();
        cluster.assertEqualDumps();
    }

    private static Connection bounded(int node, String bound, String timeout) throws SQLException {
        Connection connection = cluster.connect(node, "local");
        try (Statement statement = connection.createStatement()) {
            statement.execute("SET omnisql.max_staleness = '" + bound + "'");
            statement.execute("SET omnisql.timeout = '" + timeout + "'");
        }
        return connection;
    }

    private static void set(Connection connection, String setting) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("SET omnisql." + setting);
        }
    }

    @Test
    void readsWithinTheBoundNeedNoRoundTrip() throws SQLException {
        for (int node : cluster.ids()) {
            try (Connection reader = bounded(node, "10min", "20s")) {
                long before = rounds(node);
                for (int i = 0; i < 200; i++) {
                    assertThat(TestCluster.query(reader, READ)).hasSize(1);
                }
                assertThat(rounds(node) - before).as("rounds at node %d", node).isLessThanOrEqualTo(1);

                set(reader, "max_staleness = '1ms'");
                TestCluster.query(reader, READ);
                assertThat(rounds(node)).as("rounds at node %d", node).isGreaterThan(before);
            }
        }
    }

    private static long rounds(int node) {
        Matcher found = Pattern.compile("(?m)^omnisql_staleness_checks_total(?:\\{[^}]*})? ([0-9.E]+)$")
                .matcher(cluster.node(node).get("/q/metrics"));
        assertThat(found.find()).isTrue();
        return (long) Double.parseDouble(found.group(1));
    }

    @Test
    void isolatedFollowerRefusesReadsAfterTheBound() throws SQLException {
        refusesAfterTheBound(cluster.awaitLeader() % 3 + 1);
    }

    @Test
    void isolatedLeaderRefusesReadsAfterTheBound() throws SQLException {
        refusesAfterTheBound(cluster.awaitLeader());
    }

    private static void refusesAfterTheBound(int node) throws SQLException {
        try (Connection reader = bounded(node, "500ms", "1s");
                Connection plain = cluster.connect(node, "local")) {
            List<String> rows = TestCluster.query(reader, READ);
            cluster.isolate(node);

            Awaitility.await("refused")
                    .atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(50))
                    .until(() -> isRefused(reader));
            for (int i = 0; i < 3; i++) {
                assertThatThrownBy(() -> TestCluster.query(reader, READ))
                        .isInstanceOfSatisfying(
                                SQLException.class,
                                e -> assertThat(e.getSQLState()).isEqualTo("57P03"))
                        .hasMessageContaining("omnisql.max_staleness");
                assertThat(TestCluster.query(plain, READ)).isEqualTo(rows);
            }
            assertThat(TestCluster.query(reader, "SHOW omnisql.applied_index")).hasSize(1);
            set(reader, "max_staleness = '1h'");
            assertThat(TestCluster.query(reader, READ)).as("within its bound").isEqualTo(rows);
            refusesOverHttp(node);

            cluster.heal();
            set(reader, "max_staleness = '500ms'");
            Awaitility.await("answered again").atMost(TIMEOUT).until(() -> !isRefused(reader));
        }
    }

    private static boolean isRefused(Connection reader) {
        try {
            TestCluster.query(reader, READ);
            return false;
        } catch (SQLException e) {
            assertThat(e.getSQLState()).isEqualTo("57P03");
            return true;
        }
    }

    /** On a busy machine the request's own deadline may come before the session's error. That gives 504. */
    private static void refusesOverHttp(int node) {
        String read = "{\"sql\": \"" + READ + "\", \"read_level\": \"local\", \"timeout\": \"1s\", \"max_staleness\": ";
        HttpResponse<String> tight = Awaitility.await()
                .atMost(TIMEOUT)
                .until(() -> cluster.node(node).sql(read + "\"500ms\"}"), answer -> answer.statusCode() != 504);
        HttpResponse<String> loose = cluster.node(node).sql(read + "\"60m\"}");
        assertThat(tight.statusCode()).as(tight.body()).isEqualTo(503);
        assertThat(tight.body()).contains("57P03").contains("omnisql.max_staleness");
        assertThat(loose.statusCode()).as(loose.body()).isEqualTo(200);
    }

    @Test
    void boundHoldsDuringPartitionsAndFailovers() throws SQLException {
        try (var load = new StalenessLoad(cluster, Duration.ofMillis(300))) {
            cluster.ids().forEach(load::readAt);
            load.awaitReads(cluster.ids(), 200);

            int cutOff = cluster.awaitLeader() % 3 + 1;
            cluster.isolate(cutOff);
            load.awaitPlainReadStalerThanTheBound(cutOff);
            load.awaitRefusal(cutOff);
            cluster.heal();
            load.awaitReads(cluster.ids(), 200);

            int leader = cluster.awaitLeader();
            cluster.node(leader).kill();
            load.awaitReads(
                    cluster.ids().stream().filter(node -> node != leader).toList(), 200);
            cluster.node(leader).start();
            load.awaitReads(cluster.ids(), 200);

            load.stopAndCheck();
        }
    }
}
