package io.omnisql.node.cluster;

import static io.omnisql.node.cluster.Upgrades.awaitApplied;
import static io.omnisql.node.cluster.Upgrades.awaitProblem;
import static io.omnisql.testkit.TestCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.testkit.NeedsPostgres17;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The upgrade from the last release whose log carried SQL text. {@link UpgradeIT} has the other cases. */
@Tag("long")
@Tag("full")
@NeedsPostgres17
class MigrationIT {
    @TempDir
    Path folder;

    @Test
    void killedClusterWithAFollowerBehindMigratesAfterItsPreparedTransactionHasEnded()
            throws IOException, SQLException {
        try (TestCluster cluster = Upgrades.startOld(Release.ROW_CHANGES, folder, 3);
                var data = new OldData(cluster)) {
            data.storeSchema(Release.ROW_CHANGES);
            ClusterMembership members = new Administration(cluster).configuration(1);
            TestNode behind = cluster.followers().getFirst();
            behind.kill();
            data.store("INSERT INTO item (name) SELECT 'late' WHERE now() > '2000-01-01'");
            data.store("BEGIN", "INSERT INTO note (text) VALUES ('prepared')", "PREPARE TRANSACTION 'open'");
            List<TestNode> current = cluster.running();
            Upgrades.killWhenApplied(current);

            cluster.useProgram(null);
            cluster.ids().forEach(id -> cluster.node(id).start());
            for (TestNode node : cluster.running()) {
                awaitProblem(node, "Upgrade refused: ", "COMMIT PREPARED", "Nothing was changed");
            }
            current.forEach(TestNode::kill);

            cluster.useProgram(Release.ROW_CHANGES.jar());
            current.forEach(TestNode::start);
            current.forEach(cluster::awaitReady);
            data.store("COMMIT PREPARED 'open'");
            awaitProblem(behind, "Upgrade: ", "still runs the old release");
            awaitApplied(current);
            current.forEach(TestNode::stop);
            assertThat(current.getFirst().logFile()).content().contains("is of an earlier release");

            cluster.useProgram(null);
            cluster.startAll();
            assertThat(new Administration(cluster).configuration(1)).isEqualTo(members);
            assertOldReleaseRefuses(cluster, behind);
            data.assertKept();
        }
    }

    private static void assertOldReleaseRefuses(TestCluster cluster, TestNode node) throws IOException {
        Awaitility.await("the old log is deleted")
                .atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(node.folder().resolve("migration")).doesNotExist());
        node.stop();
        node.useProgram(Release.ROW_CHANGES.jar());
        node.start();
        assertThat(node.awaitExit()).isNotZero();
        assertThat(node.logFile()).content().contains("this data folder was upgraded");
        node.useProgram(null);
        cluster.startAll();
    }
}
