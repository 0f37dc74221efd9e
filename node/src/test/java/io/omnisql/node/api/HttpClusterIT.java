package io.omnisql.node.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.omnisql.node.cluster.Administration;
import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.SharedCluster;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** SQL over HTTP, status and metrics of a whole cluster. */
@Tag("long")
class HttpClusterIT {
    private static final JsonMapper JSON = new JsonMapper();
    private static final Duration REQUEST_MAX = Duration.ofSeconds(40);

    @AutoClose
    private static final HttpClient CLIENT = HttpClient.newHttpClient();

    @RegisterExtension
    static final SharedCluster CLUSTER = new SharedCluster();

    private final TestCluster cluster = CLUSTER.cluster();

    @BeforeEach
    void emptyTable() throws IOException, InterruptedException {
        done(
                1,
                "{\"statements\": [\"DROP TABLE IF EXISTS item\", \"CREATE TABLE item (id int PRIMARY KEY, name text)\"]}");
    }

    private static JsonNode done(int node, String json, String... headers) throws IOException, InterruptedException {
        String credentials = CLUSTER.role() + ":" + CLUSTER.password();
        var request = HttpRequest.newBuilder(CLUSTER.http(CLUSTER.cluster().node(node), "/v1/sql"))
                .timeout(REQUEST_MAX)
                .header("Content-Type", "application/json")
                .header(
                        "Authorization",
                        "Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8)))
                .POST(HttpRequest.BodyPublishers.ofString(
                        "{\"database\": \"" + CLUSTER.database() + "\", " + json.substring(1)));
        HttpResponse<String> answer = CLIENT.send(
                (headers.length == 0 ? request : request.headers(headers)).build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(answer.statusCode()).as("node %d: %s", node, answer.body()).isEqualTo(200);
        return JSON.readTree(answer.body());
    }

    private static String rows(JsonNode answer) {
        return answer.path("results").path(0).path("rows").toString();
    }

    private static String read(int node, String level) throws IOException, InterruptedException {
        return rows(done(node, "{\"sql\": \"SELECT * FROM item ORDER BY id\", \"read_level\": \"" + level + "\"}"));
    }

    @Test
    void writeAtAFollowerIsVisibleAtEachReadLevel() throws IOException, InterruptedException {
        int follower = cluster.awaitLeader() % 3 + 1;
        int other = follower % 3 + 1;

        JsonNode written = done(
                follower, "{\"sql\": \"INSERT INTO item VALUES ($1, $2) RETURNING *\", \"parameters\": [1, \"ä\"]}");

        assertThat(rows(written)).isEqualTo("[[1,\"ä\"]]");
        for (String level : List.of("local", "leader", "linearizable")) {
            assertThat(read(follower, level)).as(level).isEqualTo("[[1,\"ä\"]]");
        }
        assertThat(read(other, "leader")).isEqualTo("[[1,\"ä\"]]");
        assertThat(read(other, "linearizable")).isEqualTo("[[1,\"ä\"]]");
        assertThat(rows(done(
                        other,
                        "{\"sql\": \"SELECT * FROM item\", \"read_level\": \"local\", \"not_before\": "
                                + written.path("applied_index") + "}")))
                .isEqualTo("[[1,\"ä\"]]");
    }

    @Test
    void localReadSeesAnAcknowledgedWrite() throws IOException, InterruptedException {
        int follower = cluster.awaitLeader() % 3 + 1;
        for (int i = 0; i < 30; i++) {
            done(follower, "{\"sql\": \"INSERT INTO item VALUES (" + i + ")\"}");

            JsonNode read = done(follower, "{\"sql\": \"SELECT max(id) FROM item\", \"read_level\": \"local\"}");
            assertThat(rows(read)).isEqualTo("[[" + i + "]]");
        }
    }

    @Test
    void repeatedKeyReturnsTheSameResultAtANewLeader() throws IOException, InterruptedException {
        int leader = cluster.awaitLeader();
        int first = leader % 3 + 1;
        int second = first % 3 + 1;
        String insert = "{\"sql\": \"INSERT INTO item SELECT count(*), 'order' FROM item RETURNING id\"}";

        JsonNode before = done(first, insert, "Idempotency-Key", "order-17");
        JsonNode repeated = done(second, insert, "Idempotency-Key", "order-17");
        new Administration(cluster).handOver(leader);
        JsonNode afterwards = done(second, insert, "Idempotency-Key", "order-17");

        assertThat(rows(before)).isEqualTo("[[0]]");
        assertThat(repeated.path("results")).isEqualTo(before.path("results"));
        assertThat(repeated.path("applied_index").asLong())
                .isGreaterThanOrEqualTo(before.path("applied_index").asLong());
        assertThat(afterwards.path("results")).isEqualTo(before.path("results"));
        assertThat(read(first, "linearizable")).isEqualTo("[[0,\"order\"]]");
        cluster.awaitReady();
        assertThat(rows(done(leader, insert, "Idempotency-Key", "order-17"))).isEqualTo("[[0]]");
    }

    @Test
    void everyNodeReportsItsStatus() throws IOException, InterruptedException {
        done(2, "{\"sql\": \"INSERT INTO item VALUES (1, 'a')\"}");
        int leader = cluster.awaitLeader();

        for (int id : cluster.ids()) {
            TestNode node = cluster.node(id);
            Awaitility.await("node " + id + " is ready")
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> node.get("/q/health/ready").contains("\"UP\""));
            JsonNode status = JSON.readTree(node.get("/v1/status"));
            assertThat(status.path("node").asInt()).isEqualTo(id);
            assertThat(status.path("leader").asInt()).isEqualTo(leader);
            assertThat(status.path("role").asString()).isEqualTo(id == leader ? "leader" : "follower");
            assertThat(status.path("appliedIndex").asLong()).isPositive();
            assertThat(status.path("peers"))
                    .hasSize(2)
                    .allMatch(peer -> peer.path("connected").asBoolean());
            assertThat(status.path("postgres").path("applier").asString()).isEqualTo("running");
            assertThat(status.path("versions").path("postgresql").asString())
                    .startsWith(PostgresPrograms.VERSION + ".");
            JsonNode replication = status.path("replication");
            assertThat(replication.path("activity").asString()).isEqualTo(id == leader ? "primary" : "standby");
            assertThat(replication.path("canLead").asBoolean()).isTrue();
            assertThat(replication.path("problem").isNull()).isTrue();
            assertThat(replication.path("timeline").asInt()).isPositive();
            assertThat(replication.path("decidedPosition").asLong()).isPositive();
            assertThat(replication.path("appliedPosition").asLong()).isPositive();
        }
    }

    @Test
    void everyNodeHasMetricsOfItsDiskAndPeers() throws IOException, InterruptedException {
        done(3, "{\"sql\": \"INSERT INTO item VALUES (1, 'a')\"}");
        int leader = cluster.awaitLeader();

        for (int id : cluster.ids()) {
            int peer = id % 3 + 1;
            String metrics = cluster.node(id).get("/q/metrics");
            assertThat(value(metrics, "omnisql_leader")).isEqualTo(id == leader ? 1 : 0);
            assertThat(value(metrics, "omnisql_log_sync_seconds_count")).isPositive();
            assertThat(value(metrics, "omnisql_log_sync_batches_sum"))
                    .isGreaterThanOrEqualTo(value(metrics, "omnisql_log_sync_seconds_count"));
            assertThat(value(metrics, "omnisql_log_written_bytes_total")).isPositive();
            assertThat(value(metrics, "omnisql_log_segments")).isPositive();
            assertThat(value(metrics, "omnisql_log_disk_bytes")).isGreaterThan(1_000_000);
            assertThat(value(metrics, "omnisql_database_bytes")).isGreaterThan(1_000_000);
            assertThat(value(metrics, "omnisql_postgres_sessions")).isPositive();
            for (String direction : List.of("in", "out")) {
                String labels = "direction=\"" + direction + "\",peer=\"" + peer + "\"";
                assertThat(value(metrics, "omnisql_peer_frames_total", labels)).isPositive();
                assertThat(value(metrics, "omnisql_peer_bytes_total", labels)).isPositive();
            }
            assertThat(value(metrics, "omnisql_peer_links_total", "peer=\"" + peer + "\""))
                    .isGreaterThanOrEqualTo(4);
            assertThat(value(metrics, "omnisql_peer_refused_handshakes_total")).isNotNegative();
        }
    }

    @Test
    void everyNodeHasMetricsOfReplication() {
        int leader = cluster.awaitLeader();

        for (int id : cluster.ids()) {
            String metrics = cluster.node(id).get("/q/metrics");
            assertThat(value(metrics, "omnisql_postgres_activity", "activity=\"primary\""))
                    .isEqualTo(id == leader ? 1 : 0);
            for (String name : List.of(
                    "postgres_ready",
                    "applier_running",
                    "can_lead",
                    "timeline",
                    "wal_decided_bytes",
                    "wal_applied_bytes",
                    "applied_index")) {
                assertThat(value(metrics, "omnisql_" + name)).as(name).isPositive();
            }
            assertThat(value(metrics, "omnisql_problem")).isZero();
            assertThat(value(metrics, "jvm_memory_used_bytes")).isPositive();
        }
    }

    @Test
    void timesHttpRequestsByTheirRouteAndNotByTheirPath() {
        TestNode node = CLUSTER.follower();

        List.of("/v1/status", "/admin/v1/backups/jobs/made-up", "/v1/made-up").forEach(node::get);

        await().untilAsserted(() -> assertThat(node.get("/q/metrics").lines())
                .filteredOn(line -> line.startsWith("http_server_requests_seconds_count"))
                .anyMatch(line -> line.contains("status=\"200\",uri=\"/v1/status\""))
                .anyMatch(line -> line.contains("uri=\"/admin/v1/backups/jobs/:id\""))
                .anyMatch(line -> line.contains("status=\"404\""))
                .noneMatch(line -> line.contains("made-up")));
    }

    @Test
    void countsTheWritesAndReadsOfItsClients() throws IOException, InterruptedException {
        TestNode node = CLUSTER.follower();
        String before = node.get("/q/metrics");

        done(node.id(), "{\"sql\": \"INSERT INTO item VALUES (1, 'a')\"}");
        read(node.id(), "linearizable");

        String after = node.get("/q/metrics");
        Map.of(
                        "omnisql_writes_total", "outcome=\"done\"",
                        "omnisql_reads_total", "level=\"linearizable\",place=\"here\"")
                .forEach((name, labels) ->
                        assertThat(value(after, name, labels)).as(name).isEqualTo(value(before, name, labels) + 1));
        assertThat(after).contains("omnisql_write_latency_seconds_bucket");
    }

    @Test
    void countsTheErrorsOfItsClientsByClass() throws SQLException {
        TestNode node = CLUSTER.follower();
        String before = node.get("/q/metrics");

        try (Connection client = CLUSTER.connect(node, "local")) {
            for (String sql : List.of(
                    "SELECT 1 / 0",
                    "DO $$BEGIN RAISE deadlock_detected; END$$",
                    "BEGIN; DO $$BEGIN RAISE SQLSTATE 'ZZ001'; END$$",
                    "SELECT 1")) {
                assertThatThrownBy(() -> TestCluster.execute(client, sql)).isInstanceOf(SQLException.class);
            }
        }

        String after = node.get("/q/metrics");
        for (String errorClass : List.of("22", "40", "other", "25")) {
            String label = "class=\"" + errorClass + "\"";
            assertThat(value(after, "omnisql_errors_total", label))
                    .as(label)
                    .isEqualTo(value(before, "omnisql_errors_total", label) + 1);
        }
        assertThat(value(after, "omnisql_deadlocks_total")).isEqualTo(value(before, "omnisql_deadlocks_total") + 1);
    }

    private static double value(String metrics, String name, String... labels) {
        String inner = labels.length == 0 ? "[^}]*" : Pattern.quote(labels[0]);
        Matcher found = Pattern.compile("(?m)^" + name + "(?:\\{" + inner + "})? ([0-9.eE+-]+)$")
                .matcher(metrics);
        assertThat(found.find()).as("%s %s in:\n%s", name, inner, metrics).isTrue();
        return Double.parseDouble(found.group(1));
    }
}
