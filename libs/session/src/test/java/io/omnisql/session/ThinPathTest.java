package io.omnisql.session;

import static io.omnisql.session.WireClient.EXECUTE;
import static io.omnisql.session.WireClient.SYNC;
import static io.omnisql.session.WireClient.bind;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.session.ClientMessage.Parse;
import io.omnisql.session.execution.RequestListener;
import io.omnisql.testkit.PlainPostgres;
import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Statements that the node only passes on keep every guarantee. */
@Tag("long")
@Timeout(60)
class ThinPathTest {
    private static final int LEADER = 1;
    private static final int FOLLOWER = 2;
    private static final Duration MOMENT = Duration.ofMillis(150);
    private static final String ANSWER = "2 D[6] C[SELECT 1] Z[I]";
    private static final AtomicInteger PASSED = new AtomicInteger();

    @AutoClose
    static PlainPostgres postgres;

    @AutoClose
    static ScriptedCluster cluster;

    @AutoClose
    static Connection direct;

    @BeforeAll
    static void start() throws IOException, SQLException {
        postgres = ScriptedCluster.startPostgres();
        cluster = new ScriptedCluster(postgres, null);
        direct = postgres.connect();
        TestCluster.execute(direct, "CREATE TABLE t AS SELECT 6 AS n");
        var counter = new RequestListener() {
            @Override
            public void passedThin() {
                PASSED.incrementAndGet();
            }
        };
        cluster.server(LEADER).setListener(counter);
        cluster.server(FOLLOWER).setListener(counter);
    }

    @BeforeEach
    void reset() throws SQLException {
        TestCluster.execute(direct, "ROLLBACK", "CREATE OR REPLACE VIEW v AS TABLE t");
        cluster.catalogVersion.incrementAndGet();
        cluster.leadersIndex = 1;
        cluster.mayAnswer = true;
        cluster.barrier = CompletableFuture.completedFuture(null);
    }

    /** A session whose last request was thin. */
    private static WireClient open(int node, String level) throws IOException {
        WireClient client = cluster.open(node, "omnisql.read_level=" + level);
        client.exchange(new Parse("read", "SELECT n / $1::int FROM v", List.of()), SYNC);
        read(client, "1"); // The node reads the stored code.
        PASSED.set(0);
        assertThat(read(client, "1")).isEqualTo(ANSWER);
        assertThat(PASSED.getAndSet(0)).isOne();
        return client;
    }

    private static String read(WireClient client, String divisor) {
        return client.exchange(bind("read", divisor), EXECUTE, SYNC);
    }

    /** The read waits until the transaction of {@link #direct} ends. */
    private static void startBlocked(WireClient client) throws SQLException {
        TestCluster.execute(direct, "BEGIN", "LOCK v");
        client.send(bind("read", "1"), EXECUTE, SYNC);
        awaitBlocked(1);
    }

