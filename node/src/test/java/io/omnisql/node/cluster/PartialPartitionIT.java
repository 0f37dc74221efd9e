package io.omnisql.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The three partial partitions of the OmniPaxos paper with real processes. Writes must continue within four election
 * timeouts, no acknowledged write may be lost, and all databases must be equal after the partition.
 */
@Tag("long")
class PartialPartitionIT {
    /** Longer than the default, so that pauses of a busy machine do not cause elections. */
    private static final Duration TICK = Duration.ofMillis(80);

    private static final int TIMEOUT_TICKS = 10;
    private static final Duration ELECTION_TIMEOUT = TICK.multipliedBy(TIMEOUT_TICKS);
    private static final int TIMEOUTS_MAX = 4;

    /** Additional time for machines with fewer cores than nodes, because the processes have to wait for a core. */
    private static final Duration BUSY_MACHINE = Duration.ofMillis(1_500);

    private static final Duration TIMEOUT = Duration.ofSeconds(40);
    private static final Map<String, String> TIMING = Map.of(
            "OMNISQL_TIMING_TICK",
            TICK.toMillis() + "ms",
            "OMNISQL_TIMING_ELECTION_TIMEOUT_TICKS",
            Integer.toString(TIMEOUT_TICKS));

    @TempDir
    Path folder;

    @Test
    void onlyNodeWithAQuorumTakesOver() throws IOException, SQLException {
        try (var cluster = TestCluster.start(folder, 5, TIMING);
                var load = new CheckedLoad(cluster, List.of(1, 2, 3, 4, 5))) {
            awaitWrites(load, 200);
            quorumLoss(cluster, load);
            reconnectAll(cluster, load);
            constrainedElection(cluster, load);
            cluster.heal();
            cluster.awaitReady();
            load.stopAndCheck(List.of(1, 2, 3, 4, 5));
        }
    }

    /**
     * All nodes, including the leader, are connected only to the hub. The hub must notice that the leader has no
     * quorum.
     */
    private static void quorumLoss(TestCluster cluster, CheckedLoad load) {
        int leader = cluster.awaitLeader();
        int hub = leader % 5 + 1;

        load.begin();
        cutAllBut(cluster, hub, cluster.ids());
        awaitLead(cluster, hub);
        awaitWrites(load, load.writes() + 100);

        report("quorum-loss, 5 nodes", load.end("quorum-loss"), TIMEOUTS_MAX);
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
                .until(() -> decided(cluster, others.getFirst()) > known + 500);
        assertThat(decided(cluster, hub)).as("the hub's log is stale").isLessThan(known + 500);
        assertThat(cluster.node(leader).status("role"))
                .as("it stayed the leader")
                .isEqualTo("leader");

        load.begin();
        cluster.isolate(leader);
        cutAllBut(cluster, hub, rest);
        awaitLead(cluster, hub);
        load.connectTo(rest);
        awaitWrites(load, load.writes() + 100);

        report("constrained election, 5 nodes", load.end("constrained election"), TIMEOUTS_MAX);
    }

    @Test
    void chainedPartitionKeepsTheLeader() throws IOException, SQLException {
        try (var cluster = TestCluster.start(folder, 3, TIMING);
                var load = new CheckedLoad(cluster, List.of(1, 2, 3))) {
            awaitWrites(load, 200);
            int leader = cluster.awaitLeader();
            int middle = leader % 3 + 1;
            int end = middle % 3 + 1;
            load.connectTo(List.of(
                    leader, middle)); // The last node is not connected to the leader, so that its writes would fail.
            String ballot = ballot(cluster, leader);

            load.begin();
            cluster.cut(leader, end);
            Awaitility.await("ten election timeouts without another leader")
                    .during(ELECTION_TIMEOUT.multipliedBy(10))
                    .atMost(ELECTION_TIMEOUT.multipliedBy(40))
                    .until(() -> ballot.equals(ballot(cluster, leader)));

            report("chained, 3 nodes", load.end("chained"), 1);
            assertThat(ballot(cluster, leader)).isEqualTo(ballot);
            cluster.heal();
            cluster.awaitReady();
            load.stopAndCheck(List.of(1, 2, 3));
        }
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

    private static void reconnectAll(TestCluster cluster, CheckedLoad load) {
        cluster.heal();
        cluster.awaitReady();
        awaitWrites(load, load.writes() + 100);
    }

    private static void awaitWrites(CheckedLoad load, int writes) {
        Awaitility.await("writes continue")
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(50))
                .until(() -> load.writes() >= writes);
    }

    private static void awaitLead(TestCluster cluster, int node) {
        long began = System.nanoTime();
        Awaitility.await("node " + node + " leads; its log is "
                        + cluster.node(node).logFile())
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(50))
                .until(() -> "leader".equals(cluster.node(node).status("role")));
        System.out.printf("PARTITION node %d leads after %d ms%n", node, (System.nanoTime() - began) / 1_000_000);
    }

    private static long decided(TestCluster cluster, int node) {
        String decided = cluster.node(node).status("decidedIndex");
        return decided == null ? 0 : Long.parseLong(decided.strip());
    }

    private static void report(String scenario, Duration gap, int timeoutsMax) {
        System.out.printf(
                "PARTITION %s: longest gap without an acknowledged write %d ms = %.1f election timeouts of %d ms%n",
                scenario,
                gap.toMillis(),
                gap.toNanos() / (double) ELECTION_TIMEOUT.toNanos(),
                ELECTION_TIMEOUT.toMillis());
        assertThat(gap)
                .as("gap in the writes: " + scenario)
                .isLessThan(ELECTION_TIMEOUT.multipliedBy(timeoutsMax).plus(BUSY_MACHINE));
    }
}
