package io.omnisql.node.runtime;

import io.omnisql.admin.HandoverMode;
import io.omnisql.base.concurrent.Periodic;
import io.omnisql.base.file.DurableFile;
import io.omnisql.node.cluster.membership.ClusterBootstrap;
import io.omnisql.node.cluster.membership.FirstData;
import io.omnisql.node.cluster.membership.IdentityFile;
import io.omnisql.node.cluster.membership.NodeIdentity;
import io.omnisql.node.cluster.membership.ReaderJoining;
import io.omnisql.node.cluster.membership.ReaderWatch;
import io.omnisql.node.cluster.membership.Reply;
import io.omnisql.node.cluster.transport.DiscoveryService;
import io.omnisql.node.cluster.transport.TransportSettings;
import io.omnisql.node.migration.Migration;
import io.omnisql.node.restore.ClusterRestore;
import io.omnisql.node.runtime.recovery.QuorumLossRecovery;
import io.omnisql.node.runtime.recovery.RecoveryOrder;
import io.omnisql.node.runtime.settings.ClusterSettings;
import io.omnisql.node.upgrade.Installation;
import io.omnisql.node.upgrade.UpgradeFile;
import io.omnisql.omnipaxos.InvariantViolation;
import io.omnisql.postgres.server.DataFolder;
import io.omnisql.postgres.server.PostgresServer;
import io.omnisql.session.PgServer;
import io.quarkus.runtime.Quarkus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Starts, restarts and stops the components of a node within one process. The node first waits until it belongs to a cluster. It
 * restarts its components after it has given up its identity, and after it has become a cluster of its
 * own. HTTP stays available, and unready, during a restart.
 */
public final class NodeLifecycle implements AutoCloseable {
    /** The exit code for wrong settings: EX_CONFIG of sysexits.h. */
    public static final int REFUSED = 78;

    private static final Logger LOG = Logger.getLogger(NodeLifecycle.class);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(200);
    private static final Duration ASK_MAX = Duration.ofSeconds(2);
    private static final Duration HAND_OVER_MAX = Duration.ofSeconds(10);
    private static final int FAILED = 1;

    private final NodeParts parts;
    private final ClusterSettings settings;
    private final ComponentSettings componentSettings;
    private final IdentityFile file;
    private final NodeUpgrade upgrade;
    private final CountDownLatch closing = new CountDownLatch(1);
    private final Periodic periodic = new Periodic();
    private @Nullable ReaderWatch readerWatch;
    private volatile @Nullable NodeRuntime runtime;

    /** Opens the data folder. Throws {@link IllegalArgumentException} if a setting is invalid or does not match the folder. */
    public NodeLifecycle(NodeParts parts) throws IOException {
        this.parts = parts;
        this.settings = ClusterSettings.of(parts.config());
        this.componentSettings = ComponentSettings.of(parts.config());
        parts.certificates().check();
        var _ = ComponentSettings.hbaFile(parts.config(), parts.certificates());
        TransportSettings _ = ComponentSettings.transport(parts.config(), parts.certificates());
        IdentityFile.checkFormat(parts.folder());
        var upgrades = new UpgradeFile(parts.folder());
        upgrades.completeExchange();
        checkVersion(NodePostgres.installation(parts.config().postgres(), upgrades));
        PrivateFiles.close(parts.folder());
        this.file = IdentityFile.open(parts.folder());
        upgrades.reload();
        settings.check(file.get());
        this.upgrade = new NodeUpgrade(this, parts, file, upgrades, componentSettings.postgresParameters());
    }

    private void checkVersion(Installation installation) throws IOException {
        DataFolder.at(parts.folder().resolve("postgresql")).checkVersion(installation.version());
        if (installation.version() != NodePostgres.version(parts.config().postgres())) {
            LOG.warnf(
                    "The node runs the PostgreSQL of its last major upgrade or rollback instead of that of its settings."
                            + " Correct omnisql.postgres.version and programs-folder: version=%s programs=%s",
                    installation.version(), installation.folder());
        }
    }

