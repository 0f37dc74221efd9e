package io.omnisql.node.replication.engine;

import io.omnisql.node.cluster.transport.PeerCalls;
import io.omnisql.node.replication.decided.LogPoint;
import io.omnisql.node.replication.primary.RunningPrimary;
import io.omnisql.node.replication.role.Copy;
import io.omnisql.node.replication.role.RoleMachine;
import io.omnisql.node.replication.slots.AnchorReport;
import io.omnisql.node.replication.standby.WalSource;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Status;
import io.omnisql.session.cluster.Term;
import java.time.Duration;
import java.util.Optional;
import org.jboss.logging.Logger;

/**
 * Keeps the leadership with a node that can run the primary. Every node reports its standby to the leader, and stands for election only
 * if it could lead. A leader that cannot do its job hands the leadership to a member that can.
 */
final class Leadership {
    private static final Logger LOG = Logger.getLogger(Leadership.class);

    /** How often {@link #tick} must run. */
    static final Duration TICK = Duration.ofMillis(100);

    private static final Duration REPORT_MAX = Duration.ofSeconds(1);
    private static final Duration TRANSFER_RETRY = Duration.ofMillis(500);

    /** How long the other members of a new cluster leave the first leadership to the one that the settings name. */
    private static final Duration INITIAL_LEADER_MAX = Duration.ofSeconds(15);

    /** How long a new leader that may lose logical slots tries to leave the leadership to a member that keeps them. */
    private static final Duration SLOTS_WAIT_MAX = Duration.ofSeconds(5);

    /** How long a new leader waits for the member that a major upgrade prefers. */
    private static final Duration PREFERRED_WAIT_MAX = Duration.ofSeconds(60);

    private final Replicator.Parts parts;
    private final NodeLog log;
    private final LocalDatabase database;
    private final RoleMachine machine;
    private final StandbyReports reports;
    private final CollationCheck collations;
    private final Resignation resignation;
    private final long startNanos = System.nanoTime();
    private volatile boolean isLeaving;

    // Only the ticking thread uses these.
    private boolean isCandidate = true;
    private long transferNanos = startNanos;
    private long followedNanos = startNanos;

    Leadership(
            Replicator.Parts parts,
            NodeLog log,
            LocalDatabase database,
            RoleMachine machine,
            StandbyReports reports,
            CollationCheck collations,
            Resignation resignation) {
        this.parts = parts;
        this.log = log;
        this.database = database;
        this.machine = machine;
        this.reports = reports;
        this.collations = collations;
        this.resignation = resignation;
    }

    /** This node is about to stop, so it must not be chosen as a successor. */
    void leave() {
        isLeaving = true;
    }

    /** Does not block. */
    void tick(boolean isHealthy) {
        long now = System.nanoTime();
        Status status = log.status();
        LogPoint point = log.progress().decided().point();
        boolean defers = point.timelines().isEmpty()
                && now - startNanos < INITIAL_LEADER_MAX.toNanos()
                && parts.initialLeader()
                        .filter(first -> !first.equals(status.node()))
                        .isPresent();
        boolean abstains = defers || database.damage().isWithheld() || database.isTooOld();
        boolean canLead = !abstains && machine.canLead();
        boolean isFit = canLead && isHealthy;
        Optional<NodeId> successor = isFit ? Optional.empty() : log.successor(null);
        if (!canLead && successor.isEmpty()) {
            successor = reports.lastResort(status.configuration().replicas(), now);
        }
        followedNanos = status.isLeading() ? followedNanos : now;
        boolean sparesSlots = mayLoseSlots(status) && now - followedNanos < SLOTS_WAIT_MAX.toNanos();
        if (sparesSlots && successor.isEmpty()) {
            successor = reports.withCoverage(status.configuration().replicas(), AnchorReport.Coverage.COMPLETE, now);
        }
        Optional<NodeId> preferred = parts.preferredLeader()
                .get()
                .filter(member -> !member.equals(status.node()) && now - followedNanos < PREFERRED_WAIT_MAX.toNanos());
        successor = successor.or(() -> preferred.flatMap(log::successor));
        machine.yieldLeadership(abstains || preferred.isPresent() || sparesSlots || successor.isPresent());
        if (isCandidate != isFit && parts.replica().setCandidate(isFit)) {
            isCandidate = isFit;
        }
        if (status.isLeading() && successor.isPresent() && now - transferNanos >= 0) {
            transferNanos = now + TRANSFER_RETRY.toNanos();
            LOG.infof("This node does not run the primary now, it hands the leadership on: to=%s", successor.get());
            log.transferLeadership(successor.get());
        }
        resignation.tick(status, point.end(), now);
        report(status, point, canLead && !isLeaving, isHealthy);
        RunningPrimary primary = database.running();
        if (primary != null) {
            primary.keepCatalogRowsFrom(reports.catalogXmin(now));
            primary.standbys(reports.lag(status.configuration().replicas(), point.end(), now), reports.xmin(now));
        }
    }

    private boolean mayLoseSlots(Status status) {
        AnchorReport.Coverage coverage = database.slots().coverage();
        return (coverage == AnchorReport.Coverage.INCOMPLETE || coverage == AnchorReport.Coverage.UNKNOWN)
                && database.copy().equals(Copy.STANDBY)
                && status.configuration().replicas().size() > 1;
    }

    /** Learners and read replicas know the leader only from the log. */
    private void report(Status status, LogPoint point, boolean canLead, boolean isHealthy) {
        Term term = point.term();
        NodeId leader = status.leader() != null ? status.leader() : term == null ? null : term.node();
        if (leader != null && !leader.equals(status.node())) {
            WalSource source = database.source();
            long position = database.copy().mayContinue(point) ? point.end() : database.replayed();
            var report = new StandbyReports.Report(
                    canLead,
                    isHealthy,
                    position,
                    source == null ? 0 : source.xmin(),
                    database.slots().report(source == null ? 0 : source.catalogXmin()),
                    resignation.fitness(status, System.nanoTime()),
                    database.leases().endedTerm());
            var _ = parts.peers()
                    .call(leader, PeerCalls.Kind.STANDBY_REPORT, report.encode(), REPORT_MAX)
                    .thenAccept(collations::received); // After a failure the next report follows soon.
        }
    }
}
