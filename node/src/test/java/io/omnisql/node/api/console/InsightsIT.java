package io.omnisql.node.api.console;

import static io.omnisql.testkit.TestCluster.execute;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.testkit.SharedCluster;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/** Insights through the console of a follower and the admin API, in a cluster that counts its statements. */
@Tag("long")
class InsightsIT {
    @RegisterExtension
    static final SharedCluster CLUSTER = new SharedCluster();

    private static final ConditionFactory AWAIT = Awaitility.await().atMost(TestCluster.TIMEOUT);

    private final Browser page = Browser.login(CLUSTER.follower(), CLUSTER.role());

    @BeforeAll
    static void createTables() throws SQLException {
        run("""
                CREATE TABLE pet (id int PRIMARY KEY, name text UNIQUE, born date, weight int, EXCLUDE (weight WITH =))
                    WITH (autovacuum_enabled = off);
                CREATE INDEX pet_born ON pet (born);
                CREATE INDEX pet_never ON pet (lower(name));
                INSERT INTO pet SELECT n, n, date '2020-01-01' + n, n FROM generate_series(1, 2000) n;
                CREATE TABLE visit (day int, vet int) PARTITION BY LIST (day);
                CREATE TABLE visit_1 PARTITION OF visit FOR VALUES IN (1);
                CREATE TABLE visit_2 PARTITION OF visit FOR VALUES IN (2);
                CREATE INDEX visit_day ON visit (day);
                CREATE INDEX visit_vet ON visit (vet);
                CREATE FUNCTION dynamic() RETURNS void LANGUAGE plpgsql AS $$ BEGIN EXECUTE 'SELECT ' || 1; END $$;
                CREATE ROLE insights_other LOGIN PASSWORD '%s'""".formatted(CLUSTER.password()));
        CLUSTER.cluster().awaitReady();
    }

    private static void run(String... statements) throws SQLException {
        try (Connection session = CLUSTER.connect(CLUSTER.follower(), "leader")) {
            execute(session, statements);
        }
    }

    private static JsonNode report(Browser viewer) {
        return viewer.done("api/insights", Map.of("database", CLUSTER.database()));
    }

    private static List<String> texts(JsonNode report) {
        return report.at("/statements/entries").findValuesAsString("text");
    }

    private JsonNode statement(String part) {
        return statement(report(page), part);
    }

    private static JsonNode statement(JsonNode report, String part) {
        return report.at("/statements/entries")
                .valueStream()
                .filter(entry -> entry.path("text").asString().contains(part))
                .findFirst()
                .orElseThrow(() -> new AssertionError(report));
    }

    private JsonNode plan(String part) {
        return page.done("api/insights/plan", Map.of("id", statement(part).path("id")));
    }

    private static JsonNode administer(String call, String body) {
        return Browser.json(CLUSTER.follower().order("/admin/v1/" + call, body));
    }

    @Test
    void statementIsAddedUpOverAllNodes() throws SQLException {
        for (TestNode node : CLUSTER.cluster().running()) {
            try (Connection session = CLUSTER.connect(node, "local")) {
                execute(session, "SELECT count(*) AS everywhere FROM pet WHERE id > " + node.id());
            }
        }

        JsonNode report = report(page);

        assertThat(report.path("gaps")).isEmpty();
        assertThat(report.at("/statements/gaps")).isEmpty();
        assertThat(statement(report, "everywhere").path("calls").asInt()).isEqualTo(3);
        assertThat(statement(report, "everywhere").path("nodes")).hasSize(3);
    }