    /** Starts the node. Returns when the components run, or when the node waits for a cluster. */
    public void start() throws IOException {
        Optional<RecoveryOrder> unfinished = RecoveryOrder.read(parts.folder());
        if (unfinished.isPresent() && !file.get().belongs()) {
            RecoveryOrder.delete(parts.folder()); // The log was lost in the meantime: there is nothing to recover.
        } else if (unfinished.isPresent()) {
            Optional<QuorumLossRecovery.Outcome> _ = carryOut(unfinished.get());
        }
        var node = new AdministeredNode(settings, file, this, parts.view());
        var admin = new NodeMembership(node);
        var catalog = new NodeCatalogAdmin(node, componentSettings.firstRole());
        parts.adminApi().serveUpgrades(upgrade.steps().admin());
        parts.adminApi()
                .open(
                        admin,
                        catalog,
                        new NodeLogAdmin(node),
                        parts.config().admin().tokenFile(),
                        parts.folder());
        new ProcessWarnings(parts, this, upgrade).start(periodic);
        upgrade.steps().start();
    }

    /** Must be called while no component runs. */
    private Optional<QuorumLossRecovery.Outcome> carryOut(RecoveryOrder order) throws IOException {
        var outcome = new QuorumLossRecovery(
                        settings, parts.folder(), upgrade.installation().version())
                .carryOut(file, order);
        RecoveryOrder.delete(parts.folder());
        outcome.ifPresent(done -> LOG.warn(done.text()));
        return outcome;
    }

    void begin() throws IOException {
        if (file.get().belongs() && !file.needsMigration()) {
            startComponents();
        } else {
            Thread.ofPlatform().name("bootstrap").start(this::awaitCluster);
        }
    }

    private synchronized void startComponents() throws IOException {
        if (closing.getCount() == 0) {
            return;
        }
        Optional<Path> marker = parts.config().bootstrap().markerFile();
        if (marker.isPresent()) {
            DurableFile.delete(marker.get());
        }
        ClusterRestore.protectData(parts.folder());
        upgrade.postgres().verifier().removeLeftovers();
        var fresh = new NodeRuntime(parts, componentSettings, settings, file, upgrade);
        runtime = fresh;
        NodeRuntime.Components running = fresh.start(); // After a failure close() stops what has started.
        if (settings.isReader()) {
            NodeIdentity.Belonging identity = file.get().belonging();
            readerWatch = new ReaderWatch(
                    identity,
                    running.configuration()::current,
                    settings.askedMembers(),
                    running.progress()::hasRecentReport,
                    this::ask);
            readerWatch.start(
                    () -> Thread.ofPlatform().name("reader-rejoins").start(() -> rejoin(identity.incarnation())));
        }
    }

    private void rejoin(UUID incarnation) {
        try {
            // Another incarnation means that an administrator has retired the node already.
            if (file.get().incarnation().equals(incarnation)) {
                retire();
            }
        } catch (IOException | RuntimeException | InvariantViolation e) {
            end("The read replica could not join the cluster again", e);
        }
    }

    /** Sends a discovery request to a node that is not a peer. */
    byte[] ask(String address, byte[] request) throws IOException {
        try (DiscoveryService discovery = discovery()) {
            return discovery.ask(address, request, ASK_MAX);
        }
    }

    DiscoveryService discovery() {
        return new DiscoveryService(parts.vertx(), ComponentSettings.transport(parts.config(), parts.certificates()));
    }

