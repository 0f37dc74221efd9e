package io.omnisql.session;

import io.omnisql.admin.SessionList;
import io.omnisql.admin.SessionQuery;
import io.omnisql.base.hba.HbaRules;
import io.omnisql.base.hba.RoleRules;
import io.omnisql.postgres.admission.PasswordAttempts;
import io.omnisql.postgres.admission.UnauthenticatedConnections;
import io.omnisql.postgres.client.PostgresError;
import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.postgres.login.ReadLevel;
import io.omnisql.postgres.login.RouterSecret;
import io.omnisql.postgres.login.Startup;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.StartupPacket.CancelKey;
import io.omnisql.postgres.scram.ScramVerifier;
import io.omnisql.postgres.server.ClientLog;
import io.omnisql.session.cluster.ClientSessions;
import io.omnisql.session.cluster.Primary;
import io.omnisql.session.cluster.Replication;
import io.omnisql.session.cluster.Term;
import io.omnisql.session.execution.RequestListener;
import io.omnisql.session.grace.Grace;
import io.omnisql.session.leader.PrimarySessions;
import io.omnisql.session.leader.Relay;
import io.omnisql.session.leader.StandbySessions;
import io.omnisql.session.login.ClientTls;
import io.omnisql.session.login.RoleLookup;
import io.omnisql.session.memory.MemoryBudget;
import io.omnisql.session.plan.Site;
import io.omnisql.session.pool.Admission;
import io.omnisql.session.request.Errors;
import io.omnisql.session.server.PrimaryQuery;
import io.omnisql.session.server.Server;
import io.omnisql.session.server.Servers;
import io.omnisql.session.sharing.BackendPools;
import io.omnisql.session.wire.Link;
import io.omnisql.session.wire.SocketLink;
import io.omnisql.session.wire.Sockets;
import io.omnisql.session.wire.Stages;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.NetSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** The server for PostgreSQL clients. Thread-safe. */
public final class PgServer implements ClientSessions {
    private static final Logger LOG = Logger.getLogger(PgServer.class);
    private static final int BACKLOG = 1_024;
    private static final Duration CLOSING_MAX = Duration.ofSeconds(1);

    /**
     * The server's configuration.
     *
     * @param port positive, because several event loops listen on the same port
     * @param defaultReadLevel the read level of sessions that do not choose one
     * @param timeout maximum time that a request waits for the cluster, unless its session sets another
     * @param clientConnectionsMax maximum number of authenticated clients; further ones get SQLSTATE 53300, except three superusers
     * @param backendsMax maximum number of backends that the clients of all nodes share at this node's PostgreSQL
     * @param frequentLogins from this many equal logins a second on, each leaves its backend to the next
     * @param unauthenticatedConnectionsMax maximum number of connections before authentication; a new one displaces one of them
     * @param memoryBytes the {@link MemoryBudget} of all clients
     * @param routerSecret null unless the cluster is a group of a sharded database
     * @param rules the current rules of pg_hba.conf; it must not block
     */
    public record Settings(
            String host,
            int port,
            ReadLevel defaultReadLevel,
            Duration timeout,
            int clientConnectionsMax,
            int backendsMax,
            int frequentLogins,
            int unauthenticatedConnectionsMax,
            long memoryBytes,
            @Nullable RouterSecret routerSecret,
            Supplier<HbaRules> rules) {
        /** The usual value of {@link #frequentLogins}. */
        public static final int FREQUENT_LOGINS = 20;
    }

    private final AtomicReference<CompletableFuture<Void>> nextChange =
            new AtomicReference<>(new CompletableFuture<>());
    private volatile Function<Term, CompletionStage<?>> claimsOfOthers = _ -> CompletableFuture.completedFuture(null);
    private final Vertx vertx;
    private final Settings settings;
    private final PrimarySessions primary;
    private final StandbySessions standby;
    private final SessionRegistry registry;
    private final BackendPools pools;
    private final Shared shared;
    private final ClientLogin.Guards guards;
    private final List<NetServer> listeners = new CopyOnWriteArrayList<>();
    private final AtomicInteger nextLoop = new AtomicInteger();
    private volatile List<Context> loops = List.of();
    private volatile boolean isListening;
    private volatile Supplier<CompletionStage<SessionList>> clusterSessions =
            () -> CompletableFuture.completedFuture(new SessionList(List.of(), List.of()));

