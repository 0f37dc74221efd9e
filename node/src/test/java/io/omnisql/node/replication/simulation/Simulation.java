package io.omnisql.node.replication.simulation;

import io.omnisql.omnipaxos.InvariantViolation;
import java.util.logging.Level;
import java.util.logging.Logger;

/** One complete run: a period with faults and writes, then a period without faults, both with all checks. */
public final class Simulation {
    private static final int FAULT_MILLIS = 20_000;
    private static final Logger ENGINE_LOG = Logger.getLogger("io.omnisql.node.replication");

    private Simulation() {}

    /** What a run has done. Equal seeds give equal results. */
    record Result(long events, int terms, int timelines, int acknowledged) {}

    /** Throws {@link AssertionError} with the command that replays the run, the state of the nodes and the last events. */
    static Result run(long seed) {
        var cluster = new Cluster(Scenario.of(seed));
        Level level = ENGINE_LOG.getLevel();
        ENGINE_LOG.setLevel(Level.OFF);
        try {
            return run(cluster);
        } catch (AssertionError | InvariantViolation | RuntimeException failure) {
            String report =
                    "%s%nReplay: ./run-tests.sh simulate -Dtest=ReplicationSimulationTest -Dseed=%d%n%s%n%s%nLast events:%n%s"
                            .formatted(
                                    failure,
                                    seed,
                                    cluster.scenario,
                                    cluster.describe(),
                                    cluster.scheduler.lastEvents());
            throw new AssertionError(report, failure);
        } finally {
            ENGINE_LOG.setLevel(level);
        }
    }

    private static Result run(Cluster cluster) {
        var clients = new Clients(cluster);
        cluster.nodes.forEach(cluster::start);
        clients.start();
        cluster.faults.start();
        cluster.scheduler.pass(FAULT_MILLIS);
        cluster.faults.stop();

        new LivenessChecker(cluster, clients).run();
        return new Result(
                cluster.scheduler.planned(),
                cluster.checker.terms(),
                cluster.checker.timeline(),
                clients.acknowledged());
    }

    /** What the run of this seed violates; empty if it passes. {@link MutantsTest} calls this in another class loader. */
    public static String violation(long seed) {
        try {
            Result _ = run(seed);
            return "";
        } catch (AssertionError found) {
            return String.valueOf(found.getCause());
        }
    }
}