    /** Blocks until this node has migrated, has bootstrapped a cluster, was ordered to join one, or has found its cluster as a read replica. */
    private void awaitCluster() {
        try {
            if (file.needsMigration()) {
                migrate();
            } else {
                bootstrapOrFindCluster();
            }
            while (!file.get().belongs() && !closing.await(CHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.tracef(
                        "This node belongs to no cluster yet: incarnation=%s",
                        file.get().incarnation());
            }
            startComponents();
        } catch (IOException | RuntimeException | InvariantViolation e) {
            end("The node could not start", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void migrate() throws IOException, InterruptedException {
        try (DiscoveryService discovery = discovery()) {
            new Migration(parts.folder(), file, this::openPostgres, parts.view()::startProblem).run(discovery, closing);
        }
        parts.view().startProblem(null);
    }

    private PostgresServer openPostgres(Map<String, String> overrides) throws IOException {
        return upgrade.postgres().open(overrides);
    }

    private void bootstrapOrFindCluster() throws IOException, InterruptedException {
        if (settings.isReader()) {
            new ReaderJoining(settings.askedMembers(), file, this::ask).run(closing);
            return;
        }
        Optional<ClusterBootstrap.Plan> plan = settings.bootstrap();
        if (plan.isEmpty()
                || !parts.config().bootstrap().markerFile().map(Files::exists).orElse(true)) {
            LOG.info("The data folder is empty and the settings bootstrap no cluster: the node waits for an"
                    + " administrator's request to join one");
            return;
        }
        try (var host = new RestoringNode(
                        parts,
                        componentSettings,
                        () -> closing.getCount() == 0 || file.get().belongs());
                DiscoveryService discovery = discovery()) {
            FirstData firstData =
                    ClusterRestore.of(parts.config().restore(), parts.folder(), plan.get(), this::openPostgres, host);
            var bootstrap = new ClusterBootstrap(
                    plan.get(), file, (address, request) -> discovery.ask(address, request, ASK_MAX), firstData);
            discovery.listen(plan.get().members().values(), bootstrap::answer);
            bootstrap.run(closing);
        }
    }

    /** The running components; empty while the node starts, stops or waits for a cluster. */
    Optional<NodeRuntime.Components> components() {
        return Optional.ofNullable(runtime).flatMap(NodeRuntime::components);
    }

    /** Waits until load balancers have seen that the node is not ready, as when the node stops. */
    void awaitStopDelay() throws InterruptedException {
        boolean _ = closing.await(parts.config().node().stopDelay().toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Stops all components, archives the data and waits for a cluster again. */
    void retire() throws IOException {
        synchronized (this) {
            if (closing.getCount() == 0) {
                return;
            }
            if (file.needsMigration()) {
                throw new IOException("the node has not migrated its data folder yet");
            }
            requireNoUpgrade();
            stop();
            upgrade.retire();
        }
        parts.view().drain(false);
        begin();
    }

    /** Stops all components, turns this node into a new cluster and starts them again. */
    QuorumLossRecovery.Outcome recoverFromQuorumLoss(long configurationId) throws IOException {
        QuorumLossRecovery.Outcome outcome;
        synchronized (this) {
            if (closing.getCount() == 0) {
                throw new IOException("the node stops");
            }
            requireNoUpgrade();
            RecoveryOrder order =
                    QuorumLossRecovery.order(file.get().belonging().clusterUid(), configurationId);
            order.write(parts.folder()); // From here on the recovery completes even after a crash.
            stop();
            try {
                outcome = carryOut(order).orElseThrow();
            } catch (IOException | RuntimeException e) {
                end("The recovery from the quorum loss failed and continues at the next start", e);
                throw e;
            }
        }
        begin();
        return outcome;
    }

    private void requireNoUpgrade() throws IOException {
        if (upgrade.isPaused()) {
            throw new IOException("the node is stopped for a major upgrade; wait for it, or roll it back");
        }
    }

    /** Ends the process after a failure that no caller can report or repair. */
    void end(String what, Throwable cause) {
        LOG.fatalf(cause, "%s, the process ends", what);
        Quarkus.asyncExit(cause instanceof IllegalArgumentException ? REFUSED : FAILED);
    }

    synchronized void stop() {
        ReaderWatch watching = readerWatch;
        readerWatch = null;
        if (watching != null) {
            watching.close();
        }

        NodeRuntime running = runtime;
        runtime = null;
        if (running != null) {
            running.close();
        }
    }

    /**
     * Moves clients and leadership away. A handover makes all new transactions wait, so it begins only when those that are open now
     * have ended. The waits for transactions share one timeout. Returns the refusal of a patient handover.
     */
    Optional<Reply> drain(NodeRuntime.Components running, HandoverMode mode, Duration timeout, Duration handOverMax)
            throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        PgServer server = running.sqlServer();
        server.drain(true);
        if (!server.awaitOpenTransactions(Duration.ofNanos(deadline - System.nanoTime()))) {
            LOG.warnf("The drain waits no longer for open transactions: timeout=%s", timeout);
        }
        if (parts.view().isDraining()) { // It may have been cancelled meanwhile.
            Optional<Reply> refusal = running.handOver().transferLeadership(mode, handOverMax);
            server.awaitNoSessions(Duration.ofNanos(deadline - System.nanoTime()));
            return refusal;
        }
        return Optional.empty();
    }

    private void leave(NodeRuntime.Components running) {
        running.replicator().leave();
        try {
            var _ = drain(running, HandoverMode.FORCED, parts.config().node().drainTimeout(), HAND_OVER_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Drains the node first, so that transactions can end, and the cluster does not wait for an election timeout. */
    @Override
    public void close() {
        closing.countDown();
        periodic.close();
        upgrade.close();
        parts.view().drain(true);
        components().ifPresent(this::leave);
        stop();
    }
}
