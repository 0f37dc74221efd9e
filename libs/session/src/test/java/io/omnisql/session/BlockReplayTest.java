package io.omnisql.session;

import static io.omnisql.session.WireClient.EXECUTE;
import static io.omnisql.session.WireClient.SYNC;
import static io.omnisql.session.WireClient.bind;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.postgres.login.RouterSecret;
import io.omnisql.session.ClientMessage.Close;
import io.omnisql.session.ClientMessage.CopyData;
import io.omnisql.session.ClientMessage.CopyDone;
import io.omnisql.session.ClientMessage.Execute;
import io.omnisql.session.ClientMessage.Flush;
import io.omnisql.session.ClientMessage.Parse;
import io.omnisql.session.ClientMessage.Target;
import io.omnisql.testkit.PlainPostgres;
import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An open transaction block continues on the next primary if, and only if, its client cannot tell. */
@Timeout(60)
class BlockReplayTest {
    private static final int LEADER = 1;
    private static final int FOLLOWER = 2;
    private static final String DEBIT = "UPDATE account SET balance = balance - 1";
    private static final String COMMITTED = "C[COMMIT] Z[I]";

    @AutoClose
    static PlainPostgres postgres;

    @AutoClose
    static ScriptedCluster cluster;

    @AutoClose
    static Connection superuser;

    private WireClient client;

    @BeforeAll
    static void start() throws IOException, SQLException {
        postgres = ScriptedCluster.startPostgres();
        cluster = new ScriptedCluster(postgres, null);
        superuser = postgres.connectAsSuperuser(TestCluster.DATABASE);
        direct(
                "CREATE EXTENSION postgres_fdw; GRANT USAGE ON FOREIGN DATA WRAPPER postgres_fdw TO app; ALTER ROLE app REPLICATION; GRANT pg_execute_server_program TO app");
        postgres.execute("""
                CREATE TABLE account (id int PRIMARY KEY, balance int);
                CREATE TABLE entry (id serial, n int);
                CREATE TABLE other AS SELECT 1 AS n;
                CREATE FUNCTION tell() RETURNS void LANGUAGE plpgsql AS $$BEGIN RAISE NOTICE '%%', (TABLE other); END$$;
                CREATE FUNCTION exclude() RETURNS void LANGUAGE plpgsql AS 'BEGIN LOCK other IN SHARE MODE; END';
                CREATE FUNCTION take_turn() RETURNS void LANGUAGE sql AS 'SELECT pg_advisory_xact_lock(7)';
                CREATE FUNCTION dynamic() RETURNS void LANGUAGE plpgsql AS $$BEGIN EXECUTE 'SELECT 1'; END$$;
                CREATE FUNCTION enter() RETURNS text LANGUAGE sql AS $$SELECT set_config('app.tenant', 'b', false)$$;
                CREATE FUNCTION book() RETURNS void LANGUAGE sql AS 'INSERT INTO entry (n) VALUES (1)';
                CREATE FUNCTION rewind() RETURNS bigint LANGUAGE sql AS $$SELECT setval('entry_id_seq', 1000)$$;
                CREATE FUNCTION guard() RETURNS void LANGUAGE plpgsql AS 'BEGIN SET LOCAL omnisql.replay = off; END';
                CREATE FUNCTION evict() RETURNS void LANGUAGE plpgsql AS 'BEGIN PERFORM pg_terminate_backend(1) WHERE false; END';
                CREATE VIEW consuming AS SELECT FROM pg_logical_slot_get_changes('feed', NULL, NULL) WHERE false;
                CREATE SERVER far FOREIGN DATA WRAPPER postgres_fdw OPTIONS (host '127.0.0.1', port '%d', dbname 'omnisql');
                CREATE USER MAPPING FOR app SERVER far OPTIONS (user 'app', password '%s');
                CREATE FOREIGN TABLE remote (n int) SERVER far OPTIONS (table_name 'other')""".formatted(postgres.port(), TestCluster.PASSWORD));
    }

