package io.omnisql.node.runtime;

import io.omnisql.admin.HandoverMode;
import io.omnisql.admin.SessionList;
import io.omnisql.base.concurrent.Periodic;
import io.omnisql.base.file.TextFile;
import io.omnisql.node.api.admin.NodeFacts;
import io.omnisql.node.api.admin.NodeWarnings;
import io.omnisql.node.api.admin.NodeWatch;
import io.omnisql.node.api.http.SqlService;
import io.omnisql.node.api.sessions.ClusterClaims;
import io.omnisql.node.api.sessions.ClusterSessions;
import io.omnisql.node.api.sessions.SessionsFile;
import io.omnisql.node.backup.BackupParts;
import io.omnisql.node.backup.Backups;
import io.omnisql.node.cluster.membership.Configurations;
import io.omnisql.node.cluster.membership.HandOver;
import io.omnisql.node.cluster.membership.IdentityFile;
import io.omnisql.node.cluster.membership.NodeIdentity.Belonging;
import io.omnisql.node.cluster.membership.Progress;
import io.omnisql.node.cluster.membership.StatusWatch;
import io.omnisql.node.cluster.transport.CallDispatcher;
import io.omnisql.node.cluster.transport.Identity;
import io.omnisql.node.cluster.transport.PeerCalls;
import io.omnisql.node.cluster.transport.PeerTransport;
import io.omnisql.node.gateway.GatewayService;
import io.omnisql.node.log.replica.DurableLog;
import io.omnisql.node.log.replica.LogActivity;
import io.omnisql.node.log.replica.LogTrimmer;
import io.omnisql.node.log.replica.ReplicaListener;
import io.omnisql.node.log.replica.ReplicaLoop;
import io.omnisql.node.log.storage.WalSettings;
import io.omnisql.node.log.storage.WriteAheadLog;
import io.omnisql.node.migration.Migration;
import io.omnisql.node.replication.engine.Bootstrap;
import io.omnisql.node.replication.engine.LimitCalls;
import io.omnisql.node.replication.engine.Replicator;
import io.omnisql.node.replication.engine.StoredReplication;
import io.omnisql.node.replication.prewarm.Prewarmer;
import io.omnisql.node.runtime.settings.ClusterSettings;
import io.omnisql.node.runtime.settings.Limits;
import io.omnisql.node.runtime.settings.NodeConfig;
import io.omnisql.omnipaxos.Ballot;
import io.omnisql.omnipaxos.Configuration;
import io.omnisql.omnipaxos.ConfigurationState;
import io.omnisql.omnipaxos.DurableState;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.OmniPaxos;
import io.omnisql.omnipaxos.Output.ReadOutcome;
import io.omnisql.omnipaxos.Settings;
import io.omnisql.omnipaxos.Status;
import io.omnisql.postgres.server.PostgresServer;
import io.omnisql.session.PgServer;
import io.omnisql.session.cluster.Term;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Creates and starts the components of a node in this order: log, replica, peers, replication, client ports. Stops them in reverse order. */
final class NodeRuntime implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger(NodeRuntime.class);
    private static final int INITIAL_LEADER_PRIORITY = 10;
    private static final long FIRST_CONFIGURATION_ID = 1;
    private static final int INPUTS_MAX = 65_536;
    private static final long INPUT_BYTES_MAX = 256L << 20;
    private static final Duration STOP_GRACE = Duration.ofSeconds(5);

    /** Entries that were decided just before the removal of this node may still arrive. */
    private static final Duration REMOVAL_GRACE = Duration.ofSeconds(2);

    private final NodeParts parts;
    private final NodeConfig config;
    private final ComponentSettings settings;
    private final ClusterSettings cluster;
    private final IdentityFile identityFile;
    private final Belonging identity;
    private final ClientPorts clientPorts;
    private final NodeUpgrade upgrade;
    private final Deque<AutoCloseable> started = new ArrayDeque<>();
    private volatile @Nullable Components components;

    /** For a node that belongs to a cluster. */
    NodeRuntime(
            NodeParts parts,
            ComponentSettings settings,
            ClusterSettings cluster,
            IdentityFile identityFile,
            NodeUpgrade upgrade) {
        this.upgrade = upgrade;
        this.parts = parts;
        this.config = parts.config();
        this.settings = settings;
        this.cluster = cluster;
        this.clientPorts = new ClientPorts(parts, settings);
        this.identityFile = identityFile;
        this.identity = identityFile.get().belonging();
    }

    /** The components that the admin API uses. Passes the replica's events and the peers' requests to the right ones. */
    record Components(
            ReplicaLoop loop,
            Replicator replicator,
            PostgresServer postgres,
            DurableLog log,
            PgServer sqlServer,
            ConfigurationSwitch configuration,
            StatusWatch watch,
            HandOver handOver,
            Progress progress,
            ParameterChanges parameters,
            Optional<Backups> backups)
            implements ReplicaListener, PeerCalls.Handler {
        /** The number of entries that PostgreSQL no longer needs and, from {@code slotMin} on, the archive neither. Waits for the disk. */
        long storeApplied(long slotMin) {
            boolean isProtected = backups.filter(Backups::protectsBacklog).isPresent();
            return replicator.storeApplied(
                    backups.map(Backups::neededPosition).orElse(Long.MAX_VALUE), isProtected ? 0 : slotMin);
        }

        @Override
        public void notAppended(Ballot ballot) {
            replicator.notAppended(ballot);
        }

        @Override
        public void snapshotRequired(NodeId sender, long minimumIndex) {
            replicator.snapshotRequired(sender, minimumIndex);
        }

        @Override
        public void read(ReadOutcome outcome) {
            replicator.read(outcome);
        }

        @Override
        public void changed(Status status) {
            replicator.changed(status);
            configuration.changed(status);
            watch.changed();
        }

        @Override
        public CompletionStage<byte[]> handle(NodeId from, PeerCalls.Kind kind, byte[] payload) {
            return switch (kind) {
                case SNAPSHOT_OPEN, SNAPSHOT_READ, READ_INDEX, STANDBY_REPORT, ANCHOR_OPEN, ANCHOR_READ ->
                    replicator.handle(from, kind, payload);
                case HAND_OVER -> CompletableFuture.completedFuture(handOver.answer(payload));
                case PROGRESS -> CompletableFuture.completedFuture(progress.answer());
            };
        }
    }

    /** The components; empty until they run. */
    Optional<Components> components() {
        return Optional.ofNullable(components);
    }

    /** Returns when the ports are open; PostgreSQL starts in the background. After a failure, {@link #close} stops what has started. */
    Components start() throws IOException {
        Path folder = parts.folder();
        var loop = new ReplicaLoop(INPUTS_MAX, Limits.shareOfHeap(INPUT_BYTES_MAX), new ProcessHalt());
        WriteAheadLog log = closing(
                WriteAheadLog.open(folder.resolve("log"), FIRST_CONFIGURATION_ID, WalSettings.defaults(), loop));
        closing(loop); // Is closed before the log, because it writes to the log.
        identityFile.logBegun(); // Must be durable before the log contains a promise.
        var stored = new StoredReplication(folder, upgrade.installation().version(), log, log.recovered());
        stored.check();
        OmniPaxos core = core(log.recovered());
        stored.installedSnapshot().ifPresent(core::snapshotInstalled);
        EventLoops loops = closing(EventLoops.begin(parts.vertx()));
        PeerTransport transport = closing(transport(loops));
        var configuration = closing(new ConfigurationSwitch(
                cluster, identityFile, core.status().configuration(), loop, transport, this::membersChanged));
        PostgresServer postgres = closing(upgrade.postgres().open(Map.of()));
        var replication = new Replicator.Parts(
                identity.self(),
                folder,
                postgres,
                loop,
                log,
                log.flushTimes(),
                config.timing().tick().multipliedBy(config.timing().electionTimeoutTicks()),
                transport,
                loops.sessions().getFirst(),
                cluster.isReader() ? configuration::others : null,
                initialLeader().map(NodeId::new),
                upgrade.steps()::preferredLeader,
                bootstrap(),
                settings.snapshotRateKib(),
                config.earlyWalRead(),
                config.postgres().allowUnlogged(),
                settings.checks(),
                new ProcessHalt());
        Replicator replicator = closing(new Replicator(replication, stored));
        Components built = assemble(replication, replicator, configuration);
        GatewayService gateways = gatewayService(replication, built);
        run(built, log, transport, core, gateways);
        var trimming = new Periodic();
        started.push(() -> trimming.closeAndWait(STOP_GRACE));
        new LogTrimmer(loop, log, built::storeApplied, settings.trimPolicy()).start(trimming);
        started.push(() -> built.sqlServer.stop(upgrade.isPaused() ? Duration.ZERO : STOP_GRACE));
        clientPorts.listen(built.sqlServer, loops);
        var figures = new NodeWatch(postgres, replicator, log);
        figures.start(closing(new Periodic()));
        collectWarnings(built);
        openHttp(built, log, transport, figures, gateways);
        return built;
    }

    private GatewayService gatewayService(Replicator.Parts replication, Components built) {
        return new GatewayService(
                replication.loop(),
                identity.clusterUid(),
                built.replicator,
                replication.log(),
                built.configuration::current,
                settings.routerSecret() != null,
                parts.view()::isDraining);
    }

    private Components assemble(
            Replicator.Parts replication, Replicator replicator, ConfigurationSwitch configuration) {
        var watch = new StatusWatch(replication.replica());
        PeerTransport peers = replication.peers();
        return new Components(
                replication.replica(),
                replicator,
                replication.server(),
                replication.log(),
                clientPorts.sqlServer(replicator, replication.server().log().clients(), closing(new Periodic())),
                configuration,
                watch,
                new HandOver(watch, peers, new Primaries(replicator)),
                new Progress(watch, peers, replicator::appliedIndex, replicator::hasUsableData),
                new ParameterChanges(replication.server(), config),
                settings.backup()
                        .map(policy -> new Backups(
                                backupParts(replication, replicator, watch),
                                policy,
                                settings.trimPolicy().retainedBytesMax())));
    }

    private BackupParts backupParts(Replicator.Parts replication, Replicator replicator, StatusWatch watch) {
        return new BackupParts(
                identity.clusterUid(),
                clusterName(),
                replicator,
                watch,
                replication.log()::read,
                replication.server(),
                replication.peers(),
                upgrade.postgres().verifier());
    }

    private String clusterName() {
        return cluster.name().orElse(identity.clusterUid().toString());
    }

    private Bootstrap bootstrap() throws IOException {
        Optional<Path> file = config.bootstrap()
                .passwordFile()
                .filter(present -> identity.beginning().initialMember() && !identityFile.isSealed());
        Optional<String> password = file.isEmpty()
                ? Optional.empty()
                : Optional.of(TextFile.read(file.get()).strip());
        return new Bootstrap(
                settings.firstRole(), password, config.bootstrap().sql().orElse(List.of()));
    }

    private record Primaries(Replicator replicator) implements HandOver.Primaries {
        @Override
        public boolean handOver(@Nullable NodeId to, HandoverMode mode) {
            return replicator.handOver(to, mode);
        }

        @Override
        public List<SessionList.Session> delays() {
            return replicator.handoverDelays();
        }

        @Override
        public Optional<String> obstacle() {
            return replicator.handoverObstacle();
        }

        @Override
        public @Nullable NodeId admitting() {
            Term term = replicator.term();
            return term == null ? null : term.node();
        }
    }

    private void run(
            Components built, WriteAheadLog log, PeerTransport transport, OmniPaxos core, GatewayService gateways)
            throws IOException {
        Replicator replicator = built.replicator;
        if (built.configuration.isRemoved()) {
            // No member notifies this node again: its own log contains the removal.
            replicator.reads().removed(Duration.ZERO);
        }
        built.loop.start(new ReplicaLoop.Parts(
                core,
                log,
                transport,
                replicator,
                built,
                EventLoops::defer,
                settings.timing().tick()));
        replicator.start(built.sqlServer);
        built.parameters.watch(closing(new Periodic()));
        built.progress.start(closing(new Periodic()));
        gateways.start(closing(new Periodic()));
        new EarlierLeader(replicator, built.handOver, built.sqlServer).start(closing(new Periodic()));
        Migration.deleteOldFiles(
                parts.folder(),
                () -> replicator.primary() != null || replicator.standby() != null,
                closing(new Periodic()));
        built.backups.ifPresent(backups -> closing(backups).start());
        var prewarmer =
                new Prewarmer(replicator, transport, built.postgres.files().data());
        prewarmer.start(closing(new Periodic()), settings.prewarmRateKib());
        var sessions =
                new ClusterSessions(replicator, built.sqlServer, transport, gateways, built.configuration::others);
        sessions.serveClients();
        new SessionsFile(sessions, built.postgres.files()).start(closing(new Periodic()));
        CallDispatcher dispatcher = dispatcher(built, prewarmer, sessions);
        new ClusterClaims(replicator, built.sqlServer, transport, gateways).serve(dispatcher);
        components = built;
        transport.start(
                cluster.directory(built.configuration.current()),
                new PeerTransport.Handlers(
                        built.loop,
                        dispatcher,
                        upgrade.steps()
                                .answering(Migration.answering(
                                        identityFile,
                                        request -> built.configuration.answerDiscovery(request, built.progress))),
                        built.sqlServer::acceptRelayed,
                        replicator::acceptRewind,
                        gateways::accept));
        if (!isInitialLeader(log.recovered())) {
            built.loop.setPriority(built.configuration.priority());
        }
    }

    private CallDispatcher dispatcher(Components built, Prewarmer prewarmer, ClusterSessions sessions) {
        var dispatcher = new CallDispatcher(built);
        built.backups.ifPresent(backups -> backups.answerPeers(dispatcher));
        prewarmer.answerPeers(dispatcher);
        LimitCalls.answerPeers(dispatcher, built.postgres.limits());
        built.replicator.damage().answerPeers(dispatcher);
        sessions.answerPeers(dispatcher);
        parts.console().answerPeers(dispatcher);
        return dispatcher;
    }

    /** Names each part that can have warnings. */
    private void collectWarnings(Components built) {
        NodeWarnings warnings = parts.view().warnings();
        started.push(warnings.add("replication", built.replicator.report()::warnings));
        started.push(warnings.add("leadership", built.replicator::leadershipWarnings));
        started.push(warnings.add("clocks", built.replicator.clocks()::warnings));
    }

    /** Connects status, health, metrics, SQL over HTTP and the console with the components. */
    private void openHttp(
            Components built, LogActivity log, PeerTransport transport, NodeWatch watch, GatewayService gateways) {
        var facts = new NodeFacts(
                config.node().location(),
                clusterName(),
                built.configuration::others,
                built.loop,
                built.replicator,
                built.sqlServer,
                log,
                transport,
                built.progress,
                watch,
                gateways);
        parts.view().open(facts);
        started.push(parts.view()::close);
        built.backups.ifPresent(backups -> started.push(parts.backupApi().open(backups)));
        SqlService service = clientPorts.httpService(built.sqlServer);
        parts.sqlApi().serve(closing(service));
        started.push(() -> parts.sqlApi().serve(null));
        started.push(parts.console().open(facts, peerIdentity(), built.configuration::current, transport, service));
    }

    /** If the cluster has removed this node, reads will be refused, and client sessions end after their current transaction. */
    private void membersChanged() {
        parts.view().membersChanged();
        components().filter(running -> running.configuration.isRemoved()).ifPresent(running -> {
            running.replicator.reads().removed(REMOVAL_GRACE);
            running.sqlServer.drain(true);
        });
    }

    private <T extends AutoCloseable> T closing(T part) {
        started.push(part);
        return part;
    }

    private Identity peerIdentity() {
        return new Identity(
                identity.clusterUid(),
                identity.self(),
                identity.incarnation(),
                cluster.address(),
                upgrade.installation().version());
    }

    private PeerTransport transport(EventLoops loops) {
        return new PeerTransport(
                parts.vertx(),
                new PeerTransport.Loops(loops.messages(), loops.heartbeats()),
                peerIdentity(),
                ComponentSettings.transport(config, parts.certificates()));
    }

    /** Whether this node should win the first election. The setting applies only to a new cluster. */
    private boolean isInitialLeader(DurableState recovered) {
        return recovered.promise().isNone()
                && identity.beginning().initialMember()
                && initialLeader().equals(Optional.of(identity.self().value()));
    }

    /** After a migration or a major upgrade only the node with the data can lead. */
    private Optional<Long> initialLeader() {
        return upgrade.steps()
                .firstLeader()
                .or(() -> config.cluster().initialLeader().filter(any -> !identityFile.isSealed()));
    }

    private OmniPaxos core(DurableState recovered) {
        Settings protocol = settings.protocol(isInitialLeader(recovered) ? INITIAL_LEADER_PRIORITY : 0);
        Configuration first = Configurations.forLog(identity.beginning().configuration());
        ConfigurationState state = identity.beginning().initialMember()
                ? ConfigurationState.initial(first)
                : ConfigurationState.joining(identity.self(), first);
        return new OmniPaxos(identity.self(), state, protocol, recovered);
    }

    @Override
    public void close() {
        while (!started.isEmpty()) {
            AutoCloseable part = started.pop();
            try {
                part.close();
            } catch (Exception e) { // The other components must be stopped even if one of them fails to stop.
                LOG.warnf(
                        e,
                        "A component of the node could not stop cleanly: %s",
                        part.getClass().getSimpleName());
            }
        }
    }
}
