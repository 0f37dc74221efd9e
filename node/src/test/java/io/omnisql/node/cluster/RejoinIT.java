package io.omnisql.node.cluster;

import static io.omnisql.node.cluster.PendingStatement.undecidedCommit;
import static io.omnisql.testkit.TestCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.testkit.Folders;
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
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node whose PostgreSQL has crashed, hangs, is lost or has undecided WAL gets back a correct copy. */
@Tag("long")
@Tag("full")
class RejoinIT {
    @TempDir
    static Path folder;

    @AutoClose
    static TestCluster cluster;

    @BeforeAll
    static void startThreeNodes() throws IOException {
        cluster = TestCluster.start(folder, 3, PostgresPrograms.settings());
    }

    @BeforeEach
    void createTable() throws SQLException {
        cluster.recover();
        cluster.execute("DROP TABLE IF EXISTS item", "CREATE TABLE item (id int)");
    }

    @AfterEach
    void nodesAreEqual() {
        cluster.recover();
        cluster.assertEqualDumps();
    }

    /** Crash recovery makes the undecided commit visible in PostgreSQL. */
    @Test
    void formerPrimaryHidesItsUndecidedCommitAndIsRewound() throws SQLException {
        PostgresPrograms.assumeAvailable();
        TestNode leader = killLeaderWithUndecidedRow();
        var steps = new ReplicationSteps(leader);

        leader.start();
        Awaitility.await("the node runs").atMost(TIMEOUT).until(() -> leader.status("role") != null);
        Awaitility.await("the isolated node is not ready and hides the row")
                .during(Duration.ofSeconds(2))
                .atMost(TIMEOUT)
                .failFast(() -> showsARow(leader))
                .until(() -> !leader.isReady());
        cluster.awaitLeaderOtherThan(leader.id());
        cluster.execute("INSERT INTO item VALUES (2)");
        cluster.recover();

        assertThat(leader.queryPostgres("TABLE item")).containsExactly("2");
        assertThat(steps.names())
                .containsSubsequence("rewind-recorded", "rewound", "standby-started")
                .doesNotContain("snapshot-fetched");
    }

    /** pg_rewind cannot copy the first segment of the new timeline then, so PostgreSQL reads that of the former one. */
    @Test
    void formerPrimaryReplaysNoUndecidedWalAfterItsSuccessorHasRemovedSegments() throws SQLException {
        PostgresPrograms.assumeAvailable();
        TestNode former = killLeaderWithUndecidedRow();
        TestNode successor = cluster.awaitLeaderOtherThan(former.id());
        cluster.execute("INSERT INTO item VALUES (2)");
        String first = successor
                .queryPostgres("SELECT pg_walfile_name(pg_current_wal_lsn())")
                .getFirst();
        Awaitility.await("the first segment is removed").atMost(TIMEOUT).until(() -> {
            successor.executeInPostgres("SELECT pg_switch_wal()");
            successor.executeInPostgres("CHECKPOINT");
            return !Files.exists(successor.postgresData().resolve("pg_wal").resolve(first));
        });
        var steps = new ReplicationSteps(former);

        cluster.recover();

        assertThat(former.queryPostgres("TABLE item")).containsExactly("2");
        assertThat(steps.names()).contains("rewound").doesNotContain("snapshot-fetched");
    }

    /** Returns the former leader, which stays isolated. */
    private static TestNode killLeaderWithUndecidedRow() throws SQLException {
        TestNode leader = cluster.leader();
        try (Connection writer = leader.connect("leader")) {
            undecidedCommit(cluster, leader, writer, "INSERT INTO item VALUES (1)");
            leader.kill();
        }
        return leader;
    }

    /** Its WAL changes a page of a file that is empty by the time of the crash. A standby would end with "invalid pages". */
    @Test
    void primaryThatCrashesBeforeItsFirstCheckpointNeedsNoSnapshot() throws Exception {
        PostgresPrograms.assumeAvailable();
        changeAPageWithoutItsImage();
        cluster.execute("CREATE TABLE slows_the_checkpoint AS SELECT generate_series(1, 200000)");
        TestNode promoted = handOver();
        String readEarly = readEarly(promoted);
        cluster.execute("CREATE TABLE fills_the_wal_buffers AS SELECT generate_series(1, 50000)");
        cluster.execute("TRUNCATE item", "INSERT INTO item VALUES (1)");
        cluster.awaitReady();
        assertThat(readEarly(promoted))
                .as("the log never gets ahead of such data")
                .isEqualTo(readEarly);
        assertThat(promoted.queryPostgres("SELECT min_recovery_end_lsn > '0/0' FROM pg_control_recovery()"))
                .as("the checkpoint of the promotion still runs")
                .containsExactly("t");
        var steps = new ReplicationSteps(promoted);

        promoted.kill();
        cluster.awaitLeaderOtherThan(promoted.id());
        cluster.recover();

        assertThat(promoted.queryPostgres("TABLE item")).containsExactly("1");
        assertThat(steps.names()).contains("rewound").doesNotContain("snapshot-fetched");
    }