    @BeforeEach
    void reset() throws IOException, SQLException {
        cluster.beginTerm();
        direct("""
                ROLLBACK; DELETE FROM account; DELETE FROM entry; DELETE FROM other;
                INSERT INTO account VALUES (1, 100); INSERT INTO other VALUES (1)""");
        client = cluster.open(FOLLOWER);
        client.run("TABLE other"); // The node reads the stored code of this term.
    }

    @AfterEach
    void disconnect() throws IOException {
        client.close();
    }

    private static void direct(String sql) throws SQLException {
        TestCluster.execute(superuser, sql);
    }

    private static String value(String sql) throws SQLException {
        return TestCluster.query(superuser, sql).getFirst();
    }

    private static void awaitBlocked(int count) {
        await().atMost(TestCluster.TIMEOUT)
                .pollInterval(Duration.ofMillis(5))
                .until(() ->
                        value("SELECT count(*) FROM pg_locks WHERE NOT granted").equals(Integer.toString(count)));
    }

    /** The next primary has what this statement does before any block is replayed. */
    private static void failOverAfter(String sql) throws SQLException {
        cluster.endTerm();
        direct(sql);
        cluster.beginTerm();
    }

    private void assertRolledBack() throws SQLException {
        assertThat(client.query("COMMIT")).startsWith("E[40001").endsWith("Z[I]");
        assertThat(client.value("SELECT balance FROM account")).isEqualTo("100");
        assertThat(value("SELECT count(*) FROM entry")).isEqualTo("0");
    }

    @ParameterizedTest
    @ValueSource(ints = {LEADER, FOLLOWER})
    void blockContinuesThroughSeveralFailoversAndWritesOnce(int node) throws IOException, SQLException {
        try (WireClient writer = cluster.open(node)) {
            writer.run("BEGIN", "SELECT balance FROM account FOR UPDATE", DEBIT);
            cluster.beginTerm();
            assertThat(writer.value("SELECT balance FROM account")).isEqualTo("99");
            writer.run("INSERT INTO entry (n) VALUES (1)", "SELECT tell()");
            cluster.beginTerm();

            assertThat(writer.query("COMMIT")).isEqualTo(COMMITTED);
        }
        assertThat(value("SELECT balance || ' ' || (SELECT count(*) FROM entry) FROM account"))
                .isEqualTo("99 1");
    }

    @Test
    void writesThatTheClientHasNotSeenApplyToTheNewData() throws SQLException {
        client.run("BEGIN", DEBIT);
        failOverAfter("UPDATE account SET balance = 50");

        assertThat(client.query("COMMIT")).isEqualTo(COMMITTED);
        assertThat(value("SELECT balance FROM account")).isEqualTo("49");
    }

    @Test
    void runningStatementIsRepeatedAfterTheEarlierOnes() throws SQLException {
        client.run("BEGIN", DEBIT);
        direct("BEGIN; LOCK other");
        client.start("INSERT INTO entry (n) TABLE other");
        awaitBlocked(1);

        cluster.beginTerm();
        direct("COMMIT");

        assertThat(client.answer()).isEqualTo("C[INSERT 0 1] Z[T]");
        client.run("COMMIT");
        assertThat(value("SELECT balance || ' ' || (SELECT count(*) FROM entry) FROM account"))
                .isEqualTo("99 1");
    }

    @Test
    void errorsAndSavepointsRecur() throws SQLException {
        client.run("BEGIN", DEBIT, "SAVEPOINT first", DEBIT);
        assertThat(client.query("INSERT INTO account VALUES (1, 0)")).startsWith("E[23505");
        client.run("ROLLBACK TO first", "SAVEPOINT second", DEBIT);
        cluster.beginTerm();

        client.run("ROLLBACK TO second", "COMMIT");

        assertThat(value("SELECT balance FROM account")).isEqualTo("99");
    }

