package io.omnisql.router;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.testkit.TestCluster;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A write with an idempotency key runs once, in whichever group its retry arrives. */
@Tag("long")
class KeyedWritesIT {
    @SuppressWarnings("NullAway.Init")
    private static TestDatabase database;

    @SuppressWarnings("NullAway.Init")
    private static TestRouter router;

    @BeforeAll
    static void start() throws Exception {
        SharedDatabase shared = SharedDatabase.empty();
        database = shared.database();
        router = shared.router();
        router.execute("SELECT lo_create(0)", /* From here on the groups assign different object ids. */ """
                CREATE ROLE till LOGIN PASSWORD 'till';
                ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO till;
                CREATE TYPE state AS ENUM ('open');
                CREATE FUNCTION drawn() RETURNS int LANGUAGE sql RETURN current_setting('application_name')::int;
                CREATE TABLE ticket (key int DEFAULT drawn(), id uuid DEFAULT gen_random_uuid());
                CREATE FUNCTION sell() RETURNS uuid LANGUAGE sql AS 'INSERT INTO ticket DEFAULT VALUES RETURNING id';
                CALL omnisql.shard_table('ticket', 'key', '{100}')""");
    }

    @AfterAll
    static void revokeDefaultPrivileges() throws SQLException {
        router.execute("ALTER DEFAULT PRIVILEGES REVOKE ALL ON TABLES FROM till");
    }

    /** The statement's text is also its key. */
    private static List<String> write(String sql, int drawn) throws SQLException {
        try (Connection till = router.connect(
                Map.of("user", "till", "password", "till", "ApplicationName", Integer.toString(drawn)))) {
            TestCluster.execute(till, "SET omnisql.idempotency_key = '" + sql + "'");
            return TestCluster.query(till, sql);
        }
    }

    private static List<String> insert(String table, int key) throws SQLException {
        return write("INSERT INTO " + table + " VALUES (" + key + ") RETURNING *", 0);
    }

    private static void create(String table) throws SQLException {
        router.execute(
                "CREATE TABLE " + table + " (key int, state state DEFAULT 'open', id uuid DEFAULT gen_random_uuid())");
    }

    @Test
    void keyCountsWithTheSettingsOfItsSession() throws SQLException {
        List<String> first = sellWith("-c app.tenant=a -c search_path=a,public");

        assertThat(sellWith("", "SET app.tenant = 'a'", "SET search_path = a, public", "SET app.other = ''"))
                .isEqualTo(first);
        assertThatThrownBy(() -> sellWith("-c search_path=a,public", "SET app.tenant = 'b'"))
                .hasFieldOrPropertyWithValue("SQLState", "22023");
        assertThatThrownBy(() -> sellWith("-c app.tenant=a")).hasFieldOrPropertyWithValue("SQLState", "22023");
    }

    private static List<String> sellWith(String options, String... settings) throws SQLException {
        try (Connection till = router.connect(Map.of("user", "till", "password", "till", "options", options))) {
            TestCluster.execute(till, settings);
            TestCluster.execute(till, "SET omnisql.idempotency_key = 'order-1'");
            return TestCluster.query(till, "INSERT INTO ticket VALUES (170) RETURNING id");
        }
    }

    @Test
    void keyFollowsItsRowWhenTheTableIsSharded() throws SQLException {
        create("sharded");
        List<String> first = insert("sharded", 150);
        router.execute("SELECT pg_omnisql.store_result('forged', 'T is no description', true, now(), now())");

        router.execute("CALL omnisql.shard_table('sharded', 'key', '{100}')");

        assertThat(insert("sharded", 150)).isEqualTo(first);
        assertThat(router.query("TABLE sharded")).isEqualTo(first);
    }

    @Test
    void keysFollowARangeAlsoFromTheLastMomentBeforeItsLock() throws Exception {
        create("moved");
        router.execute("CALL omnisql.shard_table('moved', 'key', '{100}')");
        List<String> early = insert("moved", 150);
        var late = new FutureTask<>(() -> insert("moved", 151));
        var trap = new Wire.Trap(List.of("LOCK public.moved"), false, late);
        router.wires().forEach(wire -> wire.set(trap));

        router.execute("CALL omnisql.move_range('moved', 150, 1)");

        assertThat(insert("moved", 150)).isEqualTo(early);
        assertThat(insert("moved", 151)).isEqualTo(late.resultNow());
        assertThat(router.query("SELECT count(*) FROM moved")).containsExactly("2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT INTO ticket DEFAULT VALUES RETURNING id",
                "INSERT INTO ticket VALUES (1 * drawn()) RETURNING id",
                "SELECT sell()"
            })
    void retryThatComputesAnotherShardKeyGetsTheFirstResult(String sql) throws SQLException {
        List<String> first = write(sql, 150);

        assertThat(write(sql, 50)).isEqualTo(first);
        assertThat(router.query("SELECT FROM ticket WHERE key = 50")).isEmpty();
    }

