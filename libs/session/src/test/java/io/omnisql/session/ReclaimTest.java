package io.omnisql.session;

import static io.omnisql.session.SessionFixture.FOLLOWER;
import static io.omnisql.session.SessionFixture.LEADER;
import static io.omnisql.session.SessionFixture.until;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.admin.SessionList;
import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sessions keep their locks and channels through a change of the leader if, and only if, nobody can tell. */
@Timeout(60)
class ReclaimTest {
    private static final String LOCK = "SELECT pg_advisory_lock(1)";
    private static final String TRY_LOCK = "SELECT pg_try_advisory_lock(1)";
    private static final String LOCK_ROW = "SELECT n FROM counter FOR UPDATE";
    private static final Duration MOMENT = Duration.ofMillis(200);

    @AutoClose
    static SessionFixture fixture;

    private static ScriptedCluster cluster;

    @BeforeAll
    static void start() throws IOException, SQLException {
        fixture = new SessionFixture("""
                CREATE TABLE counter AS SELECT 0 AS n; CREATE TABLE other (n int);
                CREATE FUNCTION lead() RETURNS void LANGUAGE sql AS 'SELECT pg_advisory_lock(1); UPDATE counter SET n = n + 1';
                CREATE PROCEDURE count_once() LANGUAGE sql AS 'SELECT pg_advisory_xact_lock(1); UPDATE counter SET n = n + 1'""");
        cluster = fixture.cluster;
    }

    @AfterEach
    void reset() throws IOException, SQLException {
        cluster.dropDecision = completedFuture(null);
        cluster.barrier = completedFuture(null);
        cluster.isLeaderReachable = true;
        fixture.reset();
        fixture.change("UPDATE counter SET n = 0", "DELETE FROM other");
    }

    /** All terms share one PostgreSQL, so the next begins when the backends of this one are gone. */
    private static void endTerm(boolean isPlanned) throws SQLException {
        if (isPlanned) {
            cluster.handOver();
        } else {
            cluster.endTerm();
        }
        String backends = "FROM pg_stat_activity WHERE usename = '" + TestCluster.ROLE + "'";
        until(() ->
                fixture.direct("SELECT pg_terminate_backend(pid) " + backends).isEmpty());
    }

    private static void changeLeader(boolean isPlanned) throws SQLException {
        endTerm(isPlanned);
        cluster.beginTerm();
    }

    private static void assertEnded(WireClient client) {
        assertThat(client.answer()).startsWith("E[57P01").endsWith("closed");
    }

