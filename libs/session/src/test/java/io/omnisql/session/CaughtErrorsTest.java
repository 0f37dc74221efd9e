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

/** Code that could hide the error with which a standby refuses it runs on the primary. */
@Timeout(60)
class CaughtErrorsTest {
    private static final String BACKEND = "SELECT pg_backend_pid()";

    @AutoClose
    static PlainPostgres postgres;

    @AutoClose
    static ScriptedCluster cluster;

    @BeforeAll
    static void start() throws IOException, SQLException {
        postgres = ScriptedCluster.startPostgres();
        cluster = new ScriptedCluster(postgres, null);
        try (Connection superuser = postgres.connectAsSuperuser(TestCluster.DATABASE)) {
            TestCluster.execute(superuser, """
                    CREATE TRUSTED LANGUAGE other HANDLER plpgsql_call_handler;
                    CREATE FUNCTION unread() RETURNS int LANGUAGE other AS 'BEGIN RETURN 1; END'""");
        }
        try (Connection owner = postgres.connect()) {
            TestCluster.execute(owner, """
                    CREATE TABLE t (id serial);
                    CREATE UNLOGGED TABLE cache (id int);
                    CREATE SEQUENCE s;
                    CREATE VIEW drawing AS SELECT nextval('s');
                    CREATE FUNCTION add() RETURNS int LANGUAGE sql AS 'INSERT INTO t DEFAULT VALUES RETURNING id'""");
            define(owner, "writes", "INSERT INTO t DEFAULT VALUES", "OTHERS");
            define(owner, "calls", "PERFORM add()", "unique_violation OR read_only_sql_transaction");
            define(owner, "locks_rows", "PERFORM FROM t FOR KEY SHARE", "SQLSTATE '25006'");
            define(owner, "draws", "PERFORM FROM drawing", "OTHERS");
            define(owner, "creates_object", "PERFORM lo_create(0)", "OTHERS");
            define(owner, "computes", "EXECUTE 'SEL' || 'ECT'", "OTHERS");
            define(owner, "notifies", "PERFORM pg_notify('a', 'b')", "OTHERS");
            define(owner, "reads_unlogged", "PERFORM FROM cache", "OTHERS");
            define(owner, "reads", "PERFORM random(), count(*) FROM t", "OTHERS");
            define(owner, "upserts", "PERFORM add() WHERE false", "unique_violation");
            TestCluster.execute(owner, """
                    CREATE TABLE parted (id int) PARTITION BY LIST (id);
                    CREATE TABLE middle PARTITION OF parted DEFAULT PARTITION BY LIST (id);
                    CREATE UNLOGGED TABLE leaf PARTITION OF middle DEFAULT;
                    CREATE TABLE watched (id int);
                    CREATE FUNCTION announce() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN NOTIFY changes; RETURN NULL; END$$;
                    CREATE TRIGGER announce AFTER INSERT ON watched EXECUTE FUNCTION announce();
                    CREATE FUNCTION logs() RETURNS int LANGUAGE plpgsql AS $$BEGIN RETURN 1;
                      EXCEPTION WHEN OTHERS THEN INSERT INTO cache VALUES (txid_current()); PERFORM pg_notify('a', 'b'); RAISE; END$$;
                    CREATE FUNCTION logs_quietly() RETURNS int LANGUAGE plpgsql AS $$BEGIN RETURN 1;
                      EXCEPTION WHEN OTHERS THEN BEGIN PERFORM add(); EXCEPTION WHEN OTHERS THEN END; RETURN 0; END$$;
                    CREATE FUNCTION shows_state() RETURNS int LANGUAGE plpgsql AS $$BEGIN PERFORM add() WHERE false; RETURN 1;
                      EXCEPTION WHEN unique_violation THEN RAISE NOTICE '%', SQLSTATE; RETURN 0; END$$""");
            define(owner, "reads_partition", "PERFORM FROM parted", "OTHERS");
            define(owner, "may_trigger", "IF false THEN INSERT INTO watched VALUES (1); END IF", "OTHERS");
            TestCluster.execute(owner, """
                    CREATE VIEW writing AS SELECT writes();
                    CREATE FUNCTION dispatches() RETURNS int LANGUAGE plpgsql AS $$BEGIN EXECUTE 'SELECT wri' || 'tes()'; RETURN 1; END$$""");
        }
    }

