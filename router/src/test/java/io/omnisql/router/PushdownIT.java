package io.omnisql.router;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.testkit.PlainPostgres;
import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.Program;
import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;

/** The statements whose work the groups do, and those of frameworks, give the answers of one PostgreSQL. The shared tables never change. */
@Tag("long")
class PushdownIT {
    private static final String SCHEMA = """
            CREATE TYPE mood AS ENUM ('sad', 'calm', 'glad');
            CREATE TABLE shop (id int PRIMARY KEY, name varchar(20), "Größe" char(3), doc json);
            CREATE TABLE sale (shop int, id int, n int, price numeric(8, 2), f float8, r real, at timestamptz, mood mood, note text, tags text[],
                               CONSTRAINT one_sale PRIMARY KEY (shop, id));
            CREATE TABLE other (id int PRIMARY KEY, word text COLLATE "C");
            CREATE TABLE color (name text, id int PRIMARY KEY);
            CREATE TABLE grade (n int PRIMARY KEY, label text);
            CREATE TABLE job (shop int, id int, done boolean DEFAULT false, PRIMARY KEY (shop, id));
            CREATE TABLE memo (id serial, shop int NOT NULL, body text, size int GENERATED ALWAYS AS (length(body)) STORED, UNIQUE (shop, body));
            CREATE VIEW turnover AS SELECT s.id, s.name, sum(price) FROM shop s JOIN sale ON shop = s.id GROUP BY s.id;
            CREATE FUNCTION shops() RETURNS bigint IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN (SELECT count(*) FROM shop); END';
            INSERT INTO shop SELECT i * 10, 'shop ' || i % 7, i % 3, '{"a": 1}' FROM generate_series(0, 42) i;
            INSERT INTO sale SELECT i % 40 * 10, i, nullif(i % 11, 3), i % 97 / 7.0, i / 4.0, i % 8, timestamptz '2020-01-01Z' + i * interval '1 hour',
                                    (enum_range(NULL::mood))[i % 4], (ARRAY['', 'NULL', 'ä "\\ {,}', ' '])[i % 5], ARRAY[(i % 2)::text, NULL]
                             FROM generate_series(1, 600) i;
            INSERT INTO other SELECT i, i % 3 FROM generate_series(1, 12000) i;
            INSERT INTO color VALUES ('red', 1), ('blue', 2), ('pink', 99);
            INSERT INTO grade VALUES (1, 'low'), (2, 'low'), (99, 'high');
            INSERT INTO job SELECT i % 4 * 100, i FROM generate_series(1, 40) i""";

    private static final String SPLIT = "omnisql_router_split_queries_total";
    private static final String NEXT_JOB = "SELECT id FROM job WHERE NOT done ORDER BY id LIMIT 1 FOR UPDATE ";

    @TempDir
    static Path folder;

    @SuppressWarnings("NullAway.Init")
    private static TestDatabase database;

    @SuppressWarnings("NullAway.Init")
    private static TestRouter router;

    @SuppressWarnings("NullAway.Init")
    private static PlainPostgres plain;

    @SuppressWarnings("NullAway.Init")
    private static Connection one;

    @SuppressWarnings("NullAway.Init")
    private static Connection sharded;

    private interface Steps {
        Object run(Connection connection) throws Exception;
    }

    @BeforeAll
    static void start() throws Exception {
        SharedDatabase shared = SharedDatabase.empty();
        database = shared.database();
        router = shared.router();
        plain = new PlainPostgres();
        one = plain.connect();
        TestCluster.execute(one, SCHEMA);
        router.execute(SCHEMA, """
                CALL omnisql.shard_table('shop', 'id', '{100,200,300}');
                CALL omnisql.shard_table('sale', 'shop', together_with => 'shop');
                CALL omnisql.shard_table('job', 'shop', together_with => 'shop');
                CALL omnisql.shard_table('memo', 'shop', together_with => 'shop');
                CALL omnisql.share_table('grade');
                CALL omnisql.shard_table('other', 'id', '{150}')""");
        sharded = router.connect();
    }

    @AfterAll
    static void stop() throws Exception {
        try (PlainPostgres _ = plain;
                Connection _ = one) {
            sharded.close();
        }
    }

