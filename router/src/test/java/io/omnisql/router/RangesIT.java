package io.omnisql.router;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Moves, splits and changes of the groups, with groups of one node. */
@Tag("long")
@Tag("full")
class RangesIT {
    @TempDir
    Path folder;

    private TestDatabase twoGroups(String name, Function<Integer, Map<String, String>> settings) throws IOException {
        var database = new TestDatabase(folder.resolve(name));
        database.addGroup(1, settings.apply(1));
        database.addGroup(1, settings.apply(2));
        return database;
    }

    @Test
    void noClientSeesOldOrMissingRowsAfterAMove() throws Exception {
        try (TestDatabase database = twoGroups("moved", group -> Map.of())) {
            TestRouter mover = database.addRouter(Map.of());
            TestRouter cutOff = database.addRouter(Map.of());
            mover.execute(
                    "CREATE TABLE kv (key int PRIMARY KEY, n int DEFAULT 0)",
                    "INSERT INTO kv SELECT generate_series(1, 300)",
                    "CALL omnisql.shard_table('kv', 'key', '{101,201}')");
            cancelReachesTheRouterOfItsSession(database, mover, cutOff);
            routerThatWasCutOffGetsTheNewRows(mover, cutOff);
            oldSnapshotIsRefused(mover);
            keptPlansFollowTheMovesOfAnotherRouter(mover, cutOff);
            largeMoveWaitsForCommitsAtItsSource(mover);
            moveOfARouterThatIsCutOffDoesNotBlockOthers(mover, cutOff);
            database.group(1).node(1).kill();
            cancelReachesTheRouterOfItsSession(database, cutOff, mover);
            keysOfOtherGroupsWorkWhileOneIsDown(database, mover);
        }
    }

    private static void cancelReachesTheRouterOfItsSession(TestDatabase database, TestRouter own, TestRouter other)
            throws Exception {
        try (var client = new RawClient(own.sqlPort())) {
            client.send(FrontendMessage.query("SELECT pg_sleep(1000) FROM kv WHERE key = 150"));
            Awaitility.await()
                    .atMost(TestCluster.TIMEOUT)
                    .until(() -> !database.group(2)
                            .query("SELECT FROM pg_stat_activity WHERE wait_event = 'PgSleep'")
                            .isEmpty());
            client.cancelAt(other.sqlPort());
            assertThat(client.readAnswer().getLast()).contains("C57014");
        }
    }

    private static void routerThatWasCutOffGetsTheNewRows(TestRouter mover, TestRouter cutOff) throws Exception {
        List<String> queries = List.of(
                "SELECT n FROM kv WHERE key = 250",
                "SELECT sum(n) / count(*) FROM kv",
                "SELECT n FROM kv WHERE key + 0 = 250");
        try (Connection direct = cutOff.connect();
                Connection across = cutOff.connect();
                Connection tenant = cutOff.connect(Map.of("options", "-c omnisql.shard_key=250"));
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Connection> sessions = List.of(direct, across, tenant);
            for (int round = 1; round <= 2; round++) {
                cutOff.wires().forEach(Wire::cut);
                mover.execute("CALL omnisql.move_range('kv', 250, " + (3 - round) + ")", "UPDATE kv SET n = " + round);
                List<Future<List<String>>> answers = IntStream.range(0, sessions.size())
                        .mapToObj(i -> threads.submit(() -> TestCluster.query(sessions.get(i), queries.get(i))))
                        .toList();
                cutOff.wires().forEach(Wire::heal);
                for (Future<List<String>> answer : answers) {
                    assertThat(answer.get()).containsExactly(Integer.toString(round));
                }
            }
        }
    }

    private static void keptPlansFollowTheMovesOfAnotherRouter(TestRouter mover, TestRouter stale) throws SQLException {
        mover.execute(
                "CREATE TABLE counter (key int PRIMARY KEY, n int)",
                "INSERT INTO counter VALUES (1, 0)",
                "CALL omnisql.shard_table('counter', 'key', '{}')");
        try (Connection writer = stale.connect();
                Connection reader = stale.connect();
                PreparedStatement update = writer.prepareStatement("UPDATE counter SET n = n + 1 WHERE key = ?");
                PreparedStatement select = reader.prepareStatement("SELECT n FROM counter WHERE key = ?")) {
            update.setInt(1, 1);
            select.setInt(1, 1);
            for (int n = 1; n <= 520; n++) {
                if (n % 250 == 0) {
                    stale.wires().forEach(Wire::cut);
                    mover.execute("CALL omnisql.move_range('counter', 1, " + (3 - n / 250) + ")");
                    stale.wires().forEach(Wire::heal);
                }
                assertThat(update.executeUpdate()).isOne();
                try (ResultSet rows = select.executeQuery()) {
                    assertThat(rows.next() ? rows.getInt(1) : -1).isEqualTo(n);
                }
            }
        }
    }

