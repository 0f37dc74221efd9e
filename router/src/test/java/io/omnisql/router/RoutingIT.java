package io.omnisql.router;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.postgres.login.RouterSecret;
import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.router.catalog.Groups;
import io.omnisql.testkit.PlainPostgres;
import io.omnisql.testkit.TestCluster;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;
import org.postgresql.jdbc.AutoSave;
import org.postgresql.jdbc.PreferQueryMode;

/** What a client sees through a router in front of two groups. */
@Tag("long")
@Tag("full")
class RoutingIT {
    @TempDir
    static Path folder;

    @SuppressWarnings("NullAway.Init")
    private static TestDatabase database;

    @SuppressWarnings("NullAway.Init")
    private static TestRouter router;

    @BeforeAll
    static void start() throws Exception {
        SharedDatabase shared = SharedDatabase.empty();
        database = shared.database();
        router = shared.router();
        router.execute(
                "CREATE TABLE fixed (key int PRIMARY KEY, value text)",
                "INSERT INTO fixed SELECT i, i FROM generate_series(1, 300) i",
                "CALL omnisql.shard_table('fixed', 'key', '{101,201}')",
                "CREATE TABLE single (n int)");
    }

    /** Keys 101 to 200 are in group 2, the others in group 1. */
    private static void create(String table, String moreColumns) throws SQLException {
        router.execute(
                "CREATE TABLE " + table + " (key int PRIMARY KEY, value text" + moreColumns + ")",
                "CALL omnisql.shard_table('" + table + "', 'key', '{101,201}')");
    }

    private static List<String> outcome(Connection connection, String sql) {
        try {
            return TestCluster.query(connection, sql).stream().sorted().toList();
        } catch (SQLException e) {
            return List.of("error " + e.getSQLState());
        }
    }

    @Test
    void randomStatementsGiveTheAnswersOfOnePostgres() throws Exception {
        long seed = TestDatabase.seed();
        var statements = new RandomStatements(seed);
        try (var plain = new PlainPostgres();
                Connection one = plain.connect();
                Connection sharded = router.connect()) {
            List<Connection> both = List.of(one, sharded);
            for (Connection connection : both) {
                connection.unwrap(PGConnection.class).setAutosave(AutoSave.ALWAYS); // A block goes on after an error.
                TestCluster.execute(connection, RandomStatements.SCHEMA.toArray(String[]::new));
            }
            TestCluster.execute(sharded, RandomStatements.SHARDING.toArray(String[]::new));
            int count = Integer.getInteger("statements", 500);
            for (int i = 0; i < count; i++) {
                if (i == 250) {
                    TestCluster.execute(
                            sharded, "CALL omnisql.split_range('a', 150)", "CALL omnisql.move_range('b', 150, 1)");
                }
                for (Connection connection :
                        both) { // The first fifth of each hundred is a block, and every second block is rolled back.
                    if (i % 200 == 120) {
                        connection.rollback();
                    }
                    connection.setAutoCommit(i % 100 >= 20);
                }
                String sql = i % 5 == 0 ? statements.change() : statements.query();
                assertThat(outcome(sharded, sql)).as("-Dseed=%d: %s", seed, sql).isEqualTo(outcome(one, sql));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"simple", "extended"})
    void statementOnOneKeyGoesStraightToItsGroup(String protocol) throws Exception {
        String table = "kv_" + protocol;
        create(table, "");
        long refusals = router.metric("omnisql_router_refusals_total");
        try (Connection connection = router.connect(Map.of("preferQueryMode", protocol));
                PreparedStatement upsert = connection.prepareStatement("INSERT INTO " + table
                        + " (value, key) VALUES (?, ?) ON CONFLICT (key) DO UPDATE SET value = excluded.value");
                PreparedStatement select =
                        connection.prepareStatement("SELECT value FROM " + table + " WHERE key = ?")) {
            for (String level : List.of("local", "leader", "linearizable")) {
                TestCluster.execute(connection, "SET omnisql.read_level = " + level);
                assertThat(TestCluster.query(connection, "SHOW omnisql.read_level"))
                        .containsExactly(level);
                for (int key : List.of(-5, 100, 101, 200, 201, 100, 101)) {
                    upsert.setString(1, level + key);
                    upsert.setInt(2, key);
                    assertThat(upsert.executeUpdate()).isOne();
                    select.setInt(1, key);
                    try (ResultSet rows = select.executeQuery()) {
                        assertThat(rows.next() ? rows.getString(1) : "").isEqualTo(level + key);
                    }
                }
            }
        }
        assertThat(router.metric("omnisql_router_refusals_total")).isEqualTo(refusals);
        assertThat(database.group(2).query("SELECT key FROM " + table + " ORDER BY 1"))
                .containsExactly("101", "200");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT INTO fixed VALUES (1), (150) ON CONFLICT (key) DO UPDATE SET value = (SELECT 'x')",
                "UPDATE fixed SET key = 1000 WHERE key = 150",
                "MERGE INTO fixed USING (VALUES (1), (150)) AS s (k) ON key = k WHEN MATCHED THEN DELETE",
                "DO 'BEGIN UPDATE fixed SET value = 0; PERFORM FROM fixed; END'",
                "SELECT count(*) FROM ONLY single, fixed",
                "SELECT pg_advisory_xact_lock(key) FROM fixed",
                "SELECT set_config('app.k' || key, value, false) FROM fixed WHERE key = 150",
                "SELECT current_database() FROM fixed",
                "SET default_transaction_isolation = serializable; COMMIT; SELECT count(*) FROM fixed",
                "SET omnisql.shard_key = 150; SET omnisql.shard_table = fixed; SELECT * FROM single",
                "SET omnisql.idempotency_key = 'k'; UPDATE fixed SET value = value",
                "SET extra_float_digits = 0; SELECT count(*) FROM fixed",
                "DO 'BEGIN TRUNCATE fixed; END'",
                "DO 'BEGIN CREATE TABLE hidden (n int); PERFORM FROM fixed; END'",
                "CREATE MATERIALIZED VIEW copied AS TABLE fixed",
                "CREATE TEMP TABLE scratch (n int)",
                "CREATE VIEW map AS TABLE omnisql.ranges",
                "ALTER TABLE fixed ADD id serial",
                "CREATE DATABASE other",
                "COPY omnisql_ranges.t1_r3 TO STDOUT",
                "DO 'BEGIN LISTEN news; END'",
                "BEGIN; PREPARE TRANSACTION 'own'",
                "CALL omnisql.remove_group(1)"
            })
    void whatCannotBeRightIsRefusedWithAHintAndChangesNothing(String sql) throws SQLException {
        try (Connection connection = router.connect()) {
            assertThatThrownBy(() -> TestCluster.execute(
                            connection, sql.contains("'BEGIN") ? new String[] {sql} : sql.split("; ", -1)))
                    .hasMessageContaining("Hint")
                    .isInstanceOfSatisfying(
                            SQLException.class,
                            e -> assertThat(e.getSQLState()).as(e.getMessage()).isEqualTo("0A000"));
        }
        assertThat(router.query("SELECT count(*), sum(value::int) FROM fixed")).containsExactly("300|45150");
    }