    /** Creates the server; {@link #start} makes it listen. Without {@code encryption} it refuses TLS. */
    public PgServer(
            Vertx vertx, Settings settings, @Nullable Encryption encryption, Replication replication, ClientLog log) {
        this.vertx = vertx;
        this.settings = settings;
        this.pools = new BackendPools(settings.frequentLogins());
        var sockets = new Sockets(vertx, log);
        var admission = new Admission(replication, settings.backendsMax(), () -> clusterSessions.get());
        this.primary = new PrimarySessions(replication, sockets, admission, new AllNodes());
        this.standby = new StandbySessions(replication, sockets, admission);
        this.registry = new SessionRegistry(replication.self(), settings.clientConnectionsMax());
        this.shared = new Shared(
                new Servers(replication, primary, sockets, admission),
                defaults(settings),
                registry,
                new MemoryBudget(settings.memoryBytes()),
                settings.routerSecret() == null ? pools : null); // A router relies on the state of each backend.
        this.guards = new ClientLogin.Guards(
                ClientLogin.tlsMode(encryption),
                encryption == null ? null : new ClientTls(vertx, encryption.certificates(), encryption.clients()),
                settings.rules(),
                new UnauthenticatedConnections(settings.unauthenticatedConnectionsMax()),
                new PasswordAttempts(),
                new RoleLookup(replication, new PrimaryQuery(vertx, shared.servers())),
                settings.routerSecret(),
                log);
        replication.onChange(this::clusterChanged);
    }

    /** A router relies on the locks and snapshots of its transactions in one group while it works in others. */
    private static ClientSettings defaults(Settings settings) {
        var defaults = ClientSettings.defaults(settings.defaultReadLevel(), settings.timeout());
        return settings.routerSecret() == null ? defaults : defaults.with(ClientSettings.REPLAY, "off", defaults);
    }

    private void clusterChanged() {
        primary.clusterChanged();
        standby.clusterChanged();
        registry.forEach(session -> session.clusterChanged());
        nextChange.getAndSet(new CompletableFuture<>()).complete(null);
    }

    /** Completes when this node knows the term, and its sessions have taken up there what they had. Fails if the grace period ends first. */
    public CompletionStage<Void> claimsEnded(long term) {
        var ended = new CompletableFuture<Void>().orTimeout(Grace.LENGTH_MAX.toNanos(), TimeUnit.NANOSECONDS);
        awaitClaims(term, ended);
        return ended;
    }

    private void awaitClaims(long term, CompletableFuture<Void> ended) {
        CompletableFuture<Void> change = nextChange.get();
        if (registry.all().isEmpty()) { // A node that is still catching up must not hold up the term.
            ended.complete(null);
        } else if (shared.servers().at(Site.LEADER) instanceof Server.OfTerm known
                && known.term().id() == term) {
            var _ = registry.ask(_ -> true, Session::claimEnded).onComplete(_ -> ended.complete(null));
        } else if (!ended.isDone()) {
            var _ = change.thenRunAsync(() -> awaitClaims(term, ended), Thread::startVirtualThread);
        }
    }

    /** Lets the grace period of this node's terms last until the other nodes have no claims left. */
    public void awaitClaimsWith(Function<Term, CompletionStage<?>> others) {
        claimsOfOthers = others;
    }

    private final class AllNodes implements PrimarySessions.Nodes {
        @Override
        public CompletionStage<SessionList> sessions(SessionQuery query) {
            return registry.askCluster(query);
        }

        @Override
        public CompletionStage<?> claimsEnded(Term term) {
            return CompletableFuture.allOf(
                    claimsOfOthers.apply(term).toCompletableFuture(),
                    PgServer.this.claimsEnded(term.id()).toCompletableFuture());
        }
    }

