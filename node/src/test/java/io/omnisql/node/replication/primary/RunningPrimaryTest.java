package io.omnisql.node.replication.primary;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.omnisql.node.replication.decided.LogEntry;
import io.omnisql.node.replication.decided.LogEntryCodec;
import io.omnisql.node.replication.decided.LogPoint;
import io.omnisql.node.replication.decided.Timeline;
import io.omnisql.node.replication.decided.WalProgress;
import io.omnisql.node.replication.role.LeaderLease;
import io.omnisql.node.replication.standby.WalSource;
import io.omnisql.node.replication.wal.Lsn;
import io.omnisql.node.replication.wal.WalFiles;
import io.omnisql.omnipaxos.Entry;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.postgres.client.PostgresError;
import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.server.Names;
import io.omnisql.postgres.server.PrimaryTuning;
import io.omnisql.postgres.server.TestPostgres;
import io.omnisql.session.cluster.Primary;
import io.omnisql.session.cluster.Term;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A real primary, and a log whose decisions the test controls. */
@Tag("long")
class RunningPrimaryTest {
    private static final Duration SOON = Duration.ofSeconds(30);
    private static final NodeId SELF = new NodeId(1);
    private static final long EPOCH = 7;

    private final List<Entry> undecided = new ArrayList<>();
    private final ExecutorService clients = Executors.newCachedThreadPool();
    private final LongAdder earlyBytes = new LongAdder();
    private boolean hasMajority = true;
    private TestPostgres postgres;
    private PostgresSession observer;
    private RunningPrimary running;
    private Primary primary;
    private WalProgress progress;

    @BeforeEach
    void startPrimary() throws Exception {
        postgres = TestPostgres.start();
        observer = postgres.session();
        observer.execute("CREATE TABLE t (n int)");
        running = new RunningPrimary(postgres.server(), earlyBytes::add);
        progress = new WalProgress(TestPostgres.VERSION, LogPoint.ORIGIN, new WalProgress.Events() {
            @Override
            public void committed(int transaction, long index) {
                running.committed(transaction);
            }
        });
        long start = postgres.server().files().control().checkpoint();
        long systemId = postgres.server().files().control().systemId();
        append(new LogEntry.Epoch(EPOCH, SELF));
        append(new LogEntry.NewTimeline(EPOCH, new Timeline(1, start, UUID.randomUUID(), systemId)));
        running.stream(EPOCH, start, this::append);
        running.barrier().get(SOON.toSeconds(), TimeUnit.SECONDS);
        primary = running.admit(new Term(SELF, 1), new LeaderLease(System::nanoTime, CompletableFuture::new));
        await().atMost(SOON).until(() -> {
            running.standbys(StandbyLag.NONE, 0);
            return observer.single(
                            "SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'sync' AND state = 'streaming'")
                    .equals("1");
        });
    }

    @AfterEach
    void stopPrimary() throws IOException {
        running.close();
        postgres.close();
        observer.close();
        clients.shutdownNow();
    }

    private synchronized void append(LogEntry entry) {
        undecided.add(LogEntryCodec.encode(entry));
        setMajority(hasMajority);
    }

    private synchronized void setMajority(boolean exists) {
        hasMajority = exists;
        if (hasMajority) {
            progress.add(progress.decided().index(), undecided);
            undecided.clear();
            running.decided(progress.decided());
        }
    }

    /** Starts a statement of a client, and returns when its commit waits for the node. */
    private CompletableFuture<Void> waitingCommit(String sql) {
        var done = new CompletableFuture<Void>();
        clients.execute(() -> {
            try (var client =
                    PostgresSession.open(primary.socketAddress(), Names.SUPERUSER, "postgres", Map.of(), SOON)) {
                client.execute(sql);
                done.complete(null);
            } catch (IOException e) {
                done.completeExceptionally(e);
            }
        });
        await().atMost(SOON).until(() -> waiting().equals("1"));
        return done;
    }

