package io.omnisql.node.api.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.testkit.SharedCluster;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** The calls of the console's page, at a follower. */
@Tag("long")
class ConsoleIT {
    @RegisterExtension
    static final SharedCluster CLUSTER = new SharedCluster();

    private static final ConditionFactory AWAIT = Awaitility.await().atMost(TestCluster.TIMEOUT);
    private static final Map<String, String> SELECT = Map.of("sql", "SELECT 1");

    private final Browser page = Browser.login(CLUSTER.follower(), CLUSTER.role());
    private final Browser visitor = Browser.visitor(page.node());

    private static Map<String, String> script(String sql, String level) {
        return Map.of("sql", sql, "database", CLUSTER.database(), "readLevel", level, "id", "mine");
    }

    private JsonNode run(String sql) {
        return page.done("api/sql", script(sql, "leader"));
    }

    private Browser newRole(String name) {
        JsonNode created = run("CREATE ROLE " + name + " LOGIN PASSWORD '" + CLUSTER.password() + "'");
        assertThat(created.path("error")).hasToString("null");
        CLUSTER.cluster().awaitReady(page.node());
        return Browser.login(page.node(), name);
    }

    private JsonNode awaitStatement(String place, String sql) {
        return AWAIT.until(
                        () -> page.done("api/activity", null)
                                .path("servers")
                                .valueStream()
                                .filter(server ->
                                        server.path("place").asString().equals(place))
                                .flatMap(server -> server.path("sessions").valueStream())
                                .filter(session -> session.path("query")
                                                .asString()
                                                .equals(sql)
                                        && session.path("waitEvent").asString().contains("PgSleep"))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    @Test
    void everyCallNeedsBothSecretsOfASession() {
        var withoutKey = new Browser(page.node(), page.cookie(), "wrong");
        var withoutCookie = new Browser(page.node(), visitor.cookie(), page.key());
        for (Browser stranger : List.of(visitor, withoutKey, withoutCookie)) {
            for (String path : List.of("session", "cluster", "activity", "admin/v1/membership")) {
                assertThat(stranger.outcome("api/" + path, null)).as(path).isEqualTo("401 no_session");
            }
            for (String path : List.of("sql", "sql/cancel", "activity/cancel", "logout", "admin/v1/drain")) {
                assertThat(stranger.outcome("api/" + path, SELECT)).as(path).isEqualTo("401 no_session");
            }
        }
        assertThat(page.outcome("api/logout", Map.of())).isEqualTo("200");
        assertThat(page.outcome("api/cluster", null)).isEqualTo("401 no_session");
    }

    @Test
    void otherOriginsAreRefused() {
        assertThat(new Browser(page.node(), page.cookie(), "").outcome("api/sql", SELECT))
                .isEqualTo("403 cross_site");
        assertThat(page.outcome("api/sql", SELECT, "Sec-Fetch-Site", "same-site"))
                .isEqualTo("403 cross_site");
        assertThat(visitor.outcome("api/login", Map.of(), "Origin", "http://127.0.0.1:1"))
                .isEqualTo("403 cross_site");
        assertThat(page.call("api/session", null).headers().firstValue("Content-Security-Policy"))
                .hasValueSatisfying(policy -> assertThat(policy).contains("default-src 'none'"));
        assertThat(visitor.outcome("assets/missing.js", null)).isEqualTo("404 not_found");
    }

    @Test
    void wrongPasswordsAreThrottled() {
        Map<String, String> wrong = Map.of("role", "console_nobody", "password", "wrong");
        assertThat(visitor.outcome("api/login", wrong)).isEqualTo("401 wrong_password");
        AWAIT.until(() -> visitor.outcome("api/login", wrong), "429 too_many"::equals);
    }

    @Test
    void changedPasswordOrDroppedRoleEndsTheSession() {
        List<Browser> ended = List.of(newRole("console_changed"), newRole("console_dropped"));
        JsonNode _ = run("ALTER ROLE console_changed PASSWORD 'another'; DROP ROLE console_dropped");
        CLUSTER.cluster().awaitReady(page.node());
        ended.forEach(browser -> assertThat(browser.outcome("api/sql", SELECT)).isEqualTo("401 no_session"));
    }

    @Test
    void badInputGetsAnError() {
        for (Object body : List.of(
                List.of(),
                Map.of(),
                Map.of("sql", " ; "),
                Map.of("sql", "SELECT '\0'"),
                Map.of("sql", "COPY t FROM STDIN"),
                Map.of("sql", "SELECT;".repeat(ConsoleScript.STATEMENTS_MAX + 1)),
                Map.of("sql", "SELECT", "readLevel", "any"),
                Map.of("sql", "SELECT", "rowsMax", 0),
                Map.of("sql", "SELECT", "database", "a\0b"))) {
            assertThat(page.outcome("api/sql", body)).isEqualTo("400 bad_request");
        }
        assertThat(page.outcome("api/sql", Map.of("sql", "SELECT", "database", "missing")))
                .isEqualTo("403 refused");
        assertThat(page.outcome("api/sql", Map.of("sql", "x".repeat(2 << 20)))).isEqualTo("413 too_large");
    }

    @Test
    void scriptStopsAtItsFirstErrorAndRollsItsBlockBack() {
        String sql = "CREATE TABLE pet (name text); BEGIN; INSERT INTO pet VALUES ('🐈'); SELECT '🐈', nope; SELECT 1";
        JsonNode answer = run(sql);
        assertThat(answer.path("results")).hasSize(3);
        assertThat(answer.at("/error/offset").asInt()).isEqualTo(sql.indexOf("nope"));
        assertThat(answer.path("rolledBack").asBoolean()).isTrue();
        assertThat(run("TABLE pet").at("/results/0/rows")).hasToString("[]");
    }

    /** A digit stands for a statement that inserts it. The table must end with exactly those that count as committed. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "1; 2; SELECT 1 / 0; 3; 4                         | committed committed failed not_run not_run",
                "1; BEGIN; 2; 2; COMMIT; 3                        | committed undone undone undone failed not_run",
                "1; /* see docs/*.md */ SELECT                    | committed failed",
                "BEGIN; 1; COMMIT AND CHAIN; 2                    | committed committed committed undone",
                "BEGIN; 1; ROLLBACK AND CHAIN; 2; END             | undone undone undone committed committed",
                "BEGIN; SAVEPOINT a; 1; ROLLBACK TO A; 2; COMMIT  | committed committed undone committed committed committed",
                "BEGIN; SAVEPOINT a; 1; SAVEPOINT a; 2; RELEASE a; ROLLBACK WORK TO SAVEPOINT a; END"
                        + " | committed committed undone undone undone undone committed committed"
            })
    void eachStatementHasItsOutcome(String script, String expected) {
        JsonNode _ = run("DROP TABLE IF EXISTS kept; CREATE TABLE kept (n int UNIQUE INITIALLY DEFERRED)");
        List<String> statements = List.of(script.split("; ", -1));
        List<String> outcomes = List.of(expected.split(" ", -1));

        JsonNode answer = run(script.replaceAll("(^|; )(\\d)", "$1INSERT INTO kept VALUES ($2)"));

        assertThat(answer.path("outcomes").valueStream().map(JsonNode::asString))
                .containsExactlyElementsOf(outcomes);
        assertThat(run("SELECT n FROM kept ORDER BY n").at("/results/0/rows").valueStream())
                .map(row -> row.path(0).asString())
                .containsExactlyElementsOf(IntStream.range(0, statements.size())
                        .filter(i -> outcomes.get(i).equals("committed"))
                        .mapToObj(statements::get)
                        .filter(statement -> statement.length() == 1)
                        .toList());
    }

