package io.omnisql.node.restore;

import io.omnisql.backup.archive.Archive;
import io.omnisql.backup.archive.BaseBackup;
import io.omnisql.backup.archive.Lease;
import io.omnisql.backup.archive.WalPosition;
import io.omnisql.backup.store.ObjectStore;
import io.omnisql.backup.store.RetryingStore;
import io.omnisql.base.file.DurableFile;
import io.omnisql.node.cluster.membership.ClusterBootstrap;
import io.omnisql.node.cluster.membership.FirstData;
import io.omnisql.node.postgres.guard.MinorVersionCheck;
import io.omnisql.node.replication.engine.InheritedData;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.server.ArchiveRecovery;
import io.omnisql.postgres.server.DataFolder;
import io.omnisql.postgres.server.Folders;
import io.omnisql.postgres.server.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Gives a new cluster the data of a backup. The first initial member restores them, and only then creates the cluster, so a restore
 * that fails leaves no cluster. The others get a snapshot. For a standby cluster the restore lasts until the promotion.
 */
public final class ClusterRestore implements FirstData {
    private static final Logger LOG = Logger.getLogger(ClusterRestore.class);

    // The operator and the scripts recognise the status by its beginning.
    static final String RUNS = "Restore: ";
    static final String FAILED = "Restore failed: ";

    private static final Duration PAUSE_MIN = Duration.ofSeconds(30);
    private static final Duration PAUSE_MAX = Duration.ofHours(1);
    private static final Duration OUTAGE_MAX = Duration.ofDays(1);
    private static final Duration PROMOTION_MAX = Duration.ofHours(6);
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(10);
    private static final Duration STATEMENT_MAX = Duration.ofMinutes(1);

    private static final String INVALID_DATABASES = "SELECT datname FROM pg_database WHERE datconnlimit = -2";

    private final RestoreSettings settings;
    private final Path folder;
    private final NodeId self;
    private final RecoveryServers servers;
    private final RestoreHost host;
    private volatile boolean isPrepared;
    private @Nullable Following standby;
    private @Nullable Lease lastLease;
    private String shownPhase = "";
    private Duration pause = PAUSE_MIN;
    private long attemptNanos = System.nanoTime();
    private volatile long loggedNanos = attemptNanos;

    /** What only a standby cluster has. */
    private record Following(StandbyState state, Duration delay) {}

    /** The work with a chosen base backup, while its lease holds. */
    @FunctionalInterface
    private interface Work {
        void run(Archive archive, BaseBackup backup, PostgresServer server, Restoration restoration) throws IOException;
    }

    private ClusterRestore(
            RestoreSettings settings, Path folder, NodeId self, RecoveryServers servers, RestoreHost host) {
        this.settings = settings;
        this.folder = folder;
        this.self = self;
        this.servers = servers;
        this.host = host;
    }

    /**
     * The first data of the cluster that a node without a cluster bootstraps.
     *
     * @throws IllegalArgumentException if a setting is invalid, if the folder has other data, or if the cluster would begin empty although
     *     a restore has begun
     */
    public static FirstData of(
            RestoreConfig config,
            Path dataFolder,
            ClusterBootstrap.Plan plan,
            RecoveryServers servers,
            RestoreHost host)
            throws IOException {
        Optional<RestoreSettings> settings = RestoreSettings.of(config);
        checkStandby(config, dataFolder, plan);
        if (settings.isEmpty() && Files.exists(marker(dataFolder))) {
            throw new IllegalArgumentException(RestoreSettings.KEY + ".location: a restore into " + dataFolder
                    + " has begun. Set it again, or empty the folder for a cluster without data");
        }
        if (settings.isEmpty()) {
            return FirstData.EMPTY;
        }
        // At the other members the first one's snapshot would replace it.
        if (!Files.exists(marker(dataFolder)) && postgresFiles(dataFolder).exists()) {
            throw new IllegalArgumentException(RestoreSettings.KEY + ".location: " + dataFolder
                    + " has a database, which a restore never overwrites. Use an empty folder");
        }
        var restore = new ClusterRestore(settings.get(), dataFolder, new NodeId(plan.self()), servers, host);
        if (config.standby()) {
            DurableFile.write(marker(dataFolder), new byte[0]);
            var state = new StandbyState(dataFolder);
            restore.standby = new Following(state, config.delay().orElse(Duration.ZERO));
            host.showStandby(state);
        }
        long first = plan.members().firstKey();
        restore.report(
                first == plan.self()
                        ? "waiting for the other members"
                        : "waiting for member " + first + ", which restores the backup");
        return restore;
    }