    /**
     * Until its first checkpoint begins, a new primary writes full-page images relative to its own last restart point. A standby with a
     * later one then recovers a change without the image of its page.
     */
    private static void changeAPageWithoutItsImage() throws Exception {
        String checkpointer = "backend_type = 'checkpointer'";
        cluster.execute("INSERT INTO item SELECT generate_series(1, 10000)");
        List<TestNode> followers = cluster.followers();
        try (var first = followers.getFirst().pauseSessions(checkpointer);
                var last = followers.getLast().pauseSessions(checkpointer)) {
            AutoCloseable pauseOfTheStandby =
                    handOver().id() == followers.getFirst().id() ? last : first;
            pauseOfTheStandby.close();
            cluster.awaitReady();
            for (TestNode standby : cluster.followers()) {
                standby.executeInPostgres("CHECKPOINT");
            }
            cluster.execute("DELETE FROM item WHERE id = 5000");
        }
    }

    private static String readEarly(TestNode node) {
        return node.get("/q/metrics")
                .lines()
                .filter(line -> line.startsWith("omnisql_wal_read_early"))
                .findFirst()
                .orElseThrow();
    }

    private static TestNode handOver() {
        return cluster.node(new Administration(cluster).handOver(cluster.awaitLeader()));
    }

    @Test
    void regularStopLetsARewindFinish() throws SQLException {
        PostgresPrograms.assumeAvailable();
        TestNode former = killLeaderWithUndecidedRow();
        var steps = new ReplicationSteps(former);
        cluster.execute("INSERT INTO item VALUES (2)");
        cluster.heal();
        former.start();
        Awaitility.await().atMost(TIMEOUT).until(() -> steps.names().contains("rewind-recorded"));

        former.stop();
        cluster.recover();

        assertThat(former.queryPostgres("TABLE item")).containsExactly("2");
        assertThat(steps.names()).contains("rewound").doesNotContain("snapshot-fetched");
    }

    @Test
    void rewindThatCannotReachItsSourceIsRepeatedWithoutASnapshot() throws IOException, SQLException {
        PostgresPrograms.assumeAvailable();
        TestNode former = killLeaderWithUndecidedRow();
        var steps = new ReplicationSteps(former);
        former.start();
        Awaitility.await("the node runs").atMost(TIMEOUT).until(() -> former.status("role") != null);
        TestNode source = cluster.awaitLeaderOtherThan(former.id());
        cluster.execute("INSERT INTO item VALUES (2)");
        Path socket = Path.of(
                source.queryPostgres("SELECT btrim(current_setting('unix_socket_directories'), '\"')")
                        .getFirst(),
                ".s.PGSQL.5432");
        TestNode third = cluster.followers().stream()
                .filter(node -> node.id() != former.id())
                .findFirst()
                .orElseThrow();
        third.pausePostgres();
        Awaitility.await("the source has no successor").atMost(TIMEOUT).until(() -> !third.isReady());

        Path hidden = Files.move(socket, socket.resolveSibling("hidden"));
        try {
            cluster.heal();
            Awaitility.await().atMost(TIMEOUT).until(() -> former.logTail().contains("pg_rewind failed"));
        } finally {
            third.resumePostgres();
            Files.move(hidden, socket);
        }
        cluster.recover();

        assertThat(former.queryPostgres("TABLE item")).containsExactly("2");
        assertThat(steps.names()).contains("rewound").doesNotContain("snapshot-fetched");
    }

    /** A standby fetches the history of a new timeline, and creates its first segment before it has received the content. */
    @Test
    void standbyContinuesAfterACrashInTheFirstSegmentOfATimeline() throws IOException, SQLException {
        cluster.awaitReady();
        TestNode standby = cluster.followers().getFirst();
        standby.kill();
        var steps = new ReplicationSteps(standby);
        TestNode leader = handOver();
        cluster.execute("INSERT INTO item VALUES (1)");
        String segment = leader.queryPostgres("SELECT pg_walfile_name(pg_current_wal_lsn())")
                .getFirst();
        String history = segment.substring(0, 8) + ".history";
        Path wal = standby.postgresData().resolve("pg_wal");
        Files.copy(leader.postgresData().resolve("pg_wal").resolve(history), wal.resolve(history));
        Files.write(wal.resolve(segment), new byte[16 << 20]);
        Files.setOwner(wal.resolve(history), Files.getOwner(wal));
        Files.setOwner(wal.resolve(segment), Files.getOwner(wal));

        cluster.recover();

        assertThat(standby.queryPostgres("TABLE item")).containsExactly("1");
        assertThat(steps.names()).doesNotContain("snapshot-fetched");
    }

    private static boolean showsARow(TestNode node) {
        var properties = Map.of("options", "-c omnisql.read_level=local -c omnisql.timeout=200ms");
        try (Connection connection = node.connect(TestCluster.ROLE, TestCluster.DATABASE, properties)) {
            return !TestCluster.query(connection, "TABLE item").isEmpty();
        } catch (SQLException refused) {
            return false;
        }
    }

