package io.omnisql.node.restore;

import io.omnisql.backup.archive.Archive;
import io.omnisql.backup.archive.BaseBackup;
import io.omnisql.backup.archive.WalPosition;
import io.omnisql.node.backup.JobProgress;
import io.omnisql.node.replication.wal.InvalidWal;
import io.omnisql.node.replication.wal.Lsn;
import io.omnisql.node.replication.wal.RecordListener;
import io.omnisql.node.replication.wal.WalParser;
import io.omnisql.postgres.server.ArchiveRecovery;
import io.omnisql.postgres.server.ControlFile;
import io.omnisql.postgres.server.DataFolder;
import io.omnisql.postgres.server.PostgresServer;
import io.omnisql.postgres.server.PreparedTransactions;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.locks.LockSupport;

/** One run of a {@link RestorePlan} in the folder of a PostgreSQL server. Used by one thread; an interrupt cancels it. */
final class Restoration implements AutoCloseable {
    /** The phases that the progress names. */
    static final String FETCHING = "fetching";

    static final String SEARCHING = "searching";
    static final String REPLAYING = "replaying";

    /** A verification shares the disk with a running node. */
    private static final long FREE_BYTES_MIN = 256L << 20;

    private static final long REPORT_BYTES = 8L << 20;
    private static final Duration POLL = Duration.ofMillis(5);

    /** Between two segments PostgreSQL may write a whole checkpoint. */
    private static final Duration STANDSTILL_MAX = Duration.ofHours(1);

    private static final String TARGET_TIMELINE = "recovery_target_timeline";
    private static final String TARGET_MISSING = "recovery ended before configured recovery target was reached";

    private final Archive archive;
    private final RestorePlan plan;
    private final PostgresServer server;
    private final JobProgress progress;
    private final ArchiveRecovery recovery;
    private final KeptDownload download;
    private final boolean keepsDownload;
    private long reportedBytes;

    /** Stops the server, and finds the position of a target time. With {@code keepsDownload} the next run can continue this one's download. */
    Restoration(Archive archive, RestorePlan plan, PostgresServer server, JobProgress progress, boolean keepsDownload)
            throws IOException {
        int archived = archive.info().postgresVersion();
        if (archived != server.version().major()) {
            throw new IOException(
                    "the archive " + archive.info().id() + " is of PostgreSQL " + archived + ", but this node runs "
                            + server.version() + ". Restore it into a cluster of version " + archived);
        }
        server.kill();
        this.archive = archive;
        this.plan = plan.stop() instanceof RestorePlan.AtTime time
                ? RestorePlan.until(
                        plan.backup(), new TimeSearch(server.version(), plan, time).run(archive.wal(), progress))
                : plan;
        this.server = server;
        this.progress = progress;
        this.recovery = new ArchiveRecovery(server);
        this.download = new KeptDownload(server.files());
        this.keepsDownload = keepsDownload;
    }

    /**
     * Continues an interrupted replay of this plan, or replaces the server's data. Returns the position at which the recovery has ended.
     * PostgreSQL runs as a primary then.
     */
    WalPosition run() throws IOException {
        SortedMap<String, byte[]> histories = archive.wal().histories();
        String timeline = targetTimeline(histories);
        try (WalFeed feed = prepare(ReplayRecord.of(archive, plan, timeline), histories)) {
            if (plan.stop() instanceof RestorePlan.AtName point) {
                return recoverTo(point, timeline, feed);
            }
            boolean isRecovered = recover(Map.of(TARGET_TIMELINE, timeline), feed, true);
            feed.checkFetches();
            if (!isRecovered) {
                throw recoveryFailure();
            }
            WalPosition end = WalPosition.parse(recovery.end());
            checkNothingFollows(end);
            return end;
        }
    }

    private WalFeed prepare(ReplayRecord replay, SortedMap<String, byte[]> histories) throws IOException {
        DataFolder files = server.files();
        if (replay.canContinueIn(files)) {
            replay.writeTo(files);
            ControlFile control = files.control();
            return new WalFeed(
                    archive.wal(),
                    recovery.spool(),
                    plan,
                    control.redo() / Lsn.SEGMENT_BYTES,
                    control.checkpoint() / Lsn.SEGMENT_BYTES + 1);
        }
        fetchBaseBackup(histories);
        replay.writeTo(files);
        return new WalFeed(
                archive.wal(),
                recovery.spool(),
                plan,
                plan.firstSegment(),
                plan.backup().endLsn().segment());
    }

    /** Replaces the server's data by the base backup and these history files. */
    void fetchBaseBackup(SortedMap<String, byte[]> histories) throws IOException {
        DataFolder files = server.files();
        ReplayRecord.deleteFrom(files);
        files.deleteAll();
        Optional<Path> copies = prepareDownload();
        checkDisk(plan.backup().databaseBytes());
        files.stageBaseBackup(folder -> unpack(folder, copies, histories));
        files.replaceByStaged();
        PreparedTransactions.deleteFutureFiles(files, segment -> plan.read(archive.wal(), segment));
    }

    private Optional<Path> prepareDownload() throws IOException {
        if (!keepsDownload) {
            download.delete();
            return Optional.empty();
        }
        BaseBackup backup = plan.backup();
        long walBytes = backup.endLsn().bytes() - backup.startLsn().bytes();
        // The reserves cover the file system's overhead, and the segments that are fetched ahead.
        long neededBytes = backup.databaseBytes() + backup.databaseBytes() / 100 + walBytes + 2 * FREE_BYTES_MIN;
        return download.prepare(backup, server.files().usableBytes() - neededBytes);
    }

