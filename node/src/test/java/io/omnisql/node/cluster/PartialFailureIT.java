package io.omnisql.node.cluster;

import static io.omnisql.testkit.TestCluster.TIMEOUT;
import static io.omnisql.testkit.TestCluster.execute;
import static io.omnisql.testkit.TestCluster.query;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.omnisql.node.monitoring.SlowDisk;
import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A leader resigns when it cannot serve although its PostgreSQL runs, and only then. */
@Tag("long")
@Tag("full")
class PartialFailureIT {
    @TempDir
    static Path folder;

    @AutoClose
    static TestCluster cluster;

    private TestNode leader;
    private TestNode follower;

    @BeforeAll
    static void startThreeNodes() throws IOException, SQLException {
        cluster = TestCluster.start(folder, 3, PostgresPrograms.settings());
        cluster.execute("CREATE TABLE item (id serial)");
    }

    @BeforeEach
    void findRoles() {
        cluster.recover();
        leader = cluster.leader();
        follower = cluster.followers().getFirst();
    }

    @AfterAll
    static void nodesAreEqual() {
        cluster.recover();
        cluster.assertEqualDumps();
    }

    @Test
    void leaderThatRefusesAllLoginsResigns() throws Exception {
        String pid = Files.readAllLines(leader.postgresData().resolve("postmaster.pid"))
                .getFirst();
        ProcessHandle.of(Long.parseLong(pid)).orElseThrow().destroy(); // A smart shutdown waits for the open sessions.

        assertThatLeaderResigns("PostgreSQL refuses new sessions");
    }

    @Test
    void idleLeaderWithAHungWalSenderResigns() throws Exception {
        try (var _ = leader.pauseSessions("application_name = 'omnisql_log'")) {
            assertThatLeaderResigns("PostgreSQL does not deliver its WAL");
        }
    }

    private void assertThatLeaderResigns(String cause) throws Exception {
        cluster.awaitLeaderOtherThan(leader.id());
        cluster.awaitReady(follower);
        cluster.execute("INSERT INTO item DEFAULT VALUES");
        assertThat(Files.readString(leader.logFile())).contains("Self-check failed: cause=" + cause);
    }

    @Test
    void takeoverThatDoesNotAdvanceIsReported() throws Exception {
        List<TestNode> followers = cluster.followers();
        try (var _ = followers.getFirst().pauseReplay();
                var _ = followers.getLast().pauseReplay()) {
            leader.kill();

            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(followers)
                            .anySatisfy(node -> assertThat(node.logFile())
                                    .content()
                                    .contains("cause=the takeover does not advance")));
        }
    }

    private void handOver(TestNode to) {
        var _ = leader.order("/admin/v1/leadership", "{\"memberId\": " + to.id() + "}");
    }

    @Test
    void endOfAllIdleSessionsCausesNoFailover() throws SQLException {
        var steps = new ReplicationSteps(leader);
        try (Connection client = follower.connect("linearizable")) {
            execute(client, "BEGIN", "INSERT INTO item DEFAULT VALUES");

            leader.executeInPostgres(
                    "SELECT pg_terminate_backend(pid, 30000) FROM pg_stat_activity WHERE state = 'idle'");

            execute(client, "SELECT nextval('item_id_seq')", "COMMIT");
        }
        assertThat(cluster.query("SELECT count(*) > 0 FROM item")).containsExactly("t");
        assertThat(steps.names()).isEmpty();
    }

    @Test
    void leaderServesUntilTheCheckpointOfAHandoverHasEnded() throws Exception {
        var steps = new ReplicationSteps(leader);
        CompletableFuture<Void> request;
        try (var _ = leader.pauseSessions("backend_type = 'checkpointer'");
                Connection client = follower.connect("leader")) {
            request = CompletableFuture.runAsync(() -> handOver(follower));
            leader.awaitInPostgres(
                    "count(*) > 0 FROM pg_stat_activity WHERE query = 'CHECKPOINT' AND now() - query_start > '7 s'");

            execute(client, "INSERT INTO item DEFAULT VALUES");
            assertThat(steps.names()).isEmpty();
        }

        assertThat(request).succeedsWithin(TIMEOUT);
        await().atMost(TIMEOUT).until(() -> steps.names().contains("standby-started"));
        assertThat(steps.names()).startsWith("handover-stopped", "rejoined-directly");
    }

    @Test
    void immediateHandoverWaitsForNoCheckpoint() throws Exception {
        try (var _ = leader.pauseSessions("backend_type = 'checkpointer'")) {
            var _ = follower.order("/admin/v1/leadership", "{\"immediate\": true}");

            assertThat(cluster.awaitLeader()).isNotEqualTo(leader.id());
        }
    }

    @Test
    void leaderWithASlowDiskHandsOver() throws Exception {
        assumeTrue(SlowDisk.isAvailable(), "SKIPPED: a slow disk needs strace and the right to attach it to a node");
        try (var _ = SlowDisk.at(leader, Duration.ofMillis(500));
                Connection client = follower.connect("leader")) {
            await().atMost(TIMEOUT).pollInSameThread().until(() -> {
                execute(client, "INSERT INTO item DEFAULT VALUES");
                return cluster.awaitLeader() != leader.id();
            });
        }
        assertThat(leader.logFile()).content().contains("far slower than those of its followers");
        leader.stop(); // Until it restarts, no leader of a later test would choose it as a successor.
    }

    @Test
    void leaderThatDoesNotReachAMemberHandsOverToOneThatDoes() throws Exception {
        TestNode hub = cluster.followers().getLast();

        cluster.cut(leader.id(), follower.id());

        assertThat(cluster.awaitLeaderOtherThan(leader.id()).id()).isEqualTo(hub.id());
        cluster.awaitReady();
        for (TestNode node : cluster.running()) {
            try (Connection client = node.connect("leader")) {
                execute(client, "INSERT INTO item DEFAULT VALUES");
            }
        }
    }

    @Test
    void followerThatRestartsBesideManySubtransactionsServesThroughTheLeader() throws SQLException {
        try (Connection importer = leader.connect("leader")) {
            execute(importer, "BEGIN", "SAVEPOINT s; INSERT INTO item DEFAULT VALUES;".repeat(100));
            leader.executeInPostgres("CHECKPOINT");
            cluster.execute("INSERT INTO item DEFAULT VALUES");
            cluster.awaitReady(follower);
            follower.executeInPostgres("CHECKPOINT");

            var steps = new ReplicationSteps(follower);
            follower.killPostgres();
            await().atMost(TIMEOUT).until(() -> steps.names().contains("standby-started"));
            cluster.awaitReady(follower);

            try (Connection reader = follower.connect("local")) {
                assertThat(query(reader, "SELECT pg_is_in_recovery()")).containsExactly("f");
                execute(importer, "COMMIT");
                leader.executeInPostgres("SELECT pg_log_standby_snapshot()");
                await().atMost(TIMEOUT)
                        .untilAsserted(() -> assertThat(query(reader, "SELECT pg_is_in_recovery()"))
                                .containsExactly("t"));
            }
        }
    }
}
