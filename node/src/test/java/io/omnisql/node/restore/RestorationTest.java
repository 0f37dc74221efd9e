package io.omnisql.node.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.omnisql.backup.archive.Archive;
import io.omnisql.backup.archive.ArchiveInfo;
import io.omnisql.backup.archive.BaseBackup;
import io.omnisql.backup.archive.ClockOffset;
import io.omnisql.backup.archive.ClockRecords;
import io.omnisql.backup.archive.Keys;
import io.omnisql.backup.archive.WalArchive;
import io.omnisql.backup.archive.WalObject;
import io.omnisql.backup.archive.WalPosition;
import io.omnisql.backup.store.ObjectStore;
import io.omnisql.backup.store.StoreSettings;
import io.omnisql.node.backup.JobProgress;
import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.server.DataFolder;
import io.omnisql.postgres.server.PostgresServer;
import io.omnisql.postgres.server.TestPostgres;
import io.omnisql.postgres.server.TestSidecar;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The origin commits the numbers 1 to 9, each in a segment of its own, and is idle after that. It drops a database after the 2. */
@Tag("long")
class RestorationTest {
    private static final Duration STEP_MAX = Duration.ofSeconds(90);
    private static final int LAST = 9;

    private static ObjectStore store;
    private static Archive archive;
    private static BaseBackup backup;
    private static Instant afterTwo = Instant.MAX;
    private static Instant duringDrop = Instant.MAX;
    private static Instant idle;

    @TempDir
    Path folder;

    @BeforeAll
    static void archive(@TempDir Path location) throws Exception {
        store = ObjectStore.open(StoreSettings.of(location.toString()));
        try (TestPostgres origin = TestPostgres.start(Map.of("wal_keep_size", "1GB"));
                PostgresSession session = origin.server().session(STEP_MAX)) {
            session.deadline(STEP_MAX);
            TestArchive writer = TestArchive.create(origin.server(), store);
            archive = writer.archive();
            session.execute("CREATE TABLE public.numbers (n int)");
            session.execute("CREATE ROLE merchant");
            session.execute("CREATE DATABASE shop STRATEGY file_copy OWNER merchant");
            Path future = Files.createFile(origin.server().files().data().resolve("pg_twophase/0000000000001000"));
            backup = writer.backUp("20300131T120000Z-0001");
            Files.delete(future);
            for (int n = 1; n <= LAST; n++) {
                session.execute("SELECT pg_create_restore_point('before " + n + "'), pg_switch_wal()");
                session.execute("INSERT INTO public.numbers VALUES (" + n + ")");
                session.execute("CHECKPOINT");
                if (n == 2) {
                    session.execute("BEGIN; INSERT INTO public.numbers VALUES (0); PREPARE TRANSACTION 'open'");
                    afterTwo = Instant.now();
                    duringDrop = dropBesideACommit(origin, session);
                    session.execute("COMMIT PREPARED 'open'");
                }
            }
            // The archive ends within this record.
            String last = session.single("SELECT pg_logical_emit_message(false, 'test', repeat('x', 20000), true)");
            var end = new WalPosition(WalPosition.parse(last).bytes() - 100);
            idle = Instant.now();
            writer.storeWal(backup, end);
            archive.wal().putCompleteness(end, idle);
        }
    }

    /** Returns a time at which the database was half dropped. DROP DATABASE waits for a checkpoint then, so the checkpointer is paused. */
    private static Instant dropBesideACommit(TestPostgres origin, PostgresSession session) throws Exception {
        String checkpointer = session.single("SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'");
        try (PostgresSession dropping = origin.server().session(STEP_MAX)) {
            var drop = new FutureTask<>(() -> dropping.execute("DROP DATABASE shop"));
            Instant during;
            signal("-STOP", checkpointer);
            try {
                Thread.startVirtualThread(drop);
                await().atMost(STEP_MAX)
                        .until(() -> !session.execute("SELECT FROM pg_database WHERE datconnlimit = -2")
                                .isEmpty());
                session.execute("SELECT pg_logical_emit_message(true, 'test', 'beside the drop')");
                during = Instant.now();
            } finally {
                signal("-CONT", checkpointer);
            }
            assertThat(drop).succeedsWithin(STEP_MAX);
            return during;
        }
    }

