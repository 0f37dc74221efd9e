package io.omnisql.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.testkit.NeedsPostgres17;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The data folders and archives of the releases before the last one, from which a cluster does not roll. */
@Tag("long")
@Tag("full")
@NeedsPostgres17
class OlderReleasesIT {
    @ParameterizedTest
    @EnumSource(names = {"FIRST_SHARDED", "RELEASE_0_1"})
    void upgradedNodeRefusesItsPeersAndTheDataOpenWholeAfterAStopOfAll(Release from, @TempDir Path folder)
            throws IOException, SQLException {
        try (TestCluster cluster = Upgrades.startOld(from, folder, 3);
                var load = new CheckedLoad(cluster)) {
            load.awaitProgress("before the upgrade");
            cluster.useProgram(null);
            TestNode early = cluster.followers().getFirst();
            early.stop();
            early.start();
            Awaitility.await()
                    .atMost(TestCluster.TIMEOUT)
                    .untilAsserted(() -> assertThat(early.logFile()).content().contains("a release before 0.2.0"));
            load.awaitProgress("while one node is upgraded");
            Upgrades.awaitProblem(early, "reaches no leader");

            cluster.running().forEach(TestNode::stop);
            cluster.startAll();

            load.awaitProgress("after the upgrade");
            load.stopAndCheck();
        }
    }

    @Test
    void restoreToTheTimeBeforeDropDatabaseHasThatDatabase(@TempDir Path origin, @TempDir Path restored)
            throws Exception {
        ReleasedArchiveIT.restoreDroppedDatabase(Release.RELEASE_0_1, origin, restored);
    }
}
