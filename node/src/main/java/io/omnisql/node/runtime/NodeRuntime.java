package io.omnisql.node.runtime;

import io.omnisql.node.apply.CancellationVote;
import io.omnisql.node.apply.CapturedChanges;
import io.omnisql.node.apply.DatabaseBootstrap;
import io.omnisql.node.apply.PostgresApplier;
import io.omnisql.node.apply.PostgresPreparedTransactions;
import io.omnisql.node.gateway.DivergenceMonitor;
import io.omnisql.node.gateway.Gateway;
import io.omnisql.node.gateway.PendingWrites;
import io.omnisql.node.gateway.ReplicaAccess;
import io.omnisql.node.membership.HandOver;
import io.omnisql.node.membership.IdentityFile;
import io.omnisql.node.membership.NodeIdentity.Belonging;
import io.omnisql.node.membership.Progress;
import io.omnisql.node.membership.Reconfiguration;
import io.omnisql.node.membership.StatusWatch;
import io.omnisql.node.pgwire.PgServer;
import io.omnisql.node.planning.SimpleWritePlanner;
import io.omnisql.node.postgres.LoginVerifiers;
import io.omnisql.node.postgres.PostgresInstance;
import io.omnisql.node.read.PostgresReader;
import io.omnisql.node.repair.TableComparison;
import io.omnisql.node.replica.AppliedIndex;
import io.omnisql.node.replica.LogActivity;
import io.omnisql.node.replica.LogTrimmer;
import io.omnisql.node.replica.PeerTraffic;
import io.omnisql.node.replica.ReplicaLoop;
import io.omnisql.node.scram.ScramVerifier;
import io.omnisql.node.settings.ClusterSettings;
import io.omnisql.node.settings.Limits;
import io.omnisql.node.settings.NodeConfig;
import io.omnisql.node.tls.Certificates;
import io.omnisql.node.transaction.TransactionCoordinator;
import io.omnisql.node.transaction.TransactionEntryCodec;
import io.omnisql.node.transport.Identity;
import io.omnisql.node.transport.PeerTransport;
import io.omnisql.node.wal.WalSettings;
import io.omnisql.node.wal.WriteAheadLog;
import io.omnisql.node.write.PostgresIndexBuilds;
import io.omnisql.node.write.PostgresWriter;
import io.omnisql.node.write.SequenceRecorder;
import io.omnisql.omnipaxos.Configuration;
import io.omnisql.omnipaxos.ConfigurationState;
import io.omnisql.omnipaxos.DurableState;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.OmniPaxos;
import io.omnisql.omnipaxos.Settings;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Creates and starts the components of a node in this order: PostgreSQL, log, applier, gateway, replica, peers, client port. Stops them
 * in reverse order.
 */
