package io.omnisql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.testkit.PlainPostgres;
import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A session that needs another backend keeps the defaults of its login, and needs the password of its login. All share one backend. */
@Timeout(60)
class LoginTermsTest {
    private static final int FOLLOWER = 2;

    @AutoClose
    static PlainPostgres postgres;

    @AutoClose
    static ScriptedCluster cluster;

    @AutoClose
    static Connection superuser;

    @BeforeAll
    static void start() throws IOException, SQLException {
        postgres = ScriptedCluster.startPostgres();
        cluster = ScriptedCluster.withBackends(postgres, 1);
        superuser = postgres.connectAsSuperuser(TestCluster.DATABASE);
    }

    @BeforeEach
    void createRole() throws SQLException {
        cluster.beginTerm();
        change(
                "ALTER DATABASE " + TestCluster.DATABASE + " RESET ALL",
                "DROP ROLE IF EXISTS clerk",
                "CREATE ROLE clerk LOGIN PASSWORD 'first'");
    }

    private static WireClient open(String password) throws IOException {
        return WireClient.open(
                cluster.port(FOLLOWER), Map.of("user", "clerk", "database", TestCluster.DATABASE), password);
    }

    private static void change(String... statements) throws SQLException {
        TestCluster.execute(superuser, statements);
        cluster.catalogVersion.incrementAndGet();
    }

    private static void assertEnds(WireClient client, String sqlState) {
        assertThat(client.query("SELECT 1")).startsWith("E[" + sqlState).endsWith("closed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"PASSWORD 'second'", "PASSWORD NULL", "VALID UNTIL '2000-01-01'"})
    void sessionGetsNoNewBackendWithAPasswordThatNoLongerHolds(String revocation) throws Exception {
        try (WireClient client = open("first")) {
            change("ALTER ROLE clerk " + revocation);
            assertThat(client.value("SELECT 1")).isEqualTo("1");

            cluster.beginTerm();

            assertEnds(client, "28000");
        }
    }

    @Test
    void laterExpiryLeavesASessionAlone() throws Exception {
        try (WireClient client = open("first")) {
            change("ALTER ROLE clerk VALID UNTIL '2999-01-01'");
            cluster.beginTerm();

            assertThat(client.value("SELECT 1")).isEqualTo("1");
        }
    }

    @Test
    void sessionDoesNotTakeOverTheBackendOfTheNewPassword() throws Exception {
        try (WireClient former = open("first")) {
            change("ALTER ROLE clerk PASSWORD 'second'");
            try (WireClient later = open("second")) {
                cluster.beginTerm();
                later.run("SELECT 1");

                assertEnds(former, "28000");
                assertThat(later.value("SELECT 1")).isEqualTo("1");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ALTER USER clerk PASSWORD 'second'",
                "BEGIN|alter role current_user with encrypted password 'second'|COMMIT",
                "BEGIN|ALTER ROLE \"clerk\" PASSWORD 'second'|ROLLBACK"
            })
    void sessionThatSetsItsOwnPasswordGoesOnUntilAnotherChangesIt(String requests) throws Exception {
        try (WireClient client = open("first")) {
            client.run(requests.split("\\|", -1));
            change();
            cluster.beginTerm();
            assertThat(client.value("SELECT 1")).isEqualTo("1");

            change("ALTER ROLE clerk PASSWORD 'third'");
            cluster.beginTerm();

            assertEnds(client, "28000");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            default_text_search_config |                                        | ALTER ROLE clerk SET @ = 'german'
            statement_timeout          |                                        | ALTER DATABASE omnisql SET @ = '7min'
            statement_timeout          | ALTER ROLE clerk SET @ = '7min'        | ALTER ROLE clerk RESET ALL
            work_mem                   | ALTER DATABASE omnisql SET @ = '7MB'   | ALTER ROLE clerk IN DATABASE omnisql SET @ = '8MB'
            app.tenant                 | ALTER ROLE clerk SET @ = 'a \\ b'      | ALTER ROLE clerk SET @ = 'größer'
            """)
    void sessionKeepsTheDefaultsOfItsLogin(String name, String before, String after) throws Exception {
        if (before != null) {
            change(before.replace("@", name));
        }
        String query = "SELECT current_setting('" + name + "')";
        try (WireClient early = open("first")) {
            String value = early.value(query);
            change(after.replace("@", name));
            try (WireClient late = open("first")) {
                cluster.beginTerm();

                assertThat(late.value(query)).isNotEqualTo(value);
                assertThat(early.value(query)).isEqualTo(value);
                early.run("DISCARD ALL");
                assertThat(early.value(query)).isEqualTo(value);
                assertThat(late.value(query)).isNotEqualTo(value);
            }
        }
    }

    @Test
    void startupParameterOutranksTheDefaultsAlsoAfterAMove() throws Exception {
        var parameters = Map.of("user", "clerk", "database", TestCluster.DATABASE, "options", "-c WORK_MEM=9MB");
        try (WireClient client = WireClient.open(cluster.port(FOLLOWER), parameters, "first")) {
            change("ALTER ROLE clerk SET work_mem = '7MB'");
            cluster.beginTerm();

            assertThat(client.value("SHOW work_mem")).isEqualTo("9MB");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"app.tenant = 'a'", "session_replication_role = replica"})
    void sessionEndsIfANewBackendCannotHaveTheDefaultsOfItsLogin(String setting) throws Exception {
        try (WireClient early = open("first")) {
            change("ALTER ROLE clerk SET " + setting);
            try (WireClient late = open("first")) {
                cluster.beginTerm();

                assertEnds(early, "57P01");
                assertThat(late.value("SELECT 1")).isEqualTo("1");
            }
        }
    }
}
