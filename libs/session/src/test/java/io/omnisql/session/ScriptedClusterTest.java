package io.omnisql.session;

import static io.omnisql.session.WireClient.EXECUTE;
import static io.omnisql.session.WireClient.SYNC;
import static io.omnisql.session.WireClient.bind;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.server.Internals;
import io.omnisql.session.ClientMessage.CopyData;
import io.omnisql.session.ClientMessage.CopyDone;
import io.omnisql.session.ClientMessage.Parse;
import io.omnisql.session.cluster.ReadGrant;
import io.omnisql.session.cluster.WatchedWrite;
import io.omnisql.testkit.PlainPostgres;
import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What sessions do in each state of the cluster. */
@Timeout(60)
class ScriptedClusterTest {
    private static final int LEADER = 1;
    private static final int FOLLOWER = 2;
    private static final Duration MOMENT = Duration.ofMillis(150);

    @AutoClose
    static PlainPostgres postgres;

    @AutoClose
    static ScriptedCluster cluster;

    /** Bypasses the nodes. Statements wait for it by asking for advisory lock 1. */
    @AutoClose
    static Connection direct;

    private final List<WireClient> clients = new ArrayList<>();

    @BeforeAll
    static void start() throws IOException, SQLException {
        postgres = ScriptedCluster.startPostgres();
        cluster = new ScriptedCluster(postgres, null);
        direct = postgres.connect();
        TestCluster.execute(direct, """
                CREATE TABLE t (id int);
                CREATE SEQUENCE s;
                CREATE TABLE gated (id int);
                CREATE FUNCTION gate() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_advisory_xact_lock_shared(1); RETURN NULL; END';
                CREATE CONSTRAINT TRIGGER at_commit AFTER INSERT ON gated INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION gate();
                CREATE FUNCTION slow_write() RETURNS int LANGUAGE sql AS 'SELECT pg_advisory_xact_lock_shared(1); INSERT INTO t VALUES (1) RETURNING id';
                CREATE VIEW writing AS SELECT slow_write();
                CREATE FUNCTION try_write() RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN slow_write(); EXCEPTION WHEN OTHERS THEN RETURN 0; END';
                CREATE VIEW trying AS SELECT try_write();
                CREATE FUNCTION stable_try() RETURNS int STABLE LANGUAGE sql AS 'SELECT try_write()';
                CREATE FUNCTION stable_write() RETURNS int STABLE LANGUAGE sql AS 'SELECT slow_write()';
                CREATE FUNCTION write_step(int, int) RETURNS int LANGUAGE sql AS 'SELECT slow_write()';
                CREATE AGGREGATE write_all(int) (SFUNC = write_step, STYPE = int);
                CREATE FUNCTION replace() RETURNS int LANGUAGE sql AS 'SELECT slow_write()';
                CREATE FUNCTION next_id() RETURNS bigint LANGUAGE plpgsql AS $$BEGIN RETURN nextval('s'); END$$;
                CREATE FUNCTION dynamic_id(OUT id bigint) LANGUAGE plpgsql AS $$BEGIN EXECUTE 'SELECT NextVal(''s'')' INTO id; END$$;
                CREATE VIEW drawing AS SELECT next_id();
                CREATE TABLE numbered (id serial, other bigint DEFAULT next_id());
                CREATE VIEW announcing AS SELECT pg_notify('news', '')::text FROM pg_advisory_xact_lock_shared(1);
                CREATE VIEW consuming AS SELECT 1 AS one FROM pg_advisory_xact_lock_shared(1)
                    UNION ALL SELECT 2 FROM pg_logical_slot_get_changes('feed', NULL, NULL) WHERE false;
                CREATE VIEW peeking AS SELECT FROM pg_logical_slot_peek_changes('feed', NULL, NULL) WHERE false;
                CREATE VIEW slow AS SELECT 1 AS one FROM pg_advisory_xact_lock_shared(1);
                CREATE FUNCTION enter(text) RETURNS text LANGUAGE sql AS $$SELECT set_config('app.tenant', $1, false)$$;
                CREATE FUNCTION take_lock() RETURNS void LANGUAGE sql AS 'SELECT pg_advisory_lock(2)';
                CREATE FUNCTION "Outer"() RETURNS int LANGUAGE plpgsql AS 'BEGIN PERFORM public.Take_Lock (); RETURN 1; END';
                CREATE FUNCTION try_lock() RETURNS boolean RETURN pg_try_advisory_xact_lock(2);
                CREATE FUNCTION fac(n int) RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN CASE n WHEN 0 THEN 1 ELSE n * fac(n - 1) END; END';
                CREATE PROCEDURE count_rows(OUT n bigint) LANGUAGE sql AS 'SELECT count(*) FROM t';
                CREATE ROLE visitor; GRANT visitor TO app""");
    }

