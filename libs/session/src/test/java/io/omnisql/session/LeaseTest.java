package io.omnisql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.testkit.PlainPostgres;
import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which answers of the primary wait while the leader has no lease. */
@Timeout(60)
class LeaseTest {
    private static final int LEADER = 1;
    private static final int FOLLOWER = 2;
    private static final Duration MOMENT = Duration.ofMillis(100);

    @AutoClose
    static PlainPostgres postgres;

    @AutoClose
    static ScriptedCluster cluster;

    @AutoClose
    static Connection direct;

    @BeforeAll
    static void start() throws IOException, SQLException {
        postgres = ScriptedCluster.startPostgres();
        cluster = new ScriptedCluster(postgres, null);
        direct = postgres.connect();
        TestCluster.execute(direct, """
                CREATE TABLE t (n int);
                CREATE FUNCTION six() RETURNS int STABLE LANGUAGE sql AS 'SELECT n FROM t';
                CREATE FUNCTION try_lock() RETURNS boolean RETURN pg_try_advisory_xact_lock(2);
                CREATE VIEW slow AS SELECT n FROM t, pg_advisory_xact_lock_shared(1)""");
    }

    @BeforeEach
    void reset() throws SQLException {
        cluster.lease = CompletableFuture.completedFuture(null);
        cluster.beginTerm();
        TestCluster.execute(direct, "DELETE FROM t; INSERT INTO t VALUES (6)");
    }

    private static void loseLease() {
        cluster.lease = new CompletableFuture<>();
    }

    /** Returns the answer, which must not come before the lease. */
    private static String heldAnswer(WireClient client) throws IOException {
        assertThat(client.isSilentFor(MOMENT)).as("the answer waits").isTrue();
        cluster.lease.complete(null);
        return client.answer();
    }

    @ParameterizedTest
    @ValueSource(ints = {LEADER, FOLLOWER})
    void repeatedReadWaitsForTheLease(int node) throws IOException {
        try (WireClient client = cluster.open(node)) {
            client.run("SELECT n FROM t", "SELECT n FROM t");
            loseLease();

            client.start("SELECT n FROM t");

            assertThat(heldAnswer(client)).contains("D[6]");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT 1 -> SELECT FROM t WHERE n = 7",
                "SELECT 1 -> SELECT six(); SHOW work_mem",
                "SELECT 1 -> SELECT pg_try_advisory_lock(3)",
                "SELECT 1 -> COPY t TO STDOUT",
                "SELECT 1 -> SELECT repeat('x', 100000)",
                "SELECT 1 -> DO $$BEGIN RAISE NOTICE '%', six(); END$$",
                "BEGIN; TABLE t -> TABLE t",
                "BEGIN -> UPDATE t SET n = 8 WHERE n = 7",
                "BEGIN -> LOCK t",
                "SET omnisql.read_level = linearizable -> SELECT try_lock()",
                "SET omnisql.read_level = local -> SELECT pg_try_advisory_lock(4)",
                "SET omnisql.read_level = local -> SELECT try_lock()"
            })
    void answerThatShowsDataOrLocksWaitsForTheLease(String steps) throws IOException {
        try (WireClient client = cluster.open(FOLLOWER)) {
            String[] sql = steps.split(" -> ", -1);
            client.run(sql[0]);
            loseLease();

            client.start(sql[1]);

            assertThat(heldAnswer(client)).doesNotContain("E[");
        }
    }

    @Test
    void leaseCountsWhenTheAnswerIsReadAndNotWhenTheRequestBegins() throws IOException, SQLException {
        try (WireClient client = cluster.open(LEADER)) {
            TestCluster.execute(direct, "SELECT pg_advisory_lock(1)");
            client.start("TABLE slow");
            assertThat(client.isSilentFor(MOMENT)).isTrue();

            loseLease();
            TestCluster.execute(direct, "SELECT pg_advisory_unlock(1)");

            assertThat(heldAnswer(client)).contains("D[6]");
        }
    }

    @Test
    void heldReadRunsAgainInTheNextTerm() throws IOException, SQLException {
        try (WireClient client = cluster.open(FOLLOWER)) {
            client.run("TABLE t");
            loseLease();
            client.start("TABLE t");
            assertThat(client.isSilentFor(MOMENT)).isTrue();

            cluster.endTerm();
            TestCluster.execute(direct, "UPDATE t SET n = 7");
            cluster.lease = CompletableFuture.completedFuture(null);
            cluster.beginTerm();

            assertThat(client.answer()).contains("D[7]").doesNotContain("D[6]");
        }
    }

    @Test
    void waitForTheLeaseEndsWithAnErrorAfterTheTimeout() throws IOException {
        try (WireClient client = cluster.open(LEADER, "omnisql.timeout=1s")) {
            loseLease();

            assertThat(client.query("TABLE t")).contains("E[57P03").doesNotContain("D[");
        }
    }

    @Test
    void clientCanLogInSetUpItsSessionAndReadLocallyWithoutALease() throws IOException {
        loseLease();

        try (WireClient client = cluster.open(LEADER)) {
            client.run("SET application_name = 'report'", "SHOW work_mem", "BEGIN", "ROLLBACK", "ROLLBACK");
            assertThat(client.value("/* omnisql: read_level=local */ TABLE t")).isEqualTo("6");
            client.run("DISCARD ALL", "SET omnisql.read_level = local", "BEGIN READ ONLY", "TABLE t", "COMMIT");
            assertThat(client.value("TABLE t")).isEqualTo("6");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {LEADER, FOLLOWER})
    void localRequestThatMayWriteNeedsNoLease(int node) throws IOException {
        try (WireClient client = cluster.open(node, "omnisql.read_level=local")) {
            loseLease();

            assertThat(client.value("SELECT six()")).isEqualTo("6");
            assertThat(client.value("SELECT six() FROM t FOR UPDATE")).isEqualTo("6");
        }
    }

    @Test
    void commitsAndCancellationsNeedNoLease() throws IOException {
        try (WireClient client = cluster.open(LEADER)) {
            client.run("BEGIN", "INSERT INTO t VALUES (7)");
            loseLease();

            client.run("COMMIT", "INSERT INTO t VALUES (8)", "SET statement_timeout = 100");

            assertThat(client.query("SELECT pg_sleep(60)")).contains("E[57014");
        }
    }
}
