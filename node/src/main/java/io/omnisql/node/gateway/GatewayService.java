package io.omnisql.node.gateway;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.admin.Member;
import io.omnisql.admin.SessionList;
import io.omnisql.admin.SessionQuery;
import io.omnisql.base.concurrent.Periodic;
import io.omnisql.base.time.ClusterTime;
import io.omnisql.node.cluster.membership.Json;
import io.omnisql.node.cluster.transport.GatewayLink;
import io.omnisql.node.gateway.GatewayMessages.Await;
import io.omnisql.node.gateway.GatewayMessages.Bookmark;
import io.omnisql.node.gateway.GatewayMessages.Kind;
import io.omnisql.node.gateway.GatewayMessages.Load;
import io.omnisql.node.gateway.GatewayMessages.Report;
import io.omnisql.node.gateway.GatewayMessages.Search;
import io.omnisql.node.log.replica.DurableLog;
import io.omnisql.node.replication.decided.WalProgress;
import io.omnisql.node.replication.engine.Replicator;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.StartupPacket.CancelKey;
import io.omnisql.session.cluster.Term;
import io.vertx.core.Context;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** What a member does for its gateways, apart from their sessions: it reports the term, searches its log, waits for reads, and passes
 * cancel requests on. Thread-safe. */
public final class GatewayService {
    private static final Logger LOG = Logger.getLogger(GatewayService.class);
    private static final Duration REPORT_PERIOD = Duration.ofMillis(500);

    private final Context loop;
    private final UUID cluster;
    private final Replicator replicator;
    private final LogSearch search;
    private final Supplier<ClusterMembership> members;
    private final boolean isGroup;
    private final BooleanSupplier isDraining;
    private final GatewayReads reads;
    private final Map<GatewayLink, Optional<Load>> gateways = new ConcurrentHashMap<>();
    private volatile Function<SessionQuery, CompletionStage<SessionList>> allSessions =
            _ -> CompletableFuture.failedStage(new IOException("this node is starting"));

    /**
     * @param loop makes the reports, so that they keep their order. It must not be one of the protocol
     * @param isGroup whether the cluster is a group of a sharded database
     */
    public GatewayService(
            Context loop,
            UUID cluster,
            Replicator replicator,
            DurableLog log,
            Supplier<ClusterMembership> members,
            boolean isGroup,
            BooleanSupplier isDraining) {
        this.loop = loop;
        this.cluster = cluster;
        this.replicator = replicator;
        this.search = new LogSearch(cluster, replicator.progress(), log::read);
        this.members = members;
        this.isGroup = isGroup;
        this.isDraining = isDraining;
        this.reads = new GatewayReads(replicator);
    }

    /** Reports until {@code periodic} is closed. */
    public void start(Periodic periodic) {
        replicator.onChange(this::report);
        periodic.start("gateway-reports", REPORT_PERIOD, this::report);
    }

    /** Serves a gateway that has connected. */
    public void accept(GatewayLink link) {
        link.serve((kind, request) -> answer(link, Kind.of(kind), request));
        gateways.put(link, Optional.empty());
        var _ = link.closed().onComplete(_ -> gateways.remove(link));
        report();
    }

    /** The number of connected gateways. */
    public int count() {
        return clientsByGateway().size();
    }

    /** The number of their SQL clients. */
    public int clients() {
        return clientsByGateway().values().stream().mapToInt(Integer::intValue).sum();
    }

    /** The names of the connected gateways. */
    public Set<String> names() {
        return linksByName().keySet();
    }

    /** Sets what answers the queries of gateways for the sessions of all nodes. */
    public void findSessionsWith(Function<SessionQuery, CompletionStage<SessionList>> cluster) {
        allSessions = cluster;
    }

