package io.omnisql.node.cluster;

import static io.omnisql.testkit.TestCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The recovery after a rewind begins at WAL that neither the node's log nor the new primary still has. */
@Tag("long")
class RewindWithShortLogIT {
    private static final String CHECKPOINTER = "backend_type = 'checkpointer'";

    @Test
    void longCheckpointCostsNoSnapshot(@TempDir Path folder) throws Exception {
        PostgresPrograms.assumeAvailable();
        Map<String, String> settings = new HashMap<>(PostgresPrograms.settings());
        settings.put("OMNISQL_LOG_RETAINED_BYTES", Integer.toString(24 << 20));
        try (TestCluster cluster = TestCluster.start(folder, 3, settings)) {
            TestNode former = cluster.leader();
            cluster.execute(
                    "CREATE TABLE item (id int)",
                    "CREATE TABLE slows_the_checkpoint AS SELECT generate_series(1, 20000)");
            long indexAtStart = former.statusNumber("decidedIndex");
            writeWalDuringACheckpoint(cluster);
            Awaitility.await("the log is trimmed")
                    .atMost(TIMEOUT)
                    .until(() -> former.statusNumber("compactedIndex") > indexAtStart);
            try (Connection writer = former.connect("leader")) {
                PendingStatement.undecidedCommit(cluster, former, writer, "INSERT INTO item VALUES (1)");
                former.kill();
            }
            TestNode source = cluster.awaitLeaderOtherThan(former.id());
            cluster.execute("INSERT INTO item VALUES (2)");
            source.executeInPostgres("CHECKPOINT");
            var steps = new ReplicationSteps(former);

            cluster.recover();

            assertThat(former.queryPostgres("TABLE item")).containsExactly("2");
            assertThat(steps.names()).contains("rewound").doesNotContain("snapshot-fetched");
            cluster.assertEqualDumps();
        }
    }

    /** The WAL is more than a primary keeps. The checkpoint of a base backup is slow enough to be paused. */
    private static void writeWalDuringACheckpoint(TestCluster cluster) throws Exception {
        TestNode leader = cluster.leader();
        try (var threads = Executors.newSingleThreadExecutor()) {
            var checkpoint = threads.submit(() -> leader.queryPostgres("SELECT pg_backup_start('test')"));
            leader.awaitInPostgres("wait_event = 'CheckpointWriteDelay' FROM pg_stat_activity WHERE " + CHECKPOINTER);
            try (var _ = leader.pauseSessions(CHECKPOINTER)) {
                for (int mebibytes = 0; mebibytes < 72; mebibytes += 4) {
                    cluster.execute("SELECT pg_logical_emit_message(true, 'test', repeat('x', 4 << 20))");
                }
            }
            assertThat(checkpoint).succeedsWithin(TIMEOUT);
        }
        cluster.execute("SELECT pg_current_xact_id()"); // Its commit follows the record of the checkpoint.
    }
}
