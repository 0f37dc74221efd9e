package io.omnisql.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Uses the admin API for backups at one node. */
public record BackupClient(TestNode node) {
    static final String ROOT = "/admin/v1/backups";

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration POLL = Duration.ofMillis(200);

    /** Waits until the state meets the condition, and returns it. */
    public JsonNode awaitStatus(Predicate<JsonNode> condition) {
        return awaitAnswer(ROOT, condition);
    }

    private JsonNode awaitAnswer(String path, Predicate<JsonNode> condition) {
        return await().atMost(TestCluster.TIMEOUT)
                .pollInterval(POLL)
                .until(() -> JSON.readTree(node.get(path)), condition);
    }

    /** Waits until there is no problem, no open job, and everything before the call can be restored. */
    public JsonNode awaitRestorable() {
        Instant now = Instant.now();
        return awaitStatus(status -> status.has("restorable")
                && !status.has("problem")
                && status.path("jobs").valueStream().allMatch(job -> job.has("finishedAt"))
                && Instant.parse(status.at("/restorable/until").asString()).isAfter(now));
    }

    JsonNode awaitProblem(String code) {
        return awaitStatus(status -> status.at("/problem/code").asString().equals(code));
    }

    JsonNode awaitJob(JsonNode job, Predicate<JsonNode> condition) {
        return awaitAnswer(ROOT + "/jobs/" + job.path("id").asString(), condition);
    }

    JsonNode awaitEnd(JsonNode job) {
        return awaitJob(job, known -> known.has("finishedAt"));
    }

    /** Sends a request that must be accepted. */
    public JsonNode post(String path, String body) throws IOException {
        HttpResponse<String> answer = node.order(ROOT + path, body);
        Administration.accepted(answer);
        return JSON.readTree(answer.body());
    }

    void assertRefused(String path, String body, int status, String code) throws IOException {
        HttpResponse<String> answer = node.order(ROOT + path, body);
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(status);
        assertThat(JSON.readTree(answer.body()).at("/error/code").asString()).isEqualTo(code);
    }

    void awaitMetric(String line) {
        await().atMost(TestCluster.TIMEOUT)
                .pollInterval(POLL)
                .untilAsserted(() -> assertThat(node.get("/q/metrics").lines()).anyMatch(own -> own.matches(line)));
    }
}
