package io.omnisql.session;

import static io.omnisql.session.WireClient.EXECUTE;
import static io.omnisql.session.WireClient.SYNC;
import static io.omnisql.session.WireClient.bind;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.session.ClientMessage.Close;
import io.omnisql.session.ClientMessage.Describe;
import io.omnisql.session.ClientMessage.Parse;
import io.omnisql.session.ClientMessage.Target;
import io.omnisql.session.cluster.WatchedWrite.Outcome;
import io.omnisql.testkit.PlainPostgres;
import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** COMMIT and ROLLBACK around a failover. */
@Timeout(60)
class BlockEndTest {
    private static final int LEADER = 1;
    private static final int FOLLOWER = 2;
    private static final String ID = "LAST";
    private static final String EARLIER_ID = "EARLIER";
    private static final Outcome COMMITTED = new Outcome.Committed(ByteBuffer.allocate(0), 1);
    private static final String GATED = "INSERT INTO gated VALUES (1)";

    @AutoClose
    static PlainPostgres postgres;

    @AutoClose
    static ScriptedCluster cluster;

    @AutoClose
    static Connection superuser;

    @AutoClose
    WireClient client;

    @BeforeAll
    static void start() throws IOException, SQLException {
        postgres = ScriptedCluster.startPostgres();
        cluster = new ScriptedCluster(postgres, null);
        superuser = postgres.connectAsSuperuser(TestCluster.DATABASE);
        direct("CREATE EXTENSION postgres_fdw; GRANT USAGE ON FOREIGN DATA WRAPPER postgres_fdw TO app");
        postgres.execute("""
                CREATE TABLE t (id int UNIQUE DEFERRABLE INITIALLY DEFERRED);
                CREATE FUNCTION add() RETURNS void LANGUAGE sql AS 'INSERT INTO t VALUES (1)';
                CREATE FUNCTION announce() RETURNS void LANGUAGE plpgsql AS 'BEGIN NOTIFY news; END';
                CREATE TABLE gated (id int);
                CREATE FUNCTION gate() RETURNS trigger LANGUAGE plpgsql
                    AS $$BEGIN RAISE NOTICE 'waiting'; PERFORM pg_advisory_xact_lock_shared(1); RETURN NULL; END$$;
                CREATE CONSTRAINT TRIGGER at_commit AFTER INSERT ON gated INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION gate();
                CREATE TABLE entering (id int);
                CREATE FUNCTION enter() RETURNS trigger LANGUAGE plpgsql
                    AS $$BEGIN PERFORM set_config('app.tenant', 'b', false); INSERT INTO gated VALUES (1); RETURN NULL; END$$;
                CREATE TRIGGER enter AFTER INSERT ON entering EXECUTE FUNCTION enter();
                CREATE SERVER other FOREIGN DATA WRAPPER postgres_fdw OPTIONS (host '127.0.0.1', port '%d', dbname 'omnisql');
                CREATE USER MAPPING FOR app SERVER other OPTIONS (user 'app', password '%s');
                CREATE FOREIGN TABLE remote (id int) SERVER other OPTIONS (schema_name 'public', table_name 'gated');
                CREATE VIEW near AS TABLE remote""".formatted(postgres.port(), TestCluster.PASSWORD));
        direct("SELECT pg_create_logical_replication_slot('wal', 'test_decoding')");
    }

    @BeforeEach
    void reset() throws IOException, SQLException {
        cluster.outcome = completedFuture(new Outcome.RolledBack());
        cluster.beginTerm();
        direct("DELETE FROM t; SELECT pg_advisory_unlock_all()");
        List<String> _ = loggedMessages();
        client = cluster.open(FOLLOWER, "omnisql.replay=off");
        client.run("TABLE t"); // The node reads the stored code of this term.
    }

    private static void direct(String sql) throws SQLException {
        TestCluster.execute(superuser, sql);
    }

