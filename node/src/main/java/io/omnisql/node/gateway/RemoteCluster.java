package io.omnisql.node.gateway;

import io.omnisql.base.time.ClusterTime;
import io.omnisql.node.cluster.membership.Json;
import io.omnisql.node.cluster.transport.GatewayDialler;
import io.omnisql.node.cluster.transport.GatewayLink;
import io.omnisql.node.gateway.GatewayMessages.Bookmark;
import io.omnisql.node.gateway.GatewayMessages.Kind;
import io.omnisql.node.gateway.GatewayMessages.Load;
import io.omnisql.node.gateway.GatewayMessages.Report;
import io.omnisql.node.gateway.MemberReports.Belief;
import io.omnisql.node.replication.FailureCauses;
import io.omnisql.node.replication.Primary;
import io.omnisql.node.replication.Replication;
import io.omnisql.node.replication.Standby;
import io.omnisql.node.replication.Term;
import io.omnisql.node.replication.WatchedWrite;
import io.omnisql.node.replication.reads.ReadGrant;
import io.omnisql.node.replication.reads.ReadRequest;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.postgres.jdbc.QueryPool;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.protocol.StartupPacket.CancelKey;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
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
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** The cluster as the sessions of a gateway see it, from the reports of the members. All requests run on the primary. Thread-safe. */
public final class RemoteCluster implements Replication, AutoCloseable {
    /** No member has this id, and a cancel key cannot name it. */
    private static final NodeId SELF = new NodeId(Long.MAX_VALUE);

    private static final Duration TICK = Duration.ofSeconds(1);
    private static final Duration REFRESH_PAUSE = Duration.ofMillis(20);
    private static final Duration CANCEL_MAX = Duration.ofSeconds(5);
    private static final SqlError INDEX_NOT_REACHED = SqlError.withHint(
            SqlState.CANNOT_CONNECT_NOW,
            "no member has reported the index of omnisql.not_before in time",
            "Try again, and check that the index is of this cluster.");

    private final UUID id = UUID.randomUUID();
    private final Context loop;
    private final GatewayDialler dialler;
    private final MemberLinks links;
    private final LostWrites writes;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile @Nullable Belief belief;
    private volatile @Nullable Long leaderReachedNanos;
    private volatile IntSupplier sqlConnections = () -> 0;
    private volatile Function<CancelKey, CompletionStage<?>> cancel = _ -> CompletableFuture.completedFuture(null);

    // Event loop only.
    private final MemberReports reports = new MemberReports();
    private final List<Waiter> waiters = new ArrayList<>();
    private boolean isRefreshing;
    private boolean isClosed;

    private record Waiter(long index, CompletableFuture<ReadGrant> grant) {}

    /**
     * @param loop serves the links to the members
     * @param members host:port of some members
     */
    public RemoteCluster(Context loop, GatewayDialler dialler, List<String> members) {
        this.loop = loop;
        this.dialler = dialler;
        this.links = new MemberLinks(loop, dialler, members, new LinkEvents());
        this.writes = new LostWrites(loop, links::connected);
    }

    /** Begins to connect. The functions count the gateway's clients, and cancel the request of one of them. */
    public void start(IntSupplier countClients, Function<CancelKey, CompletionStage<?>> cancelHere) {
        sqlConnections = countClients;
        cancel = cancelHere;
        loop.runOnContext(_ -> tick());
    }

    /** The number of members that serve this gateway. */
    public int connectedMembers() {
        return links.connected().size();
    }

    /** Why addresses of members cannot be used. */
    public List<String> problems() {
        return links.problems();
    }

    /** Whether clients should be sent here: the gateway has reached a leader within the time that a failover may take. */
    public boolean isReady() {
        Long reached = leaderReachedNanos;
        return reached != null && !lacksLeader() && System.nanoTime() - reached < MemberReports.LINGER.toNanos();
    }

    private void tick() {
        if (!isClosed) {
            update();
            loop.owner().setTimer(TICK.toMillis(), _ -> tick());
        }
    }

    private void update() {
        Term before = term();
        Belief now = reports.belief(System.nanoTime());
        if (now != null) {
            writes.decided(now.report().decided()); // First, because a session that sees the term may watch a write.
        }
        belief = now;
        if (!isClosed) {
            links.follow(now == null ? List.of() : now.report().members());
        }
        Term term = term();
        if (term != null && links.to(term.node()) != null) {
            leaderReachedNanos = System.nanoTime();
        }
        if (!Objects.equals(before, term)) {
            writes.hurry();
            listeners.forEach(Runnable::run);
        }
        long index = appliedIndex();
        waiters.removeIf(waiter ->
                waiter.grant.isDone() || (waiter.index <= index && waiter.grant.complete(new ReadGrant.Local(index))));
    }

    private void refresh() {
        isRefreshing = !waiters.isEmpty() && !isClosed;
        if (isRefreshing) {
            for (GatewayLink member : links.connected()) {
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
    public void onChange(Runnable listener) {
        listeners.add(listener);
    }

    @Override
    public Future<NetSocket> connect(NodeId peer) {
        GatewayDialler.Line line = links.to(peer);
        return line == null
                ? Future.failedFuture(new IOException("Node " + peer + " is not connected"))
                : line.openSession();
    }

    /** The leader itself provides the read level, so only the index needs a wait: the term that is known then has it. */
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
        Term term = term();
        GatewayDialler.Line line = term == null ? null : links.to(term.node());
        Optional<GatewayLink> member = line == null ? links.connected().stream().findAny() : Optional.of(line.link());
        return member.map(link -> Kind.CANCEL
                        .send(link, key)
                        .toCompletableFuture()
                        .orTimeout(CANCEL_MAX.toMillis(), TimeUnit.MILLISECONDS))
                .orElseGet(() -> CompletableFuture.completedFuture(GatewayMessages.NOTHING));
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
                    links.reported(address, report.member(), report.refusal());
                    reports.received(address, report, System.nanoTime());
                    update();
                    yield CompletableFuture.completedFuture(Json.write(new Load(id, sqlConnections.getAsInt())));
                }
                case CANCEL ->
                    cancel.apply(Json.read(request, CancelKey.class)).thenApply(_ -> GatewayMessages.NOTHING);
                case REFRESH, SEARCH -> throw new IOException("a gateway has no log");
            };
        }

        @Override
        public void disconnected(String address) {
            reports.disconnected(address);
            update();
        }
    }
}