    private static void awaitBlocked(int count) {
        await().atMost(TestCluster.TIMEOUT)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> TestCluster.query(direct, "SELECT pid FROM pg_locks WHERE NOT granted")
                                .size()
                        == count);
    }

    @ParameterizedTest
    @CsvSource({"1, leader", "2, leader", "2, local"})
    void errorsCancellationsAndPipelinesGetTheirAnswers(int node, String level) throws Exception {
        try (WireClient client = open(node, level)) {
            assertThat(read(client, "0")).contains("E[22012").endsWith("Z[I]");
            startBlocked(client);
            WireClient.cancel(cluster.port(node), client.key());
            assertThat(client.answer()).contains("E[57014");

            startBlocked(client);
            client.send(bind("read", "2"), EXECUTE, SYNC);
            assertThat(client.isSilentFor(MOMENT)).isTrue();
            TestCluster.execute(direct, "COMMIT");

            assertThat(client.answer()).isEqualTo(ANSWER);
            assertThat(client.answer()).contains("D[3]");
        }
    }

    @ParameterizedTest
    @CsvSource({"1, leader", "2, leader", "2, local"})
    void queryRunsAgainWhenItsServerIsLost(int node, String level) throws Exception {
        try (WireClient client = open(node, level)) {
            startBlocked(client);

            cluster.beginTerm();
            cluster.restartStandby();
            awaitBlocked(2);
            TestCluster.execute(direct, "COMMIT");

            assertThat(client.answer()).isEqualTo(ANSWER);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {LEADER, FOLLOWER})
    void writeIsThinAlsoInABlockWhichRunsAgainInTheNextTerm(int node) throws Exception {
        try (WireClient client = open(node, "leader")) {
            client.exchange(new Parse("write", "UPDATE t SET n = n", List.of()), SYNC);
            assertThat(client.exchange(bind("write"), EXECUTE, SYNC)).isEqualTo("2 C[UPDATE 1] Z[I]");
            client.run("BEGIN");
            assertThat(client.exchange(bind("write"), EXECUTE, SYNC)).isEqualTo("2 C[UPDATE 1] Z[T]");
            assertThat(PASSED).hasValue(2);

            cluster.beginTerm();

            assertThat(read(client, "1")).contains("D[6]").endsWith("Z[T]");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {LEADER, FOLLOWER})
    void unpreparedStatementsAreThinAndReplaceTheUnnamedOne(int node) throws Exception {
        try (WireClient client = open(node, "leader")) {
            assertThat(client.prepared("SELECT n + $1::int FROM t", "1")).isEqualTo("1 2 T D[7] C[SELECT 1] Z[I]");
            assertThat(PASSED).hasValue(1);
            cluster.beginTerm();
            assertThat(client.exchange(bind("", "2"), EXECUTE, SYNC)).contains("D[8]");
            client.run("TABLE t", "TABLE t");
            PASSED.set(0);

            assertThat(client.query("TABLE t")).isEqualTo("T D[6] C[SELECT 1] Z[I]");
            assertThat(PASSED).hasValue(1);
            client.prepared("TABLE t");
            client.run("TABLE t");
            cluster.beginTerm();
            assertThat(client.exchange(bind(""), EXECUTE, SYNC)).startsWith("E[26000");
        }
    }

    @Test
    void blockOfUnpreparedStatementsRunsAgainWithTheUnnamedStatementThatItBeganWith() throws Exception {
        try (WireClient client = open(FOLLOWER, "leader")) {
            client.exchange(new Parse("begin", "BEGIN", List.of()), SYNC);
            client.prepared("SELECT 1");
            client.exchange(bind("begin"), EXECUTE, SYNC);
            PASSED.set(0);
            client.exchange(bind(""), EXECUTE, SYNC);
            client.prepared("UPDATE t SET n = n + 1");
            client.run("UPDATE t SET n = n + 1");
            assertThat(PASSED).hasValue(3);

            cluster.beginTerm();

            assertThat(client.query("TABLE t")).isEqualTo("T D[8] C[SELECT 1] Z[T]");
            client.run("ROLLBACK");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void writeInAutocommitModeIsWatched(boolean isSimple) throws Exception {
        String write = "UPDATE v SET n = n";
        try (WireClient client = open(FOLLOWER, "leader")) {
            assertThat(isSimple ? client.query(write) : client.prepared(write)).endsWith("C[UPDATE 1] Z[I]");
            assertThat(PASSED).hasValue(1);
            assertThat(cluster.openWatches).isEmpty();
            TestCluster.execute(direct, "BEGIN", "LOCK v");
            if (isSimple) {
                client.start(write);
            } else {
                client.send(new Parse("", write, List.of()), bind(""), EXECUTE, SYNC);
            }
            awaitBlocked(1);
            assertThat(cluster.openWatches).hasSize(1);

            cluster.beginTerm();
            awaitBlocked(2);
            TestCluster.execute(direct, "COMMIT");

            assertThat(client.answer()).endsWith("C[UPDATE 1] Z[I]");
            assertThat(cluster.openWatches).isEmpty();
        }
    }

    @Test
    void writeThatMayCommitWithoutWaitingIsNotThin() throws Exception {
        try (WireClient client = open(FOLLOWER, "leader")) {
            client.run("SET synchronous_commit = off", "UPDATE t SET n = n");

            assertThat(PASSED).hasValue(0);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {LEADER, FOLLOWER})
    void answerWaitsForUndecidedWal(int node) throws Exception {
        try (WireClient client = open(node, "leader")) {
            cluster.barrier = new CompletableFuture<>();
            cluster.mayAnswer = false;

            client.send(bind("read", "1"), EXECUTE, SYNC);

            assertThat(client.isSilentFor(MOMENT)).isTrue();
            cluster.barrier.complete(null);
            assertThat(client.answer()).isEqualTo(ANSWER);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "1, leader, read_level = linearizable",
        "2, local, read_level = linearizable",
        "2, local, max_staleness = '1s'",
        "1, local, not_before = 1",
        "2, local, not_before = 2",
        "2, leader, not_before = 2",
        "2, leader, read_level = local"
    })
    void queryThatMayHaveToWaitOrMoveIsNotThin(int node, String level, String setting) throws Exception {
        try (WireClient client = open(node, level)) {
            client.run("SET omnisql." + setting);

            assertThat(read(client, "1")).isEqualTo(ANSWER);
            assertThat(PASSED).hasValue(0);
        }
    }

    @Test
    void queryIsNotThinWhileTheStandbyLacksTheSessionsWrite() throws Exception {
        try (WireClient client = open(FOLLOWER, "local")) {
            cluster.leadersIndex = 2;
            client.run("UPDATE t SET n = n", "TABLE v");

            assertThat(read(client, "1")).isEqualTo(ANSWER);
            assertThat(PASSED).hasValue(0);
        }
    }

    @Test
    void codeThatIsDefinedWhileTheQueryRunsCounts() throws Exception {
        try (WireClient client = open(FOLLOWER, "leader")) {
            startBlocked(client);
            cluster.catalogVersion.incrementAndGet();
            TestCluster.execute(
                    direct, "CREATE OR REPLACE VIEW v AS SELECT set_config('app.n', '6', false)::int AS n", "COMMIT");
            assertThat(client.answer()).isEqualTo(ANSWER);

            cluster.beginTerm();

            assertThat(client.value("SELECT current_setting('app.n')")).isEqualTo("6");
        }
    }

    @Test
    void codeThatAnotherSessionHasJustDefinedMakesTheAnswerWait() throws Exception {
        TestCluster.execute(direct, "CREATE SEQUENCE IF NOT EXISTS s");
        try (WireClient client = open(FOLLOWER, "leader")) {
            TestCluster.execute(direct, "CREATE OR REPLACE VIEW v AS SELECT nextval('s')::int AS n");
            cluster.catalogVersion.incrementAndGet();
            int barriers = cluster.barriers.get();

            client.run("TABLE v");

            assertThat(cluster.barriers).hasValueGreaterThan(barriers);
        }
    }

    @Test
    void queryEndsWithItsClient() throws Exception {
        try (WireClient client = open(FOLLOWER, "local")) {
            startBlocked(client);
        }

        awaitBlocked(0);
    }
}
