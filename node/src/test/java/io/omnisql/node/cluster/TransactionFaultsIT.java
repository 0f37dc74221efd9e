package io.omnisql.node.cluster;

import static io.omnisql.node.cluster.TestCluster.execute;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.node.pgclient.PostgresSession;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Concurrent transactions while nodes, PostgreSQL servers, sessions and connections fail. */
@Tag("long")
class TransactionFaultsIT {
    private static final int CANCELLED = 300;
    /** The node ends a session whose own statements are cancelled 20 times in a row. */
    private static final int CANCELLATIONS_PER_WRITE = 10;

    private static final int CLIENTS = 12;
    private static final int SOME = 30;
    private static final int LOST_SESSIONS = 25;
    private static final Duration RECOVERED = Duration.ofSeconds(60);
    /** Sessions whose transactions are about to commit. */
    private static final String COMMITTING =
            "FROM pg_stat_activity WHERE usename = 'app' AND query LIKE '%prepare_commit%' AND state LIKE 'idle in%'";

    private static final long SEED = Long.getLong("seed", 17);

    @TempDir
    static Path folder;

    @AutoClose
    static TestCluster cluster;

    @BeforeAll
    static void startThreeNodes() throws IOException {
        cluster = TestCluster.start(folder, 3, TestCluster.PRODUCT_TIMING);
    }

    @BeforeEach
    void everyNodeRuns() {
        cluster.heal();
        cluster.ids().stream().map(cluster::node).forEach(node -> {
            if (node.isRunning()) {
                node.resume(); // A failed test may have left the node paused.
            } else {
                node.start();
            }
        });
        cluster.awaitReady();
    }

    /** A fault and its repair. */
    private record Fault(String name, ThrowingRunnable begin, ThrowingRunnable end) {}

    private interface ThrowingRunnable {
        void run() throws SQLException;
    }

    /**
     * Runs transactions before, during and after each fault. Then compares the databases with the results of the
     * clients.
     */
    private void survives(Fault... faults) throws SQLException {
        try (var bank = new BankLoad(cluster, CLIENTS, SEED)) {
            for (Fault fault : faults) {
                bank.awaitProgress("before: " + fault.name, SOME, RECOVERED);
                fault.begin.run();
                Duration during = bank.awaitProgress("during: " + fault.name, SOME, RECOVERED);
                fault.end.run();
                Duration after = bank.awaitProgress("after: " + fault.name, SOME, RECOVERED);
                System.out.printf("FAULT %s: %d ms, then %d ms%n", fault.name, during.toMillis(), after.toMillis());
            }
            bank.stopAndCheck();
        }
    }

    private static TestNode leader() {
        return cluster.node(cluster.awaitLeader());
    }

    private static void terminateCommitting() throws SQLException {
        for (int id : cluster.ids()) {
            try (PostgresSession session = cluster.node(id).connectToPostgres()) {
                TestCluster.query(session, "SELECT pg_terminate_backend(pid) " + COMMITTING);
            }
        }
    }

    @Test
    void survivesCrashesOfPostgres() throws SQLException {
        survives(
                new Fault("sessions that commit are terminated", TransactionFaultsIT::terminateCommitting, () -> {}),
                new Fault("a process that commits is killed", () -> leader().killBackend(COMMITTING), () -> {}),
                new Fault("the leader's PostgreSQL is killed", () -> leader().killPostgres(), () -> {}));
    }

    /** The leader then rolls back the other transactions that wait for the log, and applies their changes from the log. */
    @Test
    void sessionsStayUsableWhenAnotherOneIsLostDuringItsCommit() throws SQLException {
        try (var bank = new BankLoad(cluster, CLIENTS, SEED);
                PostgresSession session = leader().connectToPostgres()) {
            for (int i = 0; i < LOST_SESSIONS; i++) {
                bank.awaitProgress("after the loss of a session", 1, RECOVERED);
                TestCluster.query(session, "SELECT pg_terminate_backend(pid) " + COMMITTING + " LIMIT 1");
            }
            bank.stopAndCheck();
        }
    }

    @Test
    void survivesAHangOfTheLeadersPostgres() throws SQLException {
        TestNode hanging = leader();
        try {
            survives(new Fault("the leader's PostgreSQL hangs", hanging::pausePostgres, hanging::resumePostgres));
        } finally {
            hanging.resumePostgres();
        }
    }

