package io.omnisql.router;

import static io.omnisql.router.TestDatabase.stateOf;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.testkit.PlainPostgres;
import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.Program;
import io.omnisql.testkit.TestCluster;
import java.io.StringReader;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;
import org.postgresql.jdbc.AutoSave;
import org.postgresql.util.PSQLException;

/** Reference tables in two groups. Keys from 100 on are in group 2. */
@Tag("long")
@Tag("full")
class ReferenceTablesIT {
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
        router.execute("CREATE ROLE clerk LOGIN PASSWORD 'clerk'");
    }

    @BeforeEach
    void createTables() throws SQLException {
        router.execute("""
                DROP SCHEMA public CASCADE; CREATE SCHEMA public; GRANT ALL ON SCHEMA public TO clerk;
                CREATE TABLE unit (code varchar(9) PRIMARY KEY, n int DEFAULT 0);
                CREATE TABLE item (key int PRIMARY KEY, code text CONSTRAINT has_unit REFERENCES unit ON UPDATE CASCADE DEFERRABLE);
                INSERT INTO unit VALUES ('kg'), ('m'), ('s'); INSERT INTO item VALUES (1, 'kg'), (150, 'm');
                CALL omnisql.shard_table('item', 'key', '{100}')""");
    }

    /** The rows of a query, which must be the same in both groups. */
    private static List<String> inBoth(String query) throws SQLException {
        List<String> original = database.group(1).query(query);
        assertThat(database.group(2).query(query)).as(query).containsExactlyInAnyOrderElementsOf(original);
        return original;
    }

    private static List<String> outcome(Connection connection, String sql) {
        try {
            return TestCluster.query(connection, sql).stream().sorted().toList();
        } catch (SQLException e) {
            return List.of(e.getSQLState().startsWith("23") ? e.getSQLState() : e.toString());
        }
    }

    @Test
    void randomWritesWithTriggersAndCascadesHaveTheEffectsOfOnePostgres() throws Exception {
        long seed = TestDatabase.seed();
        var writes = new RandomWrites(seed);
        try (var plain = new PlainPostgres();
                Connection one = plain.connect();
                Connection sharded = router.connect()) {
            for (Connection connection : List.of(one, sharded)) {
                connection.unwrap(PGConnection.class).setAutosave(AutoSave.ALWAYS);
                TestCluster.execute(connection, RandomWrites.SCHEMA);
            }
            TestCluster.execute(sharded, RandomWrites.SHARDING);
            for (int i = 0; i < Integer.getInteger("statements", 200); i++) {
                if (i == 90) {
                    TestCluster.execute(sharded, "CALL omnisql.move_range('shop', 250, 2)");
                }
                for (Connection connection :
                        List.of(one, sharded)) { // Blocks of 15 statements; every second one is rolled back.
                    if (i % 100 == 65) {
                        connection.rollback();
                    }
                    connection.setAutoCommit(i % 50 >= 15);
                }
                String sql = writes.next();
                assertThat(outcome(sharded, sql)).as("-Dseed=%d: %s", seed, sql).isEqualTo(outcome(one, sql));
            }
            for (String table : RandomWrites.TABLES) {
                assertThat(outcome(sharded, "TABLE " + table))
                        .as("-Dseed=%d: %s", seed, table)
                        .isEqualTo(outcome(one, "TABLE " + table));
            }
            assertThat(inBoth("SELECT c::text FROM country c UNION ALL SELECT r::text FROM region r"))
                    .isNotEmpty();
        }
    }

    @Test
    void foreignKeysAreCheckedInEveryGroupAlsoWhenDeferred() throws Exception {
        try (Connection client = router.connect()) {
            assertThat(stateOf(client, "INSERT INTO item VALUES (151, 'none')")).isEqualTo("23503");
            assertThatThrownBy(() -> TestCluster.execute(client, "DELETE FROM unit WHERE code = 'm'"))
                    .isInstanceOfSatisfying(
                            PSQLException.class,
                            e -> assertThat(requireNonNull(e.getServerErrorMessage())
                                            .getConstraint())
                                    .isEqualTo("has_unit"));
            String deferred = "BEGIN; SET CONSTRAINTS ALL DEFERRED; DELETE FROM unit WHERE code = 'm'";
            TestCluster.execute(client, deferred);
            assertThat(stateOf(client, "COMMIT")).isEqualTo("23503");
            TestCluster.execute(client, deferred, "INSERT INTO unit VALUES ('m', 7)", "COMMIT");
        }
        assertThat(inBoth("SELECT sum(n) FROM unit")).containsExactly("7");
    }

    @Test
    void deferredChecksRunInAndAfterAStatementForAllGroups() throws Exception {
        try (Connection client = router.connect()) {
            for (String check : List.of("SET CONSTRAINTS ALL IMMEDIATE", "COMMENT ON TABLE item IS NULL")) {
                String delete = "BEGIN; SET CONSTRAINTS ALL DEFERRED; DELETE FROM unit WHERE code = '%s'; " + check
                        + "; COMMIT";
                TestCluster.execute(client, "INSERT INTO unit VALUES ('free')", delete.formatted("free"));
                assertThat(stateOf(client, delete.formatted("m"))).as(check).isEqualTo("23503");
                TestCluster.execute(client, "ROLLBACK");
            }
        }
    }

    @Test
    void uniqueIndexMayHaveAnOptionalColumnOrAnExpression() throws Exception {
        router.execute(
                "CREATE TABLE person (id int PRIMARY KEY, email text UNIQUE); INSERT INTO person VALUES (1, 'a'), (2, NULL)",
                "CALL omnisql.share_table('person')",
                "UPDATE person SET email = 'b' WHERE id = 2",
                "CREATE UNIQUE INDEX ON unit (lower(code))",
                "DELETE FROM unit WHERE code = 's'");
        assertThat(inBoth("SELECT email FROM person UNION ALL SELECT code FROM unit"))
                .containsExactlyInAnyOrder("a", "b", "kg", "m");
    }

    @Test
    void onlyARouterCanWrite() throws Exception {
        for (int group = 1; group <= 2; group++) {
            try (Connection direct = database.group(group).connect(1, "linearizable")) {
                assertThat(Stream.of(
                                        "INSERT INTO unit VALUES ('x')",
                                        "UPDATE unit SET n = 1",
                                        "DELETE FROM unit",
                                        "TRUNCATE unit CASCADE",
                                        "ALTER TABLE unit DISABLE TRIGGER USER",
                                        "SELECT omnisql.set_permit('WRITE', 'wrong')",
                                        "SELECT omnisql.open_rows('public.unit')")
                                .map(sql -> stateOf(direct, sql)))
                        .containsExactly("P0004", "P0004", "P0004", "0A000", "0A000", "42501", "42501");
            }
        }
        router.execute("ALTER TABLE unit DISABLE TRIGGER USER", "UPDATE unit SET n = 2");
        assertThat(inBoth("SELECT sum(n) FROM unit")).containsExactly("6");
    }

    @Test
    void whatCannotReachAllCopiesIsRefused() throws Exception {
        try (Connection client = router.connect()) {
            assertThat(List.of(
                            "DO $$ BEGIN EXECUTE 'UPDATE un' || 'it SET n = 1'; END $$",
                            "WITH u AS (INSERT INTO unit VALUES ('x') RETURNING code) INSERT INTO item SELECT 160, code FROM u",
                            "SET LOCAL omnisql.shard_key = 150; UPDATE unit SET n = 1",
                            "SET LOCAL omnisql.shard_key = 150; SELECT * FROM unit FOR UPDATE",
                            "ALTER TABLE unit ADD key int REFERENCES item",
                            "CREATE TABLE heir () INHERITS (unit)",
                            "CALL omnisql.share_table('item')"))
                    .allSatisfy(sql -> assertThat(stateOf(client, sql)).isEqualTo("0A000"));
        }
        assertThat(inBoth("SELECT count(*), sum(n) FROM unit")).containsExactly("3|0");
    }

    @Test
    void copiesGetTheValuesOfGroupOneFromDdlDefaultsViewsAndCopy() throws Exception {
        try (Connection client = router.connect()) {
            TestCluster.execute(
                    client,
                    "SET TimeZone = 'Asia/Tokyo'",
                    "ALTER TABLE unit ADD at timestamptz DEFAULT now()",
                    "ALTER TABLE unit DROP n, ADD t float8 DEFAULT random(), ADD doc json, ADD id int GENERATED ALWAYS AS IDENTITY",
                    "CREATE VIEW units AS TABLE unit",
                    "UPDATE units SET doc = '{\"a\":  1}'");
            client.unwrap(PGConnection.class)
                    .getCopyAPI()
                    .copyIn("COPY unit (code) FROM STDIN", new StringReader("a\nb\n"));
            assertThat(inBoth("TABLE unit")).hasSize(5);
            TestCluster.execute(client, "TRUNCATE unit CASCADE");
            assertThat(inBoth("TABLE unit")).isEmpty();
        }
    }

    @Test
    void roleNeedsOnlyThePrivilegesOfItsStatementAndGainsNone() throws Exception {
        router.execute(
                "GRANT UPDATE (n) ON unit TO clerk; ALTER TABLE unit ENABLE ROW LEVEL SECURITY; CREATE POLICY one ON unit USING (code = 's')");
        try (Connection clerk = router.connect(Map.of("user", "clerk", "password", "clerk"))) {
            TestCluster.execute(
                    clerk,
                    "UPDATE unit SET n = 5",
                    "CREATE FUNCTION peek() RETURNS text LANGUAGE plpgsql AS $$ BEGIN RETURN omnisql.open_rows('public.unit'); END $$",
                    "CREATE TABLE own (n int PRIMARY KEY); INSERT INTO own VALUES (1); ALTER TABLE own ADD CHECK (peek() <> '') NOT VALID");
            assertThat(List.of("DELETE FROM unit", "CALL omnisql.share_table('own')"))
                    .allSatisfy(sql -> assertThat(stateOf(clerk, sql)).isEqualTo("42501"));
        }
        assertThat(inBoth("SELECT sum(n) FROM unit")).containsExactly("5");
    }

    @Test
    void builtInFunctionInATriggerConditionOrACheckCannotUseThePermit() throws Exception {
        String peek = "(ts_rewrite('a', 'SELECT NULL::tsquery, NULL::tsquery FROM omnisql.own_change') IS NULL)";
        try (Connection clerk = router.connect(Map.of("user", "clerk", "password", "clerk"))) {
            TestCluster.execute(
                    clerk,
                    "CREATE TABLE own (n int PRIMARY KEY); INSERT INTO own VALUES (1); CREATE TABLE part (n int REFERENCES own ON DELETE CASCADE)",
                    "CREATE TRIGGER peek BEFORE DELETE ON part WHEN " + peek
                            + " EXECUTE FUNCTION suppress_redundant_updates_trigger()",
                    "CALL omnisql.share_table('own')");
            assertThatThrownBy(() -> TestCluster.execute(clerk, "CALL omnisql.unshare_table('own')"))
                    .hasMessageContaining("only a router can copy");
            TestCluster.execute(
                    clerk,
                    "CREATE TABLE checked (n int); INSERT INTO checked VALUES (1); ALTER TABLE checked ADD CHECK "
                            + peek + " NOT VALID");
            assertThatThrownBy(() -> TestCluster.execute(clerk, "CALL omnisql.share_table('checked')"))
                    .hasMessageContaining("only a router can copy");
        }
    }

    @Test
    void tableIsSharedByAForeignKeyAndCanBeUnsharedOrSharded() throws Exception {
        router.execute(
                "CREATE TABLE parent (key int PRIMARY KEY, code text REFERENCES unit); INSERT INTO parent VALUES (1), (150)");
        try (Connection client = router.connect();
                Connection old = router.connect()) {
            TestCluster.execute(
                    old, "BEGIN ISOLATION LEVEL REPEATABLE READ; SET LOCAL omnisql.shard_key = 150; SELECT 1");
            TestCluster.execute(client, "CALL omnisql.share_table('parent')");
            assertThat(stateOf(old, "TABLE parent")).isEqualTo("40001");
            TestCluster.execute(client, "CALL omnisql.unshare_table('parent')");
            assertThat(database.group(2).query("TABLE parent")).isEmpty();
            TestCluster.execute(client, "ALTER TABLE item ADD FOREIGN KEY (key) REFERENCES parent");
            assertThat(inBoth("TABLE parent")).hasSize(2);
            assertThat(stateOf(client, "CALL omnisql.unshare_table('parent')")).isEqualTo("2BP01");
            TestCluster.execute(client, "CALL omnisql.shard_table('parent', 'key', together_with => 'item')");
            assertThat(inBoth("TABLE omnisql.reference_tables")).containsExactly("unit");
            assertThat(stateOf(client, "INSERT INTO parent VALUES (151, 'none')"))
                    .isEqualTo("23503");
            assertThat(router.query("SELECT key FROM parent ORDER BY 1")).containsExactly("1", "150");
        }
    }

    @Test
    void dumpHasEachRowOnce() {
        Program.Result dump = Program.run(
                folder,
                TestCluster.TIMEOUT,
                Map.of("PGPASSWORD", TestCluster.PASSWORD),
                PostgresPrograms.path("pg_dump"),
                "postgresql://app@127.0.0.1:" + router.sqlPort() + "/omnisql");
        assertThat(dump.output())
                .containsOnlyOnce("kg\t0")
                .contains("dump complete")
                .doesNotContain("omnisql");
    }

    @Test
    void concurrentWritersLoseNoUpdate() throws Exception {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<Boolean>> writers = IntStream.range(0, 3)
                    .mapToObj(_ -> threads.submit(() -> {
                        try (Connection client = router.connect()) {
                            for (int i = 0; i < 10; i++) {
                                TestCluster.execute(client, "UPDATE unit SET n = n + 1 WHERE code = 's'");
                            }
                            return true;
                        }
                    }))
                    .toList();
            for (Future<Boolean> writer : writers) {
                assertThat(writer.get()).isTrue();
            }
        }
        assertThat(inBoth("SELECT sum(n) FROM unit")).containsExactly("30");
    }

    @Test
    void copiesStayEqualWhenAGroupOrTheRouterDiesDuringACommit() throws Exception {
        strike("PREPARE TRANSACTION", database.group(2).node(1)::kill);
        database.group(2).recover();
        database.awaitNoPreparedTransactions();
        assertThat(inBoth("SELECT sum(n) FROM unit")).containsExactly("0");
        strike("COMMIT PREPARED", router::kill);
        router.start();
        router.awaitReady();
        database.awaitNoPreparedTransactions();
        assertThat(inBoth("SELECT sum(n) FROM unit")).containsExactly("3");
    }

    private static void strike(String before, Runnable fault) throws SQLException {
        var trap = new Wire.Trap(List.of(before), false, fault);
        router.wires().forEach(wire -> wire.set(trap));
        try (Connection client = router.connect()) {
            assertThat(stateOf(client, "UPDATE unit SET n = n + 1")).matches("40001|08...");
        }
        trap.sprung()
                .orTimeout(TestCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join();
    }
}
