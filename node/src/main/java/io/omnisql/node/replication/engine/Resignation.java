package io.omnisql.node.replication.engine;

import io.omnisql.base.health.Warning;
import io.omnisql.node.replication.reads.LeaderContact;
import io.omnisql.node.replication.role.Fitness;
import io.omnisql.node.replication.role.LeaderComparison;
import io.omnisql.node.replication.role.LeaderComparison.FewerLinks;
import io.omnisql.node.replication.role.LeaderComparison.SlowDisk;
import io.omnisql.node.replication.role.LeaderComparison.Stay;
import io.omnisql.node.replication.role.LeaderComparison.Verdict;
import io.omnisql.node.replication.role.RoleMachine;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Status;
import io.omnisql.session.cluster.Primary;
import io.omnisql.session.cluster.Term;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Measures this member's {@link Fitness}, and starts the handover that a {@link LeaderComparison} or a tie between copies asks for. For one thread. */
final class Resignation {
    private static final Logger LOG = Logger.getLogger(Resignation.class);

    /** A handover that fails interrupts the clients for nothing, so it is not repeated sooner for the same reason. */
    private static final Duration RETRY = Duration.ofMinutes(5);

    /** For so long no leader chooses a member that has resigned because of its disk. */
    private static final Duration RESIGNED_FOR = Duration.ofDays(1);

    /** The member without a link notices it first, and sends its clients elsewhere. */
    private static final Duration AFTER_MEMBER = Duration.ofSeconds(2);

    private final Replicator.Parts parts;
    private final LocalDatabase database;
    private final RoleMachine machine;
    private final ImmediateHandover immediate;
    private final StandbyReports reports;
    private volatile Verdict verdict = new Stay();
    private @Nullable Compared compared;
    private @Nullable Long forDiskNanos;
    private @Nullable Long forLinksNanos;
    private @Nullable Long forPagesNanos;

    private record Compared(Term term, LeaderComparison comparison) {}

    Resignation(
            Replicator.Parts parts,
            LocalDatabase database,
            RoleMachine machine,
            ImmediateHandover immediate,
            StandbyReports reports) {
        this.parts = parts;
        this.database = database;
        this.machine = machine;
        this.immediate = immediate;
        this.reports = reports;
    }

    Fitness fitness(Status status, long nowNanos) {
        return new Fitness(
                (int) status.peers().stream().filter(Status.Peer::connected).count(),
                parts.flushes().median(nowNanos),
                isWithin(RESIGNED_FOR, forDiskNanos, nowNanos));
    }

    /** Does not block. {@code end} is that of the decided WAL. */
    void tick(Status status, long end, long nowNanos) {
        Verdict found = compare(status, end, nowNanos);
        verdict = found;
        switch (found) {
            case Stay _ -> {}
            case SlowDisk slow -> leaveSlowDisk(slow, nowNanos);
            case FewerLinks(List<NodeId> successors) -> leaveMissingLink(successors, nowNanos);
        }
        leaveMissingPages(nowNanos);
    }

    /** This leader's writes would overwrite the pages at the members that have them. */
    private void leaveMissingPages(long nowNanos) {
        List<NodeId> successors = database.damage().successors();
        if (successors.isEmpty() || database.primary() == null || isWithin(RETRY, forPagesNanos, nowNanos)) {
            return;
        }
        choose(successors, nowNanos).ifPresent(successor -> {
            forPagesNanos = nowNanos;
            LOG.warnf("A follower has pages that this node lacks, it hands the leadership over: to=%s", successor);
            machine.handOver(successor);
        });
    }

    /** A major upgrade chooses the leader itself. */
    private Verdict compare(Status status, long end, long nowNanos) {
        Primary primary = database.primary();
        if (primary == null
                || !status.isConfigurationConfirmed()
                || parts.preferredLeader().get().isPresent()) {
            compared = null;
            return new Stay();
        }
        if (compared == null || !compared.term.equals(primary.term())) {
            Duration unlinkedFor =
                    LeaderContact.patience(parts.electionTimeout()).plus(AFTER_MEMBER);
            compared = new Compared(primary.term(), new LeaderComparison(unlinkedFor));
        }
        var leader = new LeaderComparison.Leader(
                fitness(status, nowNanos),
                parts.flushes().count(),
                end,
                status.configuration().quorum().accept(),
                status.peers().stream()
                        .anyMatch(peer -> !peer.connected() && parts.peers().isReachedBy(peer.node())));
        return compared.comparison.compare(
                leader, reports.followers(status.configuration().replicas(), nowNanos), nowNanos);
    }

    /** A checkpoint on this disk could take minutes. */
    private void leaveSlowDisk(SlowDisk slow, long nowNanos) {
        Optional<NodeId> successor = choose(slow.successors(), nowNanos);
        if (successor.isPresent() && !isWithin(RETRY, forDiskNanos, nowNanos)) {
            forDiskNanos = nowNanos;
            LOG.warnf(
                    "This node's disk is far slower than those of its followers, it hands the leadership over: to=%s flushMillis=%d followerFlushMillis=%d",
                    successor.get(), slow.own().toMillis(), slow.best().toMillis());
            immediate.begin(successor.get());
        }
    }

    private void leaveMissingLink(List<NodeId> successors, long nowNanos) {
        Optional<NodeId> successor = choose(successors, nowNanos);
        if (successor.isPresent() && !isWithin(RETRY, forLinksNanos, nowNanos)) {
            forLinksNanos = nowNanos;
            LOG.warnf(
                    "A follower reaches more members than this node, it hands the leadership over: to=%s",
                    successor.get());
            machine.handOver(successor.get());
        }
    }

    /** A slow leader is better than a lost slot or table. */
    private Optional<NodeId> choose(List<NodeId> successors, long nowNanos) {
        if (database.obstacle().isPresent()) {
            return Optional.empty();
        }
        List<NodeId> keepingSlots = successors.stream()
                .filter(member -> !database.slots().exist() || !reports.lacksAnchor(member))
                .toList();
        return reports.mostAdvanced(keepingSlots, 1, nowNanos);
    }

    private static boolean isWithin(Duration time, @Nullable Long sinceNanos, long nowNanos) {
        return sinceNanos != null && nowNanos - sinceNanos < time.toNanos();
    }

    /** Any thread. */
    List<Warning> warnings() {
        if (!(verdict instanceof SlowDisk slow)) {
            return List.of();
        }
        return List.of(new Warning(
                "slow_leader_disk",
                "Commits wait for this leader's disk: a flush takes %d ms here, and %d ms at a follower. Check the disk, and that the other members are healthy"
                        .formatted(slow.own().toMillis(), slow.best().toMillis())));
    }
}
