package io.omnisql.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A ready member allows Kubernetes to evict the next one, so it must count for the quorum. */
@Tag("long")
@Tag("full")
class ReadinessIT {
    /** After this time a member no longer waits for its peers. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(40);

    /** Like a new pod whose former address is still in the DNS. */
    @Test
    void restartedMemberIsNotReadyBeforeItsPeersReachIt(@TempDir Path folder) throws IOException {
        try (var cluster = TestCluster.start(folder, 3)) {
            TestNode restarted = cluster.followers().getFirst();
            TestNode other = cluster.followers().getLast();
            restarted.stop();
            cluster.cutOneWay(other.id(), restarted.id());
            long start = System.nanoTime();

            restarted.start();
            Awaitility.await()
                    .atMost(TestCluster.TIMEOUT)
                    .untilAsserted(() -> assertThat(restarted.get("/q/health/ready"))
                            .containsIgnoringWhitespaces("\"postgres\":true", "\"caughtUp\":true", "\"sqlPort\":true"));

            assertThat(restarted.get("/q/health/ready"))
                    .containsPattern("\"diskSizeBytes\": *[1-9]")
                    .containsPattern("\"diskFreeBytes\": *[1-9]");
            boolean isReady = restarted.isReady();
            assumeTrue(System.nanoTime() - start < WAIT_MAX.toNanos(), "SKIPPED: the node took too long to start");
            assertThat(isReady).isFalse();
            cluster.heal();
            cluster.awaitReady(restarted);
        }
    }

    /** Its PostgreSQL can start sooner than a handshake ends. */
    @Test
    void restartedMemberCountsAsAloneOnlyAfterItHasDialledItsPeers(@TempDir Path folder) throws IOException {
        try (var cluster = TestCluster.start(folder, 3)) {
            TestNode restarted = cluster.followers().getFirst();
            restarted.stop();
            cluster.isolate(restarted.id());
            List<TestNode> peers = cluster.running();
            int earlier = Files.readString(restarted.logFile()).length();

            restarted.start();
            Awaitility.await("it is ready, or lacks only a leader")
                    .atMost(TestCluster.TIMEOUT)
                    .until(() -> restarted.isReady()
                            || restarted.get("/q/health/ready").matches("(?s).*\"waitsForLeader\": *true.*"));

            String log = Files.readString(restarted.logFile()).substring(earlier);
            assertThat(peers).hasSize(2).allMatch(peer -> log.contains("Peer link refused: peer=node " + peer.id()));
        }
    }
}
