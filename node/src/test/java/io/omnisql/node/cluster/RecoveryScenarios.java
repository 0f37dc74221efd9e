package io.omnisql.node.cluster;

import static io.omnisql.testkit.TestCluster.execute;
import static io.omnisql.testkit.TestCluster.query;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.function.Executable;

/**
 * States that PostgreSQL's tests in src/test/recovery take through a crash or a promotion; the names have their numbers. Each scenario prepares
 * its state and returns its check, so that one crash of a standby and one of the primary serve them all.
 */
final class RecoveryScenarios implements AutoCloseable {
    private static final String DATABASE = "recovery";

    private final TestCluster cluster;
    private final TestNode leader;
    private final TestNode follower;
    private final List<Connection> sessions = new ArrayList<>();

    RecoveryScenarios(TestCluster cluster) {
        this.cluster = cluster;
        this.leader = cluster.leader();
        this.follower = cluster.followers().getFirst();
    }

    /** Prepares all states, crashes both servers, and returns the checks. */
    List<DynamicTest> crash() throws Exception {
        cluster.execute("CREATE DATABASE " + DATABASE);
        List<DynamicTest> checks = List.of(
                // First, because the prepared transactions of the others hold vacuum back.
                DynamicTest.dynamicTest(
                        "048: vacuum ends although a standby's feedback moves its horizon back", returningFeedback()),
                DynamicTest.dynamicTest("027: each kind of index is replayed", indexes()),
                DynamicTest.dynamicTest(
                        "030: a standby forgets the statistics of a dropped table", droppedStatistics()),
                DynamicTest.dynamicTest("047: no physical slot outlasts the leadership", physicalSlot()),
                DynamicTest.dynamicTest(
                        "032, 034: a database that reuses an OID has only its template's rows", reusedDatabase()),
                DynamicTest.dynamicTest(
                        "008, 036: replay passes pages that were truncated or dropped", truncatedPages()),
                DynamicTest.dynamicTest(
                        "009, 012, 021, 056: a prepared transaction stays invisible and whole", subtransactions()),
                DynamicTest.dynamicTest("014, 054: a sequence that was declared unlogged goes on", unloggedSequence()),
                DynamicTest.dynamicTest("022: temporary files are removed", temporaryFiles()),
                DynamicTest.dynamicTest(
                        "037: a half dropped database is no damage, and can be dropped", invalidDatabase()),
                DynamicTest.dynamicTest(
                        "053: standbys admit sessions after a login trigger was dropped", droppedLoginTrigger()),
                DynamicTest.dynamicTest("060: a lost update that shared a row's lock is rolled back", sharedLock()),
                // Last, because no standby opens after a checkpoint while the transaction of 009 is prepared.
                DynamicTest.dynamicTest(
                        "041: a promotion within a restartpoint survives a crash", this::promoteWithinRestartpoint));
        cluster.awaitReady();
        follower.kill();
        cluster.recover();
        // 013: the crash of one backend ends the whole server.
        String backend =
                query(open(leader, DATABASE), "SELECT pg_backend_pid()").getFirst();
        leader.pause();
        assertThat(ProcessHandle.of(Long.parseLong(backend)).orElseThrow().destroyForcibly())
                .isTrue();
        cluster.awaitLeaderOtherThan(leader.id());
        cluster.recover();
        return checks;
    }