    /** The labels, types and rows of a result. They are sorted unless the statement orders them. */
    private static List<String> table(ResultSet rows, boolean isOrdered) throws SQLException {
        var columns = rows.getMetaData();
        List<String> lines = new ArrayList<>();
        while (rows.next()) {
            var line = new StringJoiner("|");
            for (int i = 1; i <= columns.getColumnCount(); i++) {
                line.add(rows.getString(i));
            }
            lines.add(line.toString());
        }
        if (!isOrdered) {
            Collections.sort(lines);
        }
        for (int i = 1; i <= columns.getColumnCount(); i++) {
            lines.add(columns.getColumnLabel(i) + " " + columns.getColumnType(i) + " " + columns.getPrecision(i));
        }
        return lines;
    }

    /** The outcome of each statement. Only errors of the data and of cursors count as outcomes. */
    private static List<Object> outcomes(Connection connection, String script) throws SQLException {
        List<Object> outcomes = new ArrayList<>();
        for (String sql : script.split("; ", -1)) {
            try (Statement statement = connection.createStatement()) {
                outcomes.add(
                        statement.execute(sql)
                                ? table(statement.getResultSet(), sql.contains("ORDER BY") || !sql.startsWith("SELECT"))
                                : statement.getUpdateCount());
            } catch (SQLException e) {
                if (!e.getSQLState().matches("2[1235]...|34000|42P0[37]")) {
                    throw new SQLException(sql + ": " + e.getMessage(), e.getSQLState(), e);
                }
                outcomes.add(e.getSQLState());
            }
        }
        return outcomes;
    }

    private static void assertSame(String script) throws SQLException {
        assertThat(outcomes(sharded, script)).as(script).isEqualTo(outcomes(one, script));
    }

    private static void assertSameInBlock(Steps steps) throws Exception {
        assertThat(rolledBack(sharded, steps)).isEqualTo(rolledBack(one, steps));
    }