    private static void largeMoveWaitsForCommitsAtItsSource(TestRouter router) throws SQLException {
        router.execute(
                "CREATE TABLE wide (key int PRIMARY KEY, pad text)",
                "INSERT INTO wide SELECT generate_series(1, 100), repeat('x', 100000)",
                "CALL omnisql.shard_table('wide', 'key', '{}')");
        var probe = new Wire.Trap(List.of("'omnisql_move'"), false, () -> {});
        router.wires().forEach(wire -> wire.set(probe));
        router.execute("CALL omnisql.move_range('wide', 1, 2)");
        assertThat(probe.sprung()).isCompleted();
        assertThat(router.query("SELECT sum(length(pad)) FROM wide")).containsExactly("10000000");
    }

    private static void oldSnapshotIsRefused(TestRouter router) throws SQLException {
        try (Connection repeatable = router.connect();
                Connection committed = router.connect()) {
            TestCluster.execute(
                    repeatable,
                    "BEGIN ISOLATION LEVEL REPEATABLE READ; SET LOCAL omnisql.shard_key = 150; SELECT 1; RESET omnisql.shard_key");
            TestCluster.execute(
                    committed, "BEGIN; SET LOCAL omnisql.shard_key = 150; SELECT 1; RESET omnisql.shard_key");
            router.execute("CALL omnisql.move_range('kv', 250, 2)");
            assertThat(TestDatabase.stateOf(repeatable, "SELECT * FROM kv WHERE key = 250"))
                    .isEqualTo("40001");
            assertThat(TestCluster.query(committed, "SELECT key FROM kv WHERE key = 250"))
                    .containsExactly("250");
        }
    }