    /** A restartpoint that the WAL's size has caused is spread over minutes. */
    private void promoteWithinRestartpoint() throws Exception {
        String done = "restartpoints_done FROM pg_stat_checkpointer";
        TestNode former = cluster.leader();
        List<TestNode> standbys = cluster.followers();
        // From an older restartpoint the next one would begin early, and the later segments would hurry it.
        former.executeInPostgres("SELECT pg_switch_wal()");
        former.executeInPostgres("CHECKPOINT");
        String checkpoint = former.queryPostgres("SELECT checkpoint_lsn FROM pg_control_checkpoint()")
                .getFirst();
        for (TestNode standby : standbys) {
            standby.awaitInPostgres("pg_last_wal_replay_lsn() > '" + checkpoint + "'");
            standby.executeInPostgres("CHECKPOINT");
            override(standby, "max_wal_size", "64MB");
        }
        former.executeInPostgres("CHECKPOINT");
        run("CREATE TABLE dirty AS SELECT repeat('x', 1000) FROM generate_series(1, 7000)");
        for (int i = 0; i < 2; i++) {
            former.executeInPostgres("SELECT pg_switch_wal()");
            run("INSERT INTO dirty VALUES ('next segment')");
        }
        Map<Integer, String> before = new HashMap<>();
        for (TestNode standby : standbys) {
            standby.awaitInPostgres("bool_or(wait_event = 'CheckpointWriteDelay') FROM pg_stat_activity");
            before.put(standby.id(), standby.queryPostgres("SELECT " + done).getFirst());
        }

        former.pause();
        TestNode promoted = cluster.awaitLeaderOtherThan(former.id());
        promoted.awaitInPostgres("NOT pg_is_in_recovery()");
        override(promoted, "checkpoint_completion_target", "0");
        promoted.awaitInPostgres(before.get(promoted.id()) + " < " + done);
        standbys.forEach(TestNode::killPostgres); // That also ends the overrides.
        former.resume();
        for (TestNode standby : standbys) {
            standby.awaitInPostgres("current_setting('max_wal_size') <> '64MB'");
        }
        cluster.recover();

        assertEverywhere(DATABASE, "SELECT count(*) FROM dirty", "7002");
        run("DROP TABLE dirty");
    }

    /** Changes a parameter of one server behind its node, until that server restarts. */
    private static void override(TestNode node, String parameter, String value) throws IOException, SQLException {
        Files.writeString(
                node.postgresData().resolve("postgresql.auto.conf"),
                "\n" + parameter + " = '" + value + "'\n",
                StandardOpenOption.APPEND);
        node.executeInPostgres("SELECT pg_reload_conf()");
        node.awaitInPostgres("current_setting('" + parameter + "') = '" + value + "'");
    }

    /** The horizon can move back only after no standby has reported one, as at a new leader. */
    private Executable returningFeedback() throws Exception {
        String hasFeedback = "bool_or(xmin IS NOT NULL) FROM pg_replication_slots";
        run(
                "CREATE TABLE swept (n int) WITH (autovacuum_enabled = false, fillfactor = 10)",
                "INSERT INTO swept SELECT generate_series(1, 3000)",
                "CREATE INDEX ON swept (n)",
                "DELETE FROM swept WHERE n % 2 = 0");
        cluster.awaitReady();
        try (Connection reader = follower.connectToPostgres(DATABASE);
                Connection pin = leader.connectToPostgres(DATABASE)) {
            execute(reader, "BEGIN ISOLATION LEVEL REPEATABLE READ", "SELECT 1");
            for (TestNode standby : cluster.followers()) {
                override(standby, "hot_standby_feedback", "off");
            }
            leader.awaitInPostgres("NOT " + hasFeedback);
            run("INSERT INTO swept VALUES (0)", "DELETE FROM swept WHERE n = 0");
            execute(pin, "BEGIN", "DECLARE pin CURSOR FOR TABLE public.swept", "FETCH pin");
            var vacuum = new FutureTask<>(() -> {
                run("SET maintenance_work_mem = '64kB'", "VACUUM (FREEZE, TRUNCATE false) swept");
                return true;
            });
            Thread.startVirtualThread(vacuum);
            leader.awaitInPostgres("bool_or(wait_event IN ('BufferPin', 'BufferCleanup')) FROM pg_stat_activity");
            override(follower, "hot_standby_feedback", "on");
            leader.awaitInPostgres(hasFeedback);
            execute(pin, "COMMIT");
            assertThat(vacuum).succeedsWithin(TestCluster.TIMEOUT);
        } finally {
            for (TestNode standby : cluster.followers()) {
                override(standby, "hot_standby_feedback", "on");
            }
        }
        return () -> assertEverywhere(DATABASE, "SELECT count(*) FROM swept", "1500");
    }

