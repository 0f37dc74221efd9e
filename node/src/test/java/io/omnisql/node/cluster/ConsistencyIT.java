package io.omnisql.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.client.connection.ReadLevel;
import io.omnisql.client.connection.SessionSettings.WriteRetry;
import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks the histories of all consistency workloads, with reads at every node, during faults. {@code
 * -Dseed=N} repeats the order of the faults and the choices of the clients.
 */
@Tag("long")
@Tag("full")
class ConsistencyIT {
    private static final long SEED =
            Long.getLong("seed", System.getProperty("seed.base", "1").hashCode());
    private static final SmallDisks DISKS = new SmallDisks();

    @TempDir
    static Path folder;

    private static TestCluster cluster;

    private Histories histories;

    @BeforeAll
    static void startThreeNodes() throws IOException {
        Map<String, String> settings = new HashMap<>(TestCluster.PRODUCT_TIMING);
        settings.putAll(PostgresPrograms.settings());
        settings.put("OMNISQL_LOG_RETAINED_BYTES", Integer.toString(64 << 20));
        cluster = TestCluster.configure(folder, 3, settings);
        DISKS.mount(cluster);
        cluster.startAll();
    }

    @AfterAll
    static void stopNodes() throws IOException {
        try (DISKS) {
            cluster.close();
        }
    }

    @BeforeEach
    void everyNodeRuns() {
        cluster.recover();
        histories = new Histories(cluster, SEED);
    }

    @Test
    void historiesAreValidUnderKillsPausesAndPartitions() throws Exception {
        List<Consumer<TestNode>> faults = new ArrayList<>(List.of(
                TestNode::kill,
                TestNode::killNodeOnly,
                TestNode::killPostgres,
                TestNode::pause,
                node -> cluster.isolate(node.id())));
        var random = new Random(SEED);
        Collections.shuffle(faults, random);

        histories.checkDuring(WriteRetry.NEVER, () -> {
            for (Consumer<TestNode> fault : faults) {
                fault.accept(cluster.leader());
                histories.awaitProgress();
                cluster.recover();
            }
            faults.getFirst().accept(cluster.followers().get(random.nextInt(2)));
            histories.awaitProgress();
        });
    }

    @Test
    void readsAtLevelLeaderAreNeverStaleUnderPausesAndCutLinks() throws Exception {
        var atLeader = new Histories(cluster, cluster.ids(), ReadLevel.LEADER, SEED);

        atLeader.checkDuring(WriteRetry.NEVER, () -> {
            for (Consumer<TestNode> fault :
                    List.<Consumer<TestNode>>of(node -> cluster.isolate(node.id()), TestNode::pause)) {
                TestNode former = cluster.leader();
                fault.accept(former);
                var _ = cluster.awaitLeaderOtherThan(former.id());
                atLeader.awaitProgress();
                cluster.recover();
                atLeader.awaitProgress();
            }
        });
    }

    @Test
    void historiesAreValidThroughGatewaysThatAreKilledToo() throws Exception {
        List<TestNode> gateways = List.of(cluster.addGateway(11), cluster.addGateway(12));
        Awaitility.await()
                .atMost(TestCluster.TIMEOUT)
                .until(() -> gateways.stream().allMatch(TestNode::isReady));
        var through = new Histories(cluster, List.of(11, 12), SEED);
        try {
            through.checkDuring(WriteRetry.NEVER, () -> {
                for (Consumer<TestNode> fault : List.<Consumer<TestNode>>of(
                        TestNode::kill, TestNode::pause, node -> cluster.isolate(node.id()))) {
                    fault.accept(cluster.leader());
                    through.awaitProgress();
                    cluster.recover();
                }
                gateways.getFirst().kill();
                cluster.leader().kill();
                through.awaitProgress();
                gateways.getFirst().start();
            });
        } finally {
            cluster.removeGateways();
        }
    }

    @Test
    void historiesAreValidWhileTheLeadersDiskIsFull() throws Exception {
        DISKS.assumeMounted();

        histories.checkDuring(WriteRetry.NEVER, () -> {
            TestNode full = cluster.leader();
            try {
                DISKS.fillUntilUnready(full);
                cluster.awaitLeaderOtherThan(full.id());
                histories.awaitProgress();
                DISKS.fillUntilUnready(full);
            } finally {
                DISKS.free(full);
            }
        });
    }

    @Test
    void formerLeaderKeepsItsDataUntilItHasSpaceForARewind() throws Exception {
        DISKS.assumeMounted();
        PostgresPrograms.assumeAvailable();
        TestNode former = cluster.leader();
        former.executeInPostgres("CHECKPOINT");
        try (Connection writer = former.connect("leader")) {
            PendingStatement.undecidedCommit(cluster, former, writer, "CREATE TABLE undecided ()");
            former.kill();
        }
        cluster.awaitReady(cluster.awaitLeaderOtherThan(former.id()));
        var steps = new ReplicationSteps(former);
        former.start(); // It is still isolated. Its start frees files of the log.
        Awaitility.await().atMost(TestCluster.TIMEOUT).until(() -> former.status("activity") != null);
        DISKS.leaveFree(former, 150L << 20);
        try {
            cluster.heal();

            Awaitility.await()
                    .ignoreExceptions()
                    .during(Duration.ofSeconds(3))
                    .atMost(TestCluster.TIMEOUT)
                    .until(() -> former.status("problem"), "the disk is full"::equals);
            assertThat(steps.names()).doesNotContain("rewind-recorded");
        } finally {
            DISKS.free(former);
        }

        cluster.recover();
        assertThat(steps.names()).contains("rewound").doesNotContain("snapshot-fetched");
    }

    /** Clients repeat writes with an unknown outcome under their idempotency keys. */
    @Test
    void historiesAreValidUnderChangesOfMembers() throws Exception {
        histories.checkDuring(WriteRetry.WITH_KEY, () -> {
            var administration = new Administration(cluster);
            cluster.addNode(4);
            administration.join(4);
            administration.reconfigure(1, List.of(1, 2, 3, 4));
            histories.awaitProgress();
            cluster.leader().kill();
            histories.awaitProgress();
            cluster.recover();
            administration.reconfigure(1, List.of(1, 2, 3));
            administration.awaitState(4, "Retired");
            cluster.removeNode(4);
        });
    }
}
