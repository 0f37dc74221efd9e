package io.omnisql.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.e2e.support.Installation;
import io.omnisql.e2e.support.OnKubernetes;
import io.omnisql.e2e.support.PsqlPod;
import io.omnisql.e2e.support.SqlSession;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Schemas, connection pooling and metrics from queries, on one cluster of {@code manifests/samples/application.yaml}. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
class ApplicationIT {
    private static final String POOLER = "PGPORT=6432";
    private static final String POD = "orders-1";

    private static final int POOL_SIZE = 5;

    @RegisterExtension
    static final OnKubernetes KUBERNETES = new OnKubernetes();

    private Installation cluster;
    private PsqlPod psql;

    private static void eventually(ThrowingRunnable assertion) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(4))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptions()
                .untilAsserted(assertion);
    }

    @BeforeAll
    void install() throws IOException {
        cluster = KUBERNETES.installApplication();
        cluster.awaitReady();
        cluster.resource().awaitCondition("SchemasReady", "status", "True");
        psql = cluster.psql();
        for (String pod : cluster.pods()) {
            eventually(() -> cluster.nodes().psql(pod).queryWith("SELECT 1", POOLER));
        }
        eventually(() -> psql.queryWith(
                "CREATE TABLE IF NOT EXISTS sales.invoice AS SELECT unnest('{open,open,paid}'::text[]) AS state",
                POOLER));
    }

    @AfterAll
    void uninstall() {
        cluster.close();
    }

    private String owners() {
        return psql.query(
                "SELECT nspname, nspowner::regrole FROM pg_namespace WHERE nspname IN ('sales', 'stock') ORDER BY 1");
    }

    @Test
    void schemasFollowTheSpecButKeepTheirTables() {
        assertThat(owners()).isEqualTo("sales|sales_team");

        cluster.resource().change("schemas: [{name: sales, ensure: absent}, {name: stock}]");
        cluster.resource().awaitCondition("SchemasReady", "reason", "SchemaRefused");
        assertThat(owners()).isEqualTo("sales|sales_team\nstock|app");

        cluster.resource().change("schemas: [{name: sales}, {name: stock, ensure: absent}]");
        cluster.resource().awaitCondition("SchemasReady", "status", "True");
        assertThat(owners()).isEqualTo("sales|app");
    }

    @Test
    void manyClientsWithPreparedStatementsShareFewSessions() {
        psql.run(
                "sh",
                "-c",
                "echo \"$0\" >/tmp/script",
                "BEGIN;\nINSERT INTO pooled VALUES (:client_id, pg_backend_pid());\nCOMMIT;");

        eventually(
                () -> { // A change of the leader fails open transactions.
                    psql.query("DROP TABLE IF EXISTS pooled; CREATE TABLE pooled (client int, session int)");
                    // Each client needs a thread: pgbench blocks while it prepares a statement.
                    psql.run(
                            "pgbench",
                            "-n",
                            "-c",
                            "30",
                            "-j",
                            "30",
                            "-t",
                            "5",
                            "-M",
                            "prepared",
                            "-f",
                            "/tmp/script",
                            cluster.connection("pooler-uri"));

                    assertThat(psql.query("SELECT count(*), count(DISTINCT client) FROM pooled"))
                            .isEqualTo("150|30");
                    assertThat(Integer.parseInt(psql.query("SELECT count(DISTINCT session) FROM pooled")))
                            .isBetween(1, 3 * POOL_SIZE);
                });
    }

    /** The Service leads a cancel request to any pod. */
    @ParameterizedTest
    @ValueSource(strings = {"PGPORT=5432", POOLER})
    void everyCancelRequestThroughTheServiceStopsItsStatement(String port) {
        String script = """
                name=sleep-$RANDOM$RANDOM
                psql -c "SELECT pg_sleep(40) AS \\"$name\\"" 2>&1 &
                until psql -Atc "SELECT query FROM pg_stat_activity WHERE wait_event = 'PgSleep'" | grep -q "$name"; do sleep 0.1; done
                kill -INT $!
                wait
                """;

        for (int request = 0; request < 20; request++) {
            assertThat(psql.run("env", port, "bash", "-c", script)).contains("canceling statement due to user request");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Asia/Calcutta", "US/Eastern", "Europe/Kiev", "CET"})
    void clientsWithOlderNamesOfTimeZonesCanLogIn(String zone) {
        assertThat(psql.queryWith("SHOW TimeZone", "PGTZ=" + zone)).isEqualTo(zone);
    }

    @Test
    void podsRunAsAUserWithoutAName() {
        assertThat(cluster.nodes().exec(POD, "postgres", "id", "-u")).isEqualTo("1000680000");
    }

    @Test
    void jdbcConnectsThroughThePooler() throws SQLException {
        try (SqlSession session = cluster.connectToPooler(POD)) {
            assertThat(session.query("SELECT count(*) FROM sales.invoice")).containsExactly("3");
        }
    }

    @Test
    void poolerRefusesClientsWithoutPasswordOrEncryption() {
        assertThat(psql.refusal(POOLER, "PGPASSWORD=wrong")).contains("authentication failed");
        assertThat(psql.refusal(POOLER, "PGUSER=omnisql_system")).contains("authentication failed");
        assertThat(psql.refusal(POOLER, "PGSSLMODE=disable")).contains("SSL required");
        assertThat(psql.refusalOf("SHOW USERS", POOLER, "PGDATABASE=pgbouncer")).contains("not allowed");
    }

    @Test
    void poolerFollowsRolesThatAreChangedBySql() {
        var local = cluster.nodes().psql(POD);
        String role = "\"a\"\" b\"";
        String user = "PGUSER=a\" b";

        psql.query("CREATE ROLE " + role + " LOGIN PASSWORD 'first'");
        eventually(() -> assertThat(local.queryWith("SELECT current_user", POOLER, user, "PGPASSWORD=first"))
                .isEqualTo("a\" b"));

        psql.query("ALTER ROLE " + role + " PASSWORD 'second'");
        eventually(() -> local.queryWith("SELECT 1", POOLER, user, "PGPASSWORD=second"));
        assertThat(local.refusal(POOLER, user, "PGPASSWORD=first")).contains("authentication failed");

        psql.query("ALTER ROLE " + role + " NOLOGIN");
        eventually(() ->
                assertThat(local.refusal(POOLER, user, "PGPASSWORD=second")).contains("authentication failed"));
        // Drivers refuse an empty password, but a zero byte gives the same SCRAM key.
        eventually(() -> assertThatThrownBy(
                        () -> cluster.connectToPooler(POD, "a\" b", "\0").close())
                .hasMessageContaining("SASL authentication failed"));
    }

    @Test
    void queryBecomesAMetricOnceItsRoleMayReadTheTable() {
        eventually(() -> assertThat(cluster.queryMetrics(POD))
                .contains("\npg_up 1", "\npg_exporter_last_scrape_error 1")
                .doesNotContain("omnisql_query_invoices"));

        psql.query("GRANT USAGE ON SCHEMA sales TO omnisql_metrics; GRANT SELECT ON sales.invoice TO omnisql_metrics");

        for (String pod : cluster.pods()) {
            eventually(() -> assertThat(cluster.queryMetrics(pod))
                    .containsPattern("omnisql_query_invoices_value.*state=\"open\"} 2\n")
                    .containsPattern("omnisql_query_invoices_value.*state=\"paid\"} 1\n"));
        }
        assertThatThrownBy(() -> cluster.queryMetrics(POD, "prometheus:wrong")).hasMessageContaining(": 401");
    }

    /** One test covers both, because Kubernetes needs about a minute to update the files of a pod. */
    @Test
    void newCertificateAndQueriesNeedNoRestartAndQueriesAreLimited() throws IOException {
        var pods = cluster.nodes().uids();
        String serialNumber = cluster.poolerSerialNumber(POD);
        psql.query(
                "CREATE TABLE visit (i int); CREATE FUNCTION visit() RETURNS int SECURITY DEFINER LANGUAGE sql AS 'INSERT INTO visit VALUES (1) RETURNING i'");

        cluster.deleteCertificate();
        cluster.resource().change("""
                monitoring: {queries: [
                  {name: invoices, sql: 'SELECT state, 1 AS value FROM sales.invoice;', labels: [state]},
                  {name: many, sql: 'SELECT i, 1 AS value FROM generate_series(1, 1000) AS i', labels: [i]},
                  {name: slow, sql: 'SELECT 1 AS value FROM pg_sleep(600)'},
                  {name: writing, sql: 'SELECT visit() AS value'},
                  {name: secret, sql: 'SELECT count(*) AS value FROM pg_authid'}]}""");

        eventually(() -> assertThat(cluster.poolerSerialNumber(POD)).isNotEqualTo(serialNumber));
        eventually(() -> {
            String metrics = cluster.queryMetrics(POD);
            assertThat(metrics.lines().filter(line -> line.startsWith("omnisql_query_many_value")))
                    .hasSize(200);
            assertThat(metrics).doesNotContain("query_slow", "query_writing", "query_secret");
        });
        assertThat(psql.query("SELECT count(*) FROM visit")).isEqualTo("0");
        assertThat(cluster.nodes().uids()).isEqualTo(pods);
    }
}