    /** It is cut off while it holds the locks of the tables. */
    private static void moveOfARouterThatIsCutOffDoesNotBlockOthers(TestRouter other, TestRouter cutOff)
            throws Exception {
        var trap = new Wire.Trap(
                List.of("omnisql.arrange("), true, () -> cutOff.wires().forEach(Wire::cut));
        cutOff.wires().forEach(wire -> wire.set(trap));
        try (Connection connection = cutOff.connect()) {
            var state = CompletableFuture.supplyAsync(
                    () -> TestDatabase.stateOf(connection, "CALL omnisql.move_range('kv', 250, 1)"));
            trap.sprung().get(TestCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            other.execute("UPDATE kv SET n = 3 WHERE key = 250", "CALL omnisql.split_range('kv', 260)");
            cutOff.wires().forEach(Wire::heal);
            assertThat(state.get()).isNotEmpty();
            assertThat(TestCluster.query(connection, "SELECT count(*), max(n) FROM kv"))
                    .containsExactly("300|3");
        }
    }

    private static void keysOfOtherGroupsWorkWhileOneIsDown(TestDatabase database, TestRouter router) throws Exception {
        router.kill();
        router.start();
        router.awaitReady();
        try (Connection connection = router.connect()) {
            TestCluster.execute(connection, "UPDATE kv SET n = 4 WHERE key = 150");
            assertThat(TestCluster.query(connection, "SELECT count(*), max(n) FROM kv WHERE key >= 101"))
                    .containsExactly("200|4");
            assertThat(TestDatabase.stateOf(connection, "SELECT n FROM kv WHERE key = 1"))
                    .isEqualTo("57P03");
            assertThat(TestDatabase.stateOf(connection, "SELECT count(*) FROM kv"))
                    .isEqualTo("57P03");
            assertThat(TestDatabase.stateOf(connection, "CREATE TABLE other ()"))
                    .isEqualTo("57P03");
            database.group(1).recover();
            assertThat(TestCluster.query(connection, "SELECT count(*) FROM kv")).containsExactly("300");
        }
    }

    @Test
    void groupIsAddedFilledAndRemovedUnderLoad() throws Exception {
        try (TestDatabase database = twoGroups("grown", group -> Map.of())) {
            TestRouter router =
                    database.addRouter(Map.of("rebalance.automatic", "true", "rebalance.range-bytes-max", "3000000"));
            Bank.create(router);
            router.execute(
                    "CREATE ROLE clerk LOGIN PASSWORD 'clerk'; CREATE ROLE gone; GRANT SELECT ON account TO clerk, gone",
                    "REVOKE ALL ON account FROM gone; DROP ROLE gone",
                    "CREATE TABLE large (key int PRIMARY KEY, id serial, pad text)",
                    "SELECT setval('large_id_seq', 67108863) /* the groups get later blocks */",
                    "CALL omnisql.shard_table('large', 'key', '{}')",
                    "INSERT INTO large (key, pad) SELECT i, repeat('x', 400) FROM generate_series(1, 10000) i",
                    "UPDATE large SET id = 3 * 67108863 + 1 WHERE key = 10000 /* the first id of group 3 */");
            var bank = new Bank(List.of(router));
            try (bank) {
                awaitAnswer(
                        router,
                        "SELECT count(DISTINCT group_number) = 2 AND max(bytes) < 3000000 FROM omnisql.ranges WHERE table_name = 'large'::regclass");
                database.addGroup(1, Map.of());
                awaitAnswer(
                        router,
                        "SELECT count(*) = 1 FROM omnisql.groups WHERE group_number = 3 AND state = 'active' AND ranges > 0");
                router.execute(
                        "CALL omnisql.move_range('account', 150, 3)",
                        "CALL omnisql.move_range('large', 1, 3)",
                        "INSERT INTO large VALUES (0)");
                assertThat(blockOfLargeIds(database.group(3))).containsExactly("4");
                try (Connection clerk = router.connect(Map.of("user", "clerk", "password", "clerk"))) {
                    assertThat(TestCluster.query(clerk, "SELECT count(*) FROM account"))
                            .containsExactly("300");
                }
                bank.awaitProgress();
                router.execute("CALL omnisql.remove_group(2)");
                router.set("retired-groups", "3");
                router.await("/v1/groups", "\"number\":3,\"state\":\"REMOVED\"");
                bank.awaitProgress();
            }
            database.awaitNoPreparedTransactions();
            database.group(2).node(1).kill();
            database.group(3).node(1).kill();
            bank.check();
            assertThat(bank.errors().keySet()).as("%s", bank.errors()).isSubsetOf("40001", "40P01");
            assertThat(router.query("SELECT count(DISTINCT id), count(pad) FROM large"))
                    .containsExactly("10001|10000");
            router.execute("DROP TABLE large");
        }
    }

    private static List<String> blockOfLargeIds(TestCluster group) throws SQLException {
        return group.query("SELECT seqmax / 67108863 FROM pg_sequence WHERE seqrelid = 'large_id_seq'::regclass");
    }

    private static void awaitAnswer(TestRouter router, String condition) {
        Awaitility.await()
                .atMost(TestCluster.TIMEOUT.multipliedBy(2))
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() ->
                        assertThat(router.query(condition)).as(router.log()).containsExactly("t"));
    }

    @Test
    void allGroupsAreRestoredToOnePoint() throws Exception {
        Function<Integer, String> store =
                group -> folder.resolve("backups-" + group).toString();
        try (TestDatabase database =
                twoGroups("origin", group -> Map.of("OMNISQL_BACKUP_LOCATION", store.apply(group)))) {
            TestRouter router = database.addRouter(Map.of());
            Bank.create(router);
            List<TestNode> nodes =
                    List.of(database.group(1).node(1), database.group(2).node(1));
            nodes.forEach(node -> Awaitility.await()
                    .atMost(TestCluster.TIMEOUT)
                    .until(() -> node.get("/admin/v1/backups").contains("\"lastBackupAt\":\"")));
            try (var bank = new Bank(List.of(router))) {
                bank.awaitProgress();
                router.execute("CALL omnisql.create_restore_point('together')");
                bank.awaitProgress();
            }
            router.execute("DELETE FROM booking");
            // This answers when the WAL so far is in the store.
            nodes.forEach(node -> assertThat(node.order("/admin/v1/backups/restore-points", "{\"name\":\"end\"}")
                            .statusCode())
                    .isLessThan(300));
        }
        try (TestDatabase restored = twoGroups(
                "restored",
                group -> Map.of(
                        "OMNISQL_RESTORE_LOCATION", store.apply(group), "OMNISQL_RESTORE_TARGET_NAME", "together"))) {
            TestRouter router = restored.addRouter(Map.of());
            restored.awaitNoPreparedTransactions();
            Bank.checkBooks(router);
            assertThat(router.query("SELECT count(*) > 5 FROM booking")).containsExactly("t");
        }
    }
}
