package io.omnisql.node.gateway;

import io.omnisql.admin.SessionList;
import io.omnisql.admin.SessionQuery;
import io.omnisql.base.time.ClusterTime;
import io.omnisql.node.cluster.membership.Json;
import io.omnisql.node.cluster.transport.GatewayDialler;
import io.omnisql.node.cluster.transport.GatewayLink;
import io.omnisql.node.gateway.GatewayMessages.Await;
import io.omnisql.node.gateway.GatewayMessages.Bookmark;
import io.omnisql.node.gateway.GatewayMessages.Kind;
import io.omnisql.node.gateway.GatewayMessages.Load;
import io.omnisql.node.gateway.GatewayMessages.Report;
import io.omnisql.node.gateway.GatewayMessages.Shown;
import io.omnisql.node.gateway.MemberReports.Belief;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.postgres.jdbc.QueryPool;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.protocol.StartupPacket.CancelKey;
import io.omnisql.session.cluster.FailureCauses;
import io.omnisql.session.cluster.Primary;
import io.omnisql.session.cluster.ReadGrant;
import io.omnisql.session.cluster.ReadRequest;
import io.omnisql.session.cluster.ReadServers;
import io.omnisql.session.cluster.Replication;
import io.omnisql.session.cluster.Standby;
import io.omnisql.session.cluster.Term;
import io.omnisql.session.cluster.WatchedWrite;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** The cluster as the sessions of a gateway see it, from the reports of the members. Thread-safe. */
public final class RemoteCluster implements Replication, AutoCloseable {
    private static final Logger LOG = Logger.getLogger(RemoteCluster.class);

    /** No member has this id, and a cancel key cannot name it. */
    private static final NodeId SELF = new NodeId(Long.MAX_VALUE);

    private static final Duration TICK = Duration.ofSeconds(1);
    private static final Duration REFRESH_PAUSE = Duration.ofMillis(20);
    private static final Duration CANCEL_MAX = Duration.ofSeconds(5);

    /** Also covers a major upgrade, in which no member answers. */
    private static final Duration FAILOVER_MAX = Duration.ofSeconds(20);

    /** Anybody can send cancel requests, and they must leave room for the other calls. */
    private static final int CANCELS_MAX = 32;

    private static final SqlError OTHER_CLUSTER = SqlError.withHint(
            SqlState.ADMIN_SHUTDOWN,
            "terminating connection: the cluster was restored or recovered, and may lack writes of this session",
            "Connect again.");
    private static final SqlError INDEX_NOT_REACHED = SqlError.withHint(
            SqlState.CANNOT_CONNECT_NOW,
            "no member has reported the index of omnisql.not_before in time",
            "Try again, and check that the index is of this cluster.");

    private final UUID id = UUID.randomUUID();
    private final Context loop;
    private final GatewayDialler dialler;
    private final MemberLinks links;
    private final LostWrites writes;
    private final MemberServers readServers = new MemberServers(this::ask, System::nanoTime);
    private final Semaphore cancels = new Semaphore(CANCELS_MAX);
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile @Nullable Belief belief;
    private volatile @Nullable Long leaderReachedNanos;
    private volatile @Nullable Clients clients;

    // Event loop only.
    private final MemberReports reports = new MemberReports();
    private final List<Waiter> waiters = new ArrayList<>();
    private @Nullable UUID cluster;
    private boolean isEndingSessions;
    private boolean isRefreshing;
    private boolean isClosed;

    /** The gateway's own clients. No method blocks. */
    public interface Clients {
        /** The name of the gateway in lists of sessions. */
        String node();

        /** Their sessions that the query concerns. */
        CompletionStage<List<SessionList.Session>> list(SessionQuery query);

        /** Their number. */
        int count();

        /** Cancels the request of the session with this key, if there is one. */
        CompletionStage<?> cancel(CancelKey key);

        /** Completes when they have taken up in this term what they had. */
        CompletionStage<?> claimsEnded(long term);

        /** Ends all sessions. */
        CompletionStage<?> end(SqlError error);
    }

    private record Waiter(long index, CompletableFuture<ReadGrant> grant) {}

    /**
     * @param loop serves the links to the members
     * @param members host:port of some members
     */
    public RemoteCluster(Context loop, GatewayDialler dialler, List<String> members) {
        this.loop = loop;
        this.dialler = dialler;
        this.links = new MemberLinks(loop, dialler, members, new LinkEvents());
        this.writes = new LostWrites(loop, this::connected);
    }

    /** Begins to connect. */
    public void start(Clients served) {
        clients = served;
        loop.runOnContext(_ -> tick());
    }

    /** The number of members that serve this gateway. */
    public int connectedMembers() {
        return connected().size();
    }

    @Override
    public ReadServers readServers() {
        return readServers;
    }

