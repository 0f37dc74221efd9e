package io.omnisql.node.cluster;

import static io.omnisql.testkit.TestCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.admin.JoinRequest;
import io.omnisql.admin.Member;
import io.omnisql.admin.MembershipView;
import io.omnisql.admin.ReconfigureRequest;
import io.omnisql.admin.client.AdminClient;
import io.omnisql.admin.client.AdminException;
import io.omnisql.admin.client.Json;
import io.omnisql.admin.client.UrlTransport;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.net.URI;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.awaitility.Awaitility;

/** Changes the members of a cluster through the admin API, like the operator. */
public final class Administration {
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(8);
    private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(40);
    private static final String RECONFIGURE = "/admin/v1/reconfigure";

    private final TestCluster cluster;

    public Administration(TestCluster cluster) {
        this.cluster = cluster;
    }

    private AdminClient admin(int node) {
        TestNode asked = cluster.node(node);
        URI address = URI.create("http://127.0.0.1:" + asked.adminPort());
        return new AdminClient(
                        new UrlTransport(null),
                        address,
                        () -> asked.adminToken().replace("Bearer ", ""))
                .within(CHANGE_TIMEOUT);
    }

    /** Fails if the node does not answer. */
    public MembershipView membership(int node) {
        return admin(node).membership();
    }

    /** Empty while the node does not answer. */
    public Optional<MembershipView> observe(int node) {
        try {
            return cluster.node(node).isPaused()
                    ? Optional.empty()
                    : Optional.of(admin(node).within(READ_TIMEOUT).membership());
        } catch (AdminException.Unreachable | AdminException.Refused startsOrStops) {
            return Optional.empty();
        }
    }

    /** An empty text while the node does not answer. */
    public String state(int node) {
        return observe(node).map(view -> view.state().name()).orElse("");
    }

    /** Zero while the node has none or does not answer. */
    public long memberId(int node) {
        return observe(node).map(MembershipView::memberId).orElse(0L);
    }

    public UUID clusterUid(int node) {
        return Objects.requireNonNull(membership(node).clusterUid());
    }

    public ClusterMembership configuration(int node) {
        return Objects.requireNonNull(membership(node).configuration());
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
        int member = anotherThan(node);
        ClusterMembership known = configuration(member);
        long memberId = nextMemberId(known);
        var request = new JoinRequest(
                clusterUid(member),
                memberId,
                known.members().stream().map(Member::address).toList());
        admin(node).join(request);
        admin(node).join(request); // Repeats the request, as after a lost response.
        Awaitility.await("node " + node + " has caught up; its log is "
                        + cluster.node(node).logFile())
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(100))
                .until(() -> observe(node).filter(MembershipView::caughtUp).isPresent()
                        && state(node).equals("Learner"));
        assertThat(memberId(node)).isEqualTo(memberId);
    }

    private long nextMemberId(ClusterMembership known) {
        long next = known.nextMemberId();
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
        ClusterMembership before = configuration(via);
        HttpResponse<String> answer = cluster.node(via).order(RECONFIGURE, order);
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(409);
        assertThat(answer.body()).contains("learner_not_ready").contains(reason);
        assertThat(configuration(via)).isEqualTo(before);
    }

    /** Returns the request that makes these nodes the members. */
    public String reconfiguration(int via, List<Integer> nodes) {
        ClusterMembership current = configuration(via);
        List<Member> members = nodes.stream().map(node -> member(current, node)).toList();
        return Json.compactText(ReconfigureRequest.withMajorities(current.id(), members));
    }

    private Member member(ClusterMembership current, int node) {
        MembershipView own = membership(node);
        long memberId = Objects.requireNonNull(own.memberId());
        return current.member(memberId).orElseGet(() -> new Member(memberId, own.incarnation(), own.address(), 0));
    }

    /** Transfers leadership to another member and returns its number. */
    public int handOver(int via) {
        int before = leader();
        admin(via).handOver(null);
        return cluster.awaitLeaderOtherThan(before).id();
    }

    /** Resets the identity of a removed node. */
    public void retire(int node) {
        awaitState(node, "Retired");
        admin(node).retire();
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
