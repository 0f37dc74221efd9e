package io.omnisql.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.omnisql.testkit.Program;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Adds, removes, replaces and restarts members through the admin API while clients write. No acknowledged write may be
 * lost or repeated, and all databases must be equal in the end.
 */
@Tag("long")
@Tag("full")
class MembershipIT {
    private static final Duration NOTIFICATION_MAX = Duration.ofSeconds(20); // Shorter than the timeout of a write.

    @TempDir
    Path folder;

    @Test
    void membersChangeUnderLoad() throws IOException, SQLException {
        try (var cluster = TestCluster.start(folder, 3);
                var load = new CheckedLoad(cluster)) {
            var administration = new Administration(cluster);

            growsFromThreeToFiveAndBack(cluster, administration, load);
            anEmptiedNodeIsReplaced(cluster, administration, load);
            replaceTheLeader(cluster, administration, load);
            transferLeadership(administration, load);
            everyNodeIsRestartedInTurn(cluster, administration, load);

            load.stopAndCheck();
        }
    }

    private static void growsFromThreeToFiveAndBack(
            TestCluster cluster, Administration administration, CheckedLoad load) throws IOException, SQLException {
        cluster.addNode(4);
        cluster.addNode(5);
        administration.join(4);
        administration.join(5);
        String order = administration.reconfiguration(2, List.of(1, 2, 3, 5));
        cluster.node(5).pause();
        administration.assertRefused(2, order, "does not answer");
        cluster.node(5).resume();
        String token = appliedIndex(cluster, 1);
        try (Connection open = cluster.leader().connect("leader")) {
            TestCluster.execute(open, "BEGIN", "CREATE TABLE across_the_change ()");
            administration.reconfigure(2, List.of(1, 2, 3, 4, 5));
            TestCluster.execute(open, "COMMIT"); // A leader that stays keeps its sessions.
        }
        load.awaitProgress("three become five");
        assertThat(administration.voting()).containsExactly(1, 2, 3, 4, 5);
        load.connectTo(List.of(1, 2, 3, 4, 5));
        awaitToken(cluster, 4, token);

        load.connectTo(List.of(1, 2, 3));
        try (Connection leaving = cluster.connect(5, "leader")) {
            administration.reconfigure(4, List.of(1, 2, 3));
            load.awaitProgress("five become three");
            administration.awaitState(5, "Retired");
            // Clients of a removed node get an error immediately instead of a timeout.
            assertTimeoutPreemptively(
                    NOTIFICATION_MAX,
                    () -> assertThatThrownBy(() -> create(leaving, "late")).isInstanceOf(SQLException.class));
        }
        assertThat(cluster.node(5).get("/q/health/ready")).contains("\"DOWN\"");
        removedNodeRefusesClientsAfterARestart(cluster, administration);
        cluster.removeNode(5);
    }

    private static String appliedIndex(TestCluster cluster, int node) throws SQLException {
        try (Connection connection = cluster.connect(node, "local")) {
            return TestCluster.query(connection, "SHOW omnisql.applied_index").getFirst();
        }
    }

    /** A token remains valid across configurations, because there is one log. */
    private static void awaitToken(TestCluster cluster, int node, String token) throws SQLException {
        try (Connection connection = cluster.connect(node, "local");
                Statement statement = connection.createStatement()) {
            statement.execute("SET omnisql.not_before = '" + token + "'");
            assertThat(TestCluster.query(connection, "SELECT count(*) > 0 FROM transfer"))
                    .containsExactly("t");
            assertThat(Long.parseLong(appliedIndex(cluster, node))).isGreaterThanOrEqualTo(Long.parseLong(token));
        }
    }

