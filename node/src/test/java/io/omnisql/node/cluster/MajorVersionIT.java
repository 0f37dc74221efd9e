package io.omnisql.node.cluster;

import static io.omnisql.testkit.PostgresPrograms.VERSION;
import static io.omnisql.testkit.TestCluster.execute;
import static io.omnisql.testkit.TestCluster.query;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.omnisql.postgres.server.TestPostgres;
import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;

/** What differs between the major versions of PostgreSQL, on the one that the tests run. */
@Tag("long")
@Tag("full")
class MajorVersionIT {
    @TempDir
    static Path folder;

    static TestCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        String programs = PostgresPrograms.binaries().folder().toString();
        cluster = TestCluster.start(folder, 3, Map.of("OMNISQL_POSTGRES_PROGRAMS_FOLDER", programs));
    }

    @BeforeEach
    void recover() {
        cluster.recover();
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    private static Connection atFollower() throws SQLException {
        return cluster.followers().getFirst().connect("linearizable");
    }

    @Test
    void killedLeaderRejoinsOnlyWithTheVersionOfItsData() throws SQLException {
        cluster.execute("CREATE TABLE kept AS SELECT 1 AS id", "CREATE TABLE dropped (id int PRIMARY KEY)");
        cluster.execute("BEGIN", "DROP TABLE dropped", "PREPARE TRANSACTION 'p'", "COMMIT PREPARED 'p'");
        TestNode former = cluster.leader();
        former.kill();

        former.set("OMNISQL_POSTGRES_VERSION", TestPostgres.OTHER_VERSION.toString());
        assertThat(former.run().output()).contains("has data of PostgreSQL " + VERSION);

        former.set("OMNISQL_POSTGRES_VERSION", VERSION.toString());
        var _ = cluster.awaitLeaderOtherThan(former.id());
        cluster.recover();
        cluster.execute("INSERT INTO kept VALUES (2)");
        try (Connection session = former.connect("linearizable")) {
            assertThat(query(session, "SELECT sum(id) FROM kept WHERE to_regclass('dropped') IS NULL"))
                    .containsExactly("3");
            assertThat(session.getMetaData().getDatabaseMajorVersion()).isEqualTo(VERSION.major());
        }
    }

    @Test
    void newSyntaxAndFunctionsOf18WorkAtAFollower() throws SQLException {
        assumeTrue(VERSION.major() >= 18);
        try (Connection session = atFollower()) {
            execute(
                    session,
                    "CREATE TABLE item (id uuid DEFAULT uuidv7(), n int, twice int GENERATED ALWAYS AS (2 * n) VIRTUAL)",
                    "INSERT INTO item (n) VALUES (1)");

            assertThat(query(session, "UPDATE item SET n = 5 RETURNING WITH (OLD AS o) o.twice + new.twice"))
                    .containsExactly("12");
            assertThat(
                            query(
                                    session,
                                    "SELECT pg_restore_relation_stats('schemaname', 'public', 'relname', 'item', 'relpages', 7)"))
                    .containsExactly("t");
            assertThat(query(session, "SELECT relpages FROM pg_class WHERE relname = 'item'"))
                    .containsExactly("7");
        }
    }

    @Test
    void clientLearnsItsOwnSearchPathFrom18On() throws SQLException {
        assumeTrue(VERSION.major() >= 18);
        try (Connection session = atFollower()) {
            execute(
                    session,
                    "CREATE SCHEMA own",
                    "SET search_path = own",
                    "CREATE TABLE t ()",
                    "INSERT INTO t DEFAULT VALUES",
                    "TABLE t");

            assertThat(session.unwrap(PGConnection.class).getParameterStatus("search_path"))
                    .isEqualTo("own");
        }
    }

    @Test
    void newCommandsOf19WorkAtAFollower() throws SQLException {
        assumeTrue(VERSION.major() >= 19);
        try (Connection session = atFollower()) {
            execute(
                    session,
                    "CREATE TABLE packed (id int PRIMARY KEY)",
                    "INSERT INTO packed VALUES (1)",
                    "REPACK packed",
                    "REPACK (CONCURRENTLY) packed");

            assertThat(query(session, "INSERT INTO packed VALUES (1) ON CONFLICT (id) DO SELECT RETURNING id"))
                    .containsExactly("1");
            assertThat(query(session, "WAIT FOR LSN '0/1' WITH (MODE 'primary_flush')"))
                    .containsExactly("success");
            assertThat(query(session, "SHOW wal_level")).containsExactly("logical");
        }
    }
}
