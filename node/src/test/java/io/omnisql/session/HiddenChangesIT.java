package io.omnisql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.testkit.SharedCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes of a session that no statement names must survive its move from the primary to the standby. */
@Tag("long")
class HiddenChangesIT {
    private static final String TENANT = "SELECT current_setting('app.tenant', true), pg_is_in_recovery()";

    @RegisterExtension
    static final SharedCluster CLUSTER = new SharedCluster();

    /** Such code would affect all sessions of the later tests. */
    @AfterEach
    void dropCode() throws IOException {
        try (WireClient client = open()) {
            client.run(
                    "DROP TABLE IF EXISTS visit, copied CASCADE; DROP FUNCTION IF EXISTS \"Enter\", visited CASCADE",
                    "SELECT"); // Waits for the standby, so that the node knows of the change.
        }
    }

    private static WireClient open() throws IOException {
        return WireClient.open(CLUSTER, CLUSTER.follower(), "omnisql.read_level=local");
    }

    /** Defines an empty table and a function that runs the statement for numbers above 0. */
    private static void define(WireClient client, String statement) throws IOException {
        client.run("""
                DROP TABLE IF EXISTS visit CASCADE;
                CREATE TABLE visit (n int);
                CREATE OR REPLACE FUNCTION "Enter"(n int) RETURNS int LANGUAGE plpgsql AS $$
                BEGIN IF n > 0 THEN %s; END IF; RETURN n; END$$""".formatted(statement));
    }

