package io.omnisql.router;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.testkit.TestCluster;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.util.PSQLException;

/** Statements that would see other rows than in one PostgreSQL are refused, and similar ones work. The shared tables never change. */
@Tag("long")
class NoWrongAnswerIT {
    private static final String LOOKS_UP = "ALTER TABLE item ALTER n TYPE bigint USING scaled(n)";
    private static final String STAMPS =
            "CREATE TRIGGER stamp BEFORE INSERT ON item FOR EACH ROW EXECUTE FUNCTION stamp()";

    @SuppressWarnings("NullAway.Init")
    private static TestDatabase database;

    @SuppressWarnings("NullAway.Init")
    private static TestRouter router;

    @BeforeAll
    static void start() throws Exception {
        SharedDatabase shared = SharedDatabase.empty();
        database = shared.database();
        router = shared.router();
        router.execute("""
                CREATE TABLE item (key int, n int, tags text[]);
                CREATE TABLE chain (key int PRIMARY KEY, n int);
                CREATE TABLE "Factor" (n int);
                CREATE FUNCTION scaled(value int) RETURNS int LANGUAGE plpgsql AS
                  'BEGIN RETURN value * (SELECT n FROM "Factor"); EXCEPTION WHEN OTHERS THEN RETURN -1; END';
                CREATE SEQUENCE number;
                CREATE VIEW only_factor AS SELECT FROM ONLY "Factor";
                CREATE PROCEDURE add_role() LANGUAGE plpgsql AS 'BEGIN CREATE ROLE hidden; END';
                CREATE PROCEDURE read_and_add_role() LANGUAGE plpgsql AS 'BEGIN PERFORM FROM item; CREATE ROLE hidden; END';
                CREATE FUNCTION write_and_count() RETURNS bigint LANGUAGE plpgsql AS
                  'BEGIN UPDATE item SET n = 1; RETURN (SELECT count(*) FROM item); EXCEPTION WHEN OTHERS THEN RETURN -1; END';
                CREATE FUNCTION total() RETURNS bigint STABLE RETURN (SELECT 300);
                CREATE FUNCTION counted() RETURNS bigint STABLE LANGUAGE sql AS 'SELECT count(*) FROM item';
                CREATE FUNCTION touch_next() RETURNS trigger LANGUAGE plpgsql AS
                  'BEGIN UPDATE chain SET n = n + 1 WHERE key = OLD.key + 1; RETURN NULL; END';
                CREATE TRIGGER touch_next AFTER DELETE ON chain FOR EACH ROW EXECUTE FUNCTION touch_next()""");
        router.execute(
                "INSERT INTO item SELECT generate_series(1, 300), 0",
                "INSERT INTO chain SELECT generate_series(1, 300), 0",
                "INSERT INTO \"Factor\" VALUES (10)",
                "CALL omnisql.shard_table('item', 'key', '{101,201}')",
                "CALL omnisql.shard_table('chain', 'key', together_with => 'item')");
        router.execute(
                """
                CREATE TABLE parent (key int PRIMARY KEY);
                CREATE TABLE child (key int CONSTRAINT has_parent REFERENCES parent ON DELETE CASCADE, id serial, CONSTRAINT one_id UNIQUE (key, id));
                CREATE TABLE note (id serial);
                CALL omnisql.shard_table('parent', 'key', together_with => 'item');
                CALL omnisql.shard_table('child', 'key', together_with => 'item');
                CREATE VIEW only_item AS SELECT FROM ONLY item;
                CREATE FUNCTION purge() RETURNS void LANGUAGE sql AS 'DELETE FROM item WHERE key = 1 AND ctid = ''(0,1)''';
                CREATE FUNCTION run(statement text) RETURNS void LANGUAGE plpgsql AS 'BEGIN EXECUTE statement; END';
                CREATE FUNCTION enter() RETURNS text RETURN set_config('app.' || 'tenant', '7', false);
                CREATE FUNCTION enter_locally() RETURNS text RETURN set_config('app.' || 'tenant', '7', true);
                CREATE FUNCTION take_lock() RETURNS boolean RETURN pg_try_advisory_xact_lock(1);
                CREATE FUNCTION draw() RETURNS bigint LANGUAGE plpgsql AS 'BEGIN RETURN nextval(''number''); EXCEPTION WHEN OTHERS THEN RETURN -1; END';
                CREATE FUNCTION last_child() RETURNS bigint LANGUAGE sql AS 'SELECT currval(''child_id_seq'')';
                CREATE FUNCTION stamp() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.tags := ARRAY[stamp.TG_TABLE_NAME]; RETURN NEW; END'""",
                "INSERT INTO parent VALUES (1), (150), (250)",
                "INSERT INTO child VALUES (1, -1), (150, -1), (250, -1)");
    }

