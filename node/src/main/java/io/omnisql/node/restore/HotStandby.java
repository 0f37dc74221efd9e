package io.omnisql.node.restore;

import io.omnisql.admin.Promotion;
import io.omnisql.backup.archive.Archive;
import io.omnisql.backup.archive.WalPosition;
import io.omnisql.node.postgres.guard.MinorVersionCheck;
import io.omnisql.node.postgres.guard.ReplayGuard;
import io.omnisql.node.postgres.guard.TemporaryFileGuard;
import io.omnisql.node.replication.wal.WalFiles;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.postgres.server.PostgresServer;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Runs the PostgreSQL of a standby cluster on a restored base backup, and serves its clients, until the promotion. Used by one thread. */
final class HotStandby {
    private static final Logger LOG = Logger.getLogger(HotStandby.class);
    private static final Duration POLL = Duration.ofMillis(250);
    private static final Duration SHUTDOWN_MAX = Duration.ofMinutes(1);

    /** A second failure of PostgreSQL within this time ends the attempt. */
    private static final Duration FAILURE_DISTANCE_MIN = Duration.ofMinutes(1);

    /** A forced promotion does not give up WAL because of a single failed request. */
    private static final Duration PROBLEM_MAX = Duration.ofSeconds(10);

    /** A minor release that the promotion would refuse must be known long before. */
    private static final Duration VERSION_CHECK_DISTANCE = Duration.ofMinutes(1);

    private static final String LAST_COMMIT =
            "SELECT time FROM pg_last_xact_replay_timestamp() AS replay (time) WHERE time IS NOT NULL";

    private final PostgresServer server;
    private final StandbyState state;
    private final StandbyState.Source source;
    private final Duration delay;
    private final RestoreHost host;
    private final TemporaryFileGuard temporaryFiles;
    private final ReplayGuard replay;
    private final MinorVersionCheck minorVersion;
    private final StandbyReplication clients;
    private long versionCheckNanos = System.nanoTime();
    private long failureNanos = System.nanoTime() - FAILURE_DISTANCE_MIN.toNanos();

    HotStandby(NodeId self, PostgresServer server, StandbyState state, Duration delay, RestoreHost host)
            throws IOException {
        this.server = server;
        this.state = state;
        this.source = state.source().orElseThrow();
        this.delay = delay;
        this.host = host;
        this.temporaryFiles = new TemporaryFileGuard(server);
        this.replay = new ReplayGuard(server.queries());
        this.minorVersion = new MinorVersionCheck(server);
        this.clients = new StandbyReplication(self, server, temporaryFiles);
    }

    /** Returns the replay position when the promotion is due; empty if the node stops first. PostgreSQL does not run afterwards. */
    Optional<WalPosition> follow(ArchiveSender.Request<Archive> archive) throws IOException {
        Optional<WalPosition> end = Optional.empty();
        stop();
        try (Closeable _ = host.serve(clients, server)) {
            while (end.isEmpty() && !host.isOver()) {
                try (var sender =
                        new ArchiveSender(server, () -> new ArchiveTail(server.version(), archive.send(), state))) {
                    end = run(sender);
                    setOpen(false);
                    boolean _ = server.shutDown(SHUTDOWN_MAX); // Its restartpoint shortens the next replay.
                } finally {
                    setOpen(false);
                    stop();
                }
            }
        }
        return end;
    }

    /** Leaves data with which PostgreSQL can start. Here no timeline has WAL beyond the start of the next, so that start need not be known. */
    private void stop() throws IOException {
        server.kill();
        var wal = new WalFiles(server.version(), server.files());
        if (wal.lastTimelineHidesWal(Long.MAX_VALUE)) {
            server.files().deleteTimelinesAfter(wal.lastTimeline() - 1);
        }
    }