    /** Opens the port. The sessions are spread over these event loops. */
    public CompletionStage<Void> start(List<Context> eventLoops) {
        loops = List.copyOf(eventLoops);
        Future<Void> listening = Future.succeededFuture();
        for (Context loop : eventLoops) {
            listening = listening.compose(ignored -> listen(loop));
        }
        return listening
                .onSuccess(ignored -> {
                    isListening = true;
                    LOG.infof("SQL port open: host=%s port=%d", settings.host(), settings.port());
                })
                .toCompletionStage();
    }

    /** Vert.x binds a server to the event loop on which it starts to listen. */
    private Future<Void> listen(Context loop) {
        var options = new NetServerOptions().setAcceptBacklog(BACKLOG).setTcpKeepAlive(true);
        NetServer server = vertx.createNetServer(options).connectHandler(this::accept);
        listeners.add(server);
        Promise<NetServer> bound = Promise.promise();
        loop.runOnContext(
                ignored -> server.listen(settings.port(), settings.host()).onComplete(bound));
        return bound.future().mapEmpty();
    }

    private void accept(NetSocket socket) {
        boolean isGone = socket.remoteAddress() == null; // It was reset before it was accepted.
        if (registry.isStopping() || isGone) {
            var _ = socket.close();
        } else {
            new ClientLogin(shared, guards, vertx.getOrCreateContext(), socket).begin();
        }
    }

    /** Takes a connection that a peer has opened with {@link Replication#connect}. Called on the connection's event loop. */
    public void acceptRelayed(NetSocket socket) {
        Context loop = vertx.getOrCreateContext();
        var peer = new SocketLink(socket);
        peer.listen(new Relay(
                loop,
                peer,
                primary,
                standby,
                shared.memory(),
                key -> Stages.onLoop(loop, registry.cancel(key).<Void>mapEmpty().toCompletionStage())));
    }

    /**
     * Opens a session within this process, for a role that the caller has authenticated. HTTP and the admin API use such sessions, and so
     * share routing and failover with the SQL port. Fails with {@link PostgresError} if the node or PostgreSQL refuses it.
     *
     * @param startup as in a StartupMessage: {@code user}, {@code database} and settings. Only the node's own fixed statements may name
     *     the superuser
     * @param receiver gets everything after the session's first ReadyForQuery, on an event loop. It must limit what it keeps
     */
    public CompletionStage<LocalSession> open(Map<String, String> startup, Link.Listener receiver) {
        List<Context> known = loops;
        SqlError refusal = registry.isStopping()
                ? Errors.STOPPING
                : known.isEmpty()
                        ? Errors.NO_POSTGRES
                        : shared.replication().unavailability().orElse(null);
        try {
            if (refusal != null) {
                throw new SqlFailure(refusal);
            }
            Context loop = known.get(Math.floorMod(nextLoop.getAndIncrement(), known.size()));
            return new LocalSession(shared, loop, Startup.of(startup, shared.defaults()), receiver).open();
        } catch (SqlFailure e) {
            return CompletableFuture.failedFuture(new PostgresError(e.error()));
        }
    }

    /** Whether the port is open. */
    public boolean isOpen() {
        return isListening && !registry.isStopping();
    }

    /** Refuses new clients and ends sessions after their transaction, or reverses that. */
    public void drain(boolean drain) {
        registry.drain(drain);
    }

    /** Refuses new clients for good, and lets the others go on. */
    public void refuseLogins() {
        registry.refuseLogins();
    }

    /** Cancels the request of this node's session with that key, if there is one. */
    public CompletionStage<?> cancel(CancelKey key) {
        return registry.cancel(key).toCompletionStage();
    }

    /** Ends all sessions with this error. Completes when they have ended. */
    public CompletionStage<?> endSessions(SqlError error) {
        registry.forEach(session -> session.end(error));
        List<Future<Void>> passed = loops.stream()
                .map(loop -> Future.<Void>future(done -> loop.runOnContext(done::complete)))
                .toList();
        return Future.all(passed).toCompletionStage();
    }

    /** Number of authenticated clients of the SQL port. */
    public int sessions() {
        return registry.clients();
    }

