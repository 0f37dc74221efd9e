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
        run(source, "postgres", "CREATE DATABASE " + database + " OWNER shop");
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

        String intoNew = importFrom("refused", 2, "--check", "--roles", "--database=refused");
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
        assertThat(intoExisting).contains("(errors above: 3)").doesNotContain("public.report");
        assertThat(atTarget(TestCluster.DATABASE, TRACES)).isEmpty();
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