    @BeforeEach
    void reset() throws SQLException {
        cluster.mayAnswer = true;
        cluster.isReadReplica = false;
        cluster.decidedPosition = () -> 0;
        cluster.barrier = CompletableFuture.completedFuture(null);
        cluster.confirmation = CompletableFuture.completedFuture(new ReadGrant.Local(1));
        cluster.outcome = CompletableFuture.completedFuture(new WatchedWrite.Outcome.RolledBack());
        cluster.beginTerm();
        TestCluster.execute(direct, "SELECT pg_advisory_unlock_all()", "TRUNCATE t, gated");
    }

    @AfterEach
    void disconnect() throws IOException {
        for (WireClient client : clients) {
            client.close();
        }
        await().atMost(TestCluster.TIMEOUT)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> cluster.server(LEADER).sessions()
                                + cluster.server(FOLLOWER).sessions()
                        == 0);
    }

    private WireClient open(int node, String... settings) throws IOException {
        WireClient client = cluster.open(node, settings);
        clients.add(client);
        return client;
    }

    private static String direct(String sql) throws SQLException {
        return String.join(",", TestCluster.query(direct, sql));
    }

    /** Sends a statement, and waits until it waits for the lock. */
    private static void startBlocked(WireClient client, String sql) throws SQLException {
        direct("SELECT pg_advisory_lock(1)");
        client.start(sql);
        awaitBlocked();
    }

    /** Sends a statement in the extended protocol, and waits until it waits for the lock. */
    private static void startBlockedInPipeline(WireClient client, String sql) throws SQLException {
        direct("SELECT pg_advisory_lock(1)");
        client.send(new Parse("", sql, List.of()), bind(""), EXECUTE, SYNC);
        awaitBlocked();
    }

    private static void awaitBlocked() {
        await().atMost(TestCluster.TIMEOUT)
                .pollInterval(Duration.ofMillis(5))
                .until(() ->
                        !direct("SELECT pid FROM pg_locks WHERE NOT granted").isEmpty());
    }

    /** Like a failover: the term ends, what has been running is gone, and another term begins. */
    private static void failOver() throws SQLException {
        cluster.endTerm();
        direct("SELECT pg_terminate_backend(pid, 5000) FROM pg_locks WHERE NOT granted");
        direct("SELECT pg_advisory_unlock_all()");
        cluster.beginTerm();
    }

    @ParameterizedTest
    @ValueSource(strings = {"TABLE consuming", "INSERT INTO t TABLE consuming"})
    void statementThatReachesTheConsumptionOfASlotIsNotRepeated(String sql) throws Exception {
        WireClient client = open(FOLLOWER);
        client.run("TABLE consuming");
        startBlocked(client, sql);

        failOver();

        assertThat(client.answer()).contains("E[40003");
    }

    @ParameterizedTest
    @CsvSource({
        "RETURN QUERY TABLE consuming,             E[40003",
        "RETURN QUERY EXECUTE $$TABLE consuming$$, E[40003",
        "RETURN QUERY TABLE slow,                  C[INSERT 0 1]"
    })
    void codeThatIsNewToTheNodeIsRepeatedOnlyIfItCannotConsumeASlot(String body, String answer) throws Exception {
        WireClient client = open(FOLLOWER);
        String function = "fresh" + cluster.catalogVersion.incrementAndGet() + "()";
        TestCluster.execute(
                direct,
                "CREATE FUNCTION " + function + " RETURNS SETOF int LANGUAGE plpgsql AS 'BEGIN " + body + "; END'");
        try (Connection superuser = postgres.connectAsSuperuser(TestCluster.DATABASE)) {
            TestCluster.execute(
                    superuser, "SELECT pg_create_logical_replication_slot('feed', 'pgoutput', temporary => true)");
            startBlocked(client, "INSERT INTO t SELECT " + function);

            failOver();

            assertThat(client.answer()).contains(answer);
            TestCluster.execute(superuser, "SELECT pg_drop_replication_slot('feed')");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "SET work_mem = '9MB'; "})
    void queryOfAFunctionThatCannotWriteIsRepeated(String before) throws Exception {
        WireClient client = open(FOLLOWER);
        TestCluster.execute(direct, "BEGIN", "LOCK t");
        client.start(before + "SELECT cbrt(count(*)) FROM t");
        awaitBlocked();

        failOver();

        TestCluster.execute(direct, "COMMIT");
        assertThat(client.answer()).contains("D[0]").doesNotContain("E[");
    }

    @Nested
    class UndecidedWal {
        @ParameterizedTest
        @ValueSource(ints = {LEADER, FOLLOWER})
        void answersWaitForABarrierAfterACommitWasCutShort(int node) throws IOException {
            WireClient client = open(node);
            cluster.barrier = new CompletableFuture<>();
            assertThat(client.value("SELECT 1")).isEqualTo("1");
            cluster.mayAnswer = false;

            client.start("SELECT 2");

            assertThat(client.isSilentFor(MOMENT)).isTrue();
            cluster.barrier.complete(null);
            assertThat(client.answer()).contains("D[2]");
        }

        @ParameterizedTest
        @ValueSource(
                strings = {
                    "SELECT 1 -> SELECT nextval('s')",
                    "SELECT 1 -> TABLE peeking",
                    "SELECT 1 -> SELECT next_id()",
                    "SELECT 1 -> SELECT dynamic_id()",
                    "BEGIN -> TABLE drawing",
                    "SELECT 1 -> DO $$BEGIN RAISE NOTICE '%', nextval('s'); END$$",
                    "SELECT 1 -> SELECT pg_logical_emit_message(false, 'outbox', '', true)",
                    "BEGIN; DECLARE c CURSOR FOR SELECT nextval('s') -> FETCH c",
                    "BEGIN; DECLARE c CURSOR FOR TABLE peeking -> FETCH c",
                    "BEGIN; DECLARE c CURSOR WITH HOLD FOR TABLE peeking -> COMMIT",
                    "BEGIN -> SELECT pg_catalog.setval('s', 5)",
                    "PREPARE p AS SELECT nextval('s') -> EXECUTE p",
                    "SET synchronous_commit = off -> INSERT INTO t VALUES (1)",
                    "SELECT set_config('synchronous_commit', 'local', false) -> SELECT slow_write()",
                    "BEGIN; SET LOCAL synchronous_commit = off; INSERT INTO t VALUES (1) -> COMMIT",
                    "SELECT 1 -> SET LOCAL synchronous_commit = off; INSERT INTO t VALUES (1)"
                })
        void statementsThatPostgresDoesNotMakeWaitGetABarrier(String steps) throws IOException {
            String[] sql = steps.split(" -> ", 2);
            WireClient client = open(FOLLOWER);
            client.run(sql[0]);
            cluster.barrier = new CompletableFuture<>();

            client.start(sql[1]);

            assertThat(client.isSilentFor(MOMENT)).isTrue();
            cluster.barrier.complete(null);
            assertThat(client.answer()).contains("C[").doesNotContain("E[");
        }

        @Test
        void otherStatementsNeedNoBarrier() throws IOException {
            WireClient client = open(FOLLOWER);
            cluster.barrier = new CompletableFuture<>();

            client.run("INSERT INTO t VALUES (nextval('s'))", "BEGIN", "DELETE FROM t", "COMMIT", "SELECT 'nextval('");
            client.run(
                    "BEGIN",
                    "INSERT INTO numbered DEFAULT VALUES",
                    "DECLARE c CURSOR FOR TABLE numbered",
                    "FETCH c",
                    "COMMIT");

            assertThat(client.value("SELECT count(*) FROM t")).isEqualTo("0");
        }

        @ParameterizedTest
        @ValueSource(strings = {"INSERT INTO gated VALUES (1)", "TABLE writing; CLOSE ALL"})
        void commitWithoutAMajorityEndsWithAnUnknownOutcome(String sql) throws Exception {
            WireClient client = open(FOLLOWER, "omnisql.timeout=100ms");
            cluster.barrier = new CompletableFuture<>();

            startBlocked(client, sql);

            assertThat(client.answer()).startsWith("E[40003").endsWith("Z[I]");
            assertThat(client.value("SELECT 1")).isEqualTo("1");
            direct("SELECT pg_advisory_unlock_all()");
        }

        @Test
        void commitBehindALargeWriteWaitsWhileTheLogAdvances() throws IOException {
            WireClient client = open(FOLLOWER, "omnisql.timeout=100ms");
            cluster.barrier = new CompletableFuture<>();
            cluster.decidedPosition = System::nanoTime;

            assertThat(client.query("INSERT INTO t SELECT 1 FROM pg_sleep(1.3)"))
                    .isEqualTo("C[INSERT 0 1] Z[I]");
        }

        @Test
        void slowStatementIsNotLimitedByTheTimeout() throws IOException {
            WireClient client = open(FOLLOWER, "omnisql.timeout=100ms");

            assertThat(client.query("INSERT INTO t SELECT 1 FROM pg_sleep(1.3)"))
                    .isEqualTo("C[INSERT 0 1] Z[I]");
        }

        @ParameterizedTest
        @ValueSource(strings = {"TABLE t", "SELECT FROM t FOR UPDATE", "UPDATE t SET id = 2 WHERE id = 1"})
        void linearizableStatementInABlockNeedsAConfirmedLeader(String sql) throws IOException {
            WireClient client = open(FOLLOWER, "omnisql.read_level=linearizable");
            client.run("BEGIN", sql);
            loseMajority();

            assertThat(client.query(sql)).startsWith("E[40001").endsWith("Z[E]");
        }

        @ParameterizedTest
        @ValueSource(strings = {"CALL count_rows(NULL)", "PREPARE p AS TABLE t; EXECUTE p"})
        void linearizableReadThatIsNoQueryNeedsAConfirmedLeader(String sql) throws IOException {
            WireClient client = open(FOLLOWER, "omnisql.read_level=linearizable");
            loseMajority();

            assertThat(client.query(sql)).startsWith("E[57P03").endsWith("Z[I]");
        }

        @ParameterizedTest
        @ValueSource(strings = {"read_level=leader", "read_level=linearizable", "idempotency_key=stale"})
        void writeGetsNoErrorFromTheDataOfAFormerLeader(String setting) throws Exception {
            WireClient client = open(FOLLOWER, "omnisql." + setting);
            TestCluster.execute(direct, "INSERT INTO t VALUES (0)");
            var confirmation = new CompletableFuture<ReadGrant>();
            cluster.confirmation = confirmation;

            client.start("UPDATE t SET id = 1 / id");

            await().atMost(TestCluster.TIMEOUT)
                    .until(() -> confirmation.getNumberOfDependents() > 0 || !client.isSilentFor(MOMENT));
            TestCluster.execute(direct, "UPDATE t SET id = 1");
            cluster.endTerm();
            cluster.confirmation = CompletableFuture.completedFuture(new ReadGrant.Local(1));
            cluster.beginTerm();
            assertThat(client.answer()).isEqualTo("C[UPDATE 1] Z[I]");
        }

        @Test
        void errorOutlastsAShortTimeoutWhileTheLeaderIsConfirmed() throws IOException {
            WireClient client = open(FOLLOWER, "omnisql.timeout=1ms");
            client.run("BEGIN", "SAVEPOINT before");
            var confirmation = new CompletableFuture<ReadGrant>();
            cluster.confirmation = confirmation;

            client.start("INSERT INTO t VALUES (1 / 0)");

            assertThat(client.isSilentFor(MOMENT)).isTrue();
            confirmation.complete(new ReadGrant.Local(1));
            assertThat(client.answer()).startsWith("E[22012").endsWith("Z[E]");
            client.run("ROLLBACK TO before", "COMMIT");
        }

        @Test
        void cancellationNeedsNoConfirmedLeader() throws IOException {
            WireClient client = open(FOLLOWER);
            client.run("SET statement_timeout = 200");
            loseMajority();

            assertThat(client.query("INSERT INTO t SELECT 1 FROM pg_sleep(60)")).startsWith("E[57014");
        }

        @Test
        void refusalOfARoutersGuessNeedsNoConfirmedLeader() throws IOException {
            WireClient client = open(FOLLOWER);
            client.run(
                    "CREATE FUNCTION guard() RETURNS int LANGUAGE plpgsql AS $$BEGIN ASSERT false, 'the statement needs rows of group 2'; END$$",
                    "BEGIN",
                    "INSERT INTO t VALUES (1)");
            loseMajority();

            assertThat(client.query("INSERT INTO t VALUES (guard())")).startsWith("E[P0004");
        }

        private static void loseMajority() {
            cluster.confirmation =
                    CompletableFuture.completedFuture(new ReadGrant.Refused(SqlError.of("57P03", "no majority")));
        }

        @ParameterizedTest
        @ValueSource(strings = {"RESET synchronous_commit", "RESET ALL"})
        void commitAfterAResetToAnAsynchronousModeGetsABarrier(String reset) throws IOException {
            WireClient client = open(FOLLOWER, "synchronous_commit=off");
            client.run("SET synchronous_commit = on", "BEGIN", "INSERT INTO t VALUES (1)", reset);
            cluster.barrier = new CompletableFuture<>();

            client.start("COMMIT");

            assertThat(client.isSilentFor(MOMENT)).isTrue();
            cluster.barrier.complete(null);
            assertThat(client.answer()).isEqualTo("C[COMMIT] Z[I]");
        }

        @Test
        void copyWaitsForCapacity() throws IOException {
            WireClient client = open(FOLLOWER);
            cluster.capacity = new CompletableFuture<>();
            client.start("COPY t FROM STDIN");
            assertThat(client.answerUpTo("G")).isEqualTo("G");
            client.send(new CopyData("1\n".getBytes(UTF_8)));
            assertThat(client.isSilentFor(MOMENT)).isTrue();

            client.send(new CopyData("2\n".getBytes(UTF_8)), new CopyDone());

            assertThat(client.isSilentFor(MOMENT)).isTrue();
            cluster.capacity.complete(null);
            assertThat(client.answer()).isEqualTo("C[COPY 2] Z[I]");
        }
    }

    @Nested
    class AdvisoryLocks {
        @ParameterizedTest
        @CsvSource({"take_lock(), true", "\"Outer\"(), true", "try_lock(), true", "fac(3), false"})
        void queryRunsAtTheLeaderIfItsFunctionsTakeOne(String call, boolean isAtLeader) throws IOException {
            WireClient client = open(FOLLOWER, "omnisql.read_level=local");
            String leader = client.value("/* omnisql: read_level=leader */ SELECT pg_backend_pid()");

            for (int i = 0; i < 2; i++) {
                assertThat(client.value("SELECT pg_backend_pid() FROM " + call).equals(leader))
                        .isEqualTo(isAtLeader);
            }
        }
    }

    @Nested
    class Handover {
        @Test
        void drainWaitsOnlyForTheTransactionsThatAreOpenAndHoldsNone() throws Exception {
            WireClient open = open(FOLLOWER);
            WireClient later = open(FOLLOWER);
            open.run("BEGIN", "INSERT INTO t VALUES (1)");
            assertThat(cluster.server(LEADER).awaitOpenTransactions(MOMENT)).isFalse();

            var ended = new FutureTask<>(() -> cluster.server(LEADER).awaitOpenTransactions(TestCluster.TIMEOUT));
            Thread waiter = Thread.ofPlatform().start(ended);
            await().atMost(TestCluster.TIMEOUT).until(() -> waiter.getState() == Thread.State.TIMED_WAITING);
            later.run("BEGIN", "INSERT INTO t VALUES (2)");

            assertThat(ended).isNotDone();
            open.run("COMMIT", "BEGIN");
            assertThat(ended.get()).isTrue();
        }

        @Test
        void waitsForOpenTransactionsAndHoldsNewOnes() throws IOException {
            WireClient open = open(FOLLOWER);
            WireClient later = open(LEADER);
            open.run("BEGIN", "INSERT INTO t VALUES (1)");

            CompletableFuture<Void> quiet =
                    cluster.server(LEADER).hold(cluster.primary()).toCompletableFuture();
            later.start("SELECT count(*) FROM t");

            assertThat(later.isSilentFor(MOMENT)).isTrue();
            assertThat(quiet).isNotDone();
            open.run("INSERT INTO t VALUES (2)", "COMMIT");
            assertThat(quiet).succeedsWithin(Duration.ofSeconds(20));
            cluster.beginTerm();
            assertThat(later.answer()).contains("D[2]");
        }

        @ParameterizedTest
        @ValueSource(ints = {LEADER, FOLLOWER})
        void heldRequestContinuesInTheNextTerm(int node) throws IOException {
            WireClient client = open(node);
            assertThat(cluster.server(LEADER).hold(cluster.primary())).succeedsWithin(Duration.ofSeconds(20));
            client.start("DO 'BEGIN INSERT INTO t VALUES (1); END'");
            assertThat(client.isSilentFor(MOMENT)).isTrue();

            cluster.beginTerm();

            assertThat(client.answer()).isEqualTo("C[DO] Z[I]");
            assertThat(client.value("SELECT count(*) FROM t")).isEqualTo("1");
        }
    }

    @Nested
    class Failover {
        @Test
        void idleSessionKeepsItsSettingsAndPreparedStatements() throws Exception {
            WireClient client = open(FOLLOWER);
            client.run(
                    "SET work_mem = '7MB'; SET TIME ZONE 'Asia/Tokyo'; SET app.note = 'größer'", "SELECT enter('4')");
            client.run(
                    "BEGIN; SET app.undone = 'x'; SET work_mem = '9MB'; ROLLBACK",
                    "PREPARE by_sql(int) AS SELECT $1 + 1");
            client.prepared("SELECT set_config($1, $2, false)", "app.bound", "yes");
            client.run("SET ROLE visitor");
            client.exchange(
                    new Parse("named", "SELECT $1::int + 2", List.of()),
                    new Parse("", "SELECT 'unnamed'", List.of()),
                    SYNC);

            failOver();

            assertThat(client.exchange(bind(""), EXECUTE, bind("named", "1"), EXECUTE, SYNC))
                    .isEqualTo("2 D[unnamed] C[SELECT 1] 2 D[3] C[SELECT 1] Z[I]");
            assertThat(client.value("EXECUTE by_sql(1)")).isEqualTo("2");
            assertThat(client.value("""
                    SELECT string_agg(current_setting(name), ' ')
                    FROM unnest('{work_mem,TimeZone,app.note,app.tenant,app.bound,app.undone,role}'::text[]) name""")).isEqualTo("7MB Asia/Tokyo größer 4 yes  visitor");
            assertThat(client.value("SELECT count(*) FROM pg_prepared_statements"))
                    .isEqualTo("2");
        }

        @ParameterizedTest
        @ValueSource(
                strings = {
                    "CREATE TEMP TABLE scratch ()",
                    "BEGIN; SELECT take_lock(), random()",
                    "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT pg_advisory_lock(2)",
                    "DECLARE held CURSOR WITH HOLD FOR SELECT 1"
                })
        void sessionWithStateOnTheLeaderEnds(String sql) throws Exception {
            WireClient client = open(FOLLOWER);
            client.run(sql);

            failOver();

            assertThat(client.answer()).startsWith("E[57P01").endsWith("closed");
        }

        @Test
        void sessionSurvivesAfterItHasGivenUpItsState() throws Exception {
            WireClient client = open(FOLLOWER);
            client.run(
                    "CREATE TEMP TABLE scratch ()",
                    "LISTEN news",
                    "SELECT pg_advisory_lock(2)",
                    "SELECT pg_advisory_xact_lock(3)");
            client.run("DROP TABLE scratch", "UNLISTEN *", "SELECT pg_advisory_unlock(2)");

            failOver();

            assertThat(client.value("SELECT 1")).isEqualTo("1");
        }

        @Test
        void openBlockFailsUntilItIsRolledBack() throws Exception {
            WireClient client = open(FOLLOWER, "omnisql.replay=off");
            client.run("BEGIN", "INSERT INTO t VALUES (1)", "SET work_mem = '9MB'", "SET TIME ZONE 'Asia/Tokyo'");

            failOver();

            assertThat(client.prepared("INSERT INTO t VALUES (2)"))
                    .startsWith("E[40001")
                    .endsWith("S[TimeZone UTC] Z[E]");
            assertThat(client.query("SELECT 1")).startsWith("E[25P02").endsWith("Z[E]");
            assertThat(client.prepared("ROLLBACK")).isEqualTo("1 2 n C[ROLLBACK] Z[I]");
            assertThat(client.value("SELECT count(*), current_setting('work_mem') FROM t"))
                    .isEqualTo("0|4MB");
        }

        @Test
        void commitOfALostBlockFailsAndRollbackSucceeds() throws Exception {
            WireClient committing = open(FOLLOWER, "omnisql.timeout=200ms");
            WireClient rollingBack = open(FOLLOWER);
            committing.run("BEGIN", "INSERT INTO t VALUES (1)");
            rollingBack.run("BEGIN", "INSERT INTO t VALUES (2)");

            cluster.endTerm();

            assertThat(committing.query("COMMIT")).startsWith("E[40001").endsWith("Z[I]");
            assertThat(rollingBack.query("ROLLBACK")).isEqualTo("C[ROLLBACK] Z[I]");
        }

        @ParameterizedTest
        @ValueSource(
                strings = {
                    "BEGIN; INSERT INTO gated VALUES (1); COMMIT",
                    "DO 'BEGIN INSERT INTO gated VALUES (1); END'",
                    "SET TRANSACTION READ WRITE; SELECT stable_write()",
                    "SELECT pg_logical_emit_message(true, 'outbox', ''), pg_advisory_xact_lock_shared(1)",
                    "TABLE announcing",
                    "SELECT nextval('s'), lo_create(0), pg_advisory_xact_lock_shared(1)"
                })
        void requestThatMayHaveCommittedIsNotRepeated(String sql) throws Exception {
            WireClient client = open(FOLLOWER);
            startBlocked(client, sql);

            failOver();

            assertThat(client.answer()).startsWith("E[40003").endsWith("Z[I]");
            assertThat(client.value("SELECT (SELECT count(*) FROM t) + count(*) FROM gated"))
                    .isEqualTo("0");
            client.run("INSERT INTO t VALUES (1)");
        }

        static Stream<String> writingQueries() {
            return Stream.of(
                    "SELECT slow_write()",
                    "TABLE writing",
                    "TABLE trying",
                    "SELECT stable_try()",
                    "SELECT nextval('s') FROM writing",
                    "SELECT stable_write()",
                    "SELECT nextval('s'), stable_write()",
                    "SET LOCAL transaction_read_only = off; SELECT stable_write()",
                    "SELECT nextval('s'), write_all(1)",
                    "SELECT nextval('s'), replace()");
        }

        @ParameterizedTest
        @MethodSource("writingQueries")
        void queryWhoseWriteWasRolledBackRunsAgain(String sql) throws Exception {
            WireClient client = open(FOLLOWER);
            startBlocked(client, sql);

            failOver();

            assertThat(client.answer()).endsWith("C[SELECT 1] Z[I]").doesNotContain("E[");
            assertThat(direct("TABLE t")).isEqualTo("1");
        }

        /** A request with CLOSE is not watched. */
        @ParameterizedTest
        @MethodSource("writingQueries")
        void unwatchedQueryThatMayHaveWrittenIsNotRepeated(String sql) throws Exception {
            requestThatMayHaveCommittedIsNotRepeated(sql + "; CLOSE ALL");
        }

        @Test
        void sessionEndsIfItsSettingMayHaveBeenCommitted() throws Exception {
            WireClient client = open(FOLLOWER);
            startBlocked(client, "SET work_mem = '9MB'; SELECT stable_write()");

            failOver();

            assertThat(client.answer()).startsWith("E[40003").endsWith("closed");
            assertThat(direct("TABLE t")).isEmpty();
        }

        @ParameterizedTest
        @ValueSource(
                strings = {
                    "TABLE slow",
                    "BEGIN; TABLE slow",
                    "INSERT INTO t TABLE slow RETURNING id",
                    "INSERT INTO gated VALUES (1) RETURNING id"
                })
        void requestWithoutEffectIsRepeated(String sql) throws Exception {
            WireClient client = open(FOLLOWER);
            startBlocked(client, sql);

            failOver();

            assertThat(client.answer()).containsOnlyOnce("D[1]").doesNotContain("E[");
        }

        @Test
        void requestThatLosesEveryServerIsGivenUp() throws Exception {
            WireClient client = open(FOLLOWER);
            startBlocked(client, "TABLE slow");

            for (int attempts = 1; attempts <= 3; attempts++) {
                String waiting = "SELECT count(*) FROM pg_locks WHERE NOT granted";
                String expected = Integer.toString(attempts);
                await().atMost(TestCluster.TIMEOUT)
                        .pollInterval(Duration.ofMillis(5))
                        .until(() -> direct(waiting).equals(expected));
                cluster.beginTerm();
            }

            assertThat(client.answer()).startsWith("E[57P02").endsWith("closed");
            failOver();
        }

        @Test
        void longRequestIsGivenUpAfterItsSecondServer() throws Exception {
            WireClient client = open(FOLLOWER);
            startBlocked(client, "TABLE slow");

            for (String attempts : List.of("1", "2")) {
                await().atMost(TestCluster.TIMEOUT)
                        .until(() -> direct("SELECT count(*) FROM pg_locks WHERE waitstart < now() - interval '1s'")
                                .equals(attempts));
                cluster.beginTerm();
            }

            assertThat(client.answer()).startsWith("E[57P02").endsWith("closed");
            failOver();
        }

        @Test
        void writeWhoseOutcomeTheLogDoesNotTellIsNotRepeated() throws Exception {
            WireClient client = open(FOLLOWER);
            cluster.outcome = CompletableFuture.completedFuture(new WatchedWrite.Outcome.Unknown());
            startBlocked(client, "INSERT INTO gated VALUES (1)");

            failOver();

            assertThat(client.answer()).startsWith("E[40003");
            assertThat(direct("TABLE gated")).isEmpty();
        }

        /** The term ends before the statement has an answer. Such a write logs no answer, so the node must still read it. */
        @Test
        void committedWriteOfTheLeadersOwnClientGetsItsAnswer() throws Exception {
            WireClient client = open(LEADER);
            cluster.outcome =
                    CompletableFuture.completedFuture(new WatchedWrite.Outcome.Committed(ByteBuffer.allocate(0), 1));
            startBlockedInPipeline(client, "INSERT INTO t TABLE slow RETURNING id");

            cluster.endTermUnnoticed();
            assertThat(client.isSilentFor(MOMENT)).isTrue();
            direct("SELECT pg_advisory_unlock_all()");

            assertThat(client.answer()).isEqualTo("1 2 D[1] C[INSERT 0 1] Z[I]");
            // Newer versions send once more before the commit, and may find the link closed. A real log then says
            // "rolled back".
            if (!Internals.of(PostgresPrograms.VERSION).pipelineOpensBlock()) {
                await().atMost(TestCluster.TIMEOUT)
                        .until(() -> direct("TABLE t").equals("1"));
            }
        }

        @ParameterizedTest
        @ValueSource(strings = {"INSERT INTO t TABLE slow RETURNING id", "INSERT INTO gated VALUES (1) RETURNING id"})
        void rolledBackWriteOfTheLeadersOwnClientIsRepeated(String sql) throws Exception {
            WireClient client = open(LEADER);
            startBlockedInPipeline(client, sql);

            failOver();

            assertThat(client.answer()).isEqualTo("1 2 D[1] C[INSERT 0 1] Z[I]");
            assertThat(direct("TABLE t UNION ALL TABLE gated")).isEqualTo("1");
        }

        @Test
        void writeWithAKeyIsRepeated() throws Exception {
            WireClient client = open(FOLLOWER, "omnisql.idempotency_key=failover");
            startBlocked(client, "INSERT INTO gated VALUES (1)");

            failOver();

            assertThat(client.answer()).isEqualTo("C[INSERT 0 1] Z[I]");
            assertThat(direct("TABLE gated")).isEqualTo("1");
        }

        @Test
        void copyThatStillTakesDataIsRolledBack() throws Exception {
            WireClient client = open(FOLLOWER);
            client.start("COPY t FROM STDIN");
            assertThat(client.answerUpTo("G")).isEqualTo("G");

            failOver();

            assertThat(client.answer()).startsWith("E[40001").endsWith("Z[I]");
            client.send(new CopyData("1\n".getBytes(UTF_8)), new CopyDone());
            assertThat(client.value("SELECT count(*) FROM t")).isEqualTo("0");
        }

        @Test
        void sessionsSurviveTheirStandbyButItsBlocksDoNot() throws IOException {
            WireClient idle = open(FOLLOWER, "omnisql.read_level=local");
            WireClient inBlock = open(FOLLOWER, "omnisql.read_level=local");
            idle.run("SET work_mem = '7MB'");
            inBlock.run("BEGIN READ ONLY", "TABLE t");
            String backend = idle.value("SELECT pg_backend_pid()");

            cluster.restartStandby();

            assertThat(idle.value("SELECT pg_backend_pid() <> " + backend + ", current_setting('work_mem')"))
                    .isEqualTo("t|7MB");
            assertThat(inBlock.query("TABLE t")).startsWith("E[40001").endsWith("Z[E]");
        }

        @Test
        void leaderRefusesTheSessionsOfAnotherTerm() throws IOException {
            WireClient client = open(FOLLOWER);
            cluster.beginTermUnnoticed();

            client.start("INSERT INTO t VALUES (1)");

            assertThat(client.isSilentFor(MOMENT.multipliedBy(2))).isTrue();
            cluster.announceTerm();
            assertThat(client.answer()).isEqualTo("C[INSERT 0 1] Z[I]");
        }

        @Test
        void loginAtTheNextLeaderOutlastsASlowPromotion() throws Exception {
            cluster.endTerm();
            var login = new FutureTask<>(() -> open(LEADER));
            Thread.startVirtualThread(login);

            assertThatThrownBy(() -> login.get(6, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);
            cluster.beginTerm();

            assertThat(login.get().value("SELECT 1")).isEqualTo("1");
        }

        @Test
        void loginAtAReadReplicaDoesNotWaitForAPromotion() {
            cluster.isReadReplica = true;
            cluster.endTerm();
            var login = new FutureTask<>(() -> open(LEADER));
            Thread.startVirtualThread(login);

            assertThatThrownBy(() -> login.get(15, TimeUnit.SECONDS)).hasMessageContaining("57P03");
        }

        @Test
        void withoutALeaderRequestsTimeOutButClientsCanLogInAndReadLocally() throws IOException {
            cluster.endTerm();
            WireClient client = open(FOLLOWER, "omnisql.timeout=200ms");

            assertThat(client.query("INSERT INTO t VALUES (1)"))
                    .startsWith("E[57P03")
                    .endsWith("Z[I]");
            assertThat(client.prepared("TABLE t")).startsWith("E[57P03").endsWith("Z[I]");
            client.run("SET omnisql.read_level = local");
            assertThat(client.value("SELECT count(*) FROM t")).isEqualTo("0");
        }

        @Test
        void requestThatWaitsForALeaderCanBeCancelled() throws IOException {
            WireClient client = open(FOLLOWER);
            cluster.endTerm();
            client.start("TABLE t");
            assertThat(client.isSilentFor(MOMENT)).isTrue();

            WireClient.cancel(cluster.port(FOLLOWER), client.key());

            assertThat(client.answer()).startsWith("E[57014");
        }
    }

    @Nested
    class Limits {
        @Test
        void clientsBeyondTheLimitAreRefused() throws IOException {
            for (int i = 0; i < ScriptedCluster.CLIENTS_MAX; i++) {
                open(FOLLOWER);
            }

            assertThatThrownBy(() -> open(FOLLOWER)).hasMessageStartingWith("53300");
        }

        @Test
        void silentConnectionsDisplaceEachOtherAndNotClients() throws IOException {
            WireClient client = open(LEADER);
            for (int i = 0; i < 8; i++) {
                clients.add(new WireClient(cluster.port(LEADER)));
            }

            assertThat(clients.get(1).answer()).startsWith("E[53300");
            assertThat(client.value("SELECT 1")).isEqualTo("1");
            assertThat(open(LEADER).value("SELECT 1")).isEqualTo("1");
        }

        @Test
        void drainEndsSessionsAfterTheirTransactionButNotThoseOfOtherNodes() throws IOException {
            WireClient idle = open(LEADER);
            WireClient inBlock = open(LEADER);
            WireClient relayed = open(FOLLOWER);
            inBlock.run("BEGIN");

            cluster.server(LEADER).drain(true);

            try {
                assertThat(idle.answer()).startsWith("E[57P01").endsWith("closed");
                assertThatThrownBy(() -> open(LEADER)).hasMessageStartingWith("57P03");
                inBlock.run("INSERT INTO t VALUES (1)", "COMMIT");
                assertThat(inBlock.answer()).startsWith("E[57P01");
                assertThat(relayed.value("TABLE t")).isEqualTo("1");
            } finally {
                cluster.server(LEADER).drain(false);
            }
        }

        @Test
        void writeContinuesAndQueryEndsAfterADisconnect() throws Exception {
            WireClient writer = open(FOLLOWER);
            WireClient reader = open(FOLLOWER);
            startBlocked(writer, "INSERT INTO t TABLE slow");
            TestCluster.execute(direct, "BEGIN", "LOCK gated");
            reader.start("TABLE gated");
            String waiting = "SELECT count(*) FROM pg_locks WHERE NOT granted";
            await().atMost(TestCluster.TIMEOUT).until(() -> direct(waiting).equals("2"));

            writer.close();
            reader.close();

            await().atMost(TestCluster.TIMEOUT).until(() -> direct(waiting).equals("1"));
            TestCluster.execute(direct, "ROLLBACK", "SELECT pg_advisory_unlock_all()");
            await().atMost(TestCluster.TIMEOUT).until(() -> direct("TABLE t").equals("1"));
        }
    }
}
