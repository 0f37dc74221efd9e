package io.omnisql.node.cluster;

import static io.omnisql.testkit.TestCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.omnisql.testkit.TestCluster;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.StreamSupport;
import org.awaitility.Awaitility;

/** Changes the members of a cluster through the admin API, like the operator. */
public final class Administration {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String RECONFIGURE = "/admin/v1/reconfigure";

    private final TestCluster cluster;

    public Administration(TestCluster cluster) {
        this.cluster = cluster;
    }

    public JsonNode membership(int node) {
        try {
            String body = cluster.node(node).get("/admin/v1/membership");
            return body.isEmpty() ? JSON.createObjectNode() : JSON.readTree(body);
        } catch (JsonProcessingException e) {
            throw new AssertionError(e);
        }
    }

    public String state(int node) {
        return membership(node).path("state").asText();
    }

    public long memberId(int node) {
        return membership(node).path("memberId").asLong();
    }

    public void awaitState(int node, String state) {
        Awaitility.await("node " + node + " is " + state + "; its log is "
                        + cluster.node(node).logFile())
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(100))
                .until(() -> state.equals(state(node)));
    }

    /** Returns the number of the leader. */
    public int leader() {
        return cluster.awaitLeader();
    }

    /** Returns a voting node other than this one. */
    public int anotherThan(int node) {
        return cluster.ids().stream()
                .filter(id ->
                        id != node && cluster.node(id).isRunning() && state(id).equals("Voting"))
                .findFirst()
                .orElseThrow();
    }

    /** Adds a node as a learner with the next free id, and waits until it has caught up. */
    public void join(int node) {
        awaitState(node, "Joining");
        JsonNode known = membership(anotherThan(node));
        ObjectNode order = JSON.createObjectNode();
        order.set("clusterUid", known.path("clusterUid"));
        long memberId = nextMemberId(known);
        order.put("memberId", memberId);
        ArrayNode addresses = order.putArray("members");
        known.path("configuration").path("members").forEach(member -> addresses.add(member.path("address")));
        accepted(cluster.node(node).order("/admin/v1/join", order.toString()));
        accepted(cluster.node(node)
                .order("/admin/v1/join", order.toString())); // Repeats the request, as after a lost response.
        Awaitility.await("node " + node + " has caught up; its log is "
                        + cluster.node(node).logFile())
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(100))
                .until(() -> membership(node).path("caughtUp").asBoolean()
                        && state(node).equals("Learner"));
        assertThat(memberId(node)).isEqualTo(memberId);
    }

    private long nextMemberId(JsonNode known) {
        long next = known.path("configuration").path("nextMemberId").asLong();
        for (int id : cluster.ids()) {
            if (cluster.node(id).isRunning() && state(id).equals("Learner")) {
                next = Math.max(next, memberId(id) + 1);
            }
        }
        return next;
    }

    /** Makes exactly these nodes the members, with a request to node {@code via}. */
    public void reconfigure(int via, List<Integer> nodes) {
        String order = reconfiguration(via, nodes);
        HttpResponse<String> first = Awaitility.await("every newcomer may vote")
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(100))
                .until(
                        () -> cluster.node(via).order(RECONFIGURE, order),
                        answer -> !answer.body().contains("learner_not_ready")); // A paused node has to catch up first.
        accepted(first);
        HttpResponse<String> again = cluster.node(via).order(RECONFIGURE, order);
        assertThat(again.body()).as("a repeated order").isEqualTo(first.body());
        nodes.forEach(node -> awaitState(node, "Voting"));
    }

    /** Checks that the request is refused because a new member is not ready to vote. */
    public void assertRefused(int via, String order, String reason) {
        JsonNode before = membership(via).path("configuration");
        HttpResponse<String> answer = cluster.node(via).order(RECONFIGURE, order);
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(409);
        assertThat(answer.body()).contains("learner_not_ready").contains(reason);
        assertThat(membership(via).path("configuration")).isEqualTo(before);
    }

    /** Returns the request that makes these nodes the members. */
    public String reconfiguration(int via, List<Integer> nodes) {
        JsonNode current = membership(via).path("configuration");
        ObjectNode order = JSON.createObjectNode();
        order.set("expectedConfigurationId", current.path("id"));
        ArrayNode members = order.putArray("members");
        for (int node : nodes) {
            members.add(member(current, node));
        }
        return order.toString();
    }

    private JsonNode member(JsonNode current, int node) {
        JsonNode own = membership(node);
        return StreamSupport.stream(current.path("members").spliterator(), false)
                .filter(member -> member.path("memberId").equals(own.path("memberId")))
                .findFirst()
                .orElseGet(() -> {
                    ObjectNode fresh = JSON.createObjectNode();
                    fresh.set("memberId", own.path("memberId"));
                    fresh.set("incarnation", own.path("incarnation"));
                    fresh.set("address", own.path("address"));
                    return fresh.put("priority", 0);
                });
    }

    /** Transfers leadership to another member and returns its number. */
    public int handOver(int via) {
        int before = leader();
        accepted(cluster.node(via).order("/admin/v1/leadership", "{}"));
        return cluster.awaitLeaderOtherThan(before).id();
    }

    /** Resets the identity of a removed node. */
    public void retire(int node) {
        awaitState(node, "Retired");
        accepted(cluster.node(node).order("/admin/v1/retire", "{}"));
        awaitState(node, "Joining");
    }

    public static void accepted(HttpResponse<String> answer) {
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    }

    /** Returns the voting nodes. */
    public List<Integer> voting() {
        List<Integer> voting = new ArrayList<>(cluster.ids());
        voting.removeIf(id -> !state(id).equals("Voting"));
        return voting;
    }
}