    @Test
    void preparedStatementsAreThoseOfEachStep() throws SQLException {
        String insert = "INSERT INTO entry (n) VALUES (%d)";
        client.exchange(
                new Parse("s", insert.formatted(1), List.of()), new Parse("", insert.formatted(2), List.of()), SYNC);
        client.exchange(new Parse("begin", "BEGIN", List.of()), bind("begin"), EXECUTE, SYNC);
        client.exchange(bind("s"), EXECUTE, SYNC); // On the thin path.
        client.exchange(bind(""), EXECUTE, SYNC);
        client.send(new Close(Target.STATEMENT, "s"), new Parse("s", insert.formatted(3), List.of()), new Flush());
        assertThat(client.answerUpTo("1")).isEqualTo("3 1");
        client.exchange(bind("s"), EXECUTE, new Parse("", insert.formatted(4), List.of()), SYNC);

        cluster.beginTerm();
        assertThat(client.exchange(bind(""), EXECUTE, SYNC)).isEqualTo("2 C[INSERT 0 1] Z[T]");
        client.run("COMMIT");
        cluster.beginTerm();
        client.exchange(bind("s"), EXECUTE, SYNC);

        assertThat(value("SELECT string_agg(n::text, ' ' ORDER BY id) FROM entry"))
                .isEqualTo("1 2 3 4 3");
    }

    @Test
    void settingsOfTheBlockLastAsUsual() {
        client.run(
                "SET work_mem = '7MB'",
                "BEGIN",
                "SET LOCAL TIME ZONE 'Asia/Tokyo'",
                "SET lock_timeout = 900",
                "SELECT enter()");
        cluster.beginTerm();

        assertThat(client.value("SHOW TimeZone")).isEqualTo("Asia/Tokyo");
        assertThat(client.query("COMMIT")).isEqualTo("C[COMMIT] S[TimeZone UTC] Z[I]");
        cluster.beginTerm();

        assertThat(
                        client.value(
                                "SELECT current_setting('work_mem'), current_setting('lock_timeout'), current_setting('app.tenant')"))
                .isEqualTo("7MB|900ms|b");
    }

