package io.omnisql.node.cluster;

import static io.omnisql.testkit.TestCluster.TIMEOUT;
import static io.omnisql.testkit.TestCluster.execute;
import static io.omnisql.testkit.TestCluster.query;
import static org.awaitility.Awaitility.await;

import io.omnisql.backup.archive.WalPosition;
import io.omnisql.testkit.Folders;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * The history of a cluster with backups: under load its leader is killed, a wrong DELETE runs, and later all its disks are lost. One
 * client inserts the numbers from 1 on into the table {@code numbers}.
 */
final class Disaster {
    static final String RESTORE_POINT = "before-delete";
    static final String NUMBERS = "SELECT count(*), min(n), max(n) FROM numbers";

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration RECONNECT_PAUSE = Duration.ofMillis(50);

    private final AtomicInteger acknowledged = new AtomicInteger();

    int lastBeforeDelete;
    String timeBeforeDelete = "";
    String indexBeforeDelete = "";

    /** A row that the cluster had reported as archived before the loss. */
    int lastArchived;

    /** Something that happens while the client writes. */
    private interface Event {
        void happen() throws SQLException;
    }

    /** The settings must turn backups on. */
    void play(Path folder, Map<String, String> settings) throws IOException, SQLException, InterruptedException {
        try (TestCluster cluster = TestCluster.start(folder, 3, settings)) {
            prepare(cluster);
            TestNode leader = cluster.leader();
            TestNode survivor = cluster.followers().getFirst();
            underLoad(survivor, () -> {
                leader.kill();
                var _ = cluster.awaitLeaderOtherThan(leader.id());
                awaitMoreRows();
                cluster.execute("CREATE TABLE ballast AS SELECT n, repeat('x', 1000) FROM generate_series(1, 20000) n");
                awaitRestorable(cluster);
            });
            deleteByMistake(survivor);
            underLoad(survivor, () -> {
                awaitArchive(cluster.leader());
                cluster.running().forEach(TestNode::kill);
            });
        }
        Folders.delete(folder);
    }

    private static void prepare(TestCluster cluster) throws SQLException {
        cluster.execute("CREATE TABLE numbers (n int PRIMARY KEY)");
        awaitRestorable(cluster);
    }

    /** Until a new leader has read the archive, it refuses restore points. */
    private static void awaitRestorable(TestCluster cluster) {
        await("the leader knows a backup")
                .atMost(TIMEOUT)
                .until(() -> backups(cluster.leader()).has("restorable"));
    }

    private void awaitArchive(TestNode leader) throws SQLException {
        lastArchived = acknowledged.get();
        WalPosition written = WalPosition.parse(
                leader.queryPostgres("SELECT pg_current_wal_flush_lsn()").getFirst());
        await("the archive reaches " + written)
                .atMost(TIMEOUT)
                .until(() ->
                        WalPosition.parse(backups(leader).at("/wal/archivedLsn").asString("0/0"))
                                        .compareTo(written)
                                >= 0);
    }

    private static JsonNode backups(TestNode node) throws IOException {
        return JSON.readTree(node.get("/admin/v1/backups"));
    }

    private void deleteByMistake(TestNode node) throws SQLException {
        lastBeforeDelete = acknowledged.get();
        try (Connection session = node.connect("leader")) {
            execute(session, "UPDATE numbers SET n = n WHERE n = 1");
            indexBeforeDelete = query(session, "SHOW omnisql.applied_index").getFirst();
            timeBeforeDelete = query(session, "SELECT clock_timestamp()::text").getFirst();
            Administration.accepted(
                    node.order("/admin/v1/backups/restore-points", "{\"name\":\"" + RESTORE_POINT + "\"}"));
            execute(session, "DELETE FROM numbers");
        }
    }

    private void underLoad(TestNode node, Event event) throws SQLException, InterruptedException {
        var isOver = new AtomicBoolean();
        Thread client = Thread.ofPlatform().start(() -> {
            while (!isOver.get()) {
                insertUntil(node, isOver);
            }
        });
        try {
            awaitMoreRows();
            event.happen();
            if (node.isRunning()) {
                awaitMoreRows();
            }
        } finally {
            isOver.set(true);
            client.join();
        }
    }

    /** A row whose outcome is unknown is inserted again. */
    private void insertUntil(TestNode node, AtomicBoolean isOver) {
        try (Connection session = node.connect("leader")) {
            while (!isOver.get()) {
                int next = acknowledged.get() + 1;
                execute(session, "INSERT INTO numbers VALUES (" + next + ") ON CONFLICT DO NOTHING");
                acknowledged.set(next);
            }
        } catch (SQLException _) {
            LockSupport.parkNanos(RECONNECT_PAUSE.toNanos());
        }
    }

    private void awaitMoreRows() {
        int wanted = acknowledged.get() + 50;
        await("more rows").atMost(TIMEOUT).until(() -> acknowledged.get() >= wanted);
    }

    /** The result of {@link #NUMBERS} right before the DELETE. */
    String numbersBeforeDelete() {
        return lastBeforeDelete + "|1|" + lastBeforeDelete;
    }
}
