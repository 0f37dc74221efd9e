package io.omnisql.router;

import static io.omnisql.router.TestDatabase.stateOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import io.omnisql.testkit.monitoring.Dashboard;
import io.omnisql.testkit.monitoring.Prometheus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real Prometheus reads a router. Each test provokes the cause of an alert, and repairs it with the statements of the manual. */
@Tag("long")
@SuppressWarnings("NullAway.Init")
class RouterAlertsIT {
    private static final String JOB = "omnisql-router";
    private static final Path MANUAL = Path.of("../docs/troubleshooting.md");
    private static final String TOTAL = "SELECT count(*), sum(balance) FROM account";
    private static final String TRANSFER =
            "UPDATE account SET balance = balance - 1 WHERE id = 1; UPDATE account SET balance = balance + 1 WHERE id = 150";

    private static TestDatabase database;
    private static TestRouter router;

    @AutoClose
    private static Prometheus prometheus;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException, SQLException {
        Prometheus.assumeInstalled();
        var shared = SharedDatabase.empty();
        database = shared.database();
        router = shared.router();
        router.execute(
                "CREATE TABLE account (id int PRIMARY KEY, balance int)",
                "CALL omnisql.shard_table('account', 'id', '{101}')",
                "INSERT INTO account VALUES (1, 0), (150, 0)");
        prometheus = Prometheus.start(folder, Map.of(JOB, Map.of("router-1", router.adminPort())));
        awaitNoAlert();
    }

    @AfterEach
    void alertsHaveEndedAndNoRowIsLost() throws Exception {
        router.wires().forEach(Wire::reset);
        awaitNoAlert();
        assertThat(router.query(TOTAL)).containsExactly("2|0");
        assertThat(prometheus.ruleErrors()).isEmpty();
    }

    @Test
    void healthyDatabaseFillsTheDashboardAndHasNoAlert() throws IOException {
        List<Dashboard.Query> queries = Dashboard.of(JOB).queries();
        patiently()
                .untilAsserted(() -> assertThat(queries)
                        .isNotEmpty()
                        .allSatisfy(query -> assertThat(prometheus.values(query.expression()))
                                .isNotEmpty()));

        patiently().during(Duration.ofSeconds(2)).untilAsserted(() -> {
            router.execute(TRANSFER, TOTAL);
            assertThat(alerts()).isEmpty();
        });
    }

    @Test
    void routerThatIsDownOrReachesNoGroupAtItsStartIsReported() throws IOException {
        router.kill();
        awaitFiring("OmniSqlRouterDown", "router-1");

        router.wires().forEach(Wire::cut);
        router.start();

        awaitFiring("OmniSqlRouterNotReady", "router-1");
    }

    @Test
    void groupThatIsDownKeepsTheTransactionsOfItsDecisionsPrepared() throws Exception {
        var trap = new Wire.Trap(
                List.of("PREPARE TRANSACTION"), true, database.group(1).leader()::kill);
        router.wires().forEach(wire -> wire.set(trap));
        CompletableFuture<String> transfer = inBackground(TRANSFER);
        try {
            awaitFiring("OmniSqlGroupDown", "group 1");
            awaitFiring("OmniSqlPreparedTransactionOld", "group 2");

            assertThat(router.get("/v1/groups")).contains("\"number\":1,\"state\":\"ACTIVE\",\"up\":false");
            assertThat(router.log()).contains("work=group-1 cause=");
            assertThat(database.group(2).query(statement("An old prepared transaction", 0)))
                    .singleElement()
                    .asString()
                    .startsWith("omnisql:1:");
        } finally {
            database.group(1).recover();
        }
        assertThat(transfer).succeedsWithin(TestCluster.TIMEOUT).isIn("40001", "40003");
    }

    @Test
    void commitThatHangsKeepsItsOtherPartsPreparedUntilItIsEnded() throws Exception {
        router.execute("""
                CREATE TABLE slow ();
                CREATE FUNCTION sleep() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(600); RETURN NULL; END';
                CREATE CONSTRAINT TRIGGER sleep AFTER INSERT ON slow INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION sleep()""");
        CompletableFuture<String> commit =
                inBackground("INSERT INTO slow DEFAULT VALUES; INSERT INTO account VALUES (151, 1)");

        awaitFiring("OmniSqlPreparedTransactionOld", "group 2");

        List<String> sessions = database.group(1).query(statement("An old prepared transaction", 1));
        assertThat(sessions).singleElement().asString().endsWith("|active|COMMIT");
        database.group(1)
                .execute("SELECT pg_terminate_backend(" + sessions.getFirst().split("\\|", -1)[0] + ")");
        assertThat(commit).succeedsWithin(TestCluster.TIMEOUT).isEqualTo("40001");
    }

    @Test
    void transactionThatAClientHasPreparedAtAGroupStaysUntilItsOwnerEndsIt() throws Exception {
        database.group(2).execute("BEGIN", "PREPARE TRANSACTION 'forgotten'");
        try {
            awaitFiring("OmniSqlPreparedTransactionOld", "group 2");
        } finally {
            database.group(2).execute("ROLLBACK PREPARED 'forgotten'");
        }
    }

    @Test
    void openTransactionWithDdlIsAStuckChangeUntilItsClientLeaves() throws Exception {
        try (Connection client = router.connect(Map.of("ApplicationName", "migration"))) {
            TestCluster.execute(client, "BEGIN", "CREATE TABLE unfinished ()");

            awaitFiring("OmniSqlChangeStuck", "has run for");

            assertThat(router.query(statement("A stuck move", 0))).noneMatch(move -> move.contains("|running|"));
            assertThat(database.group(1).query(statement("A stuck move", 1)))
                    .singleElement()
                    .asString()
                    .contains("|app|migration|127.0.0.1|idle in transaction");
        }
    }