    /** Crash recovery cancels the incomplete record, which the other nodes' logs already hold in part. */
    @Test
    void clusterRestartsAfterAnIncompleteRecord() throws SQLException {
        cluster.execute("INSERT INTO item VALUES (1)");
        cluster.leader().sendIncompleteRecord();
        cluster.running().forEach(TestNode::pause);
        cluster.running().forEach(TestNode::kill);

        cluster.recover();
        cluster.execute("INSERT INTO item VALUES (2)");

        assertThat(cluster.query("SELECT id FROM item ORDER BY id")).containsExactly("1", "2");
    }

    @Test
    void standbyContinuesAfterCrashesWithoutANewCopy() throws SQLException {
        TestNode follower = cluster.followers().getFirst();
        var steps = new ReplicationSteps(follower);
        try (var load = new CheckedLoad(cluster)) {
            for (Runnable crash : List.<Runnable>of(follower::killPostgres, follower::kill)) {
                crash.run();
                load.awaitProgress("without the standby");
                cluster.recover();
            }
            load.stopAndCheck();
        }
        assertThat(steps.names()).contains("standby-started").doesNotContain("snapshot-fetched", "rewind-recorded");
    }

    /** The node still answers heartbeats, so no election starts by itself. */
    @Test
    void leaderWithAHungPostgresResigns() throws SQLException {
        TestNode leader = cluster.leader();
        try (Connection client = cluster.followers().getFirst().connect("leader")) {
            TestCluster.execute(client, "INSERT INTO item VALUES (1)");
            leader.pausePostgres();

            TestCluster.execute(client, "INSERT INTO item VALUES (2)");

            assertThat(TestCluster.query(client, "SELECT id FROM item ORDER BY id"))
                    .containsExactly("1", "2");
        } finally {
            leader.resumePostgres();
        }
    }

    @Test
    void standbysThatStopReplayingAreNotReadyAndDelayCommits() throws Exception {
        List<TestNode> followers = cluster.followers();
        try (var load = new CheckedLoad(cluster)) {
            load.awaitProgress("at first");
            try (var _ = followers.getFirst().pauseReplay();
                    var _ = followers.getLast().pauseReplay()) {
                Awaitility.await("commits wait").atMost(TIMEOUT).until(() -> !progressesWithinASecond(load));
                Awaitility.await("not ready")
                        .atMost(TIMEOUT)
                        .until(() -> !followers.getFirst().isReady());
            }
            load.awaitProgress("after replay has continued");
            load.stopAndCheck();
        }
    }

    private static boolean progressesWithinASecond(CheckedLoad load) {
        int before = load.acknowledged();
        return Awaitility.await().pollDelay(Duration.ofSeconds(1)).until(load::acknowledged, _ -> true) > before;
    }

    /** The only node with all entries has lost its PostgreSQL, so the other one must fetch them and lead. */
    @Test
    void nodeWithoutACopyVotesButDoesNotLead() throws IOException, SQLException {
        TestNode leader = cluster.leader();
        TestNode behind = cluster.followers().getFirst();
        TestNode emptied = cluster.followers().getLast();
        behind.kill();
        cluster.execute("INSERT INTO item VALUES (1)");
        leader.kill();
        emptied.kill();
        Folders.delete(emptied.folder().resolve("postgresql"));
        var steps = new ReplicationSteps(emptied);

        behind.start();
        emptied.start();
        cluster.awaitReady();

        assertThat(emptied.queryPostgres("TABLE item")).containsExactly("1");
        assertThat(steps.names()).contains("snapshot-installed");
    }

    /** Whichever node wins the election, only the former primary has data, and they have undecided WAL. */
    @Test
    void formerPrimaryContinuesIfNoOtherNodeHasACopy() throws IOException, SQLException {
        TestNode leader = cluster.leader();
        List<TestNode> followers = cluster.followers();
        cluster.execute("INSERT INTO item VALUES (1)");
        for (TestNode follower : followers) {
            follower.kill();
            Folders.delete(follower.folder().resolve("postgresql"));
        }
        leader.sendIncompleteRecord();
        leader.kill();

        followers.forEach(TestNode::start);
        cluster.awaitLeader();
        cluster.recover();

        assertThat(cluster.query("TABLE item")).containsExactly("1");
    }

    @Test
    void standbyThatWasPromotedByHandIsReplaced() throws SQLException {
        TestNode follower = cluster.followers().getFirst();
        var steps = new ReplicationSteps(follower);

        follower.queryPostgres("SELECT pg_promote(false)");
        Awaitility.await("a new copy").atMost(TIMEOUT).until(() -> {
            cluster.execute("INSERT INTO item VALUES (1)");
            return steps.names().contains("snapshot-installed");
        });
        cluster.awaitReady();

        assertThat(follower.queryPostgres("SELECT pg_is_in_recovery()")).containsExactly("t");
    }
}