    private CompletionStage<Shown> ask(NodeId member, Await call) {
        GatewayDialler.Line line = lineTo(member);
        if (line == null) {
            return CompletableFuture.failedStage(new IOException("Node " + member + " is not connected"));
        }
        return Kind.AWAIT.send(line.link(), call, call.callMax()).thenApply(answer -> {
            try {
                return Json.read(answer, Shown.class);
            } catch (IOException malformed) {
                throw new UncheckedIOException(malformed);
            }
        });
    }

    /** Why addresses of members cannot be used. */
    public List<String> problems() {
        return links.problems();
    }

    /** Whether clients should be sent here: the gateway has reached a leader within the time that a failover may take. */
    public boolean isReady() {
        Long reached = leaderReachedNanos;
        return reached != null && System.nanoTime() - reached < FAILOVER_MAX.toNanos();
    }

    private void tick() {
        if (!isClosed) {
            update();
            loop.owner().setTimer(TICK.toMillis(), _ -> tick());
        }
    }

    private void update() {
        Term before = term();
        Belief now = admitted(reports.belief());
        if (now != null) {
            writes.decided(now.report().decided()); // First, because a session that sees the term may watch a write.
        }
        belief = now;
        boolean hasLostStandby = readServers.update(now);
        if (!isClosed) {
            links.follow(reports.members());
        }
        Term term = term();
        if (term != null && lineTo(term.node()) != null && !lacksLeader()) {
            leaderReachedNanos = System.nanoTime();
        }
        if (!Objects.equals(before, term)) {
            writes.hurry();
        }
        if (hasLostStandby || !Objects.equals(before, term)) {
            listeners.forEach(Runnable::run);
        }
        long index = appliedIndex();
        waiters.removeIf(waiter ->
                waiter.grant.isDone() || (waiter.index <= index && waiter.grant.complete(new ReadGrant.Local(index))));
    }

    /** A restored cluster lacks writes that the sessions have made, so it counts only when those have ended. */
    private @Nullable Belief admitted(@Nullable Belief chosen) {
        UUID reported = chosen == null ? null : chosen.report().decided().cluster();
        if (cluster != null && reported != null && !cluster.equals(reported)) {
            LOG.warnf("The members belong to another cluster now, so all sessions end: cluster=%s", reported);
            belief = null;
            isEndingSessions = true;
            var _ = clients()
                    .end(OTHER_CLUSTER)
                    .whenComplete((_, _) -> loop.runOnContext(_ -> {
                        isEndingSessions = false;
                        update();
                    }));
        }
        cluster = reported;
        return isEndingSessions ? null : chosen;
    }

    private Clients clients() {
        return Objects.requireNonNull(clients);
    }

    private GatewayDialler.@Nullable Line lineTo(NodeId member) {
        Belief known = belief;
        String address = known == null ? null : known.addresses().get(member);
        return address == null ? null : links.to(address);
    }

    /** One link to each connected node of the cluster. */
    private List<GatewayLink> connected() {
        Belief known = belief;
        return known == null
                ? List.of()
                : known.addresses().values().stream()
                        .map(links::to)
                        .filter(Objects::nonNull)
                        .map(GatewayDialler.Line::link)
                        .toList();
    }

    private void refresh() {
        isRefreshing = !waiters.isEmpty() && !isClosed;
        if (isRefreshing) {
            for (GatewayLink member : connected()) {
                var _ = Kind.REFRESH.send(member, List.of());
            }
            loop.owner().setTimer(REFRESH_PAUSE.toMillis(), _ -> refresh());
        }
    }

    private @Nullable Bookmark decided() {
        Belief known = belief;
        return known == null ? null : known.report().decided();
    }

    @Override
    public NodeId self() {
        return SELF;
    }

    @Override
    public boolean isReadReplica() {
        return false;
    }

    /** This machine's clock may be wrong, so it only measures the age of the report. */
    @Override
    public ClusterTime time() {
        Belief known = belief;
        if (known == null) {
            return new ClusterTime(Instant.now(), Instant.EPOCH);
        }
        Instant now =
                Instant.ofEpochMilli(known.report().nowMillis()).plusNanos(System.nanoTime() - known.receivedNanos());
        return new ClusterTime(now, Instant.ofEpochMilli(known.report().reachedMillis()));
    }

    @Override
    public @Nullable Term term() {
        Bookmark decided = decided();
        return decided == null ? null : decided.point().term();
    }

    @Override
    public @Nullable Primary primary() {
        return null;
    }

    @Override
    public @Nullable Standby standby() {
        return null;
    }

    @Override
    public boolean isForwarding() {
        return true;
    }

    @Override
    public boolean lacksLeader() {
        Belief known = belief;
        return known == null || known.lacksLeader();
    }

    @Override
    public boolean isFailingOver() {
        return isReady();
    }

    @Override
    public void onChange(Runnable listener) {
        listeners.add(listener);
    }

