package io.omnisql.router;

import static io.omnisql.router.TestDatabase.stateOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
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
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;

/** The steps of migration tools, on sharded tables with rows. Keys from 100 on are in group 2. */
@Tag("long")
@Tag("full")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SchemaChangesIT {
    private static final String AUDIT = """
            ALTER TABLE ticket ADD origin text;
            CREATE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql AS $$%s
              BEGIN NEW.origin := concat_ws(' ', TG_TABLE_SCHEMA, TG_TABLE_NAME, TG_RELNAME, TG_RELID::regclass); RETURN NEW; END $$;
            CREATE TRIGGER audit BEFORE INSERT OR UPDATE ON ticket FOR EACH ROW EXECUTE FUNCTION audit()""";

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
                CREATE TABLE tenant (key int PRIMARY KEY, twice int GENERATED ALWAYS AS (2 * key) STORED);
                CREATE TABLE ticket (key int, id serial, number int GENERATED ALWAYS AS IDENTITY);
                CREATE ROLE heir; GRANT heir TO CURRENT_USER; GRANT CREATE ON SCHEMA public TO heir;
                CREATE TABLE applied (step int PRIMARY KEY);
                CREATE FUNCTION tenants() RETURNS bigint LANGUAGE sql AS 'SELECT count(*) FROM tenant';
                CREATE FUNCTION define() RETURNS void LANGUAGE plpgsql AS 'BEGIN CREATE TABLE b (); EXCEPTION WHEN OTHERS THEN NULL; END';
                INSERT INTO tenant VALUES (1), (150);
                CALL omnisql.shard_table('tenant', 'key', '{100}');
                CALL omnisql.shard_table('ticket', 'key', together_with => 'tenant');
                INSERT INTO ticket VALUES (1); INSERT INTO ticket VALUES (150)""");
    }

    @AfterAll
    static void stop() throws IOException {
        database.close();
    }

    /** The groups may still be rolling back the previous test. */
    private static Connection begin() throws SQLException {
        Connection connection = router.connect(Map.of("options", "-c lock_timeout=2min"));
        connection.setAutoCommit(false);
        return connection;
    }

    @Test
    void allGroupsGetTheDefinitionsThatADoBlockHasRunAndKept() throws SQLException {
        String block = """
                DO $$ BEGIN
                  BEGIN CREATE TYPE "Größe" AS ENUM ('s', 'm'); EXCEPTION WHEN duplicate_object THEN NULL; END;
                  BEGIN ALTER TABLE ticket ADD undone int; RAISE 'no'; EXCEPTION WHEN raise_exception THEN NULL; END;
                  IF NOT EXISTS (SELECT FROM applied WHERE step = 1) THEN
                    CREATE EXTENSION citext;
                    EXECUTE format('ALTER TABLE ticket ADD %I "Größe" DEFAULT %L', 'size', 'm');
                    CREATE INDEX ON ticket (size);
                    ALTER TABLE ticket
                      ADD CONSTRAINT brief FOREIGN KEY (key) REFERENCES tenant;
                    ALTER TABLE ticket DROP CONSTRAINT brief;
                    INSERT INTO applied VALUES (1);
                  END IF;
                END $$""";
        router.execute(block, block, "ALTER TABLE ticket ADD undone citext");
        assertThat(router.query("SELECT size, step FROM ticket, applied")).containsExactly("m|1", "m|1");
    }

    @Test
    void foreignKeyOfADoBlockSharesItsTable() throws SQLException {
        try (Connection client = begin()) {
            TestCluster.execute(
                    client,
                    "INSERT INTO applied VALUES (7)",
                    "DO 'BEGIN ALTER TABLE ticket ADD step int DEFAULT 7 REFERENCES applied; END'");
            assertThat(TestCluster.query(client, "INSERT INTO ticket VALUES (150) RETURNING step"))
                    .containsExactly("7");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DO $$ BEGIN CREATE TABLE a (); IF tenants() = 1 THEN DROP TABLE a; END IF; END $$",
                "DO $$ BEGIN ALTER TABLE ticket ADD n int DEFAULT tenants(); END $$",
                "DO $$ BEGIN CREATE TABLE a (); INSERT INTO tenant VALUES (2); END $$",
                "DO $$ BEGIN CREATE TABLE a (); TRUNCATE ticket; EXCEPTION WHEN OTHERS THEN NULL; END $$",
                "DO $$ BEGIN CREATE TABLE a (); PERFORM define(); END $$",
                "DO $$ BEGIN EXECUTE 'CREATE TABLE a (); DROP TABLE a'; END $$",
                "DO $$ BEGIN EXECUTE 'S' || 'ET LOCAL TimeZone = 3'; CREATE TABLE a (); END $$",
                "DO $$ BEGIN CREATE TABLE a AS SELECT random(); END $$",
                "DO $$ BEGIN ALTER TABLE ticket DISABLE TRIGGER USER; ALTER TABLE ticket ADD step int REFERENCES applied; END $$",
                "DO $$ BEGIN CREATE TABLE a (); REASSIGN OWNED BY heir TO CURRENT_USER; END $$",
                "DO $$ BEGIN ALTER TABLE applied OWNER TO heir; EXECUTE 'RE' || 'ASSIGN OWNED BY heir TO CURRENT_USER'; END $$",
                "DO $$ BEGIN CREATE TABLE a (); EXECUTE 'COM' || 'MENT ON ROLE heir IS ''next'''; END $$",
                "DO $$ BEGIN ALTER TABLE ticket ADD FOREIGN KEY (key) REFERENCES tenant NOT VALID; EXCEPTION WHEN OTHERS THEN NULL; END $$",
                "DO $$ BEGIN CREATE UNIQUE INDEX ON public.ticket (id); EXCEPTION WHEN SQLSTATE '0A000' THEN NULL; END $$",
                "DO $$ BEGIN EXECUTE format('ALTER TABLE %I ADD UNIQUE (id)', 'ticket'); EXCEPTION WHEN OTHERS THEN NULL; END $$",
                "DO $$ BEGIN CREATE TABLE a (); INSERT INTO tenant VALUES (2); EXCEPTION WHEN OTHERS THEN NULL; END $$",
                "DO $$ BEGIN CREATE TABLE a (); INSERT INTO tenant VALUES (2); EXCEPTION WHEN assert_failure THEN NULL; END $$",
                "DO $$ BEGIN INSERT INTO tenant VALUES (2), (151); CREATE TABLE a (); END $$",
                "SELECT define()",
                "ALTER SEQUENCE ticket_id_seq AS bigint"
            })
    void stepThatTheGroupsCannotRepeatIsRefused(String sql) throws SQLException {
        try (Connection client = begin()) {
            assertThat(stateOf(client, sql)).isEqualTo("0A000");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 151})
    void foreignKeyMayBeNotValidUnlessPostgres17WouldKeepAViolation(int orphan) throws SQLException {
        String key =
                "ALTER TABLE ticket ADD CONSTRAINT owned FOREIGN KEY (key) REFERENCES tenant NOT VALID, ADD CHECK (key <> 1) NOT VALID";
        String insert = "INSERT INTO ticket VALUES (" + orphan + ")";
        try (Connection client = begin();
                Statement statement = client.createStatement()) {
            boolean isAtOnce = client.getMetaData().getDatabaseMajorVersion() == 17;
            statement.execute(key);
            assertThat(statement.getWarnings() != null).isEqualTo(isAtOnce);
            statement.execute("ALTER TABLE ticket VALIDATE CONSTRAINT owned");
            assertThat(stateOf(client, insert)).isEqualTo("23503");
            client.rollback();
            statement.execute(insert);
            assertThat(stateOf(client, key)).isEqualTo(isAtOnce ? "0A000" : "");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            id     | ALTER TABLE ticket ALTER id TYPE bigint; ALTER SEQUENCE ticket_id_seq AS bigint
            id     | SELECT setval('ticket_id_seq', 2050000000); ALTER TABLE ticket ALTER id TYPE bigint; ALTER SEQUENCE ticket_id_seq AS bigint NO MAXVALUE
            number | ALTER TABLE ticket ALTER number TYPE bigint
            """)
    void widenedSequenceContinuesInLargerIntervals(String column, String steps) throws SQLException {
        try (Connection client = begin()) {
            TestCluster.execute(client, steps);
            assertThat(TestCluster.query(
                            client, "INSERT INTO ticket VALUES (1) RETURNING " + column + " - (1::bigint << 48)"))
                    .containsExactly("1");
            assertThat(TestCluster.query(
                            client, "INSERT INTO ticket VALUES (150) RETURNING " + column + " - (2::bigint << 48)"))
                    .containsExactly("1");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "-- begin\n#variable_conflict use_column\n/* declare */ <<main>> DECLARE unused text := '$function$\\';"
            })
    void triggerSeesTheNamesOfItsTable(String head) throws SQLException {
        try (Connection client = begin()) {
            TestCluster.execute(client, AUDIT.formatted(head), """
                    CREATE TABLE plain (origin text);
                    CREATE TRIGGER audit BEFORE INSERT ON plain FOR EACH ROW EXECUTE FUNCTION audit();
                    ALTER TABLE ticket RENAME TO task""");
            assertThat(TestCluster.query(client, "UPDATE task SET origin = NULL RETURNING origin"))
                    .containsExactly("public task task task", "public task task task");
            assertThat(TestCluster.query(client, "INSERT INTO plain DEFAULT VALUES RETURNING origin"))
                    .containsExactly("public plain plain plain");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            COPY tenant TO STDOUT                                    | 1 150
            COPY public.ticket (id, key) TO STDOUT (FORMAT csv, HEADER) | id,key 1,1 67108864,150
            """)
    void copyExportsTheRowsOfAllGroups(String sql, String lines) throws Exception {
        try (Connection client = router.connect()) {
            var text = new StringWriter();
            assertThat(client.unwrap(PGConnection.class).getCopyAPI().copyOut(sql, text))
                    .isEqualTo(2);
            assertThat(text.toString().lines()).containsExactlyElementsOf(List.of(lines.split(" ", -1)));
        }
    }

    @Test
    void functionIsNotReplacedWithASnapshotThatMissesItsTrigger() throws SQLException {
        String define =
                "CREATE OR REPLACE FUNCTION late() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM %s; RETURN NULL; END'";
        router.execute(define.formatted("1"));
        try (Connection client = begin()) {
            client.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            TestCluster.execute(client, "SELECT 1");
            router.execute("CREATE TRIGGER late AFTER DELETE ON tenant FOR EACH ROW EXECUTE FUNCTION late()");
            assertThat(stateOf(client, define.formatted("TG_TABLE_NAME"))).isEqualTo("40001");
            client.rollback();
            TestCluster.execute(client, "SAVEPOINT s", define.formatted("TG_TABLE_NAME"));
            client.commit();
        }
    }

    @Test
    void doBlockChangesAnOwnerInAllGroups() throws SQLException {
        try (Connection client = begin()) {
            TestCluster.execute(
                    client,
                    "DO 'BEGIN ALTER TABLE applied OWNER TO heir; EXCEPTION WHEN OTHERS THEN NULL; END'",
                    "SET omnisql.shard_key = 150");
            assertThat(TestCluster.query(client, "SELECT tableowner FROM pg_tables WHERE tablename = 'applied'"))
                    .containsExactly("heir");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 151})
    void doBlockThatSkipsItsDefinitionsMayWriteShardedRows(int key) throws SQLException {
        try (Connection client = begin()) {
            TestCluster.execute(client, """
                    DO $$ BEGIN
                      IF to_regclass('tenant') IS NULL THEN CREATE TABLE tenant (key int); END IF;
                      INSERT INTO tenant VALUES (%d);
                    END $$""".formatted(key));
            assertThat(TestCluster.query(client, "SELECT key FROM tenant WHERE key = " + key))
                    .hasSize(1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TG_TABLE_NAME", "pg_partition_root(TG_RELID)"})
    void afterTriggerThatQueriesItsTableByAVariableNeedsOneGroup(String table) throws SQLException {
        try (Connection client = begin()) {
            TestCluster.execute(client, """
                    CREATE FUNCTION add_up() RETURNS trigger LANGUAGE plpgsql AS $$
                      BEGIN EXECUTE format('SELECT sum(key) FROM %%I WHERE key = $1', %s) USING NEW.key; RETURN NULL; END $$;
                    CREATE TRIGGER add_up AFTER INSERT ON tenant FOR EACH ROW EXECUTE FUNCTION add_up()""".formatted(table), "INSERT INTO tenant VALUES (151)");
            assertThat(stateOf(client, "INSERT INTO tenant VALUES (2), (152)")).isEqualTo("0A000");
        }
    }

    @Test
    void settingsBetweenLocksApplyAndTakeNoSnapshot() throws SQLException {
        router.execute("CREATE SCHEMA \"a, B\" CREATE TABLE entry (n int)");
        try (Connection client = router.connect()) {
            TestCluster.execute(
                    client,
                    "BEGIN ISOLATION LEVEL REPEATABLE READ",
                    "SET CONSTRAINTS ALL DEFERRED",
                    "SET LOCAL lock_timeout = '2min'",
                    "LOCK tenant",
                    "SET search_path = \"a, B\", public",
                    "SET LOCAL app.step = 7",
                    "SET LOCAL omnisql.timeout = '1min'",
                    "LOCK entry, ticket IN ACCESS SHARE MODE");
            router.execute("INSERT INTO \"a, B\".entry VALUES (1)");
            assertThat(TestCluster.query(client, "SELECT n, current_setting('app.step') FROM entry"))
                    .containsExactly("1|7");
            TestCluster.execute(client, "ROLLBACK");
            assertThat(stateOf(client, "TABLE entry")).isEqualTo("42P01");
        }
    }

    @Test
    void copyWithAShardKeyFindsItsTableInThatGroup() throws Exception {
        try (Connection client = router.connect()) {
            TestCluster.execute(
                    client, "SET omnisql.shard_key = 150", "CREATE TEMP TABLE ticket AS SELECT 'own' AS note");
            var text = new StringWriter();
            for (String table : List.of("ticket", "tenant")) {
                assertThat(client.unwrap(PGConnection.class).getCopyAPI().copyOut("COPY " + table + " TO STDOUT", text))
                        .isOne();
            }
            assertThat(text.toString().lines()).containsExactly("own", "150");
        }
    }

    @Test
    void groupThatCannotBeRevisedYetServesOnlyReads() throws Exception {
        String write = "UPDATE ticket SET id = id WHERE key = 150";
        try (Connection superuser = database.group(2).leader().connectToPostgres();
                Connection client = router.connect()) {
            TestCluster.execute(
                    superuser,
                    "SET omnisql_shard.mode = schema",
                    "COMMENT ON TABLE omnisql.identity IS '9'",
                    "BEGIN; LOCK omnisql.identity IN SHARE UPDATE EXCLUSIVE MODE");
            assertThat(TestCluster.query(client, "SELECT key FROM ticket WHERE key = 150"))
                    .containsExactly("150");
            assertThat(stateOf(client, write)).isEqualTo("55P03");
            assertThat(stateOf(client, "BEGIN; " + write)).isEqualTo("55P03");
            TestCluster.execute(superuser, "ROLLBACK");
            assertThat(stateOf(client, "ROLLBACK; " + write)).isEmpty();
        }
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void newGroupRepeatsTheSteps() throws Exception {
        router.execute(
                AUDIT.formatted(""),
                "DO 'BEGIN INSERT INTO applied VALUES (2); ALTER TABLE ticket ALTER number TYPE bigint; END'",
                "ALTER TABLE ticket ADD FOREIGN KEY (key) REFERENCES tenant NOT VALID");
        database.addGroup(1, Map.of()).awaitReady();
        router.await("/v1/groups", "\"number\":3");
        router.execute("CALL omnisql.move_range('ticket', 150, 3)");
        assertThat(router.query("INSERT INTO ticket VALUES (150) RETURNING number >> 48, origin"))
                .containsExactly("3|public ticket ticket ticket");
    }
}