    /** One run of PostgreSQL. Returns the replay position if it ends for the promotion. */
    private Optional<WalPosition> run(ArchiveSender sender) throws IOException {
        Duration startedWith = currentDelay();
        server.startStandby(settings(startedWith));
        while (!host.isOver() && startedWith.equals(currentDelay()) && !needsRestart()) {
            boolean isOpen = server.acceptsSessions();
            if (isOpen && !state.answersReads()) {
                new KeptDownload(server.files()).delete();
                LOG.infof(
                        "The standby cluster answers reads: archive=%s delaySeconds=%d",
                        source.archive(), startedWith.toSeconds());
            }
            if (isOpen) {
                requireRecovery();
                inspect(sender);
            }
            host.showStatus(status(sender, isOpen));
            setOpen(isOpen);
            boolean isConsistent =
                    isOpen || sender.replayed() >= source.consistent().bytes();
            if (isConsistent && (sender.isReplayedForPromotion() || givesUpArchive(sender))) {
                return Optional.of(new WalPosition(sender.replayed()));
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
        return Optional.empty();
    }

    private Duration currentDelay() {
        return state.promotion() == Promotion.NONE ? delay : Duration.ZERO;
    }

    private static Map<String, String> settings(Duration applyDelay) {
        return Map.ofEntries(
                Map.entry("recovery_min_apply_delay", applyDelay.toMillis() + "ms"),
                Map.entry("wal_receiver_timeout", "0"), // The sender is silent while it waits for the store.
                Map.entry("wal_retrieve_retry_interval", "1s"));
    }

    private boolean needsRestart() throws IOException {
        boolean isRunning = server.isRunning();
        try {
            server.checkStandbyLimits();
        } catch (IOException raised) {
            LOG.infof("PostgreSQL restarts: cause=%s", raised.getMessage());
            return true;
        }
        if (isRunning) {
            return false;
        }
        if (System.nanoTime() - failureNanos < FAILURE_DISTANCE_MIN.toNanos()) {
            throw new IOException("PostgreSQL's recovery has failed. " + server.endCause());
        }
        failureNanos = System.nanoTime();
        LOG.warnf("PostgreSQL restarts: cause=%s", server.endCause());
        return true;
    }

    /** After {@code pg_promote()} the data have left the source's history, so the next attempt replaces them. */
    private void requireRecovery() throws IOException {
        if (server.files().control().isInProduction()) {
            state.deleteSource();
            throw new IOException("PostgreSQL was promoted by hand, so its data no longer follow the archive");
        }
    }

    private void inspect(ArchiveSender sender) {
        try {
            temporaryFiles.run();
            replay.run(sender.replayed(), sender.sent());
            server.queries()
                    .list(
                            LAST_COMMIT,
                            row -> row.getObject(1, OffsetDateTime.class).toInstant())
                    .forEach(state::reached);
            if (System.nanoTime() - versionCheckNanos >= 0) {
                versionCheckNanos = System.nanoTime() + VERSION_CHECK_DISTANCE.toNanos();
                boolean _ = minorVersion.scan();
            }
        } catch (IOException e) {
            LOG.debugf("The standby could not be checked: cause=%s", e.getMessage());
        }
    }

    private @Nullable String status(ArchiveSender sender, boolean isOpen) {
        Optional<String> problem =
                sender.problem().map(ArchiveSender.Problem::message).or(minorVersion::objection);
        if (problem.isPresent()) {
            return ClusterRestore.FAILED + problem.get();
        }
        if (state.promotion() != Promotion.NONE) {
            return ClusterRestore.RUNS + "replaying the rest of the archive for the promotion";
        }
        return isOpen ? null : ClusterRestore.RUNS + "replaying WAL until PostgreSQL accepts reads";
    }

    private boolean givesUpArchive(ArchiveSender sender) {
        Optional<ArchiveSender.Problem> lasting = sender.problem()
                .filter(problem -> state.promotion() == Promotion.FORCED
                        && System.nanoTime() - problem.sinceNanos() > PROBLEM_MAX.toNanos());
        lasting.ifPresent(problem ->
                LOG.warnf("The forced promotion gives up the rest of the archive: cause=%s", problem.message()));
        return lasting.isPresent();
    }

    private void setOpen(boolean isOpen) {
        clients.setOpen(isOpen);
        state.answersReads(isOpen);
    }
}