    @Test
    void statementsOfTheNodeAndPasswordsAreLeftOut() throws SQLException {
        try (Connection session = CLUSTER.connect(CLUSTER.follower(), "linearizable")) {
            execute(
                    session,
                    "SET work_mem = '5MB'",
                    "PREPARE mine AS SELECT max(id) AS prepared FROM pet",
                    "EXECUTE mine",
                    "CREATE FUNCTION later() RETURNS int LANGUAGE sql VOLATILE RETURN 1",
                    "SELECT later()",
                    "/* omnisql: idempotency_key=insights */ UPDATE pet SET name = 'Ada' WHERE id = 1",
                    "SET omnisql.read_level = leader",
                    "EXECUTE mine");
        }
        JsonNode _ = page.done("api/activity?database=" + CLUSTER.database(), null);

        JsonNode report = report(page);

        assertThat(texts(report))
                .filteredOn(text -> !text.contains("insights_counted"))
                .noneMatch(text -> text.matches("(?is).*(pg_|convert_|password|set_config).*"));
        assertThat(statement(report, "AS prepared").path("calls").asInt()).isEqualTo(2);
        assertThat(plan("AS prepared").path("plan").asString()).contains("pet");
    }

    @Test
    void passwordOfACountedUtilityStatementIsMasked() throws SQLException {
        CLUSTER.leader()
                .executeInPostgres("ALTER ROLE " + CLUSTER.role() + " SET pg_stat_statements.track_utility = on");
        try {
            run("CREATE ROLE insights_counted PASSWORD 'not-for-the-page'");
        } finally {
            CLUSTER.leader()
                    .executeInPostgres("ALTER ROLE " + CLUSTER.role() + " RESET pg_stat_statements.track_utility");
        }

        assertThat(statement("insights_counted").path("text").asString()).doesNotContain("not-for-the-page");
    }

    @Test
    void roleSeesOnlyWhatPostgresShowsIt() throws SQLException {
        run("SELECT id AS private FROM pet LIMIT 1");
        Browser other = Browser.login(page.node(), "insights_other");
        Map<String, JsonNode> request = Map.of("id", statement("private").path("id"));

        assertThat(texts(report(other))).isEmpty();
        assertThat(report(other).at("/statements/hidesRoles").asBoolean()).isTrue();
        assertThat(other.outcome("api/insights/plan", request)).isEqualTo("404 not_found");

        CLUSTER.leader().executeInPostgres("GRANT pg_monitor TO insights_other");
        AWAIT.until(() -> other.outcome("api/insights/plan", request), "200"::equals);
        assertThat(other.done("api/insights/plan", request).path("problem").asString())
                .contains("may SET ROLE to " + CLUSTER.role());

        run("REVOKE CONNECT ON DATABASE " + CLUSTER.database() + " FROM PUBLIC");
        AWAIT.until(
                () -> other.done("api/insights", Map.of()).path("databases").toString(),
                names -> !names.contains(CLUSTER.database()));
    }

    @Test
    void planDoesNotExecuteItsStatement() throws SQLException {
        run("INSERT INTO visit AS planned VALUES (1, 77)");

        assertThat(plan("planned").path("plan").asString()).startsWith("Insert on visit");

        try (Connection session = CLUSTER.connect(CLUSTER.leader())) {
            assertThat(TestCluster.query(session, "SELECT count(*) FROM visit")).containsExactly("1");
        }
    }

    @Test
    void planAcceptsPlaceholdersWhereTheGrammarWantsConstants() throws SQLException {
        run("""
                SELECT count(1) AS typed, max(extract(year FROM now())), json_build_object('a', 1) FROM pet
                WHERE id = 3 AND now() > timestamp with time zone '2020-01-01' - interval '1' day""");

        assertThat(plan("typed").path("problem").stringValue(null)).isNull();
        assertThat(plan("typed").path("plan").asString()).contains("(id = $");
    }

    @Test
    void administratorGetsThePlanOfTheStatementsRoleButNeverOfASuperuser() throws SQLException {
        run("SELECT id AS administered FROM pet WHERE id = 5");
        String request = "{\"id\": %s}"
                .formatted(statement(
                                administer("insights", "{\"database\": \"" + CLUSTER.database() + "\"}"),
                                "administered")
                        .path("id"));

        assertThat(administer("insights/plan", request).path("plannedAs").asString())
                .isEqualTo(CLUSTER.role());

        CLUSTER.leader().executeInPostgres("ALTER ROLE " + CLUSTER.role() + " SUPERUSER");
        try {
            AWAIT.until(
                    () -> administer("insights/plan", request).path("problem").asString(),
                    problem -> problem.contains("superuser"));
        } finally {
            CLUSTER.leader().executeInPostgres("ALTER ROLE " + CLUSTER.role() + " NOSUPERUSER");
            CLUSTER.cluster().awaitReady();
        }
    }