    @Override
    public Future<NetSocket> connect(NodeId peer) {
        GatewayDialler.Line line = lineTo(peer);
        return line == null
                ? Future.failedFuture(new IOException("Node " + peer + " is not connected"))
                : line.openSession();
    }

    /** The leader or {@link MemberServers} provides the read level, so only the index needs a wait: the term that is known then has it. */
    @Override
    public CompletionStage<ReadGrant> awaitRead(ReadRequest request) {
        long index = appliedIndex();
        if (request.notBefore() <= index) {
            return CompletableFuture.completedFuture(new ReadGrant.Local(index));
        }
        var grant = new CompletableFuture<ReadGrant>()
                .completeOnTimeout(
                        new ReadGrant.Refused(INDEX_NOT_REACHED),
                        request.deadlineNanos() - System.nanoTime(),
                        TimeUnit.NANOSECONDS);
        loop.runOnContext(_ -> {
            waiters.add(new Waiter(request.notBefore(), grant));
            if (!isRefreshing) {
                refresh();
            }
        });
        return grant;
    }

    @Override
    public long appliedIndex() {
        Bookmark decided = decided();
        return decided == null ? 0 : decided.index();
    }

    @Override
    public long catalogVersion() {
        Belief known = belief;
        return known == null ? CATALOG_CHANGING : known.report().catalogVersion();
    }

    @Override
    public WatchedWrite watch(Term term) {
        return writes.watch(term);
    }

    @Override
    public CompletionStage<?> cancelElsewhere(CancelKey key) {
        Optional<GatewayLink> member = preferredMember();
        if (member.isEmpty() || !cancels.tryAcquire()) {
            return CompletableFuture.completedFuture(null);
        }
        return Kind.CANCEL
                .send(member.get(), key)
                .whenComplete((_, _) -> cancels.release())
                .toCompletableFuture()
                .copy()
                .orTimeout(CANCEL_MAX.toMillis(), TimeUnit.MILLISECONDS);
    }

    private Optional<GatewayLink> preferredMember() {
        Term term = term();
        GatewayDialler.Line line = term == null ? null : lineTo(term.node());
        return line == null ? connected().stream().findAny() : Optional.of(line.link());
    }

    /** Asks the nodes for sessions, through a member. If none takes the query, it reaches only this gateway's own sessions. */
    public CompletionStage<SessionList> askForSessions(SessionQuery query) {
        return preferredMember()
                .map(member -> Kind.SESSIONS.send(member, query, CANCEL_MAX))
                .orElseGet(() -> CompletableFuture.failedStage(new IOException("No member is connected")))
                .thenApply(answer -> {
                    try {
                        return Json.read(answer, SessionList.class);
                    } catch (IOException malformed) {
                        throw new UncheckedIOException(malformed);
                    }
                })
                .exceptionallyCompose(_ -> clients().list(query).thenApply(own -> new SessionList(own, List.of())));
    }

    @Override
    public Optional<SqlError> unavailability() {
        return Optional.empty();
    }

    @Override
    public QueryPool queries() {
        throw noPostgres();
    }

    @Override
    public CompletionStage<Void> prepareSlots() {
        throw noPostgres();
    }

    @Override
    public CompletionStage<Void> recordSlots() {
        throw noPostgres();
    }

    @Override
    public FailureCauses failureCauses() {
        throw noPostgres();
    }

    /** Sessions ask for these only while there is a primary or a standby. */
    private static IllegalStateException noPostgres() {
        return new IllegalStateException("A gateway has no PostgreSQL");
    }

    /** Closes the links. Does not block. */
    @Override
    public void close() {
        loop.runOnContext(_ -> {
            isClosed = true;
            links.stop();
            dialler.close();
        });
    }

    private final class LinkEvents implements MemberLinks.Listener {
        @Override
        public CompletionStage<byte[]> answer(String address, byte kind, byte[] request) throws IOException {
            return switch (Kind.of(kind)) {
                case REPORT -> {
                    Report report = Json.read(request, Report.class);
                    links.reported(address, report.refusal());
                    reports.received(address, report, System.nanoTime());
                    update();
                    yield CompletableFuture.completedFuture(
                            Json.write(new Load(id, clients().node(), clients().count())));
                }
                case CANCEL ->
                    clients().cancel(Json.read(request, CancelKey.class)).thenApply(_ -> GatewayMessages.NOTHING);
                case SESSIONS ->
                    clients()
                            .list(Json.read(request, SessionQuery.class))
                            .thenApplyAsync(
                                    sessions -> Json.write(new GatewayMessages.Sessions(sessions, List.of())),
                                    Thread::startVirtualThread);
                case CLAIMS ->
                    clients().claimsEnded(Json.read(request, Long.class)).thenApply(_ -> GatewayMessages.NOTHING);
                case REFRESH, SEARCH, AWAIT -> throw new IOException("a gateway has no log");
            };
        }

        @Override
        public void disconnected(String address) {
            reports.disconnected(address);
            update();
        }
    }
}
