package io.omnisql.node.cluster;

import static io.omnisql.testkit.TestCluster.DATABASE;
import static io.omnisql.testkit.TestCluster.PASSWORD;
import static io.omnisql.testkit.TestCluster.ROLE;
import static io.omnisql.testkit.TestCluster.TIMEOUT;
import static io.omnisql.testkit.TestCluster.execute;
import static io.omnisql.testkit.TestCluster.query;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.omnisql.admin.Metrics;
import io.omnisql.testkit.PlainPostgres;
import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import io.omnisql.testkit.monitoring.Prometheus;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;
import org.postgresql.replication.PGReplicationStream;

/** Three consumers follow one table through changes of the leader: a subscription, a stream, and a slot that never advances. */
@Tag("long")
@Tag("full")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ChangeFeedIT {
    private static final Map<String, String> REPLICATION =
            Map.of("replication", "database", "assumeMinServerVersion", "17", "preferQueryMode", "simple");
    private static final Pattern INSERT = Pattern.compile("table public.item: INSERT: id\\[integer]:(-?\\d+)");
    private static final String ITEMS = "SELECT id FROM item ORDER BY id";
    private static final String UNREAD =
            "SELECT lsn, data FROM pg_logical_slot_peek_changes('unread', NULL, NULL) WHERE data LIKE 'table public.item%'";
    private static final String SLOTS =
            "SELECT slot_name, failover FROM pg_replication_slots WHERE database = 'omnisql' ORDER BY 1";
    private static final String ANCHOR = " FROM pg_replication_slots WHERE slot_name = 'omnisql_anchor'";

    private final Set<String> streamed = new HashSet<>();
    private List<String> unread = List.of();
    private int written;
    private Path folder;
    private TestCluster cluster;
    private PlainPostgres subscriber;

    @BeforeAll
    void start(@TempDir Path temporary) throws IOException, SQLException {
        folder = temporary;
        subscriber = new PlainPostgres();
        var settings = new HashMap<>(PostgresPrograms.settings());
        settings.put("OMNISQL_POSTGRES_PARAMETERS_WAL_LEVEL", "logical");
        settings.put("OMNISQL_POSTGRES_PARAMETERS_MAX_REPLICATION_SLOTS", "6");
        cluster = TestCluster.start(folder, 3, settings);
        Administration.accepted(cluster.leader().order("/admin/v1/roles", "{\"name\":\"app\",\"replication\":true}"));
        cluster.execute(
                "CREATE TABLE item (id int, extra int)",
                "CREATE PUBLICATION items FOR TABLE item (id)",
                "CREATE TABLE other ()");
    }

    @AfterAll
    void stop() throws IOException {
        try (PlainPostgres _ = subscriber) {
            cluster.close();
        }
    }

    @Test
    @Order(1)
    void firstSlotsSurviveACrashRightAfterTheirCreation() throws SQLException {
        for (TestNode node : cluster.running()) {
            assertThat(node.queryPostgres("SELECT 1" + ANCHOR))
                    .as("an anchor without slots")
                    .isEmpty();
        }
        TestNode first = cluster.leader();
        try (Connection unread = first.connectToPostgres()) { // As code that the node has not read can do.
            TestCluster.execute(
                    unread, "SELECT pg_create_logical_replication_slot('prepared', 'pgoutput', twophase => true)");
        }
        await().atMost(TIMEOUT).until(() -> first.get("/q/health/ready").contains("slot_cannot_survive"));
        subscribe(); // Its requests would have that slot refused until the leader has listed it.
        cluster.execute(
                "SELECT pg_create_logical_replication_slot('dropped', 'pgoutput')",
                "SELECT pg_drop_replication_slot('dropped')",
                "SELECT pg_create_logical_replication_slot('unread', 'test_decoding')",
                "SELECT pg_create_logical_replication_slot('stream', 'test_decoding', failover => true)");
        cluster.isolate(first.id());
        first.executeInPostgres("SET synchronous_commit = local; INSERT INTO item VALUES (-1)");
        first.kill();

        assertConsumersHaveAllRows();
        assertThat(cluster.query(SLOTS)).containsExactly("items|f", "stream|t", "unread|f");
        awaitLoss("prepared");
    }

    @Test
    @Order(2)
    void rewoundMemberTakesTheSlotsOver() throws SQLException {
        TestNode rewound = cluster.ids().stream()
                .map(cluster::node)
                .filter(node -> !node.isRunning())
                .findFirst()
                .orElseThrow();
        cluster.recover();

        handOverTo(rewound);

        assertConsumersHaveAllRows();
    }

    @Test
    @Order(3)
    void replacedMemberDecodesChangesFromBeforeItsSnapshot() throws IOException, SQLException {
        TestNode leader = cluster.leader();
        TestNode replaced = cluster.followers().getFirst();
        replaced.kill();
        replaced.emptyFolder();
        replaced.start();
        for (String sql : List.of("VACUUM FULL pg_attribute, pg_class", "SELECT pg_switch_wal()", "CHECKPOINT")) {
            leader.executeInPostgres(sql);
        }
        var administration = new Administration(cluster);
        administration.join(replaced.id());
        administration.reconfigure(leader.id(), cluster.ids());

        handOverTo(replaced);

        assertConsumersHaveAllRows();
    }

    @Test
    @Order(4)
    void memberWithoutAnAnchorLeavesTheLeadershipToOneWithIt() throws SQLException {
        cluster.awaitReady();
        TestNode leader = cluster.leader();
        List<TestNode> followers = cluster.followers();
        TestNode lacking = followers.getLast();
        String priority = "{\"memberId\":" + new Administration(cluster).memberId(lacking.id()) + ",\"priority\":1}";
        Administration.accepted(leader.order("/admin/v1/priorities", priority));
        // No anchor can be created while this is open.
        cluster.execute("BEGIN", "INSERT INTO other DEFAULT VALUES", "PREPARE TRANSACTION 'open'");
        cluster.awaitReady();
        dropAnchor(lacking);

        try (Connection session = followers.getFirst().connect("leader")) {
            var crash = CompletableFuture.runAsync(() -> {
                leader.awaitInPostgres("EXISTS (SELECT FROM pg_stat_activity WHERE wait_event = 'PgSleep')");
                leader.kill();
            });
            assertThatThrownBy(() -> query(
                            session,
                            "SELECT count(*), pg_sleep(50) FROM pg_logical_slot_get_changes('stream', NULL, NULL)"))
                    .as("a repetition would skip changes")
                    .hasMessageContaining("unknown");
            crash.join();
        }

        followers.getFirst().awaitInPostgres("NOT pg_is_in_recovery()");
        assertConsumersHaveAllRows();
    }

    @Test
    @Order(5)
    void lagAndLossAndAMissingAnchorRaiseAlerts() throws IOException {
        Prometheus.assumeInstalled();
        try (Prometheus prometheus = Prometheus.start(folder.resolve("prometheus"), cluster.running())) {
            awaitFiring("OmniSqlSlotLag", "unread", prometheus);
            awaitFiring("OmniSqlSlotLost", "prepared", prometheus);
            TestNode follower = cluster.followers().getFirst();
            awaitFiring("OmniSqlSlotsUnprotected", "node-" + follower.id(), prometheus);
        }
    }

    @Test
    @Order(6)
    void leaderOfLastResortReportsTheSlotsAsLost() throws SQLException {
        cluster.recover();
        cluster.followers().forEach(ChangeFeedIT::dropAnchor);

        cluster.leader().kill();

        awaitLoss("unread");
        assertThat(cluster.query(SLOTS)).isEmpty();
    }

    @Test
    @Order(7)
    void slotIsReleasedAndATermOpensWhileTheTableOfSlotsCannotBeWritten() throws SQLException {
        cluster.recover();
        for (String open : cluster.query("SELECT gid FROM pg_prepared_xacts")) {
            cluster.execute("ROLLBACK PREPARED '" + open + "'");
        }
        cluster.execute("SELECT pg_create_logical_replication_slot('last', 'pgoutput')");
        cluster.running().forEach(node -> node.awaitInPostgres("count(*) = 1" + ANCHOR));
        TestNode leader = cluster.leader();
        try (Connection direct = leader.connectToPostgres("postgres")) {
            execute(direct, "BEGIN", "LOCK pg_omnisql_slots.state IN SHARE MODE", "PREPARE TRANSACTION 'lock'");
        }

        cluster.execute("SELECT pg_drop_replication_slot('last')");

        cluster.running().forEach(node -> node.awaitInPostgres("count(catalog_xmin) = 0 FROM pg_replication_slots"));
        assertThat(leader.get("/v1/status")).contains("slots_not_recorded");
        leader.kill();
        cluster.awaitLeaderOtherThan(leader.id());
        cluster.execute("INSERT INTO other DEFAULT VALUES");
        assertThat(cluster.query(SLOTS)).isEmpty();
    }

    private void subscribe() throws SQLException {
        String ports = cluster.running().stream()
                .map(node -> Integer.toString(node.sqlPort()))
                .collect(Collectors.joining(","));
        try (Connection session = subscriber.connectAsSuperuser(DATABASE)) {
            execute(
                    session,
                    "ALTER SYSTEM SET wal_retrieve_retry_interval = '1s'",
                    "SELECT pg_reload_conf()",
                    "CREATE TABLE item (id int)",
                    """
                    CREATE SUBSCRIPTION items
                    CONNECTION $$host=127.0.0.1,127.0.0.1,127.0.0.1 port=%s dbname=%s user=%s password='%s' connect_timeout=10$$
                    PUBLICATION items WITH (copy_data = false)""".formatted(ports, DATABASE, ROLE, PASSWORD));
        }
    }

    /** Adds rows on both sides of a change of the table. The subscriber's table has no key, so it would show a repeated row. */
    private void assertConsumersHaveAllRows() throws SQLException {
        cluster.awaitReady(cluster.leader());
        cluster.execute(
                "INSERT INTO item VALUES (" + (written + 1) + ", 7)",
                "ALTER TABLE item DROP extra, ADD extra int",
                "INSERT INTO item VALUES (" + (written + 2) + ", 8)");
        written += 2;
        List<String> rows = cluster.query(ITEMS);
        assertThat(rows).hasSize(written);

        List<String> earlier = unread;
        unread = cluster.query(UNREAD);
        assertThat(unread).hasSize(written).containsAll(earlier);
        streamUntil(rows.getLast());
        assertThat(streamed).hasSameElementsAs(rows);
        try (Connection session = subscriber.connectAsSuperuser(DATABASE)) {
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(query(session, ITEMS)).isEqualTo(rows));
        }
    }

    private void streamUntil(String id) throws SQLException {
        try (Connection replication = cluster.followers().getFirst().connect(ROLE, DATABASE, REPLICATION);
                PGReplicationStream stream = replication
                        .unwrap(PGConnection.class)
                        .getReplicationAPI()
                        .replicationStream()
                        .logical()
                        .withSlotName("stream")
                        .start()) {
            await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(10)).until(() -> {
                INSERT.matcher(UTF_8.decode(stream.read())).results().forEach(row -> streamed.add(row.group(1)));
                return streamed.contains(id);
            });
            stream.setFlushedLSN(stream.getLastReceiveLSN());
            stream.forceUpdateStatus();
        }
    }

    private void handOverTo(TestNode node) {
        String request = "{\"memberId\":" + new Administration(cluster).memberId(node.id()) + "}";
        await().atMost(TIMEOUT)
                .until(() -> node.order("/admin/v1/leadership", request).statusCode() == 200);
    }

    private static void dropAnchor(TestNode node) {
        await().atMost(TIMEOUT).ignoreExceptionsInstanceOf(SQLException.class).untilAsserted(() -> {
            node.executeInPostgres("SELECT pg_drop_replication_slot(slot_name)" + ANCHOR + " AND NOT active");
            assertThat(new Metrics(node.get("/q/metrics")).gauge("omnisql_slots_unprotected"))
                    .isOne();
        });
    }

    private void awaitLoss(String slot) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(new Metrics(cluster.leader().get("/q/metrics"))
                                .gauge("omnisql_slot_lost", "slot", slot))
                        .isOne());
    }

    private static void awaitFiring(String name, String subject, Prometheus prometheus) {
        await().atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(prometheus.firing(name)).anyMatch(summary -> summary.contains(subject)));
    }
}
