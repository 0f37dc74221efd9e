package io.omnisql.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.omnisql.testkit.PlainPostgres;
import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A session has the same rights and settings on every server that it uses. */
@Timeout(60)
class MovingSessionTest {
    private static final int FOLLOWER = 2;
    private static final String AT_STANDBY = "/* omnisql: read_level=local */ ";
    private static final String CREATE_ROLE = "CREATE ROLE mover LOGIN PASSWORD '" + TestCluster.PASSWORD + "'";

    @AutoClose
    static PlainPostgres postgres;

    @AutoClose
    static ScriptedCluster cluster;

    @AutoClose
    static Connection superuser;

    @BeforeAll
    static void start() throws IOException, SQLException {
        postgres = ScriptedCluster.startPostgres();
        cluster = new ScriptedCluster(postgres, null);
        superuser = postgres.connectAsSuperuser(TestCluster.DATABASE);
        TestCluster.execute(superuser, """
                CREATE ROLE guest; CREATE ROLE visitor IN ROLE guest;
                CREATE FUNCTION enter(text) RETURNS text LANGUAGE sql AS $$SELECT set_config('app.tenant', $1, false)$$""");
    }

    @BeforeEach
    void createRole() throws SQLException {
        TestCluster.execute(superuser, "DROP ROLE IF EXISTS mover", CREATE_ROLE + " IN ROLE visitor");
    }

    private static WireClient open() throws IOException {
        return WireClient.open(cluster.port(FOLLOWER), "mover", TestCluster.DATABASE);
    }

    /** Each statement runs at one server, and the query must then have the same result at both. */
    private static void assertSameAfterEach(WireClient client, String query, String... statements) {
        for (String statement : statements) {
            client.run(statement);
            String atLeader = client.value(query);

            assertThat(client.value(AT_STANDBY + query)).as(statement).isEqualTo(atLeader);
            cluster.beginTerm();
            assertThat(client.value(query)).as(statement).isEqualTo(atLeader);
        }
    }

    @Test
    void superuserDoesNotGetBackTheRightsThatItHasGivenUp() throws Exception {
        TestCluster.execute(superuser, "ALTER ROLE mover SUPERUSER");
        try (WireClient client = open()) {
            assertSameAfterEach(
                    client,
                    "SELECT session_user, current_user, current_setting('session_replication_role'), current_setting('is_superuser')",
                    "SET session_replication_role = replica; SET SESSION AUTHORIZATION visitor",
                    "SET ROLE guest",
                    "SET SESSION AUTHORIZATION mover; SET ROLE guest",
                    "RESET ROLE; SET session_replication_role = local; SET ROLE guest",
                    "SELECT set_config('session_authorization', 'guest', false)",
                    "RESET SESSION AUTHORIZATION",
                    "SET SESSION AUTHORIZATION visitor",
                    "DISCARD ALL");
        }
    }

    @Test
    void sessionDoesNotBecomeAnotherRoleWithTheSameName() throws Exception {
        try (WireClient client = open()) {
            String backend = client.value("SELECT pg_backend_pid()");

            TestCluster.execute(superuser, "DROP ROLE mover", CREATE_ROLE + " SUPERUSER");

            assertThat(client.value(AT_STANDBY + "SELECT pg_backend_pid()")).isEqualTo(backend);
            cluster.beginTerm();
            assertThat(client.query("SELECT count(*) FROM pg_authid")).startsWith("E[28000");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "search_path, elsewhere",
        "TimeZone, Asia/Tokyo",
        "DateStyle, German",
        "IntervalStyle, iso_8601",
        "client_encoding, LATIN1",
        "standard_conforming_strings, off",
        "synchronous_commit, off",
        "default_transaction_isolation, repeatable read",
        "role, guest",
        "omnisql.timeout, 7s"
    })
    void changedDefaultAppliesOnlyToNewSessions(String name, String value) throws Exception {
        assumeFalse(
                name.equals("standard_conforming_strings") && PostgresPrograms.VERSION.major() >= 19,
                "It is always on");
        String query = "SELECT current_setting('" + name + "')";
        try (WireClient before = open()) {
            TestCluster.execute(superuser, "ALTER ROLE mover SET " + name + " = '" + value + "'");
            assertSameAfterEach(before, query, "SELECT", "DISCARD ALL");

            try (WireClient after = open()) {
                TestCluster.execute(superuser, "ALTER ROLE mover RESET ALL");
                assertThat(after.value(query)).startsWith(value).isNotEqualTo(before.value(query));
                assertSameAfterEach(after, query, "SELECT", "RESET " + name);
            }
        }
    }

    @Test
    void sessionWithoutABackendDoesNotEscapeASwitchToReadOnly() throws Exception {
        try (WireClient before = open()) {
            cluster.beginTerm();
            TestCluster.execute(superuser, "ALTER ROLE mover SET default_transaction_read_only = on");
            assertThat(before.query("CREATE TEMP TABLE t ()")).startsWith("E[57P01");
        }
        try (WireClient after = open()) {
            TestCluster.execute(superuser, "ALTER ROLE mover RESET ALL");
            cluster.beginTerm();
            assertThat(after.query("CREATE TEMP TABLE t ()")).startsWith("E[25006");
        }
    }

    @Test
    void updateOfPgSettingsIsASet() throws IOException {
        try (WireClient client = open()) {
            assertSameAfterEach(
                    client,
                    "SELECT current_setting('bytea_output')",
                    "UPDATE pg_settings SET setting = 'escape' WHERE name = 'bytea_output'",
                    "UPDATE pg_catalog.\"pg_settings\" SET setting = 'hex' WHERE name = 'bytea_output'");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "SET app.tenant = 2, COMMIT AND CHAIN",
        "SET app.tenant = 2, COMMIT; BEGIN",
        "SELECT enter('2'), COMMIT AND CHAIN"
    })
    void sessionEndsIfACommittedChangeIsLostWithTheNextBlock(String change, String commit) throws IOException {
        try (WireClient client = open()) {
            client.run("SELECT enter('1')", "BEGIN", change, commit);

            cluster.beginTerm();

            assertThat(client.query("ROLLBACK")).startsWith("E[57P01").endsWith("closed");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT", "SET app.tenant = 1; COMMIT AND CHAIN; COMMIT"})
    void sessionSurvivesIfOnlyItsLostBlockHadChanges(String earlier) throws IOException {
        try (WireClient client = open()) {
            client.run("SET app.tenant = 1", "BEGIN", earlier, "COMMIT; BEGIN", "SET app.tenant = 2");

            cluster.beginTerm();

            client.run("ROLLBACK");
            assertThat(client.value("SHOW app.tenant")).isEqualTo("1");
        }
    }
}
