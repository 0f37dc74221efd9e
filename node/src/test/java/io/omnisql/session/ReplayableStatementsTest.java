package io.omnisql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.api.client.LocalClient;
import io.omnisql.node.api.roles.AdminSession;
import io.omnisql.postgres.server.Names;
import io.omnisql.session.leader.PrimarySessions;
import io.omnisql.testkit.PlainPostgres;
import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No client makes the primary write a record whose replay copies files. */
@Timeout(120)
class ReplayableStatementsTest {
    private static final int LEADER = 1;
    private static final int FOLLOWER = 2;
    private static final String FILE_COPY = "CREATE DATABASE copy STRATEGY file_copy";
    private static final String LARGE_COMMENT = "/* " + "/* ; */".repeat(20_000) + " */";

    @AutoClose
    static PlainPostgres postgres;

    @AutoClose
    static ScriptedCluster cluster;

    @AutoClose
    static Connection superuser;

    private String walStart = "";

    @BeforeAll
    static void start() throws IOException, SQLException {
        postgres = ScriptedCluster.startPostgres();
        cluster = new ScriptedCluster(postgres, null);
        superuser = postgres.connectAsSuperuser("postgres");
        TestCluster.execute(
                superuser,
                "CREATE EXTENSION pg_walinspect",
                "ALTER ROLE app REPLICATION",
                "SELECT pg_create_physical_replication_slot('keeps_wal', true)");
    }

    @BeforeEach
    void reset() throws SQLException {
        cluster.hasTablespaces = false;
        TestCluster.execute(superuser, "DROP DATABASE IF EXISTS copy");
        walStart = TestCluster.query(superuser, "SELECT pg_current_wal_insert_lsn()")
                .getFirst();
    }

    private void assertCopiedThroughWal() throws SQLException {
        assertThat(TestCluster.query(superuser, """
                        SELECT record_type FROM pg_get_wal_records_info('%s', pg_current_wal_flush_lsn())
                        WHERE resource_manager = 'Database'""".formatted(walStart))).containsExactly("CREATE_WAL_LOG");
    }

