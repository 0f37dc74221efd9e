package io.omnisql.backup.leader;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

import io.omnisql.backup.archive.Archive;
import io.omnisql.backup.archive.Catalog;
import io.omnisql.backup.archive.ClockOffset;
import io.omnisql.backup.archive.IncompatibleArchive;
import io.omnisql.backup.archive.Keys;
import io.omnisql.backup.archive.WalArchive;
import io.omnisql.backup.archive.WalObject;
import io.omnisql.backup.archive.WalPosition;
import io.omnisql.backup.archive.WalWriter;
import io.omnisql.backup.store.ObjectStore;
import io.omnisql.base.time.ClusterTime;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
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
    private final TermWaits lifetime;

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
    private volatile long caughtUpNanos = System.nanoTime();
    private volatile Instant completeAt = Instant.EPOCH;
    private volatile long completeNanos = caughtUpNanos - COMPLETENESS_PERIOD.toNanos();
    private volatile long advancedNanos = caughtUpNanos - FAILING_MAX.toNanos();
    private volatile long awaitedNanos = completeNanos;
    private volatile @Nullable Problem problem;
    private @Nullable Stream stream; // Null after a failure. Only for the thread that archives.
    private @Nullable ClockRecorder clock; // Null until the cluster's time is known. Only for that thread.
    private long inherited = -1; // Where the archive ended when the store first answered. Only for that thread.

    /** The end of the WAL at a moment, which is given as a date for the archive and by {@link System#nanoTime}. */
    private record Mark(long position, Instant at, long nanos) {}

    WalArchiver(Cluster cluster, ObjectStore store, Keys keys, TermWaits lifetime) {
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

    /** How long ago all WAL that was decided was last in the store. */
    Duration lag() {
        return Duration.ofNanos(System.nanoTime() - caughtUpNanos);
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
        return stored > 0 && (problem == null || System.nanoTime() - advancedNanos < FAILING_MAX.toNanos());
    }

    /** Lists the archive. */
    Catalog catalog(Archive archive) throws IOException {
        synchronized (listing) {
            return archive.catalog(cluster.time());
        }
    }

    /** Waits until the archive has all WAL that was decided before the call. */
    void awaitComplete(Duration timeout) throws IOException {
        long now = System.nanoTime();
        awaitedNanos = now;
        long deadline = now + timeout.toNanos();
        while (completeNanos - now < 0) {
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
            compareClocks();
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

    /** Needs no store, so that a change during its outage is recorded later. */
    private void compareClocks() {
        long decided = cluster.decidedPosition();
        ClusterTime time = cluster.time(Duration.ZERO);
        Instant own = Instant.now();
        var reading = new ClockRecorder.Reading(decided, ClockOffset.of(own, time), own, System.nanoTime());
        Optional<Cluster.Timeline> timeline = cluster.timeline();
        if (!time.isConfirmed() || timeline.isEmpty()) {
            return;
        }
        if (clock == null) {
            clock = new ClockRecorder(timeline.get(), reading);
        } else {
            clock.observe(reading);
        }
    }

    /** The earliest time that it may be. A date that is too late would promise a restore more than the archive has. */
    private Instant earliestTime() {
        ClusterTime time = cluster.time(Duration.ZERO);
        return time.isConfirmed() ? time.reached() : Collections.min(List.of(Instant.now(), time.now()));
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
        inherited = inherited < 0 ? end : inherited;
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
        private @Nullable Mark pending;

        /** The WAL that had been read at some time, and is not all stored yet. */
        private @Nullable Mark goal;

        Stream(WalArchive archive, WalReader reader, long start) {
            this.archive = archive;
            this.reader = reader;
            this.writer = new WalWriter(
                    archive, start, start, merged -> deletions.execute(() -> deleteParts(archive, merged)));
        }

        /** Returns whether the archive has caught up with this round or an earlier one. Slow uploads go on into the next round. */
        boolean storeDecided() throws IOException {
            if (clock != null) { // First, so that a restore finds the offset of the WAL that follows.
                clock.store(archive.clocks(), inherited);
            }
            long now = System.nanoTime();
            Instant date = earliestTime();
            boolean isDue = now - completeNanos >= COMPLETENESS_PERIOD.toNanos() || awaitedNanos - completeNanos > 0;
            // A deposed leader must not claim that the cluster had no more WAL.
            if (pending == null && isDue && cluster.confirmLeadership()) {
                pending = new Mark(cluster.decidedPosition(), date, now);
            }
            long decided = cluster.decidedPosition();
            while (writer.position() < decided && reader.appendTo(writer)) {
                if (writer.position() == writer.segmentEnd()) {
                    send();
                    boolean _ = awaitUploads(Duration.ZERO);
                }
            }
            Mark next = goal == null ? new Mark(writer.position(), date, now) : goal;
            // A part would compete with the running uploads, and its segment would soon replace it.
            if (lifetime.hasEnded() || awaitUploads(UPLOAD_WAIT)) {
                send();
                boolean _ = awaitUploads(lifetime.hasEnded() ? FAILING_MAX : UPLOAD_WAIT);
            }
            recordCompleteness();
            boolean isReached = next.position() <= writer.stored();
            if (isReached) {
                caughtUpNanos = writer.stored() == writer.position() ? now : next.nanos();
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
                    advancedNanos = System.nanoTime();
                }
            }
        }

        private void recordCompleteness() throws IOException {
            if (pending != null && pending.position() <= writer.stored()) {
                archive.putCompleteness(new WalArchive.Completeness(
                        new WalPosition(writer.stored()), pending.at(), new WalPosition(pending.position())));
                completeAt = pending.at();
                completeNanos = pending.nanos();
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