    private static void signal(String signal, String process) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("sh", "-c", "kill " + signal + " " + process)
                        .start()
                        .waitFor())
                .isZero();
    }

    @AfterAll
    static void closeStore() throws IOException {
        store.close();
    }

    /** Such a file would hide the record that prepares its transaction. */
    @Test
    void fileOfATransactionThatWasPreparedDuringTheBackupIsGone() throws IOException {
        assertThat(restore(
                        new RestoreTarget.Time(idle), (_, _, _) -> {}, "SELECT count(*) FROM pg_ls_dir('pg_twophase')"))
                .isZero();
    }

    /** Returns the highest number in the restored data, which a primary serves after a restart. */
    private int restore(RestoreTarget target) throws IOException {
        return restore(target, (_, _, _) -> {}, "SELECT max(n) FROM public.numbers");
    }

    private int restore(RestoreTarget target, JobProgress progress, String query) throws IOException {
        RestorePlan plan = new Planner(archive, Optional.empty()).plan(target);
        try (var server = server(Map.of("fsync", "off"));
                var restoration = new Restoration(archive, plan, server, progress, true)) {
            var _ = restoration.run();
            restoration.stopWithoutHistory();
            assertThat(server.files().walFiles()).allMatch(name -> name.startsWith("00000002"));
            server.startPrimary();
            server.awaitSessions(STEP_MAX);
            try (PostgresSession session = server.session(STEP_MAX)) {
                return Integer.parseInt(session.single(query));
            }
        }
    }

    private PostgresServer server(Map<String, String> parameters) throws IOException {
        var settings = new PostgresServer.Settings(folder, PostgresServer.defaultSocketFolder(folder), 10, parameters);
        return PostgresServer.embedded(settings, TestPostgres.binaries());
    }

    /** Removes the segment with this number until the result is closed. */
    private static Closeable withoutSegmentOf(int number) throws IOException {
        return without(archive.wal().objects().reversed().get(LAST - number).key());
    }

    private static Closeable without(String key) throws IOException {
        byte[] bytes = store.get(key).orElseThrow();
        store.delete(key);
        return () -> store.put(key, bytes);
    }

    @Test
    void timeAfterTheLastCommitIsReachedOnlyIfTheOriginWasIdleUntilThen() throws IOException {
        assertThat(restore(new RestoreTarget.Time(idle))).isEqualTo(LAST);
        assertThatThrownBy(() -> restore(new RestoreTarget.Time(idle.plusMillis(1))))
                .hasMessageContaining("the archive does not reach");
    }

    @Test
    void timeBeforeDropDatabaseKeepsTheDatabaseAndAPreparedTransaction() throws IOException {
        String both =
                "SELECT count(*) FROM pg_database, pg_prepared_xacts WHERE datname = 'shop' AND datconnlimit = -1";

        assertThat(restore(new RestoreTarget.Time(afterTwo), (_, _, _) -> {}, both))
                .isEqualTo(1);
    }

    @Test
    void timeWhileDropDatabaseRanIsRefusedWithOneThatKeepsTheDatabase() throws IOException {
        String refusal = assertThatThrownBy(() -> restore(new RestoreTarget.Time(duringDrop)))
                .hasMessageContaining("DROP DATABASE was running")
                .actual()
                .toString();

        Instant named = Instant.parse(refusal.replaceAll(".*target-time=(\\S+Z).*", "$1"));
        String kept = "SELECT count(*) FROM pg_database WHERE datname = 'shop' AND datconnlimit = -1";
        assertThat(restore(new RestoreTarget.Time(named), (_, _, _) -> {}, kept))
                .isEqualTo(1);
    }

    @Test
    void timeIsRefusedIfTheArchiveHadCommitsBeforeTheirDates(@TempDir Path location) throws IOException {
        try (ObjectStore other = ObjectStore.open(StoreSettings.of(location.toString()))) {
            // By the cluster's time everything has happened a day earlier than by the leader's clock.
            Archive copy = copyWithBackupOfYesterday(other);
            Instant end = backup.startedAt().minus(Duration.ofHours(23));
            WalPosition stored = archive.wal().end().orElseThrow();
            copy.wal().putCompleteness(new WalArchive.Completeness(stored, end, stored));

            assertThatThrownBy(() -> positionOf(end, copy))
                    .hasMessageContainingAll("a leader's clock was wrong", "target-index");
        }
    }

    /** The WAL is new, so a clock that was further behind would put its commits into the future. */
    @ParameterizedTest
    @ValueSource(longs = {300_000, -9_000})
    void timeIsThatOfTheClusterWhileTheLeadersClockIsSteadilyWrong(long aheadMillis, @TempDir Path location)
            throws IOException {
        try (ObjectStore other = ObjectStore.open(StoreSettings.of(location.toString()))) {
            Archive copy = copyWithBackupOfYesterday(other);
            var offset = new ClockOffset(aheadMillis, aheadMillis);
            copy.wal().clocks().put(new ClockRecords.Entry(1, 1, backup.startLsn(), offset));
            WalPosition stored = archive.wal().end().orElseThrow();
            copy.wal().putCompleteness(new WalArchive.Completeness(stored, idle.minusMillis(aheadMillis), stored));

            assertThat(positionOf(afterTwo.minusMillis(aheadMillis), copy)).isEqualTo(positionOf(afterTwo, archive));
        }
    }

    @Test
    void offsetOfAClockEndsWithItsTimelineOrAnEntryThatReplacesIt(@TempDir Path location) throws IOException {
        try (ObjectStore other = ObjectStore.open(StoreSettings.of(location.toString()))) {
            WalArchive wal = Archive.create(other, archive.info(), Keys.NONE).wal();
            var ahead = new ClockOffset(60_000, 60_000);
            wal.putHistories(Map.of(3, "1\t0/100\treason\n2\t0/200\treason\n"));
            wal.clocks().put(new ClockRecords.Entry(2, 1, new WalPosition(0x180), new ClockOffset(-60_000, 0)));
            wal.clocks().put(new ClockRecords.Entry(2, 2, new WalPosition(0x100), ahead));

            assertThat(List.of(0x100L, 0x108L, 0x200L, 0x208L))
                    .map(LeaderClocks.read(wal)::at)
                    .containsExactly(ClockOffset.NONE, ahead, ahead, ClockOffset.NONE);
        }
    }

    /** Slow uploads store such commits too, before the record of that date can be written. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void commitsAfterTheDateOfTheArchiveProveNoWrongClock(boolean isOfEarlierRelease, @TempDir Path location)
            throws IOException {
        try (ObjectStore other = ObjectStore.open(StoreSettings.of(location.toString()))) {
            Archive copy = copyWithBackupOfYesterday(other);
            Instant date = backup.startedAt().minusSeconds(60);
            WalPosition decided = isOfEarlierRelease ? null : backup.startLsn();
            copy.wal()
                    .putCompleteness(
                            new WalArchive.Completeness(archive.wal().end().orElseThrow(), date, decided));

            assertThat(positionOf(afterTwo, copy)).isEqualTo(positionOf(afterTwo, archive));
        }
    }

    private static Archive copyWithBackupOfYesterday(ObjectStore other) throws IOException {
        Archive copy = Archive.create(other, archive.info(), Keys.NONE);
        for (WalObject object : archive.wal().objects()) {
            other.put(object.key(), store.get(object.key()).orElseThrow());
        }
        Instant start = backup.startedAt().minus(Duration.ofDays(1));
        try (var files = copy.writeBackup("one")) {
            copy.commit(new BaseBackup(
                    "one", null, 1, start, start, 1, backup.startLsn(), backup.endLsn(), 0, files.finish(), false));
        }
        return copy;
    }

    private static WalPosition positionOf(Instant time, Archive source) throws IOException {
        RestorePlan plan = new Planner(source, Optional.empty()).plan(new RestoreTarget.Time(time));
        return new TimeSearch(TestPostgres.VERSION, plan, (RestorePlan.AtTime) plan.stop())
                .run(source.wal(), (_, _, _) -> {});
    }

    @Test
    void interruptedReplayContinuesWithoutFetchingTheBaseBackup() throws IOException {
        interruptReplay();
        Set<String> phases = new HashSet<>();

        assertThat(restore(
                        new RestoreTarget.End(),
                        (phase, _, _) -> phases.add(phase),
                        "SELECT count(*) FROM public.numbers"))
                .isEqualTo(LAST + 1);
        assertThat(phases).containsExactly(Restoration.REPLAYING);
    }

    /** Like 045 of PostgreSQL's recovery tests. */
    @Test
    void restartpointsRecycleSegmentsWhileTheReplayFetchesOthers() throws IOException {
        RestorePlan plan = new Planner(archive, Optional.empty()).plan(new RestoreTarget.End());
        try (var server = server(Map.of("fsync", "off", "min_wal_size", "32MB", "max_wal_size", "32MB"));
                var restoration = new Restoration(archive, plan, server, (_, _, _) -> {}, true)) {
            var _ = restoration.run();

            try (PostgresSession session = server.session(STEP_MAX)) {
                session.execute("CHECKPOINT"); // Ends the running restartpoint.
                assertThat(session.single("SELECT restartpoints_req > 0 FROM pg_stat_checkpointer"))
                        .isEqualTo("t");
                assertThat(session.rows("TABLE public.numbers")).hasSize(LAST + 1);
            }
        }
    }

    @Test
    void interruptedDownloadContinuesWithoutThePiecesThatItHas() throws IOException {
        JobProgress failing = (_, doneBytes, _) -> {
            if (doneBytes > 0) {
                throw new IllegalStateException("interrupted");
            }
        };
        assertThatThrownBy(() -> restore(new RestoreTarget.End(), failing, "SELECT 1"))
                .hasMessage("interrupted");

        try (Closeable _ = without("origin/base/" + backup.id() + "/base.tar.zst.000000")) {
            assertThat(restore(new RestoreTarget.End())).isEqualTo(LAST);
        }
        assertThat(folder.resolve("download")).doesNotExist();
    }

    @Test
    void keptDownloadGivesWayToAnotherBackupAndToAShortDisk() throws IOException {
        var download = new KeptDownload(DataFolder.at(folder));
        Path other = Files.createDirectories(folder.resolve("download/other"));

        Path piece = Files.write(
                download.prepare(backup, backup.storedBytes()).orElseThrow().resolve("piece"), new byte[10]);
        assertThat(other).doesNotExist();
        assertThat(download.prepare(backup, backup.storedBytes() - 10)).isPresent();
        assertThat(piece).exists();
        assertThat(download.prepare(backup, backup.storedBytes() - 11)).isEmpty();
        assertThat(piece).doesNotExist();
    }

    @Test
    void interruptedReplayIsDiscardedForAnEarlierTarget() throws IOException {
        interruptReplay();

        assertThat(restore(new RestoreTarget.Time(afterTwo))).isEqualTo(2);
    }

    /** Stops the restore when PostgreSQL has begun its replay, and cannot have the last segment yet. */
    private void interruptReplay() {
        Path label = DataFolder.at(folder).data().resolve("backup_label");
        JobProgress failing = (phase, _, _) -> {
            if (phase.equals(Restoration.REPLAYING)) {
                await().atMost(STEP_MAX).until(() -> !Files.exists(label));
                throw new IllegalStateException("interrupted");
            }
        };
        assertThatThrownBy(() -> restore(new RestoreTarget.End(), failing, "SELECT 1"))
                .hasMessage("interrupted");
    }

    @Test
    void latestArchiveIsTheNewestWithABackupForTheTarget() throws IOException {
        Archive newer = Archive.create(
                store,
                new ArchiveInfo(ArchiveInfo.VERSION, "newer", "test", "1", 17, afterTwo.plusNanos(1)),
                Keys.NONE);
        assertThat(latest(new RestoreTarget.End())).isEqualTo("origin");
        try (var files = newer.writeBackup("one")) {
            newer.commit(new BaseBackup(
                    "one", null, 1, idle, idle, 1, backup.startLsn(), backup.endLsn(), 0, files.finish(), false));
        }

        assertThat(latest(new RestoreTarget.End())).isEqualTo("newer");
        assertThat(latest(new RestoreTarget.Time(afterTwo))).isEqualTo("origin");
        assertThatThrownBy(() -> latest(new RestoreTarget.Time(newer.info().createdAt())))
                .hasMessageContaining("another history");
        assertThatThrownBy(() -> latest(new RestoreTarget.Time(Instant.EPOCH))).hasMessageContaining("no archive has");
    }

    private static String latest(RestoreTarget target) throws IOException {
        return RestoreSettings.latest(store, Keys.NONE, Optional.empty(), target)
                .info()
                .id();
    }

    @Test
    void timeBeforeTheFirstBackupIsRefused() {
        assertThatThrownBy(() -> restore(new RestoreTarget.Time(backup.startedAt())))
                .hasMessageContaining("is before the end of base backup " + backup.id());
    }

    @Test
    void postgresFindsARestorePointThatTheArchiveDoesNotList() throws IOException {
        assertThat(restore(new RestoreTarget.Name("before 5"))).isEqualTo(4);
        assertThatThrownBy(() -> restore(new RestoreTarget.Name("it's absent"))).hasMessageContaining("is neither");
    }

    @Test
    void missingSegmentIsNamedUnlessTheTargetIsBeforeIt() throws IOException {
        String segment = WalFeed.name(
                archive.wal().objects().reversed().get(LAST - 5).start().segment());
        try (Closeable _ = withoutSegmentOf(5)) {
            assertThatThrownBy(() -> restore(new RestoreTarget.End())).hasMessageContaining(segment);
            assertThatThrownBy(() -> restore(new RestoreTarget.Time(idle))).hasMessageContaining(segment);
            assertThat(restore(new RestoreTarget.Time(afterTwo))).isEqualTo(2);
        }
    }

    @Test
    void lossOfTheLastSegmentIsNoticed() throws IOException {
        try (Closeable _ = withoutSegmentOf(LAST)) {
            assertThatThrownBy(() -> restore(new RestoreTarget.End()))
                    .hasMessageContaining("the archive lacks the WAL");
        }
    }

    @Test
    void sidecarVerifiesRepeatedly() throws IOException {
        try (TestSidecar sidecar = TestSidecar.start(folder)) {
            Path scratch = sidecar.dataFolder().resolve(ScratchVerifier.FOLDER);
            var verifier = new ScratchVerifier(
                    scratch,
                    parameters -> PostgresServer.sidecar(
                            new PostgresServer.Settings(scratch, folder.resolve("s/verify"), 10, parameters),
                            sidecar.controlFolder().resolve(ScratchVerifier.FOLDER),
                            TestPostgres.VERSION));
            for (int i = 0; i < 2; i++) {
                assertThat(verifier.verify(archive, backup, (_, _, _) -> {})).contains("2 databases answer");
                assertThat(scratch).doesNotExist();
            }
        }
    }

    @Test
    void archiveOfAnotherVersionIsRefused(@TempDir Path elsewhere) throws IOException {
        RestorePlan plan = new Planner(archive, Optional.empty()).plan(new RestoreTarget.End());
        var settings = new PostgresServer.Settings(elsewhere.resolve("d"), elsewhere.resolve("s"), 10, Map.of());
        try (var server = PostgresServer.sidecar(settings, elsewhere.resolve("c"), TestPostgres.OTHER_VERSION)) {
            assertThatThrownBy(() -> new Restoration(archive, plan, server, (_, _, _) -> {}, true))
                    .hasMessageContaining(
                            "is of PostgreSQL %s, but this node runs %s",
                            TestPostgres.VERSION, TestPostgres.OTHER_VERSION);
        }
    }
}
