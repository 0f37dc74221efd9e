package io.omnisql.node.api.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.admin.DatabaseRequest;
import io.omnisql.admin.HandoverMode;
import io.omnisql.admin.JoinRequest;
import io.omnisql.admin.Member;
import io.omnisql.admin.MembershipView;
import io.omnisql.admin.ParametersRequest;
import io.omnisql.admin.Promotion;
import io.omnisql.admin.ReconfigureRequest;
import io.omnisql.admin.RoleRequest;
import io.omnisql.admin.SchemaRequest;
import io.omnisql.admin.SuperuserRequest;
import io.omnisql.node.api.http.StartingNodeProfile;
import io.omnisql.node.cluster.membership.MembershipAdmin;
import io.omnisql.node.cluster.membership.Reply;
import io.quarkus.test.common.http.TestHTTPResource;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import jakarta.inject.Inject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** HTTP, JSON, token and errors of the admin API. The requests are only recorded. */
@QuarkusTest
@TestProfile(StartingNodeProfile.class)
@Tag("long")
class AdminApiTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String ROOT = "/admin/v1/";
    private static final UUID UID = new UUID(1, 2);
    private static final ClusterMembership CONFIGURATION =
            new ClusterMembership(3, 5, List.of(new Member(4, new UUID(3, 4), "a.example:7000", 0)), 1, 1);

    @TestHTTPResource(value = "/", management = true)
    @SuppressWarnings("NullAway.Init") // Quarkus sets it.
    URI admin;

    @Inject
    @SuppressWarnings("NullAway.Init") // Quarkus sets it.
    AdminRoutes api;

    @TempDir
    Path folder;

    private final RecordedRequests requests = new RecordedRequests();
    private String[] generated = {};

    private HttpResponse<String> post(String path, String body, String... headers)
            throws IOException, InterruptedException {
        return send(
                HttpRequest.newBuilder(admin.resolve(ROOT + path)).POST(HttpRequest.BodyPublishers.ofString(body)),
                headers);
    }

    private HttpResponse<String> get(String path, String... headers) throws IOException, InterruptedException {
        return send(HttpRequest.newBuilder(admin.resolve(ROOT + path)), headers);
    }

    private HttpResponse<String> send(HttpRequest.Builder request, String... own)
            throws IOException, InterruptedException {
        String[] headers = own.length == 0 ? generated : own;
        try (var client = HttpClient.newHttpClient()) {
            HttpRequest sent = headers.length == 0
                    ? request.build()
                    : request.headers(headers).build();
            return client.send(sent, HttpResponse.BodyHandlers.ofString());
        }
    }

    /** Opens the API with a generated token, which requests without explicit headers use. */
    private void open() throws IOException {
        api.open(requests, requests, requests, Optional.empty(), folder);
        generated = Files.readString(folder.resolve("admin-header")).strip().split(": ", 2);
    }

    @Test
    void returnsTheMembershipOfTheNode() throws IOException, InterruptedException {
        open();

        JsonNode view = JSON.readTree(get("membership").body());

        assertThat(view).isEqualTo(JSON.readTree("""
                {"clusterUid":null,"memberId":null,"incarnation":"00000000-0000-0003-0000-000000000004","state":"Joining",
                 "address":"a.example:7000","configuration":null,"leader":null,"acceptedIndex":1,"decidedIndex":2,
                 "appliedIndex":3,"trimmedIndex":4,"caughtUp":false,"lagEntries":5,"draining":false,"bootstrapped":false,
                 "configurationConfirmed":false,"version":"0"}"""));
    }

    @Test
    void requestsArriveUnchanged() throws IOException, InterruptedException {
        open();

        post("join", "{\"clusterUid\":\"" + UID + "\",\"memberId\":4,\"members\":[\"a.example:7000\"]}");
        assertThat(requests.last).isEqualTo(new JoinRequest(UID, 4, List.of("a.example:7000")));
        post(
                "reconfigure",
                "{\"expectedConfigurationId\":2,\"members\":[{\"memberId\":4,\"incarnation\":\"" + new UUID(3, 4)
                        + "\",\"address\":\"a.example:7000\"}],\"prepareQuorum\":1}");
        assertThat(requests.last).isEqualTo(new ReconfigureRequest(2, CONFIGURATION.members(), 1, null));
        post("leadership", "{\"memberId\":2}");
        assertThat(requests.last).isEqualTo("transfer 2");
        post("leadership", "{\"memberId\":2,\"immediate\":true}");
        assertThat(requests.last).isEqualTo("transfer 2 at once");
        post("leadership", "");
        assertThat(requests.last).isEqualTo("transfer null");
        post("priorities", "{\"memberId\":2,\"priority\":-5}");
        assertThat(requests.last).isEqualTo("priority 2 -5");
        post("recover-from-quorum-loss", "{\"clusterUid\":\"" + UID + "\"}");
        assertThat(requests.last).isEqualTo("recover " + UID);
        post("roles", "{\"name\":\"shop\",\"login\":true,\"connectionLimit\":5,\"memberOf\":[\"readers\"]}");
        assertThat(requests.last)
                .isEqualTo(new RoleRequest("shop", null, null, true, null, null, 5, List.of("readers")));
        post("drain", "{\"drain\":true}");
        assertThat(requests.last).isEqualTo("drain true");
        for (String order : List.of("snapshot", "trim", "retire")) {
            assertThat(post(order, "").statusCode()).isEqualTo(200);
            assertThat(requests.last).isEqualTo(order);
        }
    }

    @Test
    void missingFieldsAreNamedInTheError() throws IOException, InterruptedException {
        open();

        for (String order : List.of("reconfigure members", "join clusterUid", "drain drain", "roles name")) {
            String[] parts = order.split(" ", 2);
            HttpResponse<String> refused = post(parts[0], "{}");
            assertThat(refused.statusCode()).as(order).isEqualTo(400);
            assertThat(JSON.readTree(refused.body()).at("/error/message").asString())
                    .isEqualTo("missing or wrong: " + parts[1]);
        }
    }

    @Test
    void malformedBodiesAreRefusedWithLineAndColumn() throws IOException, InterruptedException {
        open();

        for (String path : List.of(
                "join",
                "reconfigure",
                "leadership",
                "priorities",
                "drain",
                "recover-from-quorum-loss",
                "roles",
                "schemas")) {
            assertThat(badRequest(path, "{\n]")).isEqualTo("the body is not valid JSON, at line 2, column 1");
            assertThat(badRequest(path, "[]")).isEqualTo("the body must be one JSON object, at line 1, column 1");
        }
        assertThat(badRequest("drain", "{\"drain\":[]}"))
                .isEqualTo("\"drain\" has a wrong type or value, at line 1, column 10");
    }

    private String badRequest(String path, String body) throws IOException, InterruptedException {
        HttpResponse<String> refused = post(path, body);
        assertThat(refused.statusCode()).as(path).isEqualTo(400);
        return JSON.readTree(refused.body()).at("/error/message").asString();
    }

    @Test
    void repliesAndErrorsHaveTheDocumentedFormat() throws IOException, InterruptedException {
        open();

        requests.reply = Reply.conflict("other_configuration", "configuration 3 is in force", CONFIGURATION);
        HttpResponse<String> conflict = post("trim", "");
        assertThat(conflict.statusCode()).isEqualTo(409);
        assertThat(JSON.readTree(conflict.body())).isEqualTo(JSON.readTree("""
                {"error":{"code":"other_configuration","message":"configuration 3 is in force"},
                 "configuration":{"id":3,"nextMemberId":5,"prepareQuorum":1,"acceptQuorum":1,"members":[
                  {"memberId":4,"incarnation":"00000000-0000-0003-0000-000000000004","address":"a.example:7000","priority":0}]}}"""));
        requests.reply = Reply.unavailable("no_leader", "none");
        assertThat(post("leadership", "{}").statusCode()).isEqualTo(503);
        requests.reply = Reply.badRequest("never");
        assertThat(post("leadership", "{}").statusCode()).isEqualTo(400);
        for (String malformed : List.of(
                "{", "[]", "{\"memberId\":\"x\"}", "{\"unknown\":1}", "{\"clusterUid\":\"x\",\"memberId\":1}", "{}")) {
            assertThat(post("join", malformed).statusCode()).as(malformed).isEqualTo(400);
        }
        assertThat(post("priorities", "{\"memberId\":2}").statusCode()).isEqualTo(400);
        assertThat(post("recover-from-quorum-loss", "{}").statusCode()).isEqualTo(400);
        assertThat(post("drain", "{}").statusCode()).isEqualTo(400);
        assertThat(post("drain", "{\"drainn\":true}").body()).contains("\"message\":\"unknown: drainn\"");
        assertThat(get("nothing").statusCode()).isEqualTo(404);
    }

    @Test
    void requiresTheCurrentToken() throws IOException, InterruptedException {
        Path token = folder.resolve("token");
        Files.writeString(token, "first\n");
        api.open(requests, requests, requests, Optional.of(token), folder);

        assertThat(get("membership").statusCode()).isEqualTo(401);
        assertThat(get("membership", "Authorization", "Bearer firs").statusCode())
                .isEqualTo(401);
        assertThat(get("membership", "Authorization", "Bearer first").statusCode())
                .isEqualTo(200);
        Files.writeString(token, "second");
        assertThat(get("membership", "Authorization", "Bearer first").statusCode())
                .isEqualTo(401);
        assertThat(get("membership", "Authorization", "Bearer second").statusCode())
                .isEqualTo(200);
        Files.delete(token);
        assertThat(get("membership", "Authorization", "Bearer second").statusCode())
                .isEqualTo(401);
    }

    @Test
    void tokenFileMayHaveAByteOrderMarkButNoOtherEncoding() throws IOException, InterruptedException {
        Path token = folder.resolve("token");
        api.open(requests, requests, requests, Optional.of(token), folder);

        Files.writeString(token, "\uFEFFAuthorization: Bearer first \r\n");
        assertThat(get("membership", "Authorization", "Bearer first").statusCode())
                .isEqualTo(200);
        Files.writeString(token, "first", StandardCharsets.UTF_16);
        assertThat(get("membership", "Authorization", "Bearer first").body()).contains("its log has the cause");
        Files.writeString(token, "\uFEFF\r\n");
        assertThat(get("membership", "Authorization", "Bearer x").statusCode()).isEqualTo(401);
    }

    @Test
    void requiresAGeneratedTokenByDefault() throws IOException, InterruptedException {
        open();
        Path file = folder.resolve("admin-header");

        assertThat(Files.getPosixFilePermissions(file))
                .containsExactlyInAnyOrder(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE);
        assertThat(get("membership", "Accept", "*/*").statusCode()).isEqualTo(401);
        assertThat(post("retire", "", "Origin", "http://evil.example").statusCode())
                .isEqualTo(401);
        assertThat(get("membership").statusCode()).isEqualTo(200);

        String before = Files.readString(file);
        open();
        assertThat(file).as("after a restart").hasContent(before);
    }

    /** Records the requests. */
    private static final class RecordedRequests implements MembershipAdmin, CatalogAdmin, LogAdmin {
        private volatile Object last = "none";
        private volatile Reply reply = new Reply.Done(Map.of());

        private Reply record(Object order) {
            last = order;
            return reply;
        }

        @Override
        public MembershipView view() {
            return new MembershipView(
                    null,
                    null,
                    new UUID(3, 4),
                    MembershipView.State.Joining,
                    "a.example:7000",
                    null,
                    null,
                    1,
                    2,
                    3,
                    4,
                    false,
                    5,
                    false,
                    false,
                    false,
                    "0");
        }

        @Override
        public Reply join(JoinRequest order) {
            return record(order);
        }

        @Override
        public Reply reconfigure(ReconfigureRequest order) {
            return record(order);
        }

        @Override
        public Reply handOver(@Nullable Long memberId, HandoverMode mode) {
            return record("transfer " + memberId + ((mode == HandoverMode.IMMEDIATE) ? " at once" : ""));
        }

        @Override
        public Reply prioritise(long memberId, int priority) {
            return record("priority " + memberId + " " + priority);
        }

        @Override
        public Reply takeSnapshot() {
            return record("snapshot");
        }

        @Override
        public Reply trim() {
            return record("trim");
        }

        @Override
        public Reply drain(boolean drain) {
            return record("drain " + drain);
        }

        @Override
        public Reply promote(Promotion wanted) {
            return record("promote " + wanted);
        }

        @Override
        public Reply retire() {
            return record("retire");
        }

        @Override
        public Reply changeRole(RoleRequest wanted) {
            return record(wanted);
        }

        @Override
        public Reply changeDatabase(DatabaseRequest wanted) {
            return record(wanted);
        }

        @Override
        public Reply changeSuperuser(SuperuserRequest wanted) {
            return record(wanted);
        }

        @Override
        public Reply checkParameters(ParametersRequest wanted) {
            return record(wanted);
        }

        @Override
        public Reply changeSchema(SchemaRequest wanted) {
            return record(wanted);
        }

        @Override
        public Reply recoverFromQuorumLoss(UUID typedUid) {
            return record("recover " + typedUid);
        }
    }
}
