package io.omnisql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.testkit.PlainPostgres;
import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A session moves only if the node knows all of its state. */
@Timeout(60)
class PinningTest {
    private static final String BACKEND = "SELECT pg_backend_pid()";
    private static final String AT_LEADER = "/* omnisql: read_level=leader */ ";
    private static final String PINNED = "SHOW omnisql.pinned";
    private static final String COMPUTED = "SELECT put('app.tenant', 'b')";

    @AutoClose
    static PlainPostgres postgres;

    @AutoClose
    static ScriptedCluster cluster;

    @BeforeAll
    static void start() throws IOException, SQLException {
        postgres = ScriptedCluster.startPostgres();
        cluster = new ScriptedCluster(postgres, null);
        try (Connection superuser = postgres.connectAsSuperuser(TestCluster.DATABASE)) {
            TestCluster.execute(
                    superuser,
                    "CREATE EXTENSION dblink; CREATE EXTENSION pgcrypto; CREATE EXTENSION pg_trgm",
                    "SELECT pg_replication_origin_create('source')",
                    "GRANT EXECUTE ON FUNCTION pg_replication_origin_session_setup TO PUBLIC");
        }
        try (Connection owner = postgres.connect()) {
            TestCluster.execute(owner, """
                    CREATE FUNCTION put(k text, v text) RETURNS text LANGUAGE sql AS 'SELECT set_config(k, v, false)';
                    CREATE FUNCTION put_parsed(k text) RETURNS text RETURN set_config(k, 'b', false);
                    CREATE FUNCTION put_locally(k text) RETURNS text LANGUAGE sql AS $$SELECT set_config(k, 'b', true)$$;
                    CREATE FUNCTION quoted() RETURNS void LANGUAGE plpgsql AS $$BEGIN SET "app.tenant" = 'b'; END$$;
                    CREATE VIEW putting AS SELECT put('app.tenant', 'b');
                    CREATE FUNCTION "lies€"() RETURNS text LANGUAGE sql STABLE AS 'TABLE putting';
                    CREATE AGGREGATE put_all(text) (SFUNC = put, STYPE = text, INITCOND = 'app.tenant');
                    CREATE VIEW locking AS SELECT pg_try_advisory_xact_lock(1);
                    CREATE FUNCTION locks() RETURNS boolean LANGUAGE sql AS 'TABLE locking';
                    CREATE FUNCTION holds() RETURNS void LANGUAGE sql AS 'SELECT pg_advisory_lock_shared(2)';
                    CREATE TABLE parent (id int PRIMARY KEY);
                    CREATE TABLE child (id int REFERENCES parent ON DELETE CASCADE) PARTITION BY LIST (id);
                    CREATE TABLE leaf PARTITION OF child DEFAULT;
                    CREATE VIEW leaves AS TABLE leaf;
                    CREATE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN EXECUTE TG_ARGV[0]; RETURN NULL; END$$;
                    CREATE TRIGGER audit AFTER DELETE ON leaf FOR EACH ROW EXECUTE FUNCTION audit('SELECT');
                    CREATE TABLE plain (put text);
                    CREATE FUNCTION label(plain) RETURNS text RETURN put('app.tenant', 'b');
                    CREATE FUNCTION touch() RETURNS trigger LANGUAGE plpgsql AS $$
                    BEGIN /* EXECUTE */ UPDATE plain SET put = 'execute'; SET LOCAL app.tenant = 'c'; RETURN NEW; END$$;
                    CREATE TRIGGER touch BEFORE INSERT ON plain FOR EACH ROW EXECUTE FUNCTION touch()""", "CREATE PROCEDURE purge() BEGIN ATOMIC DELETE FROM leaves; END");
        }
    }

    private static WireClient open() throws IOException {
        return cluster.open(2, "omnisql.read_level=local", "app.tenant=a");
    }

    private static void define(String sql) throws SQLException {
        postgres.execute(sql);
        cluster.catalogVersion.incrementAndGet();
    }

    @Test
    void codeThatWasJustDroppedPinsNoSession() throws IOException, SQLException {
        try (WireClient client = cluster.open(2)) {
            define(
                    "CREATE TABLE audited (n int); CREATE TRIGGER audit AFTER INSERT ON audited EXECUTE FUNCTION audit('SELECT')");
            client.run("SELECT 1");
            define("ANALYZE audited"); // A comparison that finds no change puts off the next one.
            client.run("SELECT 1");
            define("DROP TRIGGER audit ON audited");

            client.run("INSERT INTO audited VALUES (1)");

            assertThat(client.value(PINNED)).isEqualTo("no");
        }
    }

