package io.omnisql.backup.leader;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

import io.omnisql.backup.archive.Archive;
import io.omnisql.backup.archive.Catalog;
import io.omnisql.backup.archive.IncompatibleArchive;
import io.omnisql.backup.archive.Keys;
import io.omnisql.backup.archive.WalArchive;
import io.omnisql.backup.archive.WalArchive.Completeness;
import io.omnisql.backup.archive.WalObject;
import io.omnisql.backup.archive.WalPosition;
import io.omnisql.backup.archive.WalWriter;
import io.omnisql.backup.store.ObjectStore;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Stores the decided WAL every second, from the end of the archive on. If the node no longer has that WAL, a new run begins with the
 * next segment. Two archivers may overlap after a change of the leader, because both store the same bytes. Thread-safe.
 */
final class WalArchiver {
    private static final System.Logger LOG = System.getLogger(WalArchiver.class.getName());
    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final Duration COMPLETENESS_PERIOD = Duration.ofSeconds(3);
    private static final Duration POLL = Duration.ofMillis(50);
    private static final Duration UPLOAD_WAIT = Duration.ofMillis(400);
    private static final Duration FAILING_MAX = Duration.ofSeconds(10);
    private static final int DELETIONS_MAX = 64;

    private final Cluster cluster;
    private final ObjectStore store;
    private final Keys keys;
    private final Lifetime lifetime;

    /** A listing during which parts are deleted could miss both them and the object that has replaced them. */
    private final Object listing = new Object();

    /** Parts that it does not get to are left to the retention. */
    private final Executor deletions = new ThreadPoolExecutor(
            0,
            1,
            1,
            TimeUnit.MINUTES,
            new ArrayBlockingQueue<>(DELETIONS_MAX),
            Thread.ofPlatform().name("backup-deletions").daemon().factory(),
            new ThreadPoolExecutor.DiscardPolicy());

    private volatile long stored;
    private volatile long newRunStart;
    private volatile Instant caughtUpAt = Instant.now();
    private volatile Instant completeAt = Instant.EPOCH;
    private volatile Instant advancedAt = Instant.EPOCH;
    private volatile Instant awaited = Instant.EPOCH;
    private volatile @Nullable Problem problem;
    private @Nullable Stream stream; // Null after a failure. Only for the thread that archives.

    WalArchiver(Cluster cluster, ObjectStore store, Keys keys, Lifetime lifetime) {
        this.cluster = cluster;
        this.store = store;
        this.keys = keys;
        this.lifetime = lifetime;
    }

    /** The position before which the archive needs no more WAL; 0 until the store has answered. */
    long stored() {
        return stored;
    }

    /** Where this archiver has last begun a new run; 0 if it has only continued one. */
    long newRunStart() {
        return newRunStart;
    }

    /** When all WAL that was decided was last in the store. */
    Instant caughtUpAt() {
        return caughtUpAt;
    }

    /** The latest time that the archive itself names as complete, and that a restore can therefore reach. */
    Instant completeAt() {
        return completeAt;
    }

    @Nullable
    Problem problem() {
        return problem;
    }

    /** Whether the store takes WAL, if perhaps slowly or with single failures. */
    boolean isWorking() {
        return stored > 0 && (problem == null || Instant.now().isBefore(advancedAt.plus(FAILING_MAX)));
    }

    /** Lists the archive. */
    Catalog catalog(Archive archive) throws IOException {
        synchronized (listing) {
            return archive.catalog();
        }
    }

    /** Waits until the archive has all WAL that was decided before the call. */
    void awaitComplete(Duration timeout) throws IOException {
        Instant now = Instant.now();
        awaited = now;
        long deadline = System.nanoTime() + timeout.toNanos();
        while (completeAt.isBefore(now)) {
            if (System.nanoTime() - deadline > 0) {
                Problem cause = problem;
                throw new IOException(
                        "The WAL was not archived in time" + (cause == null ? "" : ": " + cause.message()));
            }
            lifetime.pause(POLL);
        }
    }

    /** Archives until the term ends, and once more after that. */
    void run() {
        long begun;
        do {
            begun = System.nanoTime();
            round();
        } while (!lifetime.endsWithin(PERIOD.minusNanos(System.nanoTime() - begun)));
        round();
    }