    /** Asks each connected gateway for its sessions. The keys are the {@link #names}, and the answers are JSON. */
    public Map<String, CompletionStage<byte[]>> sessions(SessionQuery query, Duration timeout) {
        return linksByName().entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, link -> Kind.SESSIONS.send(link.getValue(), query, timeout)));
    }

    /** Asks each connected gateway to answer when its sessions have taken up in this term what they had. */
    public List<CompletionStage<byte[]>> claimsEnded(Term term, Duration timeout) {
        return gateways.keySet().stream()
                .map(link -> Kind.CLAIMS.send(link, term.id(), timeout))
                .toList();
    }

    private Map<String, GatewayLink> linksByName() {
        Map<String, GatewayLink> links = new HashMap<>();
        gateways.forEach((link, load) -> load.ifPresent(known -> links.put(known.name(), link)));
        return links;
    }

    /** A gateway that knows this member under two names has two links. */
    private Map<UUID, Integer> clientsByGateway() {
        return gateways.values().stream()
                .flatMap(Optional::stream)
                .collect(Collectors.toMap(Load::gateway, Load::sqlConnections, Math::max));
    }

    private CompletionStage<byte[]> answer(GatewayLink from, Kind kind, byte[] request) throws IOException {
        return switch (kind) {
            case REFRESH -> {
                loop.runOnContext(_ -> send(from, current()));
                yield CompletableFuture.completedFuture(GatewayMessages.NOTHING);
            }
            case SEARCH -> find(request);
            case AWAIT -> // The wait may end within a step of the protocol.
                reads.await(Json.read(request, Await.class))
                        .thenApplyAsync(Json::write, task -> loop.runOnContext(_ -> task.run()));
            case CANCEL -> cancel(from, Json.read(request, CancelKey.class));
            case SESSIONS ->
                allSessions.apply(Json.read(request, SessionQuery.class)).thenApply(Json::write);
            case REPORT, CLAIMS -> throw new IOException("only a gateway takes this call: " + kind);
        };
    }

    private CompletionStage<byte[]> find(byte[] request) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return Json.write(search.find(Json.read(request, Search.class)));
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                Thread.ofVirtual().name("log-search")::start);
    }

    private CompletionStage<byte[]> cancel(GatewayLink from, CancelKey key) {
        return CompletableFuture.allOf(gateways.keySet().stream()
                        .filter(other -> !other.equals(from))
                        .map(other -> Kind.CANCEL.send(other, key).toCompletableFuture())
                        .toArray(CompletableFuture[]::new))
                .handle((_, _) -> GatewayMessages.NOTHING);
    }

    /** May be called within a step of the protocol. */
    private void report() {
        if (!gateways.isEmpty()) {
            loop.runOnContext(_ -> {
                Report report = current();
                gateways.keySet().forEach(link -> send(link, report));
            });
        }
    }

    private void send(GatewayLink link, Report report) {
        var _ = Kind.REPORT
                .send(link, report)
                .thenAccept(answer -> loop.runOnContext(_ -> {
                    try {
                        gateways.replace(link, Optional.of(Json.read(answer, Load.class)));
                    } catch (IOException malformed) {
                        LOG.debugf("A gateway's answer is invalid: cause=%s", malformed.getMessage());
                    }
                }));
    }

    private Report current() {
        WalProgress.Stage decided = replicator.progress().decided();
        ClusterTime time = replicator.time();
        ClusterMembership membership = members.get();
        boolean isMember = membership.member(replicator.self().value()).isPresent();
        boolean isFit =
                !isDraining.getAsBoolean() && replicator.report().problem().isEmpty();
        return new Report(
                replicator.self(),
                new Bookmark(cluster, decided.index(), decided.point()),
                replicator.catalogVersion(),
                replicator.lacksLeader() || !isMember,
                membership.members().stream().map(Member::address).toList(),
                time.now().toEpochMilli(),
                time.reached().toEpochMilli(),
                refusal(),
                reads.offer(isMember && isFit));
    }

    private @Nullable String refusal() {
        return isGroup
                ? "the cluster is a group of a sharded database; connect to a router"
                : replicator.unavailability().map(SqlError::message).orElse(null);
    }
}
