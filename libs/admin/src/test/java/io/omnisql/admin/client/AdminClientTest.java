package io.omnisql.admin.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.omnisql.admin.ClusterMembership;
import io.omnisql.admin.Member;
import io.omnisql.admin.MembershipView;
import io.omnisql.admin.Readiness;
import io.omnisql.admin.Refusal;
import io.omnisql.admin.UpgradeStatus;
import io.omnisql.admin.backup.Job;
import io.omnisql.admin.backup.Report;
import io.omnisql.admin.backup.Summary;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/** The client and its transport, against an HTTP server with given answers. */
class AdminClientTest {
    private static final Member MEMBER = new Member(4, new UUID(3, 4), "a.example:7000", -1);
    private static final MembershipView VIEW = new MembershipView(
            new UUID(1, 2),
            4L,
            MEMBER.incarnation(),
            MembershipView.State.Voting,
            MEMBER.address(),
            new ClusterMembership(3, 5, List.of(MEMBER), 1, 2),
            6L,
            1L << 40,
            9,
            8,
            7,
            true,
            10,
            true,
            true,
            true,
            "0.1.0");

    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final HttpServer server;
    private final AdminClient client;

    AdminClientTest() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.start();
        URI address = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
        client = new AdminClient(new UrlTransport(null), address, () -> "secret").within(Duration.ofMinutes(1));
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void readsEveryFieldThatANodeWrites() {
        answer(200, Json.text(VIEW));

        assertThat(client.membership()).isEqualTo(VIEW);
        assertThat(requests).containsExactly("GET /admin/v1/membership Bearer secret ");
    }

    @Test
    void takesTheAnswerOfAnotherProgramForANodeThatIsNotReady() {
        answer(200, """
                {"status": {}, "checks": [{"name": []}, {"name": "node", "data": {"member": {}, "diskSizeBytes": "x"}}]}""");

        assertThat(client.readiness().ready()).isFalse();
    }

    @Test
    void ignoresTheFieldsOfOtherReleases() {
        var tree = (ObjectNode) Json.parse(Json.text(VIEW)).orElseThrow();
        answer(200, tree.put("later", 1).toString());

        assertThat(client.membership()).isEqualTo(VIEW);
    }