    /** The budget for the memory of all clients, also those of HTTP and of other nodes. */
    public MemoryBudget memory() {
        return shared.memory();
    }

    /** The backends of this node's clients, and the waits for them. */
    public BackendPools.Totals backends() {
        return pools.totals();
    }

    /** Lets a CONNECTION LIMIT count the sessions of all nodes, also those without a backend. The listing must end within a few seconds. */
    public void countSessionsWith(Supplier<CompletionStage<SessionList>> listing) {
        clusterSessions = listing;
    }

    /** The sessions of this node's clients, with this name for the node. */
    public CompletionStage<List<SessionList.Session>> listSessions(String node) {
        return listSessions(node, SessionQuery.ALL);
    }

    /** The same for those that the query concerns, which get its signal. */
    public CompletionStage<List<SessionList.Session>> listSessions(String node, SessionQuery query) {
        return SessionListing.of(registry, node, query);
    }

    /** Lets the process id of a login reach its session at any node. The answers must come within a few seconds. */
    public void findSessionsWith(Function<SessionQuery, CompletionStage<SessionList>> cluster) {
        registry.reachClusterWith(cluster);
    }

    /**
     * Blocks until the transactions that are open at this node's PostgreSQL now have ended, also those of other nodes' clients. New ones
     * begin as usual. Returns false if the time is over first.
     */
    public boolean awaitOpenTransactions(Duration timeout) throws InterruptedException {
        var ended = new CountDownLatch(1);
        var _ = primary.openTransactionsEnded().runAfterBoth(standby.openTransactionsEnded(), ended::countDown);
        return ended.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Blocks until no client is connected or the time is over. */
    public void awaitNoSessions(Duration timeout) throws InterruptedException {
        registry.awaitNoClients(timeout);
    }

    /** The limit for wrong passwords, which HTTP shares. */
    public PasswordAttempts passwordAttempts() {
        return guards.attempts();
    }

    /**
     * The role's current SCRAM verifier, or one that matches no password if the role cannot log in with a password. Fails with {@link
     * PostgresError} 57P03 if this node has no PostgreSQL to ask.
     */
    public CompletionStage<ScramVerifier> verifier(String role) {
        return guards.roles().find(role, true);
    }

    /** Like {@link #verifier}, from what this node knows now, without asking the leader. A recent change of the role may be missing. */
    public CompletionStage<ScramVerifier> localVerifier(String role) {
        return guards.roles().findLocally(role);
    }

    /** The current rules of pg_hba.conf for the role. Can fail like {@link #verifier}. */
    public CompletionStage<RoleRules> rules(String role) {
        return guards.roles().select(settings.rules().get(), role);
    }

    /** Reports requests to this listener from now on. */
    public void setListener(RequestListener listener) {
        shared.listener().set(listener);
    }

    @Override
    public CompletionStage<Void> hold(Primary held) {
        return primary.hold(held);
    }

    @Override
    public CompletionStage<Void> pause(Primary paused, CompletionStage<Void> end) {
        return primary.pause(paused, end);
    }

    @Override
    public CompletionStage<List<SessionList.Session>> lastingWork(Primary leaving) {
        return primary.lastingWork(leaving);
    }

    @Override
    public CompletionStage<List<SessionList.Session>> settle(
            Primary leaving, CompletionStage<Void> end, Duration limit) {
        return primary.settle(leaving, end, limit);
    }

    @Override
    public CompletionStage<Void> dismiss(Primary leaving) {
        return primary.dismiss(leaving);
    }

    /** Closes the port and all sessions. Blocks for at most {@code grace} while statements run. */
    public void stop(Duration grace) {
        registry.stop();
        try {
            registry.awaitNoSessions(grace);
            registry.forEach(session -> session.end(Errors.STOPPED));
            registry.awaitNoSessions(CLOSING_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        // Closing a server closes its connections.
        listeners.forEach(server -> {
            var _ = server.close();
        });
        primary.stop();
        standby.stop();
        shared.servers().sockets().close();
        shared.servers().admission().close();
        guards.roles().close();
    }
}
