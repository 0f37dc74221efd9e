package io.omnisql.node.runtime;

import io.omnisql.node.cluster.membership.ClusterBootstrap;
import io.omnisql.node.cluster.membership.DiscoveryMessage;
import io.omnisql.node.cluster.membership.IdentityFile;
import io.omnisql.node.cluster.membership.ReaderJoining;
import io.omnisql.node.cluster.membership.ReaderWatch;
import io.omnisql.node.cluster.transport.DiscoveryService;
import io.omnisql.node.cluster.transport.TransportSettings;
import io.omnisql.node.runtime.recovery.QuorumLossRecovery;
import io.omnisql.node.runtime.recovery.RecoveryOrder;
import io.omnisql.node.runtime.settings.ClusterSettings;
import io.omnisql.node.runtime.settings.NodeConfig;
import io.omnisql.node.runtime.tls.Certificates;
import io.omnisql.omnipaxos.InvariantViolation;
import io.quarkus.runtime.Quarkus;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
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

    private final NodeConfig config;
    private final Vertx vertx;
    private final NodeParts parts;
    private final Certificates certificates;
    private final CountDownLatch closing = new CountDownLatch(1);
    private @Nullable IdentityFile identityFile;
    private @Nullable ReaderWatch readerWatch;
    private volatile @Nullable NodeRuntime runtime;

    /** Creates the lifecycle of a node that does not run before {@link #start}. */
    public NodeLifecycle(NodeConfig config, Vertx vertx, NodeParts parts, Certificates certificates) {
        this.config = config;
        this.vertx = vertx;
        this.parts = parts;
        this.certificates = certificates;
    }

    /** Starts the node. Returns when the components run, or when the node waits for a cluster. */
    public void start() throws IOException {
        ClusterSettings settings = ClusterSettings.of(config);
        ComponentSettings _ = ComponentSettings.of(config);
        certificates.check();
        TransportSettings _ = ComponentSettings.transport(config, certificates);
        IdentityFile.checkFormat(folder(config));
        PrivateFiles.close(folder(config));
        IdentityFile file = IdentityFile.open(folder(config));
        settings.check(file.get());
        synchronized (this) {
            identityFile = file;
        }
        Optional<RecoveryOrder> unfinished = RecoveryOrder.read(folder(config));
        if (unfinished.isPresent() && !file.get().belongs()) {
            RecoveryOrder.delete(folder(config)); // The log was lost in the meantime: there is nothing to recover.
        } else if (unfinished.isPresent()) {
            Optional<QuorumLossRecovery.Outcome> _ = carryOut(settings, file, unfinished.get());
        }
        parts.openAdmin(new NodeMembership(settings, file, new Controls(), FirstRole.of(config), parts.version()));
        begin(settings, file);
    }

    private static Path folder(NodeConfig config) {
        return config.node().dataFolder().toAbsolutePath();
    }

    /** Must be called while no component runs. */
    private Optional<QuorumLossRecovery.Outcome> carryOut(
            ClusterSettings settings, IdentityFile file, RecoveryOrder order) throws IOException {
        Optional<QuorumLossRecovery.Outcome> outcome =
                new QuorumLossRecovery(settings, folder(config)).carryOut(file, order);
        RecoveryOrder.delete(folder(config));
        outcome.ifPresent(done -> LOG.warn(done.text()));
        return outcome;
    }

    /** Ends the process if the recovery fails halfway; the next start completes it. */
    private QuorumLossRecovery.Outcome carryOutOrEnd(ClusterSettings settings, IdentityFile file, RecoveryOrder order)
            throws IOException {
        try {
            return carryOut(settings, file, order).orElseThrow();
        } catch (IOException | RuntimeException e) {
            end("The recovery from the quorum loss failed and continues at the next start", e);
            throw e;
        }
    }

    private void begin(ClusterSettings settings, IdentityFile file) throws IOException {
        if (file.get().belongs()) {
            startComponents(settings, file);
        } else {
            Thread.ofPlatform().name("bootstrap").start(() -> awaitCluster(settings, file));
        }
    }

    private synchronized void startComponents(ClusterSettings settings, IdentityFile file) throws IOException {
        if (closing.getCount() == 0) {
            return;
        }
        var cluster = new NodeRuntime.Cluster(settings, file, parts::membersChanged);
        var fresh = new NodeRuntime(config, vertx, certificates, cluster);
        runtime = fresh;
        fresh.start(); // After a failure close() stops what has started.
        parts.publish(fresh, settings);
        if (settings.isReader()) {
            watch(fresh.components().membership(), settings, file);
        }
    }

    private void watch(NodeRuntime.Membership membership, ClusterSettings settings, IdentityFile file) {
        var context = new ReaderWatch.Context(
                file.get().belonging(),
                membership.configuration()::current,
                settings.askedMembers(),
                membership.progress()::hasRecentReport,
                this::ask);
        UUID incarnation = file.get().incarnation();
        readerWatch = ReaderWatch.start(
                context, () -> Thread.ofPlatform().name("reader-rejoins").start(() -> rejoin(file, incarnation)));
    }

    private void rejoin(IdentityFile file, UUID incarnation) {
        try {
            if (file.get()
                    .incarnation()
                    .equals(incarnation)) { // Otherwise an administrator has retired the node already.
                new Controls().retire();
            }
        } catch (IOException
                | RuntimeException
                | InvariantViolation e) { // This thread has no caller that could report the failure.
            end("The read replica could not join the cluster again", e);
        }
    }

    private byte[] ask(String address, byte[] request) throws IOException {
        try (var discovery = new DiscoveryService(vertx, ComponentSettings.transport(config, certificates))) {
            return discovery.ask(address, request, ASK_MAX);
        }
    }

    /**
     * Blocks until this node has bootstrapped a cluster, has been ordered to join one, or is a read replica and has found its cluster.
     */
    private void awaitCluster(ClusterSettings settings, IdentityFile file) {
        try {
            bootstrapOrFindCluster(settings, file);
            while (!file.get().belongs() && !closing.await(CHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.tracef(
                        "This node belongs to no cluster yet: incarnation=%s",
                        file.get().incarnation());
            }
            startComponents(settings, file);
        } catch (IOException
                | RuntimeException
                | InvariantViolation e) { // This thread has no caller that could report the failure.
            end("The node could not start", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void bootstrapOrFindCluster(ClusterSettings settings, IdentityFile file)
            throws IOException, InterruptedException {
        if (settings.isReader()) {
            new ReaderJoining(settings.askedMembers(), file, this::ask).run(closing);
            return;
        }
        Optional<ClusterBootstrap.Plan> plan = settings.bootstrap();
        if (plan.isEmpty()) {
            LOG.info("The data folder is empty and the settings bootstrap no cluster: the node waits for an"
                    + " administrator's request to join one");
            return;
        }
        var transport = ComponentSettings.transport(config, certificates);
        try (var discovery = new DiscoveryService(vertx, transport)) {
            var bootstrap = new ClusterBootstrap(
                    plan.get(), file, (address, request) -> discovery.ask(address, request, ASK_MAX));
            discovery.listen(plan.get().members().values(), bootstrap::answer);
            bootstrap.run(closing);
        }
    }

    /** The node's components and lifecycle operations for the admin API. */
    private final class Controls implements NodeMembership.Lifecycle {
        @Override
        public Optional<NodeRuntime.Components> components() {
            NodeRuntime running = runtime;
            return running == null ? Optional.empty() : running.built();
        }

        @Override
        public DiscoveryMessage.Asking asking() {
            return NodeLifecycle.this::ask;
        }

        @Override
        public boolean isDraining() {
            return parts.isDraining();
        }

        @Override
        public void drain(boolean drain) {
            parts.drain(drain);
        }

        @Override
        public void awaitStopDelay() throws InterruptedException {
            boolean _ = closing.await(config.node().stopDelay().toMillis(), TimeUnit.MILLISECONDS);
        }

        @Override
        public void retire() throws IOException {
            IdentityFile file;
            synchronized (NodeLifecycle.this) {
                file = identityFile;
                if (file == null || closing.getCount() == 0) {
                    return;
                }
                stop();
                file.retire();
            }
            parts.drain(false);
            begin(ClusterSettings.of(config), file);
        }

        @Override
        public QuorumLossRecovery.Outcome recoverFromQuorumLoss(long configurationId) throws IOException {
            IdentityFile file;
            QuorumLossRecovery.Outcome outcome;
            ClusterSettings settings = ClusterSettings.of(config);
            synchronized (NodeLifecycle.this) {
                file = identityFile;
                if (file == null || closing.getCount() == 0) {
                    throw new IOException("the node starts or stops");
                }
                RecoveryOrder order =
                        QuorumLossRecovery.order(file.get().belonging().clusterUid(), configurationId);
                order.write(folder(config)); // From here on the recovery completes even after a crash.
                stop();
                outcome = carryOutOrEnd(settings, file, order);
            }
            begin(settings, file);
            return outcome;
        }
    }

    private void end(String what, Throwable cause) {
        LOG.fatalf(cause, "%s, the process ends", what);
        Quarkus.asyncExit(cause instanceof IllegalArgumentException ? REFUSED : FAILED);
    }

    private void stop() {
        ReaderWatch watching = readerWatch;
        readerWatch = null;
        if (watching != null) {
            watching.close();
        }
        parts.withdraw();
        NodeRuntime running = runtime;
        runtime = null;
        if (running != null) {
            running.close();
        }
    }

    private void transferLeadership() {
        NodeRuntime running = runtime;
        Optional<NodeRuntime.Components> components = running == null ? Optional.empty() : running.built();
        try {
            if (components.isPresent()) {
                components.get().replicator().leave();
                components.get().membership().handOver().transferLeadership(HAND_OVER_MAX);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Transfers the leadership first, so that the cluster does not wait for an election timeout. */
    @Override
    public void close() {
        closing.countDown();
        parts.drain(true);

        transferLeadership();
        synchronized (this) {
            stop();
        }
    }
}
