package io.omnisql.node.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.omnisql.node.cluster.Damage;
import io.omnisql.node.cluster.SmallDisks;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import io.omnisql.testkit.monitoring.AlertRules;
import io.omnisql.testkit.monitoring.Dashboard;
import io.omnisql.testkit.monitoring.Prometheus;
import io.omnisql.testkit.monitoring.Prometheus.Alert;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** A real Prometheus reads three nodes. Each test provokes the cause of alerts, and all alerts must end after the repair. */
@Tag("long")
@Tag("full")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MonitoringIT {
    private static final String LOGIN_RULES = "host all,replication all all scram-sha-256";

    private final Deque<AutoCloseable> started = new ArrayDeque<>();
    private final SmallDisks disks = new SmallDisks();
    private TestCluster cluster;
    private Prometheus prometheus;
    private Path loginRules;

    @BeforeAll
    void start(@TempDir Path folder) throws IOException, SQLException {
        Prometheus.assumeInstalled();
        loginRules = Files.writeString(folder.resolve("pg_hba.conf"), LOGIN_RULES);
        cluster = TestCluster.configure(folder, 3, Map.of("OMNISQL_SQL_HBA_FILE", loginRules.toString()));
        started.push(disks);
        disks.mount(cluster);
        started.push(cluster.startAll());
        prometheus = Prometheus.start(folder.resolve("prometheus"), cluster.running());
        started.push(prometheus);
        cluster.execute("CREATE TABLE event (id bigint GENERATED ALWAYS AS IDENTITY)");
        awaitNoAlert();
    }

    @AfterEach
    void repair() {
        cluster.recover();
        awaitNoAlert();
    }

    @AfterAll
    void stop() throws Exception {
        for (AutoCloseable part : started) {
            part.close();
        }
    }

    /** The disk of a busy test machine may really be slow, so that alert does not count. */
    @Test
    @Order(1)
    void noAlertFiresWhileClientsUseAHealthyCluster() throws Exception {
        patiently().during(Duration.ofSeconds(4)).untilAsserted(() -> {
            useEveryNode();
            assertThat(firing()).extracting(Alert::name).isSubsetOf("OmniSqlSlowLog");
        });

        assertThat(prometheus.ruleErrors()).isEmpty();
    }

    @Test
    @Order(2)
    void everyQueryOfTheDashboardFindsDataInPrometheus() throws IOException {
        awaitData(Dashboard.of("omnisql"), prometheus::values);
    }

    @Test
    @Order(3)
    void everyQueryOfTheDashboardFindsDataThroughGrafana(@TempDir Path folder) throws Exception {
        String home = System.getenv().getOrDefault(Grafana.HOME, "");
        require(!home.isEmpty(), "the dashboard is not tested in Grafana: set " + Grafana.HOME);

        try (Grafana grafana = Grafana.start(Path.of(home), folder, prometheus)) {
            awaitData(grafana.dashboard(), grafana::values);
        }
    }

    @Test
    void deadFollowerIsAWarning() throws Exception {
        List<TestNode> followers = cluster.followers();
        TestNode leader = cluster.leader();

        followers.getFirst().kill();

        awaitFiring("OmniSqlNodeDown", followers.getFirst());
        awaitFiring("OmniSqlPeerDisconnected", leader, followers.getLast());
        awaitWritesReportedAsPossible();
    }

    @Test
    void refusedLoginRulesAreAWarning() throws IOException {
        Files.writeString(loginRules, "no rule");
        try {
            awaitFiring("OmniSqlNodeWarning", cluster.running().toArray(TestNode[]::new));
            assertThat(cluster.leader().get("/v1/status")).contains("login_rules_refused");
            assertThat(cluster.leader().isReady()).isTrue();
        } finally {
            Files.writeString(loginRules, LOGIN_RULES);
        }
    }

    @Test
    void brokenLinkIsReportedByBothOfItsEnds() {
        List<TestNode> followers = cluster.followers();

        cluster.cut(followers.getFirst().id(), followers.getLast().id());

        awaitFiring("OmniSqlPeerDisconnected", followers.getFirst(), followers.getLast());
    }

    /** The leader keeps its role and its primary, although it can commit nothing. */
    @Test
    void leaderWithoutAMajorityCountsAsNoLeader() {
        TestNode leader = cluster.leader();

        cluster.followers().forEach(TestNode::pause);

        awaitFiring("OmniSqlNodeWithoutQuorum", leader);
        awaitFiring("OmniSqlNoLeader");
    }

    /** Two nodes believe that they lead, and the cluster works. */
    @Test
    void isolatedFormerLeaderIsAWarning() throws Exception {
        TestNode former = cluster.leader();

        cluster.isolate(former.id());
        cluster.awaitLeaderOtherThan(former.id());

        awaitFiring("OmniSqlNodeWithoutQuorum", former);
        awaitWritesReportedAsPossible();
    }

    @Test
    void postgresThatStartsNowhereLeavesNoPrimary() throws IOException {
        List<TestNode> nodes = cluster.running();
        try {
            for (TestNode node : nodes) {
                Files.move(
                        node.postgresData().resolve("pg_notify"), node.folder().resolve("pg_notify"));
            }
            nodes.forEach(TestNode::killPostgres);

            awaitFiring("OmniSqlNoPrimary");
            awaitFiring("OmniSqlPostgresDown", nodes.toArray(TestNode[]::new));
        } finally {
            for (TestNode node : nodes) {
                Files.move(
                        node.folder().resolve("pg_notify"), node.postgresData().resolve("pg_notify"));
            }
        }
    }

    @Test
    void postgresThatHangsIsAProblemOfItsNode() {
        TestNode follower = cluster.followers().getFirst();

        follower.pausePostgres();
        try {
            awaitFiring("OmniSqlNodeProblem", follower);
        } finally {
            follower.resumePostgres();
        }
    }

    /** A promotion by hand makes the data useless, and the isolated node gets no snapshot. */
    @Test
    void memberWithoutUsableDataCannotLead() throws SQLException {
        TestNode follower = cluster.followers().getFirst();

        cluster.isolate(follower.id());
        follower.queryPostgres("SELECT pg_promote(wait => false)");

        awaitFiring("OmniSqlNodeCannotLead", follower);
    }

    @Test
    void standbyThatDoesNotReplayLags() throws Exception {
        TestNode follower = cluster.followers().getFirst();

        try (AutoCloseable _ = follower.pauseReplay()) {
            patiently().until(() -> {
                cluster.execute(
                        "DO $$BEGIN FOR i IN 1..200 LOOP INSERT INTO event DEFAULT VALUES; COMMIT; END LOOP; END$$");
                return follower.statusNumber("decidedIndex") - follower.statusNumber("appliedIndex")
                        > AlertRules.LAG_ENTRIES_MAX;
            });

            awaitFiring("OmniSqlApplyLag", follower);
        }
    }

    @Test
    void slowDiskMakesTheLogSlow() throws IOException {
        require(SlowDisk.isAvailable(), "a slow disk needs strace and the right to attach it to a node");
        TestNode follower = cluster.followers().getFirst();

        try (SlowDisk _ = SlowDisk.at(follower)) {
            patiently().untilAsserted(() -> {
                useEveryNode();
                assertThat(firingAt("OmniSqlSlowLog")).contains(Prometheus.instance(follower));
            });
        }
    }

    /** An earlier test may have left a replaced copy of the data. The node deletes that to free space, so this test refills the disk. */
    @Test
    void littleDiskSpaceIsReportedWhileTheNodeStillWorks() throws IOException {
        disks.assumeMounted();
        TestNode follower = cluster.followers().getFirst();

        try {
            patiently().untilAsserted(() -> {
                disks.leaveFree(follower, 120L << 20);
                assertThat(firingAt("OmniSqlDiskSpaceLow")).containsExactly(Prometheus.instance(follower));
            });
            assertThat(follower.isReady()).isTrue();
        } finally {
            disks.free(follower);
        }
    }

    /** Each subtransaction that locks the row takes a transaction id, and shares the lock with its parent through a new multixact. */
    @Test
    void oldIdsAreReportedUntilVacuumHasFrozenThem() throws SQLException {
        TestNode leader = cluster.leader();
        cluster.execute("CREATE TABLE locked AS SELECT 1", """
                DO $$BEGIN
                  PERFORM FROM locked FOR KEY SHARE;
                  FOR i IN 0..%d LOOP
                    BEGIN PERFORM FROM locked FOR UPDATE; RAISE 'undo'; EXCEPTION WHEN raise_exception THEN END;
                  END LOOP;
                END$$""".formatted(AlertRules.TRANSACTION_AGE_MAX));

        awaitFiring("OmniSqlTransactionIdsOld");
        awaitFiring("OmniSqlMultixactIdsOld");

        leader.executeInPostgres("ALTER DATABASE template0 ALLOW_CONNECTIONS true");
        leader.executeInPostgres("CREATE ROLE cleaner SUPERUSER LOGIN PASSWORD '" + TestCluster.PASSWORD + "'");
        patiently()
                .untilAsserted(
                        () -> { // The standbys hold vacuum back for a moment.
                            List<String> old = cluster.query(
                                    "SELECT datname FROM pg_database WHERE age(datfrozenxid) > 1000 OR mxid_age(datminmxid) > 0");
                            for (String database : old) {
                                try (Connection session = leader.connect("cleaner", database, Map.of())) {
                                    TestCluster.execute(session, "VACUUM FREEZE");
                                }
                            }
                            assertThat(old).isEmpty();
                        });
    }

    /** The isolated node gets no snapshot, so it stays damaged. */
    @Test
    void damagedPageIsReported() throws Exception {
        cluster.leader().executeInPostgres("CREATE EXTENSION pg_buffercache");
        Damage.createTable(cluster, "item");
        TestNode follower = cluster.followers().getFirst();
        cluster.isolate(follower.id());
        follower.executeInPostgres(
                "SELECT pg_buffercache_evict(bufferid) FROM pg_buffercache WHERE relfilenode = pg_relation_filenode('item')");
        Damage.overwritePage(follower, "item");

        assertThatThrownBy(() -> follower.queryPostgres("TABLE item")).hasMessageContaining("invalid page");

        awaitFiring("OmniSqlDamageFound", follower);
        awaitFiring("OmniSqlCopyDamaged", follower);
    }

    /** Runs a query of the dashboard. */
    private interface DataSource {
        List<Double> values(String expression) throws IOException, InterruptedException;
    }

    private void awaitData(Dashboard dashboard, DataSource source) {
        assertThat(dashboard.queries()).isNotEmpty();
        patiently().untilAsserted(() -> {
            useEveryNode();
            var all = new SoftAssertions();
            for (Dashboard.Query query : dashboard.queries()) {
                all.assertThat(source.values(query.expression()))
                        .as("%s", query)
                        .isNotEmpty();
            }
            all.assertAll();
        });
    }

    private void useEveryNode() throws SQLException {
        for (TestNode node : cluster.running()) {
            try (Connection client = node.connect("linearizable")) {
                TestCluster.execute(client, "INSERT INTO event DEFAULT VALUES", "SELECT count(*) FROM event");
            }
        }
    }

    /** Waits until the alert fires for exactly these nodes; without nodes, for the whole cluster. */
    private void awaitFiring(String name, TestNode... nodes) {
        List<String> instances = nodes.length == 0
                ? List.of("")
                : Stream.of(nodes).map(Prometheus::instance).toList();
        patiently()
                .untilAsserted(() -> assertThat(firingAt(name))
                        .as("%s among %s", name, firing())
                        .containsExactlyInAnyOrderElementsOf(instances));
    }

    private void awaitWritesReportedAsPossible() throws SQLException {
        cluster.execute("INSERT INTO event DEFAULT VALUES");
        patiently()
                .during(Duration.ofSeconds(2))
                .untilAsserted(() -> assertThat(prometheus.alerts())
                        .extracting(Alert::name)
                        .doesNotContain("OmniSqlNoLeader", "OmniSqlNoPrimary"));
    }

    private void awaitNoAlert() {
        patiently().untilAsserted(() -> {
            assertThat(prometheus.values("up == 1")).hasSize(3);
            assertThat(prometheus.alerts()).isEmpty();
        });
    }

    private List<String> firingAt(String name) throws IOException, InterruptedException {
        List<Alert> alerts =
                firing().stream().filter(alert -> alert.name().equals(name)).toList();
        assertThat(alerts)
                .allSatisfy(alert -> assertThat(alert.summary())
                        .contains(alert.instance())
                        .doesNotContain("<no value>", "<error", "{{"));
        return alerts.stream().map(Alert::instance).toList();
    }

    private List<Alert> firing() throws IOException, InterruptedException {
        return prometheus.alerts().stream().filter(Alert::isFiring).toList();
    }

    private static ConditionFactory patiently() {
        return await().atMost(TestCluster.TIMEOUT).pollInterval(Duration.ofMillis(250));
    }

    private static void require(boolean isAvailable, String reason) {
        if (!isAvailable) {
            System.err.println("SKIPPED: " + reason);
        }
        assumeTrue(isAvailable, "SKIPPED: " + reason);
    }
}