    @Test
    void outcomeIsUnknownIfASavepointHasAnEscapedName() {
        assertThat(run("BEGIN; SAVEPOINT a; SELECT; SAVEPOINT U&\"\\0061\"; ROLLBACK TO a; END")
                        .at("/outcomes/2")
                        .asString())
                .isEqualTo("unknown");
    }

    @Test
    void resultNamesTheNodeThatAnswered() {
        JsonNode local = page.done("api/sql", script("SELECT current_user", "local"));
        assertThat(local.at("/results/0/rows/0/0").asString()).isEqualTo(CLUSTER.role());
        assertThat(local.at("/results/0/node").asInt()).isEqualTo(page.node().id());
        assertThat(run("SELECT 1").at("/results/0/node").asInt())
                .isEqualTo(CLUSTER.leader().id());
    }

    @Test
    void hugeResultIsCutAndItsWriteIsComplete() {
        JsonNode answer = run("""
                SELECT generate_series(1, 300000); CREATE TABLE many (n int);
                INSERT INTO many SELECT generate_series(1, 100010) RETURNING n; SELECT count(*) FROM many""");
        assertThat(answer.at("/results/0/rows").size()).isEqualTo(ScriptRequest.ROWS_MAX);
        assertThat(answer.findValues("cut"))
                .extracting(JsonNode::stringValue)
                .containsExactly("rows", null, "rows", null);
        assertThat(answer.at("/results/3/rows/0/0").asString()).isEqualTo("100010");
        assertThat(run("SELECT repeat('x', 1000000) FROM generate_series(1, 70)")
                        .findValuesAsString("cut"))
                .containsExactly("bytes");
    }

