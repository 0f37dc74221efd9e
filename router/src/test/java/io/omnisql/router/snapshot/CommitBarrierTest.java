package io.omnisql.router.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.router.PlainGroups;
import io.omnisql.router.commit.Participant;
import io.omnisql.router.commit.TwoPhaseCommit;
import io.omnisql.router.wire.Backend;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A reader asks for the barrier while a commit in two groups, or another client, stands still. */
@Timeout(120)
class CommitBarrierTest {
    private static final String WAITING = "SELECT mode FROM pg_locks WHERE NOT granted AND mode = 'RowExclusiveLock'";
    private static final String DECIDES_AT_ONCE = """
            INSERT INTO omnisql.decision (id, token) SELECT sha256(t), t FROM uuid_send(gen_random_uuid()) AS t;
            SET CONSTRAINTS ALL IMMEDIATE""";

    private static final String HOLDERS = """
            SELECT mode FROM pg_locks WHERE granted AND mode = 'RowExclusiveLock' AND relation = 'omnisql.commit_barrier'::regclass""";

    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @AutoClose
    static PlainGroups groups;

    private static int lastId;

    private final int id = ++lastId;
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private final CompletableFuture<Void> resumed = new CompletableFuture<>();

    /** It lets the commit go on at the worst moment, between its two reads, or else when an attempt has failed. */
    private final class Reader implements CommitBarrier.Snapshots {
        private final Future<?> commit;
        private int attempts;
        private int rows;

        Reader(Future<?> commit) {
            this.commit = commit;
        }

        @Override
        public void prepare(List<Integer> members) {
            if (++attempts > 1) {
                resumed.complete(null);
            }
        }

        @Override
        public void take() throws IOException {
            rows = rowsIn(2, 100 + id);
            resumed.complete(null);
            await().pollInterval(Duration.ofMillis(10))
                    .atMost(PATIENCE)
                    .until(() -> commit.isDone() || !groups.query(1, WAITING).isEmpty());
            rows += rowsIn(1, id);
        }
    }

    @BeforeAll
    static void start() throws IOException {
        groups = PlainGroups.start();
        var _ = groups.createTable("item");
    }

    @ParameterizedTest
    @CsvSource({"1, INSERT INTO omnisql.decision", "2, PREPARE TRANSACTION", "1, COMMIT", "2, COMMIT PREPARED"})
    void readerSeesBothRowsOrNone(int group, String statement) throws IOException {
        readDuringACommit(group, statement, "SELECT");
    }

    @ParameterizedTest
    @CsvSource({"1, INSERT INTO omnisql.decision", "2, PREPARE TRANSACTION", "1, COMMIT", "2, COMMIT PREPARED"})
    void readerSeesBothRowsOrNoneWhileAnotherClientKeepsTheLock(int group, String statement) throws IOException {
        try (Backend _ = groups.begin(1, DECIDES_AT_ONCE).session()) {
            readDuringACommit(group, statement, "SELECT");
        }
    }

    /** The home has the lock since its decision was inserted, so no queue keeps it from committing between the two reads. */
    @ParameterizedTest
    @CsvSource({"2, PREPARE TRANSACTION", "1, COMMIT"})
    void readerNoticesACommitThatHadPassedTheBarrier(int group, String statement) throws IOException {
        readDuringACommit(group, statement, "SET CONSTRAINTS ALL IMMEDIATE");
    }