    private static Object rolledBack(Connection connection, Steps steps) throws Exception {
        connection.setAutoCommit(false);
        try {
            return steps.run(connection);
        } finally {
            connection.rollback();
            connection.setAutoCommit(true);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT count(*) FROM sale",
                "SELECT count(n), sum(n), avg(n), avg(price), sum(price), avg(f), min(at), max(mood), bool_or(n > 9), avg(at - '2020-01-01Z') FROM sale",
                "SELECT count(*), count(DISTINCT n), sum(n), avg(n), 'a', 1 FROM sale WHERE id < 0",
                "SELECT mood, count(DISTINCT n), avg(n) FILTER (WHERE id > 9), sum(n) / count(*) FROM sale GROUP BY 1 ORDER BY 1 DESC NULLS LAST",
                "SELECT note, tags, count(*) FROM sale GROUP BY note, tags",
                "SELECT n % 2 AS n, count(*) FROM sale GROUP BY n ORDER BY n, 2",
                "SELECT 10 / n, (n + 1) * 2 FROM sale GROUP BY n, n + 1 HAVING n <> 0 AND count(*) > 20 ORDER BY sum(id) DESC LIMIT 3 OFFSET 1",
                "SELECT date_trunc('week', at) AS week, at::date, round(avg(price), 1) FROM sale GROUP BY week, 2",
                "SELECT DISTINCT count(*) FROM sale GROUP BY n",
                "SELECT DISTINCT n FROM sale ORDER BY n LIMIT 4",
                "SELECT * FROM sale ORDER BY price DESC, id LIMIT 7 OFFSET 5",
                "SELECT id AS n, id AS n FROM sale ORDER BY sale.n NULLS FIRST, -id FETCH FIRST 3 ROWS ONLY",
                "SELECT id FROM sale WHERE mood = 'calm' AND at < now() - interval '1 day' AND at < current_date",
                "SELECT count(DISTINCT now()) FROM sale",
                "SELECT label, count(*) FROM sale s LEFT JOIN grade g ON g.n = s.n GROUP BY g.n",
                "SELECT sum(n) FROM sale WHERE shop IN (10, 110)",
                "SELECT s.*, count(x.id), array_agg(x.id ORDER BY x.id) FROM shop s LEFT JOIN sale x ON x.shop = s.id GROUP BY s.id ORDER BY 5, 1 LIMIT 6",
                "SELECT x.shop, count(*) FROM shop s LEFT JOIN sale x ON x.shop = s.id AND x.id < 9 GROUP BY x.shop",
                "SELECT x.note, count(*) FROM shop s LEFT JOIN sale x ON x.shop = s.id AND x.id < 9 GROUP BY x.shop, x.id",
                "SELECT name, \"Größe\", sum(price) FROM shop, public.sale WHERE shop.id = shop AND n BETWEEN 1 AND 5 GROUP BY 1, 2",
                "SELECT count(*) FROM sale JOIN job USING (shop) JOIN shop s ON s.id = job.shop"
            })
    void groupsDoTheWorkOfAQuery(String sql) throws Exception {
        long before = router.metric(SPLIT);
        assertSame(sql);
        assertSameInBlock(connection -> outcomes(connection, "UPDATE sale SET n = 7 WHERE shop = 110; " + sql));
        assertThat(router.metric(SPLIT)).isEqualTo(before + 2);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT count(*) FROM sale JOIN job USING (id)",
                "SELECT count(*) FROM shop JOIN other USING (id)",
                "SELECT count(*) FROM shop s JOIN job j ON j.shop = s.id OR j.id = 1",
                "SELECT count(*) FROM shop s JOIN job j ON NOT j.shop = s.id",
                "SELECT count(*) FROM shop s JOIN job j ON j.shop >= s.id AND j.shop = j.shop",
                "SELECT count(*) FROM shop s JOIN job j (id, shop) ON j.shop = s.id",
                "SELECT count(*) FROM shop s FULL JOIN job j ON j.shop = s.id",
                "SELECT count(*) FROM shop WHERE id < shops() * 5",
                "SELECT count(*) FROM shop WHERE id IN (SELECT id FROM job)",
                "SELECT id, count(*) OVER () FROM shop ORDER BY id LIMIT 2",
                "SELECT n FROM sale ORDER BY n FETCH FIRST 2 ROWS WITH TIES",
                "SELECT DISTINCT ON (n) id FROM sale ORDER BY n, id LIMIT 5",
                "SELECT n, count(*) FROM sale GROUP BY ROLLUP (n)",
                "SELECT avg(r) FROM sale",
                "SELECT label, count(*) FROM grade LEFT JOIN sale USING (n) GROUP BY 1",
                "SELECT var_pop(n), count(*) FROM sale",
                "SELECT ROW(id, n) FROM sale ORDER BY id LIMIT 2",
                "SELECT max(word) FROM other",
                "SELECT id FROM other WHERE id > 1",
                "SELECT sum(1 / n) FROM sale",
                "SELECT c.name, count(s.id) FROM color c LEFT JOIN sale s ON n = c.id GROUP BY c.id",
                "SELECT * FROM turnover"
            })
    void queryThatIsNotSplitKeepsItsAnswer(String sql) throws Exception {
        long before = router.metric(SPLIT);
        assertSame(sql);
        assertThat(router.metric(SPLIT)).isEqualTo(before);
    }

    @Test
    void randomQueriesGiveTheAnswersOfOnePostgres() throws Exception {
        var queries = new RandomQueries(TestDatabase.seed());
        int count = Integer.getInteger("queries", 60);
        long before = router.metric(SPLIT);
        try (Connection simple = router.connect(Map.of("preferQueryMode", "simple"))) {
            for (int i = 0; i < count; i++) {
                String sql = queries.next();
                assertThat(outcomes(simple, sql))
                        .as("seed %d: %s", TestDatabase.seed(), sql)
                        .isEqualTo(outcomes(one, sql));
            }
        }
        assertThat(router.metric(SPLIT) - before).isGreaterThan(count / 5);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT n, sum(id), ?::text FROM sale GROUP BY n ORDER BY n LIMIT ?",
                "SELECT id, at FROM sale WHERE note <> ? ORDER BY id LIMIT ?",
                "SELECT id, ? AS label FROM job ORDER BY 1 LIMIT ? FOR NO KEY UPDATE SKIP LOCKED",
                "INSERT INTO shop VALUES (110, ?), (?, 'b') ON CONFLICT (id) DO UPDATE SET name = excluded.name RETURNING id, name",
                "INSERT INTO shop VALUES (110, ?), (10, 'b') ON CONFLICT (id) DO UPDATE SET name = excluded.name || ? RETURNING id, name"
            })
    void preparedStatementKeepsItsParametersAndFormats(String sql) throws Exception {
        assertSameInBlock(connection -> {
            List<Object> results = new ArrayList<>();
            try (PreparedStatement statement = connection.prepareStatement(sql)) {
                for (int run = 1; run <= 7; run++) { // The driver changes to a name and to binary results.
                    statement.setFetchSize(run % 2 * 2);
                    statement.setString(1, "it's \\ $2 ä");
                    statement.setLong(2, run);
                    results.add(table(statement.executeQuery(), true));
                }
            }
            return results;
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT INTO sale AS s (shop, id, n) SELECT i % 40 * 10, i, 1 FROM generate_series(300, 1500) i ON CONFLICT ON CONSTRAINT one_sale"
                        + " DO UPDATE SET n = s.n + excluded.n WHERE s.id % 3 = 0; SELECT count(*), sum(n) FROM sale",
                "INSERT INTO shop VALUES (111), (10), (1), (111) ON CONFLICT (id) DO NOTHING RETURNING id",
                "INSERT INTO shop VALUES (111), (10), (111) ON CONFLICT (id) DO UPDATE SET name = 'x' RETURNING id",
                "INSERT INTO other SELECT i % 900 FROM generate_series(200, 1100) i ON CONFLICT (id) DO UPDATE SET word = 'x'",
                "UPDATE shop SET name = 'a'; SAVEPOINT s; INSERT INTO shop VALUES (110), (10) ON CONFLICT (id) DO UPDATE SET name = shop.name || 'b'"
                        + " RETURNING name; ROLLBACK TO s; SELECT max(name) FROM shop",
                "INSERT INTO memo (shop, body) VALUES (1, 'a'), (101, 'bb') ON CONFLICT (shop, body) DO UPDATE SET body = 'c' RETURNING shop, size",
                "INSERT INTO color SELECT name, id + 1 FROM shop ON CONFLICT (id) DO UPDATE SET name = excluded.name; SELECT * FROM color",
                "DELETE FROM sale WHERE at BETWEEN now() - interval '100 years' AND date_trunc('day', now()) AND mood > 'sad'",
                "DELETE FROM job WHERE id = (SELECT id FROM job WHERE done LIMIT 1 FOR UPDATE SKIP LOCKED)",
                "DELETE FROM job WHERE id = (SELECT id FROM job LIMIT 2 FOR UPDATE SKIP LOCKED)",
                "ALTER TABLE shop ADD slug text; UPDATE shop SET slug = upper(name); ALTER TABLE shop ALTER slug SET NOT NULL; SAVEPOINT s;"
                        + " ALTER TABLE shop RENAME slug TO code; SELECT max(code) FROM shop; ROLLBACK TO s; SELECT slug FROM shop",
                "INSERT INTO grade SELECT id + 1, name FROM shop ON CONFLICT (n) DO UPDATE SET label = excluded.label;"
                        + " SELECT label, count(*) FROM grade JOIN sale USING (n) GROUP BY 1",
                "TRUNCATE job; INSERT INTO job VALUES (1, 1), (101, 1); SELECT * FROM job"
            })
    void writesHaveTheEffectsOfOnePostgres(String script) throws Exception {
        assertSameInBlock(connection -> outcomes(connection, script));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT INTO shop VALUES (10), (110) ON CONFLICT (id) DO UPDATE SET name = shops()",
                "SELECT j.id FROM job j JOIN shop s ON s.id = j.shop LIMIT 1 FOR UPDATE SKIP LOCKED",
                "DELETE FROM job WHERE id NOT IN (SELECT id FROM job LIMIT 1 FOR UPDATE SKIP LOCKED)",
                "DELETE FROM job j WHERE id IN (SELECT id FROM job WHERE shop = j.shop LIMIT 1 FOR UPDATE SKIP LOCKED)",
                "CREATE ROLE draft; SELECT count(*) FROM job"
            })
    void statementInDoubtIsRefused(String script) throws Exception {
        assertThat(rolledBack(sharded, connection -> TestDatabase.stateOf(connection, script)))
                .isEqualTo("0A000");
    }

    @Test
    void splitQueryLocksItsTablesInTheOrderOfTheGroups() throws SQLException {
        var locks = new FutureTask<>(() -> database.group(2).query("""
                SELECT relname FROM pg_locks JOIN pg_class c ON c.oid = relation
                WHERE relispartition AND mode = 'AccessShareLock' AND pid IN (SELECT pid FROM pg_stat_activity WHERE usename = user)"""));
        router.wires().getFirst().set(new Wire.Trap(List.of("AS ranges"), true, locks));
        assertSame("SELECT count(*) FROM job");
        assertThat(locks).succeedsWithin(TestCluster.TIMEOUT).isEqualTo(List.of());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void splitQueryLimitsItsWaitForALockInEachGroup(int group) throws SQLException {
        try (Connection holder = database.group(group).leader().connect("leader")) {
            var lock = new FutureTask<>(() -> TestDatabase.stateOf(holder, "BEGIN; LOCK job"));
            router.wires().getFirst().set(new Wire.Trap(List.of("SELECT; COMMIT"), true, lock));
            assertThat(TestDatabase.stateOf(sharded, "SELECT count(*) FROM job"))
                    .isEqualTo("40P01");
        }
    }

    @Test
    void settingsOfASplitQueryDoNotOutlastIt() throws SQLException {
        String script = "SELECT sum(n) FROM sale WHERE shop IN (10, 110);"
                + " SELECT current_setting('constraint_exclusion'), current_setting('cursor_tuple_fraction') FROM shop WHERE id = 110";
        assertSame(script);
        for (String level : List.of("READ COMMITTED", "REPEATABLE READ")) {
            assertSame("BEGIN ISOLATION LEVEL %s; SAVEPOINT s; %2$s; ROLLBACK TO s; %2$s; COMMIT"
                    .formatted(level, script));
        }
    }

    @Test
    void analysisFollowsTheSettingsOfEachQuery() throws Exception {
        String query =
                "; SELECT count(*) FROM public.sale JOIN public.grade USING (n) WHERE mood = 'sad' AND at < '2020-01-09'";
        List<String> settings = List.of(
                "search_path = public",
                "search_path = pg_temp",
                "TimeZone = 'Etc/GMT-14'",
                "transaction_read_only = on");
        long before = router.metric(SPLIT);
        for (String setting : settings) {
            assertSame("BEGIN ISOLATION LEVEL REPEATABLE READ; SET LOCAL " + setting + query + "; COMMIT");
        }
        assertThat(router.metric(SPLIT)).isEqualTo(before + settings.size());
    }

    @Test
    void writeByTimeAndEnumRunsInTheGroups() throws SQLException {
        assertThat(TestCluster.query(
                        sharded, "EXPLAIN DELETE FROM sale WHERE at > now() - interval '1 day' AND mood = 'sad'"))
                .filteredOn(line -> line.contains("Foreign Delete on") && line.contains("->"))
                .hasSize(4);
    }

    @Test
    void workersGetTheOldestFreeJobsAndLockNoOthers() throws SQLException {
        try (Connection first = router.connect();
                Connection second = router.connect()) {
            first.setAutoCommit(false);
            second.setAutoCommit(false);
            assertThat(TestCluster.query(first, NEXT_JOB + "SKIP LOCKED")).containsExactly("1");
            assertThat(TestCluster.query(second, """
                    UPDATE job SET done = now() IS NOT NULL
                    WHERE (shop, id) IN (SELECT shop, id FROM job WHERE NOT done ORDER BY id LIMIT 2 FOR UPDATE SKIP LOCKED) RETURNING id""")).containsExactlyInAnyOrder("2", "3");
            assertThat(TestDatabase.stateOf(sharded, NEXT_JOB + "NOWAIT")).isEqualTo("55P03");
            assertThat(TestCluster.query(sharded, "SELECT id FROM job FOR SHARE SKIP LOCKED"))
                    .hasSize(37);
            first.rollback();
            second.rollback();
        }
    }

    @Test
    void heldCursorOutlastsTransactionsAndMigrations() throws SQLException {
        assertSame(
                "DECLARE c CURSOR WITH HOLD FOR SELECT 1 / n FROM sale; FETCH c; DECLARE c CURSOR WITH HOLD FOR SELECT id FROM other ORDER BY id;"
                        + " DECLARE c CURSOR WITH HOLD FOR TABLE job; FETCH 2 FROM c; BEGIN; DELETE FROM other; FETCH 200 FROM c; ROLLBACK");
        assertSame(
                "BEGIN; CREATE TABLE total (n bigint); INSERT INTO total SELECT count(*) FROM job; COMMIT; SELECT count(*) FROM job, total WHERE n = 40");
        assertSame("DROP TABLE total; SELECT count(*) FROM job; FETCH ALL FROM c; CLOSE c; FETCH c");
        assertSame("DECLARE c CURSOR WITH HOLD FOR TABLE job; CLOSE ALL; FETCH c");
    }

    private static long copy(Connection connection, String sql, String data) throws SQLException, IOException {
        return connection.unwrap(PGConnection.class).getCopyAPI().copyIn(sql, new StringReader(data));
    }

    @Test
    void groupsKeepTheirRowsOfACopy() throws Exception {
        String data = IntStream.range(0, 20_000)
                .mapToObj(i -> "\"two\nlines " + i + "\"," + i % 400 + "\n")
                .collect(Collectors.joining("", "body,shop\n", ""));
        assertSameInBlock(connection -> List.of(
                outcomes(connection, "TRUNCATE memo"),
                copy(connection, "COPY memo (body, shop) FROM STDIN WITH (FORMAT csv, FREEZE on, HEADER)", data),
                copy(connection, "COPY memo FROM STDIN WHERE shop > 1", "-1\t1\ta\n-2\t101\tb\n"),
                outcomes(connection, "SELECT count(DISTINCT id), sum(size), sum(shop) FROM memo")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"101\ta", "x\ta", "\\N\ta"})
    void failedCopyNamesItsLineAndLeavesNoRow(String line) throws SQLException {
        assertThatThrownBy(() -> copy(sharded, "COPY memo (shop, body) FROM STDIN", "1\ta\n101\ta\n" + line + "\n"))
                .hasMessageContaining("line 3");
        assertThat(TestCluster.query(sharded, "TABLE memo")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"shop", "color"})
    void writesContinueWhileAnIndexIsCreatedConcurrently(String table) throws Exception {
        String write = "UPDATE " + table + " SET name = name WHERE id = ";
        try (Connection open = router.connect();
                Connection writer = router.connect(Map.of("options", "-c lock_timeout=1min"))) {
            TestCluster.execute(open, "BEGIN", write + 1);
            var built = CompletableFuture.supplyAsync(
                    () -> TestDatabase.stateOf(sharded, "CREATE INDEX CONCURRENTLY ON " + table + " (lower(name))"));
            Awaitility.await()
                    .atMost(TestCluster.TIMEOUT)
                    .until(() -> built.isDone() || !indexes(1, "NOT indisvalid").isEmpty());
            TestCluster.execute(writer, write + 2);
            assertThat(built).isNotDone();
            TestCluster.execute(open, "COMMIT");
            assertThat(built.get()).isEmpty();
        }
        String name = table + "_lower_idx";
        TestCluster.execute(sharded, "CREATE INDEX CONCURRENTLY IF NOT EXISTS " + name + " ON " + table + " (id)");
        for (int group : List.of(1, 2)) {
            assertThat(indexes(group, "indisvalid AND indexprs IS NOT NULL"))
                    .contains(name)
                    .hasSize(table.equals("shop") ? 5 : 1);
        }
        TestCluster.execute(sharded, "DROP INDEX CONCURRENTLY " + name);
        assertThat(indexes(2, "indexprs IS NOT NULL")).isEmpty();
    }

    @Test
    void pgbenchLoadsAndRunsWithShardedTables() throws Exception {
        PostgresPrograms.assumeAvailable();
        pgbench("--initialize", "--init-steps=tp");
        router.execute("CALL omnisql.shard_table('pgbench_accounts', 'aid', '{50001}')");
        pgbench("--initialize", "--init-steps=g");
        pgbench("--no-vacuum", "--transactions=10");
        assertThat(router.query("SELECT count(*), sum(abalance) FROM pgbench_accounts"))
                .isEqualTo(router.query("SELECT 100000, sum(delta) FROM pgbench_history"));
    }

    private static void pgbench(String mode, String option) throws IOException {
        String server = "host=127.0.0.1 port=%d dbname=omnisql user=%s password='%s'"
                .formatted(router.sqlPort(), TestCluster.ROLE, TestCluster.PASSWORD);
        Program.Result result =
                Program.run(folder, TestCluster.TIMEOUT, PostgresPrograms.path("pgbench"), mode, option, server);
        assertThat(result.exitCode()).as(result.output()).isZero();
    }

    @Test
    void indexThatFailsInOneGroupStaysInNone() throws SQLException {
        assertThatThrownBy(() -> TestCluster.execute(
                        sharded, "CREATE UNIQUE INDEX CONCURRENTLY one_job ON job (shop) WHERE shop = 300"))
                .hasMessageContaining("could not create unique index \"one_job\"");
        assertThat(indexes(1, "indpred IS NOT NULL")).isEmpty();
        assertThat(indexes(2, "indpred IS NOT NULL")).isEmpty();
    }

    private static List<String> indexes(int group, String condition) throws SQLException {
        return database.group(group).query("SELECT indexrelid::regclass FROM pg_index WHERE " + condition);
    }
}
