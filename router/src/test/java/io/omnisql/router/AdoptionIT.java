package io.omnisql.router;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.Program;
import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster with data becomes group 1, and then gets a second group. */
@Tag("long")
@Tag("full")
class AdoptionIT {
    private static final String SCHEMA = """
            CREATE ROLE "O'wn er"; GRANT "O'wn er" TO app;
            CREATE ROLE clerk LOGIN PASSWORD 'clerk' CONNECTION LIMIT 50; GRANT clerk TO app; ALTER ROLE clerk SET search_path = "Shop", public;
            ALTER DATABASE omnisql SET work_mem = '5MB'; REVOKE ALL ON DATABASE omnisql FROM PUBLIC; GRANT CONNECT ON DATABASE omnisql TO clerk;
            CREATE EXTENSION citext; CREATE SCHEMA "Shop" AUTHORIZATION "O'wn er"; GRANT USAGE ON SCHEMA "Shop" TO clerk;
            CREATE TYPE state AS ENUM ('open', 'paid');
            CREATE FUNCTION ordinary() RETURNS int IMMUTABLE LANGUAGE plpgsql AS $$ BEGIN
                ASSERT session_user IN ('app', 'clerk'); RETURN 1; END $$;
            CREATE TABLE currency (gone int, code citext PRIMARY KEY); ALTER TABLE currency DROP gone;
            CREATE TABLE "Shop".bill (tenant int, id serial, code citext REFERENCES currency ON UPDATE CASCADE, state state, PRIMARY KEY (tenant, id));
            CREATE INDEX ON "Shop".bill ((id + ordinary()));
            CREATE TABLE "Shop".rate (id int GENERATED ALWAYS AS IDENTITY, code citext REFERENCES currency); ALTER TABLE "Shop".rate OWNER TO "O'wn er";
            CREATE TABLE event (day date PRIMARY KEY) PARTITION BY RANGE (day); CREATE TABLE other_event PARTITION OF event DEFAULT;
            CREATE VIEW total AS SELECT count(*) FROM "Shop".bill; COMMENT ON VIEW total IS 'ä;
            SET SESSION AUTHORIZATION DEFAULT;';
            GRANT SELECT, INSERT ON "Shop".bill TO clerk; GRANT USAGE ON SEQUENCE "Shop".bill_id_seq TO clerk;
            GRANT SELECT ON event TO clerk WITH GRANT OPTION; SET ROLE clerk; GRANT SELECT ON event TO PUBLIC; RESET ROLE;
            ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO clerk;
            INSERT INTO currency VALUES ('EUR'); INSERT INTO "Shop".bill (tenant, code) SELECT generate_series(1, 200), 'eur';
            CREATE FUNCTION two() RETURNS int BEGIN ATOMIC SELECT 1; SELECT 2; END""";
    private static final String ROLES = """
            SELECT concat_ws(' ', rolname, rolcanlogin, rolconnlimit, rolconfig) FROM pg_roles
            UNION ALL SELECT datacl::text FROM pg_database WHERE datname = 'omnisql' ORDER BY 1""";

    @TempDir
    Path folder;

    @Test
    void clusterKeepsItsSchemaRolesAndRows() throws Exception {
        PostgresPrograms.assumeAvailable();
        try (var database = new TestDatabase(folder)) {
            TestCluster cluster = database.addGroup(1, Map.of());
            cluster.awaitReady();
            cluster.execute(SCHEMA, "CREATE MATERIALIZED VIEW kept AS SELECT 1");
            cluster.execute(
                    "CREATE TABLE base (a int); CREATE TABLE heir (b int) INHERITS (base); ALTER TABLE base ADD c int");
            TestRouter router = database.startRouter(Map.of("postgres.programs-folder", PostgresPrograms.path("")));
            assertRefused(router, "table public.heir with its columns in another order");
            cluster.execute("DROP TABLE heir, base");
            List<String> before = schema(cluster.node(1).sqlPort(), "omnisql_partial_dump");
            asSuperuser(cluster, "CREATE TABLE public.privileged ()");
            router.start();
            assertRefused(router, "CREATE TABLE public.privileged");
            asSuperuser(cluster, "DROP TABLE public.privileged");
            assertThat(schema(cluster.node(1).sqlPort(), "omnisql_partial_dump"))
                    .isEqualTo(before);

            adoptDuringDdl(cluster, router);
            router.execute("DROP TABLE late", "CALL omnisql.shard_table('\"Shop\".bill', 'tenant', '{100}')");
            assertThat(schema(router.sqlPort(), "pg_dump")).isEqualTo(before);
            TestCluster second = database.addGroup(1, Map.of());
            router.await("/v1/groups", "\"number\":2");
            assertThat(second.query(ROLES)).isEqualTo(cluster.query(ROLES));
            useSecondGroup(router, second);
        }
    }