    @Test
    void indexThatOneFollowerScansOrThatAConstraintNeedsIsNotListed() throws SQLException {
        try (Connection session = CLUSTER.connect(CLUSTER.cluster().followers().getLast(), "local")) {
            execute(
                    session,
                    "SET enable_seqscan = off",
                    "SELECT * FROM pet WHERE born = '2020-02-02'",
                    "SELECT * FROM visit_2 WHERE vet = 1");
        }

        AWAIT.untilAsserted(() -> assertThat(report(page).at("/indexes/entries").findValuesAsString("name"))
                .containsExactlyInAnyOrder("public.pet_never", "public.visit_day"));

        JsonNode indexes = AWAIT.until(
                () -> report(page).path("indexes"),
                now -> now.at("/entries/0/countedSeconds").asLong() > 0);
        assertThat(indexes.findValuesAsString("unused")).containsOnly("false");
        assertThat(indexes.path("gaps").toString()).contains("less than 7 days");
    }

    @Test
    void tableIsListedUntilItIsVacuumed() throws SQLException {
        run("DELETE FROM pet WHERE id + 0 > 1000");
        AWAIT.until(() -> report(page).at("/tables/entries/0/deadRows").asInt() >= 1000);
        assertThat(report(page).at("/tables/entries/0/autovacuum")).hasToString("false");

        AWAIT.until(() -> {
            run("VACUUM pet");
            return report(page).at("/tables/entries").isEmpty();
        });
    }

    @Test
    void functionIsListedWithTheSessionsThatItPinsAtAllNodes() throws SQLException {
        try (Connection one = CLUSTER.connect(CLUSTER.leader());
                Connection two = CLUSTER.connect(CLUSTER.cluster().followers().getLast())) {
            execute(one, "SELECT dynamic()");
            execute(two, "SELECT dynamic()");

            JsonNode pin = report(page).at("/pins/entries/0");

            assertThat(pin.path("object").asString()).contains("dynamic");
            assertThat(pin.path("sessions").asInt()).isEqualTo(2);
        }
    }

    @Test
    void pinsOfOtherRolesAreLeftOut() throws SQLException {
        run(
                "CREATE ROLE insights_stranger LOGIN PASSWORD '%s'".formatted(CLUSTER.password()),
                "GRANT CONNECT ON DATABASE " + CLUSTER.database() + " TO insights_stranger");
        CLUSTER.cluster().awaitReady();
        try (Connection pinned = CLUSTER.connect(CLUSTER.leader())) {
            execute(pinned, "SELECT dynamic()");

            JsonNode pins =
                    report(Browser.login(page.node(), "insights_stranger")).path("pins");

            assertThat(pins.path("entries")).isEmpty();
            assertThat(pins.path("gaps").toString()).contains("other roles");
        }
    }

    @Test
    void badInputGetsAnError() {
        assertThat(page.outcome("api/insights", Map.of("database", "a\0b"))).isEqualTo("400 bad_request");
        assertThat(page.outcome("api/insights", Map.of("database", "absent'"))).isEqualTo("404 not_found");
        assertThat(page.outcome("api/insights/plan", Map.of())).isEqualTo("400 bad_request");
        assertThat(page.outcome("api/insights/plan", Map.of("id", "0".repeat(12), "format", "text, ANALYZE")))
                .isEqualTo("400 bad_request");
        assertThat(page.outcome("api/insights/plan", Map.of("id", "0".repeat(12))))
                .isEqualTo("404 not_found");
        assertThat(Browser.visitor(page.node()).outcome("api/insights", Map.of()))
                .isEqualTo("401 no_session");
    }
}
