package io.omnisql.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.omnisql.testkit.Folders;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Standby clusters follow an archive in a folder. The tests are the steps of one history, and share its nodes. */
@Tag("long")
@Tag("full")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SuppressWarnings("NullAway.Init") // JUnit calls start first.
class StandbyIT {
    private static final String NUMBERS = "SELECT n FROM numbers ORDER BY n";
    private static final String STANDBY = "OMNISQL_RESTORE_STANDBY";
    private static final String PROMOTE = "/admin/v1/promote";

    private final List<TestCluster> clusters = new ArrayList<>();
    private Path folder;
    private Path location;
    private TestCluster source;
    private TestCluster prompt;
    private TestCluster delayed;
    private String beforeTheHandover;

    @BeforeAll
    void start(@TempDir Path shared) throws Exception {
        folder = shared;
        location = folder.resolve("archive");
        source = configure("source", 2, Map.of("OMNISQL_BACKUP_LOCATION", location.toString()))
                .startAll();
        awaitArchived();
        try (Connection superuser = source.leader().connectToPostgres(TestCluster.DATABASE)) {
            TestCluster.execute(
                    superuser,
                    "CREATE ROLE postgres SUPERUSER LOGIN PASSWORD 'secret'",
                    "CREATE ROLE deputy LOGIN PASSWORD 'secret' IN ROLE postgres",
                    "CREATE ROLE loader LOGIN PASSWORD 'secret' IN ROLE pg_execute_server_program");
        }
        source.execute("CREATE TABLE numbers (n int)", "INSERT INTO numbers VALUES (1)");
        Map<String, String> settings = Map.of("OMNISQL_RESTORE_LOCATION", location.toString(), STANDBY, "true");
        prompt = configure("prompt", 1, settings);
        delayed = configure("delayed", 1, settings);
        delayed.node(1).set("OMNISQL_RESTORE_DELAY", "24h");
        prompt.node(1).start();
        delayed.node(1).start();
    }

    private TestCluster configure(String name, int members, Map<String, String> settings) throws IOException {
        clusters.add(TestCluster.configure(Files.createDirectory(folder.resolve(name)), members, settings));
        return clusters.getLast();
    }

    @AfterAll
    void stop() throws IOException {
        for (TestCluster cluster : clusters) {
            cluster.close();
        }
    }

    @Test
    @Order(1)
    void answersReadsWithTheLoginsOfTheSourceAndRefusesWhatItCannotDo() throws Exception {
        TestNode node = prompt.node(1);
        awaitRows(node, NUMBERS, "1");

        assertThat(node.sql("{\"sql\": \"SELECT n + 41 FROM numbers\"}").body()).contains("[[42]]");
        assertRefused("25006", () -> query(node, "leader", "INSERT INTO numbers VALUES (0) RETURNING n"));
        assertRefused("0A000", () -> query(node, "linearizable", NUMBERS));
        assertRefused(
                "28P01",
                () -> node.connect(TestCluster.ROLE, TestCluster.DATABASE, Map.of("password", "wrong"))
                        .close());
        awaitHealth(node, "lagSeconds");
        new BackupClient(node).awaitMetric("omnisql_standby_lag_seconds \\d.*");
        awaitHealth(node, "diskFreeBytes");
        new BackupClient(node).awaitMetric("omnisql_disk_size_bytes [1-9].*");
        assertThat(source.node(1).order(PROMOTE, "{}").body()).contains("no_standby");
        for (String role : List.of("postgres", "deputy", "loader")) {
            assertRefused("28000", () -> logIn(node, role));
        }

        node.kill();
        node.set("OMNISQL_RESTORE_SUPERUSER", "true");
        node.start();
        awaitRows(node, NUMBERS, "1");
        logIn(node, "postgres");
    }

    private static void logIn(TestNode node, String role) throws SQLException {
        node.connect(role, TestCluster.DATABASE, Map.of("password", "secret")).close();
    }

    @Test
    @Order(2)
    void followsANewLeaderOfTheSourceAndSurvivesACrashOfPostgres() throws Exception {
        TestNode former = source.leader();
        beforeTheHandover = source.query("SELECT clock_timestamp()::text").getFirst();
        await().atMost(TestCluster.TIMEOUT).until(() -> {
            var _ = former.order("/admin/v1/leadership", "{\"memberId\": " + (3 - former.id()) + "}");
            return source.awaitLeader() != former.id();
        });
        source.awaitReady();
        source.execute("INSERT INTO numbers VALUES (2)");
        awaitRows(prompt.node(1), NUMBERS, "1", "2");

        prompt.node(1).killPostgres();
        source.execute("INSERT INTO numbers VALUES (3)");

        awaitRows(prompt.node(1), NUMBERS, "1", "2", "3");
    }

    /** The segment with the target is complete only under the name of the next timeline. */
    @Test
    @Order(3)
    void restoreReachesATimeJustBeforeAChangeOfTheLeader() throws Exception {
        Map<String, String> settings = Map.of(
                "OMNISQL_RESTORE_LOCATION", location.toString(), "OMNISQL_RESTORE_TARGET_TIME", beforeTheHandover);
        awaitArchived();

        TestCluster restored = configure("restored", 1, settings).startAll();

        assertThat(restored.query(NUMBERS)).containsExactly("1");
        restored.node(1).kill();
    }

