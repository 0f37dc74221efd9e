package io.omnisql.node.replication.simulation;

import io.omnisql.node.replication.Activity;
import io.omnisql.node.replication.decided.LogPoint;
import io.omnisql.node.replication.engine.EngineParts;
import io.omnisql.node.replication.role.RoleMachine;
import io.omnisql.node.replication.role.Step;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.OmniPaxos;
import io.omnisql.omnipaxos.Status;
import io.omnisql.session.cluster.Term;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntSupplier;

/** A node from one start to the next crash: the real role machine, and a model of the threads and timers around it. */
final class NodeProcess {
    final Node node;
    final EngineParts engine = new EngineParts();
    final SimulatedConsensus log;
    final SimulatedDatabase database;
    final RoleMachine machine;
    final SimulatedLease lease;

    /** The steps of the role machine since this set was last cleared. */
    final Set<Step> steps = EnumSet.noneOf(Step.class);

    private final Cluster cluster;

    /** The events that have become due during a pause, in their order. */
    private final Deque<Runnable> backlog = new ArrayDeque<>();

    /** How fast the clock of this machine runs. */
    private final double clockRate;

    private boolean isPaused;
    private boolean isAlive = true;
    private boolean isInStep;
    private long transferMillis;

    /** Ends a step of the role machine whose process has crashed. */
    private static final class Crashed extends RuntimeException {
        private static final long serialVersionUID = 1;

        Crashed() {
            super(null, null, false, false);
        }
    }

    NodeProcess(Cluster cluster, Node node) {
        this.cluster = cluster;
        this.node = node;
        this.clockRate = cluster.anyOf(List.of(0.9, 1.0, 1.1));
        this.log = new SimulatedConsensus(cluster, this, node, engine);
        this.database = new SimulatedDatabase(cluster, this);
        this.machine = new RoleMachine(log, database, cluster.random.split(), this::done, nanos());
        this.lease = new SimulatedLease(cluster, this);
    }

    /** The time by the clock of this machine. */
    long nanos() {
        return (long) (clockRate * cluster.scheduler.nanos() / cluster.clockSlowdown);
    }

    void start() {
        repeat(() -> 50, () -> log.input(OmniPaxos::tick));
        repeat(() -> 100, this::checkLeadership);
        repeat(() -> 50, lease::tick);
        repeat(() -> 1 + cluster.random.nextInt(80), lease::read);
        repeat(() -> 1 + cluster.random.nextInt(40), database::advance);
        repeat(() -> 1 + cluster.random.nextInt(machine.activity() == Activity.PROMOTING ? 20 : 80), this::step);
    }

    private void repeat(IntSupplier pauseMillis, Runnable action) {
        after(pauseMillis.getAsInt(), () -> {
            action.run();
            repeat(pauseMillis, action);
        });
    }

    /** Schedules an action that a crash cancels and a pause delays. */
    void after(long millis, Runnable action) {
        cluster.scheduler.after(millis, () -> {
            if (isPaused || !backlog.isEmpty()) {
                backlog.add(action);
            } else if (isAlive) {
                action.run();
            }
        });
    }

    /** Stops the machine for this long, while its clock goes on. */
    void pause(int millis) {
        if (!isPaused) {
            cluster.scheduler.trace(node, "pauses for " + millis + " ms");
            isPaused = true;
            cluster.scheduler.after(millis, () -> {
                isPaused = false;
                catchUp();
            });
        }
    }

    /** Each action is an event of its own, because it may block. */
    private void catchUp() {
        if (isAlive && !isPaused && !backlog.isEmpty()) {
            cluster.scheduler.after(0, this::catchUp);
            backlog.remove().run();
        }
    }

    boolean isAlive() {
        return isAlive;
    }

    void crash() {
        cluster.scheduler.trace(node, "crashes");
        isAlive = false;
        node.process = null;
        log.crash();
        database.crash();
    }

    private void step() {
        isInStep = true;
        try {
            machine.step(this::nanos);
        } catch (Crashed _) {
            cluster.scheduler.trace(node, "has not finished its step");
        }
        isInStep = false;
    }

    private void done(Step step) {
        cluster.scheduler.trace(node, step);
        steps.add(step);
    }

    /** Blocks the role machine while everything else goes on. */
    void block(long millis) {
        isInStep = false;
        cluster.scheduler.pass(millis);
        if (!isAlive) {
            throw new Crashed();
        }
        isInStep = true;
    }

    /** If the role machine is the caller, other threads may run here. */
    void preemptible() {
        if (isInStep && cluster.faults.strikes(0.02)) {
            block(cluster.random.nextInt(30));
        }
    }

    /** If the role machine is the caller, any fault may happen here. */
    void interruptible() {
        if (isInStep && cluster.faults.strikes(cluster.scenario.interruption())) {
            isInStep = false;
            block(cluster.faults.interrupt(this));
        }
    }

    /** As the engine does: reports to the leader, and keeps the leadership with a node that can run the primary. */
    private void checkLeadership() {
        Status status = log.status();
        LogPoint point = log.progress().decided().point();
        boolean isFit = machine.failure() == null && machine.canLead();
        Optional<NodeId> successor = isFit ? Optional.empty() : log.successor(null);
        if (!machine.canLead() && successor.isEmpty()) {
            successor = engine.lastResort(status.configuration().replicas(), cluster.scheduler.nanos());
        }
        machine.yieldLeadership(successor.isPresent());
        log.input(core -> core.setCandidate(isFit));
        if (status.isLeading() && successor.isPresent() && cluster.scheduler.now() >= transferMillis) {
            transferMillis = cluster.scheduler.now() + 500;
            log.transferLeadership(successor.get());
        }
        Term term = point.term();
        NodeId leader = status.leader() != null ? status.leader() : term == null ? null : term.node();
        if (leader != null && !leader.equals(node.id)) {
            long position = node.copy.mayContinue(point) ? point.end() : database.replayed();
            byte[] report = EngineParts.report(machine.canLead(), machine.failure() == null, position, database.xmin());
            Term ended = lease.ended();
            cluster.send(node.id, leader, to -> {
                to.engine.received(node.id, report, cluster.scheduler.nanos());
                to.log.reportAsEnded(ended);
            });
        }
        PrimaryRun primary = database.primary();
        if (primary != null) {
            long now = cluster.scheduler.nanos();
            primary.standbys(engine.lag(status.configuration().replicas(), point.end(), now), engine.xmin(now));
        }
        if (cluster.faults.trims()) {
            log.trim();
        }
    }

    @Override
    public String toString() {
        return machine.activity() + (machine.failure() == null ? "" : " after: " + machine.failure()) + ", " + log;
    }
}
