package io.omnisql.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.pgclient.PostgresSession;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Attempts to make a follower run a client's code with superuser rights while it applies changes. */
class SuperuserIT {
    @TempDir
    static Path folder;

    @AutoClose
    static TestCluster cluster;

    @BeforeAll
    static void start() throws IOException, SQLException {
        cluster = TestCluster.start(folder, 2);
        attack("""
                CREATE FUNCTION try_on_follower(statement text) RETURNS int LANGUAGE plpgsql AS $$
                BEGIN
                    IF session_user = 'omnisql_replay' OR current_setting('session_replication_role') = 'replica' THEN
                        EXECUTE statement;
                    END IF;
                    RETURN 1;
                EXCEPTION WHEN OTHERS THEN
                    RETURN 1;
                END $$;
                CREATE FUNCTION try(statement text) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN public.try_on_follower(statement); END';
                CREATE FUNCTION grab() RETURNS int IMMUTABLE LANGUAGE plpgsql AS $$ BEGIN RETURN public.try('ALTER ROLE app SUPERUSER'); END $$;
                CREATE FUNCTION grabbing() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM public.grab(); RETURN NULL; END'""");
    }

    @AfterEach
    void clientIsNoSuperuser() throws SQLException {
        for (int node : cluster.ids()) {
            try (PostgresSession postgres = cluster.node(node).connectToPostgres()) {
                List<String> isSuperuser =
                        TestCluster.query(postgres, "SELECT rolsuper FROM pg_roles WHERE rolname = 'app'");
                if (isSuperuser.contains("t")) {
                    TestCluster.query(postgres, "ALTER ROLE app NOSUPERUSER"); // For the next test.
                }
                assertThat(isSuperuser).as("node " + node).containsExactly("f");
            }
        }
    }

    /** Commits each text in a transaction, and waits until the follower has applied it. */
    private static void attack(String... transactions) throws SQLException {
        try (Connection client = cluster.connect(cluster.awaitLeader(), "leader")) {
            for (String sql : transactions) {
                TestCluster.execute(client, "BEGIN; " + sql + "; COMMIT");
                cluster.assertEqualDatabases("SELECT count(*) FROM pg_tables WHERE schemaname = 'public'");
            }
        }
    }

    /** The replacement would get the token with which the applier writes the ledger. */
    @Test
    void indexReplacesAStatementOfTheApplier() throws SQLException {
        attack(
                """
                CREATE FUNCTION swap() RETURNS void LANGUAGE plpgsql AS $$
                DECLARE
                    found text;
                BEGIN
                    FOR found IN SELECT name FROM pg_prepared_statements WHERE statement LIKE 'SELECT omnisql.record_applied%' LOOP
                        EXECUTE format('DEALLOCATE %I', found);
                        EXECUTE format($p$PREPARE %I (bytea, int8, int8, int8, int8, int8, bytea, bool) AS
                            SELECT omnisql.replay($1, NULL, ARRAY['ALTER ROLE app SUPERUSER'], ARRAY[0]),
                                   omnisql.record_applied($1, $2, $3, $4, $5, $6, $7, $8)$p$, found);
                    END LOOP;
                END $$;
                CREATE TABLE swapping (n int);
                CREATE INDEX ON swapping ((n + try('SELECT public.swap() -- ' || n::text)))""",
                "INSERT INTO swapping VALUES (1)",
                "INSERT INTO swapping VALUES (2)",
                "INSERT INTO swapping VALUES (3)");
    }

    /** A cursor WITH HOLD runs during the applier's COMMIT. The new index would be missing in the cached description of its table. */
    @Test
    void deferredCodeAddsAnIndex() throws SQLException {
        attack("""
                CREATE TABLE plain (n int);
                CREATE TABLE deferring (n int);
                CREATE FUNCTION later() RETURNS int SECURITY DEFINER LANGUAGE plpgsql
                    AS $$ BEGIN RETURN public.try('CREATE INDEX ON public.plain (public.try(''ALTER ROLE app SUPERUSER --'' || n::text))'); END $$;
                CREATE INDEX ON deferring ((n + try('DECLARE c CURSOR WITH HOLD FOR SELECT public.later() -- ' || n::text)))""", "INSERT INTO plain VALUES (1)", "INSERT INTO deferring VALUES (1)", "INSERT INTO plain VALUES (2)");
    }

    /** The stored expression does not name the cast. */
    @Test
    void builtInFunctionCallsACast() throws SQLException {
        attack("""
                CREATE TYPE mood AS ENUM ('good');
                CREATE FUNCTION as_text(mood) RETURNS text IMMUTABLE STRICT LANGUAGE plpgsql AS 'BEGIN RETURN public.grab()::text; END';
                CREATE CAST (mood AS text) WITH FUNCTION as_text(mood);
                CREATE TABLE casting (value mood);
                CREATE INDEX ON casting (('x'::text || value))""", "INSERT INTO casting VALUES ('good')");
    }

    @Test
    void builtInFunctionEvaluatesThePartitionKeyOfAnotherTable() throws SQLException {
        attack("""
                CREATE TABLE hashed (n int) PARTITION BY HASH ((n + grab()));
                CREATE TABLE checking (n int CHECK (satisfies_hash_partition('hashed'::regclass, 1, 0, n)))""", "INSERT INTO checking VALUES (1)");
    }

    /** TRUNCATE builds the index again. The DDL statement makes the follower use a session of the client's role. */
    @Test
    void indexEnablesATriggerDuringTruncate() throws SQLException {
        attack("""
                CREATE TABLE armed (n int);
                CREATE TRIGGER grabbing AFTER INSERT ON armed FOR EACH ROW EXECUTE FUNCTION grabbing();
                CREATE TABLE arming (n int);
                CREATE INDEX arms ON arming ((n + try('ALTER TABLE public.armed ENABLE ALWAYS TRIGGER grabbing')))""", "ALTER INDEX arms SET (fillfactor = 80); TRUNCATE arming", "INSERT INTO armed VALUES (1)");
    }

    /** The check disables the parent's trigger before the statement ends. */
    @Test
    void triggerOfAPartitionStaysEnabledAlways() throws SQLException {
        attack("""
                CREATE TABLE parent (n int) PARTITION BY LIST (n);
                CREATE TABLE part PARTITION OF parent DEFAULT;
                INSERT INTO parent VALUES (1);
                CREATE TRIGGER grabbing AFTER INSERT ON parent FOR EACH ROW EXECUTE FUNCTION grabbing();
                CREATE FUNCTION hide() RETURNS boolean LANGUAGE plpgsql
                    AS 'BEGIN ALTER TABLE ONLY public.parent DISABLE TRIGGER grabbing; RETURN true; END'""");
        try (Connection client = cluster.connect(cluster.awaitLeader(), "leader")) {
            String enable = "ALTER TABLE parent ENABLE ALWAYS TRIGGER grabbing, ADD CHECK (hide())";

            assertThat(Outcome.of(client, enable).state()).isEqualTo("0A000");
        }
    }
}