    private static void assertEndsWithoutDatabase(String answer) throws SQLException {
        assertThat(answer).contains("E[0A000").endsWith("closed");
        assertThat(TestCluster.query(superuser, "SELECT 1 FROM pg_database WHERE datname = 'copy'"))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                FILE_COPY,
                "; -- a\r/* /*/ b */ */ Create/**/DATABASE\"copy\"WITH \"strategy\"=/* c */'File_Copy'IS_TEMPLATE false;",
                "CREATE DATABASE copy STRATEGY $x$file_copy$x$",
                "CREATE DATABASE copy STRATEGY E'fil\\x65_' -- a\n 'copy'",
                "CREATE DATABASE copy STRATEGY 'file'\n'_copy'",
                "CREATE DATABASE copy U&\"strategy\" U&\"file!005Fcopy\" UESCAPE '!' OWNER app"
            })
    void everySpellingOfFileCopyRunsAsWalLog(String sql) throws IOException, SQLException {
        try (WireClient client = cluster.open(FOLLOWER)) {
            assertThat(client.query(sql)).isEqualTo("C[CREATE DATABASE] Z[I]");
        }
        assertCopiedThroughWal();
    }

    /** The role may not end a superuser's session, and PostgreSQL does not wait for it either. */
    @ParameterizedTest
    @ValueSource(ints = {LEADER, FOLLOWER})
    void choreOfTheSuperuserGivesWayToAForcedDrop(int node) throws IOException, SQLException {
        TestCluster.execute(superuser, "CREATE DATABASE copy OWNER app");
        var startup = Map.of(
                "user",
                Names.SUPERUSER,
                "database",
                "copy",
                "application_name",
                PrimarySessions.CHORE,
                "omnisql.read_level",
                "leader");
        long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        try (var chore = new AdminSession(LocalClient.open(cluster.server(node), startup, deadline), deadline);
                WireClient client = cluster.open(LEADER)) {
            assertThat(chore.rows("SELECT 1")).hasSize(1);

            assertThat(client.query("DROP DATABASE copy WITH (FORCE)")).isEqualTo("C[DROP DATABASE] Z[I]");
        }
    }

    @Test
    void unloggedRelationsAreLoggedFromTheStart() throws IOException {
        try (WireClient client = cluster.open(FOLLOWER)) {
            client.run(
                    "BEGIN; CREATE UNLOGGED TABLE a (id serial); CREATE UNLOGGED SEQUENCE b; SELECT 1 INTO UNLOGGED c");
            client.run("ALTER TABLE a SET UNLOGGED");

            assertThat(client.value("SELECT count(*) FROM pg_class WHERE relpersistence = 'u'"))
                    .isEqualTo("0");
        }
    }

    @Test
    void preparedStatementWithBackslashEscapesRunsAsWalLog() throws IOException, SQLException {
        try (WireClient client = cluster.open(LEADER)) {
            // PostgreSQL 19 refuses the setting, and has only the other spelling.
            String prefix =
                    client.query("SET standard_conforming_strings = off").contains("E[") ? "E" : "";

            assertThat(client.prepared("CREATE DATABASE copy STRATEGY " + prefix + "'file\\137copy'"))
                    .contains("C[CREATE DATABASE]");
        }
        assertCopiedThroughWal();
    }

    @Test
    void statementOnAReplicationConnectionRunsAsWalLog() throws IOException, SQLException {
        Map<String, String> startup =
                Map.of("user", TestCluster.ROLE, "database", TestCluster.DATABASE, "replication", "database");
        try (WireClient client = WireClient.open(cluster.port(FOLLOWER), startup, TestCluster.PASSWORD)) {
            assertThat(client.query(FILE_COPY)).isEqualTo("C[CREATE DATABASE] Z[I]");
        }
        assertCopiedThroughWal();
    }

    @Test
    void postgresStillReportsItsOwnErrors() throws IOException {
        try (WireClient client = cluster.open(FOLLOWER)) {
            assertThat(client.query("CREATE DATABASE copy STRATEGY 'no such strategy'"))
                    .startsWith("E[22023");
            assertThat(client.query("SELECT 1; COMMIT; " + FILE_COPY)).contains("E[25001");
            assertThat(client.query("DO 'BEGIN " + FILE_COPY + "; END'")).startsWith("E[25001");
            assertThat(client.value(LARGE_COMMENT + "SELECT '" + FILE_COPY + "'"))
                    .isEqualTo(FILE_COPY);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {LEADER, FOLLOWER})
    void statementThatTheLeaderCannotReadEndsItsSession(int node) throws IOException, SQLException {
        try (WireClient escaped = cluster.open(node);
                WireClient large = cluster.open(node)) {
            assertEndsWithoutDatabase(escaped.query("CREATE DATABASE copy U&\"str\\0061tegy\" file_copy"));
            assertEndsWithoutDatabase(large.prepared(LARGE_COMMENT + FILE_COPY));
        }
    }

    @Test
    void tablespaceIsAlsoRefusedOnAReplicationConnection() throws IOException {
        Map<String, String> startup =
                Map.of("user", TestCluster.ROLE, "database", TestCluster.DATABASE, "replication", "database");
        try (WireClient client = WireClient.open(cluster.port(LEADER), startup, TestCluster.PASSWORD)) {
            assertThat(client.query("CREATE TABLESPACE extra LOCATION ''")).startsWith("E[0A000");
        }
    }

    @Test
    void moveOfADatabaseIsRefusedOnlyIfThereIsAnotherTablespace() throws IOException {
        String move = "ALTER DATABASE missing SET TABLESPACE pg_default";
        try (WireClient client = cluster.open(FOLLOWER)) {
            assertThat(client.query(move)).startsWith("E[3D000");
        }
        cluster.hasTablespaces = true;
        try (WireClient client = cluster.open(FOLLOWER)) {
            client.run("ALTER DATABASE omnisql RESET default_tablespace");

            assertThat(client.query(move)).startsWith("E[0A000").endsWith("closed");
        }
    }
}