    private void round() {
        Problem before = problem;
        try {
            if (stream == null) {
                stream = open();
            }
            if (!stream.storeDecided()) {
                return;
            }
            problem = null;
            if (before != null) {
                LOG.log(INFO, "The WAL is archived again");
            }
        } catch (IOException | RuntimeException e) {
            if (stream != null) {
                stream.writer.abandon(FAILING_MAX);
            }
            stream = null;
            Problem found = Problem.of(e, before);
            problem = found;
            if ((before == null || before.code() != found.code()) && !lifetime.hasEnded()) {
                LOG.log(WARNING, "The WAL cannot be archived: code=" + found.code() + " cause=" + found.message());
            }
        }
    }

    private Stream open() throws IOException {
        WalArchive archive = Archive.create(store, cluster.archiveInfo(), keys).wal();
        long end = archive.end().map(WalPosition::bytes).orElse(0L);
        WalReader reader = cluster.readWal();
        long decided = cluster.decidedPosition();
        if (end > decided) {
            throw new IncompatibleArchive("The archive has WAL up to " + new WalPosition(end)
                    + ", which this cluster has not written; choose another location");
        }
        long start = Math.max(end, newRunStart);
        if (start == 0 || start < reader.start()) {
            start = WalPosition.nextSegmentStart(decided);
            newRunStart = start;
            if (end > 0) {
                LOG.log(
                        WARNING,
                        "The archive has a gap, so a new base backup follows: from=" + new WalPosition(end) + " until="
                                + new WalPosition(start));
            }
        }
        stored = start;
        return new Stream(archive, reader, start);
    }

    private void deleteParts(WalArchive archive, WalObject merged) {
        synchronized (listing) {
            try {
                archive.deletePartsIn(merged);
            } catch (IOException e) {
                LOG.log(INFO, "Replaced parts of the WAL stay until the retention runs: cause=" + e.getMessage());
            }
        }
    }

    /** The way from the log to the store. */
    private final class Stream {
        private final WalArchive archive;
        private final WalReader reader;
        private final WalWriter writer;
        private int timeline;

        /** Holds as soon as its position is stored. */
        private @Nullable Completeness pending;

        /** The WAL that had been read at some time, and is not all stored yet. */
        private @Nullable Completeness goal;

        Stream(WalArchive archive, WalReader reader, long start) {
            this.archive = archive;
            this.reader = reader;
            this.writer = new WalWriter(
                    archive, start, start, merged -> deletions.execute(() -> deleteParts(archive, merged)));
        }

        /** Returns whether the archive has caught up with this round or an earlier one. Slow uploads go on into the next round. */
        boolean storeDecided() throws IOException {
            Instant now = Instant.now();
            boolean isDue = now.isAfter(completeAt.plus(COMPLETENESS_PERIOD)) || awaited.isAfter(completeAt);
            // A deposed leader must not claim that the cluster had no more WAL.
            if (pending == null && isDue && cluster.confirmLeadership()) {
                pending = new Completeness(new WalPosition(cluster.decidedPosition()), now);
            }
            long decided = cluster.decidedPosition();
            while (writer.position() < decided && reader.appendTo(writer)) {
                if (writer.position() == writer.segmentEnd()) {
                    send();
                    boolean _ = awaitUploads(Duration.ZERO);
                }
            }
            Completeness next = goal == null ? new Completeness(new WalPosition(writer.position()), now) : goal;
            // A part would compete with the running uploads, and its segment would soon replace it.
            if (lifetime.hasEnded() || awaitUploads(UPLOAD_WAIT)) {
                send();
                boolean _ = awaitUploads(lifetime.hasEnded() ? FAILING_MAX : UPLOAD_WAIT);
            }
            recordCompleteness();
            boolean isReached = next.lsn().bytes() <= writer.stored();
            if (isReached) {
                caughtUpAt = writer.stored() == writer.position() ? now : next.at();
            }
            goal = isReached ? null : next;
            return isReached;
        }

        private boolean awaitUploads(Duration timeout) throws IOException {
            try {
                return writer.awaitUploads(timeout);
            } finally {
                if (writer.stored() > stored) {
                    stored = writer.stored();
                    advancedAt = Instant.now();
                }
            }
        }

        private void recordCompleteness() throws IOException {
            if (pending != null && pending.lsn().bytes() <= writer.stored()) {
                archive.putCompleteness(new WalPosition(writer.stored()), pending.at());
                completeAt = pending.at();
                pending = null;
            }
        }

        private void send() throws IOException {
            if (writer.position() == writer.stored()) {
                return;
            }
            if (reader.timeline() != timeline) {
                archive.putHistories(cluster.histories());
                timeline = reader.timeline();
            }
            writer.send(timeline);
        }
    }
}
