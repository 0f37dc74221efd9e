package io.omnisql.node.capture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.node.apply.DatabaseBootstrap;
import io.omnisql.node.pgclient.PostgresError;
import io.omnisql.node.pgclient.PostgresSession;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The function that the node calls in a client's session before COMMIT. */
class PrepareCommitTest {
    private static CapturedDatabase database;
    private PostgresSession session;

    @BeforeAll
    static void start() throws IOException {
        database = new CapturedDatabase(CapturedDatabase.LIMITS);
        database.execute("CREATE TABLE t (id serial PRIMARY KEY, v int);"
                + " CREATE FUNCTION write() RETURNS int LANGUAGE sql AS 'INSERT INTO t (v) VALUES (99) RETURNING v'");
    }

    @AfterAll
    static void stop() {
        database.close();
    }

    @BeforeEach
    void open() throws IOException {
        session = database.client();
    }

    @AfterEach
    void close() {
        session.close();
    }

    private List<@Nullable String[]> prepare() throws IOException {
        return database.prepare(session, database.nextFence());
    }

    @Test
    void readOnlyTransactionHasNoFence() throws IOException {
        session.execute("BEGIN; SELECT * FROM t");
        assertThat(prepare()).isEmpty();
        session.execute("COMMIT");
    }

    /** Autovacuum locks a table for a moment to shorten it. */
    @Test
    void lockOfTheNodesTableOnlyDelaysTheCommit() throws Exception {
        session.execute("BEGIN; INSERT INTO t (v) VALUES (1)");
        try (PostgresSession vacuum = database.postgres.session(DatabaseBootstrap.DATABASE)) {
            vacuum.execute("BEGIN; LOCK TABLE omnisql.sequences");
            var prepared = new FutureTask<>(this::prepare);
            Thread.startVirtualThread(prepared);
            String waits = "SELECT count(*) FROM pg_locks WHERE clock_timestamp() - waitstart > '100 ms'";
            Awaitility.await()
                    .until(() -> prepared.isDone() || !vacuum.single(waits).equals("0"));
            vacuum.execute("COMMIT");

            assertThat(prepared.get(1, TimeUnit.MINUTES)).isNotEmpty();
        }
        session.execute("COMMIT");
    }

    @Test
    void writingTransactionReturnsItsIdAndSequences() throws IOException {
        session.execute("BEGIN; INSERT INTO t (v) VALUES (1), (2)");
        String xid = session.single("SELECT pg_current_xact_id()");
        String last = session.single("SELECT last_value FROM t_id_seq");
        assertThat(prepare()).singleElement().satisfies(row -> {
            assertThat(row[0]).isEqualTo(xid);
            assertThat(row).endsWith("public", "t_id_seq", last, "t", "f");
        });
        session.execute("COMMIT");
    }

    /** Rule R19. */
    @Test
    void transactionThatOnlyUsedASequenceHasAFence() throws IOException {
        session.execute(
                "CREATE SEQUENCE s; SELECT nextval('s')"); // PostgreSQL logs 32 values in advance, so that the next
        // ones need no transaction id.
        session.execute("BEGIN; SELECT nextval('s')");
        assertThat(session.single("SELECT pg_current_xact_id_if_assigned() IS NULL"))
                .isEqualTo("t");
        assertThat(prepare()).anySatisfy(row -> assertThat(row).endsWith("public", "s", "2", "t", "f"));
        session.execute("COMMIT; BEGIN; SELECT setval('s', 7, false)");
        assertThat(prepare()).anySatisfy(row -> assertThat(row).endsWith("public", "s", "7", "f", "f"));
        session.execute("COMMIT; BEGIN; SELECT 1");
        assertThat(prepare()).as("the next transaction did not use it").isEmpty();
        session.execute("COMMIT");
    }

    /** PostgreSQL's counters still include the use by an earlier transaction. */
    @Test
    void sequenceOfAnEarlierTransactionMayBeDropped() throws IOException {
        session.execute("CREATE SEQUENCE dropped; CREATE SEQUENCE locked");
        session.execute("SELECT nextval('dropped'), nextval('locked')");
        session.execute("BEGIN ISOLATION LEVEL REPEATABLE READ; INSERT INTO t (v) VALUES (1)");
        try (PostgresSession other = database.client()) {
            other.execute("DROP SEQUENCE dropped");
            other.execute("BEGIN; DROP SEQUENCE locked");
            assertThat(prepare())
                    .singleElement()
                    .satisfies(row -> assertThat(row).contains("t_id_seq"));
            other.execute("COMMIT");
        }
        session.execute("COMMIT");
    }

