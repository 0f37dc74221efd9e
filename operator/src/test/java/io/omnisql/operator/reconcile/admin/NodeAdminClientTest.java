package io.omnisql.operator.reconcile.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.omnisql.admin.Refusal;
import io.omnisql.admin.SchemaRequest;
import io.omnisql.admin.client.Json;
import io.omnisql.admin.client.Transport.Response;
import io.omnisql.operator.plan.model.Configuration;
import io.omnisql.operator.plan.model.Member;
import io.omnisql.operator.reconcile.admin.NodeAdminClient.Access;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the operator makes of a node's answers. */
class NodeAdminClientTest {
    private static final Access NODE = new Access("127.0.0.1", "secret", null);
    private static final String UID = "00000000-0000-0003-0000-000000000004";
    private static final Member MEMBER = new Member(4, UID, "db-0.db-peers:7000", 0);
    private static final String MEMBERSHIP = """
        {"clusterUid":null,"memberId":4,"incarnation":"%1$s","state":"Voting","address":"db-0.db-peers:7000","version":"0.3.0",
         "configuration":{"id":3,"nextMemberId":5,"members":[{"memberId":4,"incarnation":"%1$s","address":"db-0.db-peers:7000"}]}}""".formatted(UID);

    private final HttpServer server;
    private final NodeAdminClient admin;
    private volatile Response answer = new Response(200, MEMBERSHIP);
    private volatile String received = "";

    NodeAdminClientTest() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral(NODE.address()), 0), 0);
        server.createContext("/", exchange -> {
            received = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            exchange.sendResponseHeaders(answer.status(), 0);
            exchange.getResponseBody().write(answer.body().getBytes(UTF_8));
            exchange.close();
        });
        server.start();
        admin = new NodeAdminClient(
                server.getAddress().getPort(), server.getAddress().getPort());
    }

    /** The first request of a JVM is slow, so it is one with a long time limit. */
    @BeforeEach
    void connect() throws NodeRefusal {
        admin.drain(NODE, false);
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void observesAndChangesTheMembers() throws NodeRefusal {
        admin.reconfigure(NODE, 2, List.of(MEMBER));

        assertThat(received)
                .isEqualTo("{\"expectedConfigurationId\":2,\"members\":" + Json.compactText(List.of(MEMBER)) + "}");
        assertThat(admin.observe(NODE).join().orElseThrow().configuration())
                .isEqualTo(new Configuration(3, 5, List.of(MEMBER)));
    }

    @Test
    void unusableAnswerCountsAsNone() {
        for (String body :
                List.of("{}", "<html>", MEMBERSHIP.replace("Voting", "Reading"), MEMBERSHIP + " ".repeat(64 << 10))) {
            answer = new Response(200, body);
            assertThat(admin.observe(NODE).join()).isEmpty();
        }
    }

    @Test
    void refusedObjectHasItsReasonInOneLine() throws NodeRefusal {
        assertThat(schema("a")).isEmpty();
        assertThat(schema("")).contains("missing or wrong: name: a name has 1 to 63 bytes and no control characters");
        refuse(409, "schema_refused");
        assertThat(schema("a")).contains("two lines");
        answer = new Response(404, "<html>");
        assertThat(schema("a")).contains(NodeAdminClient.UNKNOWN_REQUEST);
        refuse(503, "no_leader");
        assertThatThrownBy(() -> schema("a")).hasMessageStartingWith("127.0.0.1 refused schemas: 503 ");
    }

    @Test
    void conflictsAreRecognized() throws NodeRefusal {
        refuse(409, "unknown_job");
        assertThat(admin.backup(NODE, "job-1")).isEmpty();
        refuse(409, "quorum_answers");
        assertThatThrownBy(() -> admin.recoverFromQuorumLoss(NODE, UID))
                .isInstanceOfSatisfying(
                        NodeRefusal.class,
                        refusal -> assertThat(refusal.isConflict()).isTrue());
    }

    private Optional<String> schema(String name) throws NodeRefusal {
        return admin.change(NODE, "schemas", () -> new SchemaRequest(name, true, null, null));
    }

    private void refuse(int status, String code) {
        answer = new Response(status, Json.text(new Refusal(null, new Refusal.Cause(code, "two\nlines"))));
    }
}
