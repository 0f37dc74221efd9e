package io.omnisql.node.capture;

import static io.omnisql.node.capture.CapturedDatabase.describe;
import static io.omnisql.node.capture.CapturedDatabase.describeAll;
import static io.omnisql.node.capture.CapturedDatabase.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.node.capture.CaptureException.Reason;
import io.omnisql.node.pgclient.PostgresSession;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Transactions whose changes cannot be captured. */
class ChangeStreamFailureTest {
    private static final int KILOBYTE = 1 << 10;
    private static final ChangeStream.Limits SMALL =
            new ChangeStream.Limits(200 * KILOBYTE, 200 * KILOBYTE, 300 * KILOBYTE);
    private static final long STORED_BYTES_MAX = 2_000 * KILOBYTE;

    private CapturedDatabase database;

    @BeforeEach
    void start() throws IOException {
        database = new CapturedDatabase(SMALL, STORED_BYTES_MAX);
        database.execute("CREATE TABLE t (id int PRIMARY KEY, v text); ALTER TABLE t ALTER v SET STORAGE EXTERNAL");
    }

    @AfterEach
    void stop() {
        database.close();
    }

    @Test
    void tooLargeTransactionFailsWithoutAffectingOthers() throws Exception {
        assertFails(
                Reason.TOO_LARGE,
                () -> database.changesOf("INSERT INTO t SELECT n, repeat('x', 1000) FROM generate_series(1, 5000) n"));
        assertFails(Reason.TOO_LARGE, () -> database.changesOf("INSERT INTO t VALUES (0, repeat('x', 5000000))"));
        assertThat(database.changesOf("INSERT INTO t VALUES (-1, 'small')")).containsExactly("+t(-1,small)");
        assertThat(database.losses).hasValue(0);
        assertThat(database.folder.bytes()).isZero();
    }

    @Test
    void rolledBackSavepointsDoNotCountTowardsTheLimit() throws Exception {
        var statements = new ArrayList<String>();
        for (int i = 0; i < 10; i++) {
            statements.addAll(
                    List.of("SAVEPOINT a", "INSERT INTO t VALUES (" + i + ", repeat('x', 100000))", "ROLLBACK TO a"));
        }
        statements.add("INSERT INTO t VALUES (1, 'kept')");
        assertThat(database.changesOf(statements.toArray(String[]::new))).containsExactly("+t(1,kept)");
    }

    @Test
    void largestTransactionIsStoredOnDiskWhenMemoryIsFull() throws Exception {
        try (PostgresSession large = database.client();
                PostgresSession small = database.client()) {
            large.execute("BEGIN; INSERT INTO t VALUES (1, repeat('x', 190000))");
            small.execute("BEGIN; INSERT INTO t VALUES (2, repeat('y', 130000))");
            assertThat(get(database.capture(small)).changes().changes()).hasSize(1);
            CapturedTransaction captured = get(database.capture(large));
            assertThat(captured.stored()).isNotNull();
            assertThat(describeAll(captured)).containsExactly("+t(1," + "x".repeat(190_000) + ")");
        }
    }

    /** Rule R5. */
    @Test
    void brokenStreamFailsWaitingTransactions() throws Exception {
        var isOver = new AtomicBoolean();
        try (ExecutorService sessions = Executors.newFixedThreadPool(8)) {
            List<Future<Integer>> lost = new ArrayList<>();
            for (int i = 0; i < 8; i++) {
                int number = i;
                lost.add(sessions.submit(() -> write(number, isOver)));
            }
            for (int round = 1; round <= 5; round++) {
                int losses = round;
                database.awaitReady();
                database.endWalSenders();
                CapturedDatabase.await(() -> database.losses.get() >= losses);
            }
            database.awaitReady();
            isOver.set(true);
            int failed = 0;
            for (Future<Integer> one : lost) {
                failed += one.get();
            }
            assertThat(failed).isPositive();
        }
        assertThat(database.changesOf("TRUNCATE t")).containsExactly("truncate t");
    }

    /** Writes until the test ends. Returns the number of transactions that failed with the stream. */
    private int write(int number, AtomicBoolean isOver) throws Exception {
        int failures = 0;
        try (PostgresSession session = database.client()) {
            for (int n = 0; !isOver.get(); n++) {
                int id = 1_000_000 * number + 2 * n;
                session.execute("BEGIN; INSERT INTO t VALUES (" + id + ")");
                session.execute("INSERT INTO t VALUES (" + (id + 1) + ")");
                try {
                    assertThat(describe(get(database.capture(session)).changes()))
                            .containsExactly("+t(" + id + ",NULL)", "+t(" + (id + 1) + ",NULL)");
                } catch (CaptureException e) {
                    assertThat(e.reason()).isEqualTo(Reason.STREAM_LOST);
                    assertThat(e.sqlState()).isEqualTo("40001");
                    failures++;
                }
                session.execute("ROLLBACK");
            }
        }
        return failures;
    }

