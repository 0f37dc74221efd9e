package io.omnisql.node.cluster;

import static io.omnisql.testkit.TestCluster.DATABASE;
import static io.omnisql.testkit.TestCluster.PASSWORD;
import static io.omnisql.testkit.TestCluster.ROLE;
import static io.omnisql.testkit.TestCluster.TIMEOUT;
import static io.omnisql.testkit.TestCluster.execute;
import static io.omnisql.testkit.TestCluster.query;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.omnisql.testkit.PlainPostgres;
import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;
import org.postgresql.replication.PGReplicationStream;

/** Data move in and out by logical replication, and nodes cope with libraries and parameters that differ. */
@Tag("long")
@Tag("full")
class LogicalReplicationIT {
    private static final String PARAMETER = "OMNISQL_POSTGRES_PARAMETERS_";
    private static final String LIBRARIES = PARAMETER + "SHARED_PRELOAD_LIBRARIES";
    private static final Map<String, String> REPLICATION = Map.ofEntries(
            Map.entry("replication", "database"),
            Map.entry("assumeMinServerVersion", "17"),
            Map.entry("preferQueryMode", "simple"),
            Map.entry("options", "-c omnisql.timeout=4s"));

    private static TestCluster cluster;
    private static PlainPostgres plain;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        plain = new PlainPostgres();
        var settings = Map.ofEntries(
                Map.entry(PARAMETER + "WAL_LEVEL", "logical"),
                Map.entry(LIBRARIES, "pg_stat_statements"),
                Map.entry(PARAMETER + "PG_STAT_STATEMENTS_MAX", "1234"));
        cluster = TestCluster.start(folder, 3, settings);
        Administration.accepted(cluster.leader()
                .order(
                        "/admin/v1/roles",
                        "{\"name\":\"app\",\"replication\":true,\"memberOf\":[\"pg_create_subscription\"]}"));
    }

    @AfterAll
    static void stop() throws IOException {
        try (PlainPostgres _ = plain) {
            cluster.close();
        }
    }

    @BeforeEach
    void recover() {
        cluster.recover();
    }

    private static String connection(Object host, int port, String role) {
        return "$$host=%s port=%d dbname=%s user=%s password='%s'$$".formatted(host, port, DATABASE, role, PASSWORD);
    }

    private static void awaitRows(Connection session, String sql, String expected) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(query(session, sql)).containsExactly(expected));
    }

    private static PGReplicationStream stream(Connection replication, String slot) throws SQLException {
        query(replication, "CREATE_REPLICATION_SLOT " + slot + " TEMPORARY LOGICAL test_decoding");
        return replication
                .unwrap(PGConnection.class)
                .getReplicationAPI()
                .replicationStream()
                .logical()
                .withSlotName(slot)
                .withStatusInterval(1, TimeUnit.MINUTES)
                .start();
    }

    /** The table has no key, so a row that arrives twice is counted twice. */
    @Test
    void subscriptionKeepsEachRowOnceWhenTheLeaderIsLostWithUndecidedRows() throws SQLException {
        String rows = "SELECT count(*), count(DISTINCT n) FROM incoming";
        try (Connection publisher = plain.connectAsSuperuser(DATABASE)) {
            execute(
                    publisher,
                    "CREATE TABLE incoming AS SELECT generate_series(1, 100) n",
                    "CREATE PUBLICATION incoming FOR TABLE incoming",
                    "CREATE ROLE mover LOGIN REPLICATION IN ROLE pg_read_all_data PASSWORD '" + PASSWORD + "'");
            cluster.execute(
                    "CREATE TABLE incoming (n int)",
                    "CREATE SUBSCRIPTION incoming CONNECTION " + connection("127.0.0.1", plain.port(), "mover")
                            + " PUBLICATION incoming WITH (synchronous_commit = off)");
            TestNode leader = cluster.leader();
            leader.awaitInPostgres("(SELECT subsynccommit = 'on' FROM pg_subscription)");
            leader.awaitInPostgres("(SELECT srsubstate = 'r' FROM pg_subscription_rel)");
            // The change of the option has ended the worker, and an isolated leader would start no other.
            leader.awaitInPostgres("EXISTS (SELECT FROM pg_stat_subscription WHERE worker_type = 'apply')");

            cluster.isolate(leader.id());
            for (int n = 101; n <= 110; n++) {
                execute(publisher, "INSERT INTO incoming VALUES (" + n + ")");
            }
            leader.awaitInPostgres(
                    "EXISTS (SELECT FROM pg_stat_activity WHERE backend_type LIKE 'logical%' AND wait_event = 'SyncRep')");
            leader.kill();
            execute(publisher, "INSERT INTO incoming VALUES (111)");

            try (Connection next = cluster.awaitLeaderOtherThan(leader.id()).connect("leader")) {
                awaitRows(next, rows, "111|111");
                execute(next, "DROP SUBSCRIPTION incoming");
            }
        }
    }

    @Test
    void workerOfASubscriptionRestartsOnlyWhenItsLastCommitIsDecided() throws SQLException {
        String worker = " FROM pg_stat_activity WHERE backend_type = 'logical replication apply worker'";
        try (Connection publisher = plain.connectAsSuperuser(DATABASE)) {
            execute(
                    publisher,
                    "CREATE TABLE fed (n int)",
                    "CREATE PUBLICATION fed FOR TABLE fed",
                    "CREATE ROLE feeder LOGIN REPLICATION PASSWORD '" + PASSWORD + "'");
            cluster.execute(
                    "CREATE TABLE fed (n int)",
                    "CREATE SUBSCRIPTION fed CONNECTION " + connection("127.0.0.1", plain.port(), "feeder")
                            + " PUBLICATION fed WITH (synchronous_commit = on, copy_data = false)");
            TestNode leader = cluster.leader();
            leader.awaitInPostgres("pg_terminate_backend(pid, 5000)" + worker);
            execute(publisher, "INSERT INTO fed VALUES (1)");
            leader.awaitInPostgres("count(*) = 1 FROM fed");
            leader.awaitInPostgres("backend_start < now() - interval '2s'" + worker);

            cluster.isolate(leader.id());
            execute(publisher, "INSERT INTO fed VALUES (2)");
            leader.awaitInPostgres("pg_terminate_backend(pid, 5000)" + worker + " AND wait_event = 'SyncRep'");
            await("a new worker would confirm the row")
                    .during(Duration.ofSeconds(3))
                    .atMost(TIMEOUT)
                    .until(leader::isRunning);
            leader.kill();
            execute(publisher, "INSERT INTO fed VALUES (3)");

            TestNode next = cluster.awaitLeaderOtherThan(leader.id());
            next.awaitInPostgres("max(n) = 3 FROM fed");
            cluster.execute("DROP SUBSCRIPTION fed");
            assertThat(cluster.query("SELECT n FROM fed ORDER BY n")).containsExactly("1", "2", "3");
        }
    }

    @Test
    void copyOfATableIsTriedAgainAfterItHasFailed() throws SQLException {
        try (Connection publisher = plain.connectAsSuperuser(DATABASE)) {
            execute(
                    publisher,
                    "CREATE TABLE copied AS SELECT 1 n",
                    "CREATE PUBLICATION copied FOR TABLE copied",
                    "CREATE ROLE copier LOGIN REPLICATION PASSWORD '" + PASSWORD + "'");
            cluster.execute(
                    "CREATE TABLE copied (n int)",
                    "CREATE SUBSCRIPTION copied CONNECTION " + connection("127.0.0.1", plain.port(), "copier")
                            + " PUBLICATION copied WITH (synchronous_commit = on)");
            String errors = PostgresPrograms.VERSION.major() < 19 ? "sync_error_count" : "sync_table_error_count";
            cluster.leader().awaitInPostgres(errors + " > 0 FROM pg_stat_subscription_stats");

            execute(publisher, "GRANT SELECT ON copied TO copier");

            cluster.leader().awaitInPostgres("srsubstate = 'r' FROM pg_subscription_rel");
            cluster.execute("DROP SUBSCRIPTION copied");
            assertThat(cluster.query("TABLE copied")).containsExactly("1");
        }
    }

    @Test
    void subscriptionCannotUseTheTrustOfThePrivateSocket() throws SQLException {
        String folder = cluster.leader()
                .queryPostgres("SELECT btrim(current_setting('unix_socket_directories'), '\"')")
                .getFirst();

        assertThatThrownBy(() -> cluster.execute("CREATE SUBSCRIPTION inward CONNECTION "
                        + connection(folder, 5432, "omnisql_system") + " PUBLICATION anything"))
                .hasMessageContaining("password is required");
    }

    @Test
    void plainPostgresSubscribesAtAFollower() throws SQLException {
        cluster.execute(
                "CREATE TABLE outgoing (n int PRIMARY KEY, text text)",
                "INSERT INTO outgoing SELECT n, repeat('k', 200) FROM generate_series(1, 20000) n",
                "CREATE PUBLICATION outgoing FOR TABLE outgoing");
        int port = cluster.followers().getFirst().sqlPort();
        String rows = "SELECT count(*), max(length(text)) FROM outgoing";
        try (Connection subscriber = plain.connectAsSuperuser(DATABASE)) {
            execute(
                    subscriber,
                    "CREATE TABLE outgoing (n int PRIMARY KEY, text text)",
                    "CREATE SUBSCRIPTION outgoing CONNECTION " + connection("127.0.0.1", port, ROLE)
                            + " PUBLICATION outgoing");
            awaitRows(subscriber, rows, "20000|200");

            cluster.execute(
                    "DELETE FROM outgoing WHERE n > 10", "UPDATE outgoing SET text = repeat('x', 3000000) WHERE n = 1");

            awaitRows(subscriber, rows, "10|3000000");
            execute(subscriber, "DROP SUBSCRIPTION outgoing");
        }
    }

    @Test
    void streamShowsNoUndecidedChange() throws SQLException {
        cluster.execute("CREATE TABLE streamed (text text)");
        TestNode leader = cluster.leader();
        List<String> received = new ArrayList<>();
        try (Connection replication = leader.connect(ROLE, DATABASE, REPLICATION);
                Connection direct = leader.connectToPostgres()) {
            execute(direct, "SET synchronous_commit = local");
            PGReplicationStream stream = stream(replication, "streamed");
            cluster.execute("INSERT INTO streamed VALUES ('decided')");
            while (received.stream().noneMatch(change -> change.contains("'decided'"))) {
                received.add(UTF_8.decode(stream.read()).toString());
            }

            cluster.isolate(leader.id());
            execute(direct, "INSERT INTO streamed VALUES ('undecided')");

            assertThatThrownBy(() -> {
                        while (received.stream().noneMatch(change -> change.contains("undecided"))) {
                            received.add(UTF_8.decode(stream.read()).toString());
                        }
                    })
                    .as("the stream ends before it shows the row")
                    .hasRootCauseInstanceOf(EOFException.class);
        }
    }

    @Test
    void keepaliveNamesNoUndecidedPosition() throws SQLException {
        TestNode leader = cluster.leader();
        try (Connection replication = leader.connect(ROLE, DATABASE, REPLICATION);
                Connection otherDatabase = leader.connectToPostgres("postgres")) {
            PGReplicationStream stream = stream(replication, "kept_alive");
            String write = "SELECT pg_logical_emit_message(false, 'test', '', true) - '0/0'";
            long decided = Long.parseLong(query(otherDatabase, write).getFirst());
            await().atMost(TIMEOUT).until(() -> positionAfterRead(stream) >= decided);

            cluster.isolate(leader.id());
            long undecided = Long.parseLong(query(otherDatabase, write).getFirst());

            await("the end of the stream").atMost(TIMEOUT).until(() -> {
                try {
                    return positionAfterRead(stream) >= undecided;
                } catch (SQLException ended) {
                    return true;
                }
            });
            replication.abort(Runnable::run); // The driver cannot close a broken connection.
            assertThat(stream.getLastReceiveLSN().asLong()).isLessThan(undecided);
        }
    }

    private static long positionAfterRead(PGReplicationStream stream) throws SQLException {
        stream.forceUpdateStatus();
        var _ = stream.readPending();
        return stream.getLastReceiveLSN().asLong();
    }

    @Test
    void pgoutputDeliversTheMessagesOfClientsButNotThoseOfTheNode() throws SQLException {
        cluster.execute("CREATE TABLE unpublished (text text)", "CREATE PUBLICATION no_tables");
        TestNode follower = cluster.followers().getFirst();
        try (Connection replication = follower.connect(ROLE, DATABASE, REPLICATION);
                Connection writer = follower.connect("leader")) {
            execute(
                    replication,
                    "SET logical_decoding_work_mem = '64kB'",
                    "CREATE_REPLICATION_SLOT messages TEMPORARY LOGICAL pgoutput");
            PGReplicationStream stream = replication
                    .unwrap(PGConnection.class)
                    .getReplicationAPI()
                    .replicationStream()
                    .logical()
                    .withSlotName("messages")
                    .withSlotOption("proto_version", 2)
                    .withSlotOption("publication_names", "no_tables")
                    .withSlotOption("messages", true)
                    .withSlotOption("streaming", true)
                    .start();
            execute(
                    writer,
                    "INSERT INTO unpublished VALUES ('secret') RETURNING text",
                    "INSERT INTO unpublished SELECT 'streamed' FROM generate_series(1, 5000)",
                    "SELECT pg_logical_emit_message(true, 'not_omnisql', 'of a client')");

            List<String> received = new ArrayList<>();
            while (received.isEmpty() || !received.getLast().endsWith("of a client")) {
                received.add(UTF_8.decode(stream.read()).toString());
            }
            assertThat(received).anyMatch(message -> message.startsWith("S"));
            assertThat(received).filteredOn(message -> message.startsWith("M")).hasSize(1);
        }
    }

    @Test
    void clientCannotPassAsTheSynchronousStandby() throws SQLException {
        try (Connection replication = cluster.followers().getFirst().connect(ROLE, DATABASE, REPLICATION)) {
            query(replication, "CREATE_REPLICATION_SLOT impostor TEMPORARY LOGICAL test_decoding");
            query(replication, "SELECT set_config('application_name', 'OmniSQL_log', false)");

            assertThatThrownBy(() -> execute(replication, "START_REPLICATION SLOT impostor LOGICAL 0/0"))
                    .hasMessageContaining("application name");
        }
        try (Connection replication = cluster.leader().connect(ROLE, DATABASE, REPLICATION)) {
            assertThatThrownBy(() -> execute(replication, "START_REPLICATION 0/0"))
                    .hasMessageContaining("only commands of logical replication");
        }
    }

    @Test
    void clientsOfAllNodesLeaveTheLeaderItsWalSenders() throws SQLException {
        cluster.leader().awaitInPostgres("NOT EXISTS (SELECT FROM pg_locks WHERE locktype = 'advisory')");
        List<Connection> open = new ArrayList<>();
        try {
            for (int count = 0; count < 6; count++) {
                open.add(cluster.node(1 + count % 3).connect(ROLE, DATABASE, REPLICATION));
            }

            assertThatThrownBy(() -> open.add(cluster.node(1).connect(ROLE, DATABASE, REPLICATION)))
                    .hasMessageContaining("too many replication connections");
        } finally {
            for (Connection connection : open) {
                connection.close();
            }
        }
    }

    @Test
    void statisticsOfStatementsCanBeTurnedOn() throws SQLException {
        Administration.accepted(cluster.leader()
                .order(
                        "/admin/v1/databases",
                        "{\"name\":\"omnisql\",\"extensions\":[{\"name\":\"pg_stat_statements\"}]}"));
        cluster.execute("CREATE TABLE counted ()");

        try (Connection session = cluster.leader().connect("leader")) {
            assertThat(query(session, "SHOW pg_stat_statements.max")).containsExactly("1234");
            assertThat(query(session, "SELECT calls FROM pg_stat_statements WHERE query = 'CREATE TABLE counted ()'"))
                    .containsExactly("1");
        }
    }

    @Test
    void nodeWithoutAPreloadedLibrarySaysSoAndAllNodesFollowALimitUpAndDown() throws SQLException {
        TestNode changed = cluster.followers().getFirst();
        changed.stop();
        changed.set(LIBRARIES, "pg_stat_statements,absent");
        changed.start();
        awaitProblem(changed, "PostgreSQL lacks the library absent");

        changed.kill();
        changed.set(LIBRARIES, "pg_stat_statements");
        changed.set(PARAMETER + "MAX_WORKER_PROCESSES", "11");
        cluster.recover();
        await().atMost(TIMEOUT).until(() -> {
            cluster.leader().order("/admin/v1/leadership", "{\"memberId\":" + changed.id() + "}");
            return cluster.awaitLeader() == changed.id();
        });
        cluster.execute("CREATE TABLE after_the_change ()");

        cluster.awaitReady();
        for (TestNode follower : cluster.followers()) {
            assertThat(follower.queryPostgres("SHOW max_worker_processes")).containsExactly("11");
            assertThat(follower.logFile()).content().contains("name=max_worker_processes configured=8 used=11");
            assertThat(follower.get("/v1/status")).contains("limit_raised");
        }

        changed.stop(); // Its successor is promoted with the higher value.
        changed.set(PARAMETER + "MAX_WORKER_PROCESSES", "8");
        cluster.recover();
        for (TestNode node : cluster.running()) {
            await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> {
                assertThat(node.queryPostgres("SHOW max_worker_processes")).containsExactly("8");
                assertThat(node.get("/v1/status")).doesNotContain("limit_raised");
            });
        }
        cluster.awaitReady();
    }

    /** The path of the library is relative to each node's data. */
    @Test
    void leaderWithoutTheLibraryOfAFunctionResignsAndSaysSoUntilItHasIt() throws IOException, SQLException {
        Path library = Path.of(
                cluster.leader()
                        .queryPostgres("SELECT setting FROM pg_config WHERE name = 'PKGLIBDIR'")
                        .getFirst(),
                "moddatetime.so");
        for (TestNode node : cluster.running()) {
            Files.copy(library, node.postgresData().resolveSibling("extra.so"));
        }
        TestNode lacking = cluster.leader();
        Path lost = lacking.postgresData().resolveSibling("extra.so");
        try (Connection superuser = lacking.connectToPostgres()) {
            execute(
                    superuser,
                    "BEGIN",
                    "CREATE FUNCTION extra() RETURNS trigger LANGUAGE c AS '../extra.so', 'moddatetime'");
            Files.delete(lost);
            execute(superuser, "COMMIT");
        }

        awaitProblem(lacking, "PostgreSQL lacks the library ../extra.so for the database omnisql");
        cluster.awaitLeaderOtherThan(lacking.id());

        Files.copy(library, lost);
        cluster.awaitReady(lacking);
        try (Connection superuser = cluster.leader().connectToPostgres()) {
            execute(superuser, "DROP FUNCTION extra");
        }
    }

    private static void awaitProblem(TestNode node, String problem) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(node.get("/v1/status")).contains(problem));
        assertThat(node.isReady()).isFalse();
    }
}
