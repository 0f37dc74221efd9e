package io.omnisql.node.replication.engine;

import io.omnisql.base.concurrent.Idleness;
import io.omnisql.base.concurrent.Periodic;
import io.omnisql.node.log.replica.ReplicaLoop;
import io.omnisql.node.replication.reads.SteadyClock;
import io.omnisql.node.replication.role.Confirmations;
import io.omnisql.node.replication.role.LeaderLease;
import io.omnisql.omnipaxos.Output.ReadOutcome;
import io.omnisql.session.cluster.Term;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Gives each term of this node its {@link LeaderLease}, with a clock, a timer and the protocol. Thread-safe; no method blocks. */
final class Leases {
    private static final Duration IDLE_TICK = Duration.ofSeconds(5);

    private final Confirmations confirmations;
    private final Idleness idleness = new Idleness();
    private volatile @Nullable Current current;
    private volatile OptionalLong endedTerm = OptionalLong.empty();

    private record Current(Term term, LeaderLease lease) {}

    Leases(NodeLog log, ReplicaLoop loop) {
        this.confirmations = new Confirmations(log, loop::requestReadIndex, new SecureRandom().nextLong());
    }

    /** Renews the leases from now on, until {@code periodic} is closed. */
    void start(Periodic periodic) {
        periodic.start("lease", LeaderLease.TICK, idleness, IDLE_TICK, () -> {
            Current now = current;
            if (now != null) {
                now.lease.tick();
            }
        });
    }

    LeaderLease begin(Term term) {
        var lease = new LeaderLease(
                new SteadyClock(), () -> confirmations.request(term).whenComplete((_, _) -> idleness.end()));
        current = new Current(term, lease);
        return lease;
    }

    /** Gives up the lease of the current term, if there is one. */
    void end() {
        Current last = current;
        if (last != null) {
            current = null;
            last.lease.end();
            endedTerm = OptionalLong.of(last.term.id());
        }
    }

    /** The id of the last term whose lease this node has given up. */
    OptionalLong endedTerm() {
        return endedTerm;
    }

    /** See {@link Confirmations#ended}. */
    boolean ended(ReadOutcome outcome) {
        return confirmations.ended(outcome);
    }
}