    @Test
    void pageCancelsItsOwnScript() {
        var pending = page.start("api/sql", script("SELECT pg_sleep(600)", "leader"));
        AWAIT.until(() -> page.done("api/sql/cancel", Map.of("id", "mine"))
                .path("cancelled")
                .asBoolean());
        assertThat(Browser.json(pending.join()).at("/error/sqlstate").asString())
                .isEqualTo("57014");
    }

    @Test
    void onlyARoleWithTheRightSeesAndCancelsAStatement() {
        Browser other = newRole("console_other");
        Map.of("primary", "leader", "standby", "local").forEach((place, level) -> {
            String sql = "SELECT pg_sleep(601)";
            var pending = page.start("api/sql", script(sql, level));
            JsonNode listed = awaitStatement(place, sql);
            Map<String, Object> blind = Map.of("place", place, "pid", listed.path("pid"));
            Map<String, Object> signal =
                    Map.of("place", place, "pid", listed.path("pid"), "started", listed.path("started"));

            assertThat(other.done("api/activity", null).toString()).doesNotContain(sql);
            assertThat(other.outcome("api/activity/cancel", blind)).isEqualTo("403 refused");
            assertThat(page.done("api/activity/cancel", signal)).hasToString("{\"signalled\":true}");
            assertThat(Browser.json(pending.join()).at("/error/sqlstate").asString())
                    .isEqualTo("57014");
        });
    }

    @Test
    void activityHasTheClientsOfOtherNodesAndNamesTheirLocksInOtherDatabases() throws SQLException {
        TestNode other = CLUSTER.cluster().followers().getLast();
        try (Connection session = CLUSTER.connect(other)) {
            TestCluster.execute(
                    session, "CREATE TABLE invoice ()", "SELECT pg_advisory_lock(1)", "BEGIN", "LOCK invoice");

            JsonNode activity = AWAIT.until(
                    () -> page.done("api/activity", null),
                    now -> now.findValuesAsString("relation").contains("invoice")
                            && now.findValuesAsString("statement").contains("LOCK invoice"));

            assertThat(activity.findValuesAsString("relation")).containsOnlyOnce("invoice");
            JsonNode client = activity.at("/clients/0");
            assertThat(client.path("node").asInt()).isEqualTo(other.id());
            assertThat(client.path("clientAddress").asString()).isEqualTo("127.0.0.1");
            assertThat(client.path("pinReason").asString()).isEqualTo("advisory_locks");
            AWAIT.until(() -> page.done("api/cluster", null)
                    .findValuesAsString("pinnedSessions")
                    .contains("1"));
        }
    }

    @Test
    void activityKeepsItsSessionOnlyWhileAPageAsks() {
        Browser viewer = newRole("console_viewer");
        String sessions = "SELECT pid FROM pg_stat_activity WHERE usename = 'console_viewer'";
        Callable<JsonNode> pids = () -> run(sessions).at("/results/0/rows");
        Set<Long> lists = new HashSet<>();
        Set<JsonNode> seen = new HashSet<>();

        AWAIT.alias("two lists come from one session").until(() -> {
            if (!lists.add(viewer.done("api/activity", null).path("time").asLong())) {
                return false;
            }
            JsonNode open = pids.call();
            return !open.isEmpty() && !seen.add(open);
        });

        AWAIT.until(pids, JsonNode::isEmpty);
    }

    @Test
    void clusterHasTheReportsAndTheLoadOfAllNodes() {
        JsonNode state = AWAIT.until(
                () -> {
                    JsonNode _ = run("CREATE TEMP TABLE brief ()");
                    return page.done("api/cluster", null);
                },
                now -> now.findValues("history").size() == 3
                        && now.findValues("writeMillisP99").stream()
                                .flatMap(JsonNode::valueStream)
                                .anyMatch(millis -> millis.asDouble() > 0));
        assertThat(state.findValuesAsString("role")).containsExactlyInAnyOrder("leader", "follower", "follower");
        assertThat(state.path("events").findValuesAsString("text"))
                .contains("Node " + CLUSTER.leader().id() + " became the leader");
    }

    @Test
    void administrationNeedsTheTokenAndOffersOnlyThePagesCalls() {
        String[] token = {"Authorization", page.node().adminToken()};
        Map<String, Boolean> body = Map.of("drain", false);
        assertThat(page.outcome("api/admin/v1/drain", body)).isEqualTo("401 unauthorized");
        assertThat(page.outcome("api/admin/v1/drain", body, token)).isEqualTo("200");
        assertThat(visitor.outcome("api/admin/v1/drain", body, token)).isEqualTo("401 no_session");
        assertThat(page.outcome("api/admin/v1/superuser", Map.of(), token)).isEqualTo("404 not_found");
        assertThat(page.outcome("api/q/metrics", null)).isEqualTo("404 not_found");
    }
}