    private void readDuringACommit(int group, String statement, String inHome) throws IOException {
        try (Backend first = insert(1, id);
                Backend second = insert(2, 100 + id)) {
            first.execute(inHome);
            stopAt(group, statement);
            CompletableFuture<Boolean> commit = commit(first, second);
            assertThat(stopped).succeedsWithin(PATIENCE);
            var reader = new Reader(commit);

            new CommitBarrier(groups.catalog()).run(reader);

            assertThat(commit).succeedsWithin(PATIENCE).isEqualTo(true);
            assertThat(reader.rows).isIn(0, 2);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                DECIDES_AT_ONCE,
                DECIDES_AT_ONCE + "; PREPARE TRANSACTION 'stalled'",
                "PREPARE unprivileged AS DELETE FROM omnisql.commit_barrier",
                "DO 'BEGIN PERFORM nextval(''omnisql.commit_barrier''); EXCEPTION WHEN wrong_object_type THEN END'"
            })
    void clientThatKeepsTheLockInEveryGroupStopsNoSnapshotAndNoCommit(String sql) throws IOException {
        try (Backend _ = groups.begin(1, sql.replace("stalled", "stalled1")).session();
                Backend _ = groups.begin(2, sql.replace("stalled", "stalled2")).session()) {
            assertThat(List.of(groups.query(1, HOLDERS), groups.query(2, HOLDERS)))
                    .noneMatch(List::isEmpty);
            var barrier = new CommitBarrier(groups.catalog());
            assertThat(rowsInOneSnapshot(barrier)).isZero();

            try (Backend first = insert(1, id);
                    Backend second = insert(2, 100 + id)) {
                assertThat(commit(first, second)).succeedsWithin(PATIENCE);
            }

            assertThat(rowsInOneSnapshot(barrier)).isEqualTo(2);
        } finally {
            for (int group : sql.contains("stalled") ? List.of(1, 2) : List.<Integer>of()) {
                var _ = groups.query(group, "ROLLBACK PREPARED 'stalled" + group + "'");
            }
            await().atMost(PATIENCE).until(() -> groups.query(1, HOLDERS).isEmpty());
        }
    }

    /** PostgreSQL reads a cursor WITH HOLD after the deferred triggers. */
    @Test
    void commitThatRunsAClientsCodeStopsNoSnapshot() throws IOException {
        try (Backend other = groups.begin(1, "SELECT pg_advisory_xact_lock(1)").session();
                Backend first = insert(1, id);
                Backend second = insert(2, 100 + id)) {
            first.execute("DECLARE slow CURSOR WITH HOLD FOR SELECT pg_advisory_xact_lock(1)");
            CompletableFuture<Boolean> commit = commit(first, second);
            await().atMost(PATIENCE).until(() -> !groups.query(1, HOLDERS).isEmpty());

            assertThat(rowsInOneSnapshot(new CommitBarrier(groups.catalog()))).isZero();

            other.execute("COMMIT");
            assertThat(commit).succeedsWithin(PATIENCE).isEqualTo(true);
        }
    }

    /** No resolver runs here. */
    @Test
    void readerCommitsThePreparedPartOfACoordinatorThatHangs() throws IOException {
        try (Backend first = insert(1, id);
                Backend second = insert(2, 100 + id)) {
            stopAt(2, "COMMIT PREPARED");
            CompletableFuture<Boolean> commit = commit(first, second);
            assertThat(stopped).succeedsWithin(PATIENCE);

            assertThat(rowsInOneSnapshot(new CommitBarrier(groups.catalog()))).isEqualTo(2);

            resumed.complete(null);
            assertThat(commit).succeedsWithin(PATIENCE).isEqualTo(true);
        }
    }

    private int rowsInOneSnapshot(CommitBarrier barrier) throws IOException {
        var rows = new AtomicInteger();
        barrier.run(new CommitBarrier.Snapshots() {
            @Override
            public void prepare(List<Integer> members) {}

            @Override
            public void take() throws IOException {
                rows.set(rowsIn(1, id) + rowsIn(2, 100 + id));
            }
        });
        return rows.get();
    }

    private void stopAt(int group, String statement) {
        var _ = groups.relay(group).before(statement, () -> {
            stopped.complete(null);
            resumed.join();
        });
    }

    private static CompletableFuture<Boolean> commit(Backend first, Backend second) {
        return CompletableFuture.supplyAsync(
                () -> TwoPhaseCommit.run(
                        groups.catalog().groups(), List.of(new Participant(1, first), new Participant(2, second))),
                Thread::startVirtualThread);
    }

    private static Backend insert(int group, int key) throws IOException {
        return groups.begin(group, "INSERT INTO item VALUES (" + key + ")").session();
    }

    private static int rowsIn(int group, int key) throws IOException {
        return groups.query(group, "SELECT id FROM item WHERE id = " + key).size();
    }
}