    private Executable indexes() throws SQLException {
        Map<String, String> conditions = Map.of(
                "btree (a)", "a = 7",
                "hash (b)", "b = 7",
                "brin (c)", "c = 7",
                "gin (d)", "d @> '{7}'",
                "gist (e)", "e @> 7",
                "spgist (f)", "f = '7'");
        run("CREATE TABLE indexed (a int, b int, c int, d int[], e int4range, f text)");
        for (String index : conditions.keySet()) {
            run("CREATE INDEX ON indexed USING " + index);
        }
        String fill =
                "INSERT INTO indexed SELECT n, n, n, ARRAY[n], int4range(n, n + 1), n FROM generate_series(1, 2000) n";
        run(fill, "DELETE FROM indexed WHERE a > 500", "VACUUM indexed", fill, "VACUUM FULL pg_class");
        return () -> {
            run("ALTER DATABASE " + DATABASE + " SET enable_seqscan = off");
            for (String condition : conditions.values()) {
                assertEverywhere(DATABASE, "SELECT count(*) FROM indexed WHERE " + condition, "2");
            }
            run("ALTER DATABASE " + DATABASE + " RESET enable_seqscan");
        };
    }

    private Executable droppedStatistics() throws SQLException {
        run("CREATE TABLE counted AS SELECT 1");
        cluster.awaitReady();
        String exist;
        try (Connection reader = connect(follower, DATABASE)) {
            exist = query(reader, """
                    SELECT format('pg_stat_have_stats(''relation'', %s, %s)', oid, 'counted'::regclass::oid)
                    FROM pg_database WHERE datname = current_database()""").getFirst();
        }
        try (Connection reader = follower.connectToPostgres(DATABASE)) {
            execute(reader, "TABLE public.counted");
        }
        follower.awaitInPostgres(exist);
        run("DROP TABLE counted");
        follower.awaitInPostgres("NOT " + exist);
        return () -> assertThat(follower.queryPostgres("SELECT " + exist)).containsExactly("f");
    }

    /** After a crash PostgreSQL has the slot at the position of its last checkpoint. */
    private Executable physicalSlot() throws SQLException {
        leader.executeInPostgres("SELECT pg_create_physical_replication_slot('physical', true)");
        leader.executeInPostgres("CHECKPOINT");
        leader.executeInPostgres("SELECT pg_replication_slot_advance('physical', pg_current_wal_flush_lsn())");
        return () -> cluster.running()
                .forEach(node ->
                        node.awaitInPostgres("count(*) = 0 FROM pg_replication_slots WHERE slot_name = 'physical'"));
    }

    private Executable reusedDatabase() throws SQLException {
        String create = "CREATE DATABASE reused TEMPLATE " + DATABASE + " OID 4000000000";
        run("CREATE TABLE model AS SELECT 'template' AS text");
        cluster.execute(create);
        try (Connection first = connect(leader, "reused")) {
            execute(first, "UPDATE model SET text = 'dropped'");
        }
        cluster.execute("DROP DATABASE reused", create);
        run("UPDATE model SET text = 'later'");
        return () -> {
            assertEverywhere("reused", "TABLE model", "template");
            cluster.execute("DROP DATABASE reused");
        };
    }

    private Executable truncatedPages() throws SQLException {
        run(
                "CREATE TABLE shrunk AS SELECT generate_series(1, 5000) AS n",
                "CREATE TABLE dropped AS TABLE shrunk",
                "DELETE FROM shrunk WHERE n > 10",
                "DELETE FROM dropped WHERE n % 2 = 0",
                "VACUUM (TRUNCATE false) shrunk, dropped",
                "VACUUM shrunk",
                "DROP TABLE dropped");
        return () -> {
            run("INSERT INTO shrunk SELECT generate_series(1, 500)");
            assertEverywhere(DATABASE, "SELECT count(*) FROM shrunk", "510");
        };
    }

