package io.omnisql.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.pgclient.PostgresSession;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Kills the leader or its PostgreSQL between the steps of a COMMIT. Locks in PostgreSQL stop the transaction at each
 * step, so that the node needs no changes.
 */
@Tag("long")
class CrashPointsIT {
    private static final Duration REACHED = Duration.ofSeconds(20);
    private static final String WAITS = "SELECT count(*) FROM pg_stat_activity WHERE wait_event_type = 'Lock'";
    private static final String IS_PREPARED = "SELECT count(*) FROM (SELECT FROM pg_prepared_xact() UNION ALL"
            + " SELECT FROM pg_stat_activity WHERE usename = 'app' AND query LIKE '%prepare_commit%' AND state LIKE 'idle in%')";

    @TempDir
    static Path folder;

    @AutoClose
    static TestCluster cluster;

    private static int nextId;

    @BeforeAll
    static void startThreeNodes() throws IOException, SQLException {
        cluster = TestCluster.start(folder, 3);
        try (Connection connection = cluster.connect(1, "leader");
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE item (id serial PRIMARY KEY, number int)");
        }
    }

    /** The last step that the transaction reaches. */
    enum Step {
        /** The transaction has not written its fence. */
        UNPREPARED,
        /** Its entry is proposed but not decided, because no other node is reachable. */
        PROPOSED,
        /** Its entry is decided, and the other nodes apply it. */
        DECIDED;

        /** Stops all transactions of this node at this step, with locks of the session. */
        void hold(int leader, PostgresSession session) throws SQLException {
            if (this == PROPOSED) {
                cluster.isolate(leader);
                return;
            }
            TestCluster.query(session, "BEGIN");
            String table = this == UNPREPARED ? "omnisql.fences" : "omnisql.progress";
            TestCluster.query(session, "LOCK TABLE " + table + " IN SHARE MODE");
        }

        boolean isReached(PostgresSession session) throws SQLException {
            return !TestCluster.query(session, this == PROPOSED ? IS_PREPARED : WAITS)
                    .equals(List.of("0"));
        }
    }

    /** The process to kill. */
    enum Victim {
        POSTGRES,
        NODE;

        void kill(TestNode node) {
            switch (this) {
                case POSTGRES -> node.killPostgres();
                case NODE -> node.kill();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "UNPREPARED, POSTGRES, READ COMMITTED",
        "PROPOSED, POSTGRES, READ COMMITTED",
        "DECIDED, POSTGRES, READ COMMITTED",
        "UNPREPARED, NODE, READ COMMITTED",
        "PROPOSED, NODE, READ COMMITTED",
        "DECIDED, NODE, READ COMMITTED",
        "PROPOSED, POSTGRES, SERIALIZABLE",
        "DECIDED, POSTGRES, SERIALIZABLE",
        "DECIDED, NODE, SERIALIZABLE"
    })
    void nothingIsLostOrDoubled(Step step, Victim victim, String isolation) throws SQLException {
        TestNode leader = cluster.node(cluster.awaitLeader());
        int id = ++nextId;
        CompletableFuture<String> answer;
        try (Connection client = cluster.connect(leader.id(), "leader");
                PostgresSession holding = leader.connectToPostgres();
                PostgresSession looking = leader.connectToPostgres()) {
            insert(client, id, isolation);
            step.hold(leader.id(), holding);
            answer = CompletableFuture.supplyAsync(() -> commit(client));
            Awaitility.await("the transaction is " + step).atMost(REACHED).until(() -> step.isReached(looking));

            victim.kill(leader);
            cluster.heal();
            if (!leader.isRunning()) {
                leader.start();
            }
            String outcome = answer.orTimeout(60, TimeUnit.SECONDS).join();
            cluster.awaitReady();

            new DatabaseComparison(cluster).assertEqual();
            int found = count(id);
            assertThat(found).as("answer " + outcome).isLessThanOrEqualTo(1);
            if (outcome.equals("committed") || step == Step.DECIDED) {
                assertThat(found).as("answer " + outcome).isEqualTo(1);
            } else if (outcome.equals("40001") || step == Step.UNPREPARED) {
                assertThat(found).as("answer " + outcome).isZero();
            }
        }
        try (Connection next = cluster.connect(leader.id(), "leader")) {
            insert(next, ++nextId, isolation);
            assertThat(commit(next)).isEqualTo("committed");
        }
    }