    /** The other transaction recorded the sequence after this transaction called nextval. */
    @Test
    void positionRecordedByAnotherTransactionIsReportedAgain() throws IOException {
        session.execute("CREATE SEQUENCE shared; SELECT nextval('shared')");
        session.execute("BEGIN; INSERT INTO t (v) SELECT nextval('shared')");
        try (PostgresSession system = database.postgres.session(DatabaseBootstrap.DATABASE)) {
            system.execute("INSERT INTO omnisql.sequences VALUES ('shared'::regclass, 2, true, 1)");
        }
        assertThat(prepare()).anySatisfy(row -> assertThat(row).endsWith("public", "shared", "2", "t", "f"));
        session.execute("COMMIT");
    }

    /** Rule R1. */
    @Test
    void noTimeoutEndsAPreparedTransaction() throws IOException {
        session.execute("SET statement_timeout = '300ms'; SET transaction_timeout = '400ms';"
                + " SET idle_in_transaction_session_timeout = '300ms'; SET lock_timeout = '300ms'");
        session.execute("BEGIN; INSERT INTO t (v) VALUES (1)");
        prepare();
        session.execute("SELECT pg_sleep(1)");
        assertThat(session.single("SHOW lock_timeout")).isEqualTo("0");
        session.execute("COMMIT");
        assertThat(session.single("SHOW statement_timeout")).isEqualTo("300ms");
    }

    /** Rule R3. */
    @Test
    void changesWithAnOpenHoldableCursorAreRefused() throws IOException {
        session.execute("BEGIN; INSERT INTO t (v) VALUES (1); DECLARE c CURSOR WITH HOLD FOR SELECT write()");
        assertFails("0A000", this::prepare);
        session.execute("ROLLBACK");
    }

    /** Rule R3. */
    @Test
    void holdableCursorCannotWriteDuringCommit() throws IOException {
        session.execute("BEGIN; DECLARE c CURSOR WITH HOLD FOR SELECT write()");
        assertThat(prepare()).isEmpty();
        assertFails("25006", () -> session.execute("COMMIT"));
        session.execute("BEGIN; DECLARE c CURSOR WITH HOLD FOR SELECT 5");
        assertThat(prepare()).isEmpty();
        session.execute("COMMIT");
        assertThat(session.single("FETCH c")).isEqualTo("5");
        session.execute("BEGIN; INSERT INTO t (v) VALUES (1)");
        assertThat(prepare()).as("a cursor of an earlier transaction").isNotEmpty();
        session.execute("COMMIT");
    }

    /** The other nodes would read the backslashes of the statement differently. PostgreSQL does not report a function's own settings. */
    @Test
    void ddlWithOtherRulesForStringsIsRefused() throws IOException {
        session.execute("""
                BEGIN;
                CREATE FUNCTION define() RETURNS void LANGUAGE plpgsql SET standard_conforming_strings = off
                AS $$ BEGIN CREATE TABLE paths (path text DEFAULT 'C:\\\\'); END $$""");
        assertFails("0A000", () -> session.execute("SELECT define()"));
        session.execute("ROLLBACK");
    }

    @Test
    void rulesForStringsOfAClientDoNotApplyToTheNodesFunctions() throws IOException {
        session.execute("BEGIN");
        String announce = "SELECT set_config('standard_conforming_strings', 'off', true), omnisql.announce_definition('"
                + database.token() + "', 'DROP TABLE t', 'app', '{}', '{}')";
        assertThatCode(() -> session.execute(announce)).doesNotThrowAnyException();
        session.execute("ROLLBACK");
    }

    @Test
    void onlyTheNodeMayCallItsFunctions() {
        assertFails("42501", () -> session.rows("SELECT * FROM omnisql.prepare_commit('\\x00', 1)"));
        assertFails("42501", () -> session.rows("SELECT omnisql.announce_definition('\\x00', 'a', 'b', '{}', '{}')"));
        assertFails("42501", () -> session.execute("INSERT INTO omnisql.fences VALUES (1)"));
        assertFails("42501", () -> session.execute("INSERT INTO omnisql.definitions VALUES ('a', 'b', '{}', '{}')"));
        assertFails("42501", () -> session.execute("SELECT * FROM omnisql.capture_token"));
        assertFails("42501", () -> session.execute("SELECT omnisql.correct_replica_identity(NULL)"));
        assertFails("42501", () -> session.execute("DROP PUBLICATION omnisql"));
    }

    private static void assertFails(String sqlState, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        PostgresError.class, e -> assertThat(e.sqlState()).isEqualTo(sqlState));
    }
}