    @Test
    void streamRestartsAfterACrashOfPostgres() throws Exception {
        database.execute("INSERT INTO t VALUES (1, 'a')");
        PostgresSession open = database.client();
        open.execute("BEGIN; DELETE FROM t");
        get(database.capture(open));
        database.postgres.kill();
        CapturedDatabase.await(() -> database.losses.get() == 1);
        open.close();
        database.awaitReady();
        assertThat(database.changesOf("INSERT INTO t VALUES (2, 'b')")).containsExactly("+t(2,b)");
    }

    @Test
    void waitingForAnEndedTransactionFails() throws Exception {
        long fence = database.nextFence();
        try (PostgresSession session = database.client()) {
            session.execute("BEGIN; INSERT INTO t VALUES (1, 'a')");
            database.prepare(session, fence);
            session.execute("ROLLBACK");
        }
        CompletableFuture<CapturedTransaction> other =
                database.stream.await(fence + 1).toCompletableFuture();
        assertFails(Reason.TRANSACTION_ENDED, () -> get(other));
    }

    @Test
    void clientsCannotFakeAFlushOfTheLog() throws Exception {
        try (PostgresSession client = database.client()) {
            client.execute("SELECT pg_logical_emit_message(false, 'omnisql', '1000000', true),"
                    + " pg_logical_emit_message(true, 'omnisql', '1000000', true),"
                    + " pg_logical_emit_message(false, 'large', repeat('x', 1000000), true)");
        }
        assertThat(database.changesOf("INSERT INTO t VALUES (1, 'a')")).containsExactly("+t(1,a)");
    }

    /** Rule R7. */
    @Test
    void replicationSlotRetainsNoUnneededWal() throws Exception {
        try (PostgresSession system = database.postgres.session("omnisql")) {
            String before = system.single("SELECT pg_current_wal_lsn()");
            CapturedDatabase.await(() -> {
                try {
                    system.execute("INSERT INTO t SELECT coalesce(max(id), 0) + 1 FROM t; CHECKPOINT");
                    return "t"
                            .equals(system.single(
                                    "SELECT bool_and(restart_lsn > $1::pg_lsn) FROM pg_replication_slots", before));
                } catch (IOException e) {
                    throw new IllegalStateException(e);
                }
            });
        }
    }

    /** Rule R7: an open transaction keeps the slot from advancing, until PostgreSQL invalidates the slot. */
    @Test
    void lossOfTheReplicationSlotIsReported() throws Exception {
        Files.writeString(
                database.postgres.folder().resolve("cluster/pgdata/postgresql.conf"),
                "max_slot_wal_keep_size = 0\n",
                StandardOpenOption.APPEND);
        try (PostgresSession open = database.client();
                PostgresSession system = database.postgres.session("omnisql")) {
            open.execute("BEGIN; INSERT INTO t VALUES (1, 'a')");

            CapturedDatabase.await(() -> {
                system.execute("SELECT pg_reload_conf(), pg_switch_wal(); CHECKPOINT");
                return database.losses.get() > 0;
            });

            assertFails(Reason.STREAM_LOST, () -> get(database.capture(open)));
        }
        database.awaitReady();
        assertThat(database.changesOf("INSERT INTO t VALUES (2, 'b')")).containsExactly("+t(2,b)");
    }

    @Test
    void commitWithoutAFenceIsReported() throws Exception {
        database.execute("INSERT INTO t VALUES (1, 'a')");
        database.changesOf("INSERT INTO t VALUES (2, 'b')");
        database.changesOf("INSERT INTO t VALUES (3, 'c')");
        assertThat(database.events())
                .containsSubsequence("committed 0 with uncaptured changes", "captured 1", "committed 1", "captured 2");
    }

    /** Rule R6: so the applier's sessions do not slow down the stream. */
    @Test
    void changesWithAReplicationOriginAreNotSent() throws Exception {
        try (PostgresSession system = database.postgres.session("omnisql")) {
            system.execute("SELECT pg_replication_origin_create('test'), pg_replication_origin_session_setup('test')");
            system.execute("INSERT INTO t VALUES (1, 'a')");
        }
        database.changesOf("INSERT INTO t VALUES (2, 'b')");
        database.changesOf("INSERT INTO t VALUES (3, 'c')");
        assertThat(database.events()).contains("committed 1").doesNotContain("committed 0 with uncaptured changes");
    }

    @Test
    void pruningRemovesOnlyFencesOfCommittedTransactions() throws Exception {
        database.changesOf("INSERT INTO t VALUES (1, 'a')");
        try (PostgresSession open = database.client();
                PostgresSession system = database.postgres.session("omnisql")) {
            open.execute("BEGIN; INSERT INTO t VALUES (2, 'b')");
            get(database.capture(open));
            system.rows("SELECT omnisql.prune_capture_tables()");
            assertThat(system.single("SELECT count(*) FROM omnisql.fences")).isEqualTo("0");
            open.execute("COMMIT");
            assertThat(system.single("SELECT count(*) FROM omnisql.fences")).isEqualTo("1");
        }
    }

    private static void assertFails(Reason reason, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        CaptureException.class, e -> assertThat(e.reason()).isEqualTo(reason));
    }
}