    private static void define(Connection owner, String name, String statement, String condition) throws SQLException {
        TestCluster.execute(
                owner,
                "CREATE FUNCTION %s() RETURNS int LANGUAGE plpgsql AS $$BEGIN %s; RETURN 1; EXCEPTION WHEN %s THEN RETURN 0; END$$"
                        .formatted(name, statement, condition));
    }

    /** With pinning, or in a session that may write, some of the code would run on the primary for another reason. */
    private static WireClient openReadOnly() throws IOException {
        WireClient client = open();
        client.run("SET default_transaction_read_only = on");
        return client;
    }

    private static WireClient open() throws IOException {
        return cluster.open(2, "omnisql.read_level=local", "omnisql.pinning=off");
    }

    private static boolean runsOnPrimary(WireClient client, String source) {
        return client.value(BACKEND + " FROM " + source)
                .equals(client.value("/* omnisql: read_level=leader */ " + BACKEND));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "writes()",
                "writing",
                "calls()",
                "locks_rows()",
                "draws()",
                "creates_object()",
                "computes()",
                "dispatches()",
                "unread()",
                "notifies()",
                "reads_unlogged()",
                "reads_partition()",
                "logs_quietly()"
            })
    void codeThatMayCatchTheRefusalRunsOnThePrimary(String source) throws IOException {
        try (WireClient client = openReadOnly()) {
            assertThat(runsOnPrimary(client, source)).isTrue();
            assertThat(runsOnPrimary(client, "abs(1)")).isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"reads()", "upserts()", "logs()", "shows_state()"})
    void otherCodeTriesTheStandby(String source) throws IOException {
        try (WireClient client = openReadOnly()) {
            assertThat(runsOnPrimary(client, source)).isFalse();
        }
    }

    @ParameterizedTest
    @CsvSource({"reads(), false", "add(), true", "upserts(), true", "logs(), true"})
    void codeThatMayWriteDoesNotWaitForTheRefusal(String source, boolean onPrimary) throws IOException {
        try (WireClient client = open()) {
            assertThat(runsOnPrimary(client, source)).isEqualTo(onPrimary);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "writes(), T D[0]",
        "draws(), T D[0]",
        "logs(), T D[1]",
        "may_trigger(), T D[1]",
        "notifies(), E[40001",
        "reads_unlogged(), E[40001"
    })
    void readOnlyBlockRefusesOnlyCodeThatWouldSucceedOnThePrimary(String call, String answer) throws IOException {
        try (WireClient client = open()) {
            client.run("BEGIN READ ONLY");

            assertThat(client.query("SELECT " + call)).startsWith(answer);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"on", "off"})
    void refusedBlockSucceedsAtTheNextAttemptAndPinsNothing(String pinning) throws IOException {
        try (WireClient client = cluster.open(2, "omnisql.read_level=local", "omnisql.pinning=" + pinning)) {
            client.run("BEGIN READ ONLY");
            assertThat(client.query("SELECT reads_unlogged()")).startsWith("E[40001");

            client.run("ROLLBACK", "SET work_mem = '5MB'", "BEGIN READ ONLY");

            assertThat(client.value("SELECT reads_unlogged()")).isEqualTo("1");
            client.run("COMMIT");
            assertThat(client.value("SHOW omnisql.pinned")).isEqualTo("no");
            assertThat(runsOnPrimary(client, "abs(1)")).isFalse();
        }
    }

    @Test
    void functionRunsOnThePrimaryIfTheNodeCannotReadTheCode() throws Exception {
        try (Connection superuser = postgres.connectAsSuperuser(TestCluster.DATABASE);
                WireClient client = open()) {
            TestCluster.execute(superuser, "REVOKE SELECT ON pg_policy FROM PUBLIC");
            cluster.catalogVersion.incrementAndGet();
            try {
                assertThat(runsOnPrimary(client, "reads()")).isTrue();
                assertThat(runsOnPrimary(client, "abs(1)")).isFalse();
            } finally {
                TestCluster.execute(superuser, "GRANT SELECT ON pg_policy TO PUBLIC");
            }
        }
    }
}