    private static void assertMoves(WireClient client, String tenant) {
        assertThat(client.value(PINNED)).isEqualTo("no");
        assertThat(client.value(BACKEND)).isNotEqualTo(client.value(AT_LEADER + BACKEND));
        cluster.beginTerm();
        assertThat(client.value(AT_LEADER + "SELECT current_setting('app.tenant')"))
                .isEqualTo(tenant);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '@', quoteCharacter = '`', textBlock = """
            SELECT set_config('app.' || 'tenant', 'b', false)            @ computed_setting
            SELECT set_config(k, 'b', false) FROM lower('A.B') k         @ computed_setting
            PREPARE p AS SELECT set_config($1, '', false); EXECUTE p('a.b') @ computed_setting
            SET app.größe = 1                                            @ computed_setting
            SELECT put('app.tenant', 'b')                                @ computed_setting in put
            SELECT put_parsed('app.tenant')                              @ computed_setting in put_parsed
            SELECT "lies€"()                                             @ computed_setting in put
            SELECT put_all('b')                                          @ computed_setting in put
            SELECT p.label FROM plain p                                  @ computed_setting in put
            DO 'BEGIN PERFORM put(''app.tenant'', ''b''); END'           @ computed_setting in put
            DO $$BEGIN EXECUTE 'SEL' || 'ECT'; END$$                     @ dynamic_sql
            DELETE FROM parent                                           @ dynamic_sql in audit
            CALL purge()                                                 @ dynamic_sql in audit
            SELECT query_to_xml('SELECT 1 AS a', true, true, '')         @ dynamic_sql in query_to_xml
            SELECT dblink_get_connections()                              @ foreign_code in dblink_get_connections
            SELECT setseed(0)                                            @ foreign_code in setseed
            SELECT pg_replication_origin_session_setup('source')         @ foreign_code in pg_replication_origin_session_setup
            SELECT U&"p\\0075t"('app.tenant', 'b')                       @ unread_code
            CREATE FUNCTION f() RETURNS int RETURN 1; SELECT f(); DROP FUNCTION f @ unread_code
            SELECT holds(); CREATE TEMP TABLE scratch ()                 @ temporary_objects
            """)
    void sessionWithUnknownStateStaysOnThePrimaryAndEndsWithIt(String sql, String reason) throws IOException {
        try (WireClient client = open()) {
            client.run(sql);

            assertThat(client.value(BACKEND)).isEqualTo(client.value(AT_LEADER + BACKEND));
            assertThat(client.value(PINNED)).isEqualTo(reason);
            cluster.beginTerm();
            assertThat(client.answer()).startsWith("E[57P01").endsWith("closed");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '@', quoteCharacter = '`', textBlock = """
            INSERT INTO plain (put) VALUES ('x')                                           @ a
            SELECT FROM parent, leaves                                                     @ a
            SELECT put_locally('app.tenant'), set_config(lower('A.B'), '', true)           @ a
            SELECT gen_random_bytes(1), 'a' % 'b'::text                                    @ a
            SELECT set_config(name, '5MB', false) FROM pg_settings WHERE name = 'work_mem' @ a
            GRANT EXECUTE ON FUNCTION put(text, text) TO PUBLIC                            @ a
            CREATE VIEW unused AS TABLE putting                                            @ a
            SELECT quoted()                                                                @ b
            DO $$BEGIN PERFORM set_config('app.tenant', 'b', false); END$$                 @ b
            """)
    void sessionWithKnownStateMoves(String sql, String tenant) throws IOException {
        try (WireClient client = open()) {
            client.run(sql);

            assertMoves(client, tenant);
        }
    }

    @Test
    void parametersAndUndefinedStatementsDoNotPin() throws IOException {
        try (WireClient client = open()) {
            client.prepared("SELECT set_config($2::text, $1, false)", "b", "app.tenant");
            assertThat(client.query("EXECUTE missing")).startsWith("E[26000");

            assertMoves(client, "b");
        }
    }

    @ParameterizedTest
    @CsvSource({"DISCARD ALL, a", "SET app.tenant = 'c'; SET omnisql.pinning = off, c"})
    void clientCanReleaseThePin(String release, String tenant) throws IOException {
        try (WireClient client = open()) {
            client.run(COMPUTED, release);

            assertMoves(client, tenant);
        }
    }

    @Test
    void withoutPinningTheNodeCopiesWhatItFinds() throws IOException {
        try (WireClient client = open()) {
            client.run("SET omnisql.pinning = off", "SELECT put('work_mem', '7MB')");

            assertMoves(client, "a");
            assertThat(client.value("SHOW work_mem")).isEqualTo("7MB");
        }
    }

    @Test
    void blockAtTheStandbyRefusesUnknownCodeAndItsRepetitionSucceeds() throws IOException {
        try (WireClient client = open()) {
            client.run("BEGIN READ ONLY");
            assertThat(client.query(COMPUTED)).startsWith("E[40001");

            client.run("ROLLBACK", "BEGIN READ ONLY", COMPUTED, "COMMIT");

            assertThat(client.value(AT_LEADER + "SELECT current_setting('app.tenant')"))
                    .isEqualTo("b");
        }
    }

    @Test
    void standbyGrantsNoHiddenAdvisoryLock() throws IOException {
        try (WireClient client = open()) {
            assertThat(client.value(BACKEND + " FROM locks()")).isEqualTo(client.value(AT_LEADER + BACKEND));

            client.run("BEGIN READ ONLY");

            assertThat(client.query("SELECT locks()")).startsWith("E[0A000");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "BEGIN; SELECT holds()",
                "BEGIN; TABLE putting; COMMIT AND CHAIN",
                "CREATE TABLE copied AS TABLE putting"
            })
    void sessionEndsIfThePrimaryIsLostBeforeTheNodeHasReadTheCode(String sql) throws IOException {
        cluster.beginTerm();
        try (WireClient client = open()) {
            client.run(sql);

            cluster.beginTerm();

            assertThat(client.query("ROLLBACK; " + AT_LEADER + BACKEND))
                    .contains("E[57P01")
                    .endsWith("closed");
        }
    }
}
