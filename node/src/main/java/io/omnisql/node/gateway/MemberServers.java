package io.omnisql.node.gateway;

import io.omnisql.node.gateway.GatewayMessages.Await;
import io.omnisql.node.gateway.GatewayMessages.Offer;
import io.omnisql.node.gateway.GatewayMessages.Report;
import io.omnisql.node.gateway.GatewayMessages.Shown;
import io.omnisql.node.gateway.MemberReports.Belief;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.postgres.login.ReadLevel;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.session.cluster.ReadGrant;
import io.omnisql.session.cluster.ReadRequest;
import io.omnisql.session.cluster.ReadServers;
import io.omnisql.session.cluster.Term;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The servers among which a gateway spreads reads, and the waits for their read levels. Thread-safe; no method blocks. */
final class MemberServers implements ReadServers {
    /** A standby gets no reads while it lacks entries that were known as decided this long ago, or up to twice as long. */
    static final Duration LAG_MAX = Duration.ofSeconds(1);

    /** A read may wait for two calls at the leader, and for two at its server. */
    private static final Duration WAIT_MAX =
            Await.CONFIRMATION_MAX.plus(Await.INDEX_MAX).multipliedBy(2 * Await.CALL_FACTOR);

    private static final ReadGrant LATE = new ReadGrant.Refused(SqlError.withHint(
            SqlState.CANNOT_CONNECT_NOW,
            "no member could show in time that it meets the read level",
            "Check that a majority of nodes is up, or read at level local without omnisql.max_staleness."));

    private final BiFunction<NodeId, Await, CompletionStage<Shown>> members;
    private final LongSupplier clock;
    private final MemberLoads loads;
    private volatile View view = new View(List.of(), null, 0, true);

    // Only for update.
    private Map<MemberServer.Id, MemberServer> byId = Map.of();
    private @Nullable Object markedLog;
    private long markNanos;
    private long markedIndex;
    private long dueIndex;

    private record View(
            List<MemberServer> all, @Nullable MemberServer primary, long decidedIndex, boolean lacksLeader) {}

    /** @param members sends a call, which ends within {@link Await#callMax} */
    MemberServers(BiFunction<NodeId, Await, CompletionStage<Shown>> members, LongSupplier clock) {
        this.members = members;
        this.clock = clock;
        this.loads = new MemberLoads(clock);
    }

    /** Takes what the members have reported. One thread calls it. Returns whether a standby is gone. */
    boolean update(@Nullable Belief belief) {
        Map<MemberServer.Id, MemberServer> before = byId;
        byId = new HashMap<>();
        view = belief == null ? new View(List.of(), null, 0, true) : viewOf(belief, before);
        List<MemberServer> gone = before.entrySet().stream()
                .filter(known -> !byId.containsKey(known.getKey()))
                .map(Map.Entry::getValue)
                .toList();
        gone.forEach(MemberServer::close);
        return gone.stream().anyMatch(server -> server.standby() != null);
    }

    private View viewOf(Belief belief, Map<MemberServer.Id, MemberServer> before) {
        long decided = belief.report().decided().index();
        mark(belief.log(), decided);
        Term term = belief.report().decided().point().term();
        MemberServer primary = null;
        for (Report report : belief.reports()) {
            Offer offer = report.offer();
            if (offer != null && offer.standby() != null) {
                MemberServer standby =
                        keep(new MemberServer.Id(belief.log(), report.member(), 0, offer.standby()), before);
                standby.learn(offer.shown());
                boolean follows = belief.lacksLeader() || (!report.lacksLeader() && standby.shows(dueIndex));
                standby.setOffered(offer.takesReads() && follows);
            } else if (offer != null && term != null && term.node().equals(report.member())) {
                primary = keep(new MemberServer.Id(belief.log(), term.node(), term.id(), null), before);
                primary.setOffered(offer.takesReads() && !report.lacksLeader());
            }
        }
        return new View(List.copyOf(byId.values()), primary, decided, belief.lacksLeader());
    }

    private MemberServer keep(MemberServer.Id id, Map<MemberServer.Id, MemberServer> before) {
        MemberServer known = before.get(id);
        MemberServer server =
                known != null ? known : new MemberServer(id, this, call -> members.apply(id.node(), call), clock);
        byId.put(id, server);
        return server;
    }

    private void mark(Object log, long decidedIndex) {
        boolean isSameLog = log.equals(markedLog);
        if (!isSameLog || clock.getAsLong() - markNanos >= LAG_MAX.toNanos()) {
            dueIndex = isSameLog ? markedIndex : 0;
            markedLog = log;
            markedIndex = decidedIndex;
            markNanos = clock.getAsLong();
        }
    }

    /** Whether reads outside a transaction may go to this server now. Without a leader, a standby that has failed is all there is. */
    boolean takesReads(MemberServer server) {
        return server.isOffered() && (!server.isPaused() || view.lacksLeader);
    }

    @Override
    public @Nullable MemberServer choose() {
        loads.sample();
        synchronized (loads) {
            MemberServer best = leastBusy();
            if (best != null) {
                loads.assign(best.node());
            }
            return best;
        }
    }

    /** See {@link MemberServer#lessBusy}. */
    @Nullable
    MemberServer lessBusyThan(MemberServer current) {
        if (!loads.sample()) {
            return null;
        }
        MemberServer best = leastBusy();
        return best != null && loads.move(current.node(), best.node()) ? best : null;
    }

    private @Nullable MemberServer leastBusy() {
        synchronized (loads) {
            return view.all.stream()
                    .filter(this::takesReads)
                    .min(Comparator.comparingDouble(server -> loads.of(server.node())))
                    .orElse(null);
        }
    }

    @Override
    public AtomicInteger running(NodeId member) {
        return loads.running(member);
    }

    /** See {@link MemberServer#await}. */
    CompletionStage<ReadGrant> await(MemberServer server, ReadRequest read) {
        CompletableFuture<ReadGrant> grant = shown(server, read).thenApply(ReadGrant.Local::new);
        long leftNanos = read.deadlineNanos() - clock.getAsLong();
        return leftNanos < WAIT_MAX.toNanos() ? grant.completeOnTimeout(LATE, leftNanos, TimeUnit.NANOSECONDS) : grant;
    }

    private CompletableFuture<Long> shown(MemberServer server, ReadRequest read) {
        View now = view;
        long index = read.notBefore();
        boolean isOfThisLog = index <= now.decidedIndex
                || now.all.stream().anyMatch(any -> any.shows(index) || index <= any.readIndexMax());
        if (read.level() == ReadLevel.LOCAL && read.maxStaleness().isZero() && isOfThisLog) {
            // A standby must not run a function that was defined since its last report.
            return server.standby() == null ? server.reach(index) : server.refresh(index);
        }
        return now.primary == null
                ? CompletableFuture.failedFuture(new IOException("The leader is not connected"))
                : now.primary.confirm().thenCompose(server::reach);
    }
}
