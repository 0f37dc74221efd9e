package io.omnisql.node.runtime;

import io.omnisql.node.cluster.membership.HandOver;
import io.omnisql.node.cluster.membership.IdentityFile;
import io.omnisql.node.cluster.membership.NodeIdentity.Belonging;
import io.omnisql.node.cluster.membership.Progress;
import io.omnisql.node.cluster.membership.Reconfiguration;
import io.omnisql.node.cluster.membership.StatusWatch;
import io.omnisql.node.cluster.transport.Identity;
import io.omnisql.node.cluster.transport.PeerTransport;
import io.omnisql.node.log.replica.LogActivity;
import io.omnisql.node.log.replica.LogTrimmer;
import io.omnisql.node.log.replica.PeerTraffic;
import io.omnisql.node.log.replica.ReplicaLoop;
import io.omnisql.node.log.storage.WalSettings;
import io.omnisql.node.log.storage.WriteAheadLog;
import io.omnisql.node.postgres.PostgresServer;
import io.omnisql.node.replication.Replication;
import io.omnisql.node.replication.Term;
import io.omnisql.node.replication.engine.Bootstrap;
import io.omnisql.node.replication.engine.Replicator;
import io.omnisql.node.replication.engine.StoredReplication;
import io.omnisql.node.runtime.settings.ClusterSettings;
import io.omnisql.node.runtime.settings.Limits;
import io.omnisql.node.runtime.settings.NodeConfig;
import io.omnisql.node.runtime.tls.Certificates;
import io.omnisql.node.session.PgServer;
import io.omnisql.node.session.SqlServer;
import io.omnisql.omnipaxos.Configuration;
import io.omnisql.omnipaxos.ConfigurationState;
import io.omnisql.omnipaxos.DurableState;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.OmniPaxos;
import io.omnisql.omnipaxos.Settings;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Creates and starts the components of a node in this order: log, replica, peers, replication, client port. Stops them in reverse order. */
final class NodeRuntime implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger(NodeRuntime.class);
    private static final int INITIAL_LEADER_PRIORITY = 10;
    private static final long FIRST_CONFIGURATION_ID = 1;
    private static final Duration PORT_MAX = Duration.ofSeconds(30);
    private static final Duration STOP_GRACE = Duration.ofSeconds(5);

    private final NodeConfig config;
    private final ComponentSettings settings;
    private final Vertx vertx;
    private final Certificates certificates;
    private final Cluster cluster;
    private final Path folder;
    private final Limits limits = Limits.defaults();
    private final Deque<AutoCloseable> started = new ArrayDeque<>();
    private volatile @Nullable Components components;

    /** For a node that belongs to a cluster. */
    NodeRuntime(NodeConfig config, Vertx vertx, Certificates certificates, Cluster cluster) {
        this.config = config;
        this.settings = ComponentSettings.of(config);
        this.vertx = vertx;
        this.certificates = certificates;
        this.cluster = cluster;
        this.folder = config.node().dataFolder().toAbsolutePath();
    }

    /**
     * The parts that remain when the components are restarted.
     *
     * @param membersChanged called when another configuration is in force
     */
    record Cluster(ClusterSettings settings, IdentityFile identityFile, Runnable membersChanged) {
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

    /** The components that status, metrics, HTTP and the admin API use. */
    record Components(
            Membership membership,
            PostgresServer postgres,
            ReplicaLoop loop,
            Replicator replicator,
            SqlServer sqlServer,
            LogActivity log,
            PeerTraffic traffic) {}

    Belonging identity() {
        return cluster.identity();
    }

    /** The components; empty until they run. */
    Optional<Components> built() {
        return Optional.ofNullable(components);
    }

    Components components() {
        return built().orElseThrow(() -> new IllegalStateException("The node has not started"));
    }

    /**
     * Starts all components. Returns when the ports are open; PostgreSQL starts in the background. {@link #close} also stops the
     * components that were started before a failure.
     */
    void start() throws IOException {
        var loop = new ReplicaLoop(limits.inputsMax(), Limits.inputBytesMax(), new ProcessHalt());
        WriteAheadLog log = closing(
                WriteAheadLog.open(folder.resolve("log"), FIRST_CONFIGURATION_ID, WalSettings.defaults(), loop));
        closing(loop); // Is closed before the log, because it writes to the log.
        cluster.identityFile.logBegun(); // Must be durable before the log contains a promise.
        var stored = new StoredReplication(folder, log, log.recovered());
        stored.check();
        OmniPaxos core = core(log.recovered());
        stored.installedSnapshot().ifPresent(core::snapshotInstalled);
        EventLoops loops = closing(EventLoops.begin(vertx));
        PeerTransport transport = closing(transport(loops));
        var followers = new ConfigurationSwitch.Followers(
                loop, transport, cluster.membersChanged, this::removed, new ProcessHalt());
        var configuration = closing(new ConfigurationSwitch(
                cluster.settings, cluster.identityFile, core.status().configuration(), followers));
        PostgresServer postgres = closing(NodePostgres.open(
                config.postgres(), settings.postgresParameters(), limits, folder.resolve("postgresql")));
        var parts = new Replicator.Parts(
                identity().self(),
                folder,
                postgres,
                loop,
                log,
                transport,
                loops.sessions().getFirst(),
                cluster.settings.isReader() ? configuration::others : null,
                config.cluster().initialLeader().map(NodeId::new),
                bootstrap(),
                settings.snapshotRateKib(),
                new ProcessHalt());
        Replicator replicator = closing(new Replicator(parts, stored));
        var built = new Components(
                membership(loop, transport, configuration, replicator),
                postgres,
                loop,
                replicator,
                sqlServer(replicator),
                log,
                transport.traffic());
        run(built, log, transport, core);
        closing(LogTrimmer.start(loop, log, replicator::storeApplied, settings.trimPolicy()));
        open(built.sqlServer, loops);
    }

    private Bootstrap bootstrap() throws IOException {
        Optional<Path> file = config.bootstrap()
                .passwordFile()
                .filter(present -> identity().beginning().initialMember());
        Optional<String> password = file.isEmpty()
                ? Optional.empty()
                : Optional.of(Files.readString(file.get()).strip());
        return new Bootstrap(
                settings.firstRole().name(), password, config.bootstrap().sql().orElse(List.of()));
    }

    private SqlServer sqlServer(Replication replication) {
        NodeConfig.Sql sql = config.sql();
        var port = new PgServer.Settings(
                sql.host(),
                sql.port(),
                sql.defaultReadLevel(),
                sql.timeout(),
                limits.clientConnectionsMax(),
                limits.unauthenticatedConnectionsMax());
        return new PgServer(vertx, port, certificates.ofSqlPort().orElse(null), replication);
    }

    private Membership membership(
            ReplicaLoop loop, PeerTransport transport, ConfigurationSwitch configuration, Replicator replicator) {
        var watch = new StatusWatch(loop);
        return new Membership(
                configuration,
                watch,
                new Reconfiguration(loop, watch, configuration::membership),
                new HandOver(loop, watch, transport, new Primaries(replicator)),
                closing(Progress.start(loop, transport, replicator::appliedIndex, replicator::hasUsableData)));
    }

    private record Primaries(Replicator replicator) implements HandOver.Primaries {
        @Override
        public boolean handOver(@Nullable NodeId to) {
            return replicator.handOver(to);
        }

        @Override
        public @Nullable NodeId admitting() {
            Term term = replicator.term();
            return term == null ? null : term.node();
        }
    }

    private void run(Components built, WriteAheadLog log, PeerTransport transport, OmniPaxos core) throws IOException {
        Membership membership = built.membership;
        Replicator replicator = built.replicator;
        if (membership.configuration.isRemoved()) {
            replicator
                    .reads()
                    .startedRemoved(); // No member notifies this node again: its own log contains the removal.
        }
        var events = new ReplicaEvents(replicator, membership.configuration, membership.watch);
        built.loop.start(new ReplicaLoop.Parts(
                core,
                log,
                transport,
                replicator,
                events,
                replicator.snapshotNeeds(),
                new DeferringExecutor(),
                settings.tick()));
        replicator.start(built.sqlServer);
        components = built;
        transport.start(
                cluster.settings.directory(membership.configuration.current()),
                new PeerTransport.Handlers(
                        built.loop,
                        new PeerRequestRouter(built),
                        request -> membership.configuration.answerDiscovery(request, membership.progress),
                        built.sqlServer::acceptRelayed,
                        replicator::acceptRewind));
        if (!isInitialLeader(log.recovered())) {
            built.loop.setPriority(membership.configuration.priority());
        }
    }

    private void open(SqlServer server, EventLoops loops) throws IOException {
        started.push(() -> server.stop(STOP_GRACE));
        try {
            server.start(loops.sessions()).toCompletableFuture().get(PORT_MAX.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("The SQL port " + config.sql().port() + " cannot be opened: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("Interrupted at the start", e);
        }
    }

    /** The cluster has removed this node: reads will be refused, and client sessions end after their current transaction. */
    private void removed() {
        built().ifPresent(running -> {
            running.replicator.reads().removed();
            running.sqlServer.drain(true);
        });
    }

    private <T extends AutoCloseable> T closing(T part) {
        started.push(part);
        return part;
    }

    private PeerTransport transport(EventLoops loops) {
        Belonging identity = identity();
        return new PeerTransport(
                vertx,
                new PeerTransport.Loops(loops.messages(), loops.heartbeats()),
                new Identity(
                        identity.clusterUid(), identity.self(), identity.incarnation(), cluster.settings.address()),
                ComponentSettings.transport(config, certificates));
    }

    /** Whether this node should win the first election. The setting applies only to a new cluster. */
    private boolean isInitialLeader(DurableState recovered) {
        Belonging identity = identity();
        return recovered.promise().isNone()
                && identity.beginning().initialMember()
                && config.cluster()
                        .initialLeader()
                        .filter(id -> id == identity.self().value())
                        .isPresent();
    }

    private OmniPaxos core(DurableState recovered) {
        Belonging identity = identity();
        Settings protocol =
                isInitialLeader(recovered) ? settings.protocol(INITIAL_LEADER_PRIORITY) : settings.protocol();
        Configuration first = identity.beginning().configuration().configuration();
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