    /** A group's node honours such a key, because it has not measured a day. */
    @Test
    void retryFindsAKeyThatHasExpiredOnlyByTheClockOfItsLeader() throws SQLException {
        String sql = "SELECT sell() AS ahead";
        List<String> first = write(sql, 155);
        try (Connection superuser = database.group(2).leader().connectToPostgres(TestCluster.DATABASE)) {
            assertThat(TestCluster.query(superuser, """
                    UPDATE pg_omnisql.idempotency_keys SET expires = expires - interval '2 days' WHERE key = '%s' RETURNING 1""".formatted(sql))).hasSize(1);
        }

        assertThat(write(sql, 55)).isEqualTo(first);
        assertThat(router.query("SELECT FROM ticket WHERE key = 55")).isEmpty();
    }

    @Test
    void retryFindsAKeyInTheStoreOfAnEarlierRelease() throws SQLException {
        String sql = "SELECT sell() AS former";
        List<String> first = write(sql, 156);
        try (Connection superuser = database.group(2).leader().connectToPostgres(TestCluster.DATABASE)) {
            TestCluster.execute(
                    superuser, "SET event_triggers = off", "DROP FUNCTION pg_omnisql.claim_key(bytea, timestamptz)");
        }

        assertThat(write(sql, 56)).isEqualTo(first);
    }

    @Test
    void retryWaitsForAnAttemptThatIsBetweenTwoGroups() throws SQLException {
        String sql = "SELECT sell() AS overtaken";
        var retry = new FutureTask<>(() -> write(sql, 60));
        router.wires().getLast().set(new Wire.Trap(List.of("SET  omnisql.idempotency_key"), false, () -> {
            Thread.startVirtualThread(retry);
            Awaitility.await()
                    .atMost(TestCluster.TIMEOUT)
                    .until(() -> retry.isDone()
                            || !router.query("SELECT FROM pg_locks WHERE locktype = 'advisory' AND NOT granted")
                                    .isEmpty());
        }));

        List<String> first = write(sql, 160);

        assertThat(retry).succeedsWithin(TestCluster.TIMEOUT).isEqualTo(first);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DO 'BEGIN PERFORM sell(); END'",
                "SELECT sell(); SELECT sell()",
                "SET LOCAL lock_timeout = 900; SELECT sell()"
            })
    void keyInAHintIsRefusedWhereItWouldBeIgnored(String sql) throws SQLException {
        try (Connection connection = router.connect(Map.of("ApplicationName", "70"))) {
            assertThat(TestDatabase.stateOf(connection, "/* omnisql: idempotency_key=hint */ " + sql))
                    .isEqualTo("0A000");
        }
    }

    /** The lost connection has freed the lock, so another attempt can commit before the router is connected again. */
    @Test
    void attemptThatLosesGroupOneSearchesAgain() throws SQLException {
        String sql = "SELECT sell() AS interrupted";
        var retry = new FutureTask<>(() -> write(sql, 165));
        Wire wire = router.wires().getFirst();
        wire.set(new Wire.Trap(List.of("SET  omnisql.idempotency_key", sql), false, () -> {
            wire.set(new Wire.Trap(List.of("user\0till"), false, retry));
            throw new IllegalStateException("This ends the connection");
        }));

        List<String> first = write(sql, 65);

        assertThat(retry).succeedsWithin(TestCluster.TIMEOUT).isEqualTo(first);
    }

    @Test
    void emptyHintStandsForNoKeyAcrossGroups() throws SQLException {
        router.execute(
                "SET omnisql.idempotency_key = 'unused'",
                "/* omnisql: idempotency_key= */ INSERT INTO ticket VALUES (80), (180)");

        assertThat(router.query("SELECT key FROM ticket WHERE key % 100 = 80 ORDER BY key"))
                .containsExactly("80", "180");
    }
}
