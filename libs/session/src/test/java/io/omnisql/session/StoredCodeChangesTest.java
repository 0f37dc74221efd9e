package io.omnisql.session;

import static io.omnisql.session.SessionFixture.until;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.session.cluster.WatchedWrite;
import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The node reads only the stored code that has changed, and then knows as much as after a read of all. */
@Timeout(60)
class StoredCodeChangesTest {
    @AutoClose
    static SessionFixture fixture;

    @BeforeAll
    static void start() throws IOException, SQLException {
        fixture = new SessionFixture("""
                CREATE TABLE job (n int);
                CREATE FUNCTION add_job(n int) RETURNS int LANGUAGE plpgsql
                  AS 'BEGIN INSERT INTO job VALUES (n); PERFORM pg_advisory_xact_lock_shared(1); RETURN n; END'""");
    }

    @AfterEach
    void reset() throws IOException, SQLException {
        fixture.reset();
        fixture.change("DROP SCHEMA IF EXISTS s, renamed CASCADE", "TRUNCATE job");
    }

    private static void change(String sql) throws SQLException {
        fixture.change("SET ROLE " + TestCluster.ROLE, "SET search_path = s", sql, "RESET ALL", "RESET ROLE");
    }

    private static boolean pins(String sql) throws IOException {
        try (WireClient client = fixture.open("search_path=s,renamed")) {
            client.run(sql);
            return !client.value("SHOW omnisql.pinned").equals("no");
        }
    }

    /** In the first two columns, DYNAMIC and HARMLESS stand for the body of a function. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            CREATE FUNCTION f() RETURNS trigger HARMLESS; ON_T     | CREATE OR REPLACE FUNCTION f() RETURNS trigger DYNAMIC | INSERT INTO t VALUES (1)       | true
            CREATE FUNCTION f() RETURNS trigger DYNAMIC; ON_T      | CREATE OR REPLACE FUNCTION f() RETURNS trigger HARMLESS | INSERT INTO t VALUES (1)      | false
            CREATE FUNCTION f() RETURNS trigger DYNAMIC; ON_T      | DROP TRIGGER g ON t                                    | INSERT INTO t VALUES (1)       | false
            CREATE FUNCTION f() RETURNS trigger DYNAMIC; ON_T      | ALTER FUNCTION f RENAME TO other                       | INSERT INTO t VALUES (1)       | true
            CREATE FUNCTION f() RETURNS trigger DYNAMIC; ON_T      | ALTER TABLE t RENAME TO other                          | INSERT INTO other VALUES (1)   | true
            CREATE FUNCTION f() RETURNS trigger DYNAMIC; ON_T      | ALTER SCHEMA s RENAME TO renamed                       | INSERT INTO renamed.t VALUES (1) | true
            CREATE FUNCTION f() RETURNS trigger DYNAMIC; ON_T      | ALTER TABLE p ATTACH PARTITION t DEFAULT               | INSERT INTO p VALUES (1)       | true
            CREATE FUNCTION f() RETURNS trigger DYNAMIC; ON_T; ALTER TABLE p ATTACH PARTITION t DEFAULT | ALTER TABLE p RENAME TO other | INSERT INTO other VALUES (1) | true
            CREATE FUNCTION f() RETURNS trigger DYNAMIC; CREATE VIEW v AS TABLE t | ON_T                                    | INSERT INTO v VALUES (1)       | true
            CREATE FUNCTION f() RETURNS int DYNAMIC; CREATE VIEW v AS SELECT f(); CREATE VIEW w AS TABLE v | ALTER VIEW v RENAME TO other | TABLE w          | true
            CREATE FUNCTION f() RETURNS int DYNAMIC                | ALTER TABLE t ALTER id SET DEFAULT f()                 | INSERT INTO t DEFAULT VALUES   | true
            """)
    void changeCountsForTheObjectsThatDependOnIt(String before, String change, String statement, boolean pins)
            throws Exception {
        change("CREATE SCHEMA s; CREATE TABLE t (id int); CREATE TABLE p (id int) PARTITION BY LIST (id); "
                + expanded(before));
        assertThat(pins("SELECT 1")).isFalse();

        change(expanded(change));

        assertThat(pins(statement)).isEqualTo(pins);
    }

    private static String expanded(String sql) {
        return sql.replace("DYNAMIC", "LANGUAGE plpgsql AS $$BEGIN EXECUTE 'SELECT'; RETURN NULL; END$$")
                .replace("HARMLESS", "LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END'")
                .replace("ON_T", "CREATE TRIGGER g AFTER INSERT ON t FOR EACH ROW EXECUTE FUNCTION f()");
    }

    @Test
    void renamedTemporaryTableKeepsItsDefault() throws Exception {
        change("CREATE SCHEMA s; " + expanded("CREATE FUNCTION f() RETURNS int DYNAMIC")
                + "; CREATE TEMPORARY TABLE t (id int DEFAULT f())");
        assertThat(pins("SELECT 1")).isFalse();

        change("ALTER TABLE t RENAME TO other; CREATE TABLE s.other (id int)");

        assertThat(pins("INSERT INTO other VALUES (1)"))
                .as("a name stands for the relations of all schemas")
                .isTrue();
    }

    @Test
    void codeThatExceedsOneAnswerIsReadInBatches() throws Exception {
        change("""
                CREATE SCHEMA s;
                DO $do$BEGIN FOR n IN 1..12 LOOP
                  EXECUTE format('CREATE FUNCTION f%s() RETURNS int LANGUAGE plpgsql AS $$BEGIN /* %s */ %s RETURN 1; END$$',
                    n, repeat('x', 500000), CASE n WHEN 12 THEN 'EXECUTE ''SELECT'';' END);
                END LOOP; END$do$""");

        assertThat(pins("SELECT f1()")).isFalse();
        assertThat(pins("SELECT f12()")).isTrue();
    }

    @Test
    void queryThatWritesThroughAFunctionHasAKnownOutcome() throws Exception {
        WireClient client = fixture.open();
        fixture.direct("SELECT pg_advisory_lock(1)");
        client.start("SELECT add_job(7)");
        fixture.awaitBlocked(1);

        fixture.cluster.outcome = completedFuture(new WatchedWrite.Outcome.RolledBack());
        fixture.cluster.beginTerm();
        fixture.awaitBlocked(2);
        fixture.direct("SELECT pg_advisory_unlock_all()");

        assertThat(client.answer()).isEqualTo("T D[7] C[SELECT 1] Z[I]");
        until(() -> fixture.direct("TABLE job").equals("7"));
    }
}
