package io.omnisql.node.replication.simulation;

import static io.omnisql.node.replication.simulation.SafetyChecker.check;

import io.omnisql.node.replication.role.Confirmations;
import io.omnisql.node.replication.role.LeaderLease;
import io.omnisql.session.cluster.Term;
import org.jspecify.annotations.Nullable;

/** The real leases of one process, and clients that read at its primary. No answer may leave that was read after a later term has opened. */
final class SimulatedLease {
    final Confirmations confirmations;

    private final Cluster cluster;
    private final NodeProcess process;
    private @Nullable Current current;
    private @Nullable Term ended;
    private int answersAtOnce;

    private record Current(Term term, LeaderLease lease) {}

    SimulatedLease(Cluster cluster, NodeProcess process) {
        this.cluster = cluster;
        this.process = process;
        this.confirmations = new Confirmations(process.log, this::requestReadIndex, cluster.random.nextLong());
    }

    /** The request waits in the replica's queue, so the node's role can change before the protocol takes it. */
    private boolean requestReadIndex(long id) {
        int queuedMillis = cluster.faults.strikes(0.1) ? cluster.random.nextInt(300) : 0;
        process.after(queuedMillis, () -> process.log.input(core -> core.requestReadIndex(id)));
        return true;
    }

    void begin(Term term) {
        current = new Current(term, new LeaderLease(process::nanos, () -> confirmations.request(term)));
    }

    void end() {
        if (current != null) {
            current.lease.end();
            ended = current.term;
            current = null;
        }
    }

    /** The last term whose lease this process has given up. */
    @Nullable
    Term ended() {
        return ended;
    }

    /** The number of answers that have left without a wait. */
    int answersAtOnce() {
        return answersAtOnce;
    }

    void tick() {
        if (current != null) {
            current.lease.tick();
        }
    }

    void read() {
        if (current == null) {
            return;
        }
        Term term = current.term;
        current.lease.keep();
        boolean isStale = !term.equals(cluster.checker.latestTerm());
        Runnable answer = () -> check(!isStale, "%s answers a read after a later term has opened", process.node);
        if (current.lease.isHeld()) {
            answer.run();
            answersAtOnce++;
        } else {
            // A future would swallow the violation.
            var _ = current.lease.await().thenRun(() -> cluster.scheduler.after(0, answer));
        }
    }
}
