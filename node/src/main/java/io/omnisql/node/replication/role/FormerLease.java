package io.omnisql.node.replication.role;

import io.omnisql.node.replication.decided.WalProgress;
import io.omnisql.omnipaxos.Ballot;
import io.omnisql.omnipaxos.Status;
import io.omnisql.session.cluster.Term;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Knows when the {@link LeaderLease} of every earlier term is over, so that this node may open a term.
 *
 * <p>The wait counts from the moment at which this node has seen its prepare quorum. One member of that quorum took part in the last
 * confirmation of each earlier leader, and did so before its promise. So no voter needs to remember when it has answered, and its restart
 * does not matter. A leader of an earlier configuration gets no confirmation once the stop sign is decided.
 */
final class FormerLease {
    /** A quarter more than the lease, so each of two clocks may be off by a tenth. A time service slews by at most a twelfth. */
    private static final Duration WAIT = LeaderLease.DURATION.plus(LeaderLease.DURATION.dividedBy(4));

    private final Consensus log;
    private @Nullable Election election;

    /** @param former the latest term before it; null if there is none or the log no longer names it */
    private record Election(
            Ballot ballot, long nanos, @Nullable Term former) {}

    FormerLease(Consensus log) {
        this.log = log;
    }

    /** Notes a new leadership of this node. The caller reads the clock after the status; the clock must not jump forward. */
    void observe(Status status, WalProgress.Stage decided, long nowNanos) {
        boolean isKnown = election != null && election.ballot.equals(status.promise());
        if (!isKnown && Epochs.isCurrentLeader(status, decided)) {
            election = new Election(status.promise(), nowNanos, decided.point().term());
        }
    }

    /** A term whose primary has stopped needs no wait. The leases before it were over when it opened. */
    boolean isOver(Status status, long nowNanos) {
        if (election == null) {
            return false;
        }
        Term former = election.former;
        boolean hasStopped = former != null && (former.node().equals(status.node()) || log.isReportedAsEnded(former));
        return hasStopped || nowNanos - election.nanos >= WAIT.toNanos();
    }
}