    @Test
    void survivesChangesOfMembers(@TempDir Path otherFolder) throws IOException, SQLException {
        try (var changing = TestCluster.start(otherFolder, 3);
                var bank = new BankLoad(changing, CLIENTS, SEED)) {
            var administration = new Administration(changing);
            changing.addNode(4);
            administration.join(4);
            administration.reconfigure(2, changing.ids());
            bank.awaitProgress("with a new member", SOME, RECOVERED);

            int leader = changing.awaitLeader();
            List<Integer> others =
                    changing.ids().stream().filter(id -> id != leader).toList();
            administration.reconfigure(others.getFirst(), others);
            administration.awaitState(leader, "Retired");
            bank.awaitProgress("without the former leader", SOME, RECOVERED);

            bank.stop();
            changing.removeNode(leader);
            bank.stopAndCheck();
        }
    }

    /** Rules R14 and R15. */
    @Test
    void survivesLeaderChanges() throws SQLException {
        TestNode paused = leader();
        survives(
                new Fault("the leader is paused", paused::pause, paused::resume),
                new Fault("the leader is cut off", () -> cluster.isolate(leader().id()), cluster::heal),
                new Fault("leadership is transferred", () -> leader().order("/admin/v1/leadership", "{}"), () -> {}));
    }

    /** An abandoned transaction would prevent the node from giving up the executor role. */
    @Test
    void disconnectBeforeBeginLeavesNoTransaction() throws SQLException {
        TestNode leader = leader();
        awaitNoExecutor(leader, -1);
        List<TestNode> others = cluster.ids().stream()
                .map(cluster::node)
                .filter(node -> node != leader)
                .toList();
        long before = epoch(leader);
        others.forEach(TestNode::pause); // Now the leader cannot become the executor.
        try (Connection client = cluster.connect(leader.id(), "local");
                Statement statement = client.createStatement()) {
            client.setNetworkTimeout(Runnable::run, 1_000);
            statement.execute("SET application_name = 'leaving'");
            statement.execute("BEGIN");
            assertThatThrownBy(() -> statement.execute("CREATE TABLE gone (id int)"))
                    .hasMessageContaining("I/O error");
            Awaitility.await("the client's session is over")
                    .until(() -> count(leader, "pg_stat_activity WHERE application_name = 'leaving'") == 0);
        } finally {
            others.forEach(TestNode::resume);
        }

        awaitNoExecutor(cluster.node(cluster.awaitLeader()), before);
    }

    /** PostgreSQL answers the COMMIT of a failed transaction with ROLLBACK, which drivers treat as success. */
    @Test
    void commitFailsWhenTheTransactionWasLostWithTheLeader() throws SQLException {
        TestNode lost = leader();
        int follower = lost.id() % 3 + 1;
        try (Connection extended = cluster.connect(follower, "leader");
                Connection simple = DriverManager.getConnection(
                        cluster.node(follower).jdbcUrl() + "?preferQueryMode=simple", "app", TestCluster.PASSWORD)) {
            execute(extended, "CREATE TABLE lost (id int)");
            for (Connection client : List.of(extended, simple)) {
                execute(client, "BEGIN");
                execute(client, "INSERT INTO lost VALUES (1)");
            }
            lost.kill();
            cluster.awaitLeader();

            for (Connection client : List.of(extended, simple)) {
                assertThatThrownBy(() -> execute(client, "COMMIT"))
                        .hasMessageContaining("the transaction was rolled back: the leader");
                execute(client, "INSERT INTO lost VALUES (2)");
            }

            assertThat(TestCluster.query(simple, "SELECT * FROM lost")).containsExactly("2", "2");
        }
    }