    @Test
    void commitDelayReachesOpenSessionsAndEndsWithPostgres() throws IOException {
        running.close();
        postgres.server().tune(new PrimaryTuning(Duration.ofMillis(1), false), SOON);
        await().atMost(SOON).until(() -> observer.single("SHOW commit_delay"), "1000"::equals);

        postgres.server().kill();
        postgres.server().startPrimary();
        postgres.server().awaitSessions(SOON);

        try (PostgresSession next = postgres.session()) {
            assertThat(next.single("SHOW commit_delay")).isEqualTo("0");
        }
    }

    private String waiting() throws IOException {
        return observer.single("SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'");
    }

    private String rows() throws IOException {
        return observer.single("SELECT count(*) FROM t");
    }

    /** Returns when the primary has processed all earlier acknowledgements: it handles the reports in their order. */
    private void awaitReportsProcessed(StandbyLag lag) throws IOException {
        String xmin = observer.single("SELECT pg_snapshot_xmin(pg_current_snapshot())");
        running.standbys(lag, Long.parseLong(xmin));
        await().atMost(SOON)
                .until(() -> observer.single("SELECT coalesce(xmin::text, '') FROM pg_replication_slots")
                        .equals(xmin));
    }

    @Test
    void commitWaitsInvisibleUntilItsWalIsDecided() throws Exception {
        setMajority(false);
        CompletableFuture<Void> commit = waitingCommit("INSERT INTO t VALUES (1)");
        awaitReportsProcessed(StandbyLag.NONE);
        assertThat(waiting()).isEqualTo("1");
        assertThat(rows()).isEqualTo("0");

        setMajority(true);

        assertThat(commit).succeedsWithin(SOON);
        assertThat(rows()).isEqualTo("1");
    }

    /** Writes more than wal_buffers without asking for a flush, until the log is ahead of the primary's disk. */
    private void decideUnflushedWal() {
        await().atMost(SOON).pollInterval(Duration.ofMillis(10)).until(() -> {
            observer.execute(
                    "SELECT count(pg_logical_emit_message(false, 'test', repeat('x', 1000))) FROM generate_series(1, 1500)");
            return progress.decided().point().end() > Lsn.parse(observer.single("SELECT pg_current_wal_flush_lsn()"));
        });
    }

    @Test
    void walIsDecidedBeforeItsFlushAndANewEpochContinuesThere() throws Exception {
        // The WAL writer would flush before the new stream begins.
        Files.writeString(
                postgres.server().files().data().resolve("postgresql.auto.conf"),
                "wal_writer_delay = 10s\nwal_writer_flush_after = 1GB\n");
        observer.execute("SELECT pg_reload_conf()");
        decideUnflushedWal();

        append(new LogEntry.Epoch(EPOCH + 1, SELF));
        running.stream(EPOCH + 1, progress.decided().point().end(), this::append);
        awaitReportsProcessed(StandbyLag.NONE);

        assertThat(running.barrier()).succeedsWithin(SOON);
        assertThat(running.failure()).isNull();
        assertThat(earlyBytes.sum()).isPositive();
    }

    @Test
    void progressOfTheEarlyReaderHidesNoHungWalSender() throws Exception {
        decideUnflushedWal();
        String sender = observer.single("SELECT pid FROM pg_stat_replication");
        signal("STOP", sender);
        try {
            CompletableFuture<Void> barrier = running.barrier();
            await().atMost(SOON).until(() -> {
                observer.execute("SELECT pg_logical_emit_message(false, 'test', '', true)");
                return running.stalledFor().compareTo(StreamCheck.PERIOD.multipliedBy(3)) >= 0;
            });
            assertThat(barrier).isNotDone();
        } finally {
            signal("CONT", sender);
        }
    }