    @Test
    void moveThatHangsEndsWithTheRestartOfItsRouter() throws Exception {
        var resumed = new CompletableFuture<Boolean>();
        var trap = new Wire.Trap(List.of(") TO STDOUT"), false, resumed::join);
        router.wires().forEach(wire -> wire.set(trap));
        CompletableFuture<String> move = inBackground("CALL omnisql.move_range('account', 150, 1)");
        try {
            awaitFiring("OmniSqlChangeStuck", "has run for");
            assertThat(router.query(statement("A stuck move", 0)).getFirst()).contains("|running|");
            assertThat(router.metric("omnisql_shard_moves_running")).isOne();

            router.kill();
        } finally {
            resumed.complete(true);
        }
        router.start();
        router.awaitReady();

        assertThat(move).succeedsWithin(TestCluster.TIMEOUT).asString().startsWith("08");
        patiently()
                .untilAsserted(() -> assertThat(
                                router.query(statement("A stuck move", 0)).getFirst())
                        .contains("|failed|", "its router was lost"));
    }

    @Test
    void failedMoveIsReportedWithItsCause() throws Exception {
        router.execute(
                "CREATE ROLE alerts_owner ROLE app; GRANT CREATE ON SCHEMA public TO alerts_owner",
                "CREATE TABLE owned (id int PRIMARY KEY); CALL omnisql.shard_table('owned', 'id', '{101}')",
                "ALTER TABLE owned OWNER TO alerts_owner");
        String move = "CALL omnisql.move_range('owned', 150, 1)";

        assertThat(inBackground(move).join()).isEqualTo("28000");

        awaitFiring("OmniSqlMoveFailed", "omnisql.moves");
        assertThat(router.query(statement("A stuck move", 0)).getFirst())
                .contains("|failed|", "not permitted to log in");
        router.execute("ALTER ROLE alerts_owner LOGIN", move);
    }

    @Test
    void historyThatCannotBeReplayedIsReportedUntilASuperuserCorrectsIt() throws Exception {
        String view = "CREATE VIEW rich AS SELECT id FROM account WHERE balance > 100";
        router.execute(view);
        String version = router.query("SELECT version FROM omnisql.identity").getFirst();
        String correction = statement("Repair the history", 1).replace("22", version);
        asSuperuserOfEachGroup(correction.replace("balance", "missing"));
        try {
            router.kill();
            router.start();

            awaitFiring("OmniSqlHistoryBroken", "router-1");

            router.awaitReady();
            assertThat(router.log()).contains("cannot replay an entry of the history: version=" + version);
            assertThat(inBackground(TOTAL).join()).isEqualTo("42703");
            assertThat(router.query("SELECT count(*) FROM account WHERE id = 150"))
                    .containsExactly("1");
            assertThat(asSuperuserOfEachGroup(statement("Repair the history", 0).replace("22", version)))
                    .containsExactly("0|" + view.replace("balance", "missing"));
        } finally {
            asSuperuserOfEachGroup(correction);
        }
        assertThat(router.query(TOTAL)).containsExactly("2|0");
    }

    /** Returns the rows of a query in the last group. */
    @CanIgnoreReturnValue
    private static List<String> asSuperuserOfEachGroup(String sql) throws SQLException {
        List<String> rows = List.of();
        for (TestCluster group : database.groups()) {
            TestNode node = group.leader();
            order(node, "{\"enabled\": true, \"password\": \"" + TestCluster.PASSWORD + "\"}");
            try (Connection superuser = node.connect("postgres", TestCluster.DATABASE, Map.of())) {
                rows = TestCluster.query(superuser, sql.startsWith("UPDATE") ? sql + " RETURNING version" : sql);
            } finally {
                order(node, "{\"enabled\": false}");
            }
        }
        return rows;
    }

    private static void order(TestNode node, String superuser) {
        assertThat(node.order("/admin/v1/superuser", superuser).statusCode()).isEqualTo(200);
    }

    /** A block of SQL in a section of the manual, counted from 0. */
    private static String statement(String heading, int index) throws IOException {
        String section = Files.readString(MANUAL).split("\n### " + heading + "\n", -1)[1];
        return Pattern.compile("```sql\\s+(.*?);\\s+```", Pattern.DOTALL)
                .matcher(section)
                .results()
                .toList()
                .get(index)
                .group(1);
    }

    /** The future has the SQLSTATE, which is empty after a success. */
    private static CompletableFuture<String> inBackground(String sql) throws SQLException {
        Connection client = router.connect();
        return CompletableFuture.supplyAsync(
                () -> {
                    try (client) {
                        return stateOf(client, sql);
                    } catch (SQLException e) {
                        return e.getSQLState();
                    }
                },
                Thread::startVirtualThread);
    }

    private static void awaitFiring(String name, String subject) {
        patiently()
                .untilAsserted(() -> assertThat(prometheus.firing(name))
                        .singleElement()
                        .asString()
                        .contains(subject)
                        .doesNotContain("<no value>", "<error", "{{"));
    }

    private static void awaitNoAlert() {
        patiently().untilAsserted(() -> {
            assertThat(prometheus.values("omnisql_shard_group_up == 1")).hasSize(2);
            assertThat(alerts()).isEmpty();
        });
    }

    /** This Prometheus reads no node, so it always misses a leader. */
    private static List<Prometheus.Alert> alerts() throws IOException, InterruptedException {
        return prometheus.alerts().stream()
                .filter(alert -> !alert.name().matches("OmniSqlNo(Leader|Primary)"))
                .toList();
    }

    private static ConditionFactory patiently() {
        return await().atMost(TestCluster.TIMEOUT).pollInterval(Duration.ofMillis(250));
    }
}