    /** JDBC sends the first statement without waiting for the answer to BEGIN. */
    @Test
    void statementAfterARefusedBeginDoesNotCommit() throws SQLException {
        int follower = leader().id() % 3 + 1;
        try (Connection client = DriverManager.getConnection(
                        cluster.node(follower).jdbcUrl() + "?preferQueryMode=simple", "app", TestCluster.PASSWORD);
                Connection owner = cluster.connect(leader().id(), "leader")) {
            execute(owner, "CREATE TABLE after_begin (id int)");
            execute(client, "SET omnisql.timeout = '200ms'");
            try (PostgresSession session = leader().connectToPostgres()) {
                TestCluster.query(session, "ALTER ROLE app CONNECTION LIMIT 0");
                try {
                    assertThatThrownBy(() -> execute(client, "BEGIN"))
                            .hasMessageContaining("the leader cannot be reached");
                } finally {
                    TestCluster.query(session, "ALTER ROLE app CONNECTION LIMIT -1");
                }
            }

            assertThatThrownBy(() -> execute(client, "INSERT INTO after_begin VALUES (1)"))
                    .hasMessageContaining("current transaction is aborted");
            execute(client, "ROLLBACK");
            assertThat(TestCluster.query(owner, "SELECT * FROM after_begin")).isEmpty();
        }
    }

    /** A late cancellation may stop another statement than the intended one, even a COMMIT or ROLLBACK by the node. */
    @Test
    void sessionWorksAfterACancelledStatement() throws Exception {
        TestNode leader = leader();
        var isOver = new AtomicBoolean();
        var allowed = new Semaphore(0);
        List<String> acknowledged = new ArrayList<>();
        try (Connection client = cluster.connect(leader.id(), "leader");
                PostgresSession canceller = leader.connectToPostgres()) {
            execute(client, "CREATE TABLE cancelled (id int)");
            Thread cancelling = Thread.startVirtualThread(() -> {
                while (!isOver.get()) {
                    allowed.acquireUninterruptibly();
                    cancel(canceller);
                }
            });
            var errors = new TreeMap<String, Integer>();
            for (int i = 0; i < CANCELLED; i++) {
                allowed.release(CANCELLATIONS_PER_WRITE - allowed.availablePermits());
                try (PreparedStatement insert = client.prepareStatement("INSERT INTO cancelled VALUES (?)")) {
                    insert.setInt(1, i);
                    if (i % 2 == 1) {
                        // The driver sends its own BEGIN together with the INSERT, which commits if BEGIN is cancelled.
                        execute(client, "BEGIN");
                    }
                    insert.executeUpdate();
                    if (i % 2 == 1) {
                        execute(client, "COMMIT");
                    }
                    acknowledged.add(Integer.toString(i));
                } catch (SQLException e) {
                    errors.merge(e.getSQLState(), 1, Integer::sum);
                    if (i % 2 == 1) {
                        rollBack(client);
                    }
                }
            }
            isOver.set(true);
            allowed.release();
            cancelling.join();
            assertThat(errors).containsOnlyKeys("57014");
            assertThat(TestCluster.query(client, "SELECT id FROM cancelled"))
                    .containsExactlyInAnyOrderElementsOf(acknowledged);
        }
    }

    private static void cancel(PostgresSession canceller) {
        try {
            canceller.execute("SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE usename = 'app'");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** PostgreSQL also cancels a client's ROLLBACK. */
    private static void rollBack(Connection client) throws SQLException {
        for (int attempt = 0; ; attempt++) {
            try {
                execute(client, "ROLLBACK");
                return;
            } catch (SQLException e) {
                if (attempt == 100) {
                    throw e;
                }
            }
        }
    }

    private static void awaitNoExecutor(TestNode node, long after) {
        Awaitility.await("no executor in an epoch after " + after)
                .atMost(RECOVERED)
                .until(() -> epoch(node) > after && count(node, "omnisql.epoch WHERE executor = 0") == 1);
    }

    private static long epoch(TestNode node) throws SQLException {
        return count(node, "generate_series(1, (SELECT number FROM omnisql.epoch))");
    }

    private static long count(TestNode node, String from) throws SQLException {
        try (PostgresSession session = node.connectToPostgres()) {
            return Long.parseLong(
                    TestCluster.query(session, "SELECT count(*) FROM " + from).getFirst());
        }
    }

    @Test
    void survivesCrashesOfNodes() throws SQLException {
        TestNode leader = leader();
        survives(
                new Fault("the leader is killed", leader::kill, leader::start),
                new Fault(
                        "all nodes are killed",
                        () -> {
                            cluster.ids().forEach(id -> cluster.node(id).kill());
                            cluster.ids().forEach(id -> cluster.node(id).start());
                        },
                        () -> {}));
    }
}