    @ParameterizedTest
    @CsvSource({"1, true", "1, false", "2, true", "2, false"})
    void locksKeepTheirKeysModesAndCounts(int node, boolean isPlanned) throws IOException, SQLException {
        String locks = "SELECT (classid, objid, objsubid, mode) FROM pg_locks WHERE locktype = 'advisory' ORDER BY 1";
        WireClient holder = fixture.open(node);
        holder.run(LOCK, LOCK, "SELECT pg_advisory_lock_shared(1), pg_advisory_lock(-9223372036854775808)");
        assertThat(holder.query("SELECT pg_advisory_lock_shared(-1, -2), pg_advisory_lock(7, -2147483648)"))
                .doesNotContain("N[");
        String before = fixture.direct(locks);

        changeLeader(isPlanned);
        assertThat(fixture.open().value(TRY_LOCK)).isEqualTo("f");
        changeLeader(isPlanned);

        assertThat(holder.value("SHOW omnisql.pinned")).isEqualTo("advisory_locks");
        assertThat(fixture.direct(locks)).isEqualTo(before);
        assertThat(holder.value("SELECT pg_advisory_unlock(1), pg_advisory_unlock(1), pg_advisory_unlock(1)"))
                .isEqualTo("t|t|f");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void waiterGoesOnWaiting(boolean isPlanned) throws IOException, SQLException {
        WireClient holder = fixture.open();
        WireClient waiter = fixture.open(LEADER);
        holder.run(LOCK);
        waiter.start(LOCK);
        for (int change = 0; change < (isPlanned ? 4 : 2); change++) {
            fixture.awaitBlocked(1);
            changeLeader(isPlanned);
        }
        fixture.awaitBlocked(1);

        holder.run("SELECT pg_advisory_unlock(1)");

        assertThat(waiter.answer()).endsWith("C[SELECT 1] Z[I]");
    }

    @ParameterizedTest
    @ValueSource(strings = {LOCK_ROW, "UPDATE counter SET n = n", "SELECT pg_advisory_xact_lock(1)"})
    void idleBlockHasItsLocksBeforeAnyOtherSession(String lock) throws IOException, SQLException {
        WireClient first = fixture.open();
        WireClient second = fixture.open(LEADER);
        first.run("BEGIN", lock);

        changeLeader(false);

        assertThat(second.query("SET lock_timeout = '50ms'; " + lock)).contains("E[55P03");
        assertThat(first.query("COMMIT")).isEqualTo("C[COMMIT] Z[I]");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void sessionLockOfAnOpenBlockAndItsWaiterGoOn(boolean isPlanned) throws IOException, SQLException {
        WireClient holder = fixture.open();
        WireClient waiter = fixture.open(LEADER);
        holder.run("BEGIN", LOCK);
        waiter.run("BEGIN");
        waiter.start(LOCK);
        for (int change = 0; change < 2; change++) {
            fixture.awaitBlocked(1);
            changeLeader(isPlanned);
            assertThat(holder.value("SELECT 1")).isEqualTo("1");
            assertThat(waiter.isSilentFor(MOMENT) ? "" : waiter.answer()).isEmpty();
        }
        fixture.awaitBlocked(1);

        holder.run("ROLLBACK");
        assertThat(holder.value("SELECT pg_advisory_unlock(1)")).isEqualTo("t");

        assertThat(waiter.answer()).endsWith("C[SELECT 1] Z[T]");
    }

    @Test
    void sessionEndsIfTheBlockThatTookItsLockIsNotReplayed() throws IOException, SQLException {
        WireClient holder = fixture.open();
        holder.run("BEGIN", LOCK);
        endTerm(false);

        holder.start("ROLLBACK");

        assertEnded(holder);
    }

    @Test
    void claimAfterTheGracePeriodIsRefused() throws IOException, SQLException {
        WireClient late = fixture.open();
        late.run("BEGIN", LOCK_ROW);
        endTerm(true);

        cluster.beginTermUnnoticed();
        fixture.open(LEADER).run(LOCK_ROW);
        cluster.announceTerm();

        assertThat(late.query("COMMIT")).startsWith("E[40001");
    }

    @Test
    void claimDoesNotSkipATerm() throws IOException, SQLException {
        WireClient holder = fixture.open();
        holder.run(LOCK);
        endTerm(true);

        cluster.beginTermUnnoticed();
        cluster.beginTerm();

        assertEnded(holder);
    }

    @Test
    void sessionThatTheFormerLeaderHasDroppedClaimsNothing() throws IOException, SQLException {
        WireClient holder = fixture.open();
        WireClient rival = fixture.open(LEADER);
        holder.run(LOCK);

        cluster.isLeaderReachable = false;
        cluster.breakLinks();
        rival.run(LOCK, "SELECT pg_advisory_unlock(1)");
        endTerm(false);
        cluster.isLeaderReachable = true;
        cluster.beginTerm();

        assertEnded(holder);
    }

    @Test
    void nobodyLearnsOfADroppedLockBeforeTheLogDoes() throws IOException, SQLException {
        WireClient holder = fixture.open();
        WireClient rival = fixture.open(LEADER);
        String processId = holder.value("SELECT pg_backend_pid() FROM pg_advisory_lock(1)");
        rival.run("SELECT 1");
        cluster.dropDecision = new CompletableFuture<>();
        cluster.barrier = cluster.dropDecision;
        int barriers = cluster.barriers.get();
        fixture.direct("SELECT pg_terminate_backend(" + processId + ", 10000)");
        until(() -> cluster.barriers.get() > barriers);

        rival.start(TRY_LOCK);
        assertThat(rival.isSilentFor(MOMENT)).isTrue();
        cluster.barrier.complete(null);

        assertThat(rival.answer()).contains("D[t]");
    }

    @Test
    void requestThatMayHaveReleasedALockEndsItsSession() throws IOException, SQLException {
        WireClient holder = fixture.open();
        holder.run(LOCK);
        fixture.direct("SELECT pg_advisory_lock(2)");
        holder.start("SELECT pg_advisory_unlock(1), pg_advisory_xact_lock(2)");
        fixture.awaitBlocked(1);

        changeLeader(false);

        assertEnded(holder);
    }

    @Test
    void waiterCommitsNothingWhileTheSessionsOfAHandoverEnd() throws IOException, SQLException {
        WireClient holder = fixture.open();
        holder.run(LOCK);
        fixture.open().start("CALL count_once()");
        fixture.awaitBlocked(1);

        cluster.handOver();
        until(() -> fixture.direct("SELECT pid FROM pg_locks WHERE locktype = 'advisory'")
                .isEmpty());
        cluster.beginTerm();

        assertThat(holder.value("SELECT n FROM counter")).isEqualTo("0");
    }

    @Test
    void waiterWhoseFunctionWritesRunsOnceAfterAHandover() throws IOException, SQLException {
        WireClient holder = fixture.open();
        WireClient waiter = fixture.open();
        holder.run(LOCK);
        waiter.start("SELECT public.lead()");
        fixture.awaitBlocked(1);

        changeLeader(true);
        holder.run("SELECT pg_advisory_unlock(1)");

        assertThat(waiter.answer()).endsWith("C[SELECT 1] Z[I]");
        assertThat(holder.value("SELECT n FROM counter")).isEqualTo("1");
    }

    @Test
    void lostLockEndsTheOtherSessionsOfItsApplicationBeforeTheyWork() throws IOException, SQLException {
        WireClient holder = fixture.open();
        WireClient worker = fixture.open();
        WireClient elsewhere = fixture.open(LEADER);
        holder.run(LOCK);
        endTerm(false);
        worker.start("INSERT INTO other VALUES (1)");

        cluster.beginTermUnnoticed();
        elsewhere.run(LOCK);
        cluster.announceTerm();

        assertEnded(holder);
        assertEnded(worker);
        assertThat(elsewhere.value("SELECT count(*) FROM other")).isEqualTo("0");
    }

    @Test
    void slowReplayHoldsUpNobodyElse() throws IOException, SQLException {
        WireClient slow = fixture.open();
        slow.run("BEGIN", "INSERT INTO other VALUES (1)", "SELECT pg_advisory_xact_lock(2)");
        endTerm(false);
        fixture.direct("SELECT pg_advisory_lock(2)");

        cluster.beginTerm();

        fixture.open(LEADER).run("BEGIN", "LOCK other", "COMMIT");
        assertThat(slow.query("COMMIT")).startsWith("E[40001");
    }

    @Test
    void blockThatFailsItsReplayLeavesTheSessionItsLock() throws IOException, SQLException {
        WireClient holder = fixture.open();
        holder.run(LOCK, "BEGIN", "SELECT random()");

        changeLeader(true);

        assertThat(holder.query("COMMIT")).startsWith("E[40001");
        assertThat(holder.value("SELECT pg_advisory_unlock(1)")).isEqualTo("t");
    }

    @Test
    void replayDoesNotRestartTheTimerOfAnIdleBlock() throws IOException, SQLException {
        WireClient idle = fixture.open("idle_in_transaction_session_timeout=3s");
        idle.run("BEGIN", LOCK_ROW);
        assertThat(idle.isSilentFor(Duration.ofMillis(1_500))).isTrue();

        changeLeader(false);

        assertThat(idle.isSilentFor(Duration.ofMillis(2_700))).isFalse();
        assertThat(idle.answer()).startsWith("E[25P03");
    }

    @ParameterizedTest
    @ValueSource(ints = {LEADER, FOLLOWER})
    void listenerMissesNothingInAHandover(int node) throws IOException, SQLException {
        WireClient listener = fixture.open(node);
        WireClient sender = fixture.open();
        listener.run("LISTEN \"Größe \"\"1\"\"\"");
        for (int round = 0; round < 3; round++) {
            cluster.logCommit();
            sender.run("SELECT pg_notify('Größe \"1\"', '" + round + "')");
            changeLeader(true);
            assertThat(listener.answerUpTo("A")).endsWith(" " + round + "]");
            sender.run("SELECT 1");
        }
        assertThat(listener.value("SHOW omnisql.pinned")).isEqualTo("listener");
    }

    @Test
    void writeOfAListenerThatWaitsForTheHandoverRunsOnceAfterIt() throws IOException, SQLException {
        WireClient listener = fixture.open();
        listener.run("LISTEN jobs");
        var _ = cluster.server(LEADER).hold(cluster.primary());
        listener.start("INSERT INTO other VALUES (1)");
        assertThat(listener.isSilentFor(MOMENT)).isTrue();
        fixture.change("NOTIFY jobs, 'last'");

        changeLeader(true);

        assertThat(listener.answer()).isEqualTo("A[jobs last] C[INSERT 0 1] Z[I]");
    }

    @Test
    void listenerOutlastsACrashOnlyIfItHasHeardTheLastCommit() throws IOException, SQLException {
        WireClient listener = fixture.open();
        listener.run("LISTEN jobs");
        cluster.logCommit();
        assertThat(listener.isSilentFor(Duration.ofSeconds(3)))
                .isTrue(); // The leader notices that commits have paused.
        changeLeader(false);
        fixture.open().run("NOTIFY jobs, 'after'");
        assertThat(listener.answerUpTo("A")).isEqualTo("A[jobs after]");

        cluster.logCommit();
        changeLeader(false);

        assertEnded(listener);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            temporary_objects | LISTEN jobs; CREATE TEMP TABLE t ()
            held_cursors      | SELECT pg_advisory_lock(1); DECLARE c CURSOR WITH HOLD FOR SELECT 1
            advisory_locks    | SELECT count(pg_advisory_lock(n)) FROM generate_series(1, 101) AS n
            advisory_locks    | SELECT count(pg_advisory_lock(1)) FROM generate_series(1, 1001)""")
    void sessionWithMoreEndsWithItsServer(String reason, String sql) throws IOException, SQLException {
        WireClient client = fixture.open();
        client.run(sql);
        assertThat(client.value("SHOW omnisql.pinned")).isEqualTo(reason);

        changeLeader(true);

        assertThat(client.answer()).startsWith("E[57P01").contains(reason);
    }

    @Test
    void transactionThatEndsSoonIsNoLastingWork() throws IOException {
        WireClient report = fixture.open();
        report.run("BEGIN ISOLATION LEVEL REPEATABLE READ", "TABLE other");

        var work = cluster.server(LEADER).lastingWork(cluster.primary()).toCompletableFuture();
        report.run("SELECT pg_sleep(0.8); COMMIT");

        assertThat(work.join()).isEmpty();
    }

    @Test
    void handoverWaitsOnlyForWorkThatCannotContinue() throws IOException, SQLException {
        fixture.open("application_name=holder").run(LOCK, "BEGIN", LOCK_ROW);
        fixture.open("application_name=waiter").start(LOCK);
        fixture.open("application_name=migration").run("BEGIN", "CREATE TABLE added ()");
        fixture.open("application_name=dump").run("BEGIN ISOLATION LEVEL REPEATABLE READ", "TABLE other");
        fixture.open("application_name=orm").run("BEGIN", "INSERT INTO other VALUES (1) RETURNING n");
        fixture.open("application_name=index").start("CREATE INDEX CONCURRENTLY ON other (n)");
        fixture.awaitBlocked(2);

        List<SessionList.Session> work = cluster.server(LEADER)
                .lastingWork(cluster.primary())
                .toCompletableFuture()
                .join();

        assertThat(work)
                .extracting(SessionList.Session::application)
                .containsExactlyInAnyOrder("migration", "dump", "orm", "index");
    }
}
