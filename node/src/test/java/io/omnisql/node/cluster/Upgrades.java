package io.omnisql.node.cluster;

import static io.omnisql.testkit.TestCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.testkit.FreePorts;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;

/** Steps that the tests of upgrades share. */
final class Upgrades {
    private Upgrades() {}

    /** Starts a new cluster of an earlier release. */
    static TestCluster startOld(Release release, Path folder, int count) throws IOException {
        Path jar = release.jar();
        TestCluster cluster = TestCluster.configure(folder, count, Map.of());
        cluster.useProgram(jar);
        if (release == Release.STATEMENTS) {
            for (int id : cluster.ids()) {
                cluster.node(id).set("OMNISQL_POSTGRES_PORT", Integer.toString(FreePorts.next()));
            }
        }
        return cluster.startAll();
    }

    /** Upgrades a cluster of this release node by node while clients write, and checks that nothing is lost. */
    static void rollUnderLoad(Release from, Path folder) throws IOException, SQLException {
        try (TestCluster cluster = startOld(from, folder, 3);
                var load = new CheckedLoad(cluster)) {
            cluster.useProgram(null);
            List<TestNode> order = new ArrayList<>(cluster.followers());
            order.add(1, cluster.leader()); // So each release leads a node of the other one.
            for (TestNode node : order) {
                load.awaitProgress("before node " + node.id() + " is upgraded");
                node.stop();
                cluster.startAll();
            }
            load.awaitProgress("after the upgrade");
            load.stopAndCheck();
        }
    }

    /** Waits until these nodes have applied all that one of them has accepted. */
    static void awaitApplied(List<TestNode> nodes) {
        Awaitility.await().atMost(TIMEOUT).untilAsserted(() -> {
            long accepted = nodes.getFirst().statusNumber("acceptedIndex");
            assertThat(accepted).isPositive();
            for (TestNode node : nodes) {
                assertThat(List.of(node.statusNumber("acceptedIndex"), node.statusNumber("appliedIndex")))
                        .containsOnly(accepted);
            }
        });
    }

    /** Kills these nodes when all entries are applied on their disks. The old releases apply with asynchronous commits. */
    static void killWhenApplied(List<TestNode> nodes) throws SQLException {
        awaitApplied(nodes);
        for (TestNode node : nodes) {
            // Unlike a checkpoint, this flush leaves the entries to the crash recovery.
            assertThat(node.queryPostgres("SELECT pg_switch_wal()")).hasSize(1);
        }
        nodes.forEach(TestNode::kill);
    }

    /** Waits until the node is unready with a problem that contains these texts. */
    static void awaitProblem(TestNode node, String... texts) {
        Awaitility.await()
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(node.get("/q/health/ready"))
                        .as(node::logTail)
                        .contains(texts));
    }
}