    /** The contents of the node's messages since the last call, with words for their ids and for their top-level transaction. */
    private static List<String> loggedMessages() throws SQLException {
        return TestCluster.query(superuser, """
                SELECT regexp_replace(replace(replace(split_part(data, 'content:', 2), '#' || top, '#TOP'), 'WATCH', 'LAST'),
                    '^[0-9]{32}', 'EARLIER') FROM (
                    SELECT data, max(xid::text::bigint) FILTER (WHERE data LIKE 'BEGIN%') OVER (ORDER BY n) AS top
                    FROM pg_logical_slot_get_changes('wal', NULL, NULL) WITH ORDINALITY AS change (lsn, xid, data, n)) AS changes
                WHERE data LIKE 'message:%prefix: omnisql%'""".replace("WATCH", "%032d".formatted(cluster.watches.get())));
    }

    /** Sends a request, and ends the term while it waits for the lock. */
    private static void failOverDuring(Runnable send) throws SQLException {
        direct("SELECT pg_advisory_lock(1)");
        send.run();
        await().atMost(TestCluster.TIMEOUT)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> !TestCluster.query(superuser, "SELECT FROM pg_locks WHERE NOT granted")
                        .isEmpty());
        cluster.endTerm();
        direct(
                "SELECT pg_terminate_backend(pid, 5000) FROM pg_locks WHERE NOT granted; SELECT pg_advisory_unlock_all()");
        cluster.beginTerm();
    }

    private String answerWithoutNotices() {
        return client.answer().replace("N[00000 waiting] ", "");
    }

    @ParameterizedTest
    @ValueSource(ints = {LEADER, FOLLOWER})
    void blockThatHasChangedARowLogsItsId(int node) throws IOException, SQLException {
        try (WireClient writer = cluster.open(node)) {
            writer.run("BEGIN", "INSERT INTO t VALUES (1)");
            assertThat(writer.query("COMMIT")).isEqualTo("C[COMMIT] Z[I]");
            writer.run("BEGIN", "DELETE FROM t");
            assertThat(writer.prepared("END")).isEqualTo("1 2 n C[COMMIT] Z[I]");
        }

        assertThat(loggedMessages()).containsExactly(EARLIER_ID, ID);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT add()",
                "CREATE TABLE made (); DROP TABLE made",
                "SAVEPOINT open; INSERT INTO t VALUES (1)",
                "INSERT INTO t VALUES (1); SAVEPOINT open; ROLLBACK TO open",
                "NOTIFY news",
                "SELECT pg_notify('news', '')",
                "SELECT announce()"
            })
    void otherBlockWithEffectsLogsItsTopLevelTransaction(String sql) throws SQLException {
        client.run("BEGIN", sql);

        assertThat(client.query("COMMIT")).isEqualTo("C[COMMIT] Z[I]");

        assertThat(loggedMessages()).containsExactly(ID + "#TOP");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "TABLE t", "SELECT FROM t FOR UPDATE", "UPDATE t SET id = 2", "INSERT INTO t TABLE t"})
    void blockWithoutEffectsLogsNothing(String sql) throws SQLException {
        client.run("BEGIN", "INSERT INTO t VALUES (1)", "ROLLBACK", "BEGIN", sql);

        assertThat(client.query("COMMIT")).isEqualTo("C[COMMIT] Z[I]");

        assertThat(loggedMessages()).isEmpty();
    }

    /** Runs the statements in the extended protocol, with names if they are to take the thin path. */
    private void runPrepared(boolean isThin, String statements) {
        for (String sql : statements.split("; ", -1)) {
            if (isThin) {
                client.exchange(new Close(Target.STATEMENT, "s"), new Parse("s", sql, List.of()), SYNC);
            }
            String answer = isThin ? client.exchange(bind("s"), EXECUTE, SYNC) : client.prepared(sql);
            assertThat(answer).as(sql).matches("(N\\[.*] )?(1 )?2 (n )?C\\[[A-Z0-9 ]+] Z\\[[IT]]");
        }
    }

    /** A COMMIT AND CHAIN is not watched, so it shows what the writes before it have logged. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            INSERT INTO t VALUES (1); INSERT INTO t VALUES (2)                | COMMIT AND CHAIN | LAST
            INSERT INTO t SELECT 1; UPDATE t SET id = 2; DELETE FROM t        | COMMIT AND CHAIN | LAST
            INSERT INTO t SELECT 1                                            | COMMIT AND CHAIN |
            SAVEPOINT open; INSERT INTO t VALUES (1)                          | COMMIT AND CHAIN |
            INSERT INTO t SELECT 1                                            | COMMIT           | LAST
            SAVEPOINT open; INSERT INTO t VALUES (1)                          | COMMIT           | LAST#TOP
            UPDATE t SET id = 2; DELETE FROM t; INSERT INTO t TABLE t         | COMMIT           |
            INSERT INTO t VALUES (1) LIMIT 0                                  | COMMIT           |
            """)
    void writeInTheExtendedProtocolLogsTheIdOnceIfARowChanges(String writes, String end, String logged) {
        for (boolean isThin : new boolean[] {false, true}) {
            whileTheBlockIsYoung(() -> {
                direct("DELETE FROM t");
                runPrepared(isThin, "BEGIN; " + writes + "; " + end + "; ROLLBACK");

                assertThat(String.join(" ", loggedMessages())).isEqualTo(logged == null ? "" : logged);
            });
            assertThat(cluster.openWatches).isEmpty();
        }
    }

    /** An old block needs a new id, so a slow machine may need several attempts. */
    private static void whileTheBlockIsYoung(ThrowingRunnable check) {
        await().atMost(Duration.ofSeconds(20))
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .untilAsserted(check);
    }

    @ParameterizedTest
    @ValueSource(strings = {"COMMIT AND CHAIN", "ROLLBACK AND CHAIN", "COMMIT; BEGIN", "ROLLBACK; BEGIN"})
    void idOfAWriteDoesNotServeTheNextTransaction(String end) throws SQLException {
        runPrepared(false, "BEGIN; INSERT INTO t VALUES (1)");
        long first = cluster.watches.get();

        client.run(end, "INSERT INTO t VALUES (2)", "COMMIT");

        assertThat(cluster.watches.get()).isGreaterThan(first);
        assertThat(loggedMessages()).endsWith(ID);
    }

    @Test
    void commitOfAnOldBlockLogsANewId() throws SQLException {
        runPrepared(false, "BEGIN; INSERT INTO t VALUES (1)");

        client.run("SELECT pg_sleep(0.5)", "COMMIT");

        assertThat(loggedMessages()).containsExactly(EARLIER_ID, ID);
        assertThat(cluster.openWatches).isEmpty();
    }

    @Test
    void commitUsesTheIdThatAWriteHasLogged() {
        whileTheBlockIsYoung(() -> {
            runPrepared(true, "BEGIN; INSERT INTO gated VALUES (1); SAVEPOINT later; COMMIT");

            assertThat(loggedMessages()).containsExactly(ID);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void replaySendsNoId(boolean isThin) throws SQLException {
        client.run("SET omnisql.replay = on");
        runPrepared(isThin, "BEGIN; INSERT INTO t VALUES (1)");

        cluster.beginTerm();

        assertThat(client.query("COMMIT")).isEqualTo("C[COMMIT] Z[I]");
        assertThat(loggedMessages()).containsExactly(ID);
    }

    @Test
    void chainedBlockCanChooseItsIsolationLevelAfterANotification() {
        runPrepared(false, "BEGIN; INSERT INTO t VALUES (1); ROLLBACK AND CHAIN; NOTIFY news");

        assertThat(client.query("SET TRANSACTION ISOLATION LEVEL SERIALIZABLE")).isEqualTo("C[SET] Z[T]");
    }

    @Test
    void writeThatLogsTheIdHasPostgresAnswers() {
        var insert = new Parse("", "INSERT INTO t VALUES (1 / $1) RETURNING id", List.of());
        var close = new Close(Target.STATEMENT, "none");
        var begin = new Parse("", "BEGIN", List.of());

        assertThat(client.exchange(begin, bind(""), EXECUTE, close, insert, bind("", "1"), EXECUTE, close, SYNC))
                .isEqualTo("1 2 C[BEGIN] 3 1 2 D[1] C[INSERT 0 1] 3 Z[T]");
        client.run("ROLLBACK", "BEGIN");
        assertThat(client.exchange(close, insert, bind("", "0"), EXECUTE, close, SYNC))
                .isEqualTo("3 1 E[22012 division by zero] Z[E]");
        client.run("ROLLBACK", "BEGIN");
        assertThat(client.exchange(insert, bind("", "1"), EXECUTE, new Describe(Target.PORTAL, "none"), SYNC))
                .matches("1 2 D\\[1] C\\[INSERT 0 1] E\\[34000 .*] Z\\[E]");
        assertThat(client.query("ROLLBACK")).isEqualTo("C[ROLLBACK] Z[I]");
    }

    @Test
    void writeThatCannotLogTheIdFails() throws SQLException {
        String privilege = "EXECUTE ON FUNCTION pg_logical_emit_message(boolean, text, bytea, boolean)";
        direct("REVOKE " + privilege + " FROM PUBLIC");
        try {
            client.run("BEGIN");

            assertThat(client.prepared("INSERT INTO t VALUES (1)"))
                    .contains("E[42501")
                    .endsWith("] Z[E]");
            assertThat(client.query("COMMIT")).isEqualTo("C[ROLLBACK] Z[I]");
        } finally {
            direct("GRANT " + privilege + " TO PUBLIC");
        }
    }

    @Test
    void commitThatFailsHasPostgresAnswer() throws SQLException {
        client.run("BEGIN", "INSERT INTO t VALUES (1), (1)");
        assertThat(client.query("COMMIT")).startsWith("E[23505").endsWith("Z[I]");

        assertThat(client.query("BEGIN; SELECT 1 / 0")).endsWith("Z[E]");
        assertThat(client.query("COMMIT")).isEqualTo("C[ROLLBACK] Z[I]");
        assertThat(loggedMessages()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"INSERT INTO t VALUES (1)", "SELECT add()"})
    void blockThatCannotLogItsIdIsNotReportedAsCommitted(String sql) throws SQLException {
        String privilege = "EXECUTE ON FUNCTION pg_logical_emit_message(boolean, text, bytea, boolean)";
        client.run("BEGIN", sql);
        direct("REVOKE " + privilege + " FROM PUBLIC");
        try {
            client.run("TABLE gated"); // Its lock makes the session notice.

            assertThat(client.query("COMMIT")).startsWith("E[40001").endsWith("Z[I]");
        } finally {
            direct("GRANT " + privilege + " TO PUBLIC");
        }
        assertThat(client.value("SELECT count(*) FROM t")).isEqualTo("0");
    }

    @Test
    void decidedCommitSucceedsAndKeepsItsPreparedStatement() throws SQLException {
        cluster.outcome = completedFuture(COMMITTED);
        client.run("BEGIN", "SET LOCAL work_mem = '9MB'", GATED);

        failOverDuring(() -> client.send(
                new Parse("end", "COMMIT", List.of()), bind("end"), new Describe(Target.PORTAL, ""), EXECUTE, SYNC));

        assertThat(answerWithoutNotices()).isEqualTo("1 2 n C[COMMIT] Z[I]");
        client.run("BEGIN");
        assertThat(client.exchange(bind("end"), EXECUTE, SYNC)).isEqualTo("2 C[COMMIT] Z[I]");
    }

    @Test
    void sessionSurvivesADecidedCommitWithLocalSettingsThatPostgresReports() throws SQLException {
        cluster.outcome = completedFuture(COMMITTED);
        client.run("BEGIN", "SET LOCAL TIME ZONE 'Asia/Tokyo'", GATED);

        failOverDuring(() -> client.start("COMMIT"));

        assertThat(answerWithoutNotices()).isEqualTo("S[TimeZone UTC] C[COMMIT] Z[I]");
        assertThat(client.value("SHOW TimeZone")).isEqualTo("UTC");
    }

    @Test
    void commitOfADeferrableBlockWithoutAQueryDoesNotWaitForASnapshot() throws IOException {
        try (WireClient writer = cluster.open(LEADER)) {
            writer.run("BEGIN ISOLATION LEVEL SERIALIZABLE", "INSERT INTO t VALUES (1)");

            client.run("BEGIN ISOLATION LEVEL SERIALIZABLE READ ONLY DEFERRABLE", "COMMIT");
        }
    }

    @ParameterizedTest
    @CsvSource({"on, foreign, E[40003", "off, foreign, E[40003", "on, local, C[COMMIT]"})
    void codeThatIsNewToTheNodeIsCheckedForForeignWrites(String replay, String kind, String answer)
            throws SQLException {
        String table = "newer" + cluster.catalogVersion.get();
        client.run("SET omnisql.replay = " + replay, "BEGIN");
        postgres.execute("CREATE VIEW " + table + " AS TABLE " + (kind.equals("foreign") ? "remote" : "gated"));
        cluster.catalogVersion.incrementAndGet();
        client.run("INSERT INTO " + table + " VALUES (1)");

        failOverDuring(() -> client.start("COMMIT"));

        assertThat(answerWithoutNotices()).startsWith(answer);
    }

    @Test
    void preparingARollbackDoesNotHideTheLossOfTheBlock() {
        client.run("BEGIN", "INSERT INTO t VALUES (1)");
        cluster.beginTerm();

        assertThat(client.exchange(new Parse("undo", "ROLLBACK", List.of()), SYNC))
                .isEqualTo("1 Z[T]");
        assertThat(client.query("COMMIT")).startsWith("E[40001").endsWith("Z[I]");
    }

    @Test
    void undecidedCommitIsRolledBack() throws SQLException {
        client.run("BEGIN", "SET TIME ZONE 'Asia/Tokyo'", GATED);

        failOverDuring(() -> client.start("COMMIT"));

        assertThat(answerWithoutNotices()).startsWith("E[40001").endsWith("S[TimeZone UTC] Z[I]");
        assertThat(client.value("SHOW TimeZone")).isEqualTo("UTC");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "BEGIN; SET work_mem = '9MB'; INSERT INTO gated VALUES (1) -> COMMIT",
                "BEGIN; INSERT INTO entering VALUES (1) -> COMMIT",
                "SELECT 1 -> INSERT INTO entering VALUES (1)"
            })
    void sessionEndsAfterTheResultIfItsCommittedSettingsAreLost(String steps) throws SQLException {
        String[] sql = steps.split(" -> ", 2);
        cluster.outcome = completedFuture(
                sql[1].equals("COMMIT")
                        ? COMMITTED
                        : new Outcome.Committed(ByteBuffer.wrap(new byte[] {'C', 0, 0, 0, 6, 'I', 0}), 1));
        client.run(sql[0]);

        failOverDuring(() -> client.start(sql[1]));

        assertThat(answerWithoutNotices()).startsWith("C[").endsWith("Z[I]");
        assertThat(client.query("SELECT 1")).doesNotContain("D[").endsWith("closed");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "BEGIN; INSERT INTO gated VALUES (1) -> PREPARE TRANSACTION 'later'",
                "BEGIN; INSERT INTO gated VALUES (1) -> COMMIT AND CHAIN",
                "BEGIN; INSERT INTO gated VALUES (1) -> DELETE FROM t; COMMIT",
                "BEGIN; DECLARE c CURSOR WITH HOLD FOR SELECT add(), pg_advisory_xact_lock_shared(1) -> COMMIT",
                "BEGIN; INSERT INTO near VALUES (1) -> COMMIT",
                "SELECT 1 -> INSERT INTO remote VALUES (1)"
            })
    void outcomeIsUnknownIfTheLogCannotShowAllEffects(String steps) throws SQLException {
        String[] sql = steps.split(" -> ", 2);
        client.run(sql[0]);

        failOverDuring(() -> client.start(sql[1]));

        assertThat(answerWithoutNotices()).contains("E[40003");
    }

    @Test
    void lostBlockEndsWithoutAServer() throws IOException {
        try (WireClient own = cluster.open(LEADER, "omnisql.replay=off")) {
            own.run("BEGIN", "SET TIME ZONE 'Asia/Tokyo'", "INSERT INTO t VALUES (1)");

            cluster.endTerm();

            assertThat(own.query("TABLE t")).startsWith("E[40001").endsWith("Z[E]");
            assertThat(own.exchange(new Parse("undo", "ROLLBACK", List.of()), bind("undo"), EXECUTE, SYNC))
                    .isEqualTo("1 2 C[ROLLBACK] Z[I]");
            cluster.beginTerm();
            own.run("BEGIN");
            assertThat(own.exchange(bind("undo"), EXECUTE, SYNC)).isEqualTo("2 C[ROLLBACK] Z[I]");
        }
    }
}