    /** More subtransactions than a snapshot can list. */
    private Executable subtransactions() throws SQLException {
        run("CREATE TABLE nested (n int)");
        run(
                "BEGIN",
                "SAVEPOINT s; INSERT INTO nested VALUES (1);".repeat(80),
                "CREATE TABLE made AS SELECT 1",
                "PREPARE TRANSACTION 'nested'");
        run("INSERT INTO nested VALUES (2)");
        cluster.awaitReady();
        try (Connection exporter = follower.connectToPostgres(DATABASE);
                Connection importer = follower.connectToPostgres(DATABASE)) {
            execute(exporter, "BEGIN ISOLATION LEVEL REPEATABLE READ");
            String snapshot = query(exporter, "SELECT pg_export_snapshot()").getFirst();
            execute(importer, "BEGIN ISOLATION LEVEL REPEATABLE READ", "SET TRANSACTION SNAPSHOT '" + snapshot + "'");
            assertThat(query(importer, "TABLE public.nested")).containsExactly("2");
        }
        return () -> {
            assertEverywhere(DATABASE, "TABLE nested", "2");
            run("COMMIT PREPARED 'nested'");
            assertEverywhere(DATABASE, "SELECT count(*) FROM nested, made", "81");
        };
    }

    private Executable unloggedSequence() throws SQLException {
        run("CREATE UNLOGGED SEQUENCE counter", "SELECT nextval('counter')");
        return () -> {
            run("CREATE TABLE drawn AS SELECT nextval('counter') > 1");
            assertEverywhere(DATABASE, "TABLE drawn", "t");
        };
    }

    private Executable temporaryFiles() throws SQLException {
        String files = "SELECT count(*) > 0 FROM pg_ls_tmpdir()";
        execute(
                open(leader, DATABASE),
                "SET work_mem = '64kB'",
                "DECLARE held CURSOR WITH HOLD FOR SELECT generate_series(1, 50000)");
        assertThat(leader.queryPostgres(files)).containsExactly("t");
        return () -> assertThat(leader.queryPostgres(files)).containsExactly("f");
    }

    private Executable invalidDatabase() throws SQLException {
        cluster.execute("CREATE DATABASE invalid");
        // So an interrupted DROP DATABASE leaves it.
        leader.executeInPostgres("UPDATE pg_database SET datconnlimit = -2 WHERE datname = 'invalid'");
        return () -> {
            assertThat(Damage.verify(follower).path("state").asString()).isEqualTo("intact");
            cluster.execute("DROP DATABASE invalid");
        };
    }

    private Executable droppedLoginTrigger() throws SQLException {
        try (Connection superuser = leader.connectToPostgres("postgres")) {
            execute(
                    superuser,
                    "CREATE FUNCTION public.greet() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN END'",
                    "CREATE EVENT TRIGGER greeting ON login EXECUTE FUNCTION public.greet()",
                    "DROP FUNCTION public.greet CASCADE");
        }
        cluster.awaitReady();
        try (Connection reader = follower.connectToPostgres("postgres")) {
            assertThat(query(reader, "SELECT pg_is_in_recovery()")).containsExactly("t");
        }
        return () -> assertEverywhere("postgres", "SELECT count(*) FROM pg_event_trigger", "0");
    }

    private Executable sharedLock() throws SQLException {
        run("CREATE TABLE shared AS SELECT 'first' AS text");
        execute(open(leader, DATABASE), "BEGIN", "UPDATE shared SET text = 'lost'");
        run("BEGIN", "SELECT FROM shared FOR KEY SHARE", "PREPARE TRANSACTION 'locker'");
        return () -> {
            run("UPDATE shared SET text = text || ' and second'", "COMMIT PREPARED 'locker'");
            assertEverywhere(DATABASE, "TABLE shared", "first and second");
        };
    }

    private void run(String... statements) throws SQLException {
        try (Connection session = connect(cluster.leader(), DATABASE)) {
            execute(session, statements);
        }
    }

    private void assertEverywhere(String database, String sql, String value) throws SQLException {
        for (TestNode node : cluster.running()) {
            try (Connection session = connect(node, database)) {
                assertThat(query(session, sql)).as("node %d", node.id()).containsExactly(value);
            }
        }
    }

    /** Opens a session that lasts until the crash. */
    private Connection open(TestNode node, String database) throws SQLException {
        sessions.add(connect(node, database));
        return sessions.getLast();
    }

    private static Connection connect(TestNode node, String database) throws SQLException {
        return node.connect(TestCluster.ROLE, database, Map.of("options", "-c omnisql.read_level=linearizable"));
    }

    @Override
    public void close() throws SQLException {
        for (Connection session : sessions) {
            session.close();
        }
    }
}
