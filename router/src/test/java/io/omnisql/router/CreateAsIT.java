package io.omnisql.router;

import static io.omnisql.router.TestDatabase.stateOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.testkit.PlainPostgres;
import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.Program;
import io.omnisql.testkit.TestCluster;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tables and materialized views from queries, beside one PostgreSQL. Keys from 100 on are in group 2. */
@Tag("long")
@Tag("full")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class CreateAsIT {
    private static final String SCHEMA = """
            CREATE TYPE mood AS ENUM ('sad', 'glad');
            CREATE TABLE item (key int PRIMARY KEY, price numeric(6, 2), name varchar(9) COLLATE "C", mood mood);
            CREATE TABLE rate (n int);
            CREATE TABLE unit (n int PRIMARY KEY);
            CREATE SCHEMA archive;
            CREATE VIEW all_items AS TABLE item;
            CREATE FUNCTION items() RETURNS bigint LANGUAGE sql AS 'SELECT count(*) FROM public.item';
            CREATE FUNCTION define() RETURNS int LANGUAGE sql AS 'CREATE TABLE hidden AS SELECT 1; SELECT 1';
            INSERT INTO item VALUES (1, 1.5, 'ä', 'sad'), (2, NULL, NULL, NULL), (150, 3, 'b', 'glad');
            INSERT INTO rate VALUES (1), (2);
            INSERT INTO unit VALUES (1), (2)""";

    private static final String COLUMNS = """
            SELECT relpersistence, reloptions, attname, format_type(atttypid, atttypmod), attcollation::regcollation
            FROM pg_class JOIN pg_attribute ON attrelid = oid WHERE oid = to_regclass('%s') AND attnum > 0 ORDER BY attnum""";

    @TempDir
    static Path folder;

    @SuppressWarnings("NullAway.Init")
    private static TestDatabase database;

    @SuppressWarnings("NullAway.Init")
    private static TestRouter router;

    @SuppressWarnings("NullAway.Init")
    private static PlainPostgres plain;

    @BeforeAll
    static void start() throws Exception {
        database = new TestDatabase(folder);
        database.addGroup(1, Map.of());
        database.addGroup(1, Map.of());
        plain = new PlainPostgres();
        router = database.addRouter(Map.of());
        router.execute(SCHEMA, "CALL omnisql.shard_table('item', 'key', '{100}')", "CALL omnisql.share_table('unit')");
        try (Connection one = plain.connect()) {
            TestCluster.execute(one, SCHEMA);
        }
    }

    @AfterAll
    static void stop() throws Exception {
        try (PlainPostgres _ = plain) {
            database.close();
        }
    }

    /** The groups may still be rolling back the previous test. */
    private static Connection connect() throws SQLException {
        return router.connect(Map.of("options", "-c lock_timeout=2min"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CREATE TABLE made AS TABLE rate; CREATE TABLE IF NOT EXISTS made AS TABLE item; TABLE made; SELECT 1 INTO made",
                "CREATE TABLE IF NOT EXISTS made (k, \"P q\") AS SELECT *, 'x' AS x, NULL AS y FROM item WITH DATA; TABLE made",
                "CREATE TABLE made AS SELECT 1 / (key - key) FROM item WITH NO DATA; TABLE made",
                "CREATE TABLE made AS SELECT relname FROM pg_class WHERE relname IN ('made', 'rate'); TABLE made",
                "WITH w AS (TABLE item) SELECT sum(price), n INTO TABLE public.made FROM w, rate GROUP BY n; TABLE made",
                "(SELECT key INTO temp FROM item WHERE key = 150) UNION SELECT 7; SELECT * FROM temp, item",
                "CREATE TABLE made AS WITH gone AS (DELETE FROM item WHERE key > 1 RETURNING *) TABLE gone; TABLE made; TABLE item",
                "CREATE TABLE made AS WITH gone AS (DELETE FROM unit RETURNING *) TABLE gone; SELECT n FROM unit, item WHERE key = 150",
                "SET search_path = archive, public; CREATE TABLE item AS TABLE item; TABLE archive.item",
                "PREPARE p (int) AS SELECT key, $1 AS low FROM item WHERE key > $1; CREATE TABLE made AS EXECUTE p (0 + 1); TABLE made",
                "PREPARE p AS TABLE item; CREATE TABLE made AS EXECUTE p WITH NO DATA; TABLE made",
                "PREPARE p AS TABLE rate; CREATE TABLE made AS EXECUTE p; TABLE made",
                "PREPARE p AS SELECT key INTO made FROM item; EXECUTE p; TABLE made",
                "SAVEPOINT s; CREATE TABLE made AS SELECT 1 / (key - 150) FROM item; ROLLBACK TO s; SELECT items() INTO made; TABLE made",
                "CREATE TABLE missing.made AS TABLE item",
                "CREATE TABLE AS TABLE item",
                "CREATE TABLE U&\"m!0061de\" UESCAPE '!' AS TABLE item; TABLE made",
                "CREATE MATERIALIZED VIEW made (m) AS TABLE rate; DELETE FROM rate; SELECT m FROM made, item WHERE key = 150",
                "CREATE MATERIALIZED VIEW made AS TABLE unit WITH NO DATA; SELECT FROM made, item",
                "CREATE MATERIALIZED VIEW made AS TABLE rate WITH NO DATA; REFRESH MATERIALIZED VIEW made; TABLE made"
            })
    void statementsHaveTheResultsOfOnePostgres(String script) throws SQLException {
        try (Connection sharded = connect();
                Connection one = plain.connect()) {
            assertThat(results(sharded, script)).isEqualTo(results(one, script));
        }
    }

    private static List<String> results(Connection connection, String script) throws SQLException {
        connection.setAutoCommit(false);
        List<String> results = new ArrayList<>();
        for (String sql : (script + "; " + COLUMNS.formatted("made")).split("; ", -1)) {
            try (Statement statement = connection.createStatement()) {
                results.add(
                        statement.execute(sql)
                                ? TestCluster.query(connection, sql).stream()
                                        .sorted()
                                        .toList()
                                        .toString()
                                : statement.getUpdateCount() + " " + statement.getWarnings());
            } catch (SQLException e) {
                results.add(e.getSQLState() + (e.getSQLState().equals("0A000") ? e.getMessage() : ""));
            }
        }
        connection.rollback();
        return results;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CREATE MATERIALIZED VIEW made AS TABLE item",
                "CREATE MATERIALIZED VIEW made AS SELECT FROM all_items WHERE key = 1",
                "CREATE MATERIALIZED VIEW made AS SELECT items() WITH NO DATA; REFRESH MATERIALIZED VIEW made",
                "CREATE MATERIALIZED VIEW made AS SELECT items() WITH NO DATA; SET omnisql.shard_key = 1; REFRESH MATERIALIZED VIEW made",
                "CREATE MATERIALIZED VIEW made AS TABLE rate; CALL omnisql.shard_table('rate', 'n', '{5}')",
                "DO 'BEGIN CREATE MATERIALIZED VIEW made AS TABLE rate; END'",
                "DO $$ BEGIN EXECUTE 'EXPLAIN (ANALYZE) CREATE TABLE made AS TABLE rate'; END $$",
                "DO $$ BEGIN EXECUTE 'EXPLAIN ANALYZE SELECT 1 INTO made'; END $$",
                "PREPARE p AS SELECT 1 INTO made; EXPLAIN ANALYZE EXECUTE p",
                "CREATE TABLE made AS SELECT define()",
                "CREATE TABLE made AS SELECT ctid AS address FROM item",
                "SET omnisql.shard_key = 1; EXPLAIN ANALYZE CREATE TABLE made AS TABLE item"
            })
    void relationThatCouldMissRowsOrGroupsIsRefused(String sql) throws SQLException {
        try (Connection client = connect()) {
            client.setAutoCommit(false);
            assertThat(stateOf(client, sql)).isEqualTo("0A000");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "EXPLAIN (ANALYZE false, COSTS) CREATE TABLE made AS TABLE item",
                "EXPLAIN (ANALYZE, ANALYZE 'off') SELECT key INTO made FROM item",
                "SET omnisql.shard_key = 150; EXPLAIN (COSTS, ANALYZE 0) CREATE TABLE made AS TABLE item"
            })
    void explainThatDoesNotAnalyzeCreatesNothing(String sql) throws SQLException {
        try (Connection client = connect()) {
            client.setAutoCommit(false);
            TestCluster.execute(client, sql);
            assertThat(stateOf(client, "TABLE made")).isEqualTo("42P01");
        }
    }

    @Test
    void queryCanHaveParameters() throws SQLException {
        try (Connection client = connect();
                PreparedStatement create = client.prepareStatement(
                        "CREATE TABLE bound AS SELECT key, ? AS note FROM item WHERE key > ?")) {
            assertThat(create.getParameterMetaData().getParameterTypeName(2)).isEqualTo("int4");
            create.setString(1, "it's");
            create.setInt(2, 1);
            assertThat(create.executeUpdate()).isEqualTo(2);
            assertThat(router.query("TABLE bound")).containsExactlyInAnyOrder("2|it's", "150|it's");
        }
    }

    @Test
    void failedQueryLeavesNoTable() throws SQLException {
        try (Connection client = connect()) {
            assertThat(stateOf(client, "CREATE TABLE failed AS SELECT 1 / (key - 150) FROM item"))
                    .isEqualTo("22012");
            assertThat(stateOf(client, "TABLE failed")).isEqualTo("42P01");
        }
    }

    @Test
    void materializedViewIsRefreshedByStatementsAndFunctions() throws SQLException {
        router.execute(
                "CREATE TABLE source AS SELECT 1 AS n",
                "CREATE MATERIALIZED VIEW kept AS TABLE source",
                "CREATE UNIQUE INDEX CONCURRENTLY ON kept (n)",
                "CREATE FUNCTION renew() RETURNS void LANGUAGE sql AS 'REFRESH MATERIALIZED VIEW kept'",
                "UPDATE source SET n = 150",
                "REFRESH MATERIALIZED VIEW CONCURRENTLY kept");
        assertThat(router.query("SELECT name FROM kept JOIN item ON key = n")).containsExactly("b");
        router.execute(
                "UPDATE source SET n = 1",
                "SELECT renew()",
                "ALTER MATERIALIZED VIEW kept RENAME TO held",
                "ANALYZE held");
        assertThat(router.query("SELECT name FROM held JOIN item ON key = n")).containsExactly("ä");
        router.execute("DROP MATERIALIZED VIEW held");
    }

    @Test
    void restoreRefreshesTheViewsThatHadRows() throws SQLException {
        PostgresPrograms.assumeAvailable();
        router.execute("""
                CREATE SCHEMA dumped; SET search_path = dumped;
                CREATE TABLE keys AS SELECT key FROM public.item;
                CREATE MATERIALIZED VIEW "Full" AS TABLE keys; CREATE UNIQUE INDEX ON "Full" (key);
                CREATE MATERIALIZED VIEW highest AS SELECT max(key) AS key FROM "Full";
                CREATE MATERIALIZED VIEW unfilled AS SELECT 1 WITH NO DATA""");
        runProgram("pg_dump", router.sqlPort(), "--format=custom", "--schema=dumped", "--file=dump");
        router.execute("DROP SCHEMA dumped CASCADE");
        runProgram("pg_restore", plain.port(), "dump");
        runProgram("pg_restore", router.sqlPort(), "dump");
        try (Connection sharded = connect();
                Connection one = plain.connect()) {
            for (Connection restored : List.of(one, sharded)) {
                assertThat(TestCluster.query(restored, "SELECT name FROM dumped.highest JOIN item USING (key)"))
                        .containsExactly("b");
                assertThat(stateOf(restored, "TABLE dumped.unfilled")).isEqualTo("55000");
            }
        }
    }

    private static void runProgram(String name, int port, String... arguments) {
        List<String> command = new ArrayList<>(List.of(PostgresPrograms.path(name), "--dbname=" + plain.url(port)));
        command.addAll(List.of(arguments));
        assertThat(Program.run(folder, TestCluster.TIMEOUT, command.toArray(String[]::new)))
                .isEqualTo(new Program.Result(0, ""));
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void oldAndNewGroupsGetTheDefinitions() throws Exception {
        try (Connection client = router.connect(Map.of("preferQueryMode", "simple"))) {
            TestCluster.execute(
                    client,
                    "CREATE TABLE copied WITH (fillfactor = 50) AS TABLE item -- all",
                    "EXPLAIN ANALYZE CREATE TABLE explained AS TABLE rate",
                    "EXPLAIN (ANALYZE) SELECT key INTO gathered FROM item",
                    "CREATE MATERIALIZED VIEW rates AS TABLE rate;",
                    "CALL omnisql.shard_table('copied', 'key', together_with => 'item')");
        }
        database.addGroup(1, Map.of());
        router.await("/v1/groups", "\"number\":3");
        router.execute("CALL omnisql.move_range('item', 150, 3)");
        for (String relation : List.of("copied", "explained", "gathered", "rates")) {
            String columns = COLUMNS.formatted(relation);
            assertThat(database.group(1).query(columns))
                    .isNotEmpty()
                    .isEqualTo(database.group(2).query(columns))
                    .isEqualTo(database.group(3).query(columns));
        }
        assertThat(router.query("SELECT n FROM copied, rates WHERE key = 150")).containsExactlyInAnyOrder("1", "2");
        assertThat(router.query("SELECT count(*) FROM gathered, explained")).containsExactly("6");
    }
}
