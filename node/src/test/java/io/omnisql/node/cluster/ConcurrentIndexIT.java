package io.omnisql.node.cluster;

import static io.omnisql.node.cluster.TestCluster.execute;
import static io.omnisql.node.cluster.TestCluster.query;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** CREATE INDEX CONCURRENTLY lets other clients write. Afterwards either all nodes have the index, or none. */
class ConcurrentIndexIT {
    private static final Duration WAIT_MAX = Duration.ofSeconds(60);

    @TempDir
    static Path folder;

    @AutoClose
    static TestCluster cluster;

    @AutoClose
    private Connection client;

    @AutoClose
    private Connection blocker;

    private static NodeLogs logs;

    @BeforeAll
    static void start() throws IOException {
        cluster = TestCluster.start(folder, 2);
        logs = new NodeLogs(cluster);
    }

    @BeforeEach
    void createTable() throws SQLException {
        client = cluster.connect(1, "leader");
        blocker = cluster.connect(1, "leader");
        execute(client, "DROP TABLE IF EXISTS t", "CREATE TABLE t (id int)", "INSERT INTO t VALUES (1)");
    }

    @AfterEach
    void noNodeNeededARepair() throws IOException {
        assertThat(logs.newLines(Pattern.compile("data differ|without the log")))
                .isEmpty();
    }

    /** Returns when the build waits for the transaction of {@link #blocker}. */
    private CompletableFuture<Outcome> startBuild(Connection builder) throws SQLException {
        execute(blocker, "BEGIN", "INSERT INTO t VALUES (2)");
        var build = CompletableFuture.supplyAsync(
                () -> Outcome.of(builder, "create unique index concurrently on t (id)"), Thread::startVirtualThread);
        Awaitility.await("the build")
                .atMost(WAIT_MAX)
                .until(() ->
                        !query(client, "SELECT FROM pg_locks WHERE NOT granted").isEmpty());
        return build.orTimeout(WAIT_MAX.toSeconds(), TimeUnit.SECONDS);
    }

    private static void awaitIndexes(String... expected) throws SQLException {
        for (int node : cluster.ids()) {
            try (Connection reader = cluster.connect(node, "linearizable")) {
                Awaitility.await()
                        .atMost(WAIT_MAX)
                        .untilAsserted(() -> assertThat(
                                        query(
                                                reader,
                                                "SELECT indexrelid::regclass, indisvalid FROM pg_index WHERE indrelid = 't'::regclass"))
                                .containsExactly(expected));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"simple", "extended"})
    void othersWriteMeanwhile(String protocol) throws SQLException {
        try (Connection builder = DriverManager.getConnection(
                cluster.node(2).jdbcUrl() + "?preferQueryMode=" + protocol, "app", TestCluster.PASSWORD)) {
            var build = startBuild(builder);
            execute(client, "SET lock_timeout = 1000", "INSERT INTO t VALUES (3)", "CREATE TABLE " + protocol + " ()");
            for (String sql : List.of(
                    "CREATE TABLE copied (LIKE t INCLUDING ALL)", "CREATE VIEW v AS SELECT 't_id_idx'::regclass")) {
                assertThat(Outcome.of(client, sql).state()).as(sql).isEqualTo("55006");
            }
            execute(client, "CREATE TYPE before_" + protocol + " AS ENUM ()");
            execute(blocker, "COMMIT");
            assertThat(build.join().state()).isNull();
            execute(
                    builder,
                    "CREATE TYPE after_" + protocol + " AS ENUM ()",
                    "CREATE INDEX CONCURRENTLY IF NOT EXISTS t_id_idx ON t (id)");
        }
        cluster.assertEqualDatabases("SELECT 'after_" + protocol + "'::regtype::oid");
        awaitIndexes("t_id_idx|t");
    }

    @Test
    void failedBuildLeavesNoIndex() throws SQLException {
        execute(client, "INSERT INTO t VALUES (1)");
        assertThat(Outcome.of(client, "CREATE UNIQUE INDEX CONCURRENTLY ON t (id)")
                        .state())
                .isEqualTo("23505");
        execute(blocker, "BEGIN", "SELECT pg_advisory_xact_lock(1)"); // The end of the epoch would also drop the index.
        awaitIndexes();
    }

    @Test
    void functionOfTheIndexCannotWritePastTheLog() throws SQLException {
        execute(
                client,
                "CREATE TABLE audit ()",
                "CREATE FUNCTION note() RETURNS int LANGUAGE sql AS 'INSERT INTO public.audit DEFAULT VALUES RETURNING 1'",
                "CREATE FUNCTION disguised(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN public.note(); END'");
        for (String expression : List.of("disguised(id)", "(id + disguised(1))")) {
            assertThat(Outcome.of(client, "CREATE INDEX CONCURRENTLY ON t (" + expression + ")")
                            .state())
                    .isEqualTo("25006");
            awaitIndexes();
        }
        execute(
                client,
                "CREATE DOMAIN writable AS int CHECK (set_config('default_transaction_read_only', 'off', false) IS NOT NULL)");
        Outcome build = Outcome.of(
                client, "CREATE INDEX CONCURRENTLY ON t (disguised(id)) WHERE '{1}'::writable[] IS NOT NULL");
        execute(client, "DROP DOMAIN writable CASCADE");
        assertThat(query(client, "TABLE audit")).isEmpty();
        assertThat(build.state()).isEqualTo("0A000");
    }

    @Test
    void crashLeavesNoIndex() throws SQLException {
        try (Connection builder = cluster.connect(2, "leader")) {
            var build = startBuild(builder);
            Fault.LEADERS_POSTGRES_DIES.begin(cluster);
            assertThat(build.join().state()).isNotNull();
        }
        cluster.awaitReady();
        awaitIndexes();
    }
}
