package io.omnisql.node.replication.primary;

import io.omnisql.base.concurrent.Periodic;
import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.node.replication.decided.LogEntry;
import io.omnisql.node.replication.decided.WalProgress;
import io.omnisql.node.replication.role.LeaderLease;
import io.omnisql.node.replication.wal.Lsn;
import io.omnisql.postgres.server.PostgresServer;
import io.omnisql.postgres.server.PrimaryTuning;
import io.omnisql.session.cluster.Primary;
import io.omnisql.session.cluster.Term;
import io.omnisql.session.cluster.WatchedWrite;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** One run of this node's PostgreSQL as the primary, over one or more epochs. Thread-safe. */
public final class RunningPrimary implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger(RunningPrimary.class);
    private static final Duration SESSION_MAX = Duration.ofSeconds(30);
    private static final Duration TUNING_PERIOD = Duration.ofSeconds(1);

    /** Keeps the list of unchecked commits short while nobody asks. */
    private static final Duration VISIBILITY_PERIOD = Duration.ofMillis(500);

    /** COPY slows down before the commits of others must wait for the standbys. */
    private static final Duration COPY_LAG_MAX = Duration.ofSeconds(1);

    private static final long COPY_BACKLOG_BYTES_MAX = 4L << 20;

    private final PostgresServer server;
    private final @Nullable LongConsumer earlyBytes;
    private final CommitVisibility visibility = new CommitVisibility();
    private final GroupCommit groupCommit = new GroupCommit();
    private final Periodic tuning = new Periodic();
    private final Periodic checks = new Periodic();
    private final WalThrottle throttle = new WalThrottle(this::pauseAt);
    private final StreamCheck streamCheck;
    private final Rounds barriers;
    private final Rounds throttling;
    private final Rounds visibilityChecks;
    private final AtomicReference<@Nullable CompletableFuture<Void>> capacity = new AtomicReference<>();
    private final AtomicBoolean barrierNeedsIds = new AtomicBoolean();
    private final BlockingQueue<Integer> drops = new LinkedBlockingQueue<>();
    private final Object endChanged = new Object();
    private volatile @Nullable WalStream stream;
    private volatile @Nullable EarlyReader reader;
    private volatile long end;
    private volatile StandbyLag lag = StandbyLag.NONE;
    private volatile long archiveLimit = Long.MAX_VALUE;
    private volatile long waitsCutShort;
    private volatile long catalogXmin;
    private volatile boolean hasEnded;
    private @Nullable CompletableFuture<Void> preparation; // Guarded by this.

    /** Only the thread that tunes uses this; 0 while unknown. */
    private long flushedAtLastTuning;

    /**
     * Opens the node's sessions on a PostgreSQL that has ended its recovery.
     *
     * @param earlyBytes counts what the {@link EarlyReader} appends; null for a primary without one
     */
    public RunningPrimary(PostgresServer server, @Nullable LongConsumer earlyBytes) {
        this.server = server;
        this.earlyBytes = earlyBytes;
        this.barriers = new Rounds("barrier", server, Duration.ZERO, this::runBarrier);
        this.visibilityChecks = new Rounds("commit-visibility", server, VISIBILITY_PERIOD, visibility::await);
        this.throttling = new Rounds("wal-throttle", server, Duration.ZERO, throttle::run);
        this.streamCheck = new StreamCheck(server.queries(), () -> {
            var _ = barriers.request();
        });
        barriers.start();
        visibilityChecks.start();
        throttling.start();
        tuning.start("primary-tuning", TUNING_PERIOD, this::tune);
        checks.start("stream-check", StreamCheck.PERIOD, () -> streamCheck.run(stream));
    }

    /**
     * A primary whose WAL stays undecided may be deposed. pg_rewind then needs the last decided checkpoint, which the next one would remove.
     */
    private void tune() {
        if (isPreparingShutdown()) {
            return;
        }
        WalStream current = stream;
        boolean isStalled = (current == null || flushedAtLastTuning == 0)
                ? server.tuning().keepsAllWal()
                : current.backlogBytes(flushedAtLastTuning) > 0;
        flushedAtLastTuning = current == null ? 0 : current.flushed();
        var wanted = new PrimaryTuning(groupCommit.endPeriod(), isStalled);
        if (!wanted.equals(server.tuning())) {
            try {
                server.tune(wanted, SESSION_MAX);
            } catch (IOException e) {
                LOG.debugf("The primary's settings stay as they are for now: cause=%s", e.getMessage());
            }
        }
    }

    /** Starts the {@link ShutdownPreparation} at the first call. Completes when that has ended, also without success. */
    public synchronized CompletableFuture<Void> prepareShutdown() {
        if (preparation == null) {
            preparation = CompletableFuture.runAsync(
                    new ShutdownPreparation(server), Thread.ofVirtual().name("shutdown-preparation")::start);
        }
        return preparation.copy();
    }

    /** The primary goes on after all. A later stop is prepared again. */
    public synchronized void cancelShutdown() {
        preparation = preparation == null || preparation.isDone() ? null : preparation;
    }

    private synchronized boolean isPreparingShutdown() {
        return preparation != null;
    }

    /** Appends the WAL from this position on in this epoch, instead of the previous one. */
    public void stream(long epoch, long from, Consumer<LogEntry> log) throws IOException {
        WalStream previous = stream;
        closeStream();
        var appender = new WalAppender(epoch, from, wal -> {
            groupCommit.appended(wal.end(), System.nanoTime());
            log.accept(wal);
            throttleIfDue();
        });
        // The last epoch may have decided WAL that the primary has not flushed, and no stream can begin there.
        WalStream opened = WalStream.open(
                server, previous == null ? from : Math.min(from, previous.flushed()), appender, this::wakeBarrier);
        if (earlyBytes != null) {
            var early = new EarlyReader(server.files(), appender, earlyBytes);
            reader = early;
            early.start();
        }
        stream = opened;
        opened.start();
        wakeBarrier();
    }

    private void throttleIfDue() {
        WalStream current = stream;
        if (current != null && throttle.isDue(current.flushed())) {
            var _ = throttling.request();
        }
    }

    private Duration pauseAt(long walEnd) {
        if (walEnd > archiveLimit) {
            return WalThrottle.PAUSE_MAX;
        }
        WalStream current = stream;
        return current == null ? Duration.ZERO : WalThrottle.pause(current.backlogBytes(walEnd), lag.time());
    }

    /** Why this primary no longer works; null while it does. */
    public @Nullable IOException failure() {
        WalStream current = stream;
        return Stream.of(
                        current == null ? null : current.failure(),
                        barriers.failure(),
                        visibilityChecks.failure(),
                        throttling.failure())
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** For how long PostgreSQL has failed to deliver its WAL to the log; zero while it works. */
    public Duration stalledFor() {
        return streamCheck.failingFor();
    }

    /** Whether the log has WAL of this primary that is not decided yet. */
    public boolean waitsForLog() {
        WalStream current = stream;
        return current != null && current.waitsForLog();
    }

    /** See {@link Primary#decidedPosition}. */
    public long decidedPosition() {
        WalStream current = stream;
        return current == null ? end : current.decided();
    }

    /** A position up to which the primary has flushed its WAL. It can be before the end of the log. */
    public long flushedPosition() {
        WalStream current = stream;
        return current == null ? 0 : current.flushed();
    }

    /** A commit in the log is decided. Must be called before {@link #decided} covers it. */
    public void committed(int transaction) {
        if (!hasEnded) {
            visibility.decided(transaction);
        }
    }

    /** The epoch of this primary's stream; empty while it has none. */
    public OptionalLong epoch() {
        WalStream current = stream;
        return current == null ? OptionalLong.empty() : OptionalLong.of(current.epoch());
    }

    /**
     * Whether this stage is in the epoch of this primary's stream. Only then its end is a position in this primary's WAL; in another
     * epoch it may be on another leader's timeline.
     */
    public boolean owns(WalProgress.Stage stage) {
        WalStream current = stream;
        return current != null && current.epoch() == stage.point().epoch();
    }

    /** Releases the commits and barriers that this stage covers. Does not block. */
    public void decided(WalProgress.Stage stage) {
        WalStream current = stream;
        if (current == null || current.epoch() != stage.point().epoch()) {
            return;
        }
        current.decidedUntil(stage.received());
        groupCommit.decided(stage.received(), System.nanoTime());
        if (stage.point().end() > end) {
            synchronized (endChanged) {
                end = Math.max(end, stage.point().end());
                endChanged.notifyAll();
            }
            EarlyReader early = reader;
            if (early != null) {
                early.decided(stage.point());
            }
            acknowledge(current);
        }
        releaseCapacity();
    }

    private void acknowledge(WalStream current) {
        current.acknowledge(Math.min(end, lag.commitLimit()));
    }

    /** Takes the oldest transaction whose catalog rows the standbys' slots need (or 0). {@link #standbys} passes it on. */
    public void keepCatalogRowsFrom(long xmin) {
        catalogXmin = xmin;
    }

    /** Takes the lag of the best working standby and the oldest transaction that queries need (or 0), several times a second. */
    public void standbys(StandbyLag lag, long xmin) {
        this.lag = lag;
        WalStream current = stream;
        if (current != null) {
            acknowledge(current);
            current.keepRowsFrom(xmin, catalogXmin);
            if (current.isFull()) { // The stream no longer tells how much the primary writes.
                var _ = throttling.request();
            }
        }
        releaseCapacity();
    }

    /** See {@link Primary#barrier}. */
    public CompletableFuture<Void> barrier() {
        return barriers.request();
    }

    /** The message needs no transaction, and so does not depend on PostgreSQL's own wait for the standby. */
    private void runBarrier(ReconnectingSession session) throws IOException, InterruptedException {
        long known = server.log().waitsCutShort();
        if (barrierNeedsIds.getAndSet(false)) {
            AssignedIds.log(session);
        }
        long position;
        do {
            position = Lsn.parse(session.single(
                    "SELECT pg_logical_emit_message(false, $1, decode($2, 'hex'), true)",
                    WatchedWrite.PREFIX,
                    takeDrops()));
        } while (!drops.isEmpty());
        synchronized (endChanged) {
            while (end < position || flushedPosition() < position) { // A barrier also proves that the WAL sender works.
                endChanged.wait();
            }
        }
        waitsCutShort = known;
    }

    private String takeDrops() {
        List<Integer> taken = new ArrayList<>();
        drops.drainTo(taken, WatchedWrite.CONTENT_BYTES_MAX / Integer.BYTES);
        return taken.stream()
                .map(processId -> HexFormat.of().toHexDigits(processId))
                .collect(Collectors.joining());
    }

    private void wakeBarrier() {
        synchronized (endChanged) {
            endChanged.notifyAll();
        }
    }

    /** Completes when the commits that are decided now are visible. */
    public CompletionStage<Void> awaitVisible() {
        return visibility.isCurrent() ? CompletableFuture.completedFuture(null) : visibilityChecks.request();
    }

    private boolean hasCapacity() {
        WalStream current = stream;
        return lag.time().compareTo(COPY_LAG_MAX) <= 0
                && (current == null || current.backlogBytes(current.flushed()) <= COPY_BACKLOG_BYTES_MAX);
    }

    private void releaseCapacity() {
        CompletableFuture<Void> waiting = capacity.get();
        if (waiting != null && (hasEnded || hasCapacity()) && capacity.compareAndSet(waiting, null)) {
            boolean _ = hasEnded
                    ? waiting.completeExceptionally(new IOException("The primary's term has ended"))
                    : waiting.complete(null);
        }
    }

    /** This primary as client sessions see it. */
    public Primary admit(Term term, LeaderLease lease) {
        return new Admitted(term, lease);
    }

    private final class Admitted implements Primary {
        private final Term term;
        private final LeaderLease lease;
        private final boolean hasTablespaces;

        Admitted(Term term, LeaderLease lease) {
            this.term = term;
            this.lease = lease;
            String[] tablespaces =
                    server.files().data().resolve("pg_tblspc").toFile().list();
            this.hasTablespaces = tablespaces == null || tablespaces.length > 0;
        }

        @Override
        public Term term() {
            return term;
        }

        @Override
        public PostgresVersion version() {
            return server.version();
        }

        @Override
        public boolean hasTablespaces() {
            return hasTablespaces;
        }

        @Override
        public UnixDomainSocketAddress socketAddress() {
            return server.socketAddress();
        }

        @Override
        public boolean mayAnswer() {
            try {
                // The death of PostgreSQL's main process also cuts waits short, without a warning. It ends the stream.
                WalStream current = stream;
                return server.log().waitsCutShort() == waitsCutShort
                        && !hasEnded
                        && (current == null || current.failure() == null);
            } catch (IOException nodeStops) {
                return false;
            }
        }

        @Override
        public void keepLease() {
            lease.keep();
        }

        @Override
        public boolean holdsLease() {
            return lease.isHeld();
        }

        @Override
        public CompletionStage<Void> awaitLease(Duration timeout) {
            return lease.await().orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS);
        }

        @Override
        public CompletionStage<Void> barrier() {
            return barriers.request();
        }

        @Override
        public CompletionStage<Void> barrierWithIds() {
            barrierNeedsIds.set(true); // The round that takes it is the caller's, or an earlier one.
            return barriers.request();
        }

        @Override
        public CompletionStage<Void> barrierWithDrop(int processId) {
            drops.add(processId); // The round that takes it is the caller's, or an earlier one.
            return barriers.request();
        }

        @Override
        public long decidedPosition() {
            return RunningPrimary.this.decidedPosition();
        }

        @Override
        public void throttleBeyond(long position) {
            archiveLimit = position;
        }

        @Override
        public CompletionStage<Void> awaitCapacity() {
            if (hasCapacity() && !hasEnded) {
                return CompletableFuture.completedFuture(null);
            }
            CompletableFuture<Void> waiting = Objects.requireNonNull(
                    capacity.updateAndGet(known -> known == null ? new CompletableFuture<>() : known));
            releaseCapacity();
            return waiting.copy();
        }
    }

    /** No answer leaves from now on. The stream goes on, so that the WAL of a shutdown is still decided. */
    public void endTerm() {
        hasEnded = true;
        tuning.close();
        checks.close();
        barriers.close();
        visibilityChecks.close();
        throttling.close();
        releaseCapacity();
    }

    private void closeStream() {
        try (WalStream _ = stream;
                EarlyReader _ = reader) {
            stream = null;
            reader = null;
        }
    }

    @Override
    public void close() {
        endTerm();
        closeStream();
    }
}
