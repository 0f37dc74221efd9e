package io.omnisql.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.pgclient.PostgresSession;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The comparison of tables in the background, and the repair that follows a difference. */
class SelfRepairIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    @TempDir
    static Path folder;

    @AutoClose
    static TestCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        cluster = TestCluster.start(folder, 3, Map.of("OMNISQL_COMPARISON_INTERVAL", "500ms"));
    }

    @Test
    void leaderWithAChangedRowRepairsItselfWhileClientsWrite() throws Exception {
        TestNode damaged = cluster.node(cluster.awaitLeader());
        try (Connection client = cluster.connect(damaged.id(), "leader")) {
            TestCluster.execute(client, "CREATE TABLE archive AS SELECT 'right' AS note");
        }
        try (var load = new BankLoad(cluster, 2, 1)) {
            awaitComparison(damaged);

            try (PostgresSession direct = damaged.connectToPostgres()) {
                direct.execute("BEGIN READ WRITE; UPDATE archive SET note = 'wrong'; COMMIT");
            }

            Awaitility.await("the repair").atMost(TIMEOUT).until(() -> metric(damaged, "diverged_data_kept") == 1);
            load.awaitProgress("after the repair", 10, TIMEOUT);
            load.stopAndCheck();
        }
        assertThat(new DatabaseComparison(cluster).dump(damaged.id())).contains("public.archive (right)");
        assertThat(damaged.logFile()).content().contains("table=public.archive");
        assertThat(cluster.ids())
                .filteredOn(id -> metric(cluster.node(id), "diverged_data_kept") == 1)
                .containsExactly(damaged.id());
    }

    /** An entry without an effect must not read sequences: the executor's applier would need the locks of open transactions. */
    @Test
    void comparisonDoesNotDisturbAnOpenMigration() throws Exception {
        TestNode leader = cluster.node(cluster.awaitLeader());
        try (Connection client = cluster.connect(leader.id(), "leader")) {
            TestCluster.execute(
                    client,
                    "CREATE TABLE unlocked ()",
                    "CREATE TABLE item (id serial)",
                    "INSERT INTO item DEFAULT VALUES",
                    "BEGIN",
                    "DROP TABLE item");

            awaitComparison(leader);

            TestCluster.execute(client, "COMMIT");
        }
    }

    private static void awaitComparison(TestNode node) {
        long decidedIndex = Long.parseLong(String.valueOf(node.status("decidedIndex")));
        Awaitility.await("a comparison")
                .atMost(TIMEOUT)
                .until(() -> metric(node, "tables_confirmed_slot") >= decidedIndex);
    }

    /** Returns -1 while the node does not report the metric. */
    private static double metric(TestNode node, String name) {
        var value = Pattern.compile("(?m)^omnisql_" + name + "\\S* (\\S+)").matcher(node.get("/q/metrics"));
        return value.find() ? Double.parseDouble(value.group(1)) : -1;
    }
}
