package io.omnisql.node.cluster;

import static io.omnisql.testkit.TestCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.testkit.Folders;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes whose logs are trimmed or damaged. */
@Tag("long")
@Tag("full")
class SnapshotIT {
    /** Must hold what the load writes while a snapshot sends its WAL and is installed, or the member needs one snapshot after the other. */
    private static final int LOG_RETAINED_BYTES = 6 << 20;

    private static final long LOG_FILE_BYTES = 64L << 20;
    private static final long DISK_BYTES_MAX = 2 * LOG_FILE_BYTES + LOG_RETAINED_BYTES;
    private static final long WAL_SEGMENT_BYTES = 16L << 20;
    private static final int SECTOR_BYTES = 512;
    private static final String CHECKPOINTER = "backend_type = 'checkpointer'";

    @TempDir
    static Path folder;

    @AutoClose
    static TestCluster cluster;

    @BeforeAll
    static void startThreeNodesWithAShortLog() throws IOException {
        cluster = TestCluster.start(
                folder, 3, Map.of("OMNISQL_LOG_RETAINED_BYTES", Integer.toString(LOG_RETAINED_BYTES)));
    }

    @AfterEach
    void nodesAreEqual() {
        cluster.recover();
        cluster.assertEqualDumps();
    }

    private static void writeWal(long bytes) throws SQLException {
        try (Connection connection = cluster.leader().connect("leader")) {
            for (long written = 0; written < bytes; written += 1 << 20) {
                TestCluster.execute(connection, "SELECT pg_logical_emit_message(true, 'test', repeat('x', 1 << 20))");
            }
        }
    }

    private static void awaitTrimmed(TestNode node, long index) {
        Awaitility.await("node " + node.id() + " trims its log beyond " + index)
                .atMost(TIMEOUT)
                .until(() -> node.statusNumber("compactedIndex") > index);
    }

    @Test
    void logStaysBoundedWhileAMemberIsDownAndTheMemberGetsASnapshotUnderLoad() throws SQLException {
        TestNode away = cluster.followers().getFirst();
        away.kill();
        var steps = new ReplicationSteps(away);
        long missing = cluster.leader().statusNumber("decidedIndex");

        writeWal(3 * LOG_FILE_BYTES + WAL_SEGMENT_BYTES);

        for (TestNode node : cluster.running()) {
            awaitTrimmed(node, missing);
            Awaitility.await("the log files of node " + node.id())
                    .atMost(TIMEOUT)
                    .until(() -> node.statusNumber("diskBytes"), bytes -> bytes > 0 && bytes <= DISK_BYTES_MAX);
        }
        try (var load = new CheckedLoad(cluster)) {
            cluster.recover();
            load.awaitProgress("after the snapshot");
            load.stopAndCheck();
        }
        assertThat(steps.names()).containsSubsequence("snapshot-fetched", "snapshot-installed", "standby-started");
    }

    /** A backup waits for its checkpoint, so with a paused checkpointer it takes as long as that of a large database. */
    @Test
    void oneSnapshotIsEnoughAlthoughTheLogIsTrimmedWhileItIsTaken() throws Exception {
        TestNode away = cluster.followers().getFirst();
        away.kill();
        List<TestNode> sources = cluster.running();
        writeUntilTrimmed(sources);
        var steps = new ReplicationSteps(away);

        try (var _ = sources.getFirst().pauseSessions(CHECKPOINTER);
                var _ = sources.getLast().pauseSessions(CHECKPOINTER)) {
            away.start();
            Awaitility.await("a backup begins")
                    .atMost(TIMEOUT)
                    .until(() -> waitsForCheckpoint(sources.getFirst()) || waitsForCheckpoint(sources.getLast()));
            cluster.execute("CREATE TABLE during_snapshot AS SELECT generate_series(1, 1000)");
            writeUntilTrimmed(sources);
        }
        cluster.awaitReady();

        assertThat(steps.names()).containsOnlyOnce("snapshot-fetched");
    }

    private static void writeUntilTrimmed(List<TestNode> nodes) throws SQLException {
        long index = cluster.leader().statusNumber("decidedIndex");
        writeWal(WAL_SEGMENT_BYTES + LOG_RETAINED_BYTES);
        long written = cluster.leader().statusNumber("decidedIndex");
        for (TestNode node : nodes) {
            awaitTrimmed(node, index);
            Awaitility.await().atMost(TIMEOUT).until(() -> node.statusNumber("appliedIndex") >= written);
        }
    }

    private static boolean waitsForCheckpoint(TestNode node) throws SQLException {
        return !node.queryPostgres("SELECT pid FROM pg_stat_activity WHERE wait_event = 'CheckpointStart'")
                .isEmpty();
    }

    /** A standby asks for WAL from the start of a segment, and a promotion needs the history of all timelines. */
    @Test
    void trimmedLogStillServesARestartedStandbyAndAPromotion() throws SQLException {
        var administration = new Administration(cluster);
        administration.handOver(cluster.awaitLeader());
        cluster.awaitReady();
        TestNode follower = cluster.followers().getFirst();
        long index = follower.statusNumber("decidedIndex");
        writeWal(2 * WAL_SEGMENT_BYTES + WAL_SEGMENT_BYTES / 2);
        awaitTrimmed(follower, index);
        var steps = new ReplicationSteps(follower);

        follower.kill();
        cluster.recover();
        administration.handOver(cluster.awaitLeader());
        cluster.execute("CREATE TABLE after_trimming ()");
        cluster.awaitReady();

        assertThat(steps.names()).contains("standby-started").doesNotContain("snapshot-fetched");
    }

    /** A node that has forgotten what it accepted could form a majority that lacks acknowledged writes. */
    @Test
    void nodeWhoseLogHasLostItsEndRefusesToStart() throws IOException, SQLException {
        TestNode damaged = cluster.followers().getFirst();
        cluster.execute("CREATE TABLE item (v text)");
        for (int row = 0; row < 20; row++) {
            cluster.execute("INSERT INTO item VALUES (repeat('x', 1500))");
        }
        cluster.awaitReady();
        damaged.kill();
        Path file = Folders.contents(damaged.folder().resolve("log")).stream()
                .filter(path -> path.toString().endsWith(".wal"))
                .max(Comparator.naturalOrder())
                .orElseThrow();
        byte[] intact = Files.readAllBytes(file);
        Files.write(file, withZeroedEnd(intact, 20_000));

        try {
            for (int start = 0; start < 2; start++) { // The first start must not hide the damage from the second.
                damaged.start();
                assertThat(damaged.awaitExit()).as(damaged.logTail()).isNotZero();
            }
        } finally {
            damaged.kill();
            damaged.emptyFolder();
            damaged.start();
            var administration = new Administration(cluster);
            administration.join(damaged.id());
            administration.reconfigure(cluster.awaitLeader(), cluster.ids());
        }
    }

    private static byte[] withZeroedEnd(byte[] file, int lostBytes) {
        int end = file.length;
        while (file[end - 1] == 0) {
            end--;
        }
        byte[] damaged = file.clone();
        Arrays.fill(damaged, Math.max(1, (end - lostBytes) / SECTOR_BYTES) * SECTOR_BYTES, end, (byte) 0);
        return damaged;
    }
}
