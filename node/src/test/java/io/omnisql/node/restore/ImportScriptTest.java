package io.omnisql.node.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.testkit.PlainPostgres;
import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.Program;
import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The script omnisql-import between two plain servers. */
class ImportScriptTest {
    private static final Path SCRIPT =
            Path.of("../images/postgres/omnisql-import").toAbsolutePath();

    private static final String TABLE = "CREATE TABLE sale AS SELECT 1 AS id; ALTER TABLE sale OWNER TO shop";

    private static final String TRACES = """
            SELECT datname FROM pg_database WHERE datname ~ 'import|refused'
            UNION ALL SELECT rolname FROM pg_roles WHERE rolname ~ 'import|dba' UNION ALL SELECT relname FROM pg_class WHERE relname = 'sale'""";

    @AutoClose
    static PlainPostgres source;

    @AutoClose
    static PlainPostgres target;

    @BeforeAll
    static void start() throws IOException, SQLException {
        PostgresPrograms.assumeAvailable();
        source = new PlainPostgres();
        target = new PlainPostgres();
        run(source, "postgres", "CREATE ROLE admin SUPERUSER LOGIN PASSWORD 'source'; CREATE ROLE shop");
    }

    private static void run(PlainPostgres server, String database, String... statements) throws SQLException {
        try (Connection session = server.connectAsSuperuser(database)) {
            TestCluster.execute(session, statements);
        }
    }

    private static List<String> atTarget(String database, String query) throws SQLException {
        try (Connection session = target.connectAsSuperuser(database)) {
            return TestCluster.query(session, query);
        }
    }

    /** The role postgres must own nothing, because it is the target's superuser. */
    private static void createSource(String database, String objects) throws SQLException {
        createSource(database, "", objects);
    }

    private static void createSource(String database, String options, String objects) throws SQLException {
        run(source, "postgres", "CREATE DATABASE " + database + " OWNER shop TEMPLATE template0 " + options);
        run(source, database, "SET ROLE admin", TABLE, objects);
    }

    private static String importFrom(String database, int exitCode, String... options) {
        Program.Result result = Program.run(
                Path.of("."),
                Duration.ofMinutes(10),
                Map.of(
                        "PATH",
                        PostgresPrograms.path("") + ":" + System.getenv("PATH"),
                        "OMNISQL_IMPORT_SOURCE",
                        "postgresql://admin:source@127.0.0.1:" + source.port() + "/" + database,
                        "PGHOST",
                        "127.0.0.1",
                        "PGPORT",
                        Integer.toString(target.port()),
                        "PGUSER",
                        TestCluster.ROLE,
                        "PGPASSWORD",
                        TestCluster.PASSWORD,
                        "PGDATABASE",
                        TestCluster.DATABASE),
                Stream.concat(Stream.of(SCRIPT.toString()), Stream.of(options)).toArray(String[]::new));
        assertThat(result.exitCode()).as(result.output()).isEqualTo(exitCode);
        return result.output();
    }

    @Test
    void checkNamesEachRefusedObjectAndLeavesNothing() throws SQLException {
        createSource("refused", """
                CREATE ROLE dba SUPERUSER;
                CREATE CAST (varchar AS uuid) WITH INOUT;
                CREATE FUNCTION tenant() RETURNS int SET app.tenant = 'all' RETURN 1;
                COMMENT ON FUNCTION tenant IS 'Fails only because its function does';
                CREATE MATERIALIZED VIEW logins AS SELECT usename FROM pg_shadow;
                CREATE MATERIALIZED VIEW share AS SELECT 1 / count(*) FROM sale;
                ALTER MATERIALIZED VIEW share OWNER TO shop;
                SET ROLE dba;
                CREATE MATERIALIZED VIEW total AS SELECT count(*) FROM sale;
                CREATE VIEW report AS TABLE sale""");

        String intoNew = importFrom("refused", 2, "--check", "--database=refused");
        String intoExisting = importFrom("refused", 2, "--check");
        run(source, "postgres", "DROP DATABASE refused", "DROP ROLE dba");

        assertThat(intoNew)
                .contains(
                        "refuses cast CAST (character varying AS uuid): must be owner",
                        "refuses function public.tenant(): permission denied to set parameter",
                        "data public.logins: permission denied for view pg_shadow",
                        "data public.total: permission denied for table sale",
                        "view public.report will fail until its owner dba has the privileges",
                        "(errors above: 4)");
        assertThat(intoExisting).contains("(errors above: 4)");
        assertThat(atTarget(TestCluster.DATABASE, TRACES)).isEmpty();
    }