    /** The groups may still be rolling back the previous test, and the router's own lock timeout is five seconds. */
    private static Connection connect() throws SQLException {
        return router.connect(Map.of("options", "-c lock_timeout=2min"));
    }

    private static Connection begin() throws SQLException {
        Connection connection = connect();
        connection.setAutoCommit(false);
        connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
        return connection;
    }

    private static void assertRefused(ThrowingCallable statement) {
        assertThatThrownBy(statement)
                .hasMessageContaining("Hint")
                .isInstanceOfSatisfying(
                        SQLException.class,
                        e -> assertThat(e.getSQLState()).as(e.getMessage()).isEqualTo("0A000"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "WITH old AS (DELETE FROM item WHERE key IN (1, 150)) INSERT INTO item VALUES (1, 1), (150, 1) RETURNING key",
                "WITH once AS (UPDATE item SET n = n + 1) UPDATE item SET n = n + 1",
                "DELETE FROM chain WHERE key IN (1, 2, 150) AND random() < 2",
                "DECLARE c CURSOR FOR SELECT scaled(n) FROM item; UPDATE item SET n = 1 WHERE key = 150; FETCH ALL FROM c",
                "SET omnisql.shard_snapshot = separate; DECLARE c CURSOR FOR TABLE item; FETCH c; DELETE FROM item; MOVE ALL IN c",
                "DECLARE c CURSOR FOR TABLE item; TRUNCATE item; FETCH c",
                "SET array_nulls = off; INSERT INTO item VALUES (1, 0, ARRAY[NULL]), (150, 0, NULL)",
                "DELETE FROM ONLY item WHERE key = 1",
                "SELECT count(*) FROM ONLY (public.item)",
                "SELECT n FROM unnest(ARRAY[1]) WITH ORDINALITY AS w (id, place), ONLY item WHERE key = 150",
                "INSERT INTO child OVERRIDING USER VALUE VALUES (1, 0), (150, 0)",
                "ALTER TABLE chain ADD items bigint DEFAULT counted()",
                "CALL omnisql.shard_table('\"Factor\"', 'n', '{5}')",
                "SELECT write_and_count()",
                "SELECT count(*) FROM only_factor, item",
                "SELECT setval('number', key), nextval('number') FROM item WHERE key = 150",
                "CALL add_role()",
                "CALL read_and_add_role()",
                "DELETE FROM item WHERE ctid = ANY (ARRAY(SELECT ctid FROM item LIMIT 5))",
                "SET omnisql.shard_table = item; SET omnisql.shard_key = 1; DELETE FROM item WHERE ctid IN (SELECT ctid FROM item LIMIT 5)",
                "SELECT purge()",
                "SELECT run('DELETE FROM item WHERE ctid = ''(0,1)''')",
                "CREATE VIEW place AS SELECT key, ctid AS address FROM item; SELECT address FROM place WHERE key = 1",
                "SELECT xmin FROM item",
                "SELECT count(*) FROM only_item",
                "WITH gone AS (DELETE FROM parent RETURNING key) SELECT FROM child WHERE key = ANY (ARRAY(TABLE gone)) FOR UPDATE",
                "ALTER TABLE note ADD CHECK (enter() <> '') NOT VALID; INSERT INTO note DEFAULT VALUES",
                "CREATE FUNCTION step(text) RETURNS text RETURN enter(); CREATE AGGREGATE entered(*) (sfunc = step, stype = text); SELECT entered(*)",
                "DELETE FROM chain WHERE key IN (1, 150)",
                "SELECT key FROM item LIMIT 1 FOR UPDATE SKIP LOCKED",
                "SELECT last_value FROM number, item",
                "SELECT count(*) FROM item, pg_class",
                "SELECT enter()",
                "SET omnisql.shard_table = item; SET omnisql.shard_key = 1; SELECT enter(); SET omnisql.shard_key = 150; TABLE item",
                "SELECT enter_locally(); SELECT current_setting('app.tenant', true) FROM item WHERE key = 150",
                "SELECT take_lock() FROM item WHERE key = 150",
                "SELECT draw() FROM item WHERE key = 150",
                "SELECT run('CREATE ROLE hidden')",
                "SELECT run('LOCK item')",
                "SELECT run('REASSIGN OWNED BY CURRENT_USER TO CURRENT_USER')",
                "SELECT run('COMMENT ON DATABASE omnisql IS NULL')",
                "SELECT pg_export_snapshot()",
                "SET TRANSACTION SNAPSHOT '00000003-0000001B-1'",
                "SET omnisql.shard_table = item; SET omnisql.shard_key = 150; SELECT setval('number', 1)",
                "SELECT setval('child_id_seq', 2140000000)",
                "INSERT INTO child VALUES (1); INSERT INTO child VALUES (150); INSERT INTO child VALUES (1, -5); SELECT currval('child_id_seq')",
                "INSERT INTO child VALUES (1); INSERT INTO child VALUES (150); SELECT last_child()",
                STAMPS + "; INSERT INTO item VALUES (150)",
                STAMPS + "; COMMIT",
                LOOKS_UP
            })
    void lastStatementIsRefused(String sql) throws SQLException {
        List<String> statements = List.of(sql.split("; ", -1));
        try (Connection connection = begin()) {
            for (String statement : statements.subList(0, statements.size() - 1)) {
                TestCluster.execute(connection, statement);
            }
            assertRefused(() -> TestCluster.execute(connection, statements.getLast()));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            WITH gone AS (DELETE FROM parent RETURNING key) SELECT count(*) FROM gone       | 3
            DELETE FROM "Factor" WHERE ctid IN (SELECT ctid FROM "Factor") RETURNING n      | 10
            SELECT xmin <> '0' FROM item WHERE key = 150 FOR UPDATE SKIP LOCKED             | t
            SELECT enter_locally() FROM item WHERE key = 150                                | 7
            SELECT take_lock() AND draw() > 0                                               | t
            SELECT pg_catalog.setval('number', 40) + nextval('number')                      | 81
            """)
    void similarStatementIsAnswered(String sql, String answer) throws SQLException {
        try (Connection connection = begin()) {
            assertThat(TestCluster.query(connection, sql)).containsExactly(answer);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            UPDATE item SET n = n + 1 WHERE key IN (SELECT key FROM item ORDER BY key % 100, key LIMIT 6) RETURNING n                   | 6 | 2
            UPDATE item SET n = n + 1 FROM (VALUES (1), (150), (2), (1), (150)) AS v (k) WHERE key = k RETURNING n                      | 3 | 2
            UPDATE item i SET n = (SELECT sum(n) FROM item WHERE key <> i.key) WHERE key IN (1, 2, 150) RETURNING n                     | 3 | 299
            INSERT INTO item SELECT key + 100, n FROM item WHERE key % 100 = 1 RETURNING n                                              | 3 | 1
            WITH gone AS (DELETE FROM parent RETURNING key) SELECT id FROM child WHERE key = ANY (ARRAY(TABLE gone))                    | 3 | -1
            """)
    void statementSeesEarlierWritesButNotItsOwn(String sql, int rows, String value) throws SQLException {
        try (Connection connection = connect()) {
            TestCluster.execute(
                    connection, "SET enable_hashjoin = off; SET enable_mergejoin = off; SET enable_material = off");
            for (String level : List.of("READ COMMITTED", "REPEATABLE READ")) {
                TestCluster.execute(connection, "BEGIN ISOLATION LEVEL " + level, "UPDATE item SET n = 1");
                assertThat(TestCluster.query(connection, sql))
                        .as(level)
                        .hasSize(rows)
                        .containsOnly(value);
                TestCluster.execute(connection, "ROLLBACK");
            }
        }
    }

    @Test
    void showHasTheValueThatAFunctionHasSet() throws SQLException {
        try (Connection connection = begin()) {
            TestCluster.execute(connection, "SET app.tenant = 1", "SELECT enter_locally() FROM item WHERE key = 150");
            assertThat(TestCluster.query(connection, "SHOW app.tenant")).containsExactly("7");
        }
    }

    @Test
    void queryWithoutTablesTakesTheSnapshotOfASerializableTransactionInAnyGroup() throws SQLException {
        router.execute("CREATE TABLE booked (key int); CALL omnisql.shard_table('booked', 'key', '{101}')");
        try (Connection connection = connect()) {
            TestCluster.execute(connection, "BEGIN ISOLATION LEVEL SERIALIZABLE", "SELECT 1");
            router.execute("INSERT INTO booked VALUES (150)");
            assertThat(TestCluster.query(connection, "SELECT key FROM booked WHERE key = 150"))
                    .isEmpty();
            TestCluster.execute(connection, "INSERT INTO booked VALUES (151)", "SELECT 1", "COMMIT");
        }
        assertThat(router.query("TABLE booked")).containsExactlyInAnyOrder("150", "151");
    }

    @Test
    void currvalIsTheValueThatWasDrawnLast() throws SQLException {
        router.execute(
                "CREATE TABLE drawn (key int, id serial); CREATE TABLE undrawn (id int GENERATED ALWAYS AS IDENTITY); CALL omnisql.shard_table('drawn', 'key', '{101}')");
        try (Connection connection = router.connect()) {
            for (int key : List.of(1, 150, 1, 150)) {
                List<String> id = TestCluster.query(connection, "INSERT INTO drawn VALUES (" + key + ") RETURNING id");
                TestCluster.execute(connection, "INSERT INTO undrawn DEFAULT VALUES");
                assertThat(TestCluster.query(connection, "SELECT currval('drawn_id_seq')"))
                        .isEqualTo(id);
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        serial | SELECT setval('high_id_seq', 100000000) | SELECT | 134217727 | 201326590
        int GENERATED BY DEFAULT AS IDENTITY (START 2050000000) | SELECT | SELECT | 2080374754 | 2080374756
        serial | INSERT INTO high VALUES (1, 67000000) | SELECT | 67108864 | 134217727
        serial | SELECT | INSERT INTO high VALUES (150); SELECT setval('high_id_seq', 70000000); SELECT setval('high_id_seq', 1) | 134217727 | 201326590
        serial | SELECT | INSERT INTO high VALUES (150); SELECT setval('high_id_seq', 5); ALTER SEQUENCE high_id_seq START 1 NO MINVALUE | 6 | 67108865
        bigserial | SELECT | SELECT setval('high_id_seq', 9007199254740992) | 9007199254740993 | 9288674231451649
        serial | SELECT | INSERT INTO high VALUES (150, 7); SELECT setval(pg_get_serial_sequence('high', 'id'), max(id), false) FROM high | 7 | 67108864
        """)
    void sequenceContinuesPastAnyValue(String type, String before, String after, String inFirst, String inSecond)
            throws SQLException {
        try (Connection connection = router.connect()) {
            TestCluster.execute(
                    connection,
                    "DROP TABLE IF EXISTS high; CREATE TABLE high (key int, id %s); %s; CALL omnisql.shard_table('high', 'key', '{101}')"
                            .formatted(type, before),
                    after,
                    "COMMENT ON TABLE high IS 'DDL keeps the blocks'");
            assertThat(TestCluster.query(connection, "INSERT INTO high VALUES (2) RETURNING id"))
                    .containsExactly(inFirst);
            assertThat(TestCluster.query(connection, "INSERT INTO high VALUES (151) RETURNING id"))
                    .containsExactly(inSecond);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void importedIdsAreNotDrawnAgain(boolean isShardedFirst) throws SQLException {
        String shard = "CALL omnisql.shard_table('imported', 'key', '{101}')";
        String load = "INSERT INTO imported VALUES (150, 1), (1, 67108864), (1, 67108865)";
        router.execute(
                "DROP TABLE IF EXISTS imported; CREATE TABLE imported (key int, id int GENERATED BY DEFAULT AS IDENTITY)");
        if (isShardedFirst) {
            router.execute(shard, load, "SELECT setval(pg_get_serial_sequence('imported', 'id'), 67108865)");
        } else {
            router.execute(load, shard);
        }
        assertThat(router.query("INSERT INTO imported VALUES (2) RETURNING id")).containsExactly("2");
        assertThat(router.query("INSERT INTO imported VALUES (151) RETURNING id"))
                .containsExactly("67108866");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            INSERT INTO child VALUES (150, -1)          | one_id
            INSERT INTO child VALUES (1, -2), (150, -1) | one_id
            INSERT INTO child VALUES (151, -1)          | has_parent
            UPDATE parent SET key = 151 WHERE key = 150 | has_parent
            """)
    void violationNamesTheClientsTableAndConstraint(String sql, String constraint) {
        ThrowingCallable violation = () -> {
            try (Connection connection = connect()) {
                TestCluster.execute(connection, sql);
            }
        };
        assertThatThrownBy(violation).isInstanceOfSatisfying(PSQLException.class, e -> {
            var error = Objects.requireNonNull(e.getServerErrorMessage());
            assertThat(error.getMessage()).contains('"' + constraint + '"').doesNotContainPattern("t\\d+_r\\d+");
            assertThat(error.getSchema() + "." + error.getTable()).isEqualTo("public.child");
            assertThat(error.getConstraint()).isEqualTo(constraint);
        });
    }

    @Test
    void storageParametersAndStatisticsOutlastShardingAndMoves() throws SQLException {
        router.execute(
                "CREATE TABLE tuned (key int, n int) WITH (fillfactor = 70); CREATE STATISTICS pairs ON key, n FROM tuned",
                "CALL omnisql.shard_table('tuned', 'key', '{}')",
                "CALL omnisql.move_range('tuned', 1, 2)");
        assertThat(
                        database.group(2)
                                .query(
                                        "SELECT reloptions FROM pg_class JOIN pg_inherits ON inhrelid = oid WHERE inhparent = 'tuned'::regclass"))
                .containsExactly("{fillfactor=70}");
        assertThat(router.query("SELECT stxname FROM pg_statistic_ext WHERE stxrelid = 'tuned'::regclass"))
                .containsExactly("pairs");
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT 1", "LOCK item IN ACCESS SHARE MODE", "CREATE TABLE another (a int)"})
    void serializableTransactionQueriesOneGroupOnly(String first) throws SQLException {
        try (Connection connection = connect()) {
            TestCluster.execute(
                    connection, "BEGIN ISOLATION LEVEL SERIALIZABLE", first, "SELECT * FROM item WHERE key = 1");

            assertRefused(() -> TestCluster.execute(connection, "SELECT * FROM item WHERE key = 150"));
        }
    }

    @Test
    void groupRefusesADumpThatWouldLackRows() {
        String url = "jdbc:postgresql://127.0.0.1:%d/omnisql?ApplicationName=pg_dump&assumeMinServerVersion=17&%s"
                .formatted(database.group(1).node(1).sqlPort(), TestRouter.LOGIN_TIMEOUTS);
        assertRefused(() -> DriverManager.getConnection(url, TestCluster.ROLE, TestCluster.PASSWORD)
                .close());
    }

    @Test
    void portalDoesNotShowLaterWrites() throws SQLException {
        try (Connection connection = begin();
                Statement statement = connection.createStatement()) {
            statement.setFetchSize(100);
            ResultSet rows = statement.executeQuery("TABLE item");
            TestCluster.execute(connection, "UPDATE item SET n = 1 WHERE key = 150");
            int count = 0;
            for (; rows.next(); count++) {
                assertThat(rows.getInt("n")).isZero();
            }
            assertThat(count).isEqualTo(300);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"READ COMMITTED", "REPEATABLE READ"})
    void cursorsShowTheRowsAsOfTheirDeclarations(String level) throws SQLException {
        try (Connection connection = connect()) {
            TestCluster.execute(
                    connection,
                    "BEGIN ISOLATION LEVEL " + level,
                    "DECLARE begun CURSOR FOR SELECT n FROM item",
                    "FETCH begun",
                    "UPDATE item SET n = 1",
                    "DECLARE unread CURSOR FOR SELECT i.n + f.n FROM item i, \"Factor\" f",
                    "SAVEPOINT s",
                    "UPDATE item SET n = 2",
                    "ROLLBACK TO s",
                    "DELETE FROM item",
                    "DELETE FROM \"Factor\"",
                    "INSERT INTO item VALUES (150, 3)");
            assertThat(TestCluster.query(connection, "FETCH ALL FROM begun"))
                    .hasSize(299)
                    .containsOnly("0");
            assertThat(TestCluster.query(connection, "FETCH ALL FROM unread"))
                    .hasSize(300)
                    .containsOnly("11");
        }
    }

    @Test
    void cursorSurvivesAnErrorAfterALaterSavepoint() throws SQLException {
        try (Connection connection = connect()) {
            TestCluster.execute(
                    connection, "BEGIN", "SAVEPOINT loop", "DECLARE c CURSOR FOR SELECT n FROM item", "FETCH c");
            // The first fails in a group, and the second in the router's PostgreSQL.
            for (String divisor : List.of("key - 250", "key - 250 + floor(random())")) {
                TestCluster.execute(
                        connection, "SAVEPOINT step", "UPDATE item SET n = n + 1", "RELEASE step", "SAVEPOINT step");
                assertThat(TestDatabase.stateOf(
                                connection, "UPDATE item SET n = 1000 / (" + divisor + ") WHERE key % 50 = 0"))
                        .isEqualTo("22012");
                TestCluster.execute(connection, "ROLLBACK TO step", "RELEASE step");
                assertThat(TestCluster.query(connection, "FETCH 120 FROM c"))
                        .hasSize(120)
                        .containsOnly("0");
            }
            assertThat(TestCluster.query(connection, "SELECT n FROM item"))
                    .hasSize(300)
                    .containsOnly("2");
        }
    }

    @Test
    void loopOverAPortalMayWriteItsCurrentRowAndOtherTables() throws SQLException {
        try (Connection connection = begin();
                Statement statement = connection.createStatement()) {
            statement.setFetchSize(1);
            ResultSet rows = statement.executeQuery("SELECT key FROM item WHERE key % 50 = 0");
            while (rows.next()) {
                TestCluster.execute(
                        connection, "UPDATE item SET n = 1 WHERE key = " + rows.getInt(1), "UPDATE chain SET n = 1");
            }
            assertThat(TestCluster.query(connection, "SELECT sum(n) FROM item")).containsExactly("6");
        }
    }

    @Test
    void codeAcrossGroupsMayWriteAndCatchItsOwnErrors() throws SQLException {
        try (Connection connection = begin()) {
            TestCluster.execute(connection, """
                    DO $$ BEGIN
                      PERFORM FROM item WHERE key IN (1, 150) FOR UPDATE;
                      INSERT INTO item VALUES (1, 1), (150, 1);
                      BEGIN INSERT INTO chain VALUES (150); EXCEPTION WHEN unique_violation THEN DELETE FROM "Factor"; END;
                    END $$""");
            assertThat(TestCluster.query(connection, "SELECT sum(n), (SELECT count(*) FROM \"Factor\") FROM item"))
                    .containsExactly("2|0");
        }
    }

    @Test
    void codeAcrossGroupsThatFailsKeepsItsNotices() throws SQLException {
        try (Connection connection = begin();
                Statement statement = connection.createStatement()) {
            String code = "DO $$ BEGIN PERFORM FROM item; RAISE NOTICE 'seen'; RAISE 'failed'; END $$";
            assertThatThrownBy(() -> statement.execute(code)).hasMessageContaining("failed");
            assertThat(statement.getWarnings().getMessage()).isEqualTo("seen");
        }
    }

    @Test
    void codeMayFollowAChangeOfRoles() throws SQLException {
        try (Connection connection = begin()) {
            TestCluster.execute(connection, "CREATE ROLE shown");
            assertThat(TestDatabase.stateOf(connection, "DO 'BEGIN END'")).isEmpty();
        }
    }

    @Test
    void cursorShowsEarlierWrites() throws SQLException {
        try (Connection connection = begin()) {
            TestCluster.execute(
                    connection, "UPDATE item SET n = 1", "DECLARE c CURSOR FOR SELECT sum(n) FROM item", "TABLE chain");
            assertThat(TestCluster.query(connection, "FETCH c")).containsExactly("300");
        }
    }

    @Test
    void rowThatAJoinFindsTwiceIsWrittenOnce() throws SQLException {
        try (Connection connection = begin()) {
            assertThat(TestCluster.query(
                            connection,
                            "UPDATE item SET n = n + 1 FROM generate_series(1, 2) WHERE key IN (1, 150) RETURNING n"))
                    .containsExactly("1", "1");
        }
    }

    @Test
    void definitionMayCheckForeignKeysAndCallFunctionsThatReadNoOtherGroup() throws SQLException {
        try (Connection connection = begin()) {
            TestCluster.execute(
                    connection,
                    "ALTER TABLE item ADD FOREIGN KEY (key) REFERENCES chain, ADD total int DEFAULT total()",
                    "ALTER TABLE \"Factor\" ALTER n TYPE bigint USING total()");
            assertThat(TestCluster.query(connection, "SELECT total FROM item WHERE key = 150"))
                    .containsExactly("300");
        }
    }

    @Test
    void shardingKeepsTheRowsOfAWriterForWhichItHasWaited() throws SQLException {
        router.execute("CREATE TABLE late (key int)");
        try (Connection writer = begin();
                Connection sharder = router.connect()) {
            TestCluster.execute(writer, "INSERT INTO late VALUES (1), (150)");
            TestCluster.execute(
                    sharder, "SET default_transaction_isolation = 'repeatable read'", "SET lock_timeout = '5min'");
            var state = CompletableFuture.supplyAsync(
                    () -> TestDatabase.stateOf(sharder, "CALL omnisql.shard_table('late', 'key', '{101}')"));
            String waiting = "SELECT FROM pg_locks WHERE relation = 'late'::regclass AND NOT granted";
            Awaitility.await()
                    .atMost(TestCluster.TIMEOUT)
                    .until(() -> !TestCluster.query(writer, waiting).isEmpty());
            writer.commit();
            assertThat(state).succeedsWithin(TestCluster.TIMEOUT).isEqualTo("");
        }
        assertThat(router.query("TABLE late")).containsExactlyInAnyOrder("1", "150");
    }

    @Test
    void routerRevisesTheGuardsThatAnEarlierReleaseHasInstalled() throws Exception {
        router.kill();
        try (Connection superuser = database.group(2).leader().connectToPostgres()) {
            TestCluster.execute(
                    superuser,
                    "SET omnisql_shard.mode = schema",
                    "COMMENT ON TABLE omnisql.identity IS NULL",
                    "DROP VIEW omnisql.divided_column",
                    "DROP TABLE omnisql.commit_barrier",
                    "DROP FUNCTION omnisql.pass_barrier, omnisql.open_cursor CASCADE",
                    "CREATE OR REPLACE FUNCTION omnisql.elsewhere(table_id bigint, owner int) RETURNS boolean IMMUTABLE RETURN true");
        }
        router.start();
        router.awaitReady();
        Awaitility.await().atMost(TestCluster.TIMEOUT).untilAsserted(() -> lastStatementIsRefused(LOOKS_UP));
        lastStatementIsRefused("SELECT purge()");
        lastStatementIsRefused("SELECT setval('child_id_seq', 2140000000)");
    }
}