    private static void signal(String name, String pid) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("kill", "-" + name, pid).start().waitFor())
                .isZero();
    }

    @Test
    void streamDeliversAllWalOfAFolderThatCannotBeWatched() throws Exception {
        Path wal = postgres.server().files().data().resolve("pg_wal");
        Files.createSymbolicLink(wal, Files.move(wal, wal.resolveSibling("linked_wal")));

        assertThat(bytesReadEarlyInANewRun()).isZero();
    }

    @Test
    void streamDeliversThePagesThatAnEarlierRunMayHaveWritten() throws Exception {
        observer.execute("SELECT pg_switch_wal()");
        observer.execute("CHECKPOINT");
        int offset = Lsn.SEGMENT_BYTES - 8192;
        long page = Lsn.segmentStart(postgres.server().files().control().checkpoint()) + offset;
        overwrite(
                segment(page),
                offset,
                ByteBuffer.allocate(16)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .putInt(4, 1)
                        .putLong(8, page));

        assertThat(bytesReadEarlyInANewRun()).isZero();
    }

    private long bytesReadEarlyInANewRun() throws IOException {
        assertThat(running.barrier()).succeedsWithin(SOON);
        running.close();
        var bytes = new LongAdder();
        running = new RunningPrimary(postgres.server(), bytes::add);
        append(new LogEntry.Epoch(EPOCH + 1, SELF));
        running.stream(EPOCH + 1, progress.decided().point().end(), this::append);
        for (int flush = 0; flush < 100; flush++) {
            observer.execute("SELECT pg_logical_emit_message(false, 'test', repeat('x', 8000))");
            assertThat(running.barrier()).succeedsWithin(SOON);
        }
        return bytes.sum();
    }

    private Path segment(long position) {
        return postgres.server().files().data().resolve("pg_wal").resolve(Lsn.fileName(1, position));
    }

    @Test
    void recordsAfterAHoleStayErasedWhenTheHoleIsFilled() throws Exception {
        String message = "SELECT pg_logical_emit_message(false, 'test', repeat('x', 20000), true)";
        observer.execute("SELECT pg_switch_wal()");
        long hole = Lsn.parse(observer.single(message));
        long filled = Lsn.parse(observer.single(message));
        observer.execute(message);
        running.close();
        postgres.server().kill();
        Path segment = segment(hole);
        int offset = (int) (hole % Lsn.SEGMENT_BYTES);
        ByteBuffer lost = ByteBuffer.wrap(Files.readAllBytes(segment), offset, (int) (filled - hole));
        overwrite(segment, offset, ByteBuffer.allocate(512));
        var files = new WalFiles(TestPostgres.VERSION, postgres.server().files());

        files.eraseAfter(files.end());
        overwrite(segment, offset, lost);

        assertThat(files.end().position()).isEqualTo(filled);
    }

    private static void overwrite(Path segment, int offset, ByteBuffer bytes) throws IOException {
        try (var file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
            file.write(bytes, offset);
        }
    }

    @Test
    void endOfAnotherLeadersEpochAcknowledgesNothing() throws Exception {
        setMajority(false);
        CompletableFuture<Void> commit = waitingCommit("INSERT INTO t VALUES (1)");
        long far = progress.decided().point().end() + Lsn.SEGMENT_BYTES;

        running.decided(new WalProgress.Stage(1_000, new LogPoint(1_000, EPOCH + 1, null, List.of(), far, 0), far));

        awaitReportsProcessed(StandbyLag.NONE);
        assertThat(waiting()).isEqualTo("1");
        assertThat(commit).isNotDone();
    }

    @Test
    void cancelledCommitHoldsAllAnswersUntilABarrier() throws Exception {
        setMajority(false);
        CompletableFuture<Void> commit = waitingCommit("SET client_min_messages = error; INSERT INTO t VALUES (1)");
        assertThat(primary.mayAnswer()).isTrue();

        observer.execute("SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'");
        assertThat(commit).succeedsWithin(SOON);

        assertThat(rows()).as("visible, although it is not decided").isEqualTo("1");
        assertThat(primary.mayAnswer()).isFalse();
        CompletableFuture<Void> barrier = primary.barrier().toCompletableFuture();
        awaitReportsProcessed(StandbyLag.NONE);
        assertThat(barrier).isNotDone();
        setMajority(true);
        assertThat(barrier).succeedsWithin(SOON);
        assertThat(primary.mayAnswer()).isTrue();
    }

    @Test
    void errorOfAClientHoldsNoAnswer() {
        setMajority(false);

        assertThatThrownBy(() -> observer.execute("SELECT 1/0")).isInstanceOf(PostgresError.class);

        assertThat(primary.mayAnswer()).isTrue();
    }

    @Test
    void laggingStandbysDelayCommitsAndCopy() throws Exception {
        var lag = new StandbyLag(Duration.ofSeconds(5), 0);
        running.standbys(lag, 0);
        CompletableFuture<Void> commit = waitingCommit("INSERT INTO t VALUES (1)");
        running.barrier().get(SOON.toSeconds(), TimeUnit.SECONDS);
        CompletableFuture<Void> capacity = primary.awaitCapacity().toCompletableFuture();
        awaitReportsProcessed(lag);
        assertThat(waiting()).isEqualTo("1");
        assertThat(capacity).isNotDone();

        running.standbys(new StandbyLag(lag.time(), progress.decided().point().end()), 0);
        assertThat(commit).succeedsWithin(SOON);
        assertThat(capacity).isNotDone();

        running.standbys(StandbyLag.NONE, 0);
        assertThat(capacity).succeedsWithin(SOON);
    }

    @Test
    void decidedCommitCountsAsVisibleOnlyWhenItsSessionHasEndedIt() throws Exception {
        var lag = new StandbyLag(Duration.ofSeconds(5), 0);
        running.standbys(lag, 0);
        var _ = waitingCommit("INSERT INTO t VALUES (1)");
        running.barrier().get(SOON.toSeconds(), TimeUnit.SECONDS);

        CompletableFuture<Void> visible = running.awaitVisible().toCompletableFuture();
        awaitReportsProcessed(lag);
        assertThat(visible).isNotDone();

        running.standbys(StandbyLag.NONE, 0);
        assertThat(visible).succeedsWithin(SOON);
        assertThat(rows()).isEqualTo("1");
    }

    @Test
    void undecidedWalInMemoryIsBounded() throws Exception {
        setMajority(false);

        observer.execute("SELECT pg_logical_emit_message(false, 'test', repeat('x', 20000000), true)");

        await().atMost(SOON).until(() -> undecidedBytes() > 4 << 20);
        assertThat(primary.awaitCapacity().toCompletableFuture()).isNotDone();
        awaitReportsProcessed(StandbyLag.NONE);
        assertThat(undecidedBytes()).isLessThan(5 << 20);
        setMajority(true);
        assertThat(running.barrier()).as("a record larger than the bound").succeedsWithin(SOON);
    }

    /** Writes about 8 MB of WAL outside a transaction, so it waits for no commit. */
    private static void writeWal(PostgresSession session) throws IOException {
        session.execute(
                "SELECT count(pg_logical_emit_message(false, 'test', repeat('x', 8000))) FROM generate_series(1, 1000)");
    }

    /** Writes WAL until the writer is seen waiting for the lock on the WAL while the node's session pauses. */
    private void awaitPausedWriter(StandbyLag lag) throws IOException {
        String isPaused = """
                SELECT count(*) FROM pg_stat_activity WHERE (pid = $1::int AND wait_event = 'WALWrite')
                  OR (pid <> pg_backend_pid() AND state = 'active' AND query ~ 'commit_delay')""";
        var seen = new CompletableFuture<Void>();
        try (PostgresSession writer = postgres.session()) {
            var writing = clients.submit(() -> {
                for (int i = 0; i < 100 && !seen.isDone(); i++) {
                    running.standbys(lag, 0);
                    writeWal(writer);
                }
                return null;
            });
            try {
                await().atMost(SOON)
                        .pollInterval(Duration.ofMillis(10))
                        .until(() -> observer.single(isPaused, Integer.toString(writer.pid())), "2"::equals);
            } finally {
                seen.complete(null);
            }
            assertThat(writing).succeedsWithin(SOON);
        }
    }

    @Test
    void writerOfWalPausesUntilTheSenderOfANewEpochHasCaughtUp() throws Exception {
        setMajority(false);
        writeWal(observer);
        observer.execute("SELECT pg_logical_emit_message(false, 'test', '', true)");
        running.stream(EPOCH + 1, progress.decided().point().end(), _ -> {});
        awaitReportsProcessed(StandbyLag.NONE);

        await().atMost(SOON)
                .until(
                        () -> observer.single("SELECT coalesce(min(state), '') FROM pg_stat_replication"),
                        "catchup"::equals);
        String before = observer.single("SELECT pg_current_wal_insert_lsn()");
        try (var session = new ReconnectingSession(postgres.server())) {
            new WalThrottle(_ -> Duration.ZERO).run(session);
        }

        assertThat(observer.single("SELECT pg_current_wal_insert_lsn()"))
                .as("the message of a pause")
                .isNotEqualTo(before);
    }

    @Test
    void standbyWhoseLastSegmentEndsWithHalfARecordReportsItsPosition() throws Exception {
        setMajority(false);
        String last = observer.single(
                "SELECT pg_walfile_name(pg_logical_emit_message(false, 'test', repeat('x', 16777216), true))");
        running.close();
        postgres.server().kill();
        Files.delete(postgres.folder().resolve("pgdata/pg_wal").resolve(last));
        progress.durableUntil(progress.decided().index());

        try (var source = WalSource.start(postgres.server(), progress, (_, _, _) -> List.of(), _ -> {})) {
            postgres.server().startStandby();

            await().atMost(SOON)
                    .until(() -> source.replayed() >= progress.decided().point().end());
        }
    }

    @Test
    void neitherAnOpenTransactionNorALostMajorityCountsAsAStall() throws Exception {
        observer.execute("BEGIN; INSERT INTO t VALUES (1)");
        long inserted = Lsn.parse(observer.single("SELECT pg_current_wal_insert_lsn()"));
        await().atMost(SOON)
                .until(() -> running.decidedPosition() >= inserted
                        && running.stalledFor().isZero());

        setMajority(false);
        observer.execute("COMMIT");

        await().during(StreamCheck.PERIOD.multipliedBy(3))
                .atMost(SOON)
                .until(() -> running.stalledFor().isZero());
    }

    @Test
    void writerOfWalPausesWhileTheLogIsBehind() throws Exception {
        setMajority(false);

        awaitPausedWriter(StandbyLag.NONE);

        await("no pauses without new WAL")
                .atMost(SOON)
                .until(
                        () -> observer.single(
                                "SELECT count(*) FROM pg_stat_activity WHERE state = 'idle' AND query ~ 'insert_lsn'"),
                        "1"::equals);
        setMajority(true);
        assertThat(running.barrier()).succeedsWithin(SOON);
    }

    @Test
    void writerOfWalPausesWhileTheStandbysAreBehind() throws Exception {
        awaitPausedWriter(new StandbyLag(WalThrottle.LAG_MAX.plusSeconds(1), Long.MAX_VALUE));

        assertThat(running.failure()).isNull();
    }

    @Test
    void writerOfWalPausesWhileTheArchiveIsBehind() throws Exception {
        primary.throttleBeyond(running.decidedPosition());

        awaitPausedWriter(StandbyLag.NONE);

        assertThat(running.failure()).isNull();
    }

    @Test
    void undecidedCheckpointKeepsTheLastDecidedOneForARewind() throws Exception {
        String segment = segmentOfADistantCheckpoint();

        setMajority(false);
        var _ = running.barrier();
        await().atMost(SOON).until(() -> observer.single("SHOW wal_keep_size"), "1TB"::equals);
        observer.execute("CHECKPOINT");
        assertThat(postgres.server().files().walFiles()).contains(segment);

        setMajority(true);
        await().atMost(SOON).until(() -> observer.single("SHOW wal_keep_size"), "32MB"::equals);
        observer.execute("CHECKPOINT");
        assertThat(postgres.server().files().walFiles()).doesNotContain(segment);
    }

    @Test
    void checkpointsOfAShutdownKeepTheLastDecidedOneForARewind() throws Exception {
        String segment = segmentOfADistantCheckpoint();
        setMajority(false);

        assertThat(running.prepareShutdown()).succeedsWithin(SOON);
        running.close();
        assertThat(postgres.server().shutDown(SOON)).isTrue();

        assertThat(postgres.server().files().walFiles()).contains(segment);
    }

    @Test
    void crashRecoveryKeepsTheLastDecidedCheckpointUntilItsOwnIsDecided() throws Exception {
        String dropSlots =
                "SELECT count(pg_drop_replication_slot(slot_name)) FROM pg_replication_slots WHERE NOT active";
        String segment = segmentOfADistantCheckpoint();
        running.close();
        await("no slot keeps that checkpoint, as after a promotion")
                .atMost(SOON)
                .until(() -> observer.single(dropSlots), "1"::equals);
        observer.close();
        postgres.server().kill();

        postgres.server().startPrimary(PrimaryTuning.UNDECIDED);
        postgres.server().awaitSessions(SOON);
        observer = postgres.session();
        running = new RunningPrimary(postgres.server(), earlyBytes::add);
        assertThat(postgres.server().files().walFiles()).contains(segment);

        append(new LogEntry.Epoch(EPOCH + 1, SELF));
        running.stream(EPOCH + 1, progress.decided().point().end(), this::append);
        await().atMost(SOON).until(() -> observer.single("SHOW wal_keep_size"), "32MB"::equals);
    }

    /** Runs a checkpoint, and lets more WAL be decided after it than the primary always keeps. */
    private String segmentOfADistantCheckpoint() throws Exception {
        observer.execute("CHECKPOINT");
        String segment = observer.single("SELECT pg_walfile_name(checkpoint_lsn) FROM pg_control_checkpoint()");
        for (int i = 0; i < 4; i++) {
            observer.execute("SELECT pg_logical_emit_message(false, 'test', ''), pg_switch_wal()");
        }
        running.barrier().get(SOON.toSeconds(), TimeUnit.SECONDS);
        awaitReportsProcessed(StandbyLag.NONE);
        return segment;
    }

    private synchronized int undecidedBytes() {
        return undecided.stream().mapToInt(Entry::sizeBytes).sum();
    }

    @Test
    void endOfTheTermFailsAllWaits() {
        setMajority(false);
        CompletableFuture<Void> barrier = primary.barrier().toCompletableFuture();
        await().atMost(SOON).until(() -> undecidedBytes() > 0);

        running.endTerm();

        assertThat(barrier)
                .failsWithin(SOON)
                .withThrowableThat()
                .isInstanceOf(ExecutionException.class)
                .withMessageContaining("term has ended");
        assertThat(primary.barrier().toCompletableFuture()).isCompletedExceptionally();
        assertThat(primary.mayAnswer()).isFalse();
    }

    @Test
    void transactionIdsAreComparedAcrossTheirWraparound() {
        Predicate<Integer> hasEnded = CommitVisibility.hasEnded("4294967290:4294967301:4294967290,4294967299");

        assertThat(Stream.of(-7, -6, -1, 3, 4, 5).filter(hasEnded)).containsExactly(-7, -1, 4);
    }
}