    private static void assertRefused(TestRouter router, String object) throws IOException {
        assertThat(router.awaitExit()).as(router.log()).isEqualTo(78);
        assertThat(router.log()).contains(object);
    }

    private static void asSuperuser(TestCluster cluster, String sql) throws SQLException {
        try (Connection superuser = cluster.leader().connectToPostgres()) {
            TestCluster.execute(superuser, sql);
        }
    }

    /** DDL from before the start must get into the history, and later DDL is refused. Writes go on. */
    private static void adoptDuringDdl(TestCluster cluster, TestRouter router) throws Exception {
        try (Connection earlier = cluster.connect(1, "linearizable");
                Connection later = cluster.connect(1, "linearizable")) {
            TestCluster.execute(earlier, "BEGIN", "CREATE TABLE late ()");
            router.start();
            Awaitility.await()
                    .atMost(TestCluster.TIMEOUT)
                    .until(() -> TestDatabase.stateOf(later, "COMMENT ON TABLE event IS NULL")
                            .equals("55006"));
            TestCluster.execute(later, "INSERT INTO currency VALUES ('SEK')");
            TestCluster.execute(earlier, "COMMIT");
            router.awaitReady();
            TestCluster.execute(later, "INSERT INTO currency VALUES ('NOK')");
        }
    }

    private static void useSecondGroup(TestRouter router, TestCluster second) throws SQLException {
        router.execute(
                "CALL omnisql.move_range('\"Shop\".bill', 100, 2)",
                "UPDATE currency SET code = 'XEU' WHERE code = 'eur'");
        assertThat(second.query("TABLE currency")).containsExactlyInAnyOrder("XEU", "SEK", "NOK");
        try (Connection clerk = router.connect(Map.of("user", "clerk", "password", "clerk"))) {
            TestCluster.execute(
                    clerk,
                    "INSERT INTO bill (tenant, code) VALUES (1, 'SEK')",
                    "INSERT INTO bill (tenant, code) VALUES (150, 'SEK')");
            assertThat(TestCluster.query(
                            clerk,
                            "SELECT count(DISTINCT id), count(DISTINCT code), current_setting('work_mem') FROM bill"))
                    .containsExactly("202|2|5MB");
            assertThat(TestDatabase.stateOf(clerk, "DELETE FROM bill WHERE tenant = 150"))
                    .isEqualTo("42501");
        }
        assertThat(router.query("SELECT DISTINCT kept.* FROM kept, \"Shop\".bill WHERE tenant = 150"))
                .containsExactly("1");
        assertThat(router.query("TABLE total")).containsExactly("202");
    }

    private List<String> schema(int port, String application) {
        Program.Result dump = Program.run(
                folder,
                TestCluster.TIMEOUT,
                Map.of("PGPASSWORD", TestCluster.PASSWORD, "PGAPPNAME", application),
                PostgresPrograms.path("pg_dump"),
                "--schema-only",
                "postgresql://app@127.0.0.1:" + port + "/omnisql");
        assertThat(dump.exitCode()).as(dump.output()).isZero();
        return dump.output()
                .lines()
                .filter(line -> !line.matches("|--.*|.*pg_attver.*|\\\\.*"))
                .toList();
    }
}