final class NodeRuntime implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger(NodeRuntime.class);

    /** Crash recovery may take long. If the node gave up earlier, the recovery would start again from the beginning. */
    private static final Duration POSTGRES_START = Duration.ofHours(1);

    private static final int INITIAL_LEADER_PRIORITY = 10;
    private static final long FIRST_CONFIGURATION_ID = 1;

    private final NodeConfig config;
    private final ComponentSettings settings;
    private final Vertx vertx;
    private final Certificates certificates;
    private final NodeSqlServer sqlServer;
    private final Cluster cluster;
    private final Limits limits = Limits.defaults();
    private final Deque<AutoCloseable> started = new ArrayDeque<>();
    private final StartWaits waits = new StartWaits();
    private volatile @Nullable Components components;

    /** For a node that belongs to a cluster. */
    NodeRuntime(NodeConfig config, Vertx vertx, Certificates certificates, Cluster cluster) {
        this.config = config;
        this.settings = ComponentSettings.of(config);
        this.vertx = vertx;
        this.certificates = certificates;
        this.sqlServer = new NodeSqlServer(
                config.sql(), limits, certificates.ofSqlPort().orElse(null), cluster.settings.isReader());
        this.cluster = cluster;
    }

    /**
     * The parts that remain when the components are restarted.
     *
     * @param snapshotFetched called when the components must restart to install a snapshot
     * @param membersChanged called when another configuration is in force
     */
    record Cluster(
            ClusterSettings settings, IdentityFile identityFile, Runnable snapshotFetched, Runnable membersChanged) {
        Belonging identity() {
            return identityFile.get().belonging();
        }
    }

    /** The components that handle membership and leadership. */
    record Membership(
            ConfigurationSwitch configuration,
            StatusWatch watch,
            Reconfiguration reconfiguration,
            HandOver handOver,
            Progress progress) {}

    /** The components that status, metrics and HTTP use. */
    record Components(
            Membership membership,
            PostgresInstance postgres,
            ReplicaAccess replica,
            PendingWrites pendingWrites,
            PostgresApplier applier,
            PostgresReader reader,
            DivergenceMonitor divergence,
            Gateway gateway,
            PgServer sqlServer,
            LogActivity log,
            PeerTraffic traffic,
            NodeSnapshots snapshots,
            TableComparison comparison) {}

    Belonging identity() {
        return cluster.identity();
    }

    /** The components; empty until they have been created. */
    Optional<Components> built() {
        return Optional.ofNullable(components);
    }

    Components components() {
        Components built = components;
        if (built == null) {
            throw new IllegalStateException("The node has not started");
        }
        return built;
    }

    /**
     * Starts all components. Returns when the node serves clients, or when it waits for a snapshot. {@link #close} also stops the
     * components that were started before a failure.
     */
    void start() throws IOException {
        Path folder = config.node().dataFolder().toAbsolutePath();
        Base base = base(folder);
        NodeSnapshots.Beginning beginning = base.snapshots.begin(base.postgres, base.log.recovered());
        OmniPaxos core = core(base.log.recovered());
        beginning.installed().ifPresent(core::snapshotInstalled);
        EventLoops loops = closing(EventLoops.begin(vertx));
        var transport = closing(transport(loops));
        Components built = build(base, transport, core.status().configuration());
        components = built;
        if (built.membership.configuration.isRemoved()) {
            built.gateway.startedRemoved(); // No member notifies this node again: its own log contains the removal.
        }
        run(base, built, transport, core);
        closing(LogTrimmer.start(base.loop, base.log, built.applier::durableAppliedIndex, settings.trimPolicy()));
        if (beginning.lacksEntries()) {
            // Clients must not see the outdated, perhaps empty, data of this PostgreSQL.
            base.snapshots.required(
                    cluster.identity().self(), base.log.recovered().compactedIndex());
        } else {
            closing(sqlServer.open(built.sqlServer, loops.sessions()));
            if (cluster.identity().beginning().initialMember()) {
                bootstrap(built.gateway, base.postgres);
            }
        }
    }

    /** Makes {@link #start} fail soon if it still waits for PostgreSQL. */
    void cancelStart() {
        waits.cancel();
    }

    /** The components on which the others depend: the log and a PostgreSQL that has recovered. */
    private record Base(
            PostgresInstance postgres,
            ReplicaLoop loop,
            AppliedIndex applied,
            WriteAheadLog log,
            NodeSnapshots snapshots) {}

    private Base base(Path folder) throws IOException {
        var snapshots = new NodeSnapshots(folder, settings.snapshotRateKib());
        var installation =
                new NodePostgres(config.postgres(), settings.postgresParameters(), limits, snapshots.postgresFolder());
        PostgresInstance postgres = closing(waits.run(() -> installation.start(snapshots::replaceData)));
        var loop = closing(new ReplicaLoop(limits.inputsMax(), Limits.inputBytesMax(), new ProcessHalt()));
        var applied = new AppliedIndex(limits.appliedWaitersMax());
        WriteAheadLog log = closing(
                WriteAheadLog.open(folder.resolve("log"), FIRST_CONFIGURATION_ID, WalSettings.defaults(), loop));
        cluster.identityFile.logBegun(); // Must be durable before the log contains a promise.
        waits.awaitReady(postgres, POSTGRES_START);
        DatabaseBootstrap.prepare(postgres);
        return new Base(postgres, loop, applied, log, snapshots);
    }

    private Components build(Base base, PeerTransport transport, Configuration first) throws IOException {
        Membership membership = membership(base, transport, first);
        PostgresInstance postgres = base.postgres;
        var replica = new ReplicaAccess(base.loop, base.applied);
        var deliveries = Executors.newVirtualThreadPerTaskExecutor();
        started.push(deliveries::shutdown);
        var pendingWrites = new PendingWrites(deliveries);
        Path folder = config.node().dataFolder().toAbsolutePath();
        CancellationVote vote = new Members(base.loop, cluster.identity().self())
                .cancellationVote(folder, settings.executionMax(), base.log, transport);
        CapturedChanges captures = closing(CapturedChanges.start(postgres, folder));
        TransactionCoordinator transactions = transactions(postgres, captures);
        var applier = closing(new PostgresApplier(
                new PostgresApplier.Parts(postgres, base.log, base.applied, pendingWrites, vote, transactions),
                limits));
        var reader = closing(new PostgresReader(
                postgres,
                base.applied,
                applier::catalogVersion,
                limits,
                config.sql().timeout()));
        var divergence = new DivergenceMonitor(applier.digests(), transport, membership.configuration::others);
        var writer = closing(new PostgresWriter(postgres, transactions, applier::catalogVersion, limits));
        var planner = closing(new SimpleWritePlanner(postgres, applier::catalogVersion));
        @Nullable Supplier<List<NodeId>> asked = cluster.settings.isReader() ? membership.configuration::others : null;
        var gateway = closing(new Gateway(
                new Gateway.Parts(
                        replica, planner, writer, pendingWrites, reader.forClients(), transport, divergence, asked),
                new Gateway.Bounds(limits.entryBytesMax(), limits.writesInFlightMax(), limits.appliedWaitersMax())));
        transactions.start(gateway::propose, closing(SequenceRecorder.start(postgres, transactions)));
        var statements =
                new NodeStatements(gateway, cluster.settings.isReader() ? null : transactions, base.loop, transport);
        PgServer server = sqlServer.build(vertx, postgres, closing(new LoginVerifiers(postgres)), gateway, statements);
        writer.prefer(server);
        var repair = new OutvotedNode(this::components, transactions);
        return new Components(
                membership,
                postgres,
                replica,
                pendingWrites,
                applier,
                reader,
                divergence,
                gateway,
                server,
                base.log,
                transport.traffic(),
                closing(base.snapshots),
                closing(new TableComparison(postgres, base.loop, transport, settings.comparisonInterval(), repair)));
    }

    private TransactionCoordinator transactions(PostgresInstance postgres, CapturedChanges captures) {
        var entries = new TransactionEntryCodec(limits.entryBytesMax());
        var transactions = closing(new TransactionCoordinator(
                cluster.identity().self(),
                captures,
                closing(new PostgresPreparedTransactions(postgres)),
                new PostgresIndexBuilds(postgres),
                entries::encode,
                ScramVerifier::textOf));
        captures.serve(transactions);
        return transactions;
    }

    /** The cluster has removed this node: the gateway will refuse requests, and client sessions end after their current transaction. */
    private void removed() {
        built().ifPresent(components -> {
            components.gateway().removed();
            components.sqlServer().drain(true);
        });
    }

    private Membership membership(Base base, PeerTransport transport, Configuration first) {
        var watch = new StatusWatch(base.loop);
        var followers = new ConfigurationSwitch.Followers(
                base.loop, transport, cluster.membersChanged, this::removed, new ProcessHalt());
        var configuration = closing(new ConfigurationSwitch(cluster.settings, cluster.identityFile, first, followers));
        return new Membership(
                configuration,
                watch,
                new Reconfiguration(base.loop, watch, configuration::membership),
                new HandOver(base.loop, watch, transport),
                closing(Progress.start(base.loop, transport, base.applied::get)));
    }

    private void run(Base base, Components built, PeerTransport transport, OmniPaxos core) throws IOException {
        Membership membership = built.membership;
        NodeId self = cluster.identity().self();
        base.snapshots.start(
                new NodeSnapshots.Context(self, base.postgres, base.loop, base.applied, transport),
                cluster.snapshotFetched);
        built.applier.onDifference(new PostgresApplier.Repair(
                index -> base.snapshots.replaceDivergedData(self, index),
                () -> membership.configuration.followersBefore(base.loop.status()),
                built.comparison::reached));
        built.applier.start();
        built.gateway.start();
        base.loop.start(new ReplicaLoop.Parts(
                core,
                base.log,
                transport,
                built.applier,
                new ReplicaEvents(built.gateway, membership.configuration, membership.watch),
                base.snapshots,
                new DeferringExecutor(),
                settings.tick()));
        closing(base.loop); // Is closed before the log, because it writes to the log.
        built.comparison.start();
        transport.start(
                cluster.settings.directory(membership.configuration.current()),
                new PeerTransport.Handlers(
                        base.loop,
                        new PeerRequestRouter(built),
                        request -> membership.configuration.answerDiscovery(request, membership.progress),
                        built.sqlServer::acceptRelayed));
        if (isInitialLeader(base.log.recovered())) {
            InitialLeadership.claim(vertx, base.loop);
        } else {
            base.loop.setPriority(membership.configuration.priority());
        }
    }

    private <T extends AutoCloseable> T closing(T part) {
        started.push(part);
        return part;
    }

    private PeerTransport transport(EventLoops loops) {
        Belonging identity = cluster.identity();
        return new PeerTransport(
                vertx,
                new PeerTransport.Loops(loops.messages(), loops.heartbeats()),
                new Identity(
                        identity.clusterUid(), identity.self(), identity.incarnation(), cluster.settings.address()),
                ComponentSettings.transport(config, certificates));
    }

    /** Whether this node claims the first leadership. The setting applies only to a new cluster. */
    private boolean isInitialLeader(DurableState recovered) {
        Belonging identity = cluster.identity();
        return recovered.promise().isNone()
                && identity.beginning().initialMember()
                && config.cluster()
                        .initialLeader()
                        .filter(id -> id == identity.self().value())
                        .isPresent();
    }

    private OmniPaxos core(DurableState recovered) {
        Belonging identity = cluster.identity();
        Settings protocol =
                isInitialLeader(recovered) ? settings.protocol(INITIAL_LEADER_PRIORITY) : settings.protocol();
        Configuration first = identity.beginning().configuration().configuration();
        ConfigurationState state = identity.beginning().initialMember()
                ? ConfigurationState.initial(first)
                : ConfigurationState.joining(identity.self(), first);
        return new OmniPaxos(identity.self(), state, protocol, recovered);
    }

    private void bootstrap(Gateway gateway, PostgresInstance postgres) throws IOException {
        var _ = new Bootstrap(config, gateway, postgres, settings.firstRole())
                .run()
                .exceptionally(failure -> {
                    LOG.error("The cluster could not be initialized", failure);
                    return null;
                });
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