    private static void checkStandby(RestoreConfig config, Path dataFolder, ClusterBootstrap.Plan plan) {
        if (!config.standby() && Files.exists(StandbyState.folder(dataFolder))) {
            throw new IllegalArgumentException(RestoreSettings.KEY + ".standby: " + dataFolder
                    + " belongs to a standby cluster. Set it again; only a promotion makes the cluster take writes");
        }
        if (config.standby() && plan.members().size() > 1) {
            throw new IllegalArgumentException(RestoreSettings.KEY
                    + ".standby: a standby cluster has one initial member. Add the others after its promotion");
        }
    }

    /** Must be called before a node runs as part of a cluster. From then on no restore deletes its data. */
    public static void protectData(Path dataFolder) throws IOException {
        if (Files.exists(marker(dataFolder))) { // The restore may have been abandoned.
            new KeptDownload(postgresFiles(dataFolder)).delete();
            Folders.delete(StandbyState.folder(dataFolder));
        }
        DurableFile.delete(marker(dataFolder));
    }

    private static DataFolder postgresFiles(Path dataFolder) {
        return DataFolder.at(dataFolder.resolve("postgresql"));
    }

    /** Says that PostgreSQL's data, if there are any, are those of an unfinished restore. The command line knows the name too. */
    private static Path marker(Path dataFolder) {
        return dataFolder.resolve("restoring");
    }

    @Override
    public boolean isRestored() {
        return true;
    }

    @Override
    public boolean isPrepared() {
        return isPrepared;
    }

    @Override
    public void prepare() {
        if (System.nanoTime() - attemptNanos < 0) {
            return;
        }
        try {
            claimFolder();
            if (standby == null) {
                restore();
                isPrepared = true;
            } else {
                isPrepared = follow(standby);
            }
        } catch (IOException | IllegalArgumentException e) {
            String status = FAILED + Objects.requireNonNullElse(e.getMessage(), e.toString());
            LOG.error(status);
            LOG.infof("The restore will begin again: pauseSeconds=%d", pause.toSeconds());
            host.showStatus(status);
            attemptNanos = System.nanoTime() + pause.toNanos();
            pause = Duration.ofSeconds(Math.min(2 * pause.toSeconds(), PAUSE_MAX.toSeconds()));
        }
    }

    private void restore() throws IOException {
        long startNanos = System.nanoTime();
        withBackup((archive, backup, server, restoration) -> {
            WalPosition end = restoration.run();
            finish(server);
            restoration.stopWithoutHistory();
            LOG.infof(
                    "Restore finished: archive=%s backup=%s position=%s milliseconds=%d",
                    archive.info().id(),
                    backup.id(),
                    end,
                    Duration.ofNanos(System.nanoTime() - startNanos).toMillis());
        });
    }

    /** Returns whether the standby cluster is promoted; false if the node stops before that. */
    private boolean follow(Following following) throws IOException {
        StandbyState state = following.state;
        // PostgreSQL removes the label when all files are on the disk.
        if (state.source().isEmpty()
                || Files.exists(postgresFiles(folder).data().resolve("backup_label"))) {
            state.deleteSource();
            withBackup((archive, backup, _, restoration) -> {
                restoration.fetchBaseBackup(archive.wal().histories());
                DurableFile.force(postgresFiles(folder).data()); // The label must not get lost.
                state.store(new StandbyState.Source(archive.info().id(), backup.endLsn(), null));
            });
        } else {
            pause = PAUSE_MIN; // Such an attempt downloads nothing twice.
        }
        StandbyState.Source source = state.source().orElseThrow();
        settings.checkChoiceOf(source.archive());
        try (PostgresServer server = servers.open(Map.of())) {
            Optional<WalPosition> end = Optional.ofNullable(source.end());
            if (end.isEmpty()) {
                try (ObjectStore store = settings.openStore()) {
                    end = new HotStandby(self, server, state, following.delay, host)
                            .follow(() -> Archive.open(store, source.archive(), settings.keys()));
                }
            }
            if (end.isPresent()) {
                state.store(new StandbyState.Source(source.archive(), source.consistent(), end.get()));
                promote(server, state, end.get());
            }
            return end.isPresent();
        }
    }

