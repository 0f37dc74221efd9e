package io.omnisql.session;

import static io.omnisql.session.WireClient.bind;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.admin.SessionList;
import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.session.ClientMessage.Parse;
import io.omnisql.testkit.PlainPostgres;
import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The node's list and pg_stat_activity have the client's last statement, whatever the node has run after it. */
@Timeout(60)
class LastStatementTest {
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
        TestCluster.execute(direct, "CREATE TABLE t (id int)");
    }

    private static SessionList.Session listed(WireClient client) {
        return cluster.server(2).listSessions("2").toCompletableFuture().join().stream()
                .filter(session -> Integer.valueOf(client.key().processId()).equals(session.primaryPid()))
                .findFirst()
                .orElseThrow();
    }

    private static void awaitActivity(WireClient client, String text) {
        String query = "SELECT query FROM pg_stat_activity WHERE state = 'idle' AND pid = "
                + client.key().processId();
        await().atMost(Duration.ofSeconds(20))
                .pollInterval(Duration.ofMillis(20))
                .untilAsserted(
                        () -> assertThat(TestCluster.query(direct, query)).containsExactly(text));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '@', quoteCharacter = '`', textBlock = """
            INSERT INTO t VALUES (1)                     @ ``
            SET work_mem = '5MB'                         @ ``
            SELECT pg_advisory_lock(1), 'größe'          @ ``
            SET work_mem = '5MB'; SELECT 1               @ `-- `
            SELECT set_config('search_path', '', false) FROM t LIMIT 1 @ `-- `
            INSERT INTO missing VALUES (1)               @ `-- `
            """)
    void idleBackendShowsTheClientsStatement(String sql, String prefix) throws IOException {
        try (WireClient client = cluster.open(2)) {
            String _ = client.query(sql);

            assertThat(listed(client).statement()).isEqualTo(sql);
            awaitActivity(client, prefix + sql);
            assertThat(client.value("SELECT 1")).isEqualTo("1");
        }
    }

    @Test
    void showingAStatementDoesNotRepeatTheWriteOfADomainsCheck() throws IOException, SQLException {
        TestCluster.execute(direct, """
                CREATE TABLE checked (n int);
                CREATE FUNCTION note(int) RETURNS boolean LANGUAGE sql AS 'INSERT INTO checked VALUES ($1) RETURNING true';
                CREATE DOMAIN noted AS int CHECK (note(VALUE))""");
        String sql = "INSERT INTO t VALUES (('{1}'::noted[])[1])";
        try (WireClient client = cluster.open(2)) {
            client.run(sql);
            awaitActivity(client, sql);

            assertThat(client.value("SELECT count(*) FROM checked")).isEqualTo("1");
        }
    }

    @Test
    void preparedStatementKeepsItsTextAndItsDefinition() throws IOException {
        String sql = "SELECT pg_advisory_lock_shared(2) WHERE $1 IS NOT NULL";
        try (WireClient client = cluster.open(2)) {
            awaitActivity(client, "");
            assertThat(client.exchange(
                            new Parse("", sql, List.of(25)),
                            new Parse("plain", "SELECT 3", List.of()),
                            WireClient.SYNC))
                    .doesNotContain("E[");
            for (int i = 0; i < 2; i++) {
                assertThat(client.exchange(bind("", "a"), WireClient.EXECUTE, WireClient.SYNC))
                        .contains("C[SELECT 1]");
                awaitActivity(client, sql);
            }
            assertThat(client.exchange(bind("plain"), WireClient.EXECUTE, WireClient.SYNC))
                    .contains("D[3]");
            assertThat(listed(client).statement()).isEqualTo("SELECT 3");
        }
    }

    @Test
    void lastStatementOfAPipelineIsNotParsedWithoutTheOthers() throws IOException {
        String sql = "SELECT FROM schemata, pg_advisory_lock_shared(3) LIMIT 1";
        try (WireClient client = cluster.open(2)) {
            WireClient.extended("SELECT set_config('search_path', 'information_schema', true)")
                    .forEach(client::send);

            assertThat(client.prepared(sql)).doesNotContain("E[");

            awaitActivity(client, "-- " + sql);
        }
    }

    @Test
    void requestWaitsForTheRestorationOfTheTextAndGetsOnlyItsOwnAnswer() throws IOException {
        try (WireClient client = cluster.open(2)) {
            client.run("SET work_mem = '6MB'");
            var barrier = new CompletableFuture<Void>();
            cluster.barrier = barrier;
            cluster.mayAnswer = false;
            await().until(() -> barrier.getNumberOfDependents() > 0);

            client.send(FrontendMessage.query("INSERT INTO t VALUES (2)"));

            assertThat(client.isSilentFor(Duration.ofMillis(100))).isTrue();
            assertThat(listed(client).state()).isEqualTo("active");
            cluster.mayAnswer = true;
            barrier.complete(null);
            assertThat(client.answer()).isEqualTo("C[INSERT 0 1] Z[I]");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 1_000})
    void listHasNoPasswordThatOnlyTheEndOfAStatementShowsToBeOne(int steps) throws IOException {
        try (WireClient client = cluster.open(2)) {
            String _ = client.query("DO $$DECLARE p text := 'hush'; BEGIN " + "PERFORM 1; ".repeat(steps)
                    + "EXECUTE format('ALTER ROLE missing PASSWORD %L', p); END$$");

            assertThat(listed(client).statement()).isEqualTo("DO  ********");
        }
    }

    @Test
    void listHasNoPasswordAndOnlyTheBeginningOfALongStatement() throws IOException {
        try (WireClient client = cluster.open(2)) {
            client.run("BEGIN", "ALTER ROLE app PASSWORD 'secret'");
            assertThat(listed(client).statement()).isEqualTo("ALTER ROLE app PASSWORD ********");
            assertThat(listed(client).state()).isEqualTo("idle in transaction");

            client.run("SELECT '" + "a".repeat(100_000) + "'");
            assertThat(listed(client).statement()).hasSize(1_024);
        }
    }
}
