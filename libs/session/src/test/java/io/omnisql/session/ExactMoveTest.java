package io.omnisql.session;

import static io.omnisql.session.SessionFixture.until;
import static io.omnisql.session.WireClient.EXECUTE;
import static io.omnisql.session.WireClient.SYNC;
import static io.omnisql.session.WireClient.bind;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.session.ClientMessage.Describe;
import io.omnisql.session.ClientMessage.Parse;
import io.omnisql.session.ClientMessage.Target;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A session that gets another backend behaves as before, or gets an error. */
@Timeout(60)
class ExactMoveTest {
    private static final String HIDING_PATH = "search_path=pg_temp,public";

    @AutoClose
    static SessionFixture fixture;

    @BeforeAll
    static void start() throws IOException, SQLException {
        fixture = new SessionFixture("""
                CREATE EXTENSION pg_trgm;
                CREATE TABLE account (id int);
                CREATE FUNCTION hide() RETURNS void LANGUAGE plpgsql AS 'BEGIN CREATE TABLE account (); END';
                CREATE FUNCTION hide_by_query() RETURNS void LANGUAGE sql AS 'SELECT 1 AS id INTO account';
                CREATE FUNCTION hide_with_own_path() RETURNS void SET search_path = pg_temp LANGUAGE sql AS 'CREATE TABLE account ()';
                CREATE TABLE context (pid int DEFAULT pg_backend_pid());
                CREATE FUNCTION enter(int) RETURNS void LANGUAGE sql AS 'INSERT INTO account VALUES ($1)';
                CREATE FUNCTION late_write() RETURNS int LANGUAGE sql AS 'INSERT INTO account SELECT 1 FROM pg_advisory_xact_lock_shared(1) RETURNING id';
                CREATE SEQUENCE s;
                CREATE FUNCTION switch() RETURNS boolean IMMUTABLE RETURN set_config('app.' || 'x', 'y', false) > '';
                CREATE TABLE checked (n int)""");
        fixture.change("ALTER ROLE app REPLICATION");
    }

    @AfterEach
    void reset() throws IOException, SQLException {
        fixture.reset();
    }

