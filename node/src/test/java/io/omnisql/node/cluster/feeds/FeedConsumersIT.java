package io.omnisql.node.cluster.feeds;

import static io.omnisql.testkit.TestCluster.DATABASE;
import static io.omnisql.testkit.TestCluster.PASSWORD;
import static io.omnisql.testkit.TestCluster.ROLE;
import static io.omnisql.testkit.TestCluster.TIMEOUT;
import static io.omnisql.testkit.TestCluster.execute;
import static io.omnisql.testkit.TestCluster.query;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.omnisql.admin.Metrics;
import io.omnisql.node.cluster.Administration;
import io.omnisql.node.cluster.ReplicationSteps;
import io.omnisql.testkit.FaultProxy;
import io.omnisql.testkit.PlainPostgres;
import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.Program;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Debezium, pg_recvlogical and a subscription follow one table, while clients write to it. After each fault, each consumer must have every
 * acknowledged row, and no row that the table lacks. They connect through a load balancer, whose node the tests choose.
 */
@Tag("long")
@Tag("full")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class FeedConsumersIT {
    private static final Pattern DEBEZIUM_ROW = Pattern.compile("after=Struct\\{id=([-0-9a-f]{36})");
    private static final Pattern DEBEZIUM_PREFIX = Pattern.compile("message=Struct\\{prefix=(\\w+),");
    private static final Pattern DECODED_ROW = Pattern.compile("item: INSERT: id\\[uuid]:'([-0-9a-f]{36})");
    private static final Pattern DECODED_PREFIX = Pattern.compile(" prefix: (\\w+),");
    private static final String ITEMS = "SELECT id FROM item";
    private static final String STREAMS = """
            FROM pg_replication_slots JOIN pg_stat_replication ON pid = active_pid
            WHERE slot_type = 'logical' AND state = 'streaming'""";
    private static final int ROWS_AFTER_FAULT = 200;

    @TempDir
    static Path folder;

    @AutoClose
    static TestCluster cluster;

    @AutoClose
    static FaultProxy balancer;

    @AutoClose
    static Writers writers;

    @AutoClose
    static ConsumerProcess debezium;

    @AutoClose
    static ConsumerProcess recvlogical;

    @AutoClose
    static PlainPostgres subscriber;

    private static volatile TestNode entrance;
    private static boolean isFeedBroken;

    /** Debezium and the subscription copy the table under load. pg_recvlogical copies nothing, so it starts first. */
    @BeforeAll
    static void start() throws IOException, SQLException {
        PostgresPrograms.assumeAvailable();
        assumeTrue(Program.isInstalled("mvn"), "SKIPPED: Maven must fetch Debezium");
        ConsumerProcess.buildDebezium();
        subscriber = new PlainPostgres();
        var settings = new HashMap<>(PostgresPrograms.settings());
        settings.put("OMNISQL_POSTGRES_PARAMETERS_WAL_LEVEL", "logical");
        cluster = TestCluster.start(folder, 3, settings);
        Administration.accepted(cluster.leader().order("/admin/v1/roles", "{\"name\":\"app\",\"replication\":true}"));
        cluster.execute(
                "CREATE TABLE item (id uuid PRIMARY KEY DEFAULT gen_random_uuid())",
                "CREATE PUBLICATION items FOR TABLE item");
        entrance = cluster.followers().getFirst();
        balancer = new FaultProxy(() -> entrance.sqlPort());
        String source = "host=127.0.0.1 port=%d dbname=%s user=%s password='%s'"
                .formatted(balancer.port(), DATABASE, ROLE, PASSWORD);

        recvlogical = ConsumerProcess.recvlogical(folder, source);
        cluster.leader().awaitInPostgres("count(*) = 1 " + STREAMS);
        writers = new Writers(cluster.running());
        debezium = ConsumerProcess.debezium(folder, balancer.port());
        try (Connection session = subscriber.connectAsSuperuser(DATABASE)) {
            execute(
                    session,
                    "ALTER SYSTEM SET wal_retrieve_retry_interval = '1s'",
                    "SELECT pg_reload_conf()",
                    "CREATE TABLE item (id uuid)", // Without a key, it would show a repeated row.
                    "CREATE SUBSCRIPTION subscription CONNECTION $$" + source + "$$ PUBLICATION items");
        }
        assertConsumersFollow();
    }

    @BeforeEach
    void recover() {
        assertThat(isFeedBroken).as("a feed has not survived an earlier fault").isFalse();
        cluster.recover();
    }

    @Test
    @Order(1)
    void consumersFollowAHandover() throws IOException, SQLException {
        handOverTo(entrance);

        assertConsumersFollow();
    }

    /** The consumers are on the side of the isolated leader, so only its node keeps the rows from them. */
    @Test
    @Order(2)
    void rowsThatARewindUndoesReachNoConsumer() throws IOException, SQLException {
        TestNode isolated = cluster.leader();
        assertThat(entrance).isSameAs(isolated);
        var steps = new ReplicationSteps(isolated);

        List<String> undone = isolateAndCommit(isolated);
        entrance = cluster.awaitLeaderOtherThan(isolated.id());
        assertConsumersFollow();
        cluster.recover();

        assertThat(steps.names()).contains("rewound").doesNotContain("snapshot-fetched");
        handOverTo(isolated);
        assertThat(isolated.queryPostgres(ITEMS)).doesNotContainAnyElementsOf(undone);
        assertConsumersFollow();
    }

    /** Returns rows that PostgreSQL has committed, and that the WAL senders of all consumers have passed to the node. */
    private static List<String> isolateAndCommit(TestNode leader) throws SQLException {
        try (Connection direct = leader.connectToPostgres()) {
            execute(direct, "SET synchronous_commit = local");
            cluster.isolate(leader.id());
            List<String> ids = query(direct, "INSERT INTO item SELECT FROM generate_series(1, 100) RETURNING id");
            String end = query(direct, "SELECT pg_current_wal_flush_lsn()").getFirst();
            leader.awaitInPostgres("count(*) = 3 " + STREAMS + " AND sent_lsn >= '" + end + "'");
            assertThat(query(direct, ITEMS)).containsAll(ids);
            return ids;
        }
    }

    @Test
    @Order(3)
    void consumersLeaveAnIsolatedFollower() throws IOException, SQLException {
        assertThat(entrance).isIn(cluster.followers());

        cluster.isolate(entrance.id());
        entrance = cluster.leader();

        assertConsumersFollow();
    }

    @Test
    @Order(4)
    void consumersFollowTheSuccessorOfAKilledLeader() throws IOException, SQLException {
        entrance = cluster.followers().getFirst();

        cluster.leader().kill();

        assertConsumersFollow();
    }

    /** The lock of a prepared transaction delays each new primary before it writes the table of slots. */
    @Test
    @Order(5)
    void slotsSurviveALeaderThatIsKilledWhileItRestoresThem() throws IOException, SQLException {
        TestNode first = cluster.leader();
        try (Connection direct = first.connectToPostgres("postgres")) {
            execute(direct, "BEGIN", "LOCK pg_omnisql_slots.state IN SHARE MODE", "PREPARE TRANSACTION 'lock'");
        }
        var handover = CompletableFuture.runAsync(() -> first.order("/admin/v1/leadership", "{}"));
        TestNode second = cluster.awaitLeaderOtherThan(first.id());
        second.awaitInPostgres("bool_or(mode = 'RowExclusiveLock' AND NOT granted) FROM pg_locks");

        second.kill();

        await().atMost(TIMEOUT).ignoreExceptionsInstanceOf(SQLException.class).untilAsserted(() -> {
            try (Connection direct = cluster.leader().connectToPostgres("postgres")) {
                execute(direct, "SET synchronous_commit = local", "ROLLBACK PREPARED 'lock'");
            }
        });
        entrance = first;
        assertConsumersFollow();
        handover.join();
    }

    @Test
    @Order(6)
    void consumersContinueAfterACrashOfThePrimary() throws IOException, SQLException {
        cluster.leader().killPostgres();

        assertConsumersFollow();
    }

    /** The consumers are away meanwhile, so the new member must decode WAL from before its snapshot. */
    @Test
    @Order(7)
    void replacedMemberServesTheConsumers() throws IOException, SQLException {
        TestNode leader = cluster.leader();
        TestNode replaced = cluster.followers().getFirst();
        var steps = new ReplicationSteps(replaced);
        var administration = new Administration(cluster);
        balancer.cut();

        replaced.kill();
        replaced.emptyFolder();
        replaced.start();
        administration.join(replaced.id());
        administration.reconfigure(leader.id(), cluster.ids());
        handOverTo(replaced);
        balancer.heal();

        assertThat(steps.names()).contains("snapshot-fetched");
        assertConsumersFollow();
    }

    @Test
    @Order(8)
    void consumersContinueAfterAllNodesWereKilled() throws IOException, SQLException {
        cluster.running().parallelStream().forEach(TestNode::kill);
        cluster.recover();

        assertConsumersFollow();
    }

    @Test
    @Order(9)
    void debeziumGetsTheMessagesOfClientsButNotThoseOfTheNode() throws IOException, SQLException {
        cluster.execute("SELECT pg_logical_emit_message(true, 'outbox', 'hello')");
        assertConsumersFollow();

        assertThat(recvlogical.find(DECODED_PREFIX)).containsExactlyInAnyOrder("outbox", "omnisql");
        assertThat(debezium.find(DEBEZIUM_PREFIX)).containsExactly("outbox");
    }

    /** That includes the commits whose clients got no answer. */
    @Test
    @Order(10)
    void consumersEndWithExactlyTheRowsOfTheTable() throws IOException, SQLException {
        writers.close();
        List<String> rows = cluster.query(ITEMS);

        assertConsumersGet(rows);

        assertThat(subscribedRows().size()).as("rows at the subscriber").isEqualTo(rows.size());
        for (TestNode node : cluster.running()) {
            var metrics = new Metrics(node.get("/q/metrics"));
            for (String slot : received().keySet()) {
                assertThat(metrics.gauge("omnisql_slot_lost", "slot", slot)).isZero();
                assertThat(metrics.gauge("omnisql_slot_lag_bytes", "slot", slot))
                        .isNotNegative();
            }
        }
        System.out.println("Each consumer has got " + rows.size() + " rows");
    }

    private static void handOverTo(TestNode node) {
        String request = "{\"memberId\":" + new Administration(cluster).memberId(node.id()) + "}";
        await().atMost(TIMEOUT)
                .until(() -> node.order("/admin/v1/leadership", request).statusCode() == 200);
        node.awaitInPostgres("NOT pg_is_in_recovery()");
    }

    private static void assertConsumersFollow() throws IOException, SQLException {
        int wanted = writers.acknowledged().size() + ROWS_AFTER_FAULT;
        await("new commits").atMost(TIMEOUT).until(() -> writers.acknowledged().size() >= wanted);
        assertConsumersGet(writers.acknowledged());
    }

    private static void assertConsumersGet(Collection<String> rows) throws IOException, SQLException {
        isFeedBroken = true;
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() ->
                        received().forEach((name, got) -> assertWithin(rows, got, "rows that " + name + " lacks")));
        Map<String, Set<String>> received = received();
        await().atMost(TIMEOUT)
                .untilAsserted(
                        () -> { // A commit becomes visible a moment after it is decided.
                            Set<String> table = Set.copyOf(cluster.query(ITEMS));
                            received.forEach((name, got) -> assertWithin(got, table, "undone rows at " + name));
                        });
        isFeedBroken = false;
    }

    private static void assertWithin(Collection<String> part, Set<String> whole, String description) {
        List<String> outside = part.stream().filter(id -> !whole.contains(id)).toList();
        assertThat(outside.stream().limit(10))
                .as("%d %s", outside.size(), description)
                .isEmpty();
    }

    /** The ids at each consumer, by the name of its slot. */
    private static Map<String, Set<String>> received() throws IOException, SQLException {
        return Map.of(
                "debezium", debezium.find(DEBEZIUM_ROW),
                "recvlogical", recvlogical.find(DECODED_ROW),
                "subscription", Set.copyOf(subscribedRows()));
    }

    private static List<String> subscribedRows() throws SQLException {
        try (Connection session = subscriber.connectAsSuperuser(DATABASE)) {
            return query(session, ITEMS);
        }
    }
}