    /** Otherwise this node would execute statement entries with outdated plans, which the other nodes refuse. */
    @Test
    void executorRemembersItsLastDdlStatementAfterACrash() throws SQLException {
        TestNode leader = cluster.node(cluster.awaitLeader());
        try (Connection client = cluster.connect(leader.id(), "leader")) {
            TestCluster.execute(client, "BEGIN", "CREATE TABLE created_before_crash ()", "COMMIT");
            leader.kill();
        }
        leader.start();
        cluster.awaitReady();

        Set<String> indexes = new HashSet<>();
        for (int id : cluster.ids()) {
            try (PostgresSession session = cluster.node(id).connectToPostgres()) {
                indexes.addAll(TestCluster.query(session, "SELECT definition_index FROM omnisql.applied"));
            }
        }
        assertThat(indexes).hasSize(1);
    }

    /** Transactions that are decided together commit at the same time. After a crash a later one may be there without an earlier one. */
    @Test
    void aTransactionIsNotAppliedTwiceIfACrashLostAnEarlierOne() throws SQLException {
        TestNode leader = cluster.node(cluster.awaitLeader());
        List<Integer> ids = List.of(nextId + 1, nextId + 2, nextId + 3);
        nextId += 3;
        List<CompletableFuture<String>> answers = new ArrayList<>();
        try (Connection first = cluster.connect(leader.id(), "leader");
                Connection second = cluster.connect(leader.id(), "leader");
                Connection third = cluster.connect(leader.id(), "leader");
                PostgresSession holdingFirst = leader.connectToPostgres();
                PostgresSession holdingSecond = leader.connectToPostgres();
                PostgresSession looking = leader.connectToPostgres()) {
            for (int i = 0; i < 4; i++) { // So that transactions may be applied together.
                insert(first, ++nextId, "READ COMMITTED");
                assertThat(commit(first)).isEqualTo("committed");
            }
            insert(first, ids.get(0), "READ COMMITTED");
            insert(second, ids.get(1), "READ COMMITTED");
            insert(third, ids.get(2), "READ COMMITTED");
            long applied = Long.parseLong(TestCluster.query(looking, "SELECT omnisql.recorded_until()")
                    .getFirst());
            holdSlot(holdingFirst, applied);
            holdSlot(holdingSecond, applied + 1);

            // The second and the third one wait for the first one, and are then committed together.
            for (Connection client : List.of(first, second, third)) {
                int waiting = answers.size() + 1;
                answers.add(CompletableFuture.supplyAsync(() -> commit(client), Thread::startVirtualThread));
                await(
                        "transaction " + waiting + " is decided",
                        () -> Long.parseLong(leader.status("decidedIndex")) >= applied + waiting);
            }
            TestCluster.query(holdingFirst, "ROLLBACK");
            String committed = "SELECT count(*) FROM item WHERE number = " + ids.get(2);
            await(
                    "the third one is committed",
                    () -> TestCluster.query(looking, committed).equals(List.of("1")));
            assertThat(TestCluster.query(looking, "SELECT count(*) FROM item WHERE number = " + ids.get(1)))
                    .containsExactly("0");
            TestCluster.query(looking, "CHECKPOINT");
            leader.killPostgres();
        }

        cluster.awaitReady();
        new DatabaseComparison(cluster).assertEqual();
        for (int id : ids) {
            assertThat(count(id)).isEqualTo(1);
        }
        answers.forEach(answer -> answer.orTimeout(60, TimeUnit.SECONDS).join());
    }

    /** Lets the transaction at this slot wait when it records itself in the ledger. */
    private static void holdSlot(PostgresSession session, long slot) throws SQLException {
        TestCluster.query(session, "BEGIN");
        TestCluster.query(
                session,
                "INSERT INTO omnisql.progress VALUES (" + (slot + 1)
                        + ", 0, 0, '{}', '{}', '{}', '{}', '{}') RETURNING 1");
    }

    private static void await(String what, Callable<Boolean> condition) {
        Awaitility.await(what).atMost(REACHED).until(condition);
    }

    private static void insert(Connection client, int number, String isolation) throws SQLException {
        client.setAutoCommit(false);
        try (Statement statement = client.createStatement()) {
            statement.execute("SET TRANSACTION ISOLATION LEVEL " + isolation);
            statement.execute("INSERT INTO item (number) VALUES (" + number + ")");
        }
    }

    /** "committed", or the error's SQLSTATE. */
    private static String commit(Connection client) {
        try {
            client.commit();
            return "committed";
        } catch (SQLException e) {
            return e.getSQLState();
        }
    }

    private static int count(int number) throws SQLException {
        try (Connection connection = cluster.connect(cluster.awaitLeader(), "linearizable")) {
            return TestCluster.query(connection, "SELECT id FROM item WHERE number = " + number)
                    .size();
        }
    }
}
