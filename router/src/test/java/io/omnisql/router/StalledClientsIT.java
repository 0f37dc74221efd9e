package io.omnisql.router;

import static io.omnisql.router.TestDatabase.stateOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Other clients get their common snapshots, and commit, whatever a role without privileges leaves unfinished. */
@Tag("long")
@SuppressWarnings("NullAway.Init")
class StalledClientsIT {
    private static final Map<String, String> IDLER = Map.of("user", "idler", "password", "idler");

    private static TestDatabase database;
    private static TestRouter router;

    @BeforeAll
    static void start() throws IOException, SQLException {
        var shared = SharedDatabase.empty();
        database = shared.database();
        router = shared.router();
        Bank.create(router);
        router.execute("CREATE ROLE idler LOGIN PASSWORD 'idler'");
    }

    @Test
    void totalsAreRightWhileARoleKeepsTheLockOfTheBarrier() throws Exception {
        var bank = new Bank(List.of(router));
        try (Connection idler = router.connect(IDLER);
                bank) {
            TestCluster.execute(
                    idler,
                    "BEGIN",
                    "INSERT INTO omnisql.decision (id, token) VALUES (sha256('idle'), 'idle')",
                    "SET CONSTRAINTS ALL IMMEDIATE");
            assertThat(
                            database.group(1)
                                    .query(
                                            "SELECT FROM pg_locks WHERE relation = 'omnisql.commit_barrier'::regclass AND mode = 'RowExclusiveLock'"))
                    .isNotEmpty();

            for (int i = 0; i < 3; i++) {
                bank.awaitProgress();
            }
        }
        bank.check();
    }

    /** A node spends a second id, and a round of consensus, on a transaction whose id a client may have seen. */
    @Test
    void idInTheDecisionCostsNoRoundOfConsensus() throws SQLException {
        int commits = 100;
        router.execute("CREATE TABLE pair (key int)", "CALL omnisql.shard_table('pair', 'key', '{100}')");
        long before = nextIdOfHome();
        try (Connection client = router.connect()) {
            for (int i = 0; i < commits; i++) {
                TestCluster.execute(
                        client, "BEGIN; INSERT INTO pair VALUES (1); INSERT INTO pair VALUES (150); COMMIT");
            }
        }

        assertThat(nextIdOfHome() - before).isBetween((long) commits, 2L * commits - 1);
    }

    /** A node does not look into these functions, so it would not wait for consensus on the id. */
    @Test
    void noFunctionOfTheGroupsShowsAClientItsTransactionId() throws SQLException {
        assertThat(database.group(1).query("""
                        SELECT proname FROM pg_proc
                        WHERE pronamespace = 'omnisql'::regnamespace AND prorettype = 'xid8'::regtype AND has_function_privilege('public', oid, 'EXECUTE')""")).isEmpty();
    }

    private static long nextIdOfHome() throws SQLException {
        return Long.parseLong(
                database.group(1).query("SELECT pg_current_xact_id()").getFirst());
    }

    @Test
    void clientThatWaitsForALogIndexDoesSoAfterItsBarrier() throws Exception {
        var confirmed = new Wire.Trap(List.of("linearizable */ SELECT; COMMIT"), true, () -> {});
        try (Connection idler = router.connect(IDLER)) {
            TestCluster.execute(
                    idler,
                    "SET omnisql.shard_table = account; SET omnisql.shard_key = 1; SET omnisql.shard_snapshot = common",
                    "SET omnisql.timeout = '3s'",
                    "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM pg_class; COMMIT", // The groups now
                    // have these
                    // settings.
                    "SET omnisql.not_before = '1000000000000'",
                    "BEGIN ISOLATION LEVEL REPEATABLE READ");
            router.wires().forEach(wire -> wire.set(confirmed));

            assertThat(stateOf(idler, "SELECT count(*) FROM pg_class")).isEqualTo("57P03");

            assertThat(confirmed.sprung()).isCompleted();
        }
    }
}
