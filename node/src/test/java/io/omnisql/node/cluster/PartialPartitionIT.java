package io.omnisql.node.cluster;

import static io.omnisql.testkit.TestCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The three partial partitions of the OmniPaxos paper with real processes. Writes must continue, no acknowledged write
 * may be lost, and all databases must be equal after the partition.
 */
@Tag("long")
@Tag("full")
class PartialPartitionIT {
    /** Five election timeouts. */
    private static final Duration STABLE = Duration.ofMillis(7_500);

    @TempDir
    Path folder;

    @Test
    void writesContinueInPartialPartitions() throws IOException, SQLException {
        try (var cluster = TestCluster.start(folder, 5);
                var load = new CheckedLoad(cluster)) {
            load.awaitProgress("at first");
            chained(cluster, load);
            cluster.recover();
            quorumLoss(cluster, load);
            cluster.recover();
            constrainedElection(cluster, load);
            cluster.recover();
            load.stopAndCheck();
        }
    }

    /**
     * All nodes, including the leader, are connected only to the hub. The hub must notice that the leader has no
     * quorum.
     */
    private static void quorumLoss(TestCluster cluster, CheckedLoad load) {
        int leader = cluster.awaitLeader();
        int hub = leader % 5 + 1;

        cutAllBut(cluster, hub, cluster.ids());
        awaitLead(cluster, hub);
        load.awaitProgress("with the hub as leader");

        assertThat(cluster.node(hub).status("role")).isEqualTo("leader");
    }

    /** The leader is isolated, and the only node with a quorum lacks acknowledged entries. */
    private static void constrainedElection(TestCluster cluster, CheckedLoad load) {
        int leader = cluster.awaitLeader();
        int hub = leader % 5 + 1;
        List<Integer> rest = new ArrayList<>(cluster.ids());
        rest.remove(Integer.valueOf(leader));
        List<Integer> others = new ArrayList<>(rest);
        others.remove(Integer.valueOf(hub));
        load.connectTo(others);
        cluster.cut(leader, hub);
        long known = decided(cluster, hub);
        Awaitility.await("the hub lacks entries that others have")
                .atMost(TIMEOUT)
                .until(() -> decided(cluster, others.getFirst()) > known + 200);
        assertThat(decided(cluster, hub)).as("the hub's log is stale").isLessThan(known + 200);
        assertThat(cluster.node(leader).status("role"))
                .as("it stayed the leader")
                .isEqualTo("leader");

        cluster.isolate(leader);
        cutAllBut(cluster, hub, rest);
        awaitLead(cluster, hub);
        load.connectTo(rest);
        load.awaitProgress("after a constrained election");
    }

    /** One follower has lost its link to the leader. */
    private static void chained(TestCluster cluster, CheckedLoad load) {
        int leader = cluster.awaitLeader();
        int end = leader % 5 + 1;
        String ballot = ballot(cluster, leader);

        cluster.cut(leader, end);

        Awaitility.await("the leader stays")
                .during(STABLE)
                .atMost(STABLE.multipliedBy(2))
                .until(() -> ballot.equals(ballot(cluster, leader)));
        load.awaitProgress("in a chain");
    }

    /** Returns the ballot number and the leader that a node follows. */
    private static String ballot(TestCluster cluster, int node) {
        return cluster.node(node).status("number") + " of " + cluster.node(node).status("leader");
    }

    /** Cuts all links between these nodes except those of the hub. */
    private static void cutAllBut(TestCluster cluster, int hub, List<Integer> nodes) {
        for (int a : nodes) {
            for (int b : nodes) {
                if (a < b && a != hub && b != hub) {
                    cluster.cut(a, b);
                }
            }
        }
    }

    private static void awaitLead(TestCluster cluster, int node) {
        Awaitility.await("node " + node + " leads; its log is "
                        + cluster.node(node).logFile())
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(50))
                .until(() -> "leader".equals(cluster.node(node).status("role")));
    }

    private static long decided(TestCluster cluster, int node) {
        return cluster.node(node).statusNumber("decidedIndex");
    }
}
