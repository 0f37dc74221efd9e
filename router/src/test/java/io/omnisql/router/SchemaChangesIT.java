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
                  BEGIN ALTER TABLE ticket ADD undone int; RAISE 'no'; EXCEPTION WHEN OTHERS THEN NULL; END;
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
