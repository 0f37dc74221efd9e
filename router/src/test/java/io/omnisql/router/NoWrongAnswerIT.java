package io.omnisql.router;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.node.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Statements that would see other rows than in one PostgreSQL are refused, and similar ones work. The shared tables never change. */
@Tag("long")
class NoWrongAnswerIT {
    private static final String LOOKS_UP = "ALTER TABLE item ALTER n TYPE bigint USING scaled(n)";

    @TempDir
    static Path folder;

    @SuppressWarnings("NullAway.Init")
    private static TestDatabase database;

    @SuppressWarnings("NullAway.Init")
    private static TestRouter router;

    @BeforeAll
    static void start() throws Exception {
        database = new TestDatabase(folder);
        database.addGroup(1, Map.of());
        database.addGroup(1, Map.of());
        router = database.addRouter(Map.of());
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
    }

    @AfterAll
    static void stop() throws IOException {
        database.close();
    }

    private static Connection begin() throws SQLException {
        Connection connection = router.connect();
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
                "DECLARE c CURSOR FOR TABLE item; UPDATE item SET n = 1 WHERE key = 150; FETCH ALL FROM c",
                "DECLARE c CURSOR FOR TABLE item; FETCH c; DELETE FROM item; MOVE ALL IN c",
                "DECLARE c CURSOR FOR SELECT * FROM item, \"Factor\"; DELETE FROM \"Factor\"; FETCH c",
                "SET array_nulls = off; INSERT INTO item VALUES (1, 0, ARRAY[NULL]), (150, 0, NULL)",
                "DELETE FROM ONLY item WHERE key = 1",
                "SELECT count(*) FROM ONLY (public.item)",
                "ALTER TABLE chain ADD items bigint DEFAULT counted()",
                "CALL omnisql.shard_table('\"Factor\"', 'n', '{5}')",
                "SELECT write_and_count()",
                "SELECT count(*) FROM only_factor, item",
                "SELECT setval('number', key) FROM item WHERE key = 150",
                "CALL add_role()",
                "CALL read_and_add_role()",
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

    @Test
    void portalDoesNotShowLaterWrites() throws SQLException {
        try (Connection connection = begin();
                Statement statement = connection.createStatement()) {
            statement.setFetchSize(100);
            ResultSet rows = statement.executeQuery("TABLE item");
            TestCluster.execute(connection, "UPDATE item SET n = 1 WHERE key = 150");
            assertRefused(() -> {
                while (rows.next()) {
                    assertThat(rows.getInt("n")).isZero();
                }
            });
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
                    "CREATE OR REPLACE FUNCTION omnisql.elsewhere(table_id bigint, owner int) RETURNS boolean IMMUTABLE RETURN true");
        }
        router.start();
        router.awaitReady();
        Awaitility.await().atMost(TestCluster.TIMEOUT).untilAsserted(() -> lastStatementIsRefused(LOOKS_UP));
    }
}