    @Test
    void importWithoutOptionsKeepsPoliciesPrivilegesAndTheOrderOfText() throws SQLException {
        createSource("kept", "LOCALE_PROVIDER icu ICU_LOCALE 'en'", """
                GRANT SELECT ON sale TO app;
                ALTER TABLE sale ENABLE ROW LEVEL SECURITY;
                CREATE POLICY large ON sale USING (id > 1);
                CREATE FUNCTION sales() RETURNS bigint SECURITY DEFINER RETURN (SELECT count(*) FROM sale);
                REVOKE ALL ON FUNCTION sales FROM PUBLIC""");

        importFrom("kept", 0, "--database=kept");

        try (Connection session = target.connectAsSuperuser("kept")) {
            TestCluster.execute(session, "SET ROLE app");
            assertThat(TestCluster.query(session, """
                    SELECT concat_ws(' ', count(*), has_function_privilege('sales()', 'EXECUTE'), 'a' < 'B') FROM sale""")).containsExactly("0 f t");
        }
    }

    @Test
    void anotherOrderOfTextIsRefusedUnlessItIsAllowed() throws SQLException {
        createSource("sorted", "LOCALE_PROVIDER icu ICU_LOCALE 'sv'", "SELECT");
        run(target, "postgres", "CREATE DATABASE sorted OWNER app");

        assertThat(importFrom("sorted", 2, "--database=sorted"))
                .contains("The source has LOCALE_PROVIDER icu ICU_LOCALE 'sv', and the target the order of the code");
        assertThat(importFrom("sorted", 0, "--database=sorted", "--allow-other-collation"))
                .contains("warning: database sorted: text would sort in another order");
    }

    @Test
    void restrictionThatCannotBeCopiedIsRefused() throws SQLException {
        createSource("guarded", """
                CREATE EXTENSION citext;
                REVOKE ALL ON FUNCTION pg_sleep, citext_hash FROM PUBLIC;
                REVOKE ALL ON pg_stat_activity FROM PUBLIC;
                CREATE ROLE trainee IN ROLE app;
                CREATE POLICY small ON sale AS RESTRICTIVE TO app USING (id < 10)""");

        String output = importFrom("guarded", 2, "--database=guarded");
        run(source, "postgres", "DROP ROLE trainee");
        run(target, "postgres", "CREATE DATABASE guarded OWNER app");
        run(
                target,
                "guarded",
                "CREATE EXTENSION citext",
                "REVOKE ALL ON FUNCTION pg_sleep, citext_hash FROM PUBLIC",
                "REVOKE ALL ON pg_stat_activity FROM PUBLIC");

        assertThat(output)
                .contains(
                        "PUBLIC would get EXECUTE on pg_sleep(double precision)",
                        "PUBLIC would get EXECUTE on public.citext_hash(public.citext)",
                        "PUBLIC would get SELECT on pg_stat_activity",
                        "policy small on public.sale would not apply to role \"trainee\"",
                        "(errors above: 4)");
        importFrom("guarded", 0, "--database=guarded", "--check");
    }

    @Test
    void moreLargeObjectsThanLocksKeepTheirOwners() throws SQLException, IOException {
        run(
                target,
                "postgres",
                "ALTER SYSTEM SET max_locks_per_transaction = 10",
                "ALTER SYSTEM SET max_connections = 10",
                "CHECKPOINT");
        target.crash();
        target.start();
        createSource("files", """
                SET ROLE shop;
                SELECT count(lo_create(n)) FROM generate_series(1, 8000) n;
                SELECT lo_put(1, 0, 'first');
                GRANT SELECT ON LARGE OBJECT 1 TO app;
                COMMENT ON LARGE OBJECT 1 IS 'The first';
                SET ROLE admin;
                SELECT lo_from_bytea(9000, 'other')""");

        importFrom("files", 0, "--roles", "--database=files");

        assertThat(atTarget("files", """
                SELECT concat_ws(' ', lomowner::regrole, count(*), count(lomacl), max(obj_description(oid, 'pg_largeobject')),
                                 encode(lo_get(min(oid)), 'escape'))
                  FROM pg_largeobject_metadata WHERE lomowner = 'shop'::regrole GROUP BY lomowner""")).containsExactly("shop 8000 1 The first first");
    }
}