    private static String run(WireClient client) {
        return client.exchange(bind("s"), EXECUTE, SYNC);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ALTER TABLE shop DROP fax, ADD country varchar(9)",
                "ALTER TABLE shop RENAME fax TO phone",
                "ALTER TABLE shop ALTER city TYPE varchar(20)"
            })
    void statementFailsIfItsColumnsAreNotThoseThatTheClientWasTold(String migration) throws IOException, SQLException {
        fixture.postgres.execute("DROP TABLE IF EXISTS shop; CREATE TABLE shop (fax varchar(9), city varchar(9))");
        WireClient describing = fixture.open();
        WireClient late = fixture.open();
        describing.exchange(new Parse("s", "TABLE shop", List.of()), new Describe(Target.STATEMENT, "s"), SYNC);
        late.exchange(new Parse("s", "TABLE shop", List.of()), bind("s"), EXECUTE, SYNC);
        late.exchange(bind("s"), new Describe(Target.PORTAL, ""), EXECUTE, SYNC);

        fixture.change(migration);
        fixture.cluster.beginTerm();

        assertThat(run(describing)).startsWith("E[0A000");
        assertThat(run(late)).startsWith("E[0A000");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            TimeZone = 'UTC'                    | extract(epoch FROM timestamptz '2030-01-01') | TimeZone = 'Asia/Tokyo'
            DateStyle = 'ISO, DMY'              | date '01/02/2030'                            | DateStyle = 'ISO, MDY'
            standard_conforming_strings = on    | length('a\\tb')                              | standard_conforming_strings = off
            client_encoding = 'UTF8'            | length('Köln')                               | client_encoding = 'LATIN1'
            IntervalStyle = 'sql_standard'      | extract(epoch FROM interval '-1 2:00')       | IntervalStyle = 'postgres'
            array_nulls = off                   | ('{NULL}'::text[])[1] IS NULL                | array_nulls = DEFAULT
            transform_null_equals = DEFAULT     | (1 = NULL) IS NULL                           | transform_null_equals = on
            """)
    void statementKeepsTheSettingsUnderWhichItWasPrepared(String first, String expression, String then)
            throws IOException {
        WireClient client = fixture.open();
        client.run("SET " + first);
        client.exchange(new Parse("s", "SELECT " + expression, List.of()), SYNC);
        client.run("SET " + then);
        String before = run(client);
        String setting = client.value("SHOW " + then.split(" ", 2)[0]);

        fixture.cluster.beginTerm();

        assertThat(run(client)).contains("D[").isEqualTo(before);
        assertThat(client.value("SHOW " + then.split(" ", 2)[0])).isEqualTo(setting);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SET DateStyle = DMY; PREPARE s AS SELECT date '01/02/2030'",
                "SET LOCAL DateStyle = DMY; PREPARE s AS SELECT date '01/02/2030'",
                "SELECT set_config('DateStyle', 'DMY', true); PREPARE s AS SELECT date '01/02/2030'"
            })
    void statementFailsIfTheNodeCannotKnowItsSettings(String sql) throws IOException {
        WireClient client = fixture.open();
        client.run(sql);

        fixture.cluster.beginTerm();

        assertThat(run(client)).startsWith("E[0A000");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SET LOCAL TimeZone = 'Asia/Tokyo'; PREPARE s AS SELECT extract(epoch FROM timestamptz '2030-01-01')",
                "SET TIME ZONE 9; PREPARE s AS SELECT extract(epoch FROM timestamptz '2030-01-01'); SET TIME ZONE 1",
                "PREPARE s AS SELECT date '01/02/2030' - date '2030-01-01'; SET DateStyle = DMY",
                "SELECT set_config('DateStyle', 'DMY', true); PREPARE s AS SELECT 1"
            })
    void statementMovesAlthoughItsRequestHasChangedASetting(String sql) throws IOException {
        WireClient client = fixture.open();
        client.run(sql);
        String before = run(client);

        fixture.cluster.beginTerm();

        assertThat(run(client)).contains("D[").isEqualTo(before);
    }

    @Test
    void parametersKeepTheTypesOfTheFirstSearchPath() throws IOException {
        WireClient client = fixture.open();
        client.run("CREATE SCHEMA whole CREATE TABLE price (v int)", "CREATE SCHEMA exact CREATE TABLE price (v real)");
        client.run("SET search_path = whole", "PREPARE s AS INSERT INTO price VALUES ($1)", "SET search_path = exact");

        fixture.cluster.beginTerm();
        client.run("EXECUTE s (1.6)");

        assertThat(client.value("TABLE exact.price")).isEqualTo("2");
    }

    @Test
    void preparedExecuteFailsIfTheColumnsOfItsStatementHaveChanged() throws IOException, SQLException {
        WireClient client = fixture.open();
        client.run("CREATE TABLE pair (a int, b int)", "PREPARE p AS TABLE pair");
        client.exchange(new Parse("s", "EXECUTE p", List.of()), new Describe(Target.STATEMENT, "s"), SYNC);

        fixture.change("ALTER TABLE pair DROP a, ADD a int");
        fixture.cluster.beginTerm();

        assertThat(run(client)).startsWith("E[0A000");
    }

    @Test
    void roleStaysTheSameAlthoughItsNameHasPassedOn() throws IOException, SQLException {
        fixture.change("CREATE ROLE live ROLE app", "CREATE ROLE successor ROLE app");
        WireClient client = fixture.open();
        client.run("SET ROLE live", "RESET work_mem");
        fixture.change("ALTER ROLE live RENAME TO former", "ALTER ROLE successor RENAME TO live");

        fixture.cluster.beginTerm();

        assertThat(client.value("SELECT current_user")).isEqualTo("former");
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT 1", "SELECT show_limit()"})
    void floatingPointSettingKeepsItsDigits(String first) throws IOException {
        WireClient client = fixture.open();
        client.run(
                first, "SET pg_trgm.similarity_threshold = 0.6666666", "SELECT show_limit()", "SET work_mem = '5MB'");

        fixture.cluster.beginTerm();

        assertThat(client.value("SELECT show_limit()")).isEqualTo("0.6666666");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            CREATE TABLE account ()                                 | temporary_objects
            SELECT 1 AS id INTO account                             | temporary_objects
            EXPLAIN ANALYZE CREATE TABLE account AS SELECT          | temporary_objects
            SELECT hide()                                           | temporary_objects
            SELECT hide_by_query()                                  | temporary_objects
            SET search_path = public; SELECT hide_with_own_path()   | temporary_objects
            SELECT pg_create_physical_replication_slot('a', false, true) | temporary_objects
            INSERT INTO account VALUES (pg_backend_pid())           | process_id
            INSERT INTO context DEFAULT VALUES                      | process_id
            SELECT enter(pg_backend_pid())                          | process_id
            SELECT set_config('app.pid', pg_backend_pid()::text, false) | process_id
            SELECT set_limit(0.6666666)                             | computed_setting
            """)
    void sessionEndsWithStateThatNoWordOfItsStatementsShows(String sql, String reason) throws IOException {
        WireClient client = fixture.open(HIDING_PATH);
        client.run(sql);
        assertThat(client.value("SHOW omnisql.pinned")).startsWith(reason);

        fixture.cluster.beginTerm();

        assertThat(client.answer()).startsWith("E[57P01").endsWith("closed");
    }

    @Test
    void permanentObjectsAndAQueryForTheProcessIdDoNotPin() throws IOException {
        WireClient client = fixture.open();

        client.run("CREATE TABLE permanent ()", "SELECT pg_backend_pid()", "TABLE context");

        assertThat(client.value("SHOW omnisql.pinned")).isEqualTo("no");
    }

    @Test
    void constraintThatAlterTableEvaluatesCounts() throws IOException, SQLException {
        fixture.change("INSERT INTO checked VALUES (1)", "ALTER TABLE checked ADD CHECK (switch())");
        WireClient client = fixture.open();

        client.run("ALTER TABLE checked ALTER n TYPE bigint", "SELECT 1");

        assertThat(client.value("SHOW omnisql.pinned")).startsWith("computed_setting");
    }

    @Test
    void queryThatMayHaveWrittenThroughANewViewIsNotRepeated() throws IOException, SQLException {
        WireClient client = fixture.open();
        client.run("SELECT 1");
        fixture.postgres.execute("CREATE VIEW unread AS SELECT late_write()"); // The nodes have not applied it yet.
        fixture.direct("SELECT pg_advisory_lock(1)");
        client.start("SELECT nextval('s') FROM unread");
        fixture.awaitBlocked(1);

        fixture.cluster.beginTerm();
        until(() -> !client.isSilentFor(Duration.ofMillis(50))
                || fixture.direct("SELECT count(*) FROM pg_locks WHERE NOT granted")
                        .equals("2"));
        fixture.direct("SELECT pg_advisory_unlock_all()");

        assertThat(client.answer()).startsWith("E[40003");
    }
}