    private static void removedNodeRefusesClientsAfterARestart(TestCluster cluster, Administration administration) {
        cluster.node(5).kill();
        cluster.node(5).start();
        administration.awaitState(5, "Retired");
        Awaitility.await("the removed node refuses clients, and says why")
                .atMost(Duration.ofSeconds(60))
                .ignoreExceptionsInstanceOf(AssertionError.class)
                .untilAsserted(() -> assertThatThrownBy(() -> cluster.connect(5, "leader"))
                        .hasMessageContaining("this node was removed from the cluster"));
        Awaitility.await("over HTTP, too")
                .atMost(Duration.ofSeconds(20))
                .until(() -> cluster.node(5)
                        .sql("{\"sql\": \"DELETE FROM transfer\"}")
                        .body()
                        .contains("this node was removed from the cluster"));
    }

    private static void create(Connection connection, String table) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE " + table + " ()");
        }
    }

    private static void anEmptiedNodeIsReplaced(TestCluster cluster, Administration administration, CheckedLoad load)
            throws IOException {
        int emptied = administration.anotherThan(administration.leader());
        long memberId = administration.memberId(emptied);
        List<Integer> others = new ArrayList<>(List.of(1, 2, 3));
        others.remove(Integer.valueOf(emptied));
        load.connectTo(others);
        cluster.node(emptied).kill();
        cluster.node(emptied).emptyFolder();
        cluster.node(emptied).start();

        administration.join(emptied);
        assertThat(administration.memberId(emptied)).isGreaterThan(memberId);
        administration.reconfigure(others.getFirst(), List.of(1, 2, 3));

        load.awaitProgress("an emptied node is replaced");
        load.connectTo(List.of(1, 2, 3));
    }

    /** Replaces the leader by node 4, a former member that needs a new identity first. */
    private static void replaceTheLeader(TestCluster cluster, Administration administration, CheckedLoad load)
            throws IOException {
        administration.retire(4);
        administration.join(4);
        int leader = administration.leader();
        List<Integer> next = new ArrayList<>(List.of(1, 2, 3, 4));
        next.remove(Integer.valueOf(leader));
        load.connectTo(next);
        administration.reconfigure(next.getFirst(), next);
        load.awaitProgress("the leader is removed");
        administration.awaitState(leader, "Retired");
        cluster.removeNode(leader);
        assertThat(administration.leader()).isIn(next);
    }

    private static void transferLeadership(Administration administration, CheckedLoad load) {
        int follower = administration.anotherThan(administration.leader());
        administration.handOver(follower);
        load.awaitProgress("leadership is transferred");
    }

    private static void everyNodeIsRestartedInTurn(TestCluster cluster, Administration administration, CheckedLoad load)
            throws SQLException {
        for (int node : administration.voting()) {
            boolean leads = administration.leader() == node;
            cluster.node(node).stop();
            cluster.node(node).start();
            cluster.awaitReady();
            load.awaitProgress("node " + node + (leads ? ", the leader," : "") + " is restarted");
        }
    }

    @Test
    void clusterGrowsFromOneToThreeAndShrinksAgain() throws IOException, SQLException {
        try (var cluster = TestCluster.start(folder, 1);
                var load = new CheckedLoad(cluster)) {
            var administration = new Administration(cluster);
            cluster.addNode(2);
            cluster.addNode(3);
            administration.join(2);
            administration.join(3);

            administration.reconfigure(1, List.of(1, 2, 3));
            load.awaitProgress("one becomes three");
            load.connectTo(List.of(3));
            administration.reconfigure(1, List.of(3));
            load.awaitProgress("three become one, a different node");

            administration.awaitState(1, "Retired");
            cluster.removeNode(1);
            cluster.removeNode(2);
            load.stopAndCheck();
        }
    }

    @Test
    void survivorFormsANewClusterByCommandLine() throws IOException, SQLException {
        try (var cluster = TestCluster.start(folder, 3)) {
            var administration = new Administration(cluster);
            List<String> rows;
            try (var load = new CheckedLoad(cluster)) {
                load.awaitProgress("at first");
                load.stopAndCheck();
            }
            try (Connection connection = cluster.connect(3, "linearizable")) {
                rows = TestCluster.query(connection, "SELECT number FROM transfer ORDER BY 1");
            }
            String uid = administration.clusterUid(3).toString();
            int survivor = stopLeaderBetweenHandoverAndRejoin(cluster);
            for (TestNode lost : cluster.running()) {
                cluster.removeNode(lost.id());
            }

            assertThat(cluster.node(survivor)
                            .run("recover-from-quorum-loss", "00000000-0000-0000-0000-000000000000")
                            .exitCode())
                    .isEqualTo(78);
            Program.Result recovered = cluster.node(survivor).run("recover-from-quorum-loss", uid);
            assertThat(recovered.exitCode()).as(recovered.output()).isZero();
            cluster.node(survivor).start();
            cluster.awaitReady();

            assertThat(administration.clusterUid(survivor).toString()).isNotEqualTo(uid);
            try (Connection connection = cluster.connect(survivor, "linearizable")) {
                assertThat(TestCluster.query(connection, "SELECT number FROM transfer ORDER BY 1"))
                        .isEqualTo(rows);
            }
            cluster.addNode(4);
            administration.join(4);
            administration.reconfigure(survivor, List.of(survivor, 4));
            cluster.assertEqualDumps();
        }
    }

    /** Its data are still a primary's, and its log ends on the timeline of its successor. Returns its id. */
    private static int stopLeaderBetweenHandoverAndRejoin(TestCluster cluster) throws IOException, SQLException {
        TestNode former = cluster.leader();
        Path obstacle = Files.createDirectory(
                former.folder().resolve("postgresql/copy.json.tmp")); // It cannot record a rejoin.
        TestNode successor = cluster.node(new Administration(cluster).handOver(former.id()));
        cluster.execute("CREATE TABLE after_handover ()");
        long decided = successor.statusNumber("decidedIndex");
        Awaitility.await().atMost(TestCluster.TIMEOUT).until(() -> former.statusNumber("decidedIndex") >= decided);
        former.stop();
        Files.delete(obstacle);
        return former.id();
    }

    @Test
    void survivorFormsANewClusterByAdminApi() throws IOException, SQLException {
        try (var cluster = TestCluster.start(folder, 3)) {
            var administration = new Administration(cluster);
            try (var load = new CheckedLoad(cluster)) {
                load.awaitProgress("at first");
                load.stopAndCheck();
            }
            List<String> rows;
            try (Connection connection = cluster.connect(3, "linearizable")) {
                rows = TestCluster.query(connection, "SELECT number FROM transfer ORDER BY 1");
            }
            String uid = administration.clusterUid(3).toString();
            assertThat(recover(cluster, uid).body()).contains("quorum_answers");
            cluster.removeNode(1);
            cluster.removeNode(2);
            HttpResponse<String> wrong = recover(cluster, "00000000-0000-0000-0000-000000000000");
            assertThat(wrong.statusCode()).isEqualTo(409);
            assertThat(wrong.body()).contains("other_cluster");

            Administration.accepted(recover(cluster, uid));
            cluster.awaitReady();

            assertThat(administration.clusterUid(3).toString()).isNotEqualTo(uid);
            assertThat(recover(cluster, uid).body()).contains("other_cluster");
            try (Connection connection = cluster.connect(3, "linearizable")) {
                assertThat(TestCluster.query(connection, "SELECT number FROM transfer ORDER BY 1"))
                        .isEqualTo(rows);
                create(connection, "afterwards");
            }
            cluster.node(3).kill();
            cluster.node(3).start();
            cluster.awaitReady();
            assertThat(administration.state(3)).isEqualTo("Voting");
        }
    }

    private static HttpResponse<String> recover(TestCluster cluster, String uid) {
        return cluster.node(3).order("/admin/v1/recover-from-quorum-loss", "{\"clusterUid\":\"" + uid + "\"}");
    }
}
