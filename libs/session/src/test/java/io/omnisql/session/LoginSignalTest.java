package io.omnisql.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.testkit.PlainPostgres;
import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The process id of a login stands for its session, also when that has another backend or none. */
@Timeout(60)
class LoginSignalTest {
    private static final String SLEEPERS = "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'";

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
                CREATE TABLE t (n int); GRANT ALL ON t TO PUBLIC;
                CREATE ROLE chief SUPERUSER LOGIN PASSWORD '%1$s'; CREATE ROLE stranger LOGIN PASSWORD '%1$s';
                CREATE ROLE warden LOGIN PASSWORD '%1$s' IN ROLE pg_signal_backend""".formatted(TestCluster.PASSWORD));
    }

    private static WireClient open(String role) throws IOException {
        return WireClient.open(cluster.port(1), role, TestCluster.DATABASE);
    }

    private static WireClient withoutBackend(String role) throws IOException {
        WireClient client = open(role);
        cluster.beginTerm();
        awaitCount(
                "SELECT count(*) FROM pg_stat_activity WHERE pid = "
                        + client.key().processId(),
                0);
        return client;
    }

    private static void awaitCount(String query, long count) {
        await().atMost(TestCluster.TIMEOUT)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> postgres.number(query) == count);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT pg_cancel_backend($1);",
                "select pg_catalog.pg_cancel_backend(CAST($1 AS integer)) AS done"
            })
    void statementOfAMovedSessionIsCancelled(String call) throws IOException {
        try (WireClient client = withoutBackend(TestCluster.ROLE);
                WireClient other = open(TestCluster.ROLE)) {
            client.start("SELECT pg_sleep(50)");
            awaitCount(SLEEPERS, 1);

            assertThat(other.prepared(call, String.valueOf(client.key().processId())))
                    .isEqualTo("1 2 T D[t] C[SELECT 1] Z[I]");

            assertThat(client.answer()).contains("E[57014");
            assertThat(client.value("SELECT 1")).isEqualTo("1");
        }
    }

    @Test
    void terminationUndoesARunningWriteOfAMovedSession() throws Exception {
        try (WireClient client = withoutBackend(TestCluster.ROLE);
                Connection other = cluster.jdbc("prepareThreshold=-1");
                PreparedStatement call = other.prepareStatement("SELECT pg_terminate_backend(?, 5000)")) {
            client.start("DO 'BEGIN INSERT INTO t VALUES (1); PERFORM pg_sleep(100); END'");
            awaitCount(SLEEPERS, 1);
            other.setAutoCommit(false);

            call.setInt(1, client.key().processId());
            try (ResultSet result = call.executeQuery()) {
                assertThat(result.next() && result.getBoolean(1)).isTrue();
            }

            assertThat(client.answer()).contains("E[57P01").endsWith("closed");
            awaitCount(SLEEPERS, 0);
            assertThat(postgres.number("SELECT count(*) FROM t")).isZero();
        }
    }

    @ParameterizedTest
    @CsvSource({"stranger, app, false", "warden, app, true", "warden, chief, false", "chief, chief, true"})
    void sessionWithoutABackendIsTerminatedByTheRulesOfPostgres(String caller, String role, boolean isAllowed)
            throws IOException {
        try (WireClient client = withoutBackend(role);
                WireClient other = open(caller)) {
            String answer =
                    other.query("SELECT pg_terminate_backend(" + client.key().processId() + ")");

            assertThat(answer).startsWith(isAllowed ? "T D[t]" : "E[42501");
            assertThat(isAllowed ? client.answer() : client.query("SELECT 1")).contains(isAllowed ? "E[57P01" : "D[1]");
        }
    }

    /** Both servers of the scripted cluster are one PostgreSQL, so the id of a backend at the standby is also a process at the leader. */
    @Test
    void idThatStandsForAProcessAndForASessionOfTheSameClientIsRefused() throws IOException {
        try (WireClient client = cluster.open(2, "omnisql.read_level=local");
                WireClient other = cluster.open(2)) {
            assertThat(other.query("SELECT pg_terminate_backend(" + client.key().processId() + ")"))
                    .startsWith("E[42P08");

            assertThat(client.value("SELECT 1")).isEqualTo("1");
        }
    }
}