    @Test
    @Order(4)
    void promotionNeedsTheSourcesNewestArchiveAndReplaysWhatTheDelayHasHeldBack() throws Exception {
        TestNode node = delayed.node(1);
        awaitRows(node, "SELECT to_regclass('numbers') IS NULL", "t");
        node.awaitInPostgres("count(*) = 1 FROM pg_stat_activity WHERE wait_event = 'RecoveryApplyDelay'");
        String info = Files.readString(objects("archive\\.json").getFirst());
        Path successor = Files.createDirectory(location.resolve("successor"));
        Files.writeString(successor.resolve("archive.json"), info.replaceFirst("\"\\d{4}(?=-..-..T)", "\"9999"));

        Administration.accepted(node.order(PROMOTE, "{}"));
        awaitHealth(node, "the source has begun the archive successor");
        Folders.delete(successor);

        delayed.awaitReady();
        delayed.execute("INSERT INTO numbers VALUES (10)");
        assertThat(delayed.query(NUMBERS)).containsExactly("1", "2", "3", "10");
        assertThat(node.get("/q/metrics")).doesNotContain("omnisql_standby_lag_seconds");
        node.kill();
    }

    @Test
    @Order(5)
    void dataThatWerePromotedByHandAreRestoredAgain() throws Exception {
        TestNode node = prompt.node(1);

        node.executeInPostgres("SELECT pg_promote(wait => false)");

        await().atMost(TestCluster.TIMEOUT)
                .until(() -> Files.readString(node.logFile()).contains("promoted by hand"));
        source.execute("CREATE TABLE later AS SELECT 1");
        awaitRows(node, "SELECT to_regclass('later') IS NOT NULL AND pg_is_in_recovery()", "t");
    }

    @Test
    @Order(6)
    void restartsWithoutTheStoreAndIsPromotedAtAGapOnlyByForce() throws Exception {
        TestNode node = prompt.node(1);
        node.kill();
        loseTheSourceAndASegment();
        node.set(STANDBY, "false");
        node.start();
        assertThat(node.awaitExit()).as(node::logTail).isEqualTo(78);

        Path archive = objects("archive\\.json").getFirst();
        Path hidden = Files.move(archive, folder.resolve("hidden"));
        node.set(STANDBY, "true");
        node.start();
        awaitHealth(node, "Restore failed: The store has no");
        awaitRows(node, NUMBERS, "1", "2", "3");
        Administration.accepted(node.order(PROMOTE, "{}"));
        Files.move(hidden, archive);
        awaitHealth(node, "Restore failed: the archive lacks the WAL from");
        awaitRows(node, NUMBERS, "1", "2", "3", "4");
        assertRefused("25006", () -> query(node, "leader", "DELETE FROM numbers RETURNING n"));

        Administration.accepted(node.order(PROMOTE, "{\"force\": true}"));
        await().atMost(TestCluster.TIMEOUT)
                .until(() -> Files.readString(node.logFile()).contains("Restore: finishing"));
        node.kill();

        prompt.startAll().execute("INSERT INTO numbers VALUES (20)");
        assertThat(prompt.query(NUMBERS)).containsExactly("1", "2", "3", "4", "20");
    }

    /** The number 4 is before the gap, 5 in it, and 6 after it. */
    private void loseTheSourceAndASegment() throws Exception {
        source.execute("INSERT INTO numbers VALUES (4)");
        source.leader().executeInPostgres("SELECT pg_switch_wal()");
        String segment = source.query(
                        "INSERT INTO numbers VALUES (5) RETURNING right(pg_walfile_name(pg_current_wal_insert_lsn()), 16)")
                .getFirst();
        source.leader().executeInPostgres("SELECT pg_switch_wal()");
        source.execute("INSERT INTO numbers VALUES (6)");
        awaitArchived();
        source.running().forEach(TestNode::kill);
        for (Path object : objects(".{8}" + segment + "\\..*")) {
            Files.delete(object);
        }
    }

    private List<Path> objects(String pattern) throws IOException {
        return Folders.contents(location).stream()
                .filter(path -> path.getFileName().toString().matches(pattern))
                .toList();
    }

    private void awaitArchived() {
        var _ = new BackupClient(source.node(1)).awaitRestorable();
    }

    private static List<String> query(TestNode node, String readLevel, String sql) throws SQLException {
        try (Connection session = node.connect(readLevel)) {
            return TestCluster.query(session, sql);
        }
    }

    private static void awaitRows(TestNode node, String sql, String... rows) {
        await().atMost(TestCluster.TIMEOUT)
                .pollInterval(Duration.ofMillis(300))
                .ignoreExceptionsInstanceOf(SQLException.class)
                .untilAsserted(() -> {
                    assertThat(node.isReady()).as(node::logTail).isTrue();
                    assertThat(query(node, "leader", sql)).as(node::logTail).containsExactly(rows);
                });
    }

    private static void awaitHealth(TestNode node, String text) {
        await().atMost(TestCluster.TIMEOUT)
                .untilAsserted(() -> assertThat(node.get("/q/health/ready")).contains(text));
    }

    private static void assertRefused(String sqlState, ThrowingCallable request) {
        assertThatThrownBy(request)
                .isInstanceOfSatisfying(
                        SQLException.class,
                        refusal -> assertThat(refusal.getSQLState())
                                .as(refusal.toString())
                                .isEqualTo(sqlState));
    }
}