    /** PostgreSQL removes the label when all files are on the disk. From then on the next attempt continues the replay. */
    private void deleteDownloadIfUnneeded() throws IOException {
        if (!Files.exists(server.files().data().resolve("backup_label"))) {
            download.delete();
        }
    }

    /** Without its history PostgreSQL would take the start of a timeline for the end of the WAL. */
    private String targetTimeline(SortedMap<String, byte[]> histories) throws IOException {
        int timeline = archive.wal().timelineBefore(plan.end());
        if (timeline <= plan.backup().timeline()) {
            return "current";
        }
        String file = String.format(Locale.ROOT, "%08X.history", timeline);
        if (!histories.containsKey(file)) {
            throw new IOException("the archive lacks timelines/" + file);
        }
        return Integer.toString(timeline);
    }

    private void unpack(Path folder, Optional<Path> copies, SortedMap<String, byte[]> histories) throws IOException {
        BaseBackup backup = plan.backup();
        progress.report(FETCHING, 0, backup.databaseBytes());
        try (InputStream manifest = archive.readManifest(backup);
                var extraction = new BaseExtraction(folder, new BackupManifest(manifest), this::fetched);
                InputStream tar = archive.readBase(backup, copies)) {
            extraction.extract(tar);
        } catch (IOException e) {
            throw new IOException("base backup " + backup.id() + ": " + e.getMessage(), e);
        }
        for (Map.Entry<String, byte[]> history : histories.entrySet()) {
            Files.write(
                    folder.resolve("pg_wal").resolve(Path.of(history.getKey()).getFileName()), history.getValue());
        }
    }

    private void fetched(long bytes) throws IOException {
        if (bytes - reportedBytes >= REPORT_BYTES) {
            reportedBytes = bytes;
            checkDisk(0);
            progress.report(FETCHING, bytes, Math.max(bytes, plan.backup().databaseBytes()));
        }
    }

    private void checkDisk(long neededBytes) throws IOException {
        long free = server.files().usableBytes();
        if (free < neededBytes + FREE_BYTES_MIN) {
            throw new IOException("the disk has " + (free >> 20) + " MiB free, and needs at least "
                    + ((neededBytes + FREE_BYTES_MIN) >> 20) + " MiB");
        }
    }

    /** WAL after the restore point may be damaged. */
    private WalPosition recoverTo(RestorePlan.AtName point, String timeline, WalFeed feed) throws IOException {
        if (recover(Map.of(TARGET_TIMELINE, timeline, "recovery_target_name", point.name()), feed, false)) {
            return WalPosition.parse(recovery.end());
        }
        feed.checkFetches();
        throw server.endCause().contains(TARGET_MISSING) ? new IOException(point.ifMissing()) : recoveryFailure();
    }

    /** Returns whether PostgreSQL has become a primary. */
    private boolean recover(Map<String, String> target, WalFeed feed, boolean needsAllWal) throws IOException {
        feed.advance();
        recovery.start(target);
        long taken = -1;
        long takenNanos = System.nanoTime();
        while (recovery.state() == ArchiveRecovery.State.RECOVERING) {
            if (needsAllWal) {
                feed.checkFetches();
            }
            if (feed.taken() != taken) {
                deleteDownloadIfUnneeded();
                taken = feed.taken();
                takenNanos = System.nanoTime();
                checkDisk(0);
                progress.report(REPLAYING, taken * Lsn.SEGMENT_BYTES, feed.total() * Lsn.SEGMENT_BYTES);
            }
            feed.advance();
            takenNanos = feed.isFetching() ? System.nanoTime() : takenNanos;
            pause(takenNanos);
        }
        deleteDownloadIfUnneeded();
        return recovery.state() == ArchiveRecovery.State.RECOVERED;
    }

    private static void pause(long progressNanos) throws IOException {
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedIOException("the restore was cancelled");
        }
        if (System.nanoTime() - progressNanos > STANDSTILL_MAX.toNanos()) {
            throw new IOException(
                    "PostgreSQL's recovery has taken no WAL for " + STANDSTILL_MAX.toMinutes() + " minutes");
        }
        LockSupport.parkNanos(POLL.toNanos());
    }

    /** The data may be the cause, so the next attempt does not continue with them. */
    private IOException recoveryFailure() throws IOException {
        ReplayRecord.deleteFrom(server.files());
        return new IOException("PostgreSQL's recovery has failed. " + server.endCause());
    }

    /** PostgreSQL takes any invalid record for the end of the WAL. Only the beginning of one record may follow its end. */
    private void checkNothingFollows(WalPosition end) throws IOException {
        var parser = new WalParser(server.version(), end.bytes(), 0, RecordListener.NONE);
        String early = "PostgreSQL's recovery has ended at " + end + " instead of " + plan.end() + ", in WAL segment "
                + WalFeed.name(end.segment());
        try {
            while (parser.position() < plan.end().bytes() && parser.end() == end.bytes()) {
                long segment = new WalPosition(parser.position()).segment();
                int offset = (int) (parser.position() % Lsn.SEGMENT_BYTES);
                parser.read(plan.read(archive.wal(), segment).position(offset));
            }
        } catch (InvalidWal e) {
            throw new IOException(early + ": " + e.getMessage(), e);
        }
        if (parser.end() != end.bytes()) {
            throw new IOException(early);
        }
    }

    /** See {@link ArchiveRecovery#stopWithoutHistory}. */
    void stopWithoutHistory() throws IOException {
        ReplayRecord.deleteFrom(server.files());
        recovery.stopWithoutHistory();
    }

    /** Stops PostgreSQL if it still runs. Its data stay. */
    @Override
    public void close() throws IOException {
        boolean wasInterrupted = Thread.interrupted();
        try {
            recovery.close();
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