    @Test
    void guardsSeeThroughFunctionsThatCatchErrors() throws SQLException {
        router.execute("""
                CREATE FUNCTION counted() RETURNS bigint LANGUAGE plpgsql AS
                'BEGIN RETURN (SELECT count(*) FROM fixed); EXCEPTION WHEN OTHERS THEN RETURN -1; END'""");
        assertThat(router.query("SELECT counted() FROM fixed WHERE key = 150")).containsExactly("300");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'bad', 'key', '{201,101}'       | 22023
            'bad', 'key', '{101,101}'       | 22023
            'bad', 'key', '{101,NULL}'      | 22023
            'bad', 'key', '{x}'             | 22P02
            'bad', 'key'                    | 22023
            'bad', 'missing', '{1}'         | 42703
            'bad', 'value', '{m}'           | 0A000
            'bad', 'value', NULL, 'fixed'   | 22023
            'bad', 'key', '{5}', 'fixed'    | 22023
            'bad', 'key', NULL, 'single'    | 22023
            'missing', 'key', '{1}'         | 42P01
            'fixed', 'key', '{1}'           | 42710
            NULL, 'key', '{1}'              | 22004
            """)
    void badShardingIsRefusedAndLeavesTheTable(String arguments, String state) throws SQLException {
        try (Connection connection = router.connect()) {
            TestCluster.execute(
                    connection,
                    "CREATE TABLE IF NOT EXISTS bad (key int PRIMARY KEY, value text)",
                    "INSERT INTO bad VALUES (1, 'a') ON CONFLICT DO NOTHING");
            assertThat(TestDatabase.stateOf(connection, "CALL omnisql.shard_table(" + arguments + ")"))
                    .isEqualTo(state);
            assertThat(TestCluster.query(connection, "SELECT * FROM ONLY bad")).containsExactly("1|a");
        }
    }

    @Test
    void shardingKeepsConstraintsTriggersViewsAndSequences() throws SQLException {
        try (Connection connection = router.connect()) {
            TestCluster.execute(
                    connection,
                    "CREATE SCHEMA \"Odd %s\"; SET search_path = \"Odd %s\"",
                    """
                    CREATE TABLE "Rich's" ("the key" int PRIMARY KEY CHECK ("the key" <> 13), value text, id serial,
                      number bigint GENERATED ALWAYS AS IDENTITY, twice int GENERATED ALWAYS AS (2 * "the key") STORED);
                    CREATE FUNCTION shout() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.value := NEW.value || ''!''; RETURN NEW; END';
                    CREATE TRIGGER shout BEFORE INSERT ON "Rich's" FOR EACH ROW EXECUTE FUNCTION shout();
                    CREATE VIEW seen AS SELECT value, twice FROM "Rich's";
                    INSERT INTO "Rich's" VALUES (1, 'a'), (150, 'b');
                    CALL omnisql.shard_table('"Rich''s"', 'the key', ARRAY[101])""",
                    "INSERT INTO \"Rich's\" VALUES (2, 'c')",
                    "INSERT INTO \"Rich's\" VALUES (151, 'd')",
                    "INSERT INTO \"Rich's\" VALUES (3, 'e'), (152, 'f')",
                    "CALL omnisql.move_range('\"Rich''s\"', 1, 2)");
            assertThat(TestCluster.query(connection, "SELECT * FROM seen ORDER BY 1"))
                    .containsExactly("a!|2", "b!|300", "c!|4", "d!|302", "e!|6", "f!|304");
            assertThat(TestCluster.query(
                            connection, "SELECT count(DISTINCT id), count(DISTINCT number) FROM \"Rich's\""))
                    .containsExactly("6|6");
            assertThat(TestDatabase.stateOf(connection, "INSERT INTO \"Rich's\" VALUES (13)"))
                    .isEqualTo("23514");
            assertThat(TestDatabase.stateOf(connection, "INSERT INTO \"Rich's\" VALUES (150)"))
                    .isEqualTo("23505");
            try (ResultSet keys = connection.getMetaData().getPrimaryKeys(null, null, "Rich's")) {
                assertThat(keys.next()).isTrue();
            }
            TestCluster.execute(connection, "DROP SCHEMA \"Odd %s\" CASCADE");
        }
    }

    @Test
    void definitionReachesAllGroupsOrNone() throws SQLException {
        create("defined", "");
        try (Connection connection = router.connect()) {
            TestCluster.execute(connection, "INSERT INTO defined VALUES (1, 'a'), (150, NULL)");
            assertThat(TestDatabase.stateOf(connection, "ALTER TABLE defined ADD more int, ALTER value SET NOT NULL"))
                    .isEqualTo("23502");
            TestCluster.execute(
                    connection,
                    "BEGIN; ALTER TABLE defined ADD kept int DEFAULT 7; SAVEPOINT s; ALTER TABLE defined ADD undone int; ROLLBACK TO s",
                    "UPDATE defined SET kept = 8 WHERE key = 150; ALTER TABLE defined RENAME key TO k; COMMIT");
            assertThat(TestCluster.query(connection, "SELECT * FROM defined ORDER BY k"))
                    .containsExactly("1|a|7", "150|null|8");
            TestCluster.execute(connection, "VACUUM ANALYZE defined", "TRUNCATE defined");
            assertThat(TestCluster.query(connection, "SELECT * FROM defined")).isEmpty();
        }
        try (Connection direct = database.group(2).connect(1, "leader")) {
            assertThat(TestDatabase.stateOf(direct, "DROP TABLE defined")).isEqualTo("0A000");
            assertThat(TestDatabase.stateOf(direct, "INSERT INTO defined VALUES (1)"))
                    .isEqualTo("P0004");
        }
    }

    @Test
    void transactionAcrossGroupsIsAtomic() throws SQLException {
        create("atomic", ", UNIQUE (key, value) DEFERRABLE INITIALLY DEFERRED");
        router.execute(
                "CREATE FUNCTION veto() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE check_violation; END'",
                "CREATE CONSTRAINT TRIGGER veto AFTER INSERT ON atomic INITIALLY DEFERRED FOR EACH ROW WHEN (NEW.value = 'veto') EXECUTE FUNCTION veto()");
        try (Connection connection = router.connect()) {
            for (String failing : List.of(
                    "INSERT INTO atomic VALUES (1, 'veto'), (150, 'a')",
                    "INSERT INTO atomic VALUES (1, 'a'), (150, 'veto')",
                    "BEGIN; INSERT INTO atomic VALUES (1, 'a'); INSERT INTO atomic VALUES (150, 'veto'); COMMIT",
                    "INSERT INTO atomic VALUES (1, 'a'); INSERT INTO atomic VALUES (150, 'a'); SELECT 1 / 0")) {
                assertThat(TestDatabase.stateOf(connection, failing))
                        .as(failing)
                        .isIn("23514", "22012");
                assertThat(TestCluster.query(connection, "TABLE atomic"))
                        .as(failing)
                        .isEmpty();
            }
            TestCluster.execute(
                    connection,
                    "BEGIN; INSERT INTO atomic VALUES (1, 'a'); SAVEPOINT s; INSERT INTO atomic VALUES (2, 'a'), (150, 'a')");
            assertThat(TestDatabase.stateOf(connection, "INSERT INTO atomic VALUES (1, 'b')"))
                    .isEqualTo("23505");
            assertThat(TestDatabase.stateOf(connection, "INSERT INTO atomic VALUES (151, 'b')"))
                    .isEqualTo("25P02");
            TestCluster.execute(
                    connection, "ROLLBACK TO s; INSERT INTO atomic VALUES (152, 'c'); RELEASE s; COMMIT AND CHAIN");
            TestCluster.execute(connection, "DELETE FROM atomic; ROLLBACK");
            assertThat(TestCluster.query(connection, "SELECT key FROM atomic ORDER BY 1"))
                    .containsExactly("1", "152");
        }
        database.awaitNoPreparedTransactions();
    }

    @Test
    void deadlockAcrossGroupsEnds() throws Exception {
        try (Connection one = router.connect();
                Connection other = router.connect()) {
            TestCluster.execute(one, "BEGIN; SELECT FROM fixed WHERE key = 1 FOR UPDATE");
            TestCluster.execute(other, "BEGIN; SELECT FROM fixed WHERE key = 150 FOR UPDATE");
            var first = CompletableFuture.supplyAsync(
                    () -> TestDatabase.stateOf(one, "SELECT FROM fixed WHERE key = 150 FOR UPDATE"));
            String second = TestDatabase.stateOf(other, "SELECT FROM fixed WHERE key = 1 FOR UPDATE");
            assertThat(List.of(first.get(), second)).contains("40P01").isSubsetOf("", "40P01");
        }
    }

    @Test
    void settingsFollowTheSessionIntoEveryGroup() throws SQLException {
        String seen =
                "SELECT DISTINCT current_setting('app.name', true) || current_setting('work_mem') FROM fixed WHERE key IN ";
        try (Connection connection = router.connect(Map.of("options", "-c app.name=first"))) {
            List<String> steps = List.of(
                    "SET work_mem = '5MB'", "first5MB",
                    "BEGIN; SET LOCAL app.name = local", "local5MB",
                    "SAVEPOINT s; SELECT set_config('work_mem', '6MB', false)", "local6MB",
                    "ROLLBACK TO s", "local5MB",
                    "SET work_mem = '7MB'; COMMIT", "first7MB",
                    "DISCARD ALL", "first4MB");
            for (int i = 0; i < steps.size(); i += 2) {
                TestCluster.execute(connection, steps.get(i));
                for (String keys : List.of("(1)", "(150)", "(1, 150)")) {
                    assertThat(TestCluster.query(connection, seen + keys))
                            .as(steps.get(i) + keys)
                            .containsExactly(steps.get(i + 1));
                }
            }
            assertThat(TestDatabase.stateOf(connection, "SET omnisql.read_level = fast"))
                    .isEqualTo("22023");
        }
    }

    @Test
    void localSettingOfSetConfigReachesEveryGroupAndItsValuesCountAsNoSettings() throws SQLException {
        try (Connection connection = router.connect();
                PreparedStatement set = connection.prepareStatement("SELECT set_config('app.tenant', ?, true)")) {
            connection.setAutoCommit(false);
            for (int i = 0; i <= 1_100; i++) {
                set.setString(1, "shop" + i + ".example");
                set.execute();
            }
            for (String keys : List.of("(1)", "(150)", "(1, 150)")) {
                assertThat(TestCluster.query(
                                connection,
                                "SELECT DISTINCT current_setting('app.tenant', true) FROM fixed WHERE key IN " + keys))
                        .containsExactly("shop1100.example");
            }
        }
    }

    @Test
    void shardKeySendsTheSessionToOneGroup() throws SQLException {
        try (Connection connection = router.connect(Map.of("options", "-c omnisql.shard_table=fixed"))) {
            String count = "SELECT count(*) FROM fixed";
            TestCluster.execute(connection, "BEGIN; SET LOCAL omnisql.shard_key = 150");
            assertThat(TestCluster.query(connection, count)).containsExactly("100");
            TestCluster.execute(connection, "CREATE TEMP SEQUENCE counter", "SELECT setval('counter', 5)");
            assertThat(TestCluster.query(connection, "SELECT nextval('counter')"))
                    .containsExactly("6");
            TestCluster.execute(connection, "CREATE TEMP TABLE own AS TABLE fixed; DROP TABLE own; COMMIT");
            assertThat(TestCluster.query(connection, count)).containsExactly("300");
            TestCluster.execute(connection, "SET omnisql.shard_key = 1");
            assertThat(TestCluster.query(connection, count)).containsExactly("200");
        }
    }

    @Test
    void idempotencyKeyWritesOnce() throws SQLException {
        create("keyed", ", n int DEFAULT 1");
        String upsert = "INSERT INTO keyed VALUES (150) ON CONFLICT (key) DO UPDATE SET n = keyed.n + 1";
        try (Connection connection = router.connect()) {
            TestCluster.execute(
                    connection,
                    "SET omnisql.idempotency_key = a",
                    upsert,
                    "SET omnisql.idempotency_key = a",
                    upsert,
                    upsert);
            assertThat(TestCluster.query(connection, "SELECT n FROM keyed")).containsExactly("2");
        }
    }

    @Test
    void cursorsPortalsCopyAndPreparedStatementsWork() throws Exception {
        create("bulk", "");
        try (Connection connection = router.connect()) {
            var copy = connection.unwrap(PGConnection.class).getCopyAPI();
            String rows = IntStream.range(0, 5_000)
                    .mapToObj(key -> key + "\t" + "x".repeat(50) + "\n")
                    .collect(Collectors.joining());
            assertThat(copy.copyIn("COPY bulk FROM STDIN", new StringReader(rows)))
                    .isEqualTo(5_000);
            assertThatThrownBy(() -> copy.copyIn("COPY bulk FROM STDIN", new StringReader("-1\ta\n" + rows)))
                    .hasMessageContaining("duplicate");
            var out = new StringWriter();
            copy.copyOut("COPY (SELECT * FROM bulk ORDER BY key) TO STDOUT", out);
            assertThat(out.toString()).isEqualTo(rows);
            TestCluster.execute(
                    connection, "PREPARE p (int) AS SELECT count(*) FROM bulk WHERE key <= $1 AND key > 120");
            assertThat(TestCluster.query(connection, "EXECUTE p (130)")).containsExactly("10");
            assertThat(TestCluster.query(connection, "EXECUTE p (220)")).containsExactly("100");
            TestCluster.execute(connection, "DEALLOCATE p");
            assertThat(TestDatabase.stateOf(connection, "EXECUTE p (1)")).isEqualTo("26000");
            connection.setAutoCommit(false);
            TestCluster.execute(connection, "DECLARE c1 CURSOR FOR SELECT key FROM bulk WHERE key < 3 ORDER BY 1");
            for (String where : List.of("key < 4000", "key BETWEEN 1000 AND 4999")) {
                try (Statement statement = connection.createStatement()) {
                    statement.setFetchSize(900);
                    int count = 0;
                    for (ResultSet all = statement.executeQuery("SELECT * FROM bulk WHERE " + where);
                            all.next();
                            count++) {
                        if (count % 1_000 == 0) {
                            TestCluster.execute(connection, "UPDATE bulk SET value = 'seen' WHERE key IN (1, 150)");
                        }
                    }
                    assertThat(count).isEqualTo(4_000);
                }
            }
            assertThat(TestCluster.query(connection, "FETCH 2 FROM c1")).containsExactly("0", "1");
            connection.commit();
        }
    }

    /** Runs the query often enough for a plan that the group keeps, on keys at the bounds of the ranges. Each has its own value. */
    private static void assertLookups(PreparedStatement select, String suffix) throws SQLException {
        for (int round = 0; round < 12; round++) {
            for (int key : List.of(-5, 100, 101, 150, 200, 201, 301)) {
                select.setInt(1, key);
                try (ResultSet rows = select.executeQuery()) {
                    assertThat(rows.next() ? rows.getString(1) : "none").isEqualTo(key > 300 ? "none" : key + suffix);
                }
            }
        }
    }

    @Test
    void groupKeepsThePlanOfAQueryByKeyUntilItsRangeMoves() throws SQLException {
        create("looked_up", "");
        router.execute("INSERT INTO looked_up SELECT i, i FROM generate_series(-5, 300) i");
        String plans =
                "SELECT count(*) FROM pg_prepared_statements WHERE statement ~ 'FROM looked_[u]p' AND generic_plans > 0";
        try (Connection connection = router.connect();
                PreparedStatement select =
                        connection.prepareStatement("SELECT value FROM looked_up l WHERE l.key = ? LIMIT 1")) {
            assertLookups(select, "");
            assertThat(TestCluster.query(connection, plans))
                    .as("the ranges of group 1")
                    .containsExactly("2");
            select.setNull(1, Types.INTEGER);
            assertThat(select.executeQuery().next()).isFalse();

            router.execute(
                    "CALL omnisql.split_range('looked_up', 150)",
                    "CALL omnisql.move_range('looked_up', 201, 2)",
                    "UPDATE looked_up SET value = key || '!'");
            assertLookups(select, "!");
            assertThat(TestCluster.query(connection, plans)).containsExactly("1");

            TestCluster.execute(connection, "DEALLOCATE ALL");
            assertThat(TestCluster.query(connection, plans)).containsExactly("0");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT a.value FROM joined a JOIN joined b USING (key) WHERE a.key = ?",
                "SELECT value FROM joined WHERE key = ? OR key = 150 AND value = 'x'",
                "SELECT value FROM joined WHERE key = ? AND (SELECT count(*) FROM joined) = 306"
            })
    void queryByKeyThatNeedsOtherRangesStaysRight(String sql) throws SQLException {
        router.execute("DROP TABLE IF EXISTS joined");
        create("joined", "");
        router.execute("INSERT INTO joined SELECT i, i FROM generate_series(-5, 300) i");
        try (Connection connection = router.connect();
                PreparedStatement select = connection.prepareStatement(sql)) {
            assertLookups(select, "");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"simple", "extended"})
    void groupKeepsThePlanOfARepeatedQueryThatIsNotPrepared(String protocol) throws SQLException {
        String table = "repeated_" + protocol;
        create(table, "");
        router.execute("INSERT INTO " + table + " SELECT i, i FROM generate_series(-5, 300) i");
        String plans =
                "SELECT count(*) FROM pg_prepared_statements WHERE statement ~ 'repeate[d]' AND generic_plans > 0";
        String query = "SELECT value, * FROM " + table + " WHERE key = ?";
        try (Connection connection = router.connect(Map.of("preferQueryMode", protocol, "prepareThreshold", "0"))) {
            assertUnpreparedLookups(connection, query, "");
            assertThat(TestCluster.query(connection, plans)).containsExactly("2");
            assertUnpreparedLookups(connection, query + " OR key = 150 AND value IS NULL", "");

            for (int group = 1;
                    group <= 2;
                    group++) { // As by another router, of whose change this one has not heard yet.
                try (Connection direct = database.group(group).connect(1, "leader")) {
                    TestCluster.execute(
                            direct, "SET omnisql_shard.mode = schema", "ALTER TABLE " + table + " ADD more int");
                }
            }
            assertUnpreparedLookups(connection, query, "");

            router.execute(
                    "CALL omnisql.move_range('" + table + "', 201, 2)", "UPDATE " + table + " SET value = key || '!'");
            assertUnpreparedLookups(connection, query, "!");
            assertThat(TestCluster.query(connection, plans)).containsExactly("1");
        }
    }

    /** The driver would quote a parameter of a simple query. */
    private static void assertUnpreparedLookups(Connection connection, String query, String suffix)
            throws SQLException {
        if (connection.unwrap(PGConnection.class).getPreferQueryMode() == PreferQueryMode.SIMPLE) {
            for (int key = 85; key <= 215; key++) {
                assertThat(TestCluster.query(connection, query.replace("?", Integer.toString(key))))
                        .singleElement()
                        .asString()
                        .startsWith(key + suffix + "|");
            }
        } else {
            try (PreparedStatement select = connection.prepareStatement(query)) {
                assertLookups(select, suffix);
            }
        }
    }

    @Test
    void repeatedQueryKeepsItsMeaningAndOnlyRecentOnesKeepAPlan() throws SQLException {
        try (Connection connection = router.connect(Map.of("preferQueryMode", "simple"))) {
            assertRepeatedly(connection, "SELECT 'now'::timestamptz = now() FROM fixed WHERE key = 7", "t");
            for (String key : List.of("7.5", "7e3", "0x700", "7_000", "5000000000", "99999999999999999999", "7 - 7")) {
                assertRepeatedly(connection, "SELECT count(*) FROM fixed WHERE key = " + key, "0");
            }
            assertRepeatedly(connection, "SELECT value = NULL FROM fixed WHERE key = 7", "null");
            TestCluster.execute(connection, "SET transform_null_equals = on");
            assertRepeatedly(connection, "SELECT value = NULL FROM fixed WHERE key = 7", "f");
            for (int i = 0; i < 40; i++) {
                assertThat(TestDatabase.stateOf(connection, "SELECT $1 FROM fixed WHERE key = 7"))
                        .isEqualTo("42P02");
                assertThat(TestDatabase.stateOf(connection, "SELECT FROM fixed WHERE key = 7or false"))
                        .isEqualTo("42601");
                assertRepeatedly(connection, "SELECT " + i + " FROM fixed WHERE key = 7", Integer.toString(i));
            }
            assertThat(TestCluster.query(
                            connection, "SELECT count(*) FROM pg_prepared_statements WHERE statement ~ 'fixe[d]'"))
                    .containsExactly("32");
        }
    }

    private static void assertRepeatedly(Connection connection, String query, String row) throws SQLException {
        for (int i = 0; i < 7; i++) {
            assertThat(TestCluster.query(connection, query)).as(query).containsExactly(row);
        }
    }

    @Test
    void repeatedQueryCanBeCancelledInEachRun() throws Exception {
        try (Connection locker = database.group(1).connect(1, "leader");
                Connection connection = router.connect(Map.of("preferQueryMode", "simple"))) {
            TestCluster.execute(locker, "BEGIN; LOCK ONLY fixed");
            for (int i = 0; i < 6; i++) {
                var state = CompletableFuture.supplyAsync(
                        () -> TestDatabase.stateOf(connection, "SELECT value FROM fixed WHERE key = 7"));
                Awaitility.await()
                        .atMost(TestCluster.TIMEOUT)
                        .until(() -> !TestCluster.query(
                                        locker,
                                        "SELECT FROM pg_locks WHERE relation = 'fixed'::regclass AND NOT granted")
                                .isEmpty());
                connection.unwrap(PGConnection.class).cancelQuery();
                assertThat(state).succeedsWithin(TestCluster.TIMEOUT).isEqualTo("57014");
            }
        }
    }

    @Test
    void groupKeepsThePlansOfWritesByKey() throws SQLException {
        create("written", "");
        try (Connection connection = router.connect();
                PreparedStatement upsert = connection.prepareStatement(
                        "INSERT INTO written (key, value) VALUES (?, 'i') ON CONFLICT (key) DO UPDATE SET value = written.value || 'c'");
                PreparedStatement update =
                        connection.prepareStatement("UPDATE written SET value = value || 'u' WHERE key = ?");
                PreparedStatement delete = connection.prepareStatement("DELETE FROM written WHERE key = ?")) {
            writeEach(upsert, 71, 130);
            writeEach(update, 71, 130);
            writeEach(delete, 71, 95);
            assertThat(
                            TestCluster.query(
                                    connection,
                                    "SELECT left(statement, 6) FROM pg_prepared_statements WHERE statement ~ 'writte[n]' AND generic_plans > 0"))
                    .containsExactlyInAnyOrder("INSERT", "UPDATE", "DELETE");

            router.execute("CALL omnisql.move_range('written', 100, 2)");
            writeEach(upsert, 96, 130);
            writeEach(update, 96, 130);
            assertThat(TestCluster.query(connection, "SELECT value || count(*) FROM written GROUP BY value"))
                    .containsExactly("iucu35");
        }
    }

    private static void writeEach(PreparedStatement write, int firstKey, int lastKey) throws SQLException {
        for (int key = firstKey; key <= lastKey; key++) {
            write.setInt(1, key);
            assertThat(write.executeUpdate()).as("rows with key %d", key).isOne();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"IMMEDIATE", "DEFERRED"})
    void frequentWriteWhoseForeignKeyHasNoGenericPlanHappensOnce(String checked) throws SQLException {
        router.execute("DROP TABLE IF EXISTS referring, referred");
        router.execute(
                "CREATE TABLE referred (key int PRIMARY KEY)",
                "CREATE TABLE referring (key int REFERENCES referred DEFERRABLE INITIALLY " + checked + ")",
                "CALL omnisql.shard_table('referred', 'key', '{101}')",
                "CALL omnisql.shard_table('referring', 'key', together_with => 'referred')",
                "INSERT INTO referred SELECT generate_series(71, 130)");
        try (Connection connection = router.connect();
                PreparedStatement insert = connection.prepareStatement("INSERT INTO referring VALUES (?)")) {
            writeEach(insert, 71, 130);
            assertThat(TestCluster.query(connection, "SELECT count(*) FROM referring"))
                    .containsExactly("60");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void seriesOfQueriesByKeyAllowsGenericPlansOnlyWhileItLasts(boolean endsOutsideABlock) throws SQLException {
        try (Connection connection = router.connect();
                PreparedStatement select = connection.prepareStatement("SELECT value FROM fixed WHERE key = ?")) {
            select.setInt(1, 7);
            for (int i = 0; i < 500; i++) {
                assertThat(select.executeQuery().next()).isTrue();
            }
            connection.setAutoCommit(endsOutsideABlock);
            assertThat(TestCluster.query(
                            connection, "SELECT current_setting('plan_cache_mode') FROM fixed WHERE key = 7"))
                    .containsExactly("force_custom_plan");
            assertThat(
                            TestCluster.query(
                                    connection,
                                    "SELECT generic_plans + custom_plans FROM pg_prepared_statements WHERE name = 'omnisql:plan:allow'"))
                    .as("queries that allowed a generic plan for one statement")
                    .containsExactly("199");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "fixed, 7, 0000",
        "fixed, 150, 00010001",
        "fixed, 7, 000200000001",
        "fixed JOIN fixed b USING (key), 150, 00010000"
    })
    void keptPlanGivesTheSameBytesAsTheFirstRun(String tables, String key, String resultFormats) throws Exception {
        Buffer bind = Messages.message(
                'B',
                Buffer.buffer("\0s\0")
                        .appendShort((short) 0)
                        .appendShort((short) 1)
                        .appendInt(key.length())
                        .appendString(key)
                        .appendBytes(HexFormat.of().parseHex(resultFormats)));
        Buffer[] run = {bind, FrontendMessage.describe('P', ""), FrontendMessage.execute(""), FrontendMessage.SYNC};
        try (var client = new RawClient(router.sqlPort())) {
            client.send(
                    FrontendMessage.parse("s", "SELECT fixed.* FROM " + tables + " WHERE key = $1", List.of()),
                    FrontendMessage.SYNC);
            assertThat(client.readUntil('Z')).isEqualTo("1Z");
            client.send(run);
            List<String> first = client.readAnswer();
            assertThat(first).extracting(message -> message.charAt(0)).containsExactly('2', 'T', 'D', 'C');
            for (int i = 0; i < 220; i++) {
                client.send(run);
                assertThat(client.readAnswer()).isEqualTo(first);
            }
        }
    }

    @Test
    void clientsSeeTheTypeIdsOfTheirCatalog() throws SQLException {
        router.execute("CREATE TYPE colour AS ENUM ('red', 'green')");
        create("painted", ", c colour DEFAULT 'green'");
        try (Connection connection = router.connect();
                PreparedStatement select =
                        connection.prepareStatement("SELECT c FROM painted WHERE key >= ? AND key <= 150 AND c = ?")) {
            TestCluster.execute(connection, "INSERT INTO painted VALUES (1), (150)");
            var green = new org.postgresql.util.PGobject();
            green.setType("colour");
            green.setValue("green");
            select.setObject(2, green);
            for (int low : List.of(150, 1, 150, 1, 150, 1, 150, 1)) {
                select.setInt(1, low);
                try (ResultSet rows = select.executeQuery()) {
                    assertThat(rows.getMetaData().getColumnTypeName(1)).isEqualTo("colour");
                    assertThat(rows.next()).isTrue();
                }
            }
        }
    }

    @Test
    void sessionDoesNotBecomeAnotherRoleWithTheSameName() throws SQLException {
        create("inherited", "");
        router.execute(
                "INSERT INTO inherited VALUES (1, 'a'), (150, 'b')", "CREATE ROLE reborn LOGIN PASSWORD 'first'");
        try (Connection former = router.connect(Map.of("user", "reborn", "password", "first"))) {
            router.execute(
                    "DROP ROLE reborn",
                    "CREATE ROLE reborn LOGIN PASSWORD 'second'",
                    "GRANT SELECT ON inherited TO reborn");

            for (int key : List.of(1, 150)) {
                assertThatThrownBy(() -> TestCluster.query(former, "SELECT * FROM inherited WHERE key = " + key))
                        .hasMessageContaining("dropped or renamed");
            }
        }
    }

    @Test
    void rolesKeepTheirRightsInEveryGroup() throws SQLException {
        create("secrets", "");
        router.execute(
                "INSERT INTO secrets VALUES (1, 'a'), (150, 'b')", "CREATE ROLE reader LOGIN PASSWORD 'open sesame'");
        assertThat(database.group(1)
                        .node(1)
                        .queryPostgres("SELECT FROM omnisql.history WHERE entry::text LIKE '%sesame%'"))
                .isEmpty();
        assertThatThrownBy(() -> router.connect(Map.of("user", "reader")))
                .hasMessageContaining("password authentication failed");
        assertThatThrownBy(() -> router.connect(Map.of("user", "omnisql_system")))
                .hasMessageContaining("password authentication failed");

        router.execute("CREATE ROLE taken ROLE app", "SET ROLE taken");
        try (Connection reader = router.connect(Map.of("user", "reader", "password", "open sesame"))) {
            for (String refused : List.of(
                    "SELECT key FROM secrets",
                    "CALL omnisql.move_range('secrets', 1, 2)",
                    "CALL omnisql.shard_table('single', 'n', '{1}')",
                    "CALL omnisql.rebalance()",
                    "UPDATE omnisql.identity SET version = 0",
                    "INSERT INTO omnisql.decision (id, is_committed) VALUES ('x', false)")) {
                assertThat(TestDatabase.stateOf(reader, refused)).as(refused).isEqualTo("42501");
            }
            assertThat(TestDatabase.stateOf(reader, "INSERT INTO omnisql.decision (id) VALUES ('x')"))
                    .isEqualTo("23514");
            router.execute("GRANT SELECT (key) ON secrets TO reader");
            assertThat(TestCluster.query(reader, "SELECT sum(key) FROM secrets"))
                    .containsExactly("151");
            assertThat(TestDatabase.stateOf(reader, "SELECT value FROM secrets"))
                    .isEqualTo("42501");
            router.execute(
                    "ALTER TABLE secrets ENABLE ROW LEVEL SECURITY; CREATE POLICY own ON secrets USING (value = 'a')");
            assertThat(TestCluster.query(reader, "SELECT key FROM secrets WHERE key = 150"))
                    .isEmpty();
            assertThat(TestDatabase.stateOf(reader, "SELECT key FROM secrets")).isEqualTo("0A000");
        }
        router.execute("REVOKE ALL ON secrets FROM reader", "DROP ROLE reader");
        assertThat(router.query("SELECT count(*) FROM fixed")).containsExactly("300");
    }

    @Test
    void tableThatAClientRegistersItselfRunsNothingAsSuperuser() throws SQLException {
        router.execute(
                "CREATE DOMAIN checked AS int CHECK (1 / (session_user <> 'omnisql_system')::int = 1)",
                "CREATE TABLE forged (key checked) PARTITION BY RANGE (key)");
        try (Connection connection = router.connect()) {
            TestCluster.execute(
                    connection,
                    "SELECT omnisql.register('forged', 'key', -1, distribution) FROM omnisql.distribution_of('fixed')");
            assertThat(database.group(1)
                            .node(1)
                            .queryPostgres("SELECT jsonb_path_query(omnisql.layout(), '$.tables[*].name') #>> '{}'"))
                    .contains("fixed")
                    .doesNotContain("forged");
            assertThat(TestDatabase.stateOf(connection, "CALL omnisql.move_range('fixed', 1, 1)"))
                    .isEmpty();
            TestCluster.execute(connection, "DROP TABLE forged");
        }
    }

    @Test
    void statementNeverReadsItsOwnRows() throws SQLException {
        create("shifted", "");
        try (Connection connection = router.connect()) {
            TestCluster.execute(connection, "INSERT INTO shifted SELECT generate_series(-299, 0) UNION SELECT 150");
            String state = TestDatabase.stateOf(connection, "INSERT INTO shifted SELECT key + 1000 FROM shifted");
            assertThat(state + TestCluster.query(connection, "SELECT count(*) FROM shifted"))
                    .isIn("0A000[301]", "[602]");
        }
    }

    @Test
    void errorArrivesWithoutSyncOrFlush() throws Exception {
        try (var client = new RawClient(router.sqlPort())) {
            client.send(FrontendMessage.run("SELECT 1 / 0", List.of()));
            assertThat(client.readUntil('E')).endsWith("E");
            client.send(FrontendMessage.SYNC);
            assertThat(client.readUntil('Z')).isEqualTo("Z");
        }
    }

    @Test
    void copyInTheExtendedProtocolEndsWithOneReadyForQuery() throws Exception {
        create("streamed", "");
        try (var client = new RawClient(router.sqlPort())) {
            client.send(FrontendMessage.run("COPY streamed (key) FROM STDIN", List.of()), FrontendMessage.SYNC);
            assertThat(client.readUntil('G')).isEqualTo("12nG");
            client.send(
                    Messages.message('d', Buffer.buffer("1\n150\n")),
                    Messages.message('c', Buffer.buffer()),
                    FrontendMessage.SYNC);
            assertThat(client.readUntil('Z')).isEqualTo("CZ");
            client.send(FrontendMessage.query("TABLE streamed"));
            assertThat(client.readUntil('Z')).isEqualTo("TDDCZ");
            client.send(Messages.message('B', Buffer.buffer("\0")), FrontendMessage.SYNC);
            assertThat(client.readUntil('E')).isEqualTo("E");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1/groups", "/q/metrics", "/q/health/ready"})
    void managementPortRefusesAWebPageOfAnotherHost(String path) throws IOException {
        assertThat(router.exchange(path, "Host: page.example")).startsWith("HTTP/1.0 421");
        assertThat(router.exchange(path, "Host: localhost")).startsWith("HTTP/1.0 200");
    }

    @Test
    void reportOfTheGroupsIsSignedWithItsChallenge() throws Exception {
        String[] answer = router.exchange("/v1/groups", "OmniSql-Challenge: 42").split("\r\n\r\n", 2);

        var mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(TestDatabase.SECRET.getBytes(UTF_8), mac.getAlgorithm()));
        byte[] signature = mac.doFinal(("groups\n42\n" + answer[1]).getBytes(UTF_8));
        assertThat(answer[0]).contains("OmniSql-Signature: " + HexFormat.of().formatHex(signature));
    }

    @Test
    void nodeAdmitsNoRouterWithAnotherSecret() throws Exception {
        Path file = Files.createFile(
                folder.resolve("other"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        var address = InetSocketAddress.createUnresolved(
                "127.0.0.1", database.group(1).node(1).sqlPort());
        var groups = new Groups(
                Map.of(1, List.of(address)), RouterSecret.read(Files.writeString(file, "x".repeat(32)), "key"), null);
        assertThatThrownBy(() -> groups.openSystem(1)).hasMessageContaining("refused the routers' secret");
    }

    @ParameterizedTest
    @ValueSource(strings = {"key = 150", "key IN (1, 150)"})
    void cancelStopsAStatement(String where) throws Exception {
        try (Connection connection = router.connect();
                Statement statement = connection.createStatement()) {
            statement.setQueryTimeout(1);
            assertThatThrownBy(() -> statement.execute("SELECT pg_sleep(100) FROM fixed WHERE " + where))
                    .isInstanceOfSatisfying(
                            SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("57014"));
            assertThat(TestCluster.query(connection, "SELECT count(*) FROM fixed"))
                    .containsExactly("300");
        }
    }

    @Test
    void resultsOfAnySizePassAndTooLargeAMessageIsRefused() throws SQLException {
        try (Connection connection = router.connect()) {
            assertThat(TestCluster.query(connection, "SELECT repeat('x', 70000000) FROM fixed WHERE key = 150")
                            .getFirst()
                            .length())
                    .isEqualTo(70_000_000);
            assertThat(TestDatabase.stateOf(connection, "SELECT '" + "x".repeat(20_000_000) + "'"))
                    .isEqualTo("53200");
            assertThat(TestCluster.query(connection, "SELECT 1")).containsExactly("1");
        }
    }
}