    /** Ends the recovery with the WAL that PostgreSQL has received, without clients. It can be repeated after a crash at any point. */
    private void promote(PostgresServer server, StandbyState state, WalPosition replayed) throws IOException {
        report("promoting");
        server.kill();
        try (var recovery = new ArchiveRecovery(server)) {
            recovery.start(Map.of());
            server.awaitSessions(PROMOTION_MAX);
            WalPosition end = WalPosition.parse(recovery.end());
            if (end.compareTo(replayed) < 0) {
                // These data have left the source's history too early, so the next attempt replaces them.
                state.deleteSource();
                throw new IOException("PostgreSQL's recovery has ended at " + end + " instead of " + replayed);
            }
            finish(server);
            recovery.stopWithoutHistory();
            LOG.infof("Standby cluster promoted: position=%s", end);
        }
    }

    private void finish(PostgresServer server) throws IOException {
        report("finishing");
        new MinorVersionCheck(server).require();
        Subscriptions.disable(server, this::showOften);
        warnOfInvalidDatabases(server);
    }

    private void withBackup(Work work) throws IOException {
        shownPhase = "";
        report("reading the archive");
        try (ObjectStore store = new RetryingStore(
                settings.openStore(),
                OUTAGE_MAX,
                failure -> showOften("waiting for the store: " + failure.getMessage()))) {
            // Until the plan stands no work is lost, so missing permissions are reported at once.
            Archive chosen = settings.openArchive(RetryingStore.failingOnRefusal(store));
            RestorePlan plan = new Planner(chosen, settings.backup()).plan(settings.target());
            Archive archive = Archive.open(store, chosen.info().id(), settings.keys());
            String backup = plan.backup().id();
            Lease lease = replaceLease(archive.lease(plan.backup()));
            try (PostgresServer server = servers.open(Map.of());
                    var restoration = new Restoration(
                            archive,
                            plan,
                            server,
                            (phase, done, total) -> show(backup, phase, done, total),
                            settings.isRemote())) {
                work.run(archive, plan.backup(), server, restoration);
            } finally {
                lease.suspend();
            }
            lease.close(); // Not after a failure, because the next attempt needs the backup.
        }
    }

    private Lease replaceLease(Lease next) {
        if (lastLease != null) {
            next.replace(lastLease);
        }
        lastLease = next;
        return next;
    }

    private void claimFolder() throws IOException {
        DurableFile.write(marker(folder), new byte[0]);
        InheritedData.record(folder, self, false);
    }

    private static void warnOfInvalidDatabases(PostgresServer server) throws IOException {
        try (PostgresSession session = server.session(STATEMENT_MAX)) {
            session.deadline(STATEMENT_MAX);
            for (@Nullable String[] row : session.execute(INVALID_DATABASES)) {
                LOG.warnf(
                        "DROP DATABASE had begun before the target; choose an earlier one to keep the database: database=%s",
                        row[0]);
            }
        }
    }

    private void show(String backup, String phase, long doneBytes, long totalBytes) {
        String what = switch (phase) {
            case Restoration.SEARCHING -> "searching the WAL for the target";
            case Restoration.FETCHING -> "fetching base backup " + backup;
            default -> "replaying WAL";
        };
        String text = what + ", " + 100 * doneBytes / Math.max(1, totalBytes) + " % of " + (totalBytes >> 20) + " MiB";
        if (phase.equals(shownPhase)) {
            showOften(text);
        } else {
            shownPhase = phase;
            report(text);
        }
    }

    private void showOften(String text) {
        if (System.nanoTime() - loggedNanos >= LOG_INTERVAL.toNanos()) {
            report(text);
        } else {
            host.showStatus(RUNS + text);
        }
    }

    private void report(String text) {
        loggedNanos = System.nanoTime();
        LOG.info(RUNS + text);
        host.showStatus(RUNS + text);
    }

    @Override
    public void adopt() throws IOException {
        InheritedData.record(folder, self, isPrepared);
        host.showStatus(null);
    }

    @Override
    public void abandon() {
        host.showStatus(null);
    }
}