    @Test
    void blockWithoutASnapshotCanStillChooseItsIsolationLevel() {
        client.run("BEGIN", "SET LOCAL work_mem = '7MB'");
        cluster.beginTerm();

        client.run("SET TRANSACTION ISOLATION LEVEL SERIALIZABLE", DEBIT, "COMMIT");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "TABLE other",
                "DELETE FROM other WHERE n = 1",
                "SELECT tell()",
                "SELECT now()",
                "INSERT INTO entry DEFAULT VALUES RETURNING id",
                "SAVEPOINT s; SELECT 1 / (n - 1) FROM other -> ROLLBACK TO s"
            })
    void blockWithAnotherAnswerIsRolledBack(String steps) throws SQLException {
        client.run("BEGIN", DEBIT);
        for (String sql : steps.split(" -> ", 0)) {
            String _ = client.query(sql);
        }
        failOverAfter("UPDATE other SET n = 2");

        assertRolledBack();
    }

    @Test
    void anotherAnswerOnTheThinPathCountsToo() throws SQLException {
        client.exchange(new Parse("read", "TABLE other", List.of()), SYNC);
        client.run("BEGIN", DEBIT);
        client.exchange(bind("read"), EXECUTE, SYNC);
        failOverAfter("UPDATE other SET n = 2");

        assertRolledBack();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ",
                "SET TRANSACTION ISOLATION LEVEL SERIALIZABLE",
                "DECLARE c CURSOR FOR TABLE other",
                "SELECT exclude()",
                "LOCK other IN ACCESS SHARE MODE",
                "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE false",
                "SELECT evict()",
                "SELECT setval('entry_id_seq', 1000)",
                "SELECT rewind()",
                "COPY other TO PROGRAM 'cat >/dev/null'",
                "SELECT set_config('omnisql.replay', 'off', true)",
                "SELECT guard()",
                "TABLE consuming",
                "INSERT INTO remote VALUES (5)",
                "/* omnisql: replay=off */ SELECT 1",
                "SELECT 1; SET LOCAL omnisql.replay = off",
                "SELECT repeat('x', 1100000)",
                "INSERT INTO other VALUES (5); COMMIT; BEGIN",
                "DO 'BEGIN END'"
            })
    void blockWhoseMeaningGoesBeyondItsAnswersIsRolledBack(String sql) throws SQLException {
        client.run("BEGIN", sql, DEBIT);

        cluster.beginTerm();

        assertRolledBack();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT pg_advisory_xact_lock(7)",
                "SELECT take_turn()",
                "PREPARE p AS SELECT 1; EXECUTE p; DEALLOCATE p",
                "EXECUTE kept; DEALLOCATE kept; PREPARE kept AS SELECT 2",
                "EXECUTE kept; DEALLOCATE ALL",
                "SELECT gen_random_uuid() IS NULL, timeofday() IS NULL, random_normal() IS NULL, pg_sleep_for('1 ms')",
                "SELECT nextval('entry_id_seq') > 0, pg_notify('news', '')",
                "COPY account TO STDOUT"
            })
    void blockWithHarmlessStatementsContinues(String sql) {
        client.run("PREPARE kept AS SELECT 1", "BEGIN", sql, DEBIT);

        cluster.beginTerm();

        assertThat(client.query("COMMIT")).isEqualTo(COMMITTED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void unnamedPortalThatHasMoreToRunIsNotReplayedUnlessTheClientIsDoneWithIt(boolean isSuspended) {
        Runnable leavePortal = () -> {
            client.run("BEGIN");
            client.exchange(
                    new Parse("", isSuspended ? "SELECT generate_series(1, 2)" : DEBIT, List.of()), bind(""), SYNC);
            if (isSuspended) {
                client.exchange(new Execute("", 1), SYNC);
            }
            cluster.beginTerm();
        };

        leavePortal.run();
        assertThat(client.exchange(EXECUTE, SYNC)).startsWith("E[40001");

        client.run("ROLLBACK");
        leavePortal.run();
        assertThat(client.prepared("COMMIT")).endsWith(COMMITTED);
    }

    @Test
    void hintOfTheRequestThatMeetsTheFailoverCounts() {
        client.run("BEGIN", "TABLE other");
        cluster.beginTerm();
        assertThat(client.query("/* omnisql: replay=off */ COMMIT")).startsWith("E[40001");

        client.run("SET omnisql.timeout = '1h'", "BEGIN", DEBIT);
        cluster.endTerm();
        assertThat(client.query("/* omnisql: timeout=100ms */ COMMIT")).startsWith("E[40001");
    }

    @Test
    void queryAfterTheEndOfTheBlockInTheSameRequestDoesNotRunAgain() throws SQLException {
        client.run("BEGIN", DEBIT);
        direct("BEGIN; LOCK entry");
        client.start("SELECT 1; ROLLBACK; SELECT book()");
        awaitBlocked(1);

        cluster.beginTerm();
        direct("COMMIT");

        assertThat(client.answer()).contains("E[40003");
        await().atMost(TestCluster.TIMEOUT)
                .until(() -> value("SELECT count(*) FROM entry").equals("1"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"autosave=never", "autosave=always&cleanupSavepoints=true", "preferQueryMode=simple"})
    void jdbcContinuesAtEachStep(String option) throws SQLException {
        try (Connection jdbc = cluster.jdbc(option, "prepareThreshold=2");
                var debit = jdbc.prepareStatement("UPDATE account SET balance = balance - ?")) {
            jdbc.setAutoCommit(false);
            debit.setInt(1, 1);
            for (int step = 0; step < 4; step++) {
                debit.executeUpdate();
                cluster.beginTerm();
            }
            jdbc.commit();
        }
        assertThat(value("SELECT balance FROM account")).isEqualTo("96");
    }

    @Test
    void codeWithUnknownEffectsDoesNotRunAgainEvenWithoutPinning() throws SQLException {
        client.run("SET omnisql.pinning = off", "BEGIN", DEBIT, "SELECT dynamic()");

        cluster.beginTerm();

        assertRolledBack();
    }

    @Test
    void interruptedStatementWithAnEffectOutsideTheBlockDoesNotRunAgain() throws SQLException {
        client.run("BEGIN", DEBIT);
        direct("BEGIN; LOCK other");
        client.start("SELECT pg_cancel_backend(n) FROM other WHERE false");
        awaitBlocked(1);

        cluster.beginTerm();
        direct("COMMIT");

        assertThat(client.answer()).startsWith("E[40001").endsWith("Z[E]");
    }

    @Test
    void copyAndLargeRequestsAreNotReplayed() throws SQLException {
        List<Runnable> steps = List.of(
                () -> {
                    client.start("COPY entry (n) FROM STDIN");
                    client.exchange(new CopyData(new byte[] {'1', '\n'}), new CopyDone());
                },
                () -> client.run("SELECT length('" + "x".repeat(600_000) + "')"));
        for (Runnable step : steps) {
            client.run("BEGIN", DEBIT);
            step.run();

            cluster.beginTerm();

            assertRolledBack();
        }
    }

    @Test
    void cancelledStatementDoesNotRunAgain() throws SQLException {
        client.run("BEGIN", DEBIT, "SAVEPOINT s", "SET LOCAL statement_timeout = 200");
        assertThat(client.query("SELECT pg_sleep(50)")).contains("E[57014");
        client.run("ROLLBACK TO s");

        cluster.beginTerm();

        assertRolledBack();
    }

    @Test
    void failedBlockStaysFailed() throws SQLException {
        client.run("BEGIN", DEBIT);
        assertThat(client.query("SET omnisql.timeout = 'never'")).endsWith("Z[E]");

        cluster.beginTerm();

        assertRolledBack();
    }

    @ParameterizedTest
    @CsvSource({"TABLE other, Z[E]", "COMMIT, Z[I]"})
    void replayThatWaitsForALockCanBeCancelled(String sql, String status) throws IOException, SQLException {
        client.run("BEGIN", "TABLE account");
        failOverAfter("BEGIN; LOCK account");
        client.start(sql);
        awaitBlocked(1);

        WireClient.cancel(cluster.port(FOLLOWER), client.key());

        assertThat(client.answer()).startsWith("E[57014").endsWith(status);
        awaitBlocked(0);
    }

    @ParameterizedTest
    @CsvSource({"1, C[COMMIT]", "2, E[40001"})
    void replayWithoutLocksOutlastsOneMoreFailover(int failovers, String answer) throws SQLException {
        client.run("BEGIN", "TABLE account");
        cluster.beginTerm();
        direct("BEGIN; LOCK account");
        client.start("COMMIT");

        for (int lost = 1; lost <= failovers; lost++) {
            awaitBlocked(lost);
            cluster.beginTerm();
        }
        direct("COMMIT");

        assertThat(client.answer()).startsWith(answer);
    }

    @Test
    void replayThatWaitsForALockEndsAfterTheTimeout() throws SQLException {
        client.run("SET omnisql.timeout = '1s'", "BEGIN", DEBIT);
        failOverAfter("BEGIN; " + DEBIT);

        assertRolledBack();
        awaitBlocked(0);
    }

    @Test
    void groupOfAShardedDatabaseReplaysNothing(@TempDir Path folder) throws IOException, SQLException {
        Path file = Files.writeString(folder.resolve("secret"), "0123456789abcdef".repeat(4));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        try (var group = new ScriptedCluster(postgres, null, RouterSecret.read(file, "secret"));
                WireClient router = group.open(FOLLOWER, "omnisql.replay=on")) {
            router.run("BEGIN", DEBIT);

            group.beginTerm();

            assertThat(router.query("COMMIT")).startsWith("E[40001");
        }
    }
}