    @ParameterizedTest
    @ValueSource(strings = {"state", "incarnation", "leader", "acceptedIndex", "caughtUp", "configuration"})
    void refusesAWrongValue(String field) {
        var tree = (ObjectNode) Json.parse(Json.text(VIEW)).orElseThrow();
        answer(200, tree.put(field, "wrong").toString());

        assertThatThrownBy(client::membership).isInstanceOf(AdminException.Unreadable.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {400, 401, 404, 409, 503})
    void refusalHasStatusCodeAndMessage(int status) {
        answer(status, Json.text(new Refusal(null, new Refusal.Cause("why", "the role café exists"))));

        assertThatThrownBy(() -> client.handOver(2L)).isInstanceOfSatisfying(AdminException.Refused.class, refused -> {
            assertThat(refused.status()).isEqualTo(status);
            assertThat(refused.code()).isEqualTo("why");
            assertThat(refused.reason()).contains("the role café exists");
        });
        assertThat(requests).containsExactly("POST /admin/v1/leadership Bearer secret {\"memberId\":2}");
    }

    @Test
    void readsTheReadinessOfANodeThatIsNotReadyWithoutTheToken() {
        answer(503, "{\"status\":\"DOWN\"}");

        assertThat(client.readiness().ready()).isFalse();
        assertThat(requests).containsExactly("GET /q/health/ready null ");
    }

    @Test
    void followsNoRedirect() {
        serve(exchange -> {
            exchange.getResponseHeaders().add("Location", "/elsewhere");
            exchange.sendResponseHeaders(302, -1);
            exchange.close();
        });

        assertThatThrownBy(client::membership).isInstanceOf(AdminException.Refused.class);
        assertThat(requests).hasSize(1);
    }

    @Test
    void doesNotRepeatAChangeWhoseAnswerIsLost() {
        serve(HttpExchange::close);

        assertThatThrownBy(() -> client.handOver(null)).isInstanceOf(AdminException.Unreachable.class);
        assertThat(requests).containsExactly("POST /admin/v1/leadership Bearer secret {}");
    }

    @Test
    void readinessHasTheDataOfTheNodesOwnCheck() {
        answer(200, """
            {"status":"UP","checks":[{"name":"later","data":{"problem":"other"}},
              {"name":"node","data":{"postgres":true,"member":true,"diskSizeBytes":9,"diskFreeBytes":0}}]}""");

        Readiness readiness = client.readiness();

        assertThat(readiness)
                .returns(true, Readiness::ready)
                .returns(true, Readiness::started)
                .returns(true, Readiness::isPostgresReady)
                .returns(true, Readiness::member)
                .returns(false, Readiness::reader);
        assertThat(readiness.problem()).isNull();
        assertThat(readiness.activity()).isNull();
        assertThat(readiness.disk()).isEqualTo(new Readiness.Disk(9, 0));
    }

    @Test
    void readsTheSummaryOfBackups() {
        answer(200, """
            {"listed":true,"problem":{"code":"store_denied","message":"no"},"lastBackupAt":"1970-01-01T00:00:01Z",
             "wal":{"archivedAt":"1970-01-01T00:00:00Z","lagSeconds":2.9}}""");

        var problem = new Summary.Problem("store_denied", "no");
        assertThat(client.backupSummary())
                .isEqualTo(new Summary(
                        true, problem, Instant.ofEpochSecond(1), null, Instant.EPOCH, Duration.ofSeconds(2)));
        assertThat(requests).containsExactly("GET /admin/v1/backups/summary Bearer secret ");
    }

    @Test
    void jobKeepsTheStateAndTheFieldsOfALaterRelease() {
        ObjectNode json = Json.object()
                .put("id", "j")
                .put("state", "paused")
                .put("totalBytes", 4)
                .put("later", 1);
        answer(200, Json.text(json));

        assertThat(List.of(
                        client.startBackup(null),
                        client.startBackup("n"),
                        client.verifyBackup("b"),
                        client.backupJob("a/b")))
                .containsOnly(new Job("j", "", "paused", null, null, null, 0, 4, "", json));
        assertThat(requests)
                .containsExactly(
                        "POST /admin/v1/backups Bearer secret {}",
                        "POST /admin/v1/backups Bearer secret {\"name\":\"n\"}",
                        "POST /admin/v1/backups/verify Bearer secret {\"backupId\":\"b\"}",
                        "GET /admin/v1/backups/jobs/a%2Fb Bearer secret ");
    }

    @Test
    void reportOfBackupsToleratesUnknownAndMissingFields() {
        answer(200, """
            {"enabled":true,"listed":true,"later":{"field":1},"wal":{"lagSeconds":3,"later":1},"periods":null,
             "backups":[{"id":"a","verification":null},{"id":"b","name":"n","verification":{"ok":true,"message":"good"}}],
             "jobs":[{"id":"j","startedAt":"1970-01-01T00:00:00Z"}]}""");

        Report report = client.backups();

        assertThat(report.json().has("later")).isTrue();
        assertThat(report)
                .isEqualTo(new Report(
                        true,
                        "",
                        null,
                        new Summary(true, null, null, null, null, Duration.ofSeconds(3)),
                        List.of(),
                        List.of(
                                new Report.Backup("a", null, null, 0, 0, null),
                                new Report.Backup("b", "n", null, 0, 0, new Report.Verification(true, null))),
                        List.of(),
                        List.of(new Job("j", "", "", null, Instant.EPOCH, null, 0, 0, "", report.json())),
                        report.json()));
    }

    @Test
    void answerOfANodeWithoutBackupsIsEmpty() {
        answer(200, "{\"enabled\":false}");

        assertThat(client.backups().summary()).isEqualTo(new Summary(false, null, null, null, null, Duration.ZERO));
    }

    @Test
    void stateOfAnUpgradeToleratesUnknownAndMissingFields() {
        answer(200, "{\"phase\":\"REFUSED\",\"version\":17,\"problems\":[\"no\"],\"later\":1}");

        assertThat(client.upgradeStatus())
                .isEqualTo(
                        new UpgradeStatus(UpgradeStatus.Phase.REFUSED, 17, 0, 0, "", List.of("no"), List.of(), false));
    }

    @ParameterizedTest
    @ValueSource(strings = {"{}", "{\"phase\":null}", "{\"phase\":\"LATER\"}", "null", "[]"})
    void stateOfAnUpgradeNeedsAKnownPhase(String body) {
        answer(200, body);

        assertThatThrownBy(client::upgradeStatus).isInstanceOf(AdminException.Unreadable.class);
    }

    @Test
    void malformedTimeMakesAnAnswerUnreadable() {
        answer(200, "{\"lastBackupAt\":\"yesterday\"}");

        assertThatThrownBy(client::backupSummary)
                .isInstanceOf(AdminException.Unreadable.class)
                .hasMessageContainingAll("Instant", "yesterday");
    }

    @Test
    void timeLimitIncludesTheBody() {
        serve(exchange -> {
            exchange.sendResponseHeaders(200, 2);
            exchange.getResponseBody().write('{');
            exchange.getResponseBody().flush();
        });

        assertThatThrownBy(client.within(Duration.ofMillis(300))::membership)
                .hasCauseInstanceOf(SocketTimeoutException.class);
    }

    @Test
    void limitsTheSizeOfAnAnswer() {
        answer(200, "x".repeat((16 << 20) + 1));

        assertThatThrownBy(client::metrics).hasRootCauseMessage("the answer has more than 16777216 bytes");
    }

    private void answer(int status, String body) {
        byte[] bytes = body.getBytes(UTF_8);
        serve(exchange -> {
            exchange.sendResponseHeaders(status, bytes.length);
            exchange.getResponseBody().write(bytes);
            exchange.close();
        });
    }

    private void serve(HttpHandler handler) {
        server.createContext("/", exchange -> {
            requests.add("%s %s %s %s"
                    .formatted(
                            exchange.getRequestMethod(),
                            exchange.getRequestURI(),
                            exchange.getRequestHeaders().getFirst("Authorization"),
                            new String(exchange.getRequestBody().readAllBytes(), UTF_8)));
            handler.handle(exchange);
        });
    }
}