    private static void defineTrigger(WireClient client) throws IOException {
        client.run("""
                CREATE OR REPLACE FUNCTION visited() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM "Enter"(NEW.n); RETURN NEW; END';
                CREATE TRIGGER visited AFTER INSERT ON visit FOR EACH ROW EXECUTE FUNCTION visited()""");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "PERFORM set_config('app.tenant', n::text, false)",
                "PERFORM set_config('app.tenant', n::text, false), set_config('app.other', '', true)",
                "-- a comment\n set app.tenant = 7",
                "SET \"app.tenant\" = 7"
            })
    void functionChangesASettingOnlyAtALaterCall(String statement) throws IOException {
        try (WireClient client = open()) {
            define(client, statement);

            client.run("INSERT INTO visit VALUES (\"Enter\"(0))", "INSERT INTO visit VALUES (\"Enter\"(7))");

            assertThat(client.value(TENANT)).isEqualTo("7|t");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"INSERT INTO visit VALUES (%d)", "BEGIN; INSERT INTO visit VALUES (%d); COMMIT"})
    void triggerChangesASetting(String write) throws IOException {
        try (WireClient owner = open();
                WireClient client = open()) {
            define(owner, "PERFORM set_config('app.tenant', n::text, false)");
            client.run(write.formatted(0));
            defineTrigger(owner);

            for (int tenant = 1; tenant <= 2; tenant++) {
                client.run(write.formatted(0), write.formatted(tenant));
                assertThat(client.value(TENANT)).isEqualTo(tenant + "|t");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ALTER TABLE visit ADD entered int DEFAULT \"Enter\"(7)",
                "ALTER TABLE visit ADD CHECK (\"Enter\"(n) > 0)",
                "ALTER TABLE visit ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;"
                        + " CREATE POLICY entered ON visit WITH CHECK (\"Enter\"(n) > 0)"
            })
    void functionThatATableCallsChangesASetting(String definition) throws IOException {
        try (WireClient client = open()) {
            define(client, "PERFORM set_config('app.tenant', n::text, false)");
            client.run(definition);

            client.run("INSERT INTO visit VALUES (7)");

            assertThat(client.value(TENANT)).isEqualTo("7|t");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            CREATE VIEW v AS SELECT "Enter"(n) FROM visit                                          | TABLE v
            CREATE VIEW v AS SELECT set_config('app.tenant', n::text, false) FROM visit            | TABLE v
            CREATE POLICY p ON visit USING (set_config('app.tenant', n::text, false) <> '')        | TABLE visit
            CREATE POLICY p ON visit USING ("Enter"(n) > 0)                                        | TABLE visit
            CREATE OPERATOR ### (RIGHTARG = int, FUNCTION = "Enter")                               | SELECT ### 7
            CREATE RULE r AS ON DELETE TO visit DO INSTEAD SELECT "Enter"(7)                       | DELETE FROM visit
            ALTER TABLE visit ADD t text, ALTER t SET DEFAULT set_config('app.tenant', '7', false) | UPDATE visit SET t = DEFAULT
            SELECT                                                                                 | CREATE TABLE copied AS SELECT "Enter"(7)
            """)
    void anyObjectChangesASetting(String definition, String statement) throws IOException {
        try (WireClient owner = open();
                WireClient client = open()) {
            define(owner, "PERFORM set_config('app.tenant', n::text, false)");
            String policies = "ALTER TABLE visit ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY";
            owner.run(
                    "INSERT INTO visit VALUES (7)",
                    definition + (definition.contains("POLICY") ? "; " + policies : ""));
            owner.run("SELECT"); // Waits for the standby.

            client.run(statement);

            assertThat(client.value(TENANT)).isEqualTo("7|t");
            assertThat(client.value("BEGIN; " + TENANT)).isEqualTo("7|f");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"pg_try_advisory_xact_lock(n)", "\"Enter\"(n) > 0"})
    void queryOfAViewThatTakesAnAdvisoryLockRunsOnThePrimary(String condition) throws IOException {
        try (WireClient client = open()) {
            define(client, "PERFORM pg_advisory_xact_lock(n)");
            client.run("INSERT INTO visit VALUES (7)");
            assertThat(client.value("SELECT pg_is_in_recovery() FROM visit")).isEqualTo("t");

            client.run("CREATE VIEW v AS SELECT pg_is_in_recovery() FROM visit WHERE " + condition);

            assertThat(client.value("TABLE v")).isEqualTo("f");
            client.run("CREATE VIEW \"Über v\" AS TABLE v");
            assertThat(client.prepared("TABLE \"Über v\"")).contains("D[f]");
            assertThat(client.value("SELECT pg_is_in_recovery() FROM visit")).isEqualTo("t");
        }
    }

    @Test
    void searchOfAViewDoesNotWaitForItsLockedTable() throws IOException {
        try (WireClient owner = open();
                WireClient client = open()) {
            define(owner, "NULL");
            owner.run("CREATE VIEW v AS SELECT pg_try_advisory_xact_lock(n) FROM visit", "BEGIN", "LOCK visit");

            assertThat(client.value("/* omnisql: read_level=leader */ SELECT 7"))
                    .isEqualTo("7");

            assertThat(owner.value("SELECT count(*) FROM pg_locks WHERE NOT granted"))
                    .isEqualTo("0");
            assertThat(client.value("SHOW lock_timeout")).isEqualTo("0");
        }
    }

    @Test
    void codeOfWritesCausesNoSurveyAfterAQuery() throws Exception {
        try (WireClient client = open()) {
            define(client, "PERFORM set_config('app.tenant', n::text, false)");
            defineTrigger(client);
            String query = "BEGIN; SELECT pg_backend_pid()";
            String pid = client.value(query);

            client.run("COMMIT", query, "COMMIT");

            assertThat(CLUSTER.leader().queryPostgres("SELECT query FROM pg_stat_activity WHERE pid = " + pid))
                    .singleElement()
                    .asString()
                    .doesNotContain("pg_lock_status");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "EXECUTE format('SET SESSION app.tenant = %s', n)",
                "PERFORM set_config('app.' || 'tenant', n::text, false)"
            })
    void codeThatWasJustDefinedAtAnotherNodePins(String statement) throws IOException {
        try (WireClient owner = WireClient.open(CLUSTER, CLUSTER.leader());
                WireClient client = open()) {
            define(owner, statement);
            client.run("INSERT INTO visit VALUES (0)");
            assertThat(client.value("SELECT pg_is_in_recovery()")).isEqualTo("t");

            defineTrigger(owner);
            client.run("INSERT INTO visit VALUES (7)");

            assertThat(client.value(TENANT)).isEqualTo("7|f");
            String gauge = "omnisql_sessions_pinned\\{.*reason=\""
                    + client.value("SHOW omnisql.pinned").replace(" in Enter", "") + "\".*} ";
            assertThat(CLUSTER.follower().get("/q/metrics")).containsPattern(gauge + "1");
            client.run("DISCARD ALL");
            assertThat(CLUSTER.follower().get("/q/metrics")).containsPattern(gauge + "0");
        }
    }

    @Test
    void sessionsAtAStandbyEndWhenTheirDatabaseIsSwappedByRenaming() throws Exception {
        TestNode leader = CLUSTER.leader();
        leader.executeInPostgres("CREATE DATABASE swapped");
        leader.executeInPostgres("CREATE DATABASE swapped_in");
        int port = CLUSTER.follower().sqlPort();
        CLUSTER.follower().awaitInPostgres("EXISTS (SELECT FROM pg_database WHERE datname = 'swapped_in')");
        try (WireClient reader = WireClient.open(port, CLUSTER.role(), "swapped", "omnisql.read_level=linearizable");
                WireClient writer =
                        WireClient.open(port, CLUSTER.role(), "swapped", "omnisql.read_level=linearizable")) {
            reader.run("SELECT");

            leader.executeInPostgres(
                    "ALTER DATABASE swapped RENAME TO swapped_out; ALTER DATABASE swapped_in RENAME TO swapped");

            assertThat(writer.query("NOTIFY news")).startsWith("E[57P01").endsWith("closed");
            assertThat(reader.query("SELECT")).startsWith("E[57P01").endsWith("closed");
        } finally {
            for (String name : List.of("swapped", "swapped_in", "swapped_out")) {
                leader.executeInPostgres("DROP DATABASE IF EXISTS " + name + " WITH (FORCE)");
            }
        }
    }

    @Test
    void triggerCreatesATemporaryTable() throws IOException {
        try (WireClient client = open()) {
            define(client, "CREATE TEMP TABLE seen AS SELECT n");
            defineTrigger(client);

            client.run("INSERT INTO visit VALUES (0)", "INSERT INTO visit VALUES (7)");

            assertThat(client.value("TABLE seen")).isEqualTo("7");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "UPDATE visit -- all rows\n SET n = 0",
                "SET  LOCAL app.tenant = 7",
                "PERFORM set_config('app.tenant', lower(n::text), TRUE)",
                "PERFORM pg_advisory_xact_lock(n)"
            })
    void changesWithinTheTransactionCauseNoSurvey(String statement) throws Exception {
        try (WireClient client = open()) {
            define(client, statement);
            defineTrigger(client);
            String write = "INSERT INTO visit VALUES (\"Enter\"(1)) RETURNING pg_backend_pid()";
            String pid = client.value(write);

            client.run(write);

            assertThat(CLUSTER.leader().queryPostgres("SELECT query FROM pg_stat_activity WHERE pid = " + pid))
                    .singleElement()
                    .asString()
                    .doesNotContain("pg_lock_status");
        }
    }
}
