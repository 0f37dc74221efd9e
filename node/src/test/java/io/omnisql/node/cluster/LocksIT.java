package io.omnisql.node.cluster;

import static io.omnisql.testkit.TestCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.omnisql.node.cluster.campaign.feature.Clients;
import io.omnisql.node.cluster.campaign.feature.Contenders;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Locks and notifications of clients at all members and at a gateway, through 50 changes of the leader or of its links. */
@Tag("long")
@Tag("full")
class LocksIT {
    private static final int HANDOVERS_ALONE = 5;
    private static final int FAULTS = Integer.getInteger("faults", 50);

    @Test
    void twoHoldersNeverBothGoOnAndNoNotificationIsMissedInSilence(@TempDir Path folder)
            throws IOException, SQLException {
        var random = new Random(Long.getLong("seed", 92));
        try (TestCluster cluster = TestCluster.start(folder, 3);
                var contenders = new Contenders()) {
            await().atMost(TIMEOUT).until(cluster.addGateway(11)::isReady);
            contenders.start(cluster);
            contenders.step(new Clients(cluster, List.of(1, 2, 3, 11), random), random);
            for (int i = 0; i < HANDOVERS_ALONE; i++) {
                contenders.awaitProgress();
                new Administration(cluster).handOver(cluster.awaitLeader());
                cluster.recover();
            }
            contenders.awaitProgress();
            assertThat(contenders.errors()).as("errors of handovers").isEmpty();

            migrationDelaysAHandoverUnlessItIsForced(cluster);

            for (int fault = 0; fault < FAULTS; fault++) {
                inject(fault, cluster, random);
                cluster.recover();
                contenders.awaitProgress();
            }

            contenders.settle(cluster);
            contenders.check(cluster);
        }
    }

    private static void migrationDelaysAHandoverUnlessItIsForced(TestCluster cluster) throws SQLException {
        TestNode leader = cluster.leader();
        try (Connection migration = cluster.node(11)
                .connect(TestCluster.ROLE, TestCluster.DATABASE, Map.of("ApplicationName", "migration"))) {
            TestCluster.execute(migration, "BEGIN", "CREATE TABLE added ()");

            assertThat(leader.order("/admin/v1/leadership", "{}").body()).contains("open_work", "migration");
            assertThat(leader.order("/admin/v1/leadership", "{\"force\": true}").statusCode())
                    .isEqualTo(200);

            assertThatThrownBy(() -> TestCluster.execute(migration, "COMMIT"))
                    .hasFieldOrPropertyWithValue("SQLState", "40001");
        }
        cluster.recover();
    }

    private static void inject(int fault, TestCluster cluster, Random random) {
        TestNode leader = cluster.leader();
        switch (fault % 5) {
            case 0 -> leader.kill();
            case 1 -> leader.pause();
            case 2 -> cluster.isolate(leader.id());
            case 3 -> new Administration(cluster).handOver(leader.id());
            default -> { // The leader drops the sessions of that follower, which learns of it only in a later term.
                TestNode follower = cluster.followers().get(random.nextInt(2));
                cluster.isolate(follower.id());
                await().atMost(TIMEOUT).until(() -> !follower.isReady());
                leader.kill();
                cluster.heal();
            }
        }
        cluster.awaitLeaderOtherThan(leader.id());
    }
}
