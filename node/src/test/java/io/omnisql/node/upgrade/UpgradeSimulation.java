package io.omnisql.node.upgrade;

import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Collectors;

/** One complete run: a period with faults, requests and writes, then a period without faults, both with all checks. */
public final class UpgradeSimulation {
    private static final int FAULT_MILLIS_MAX = 80_000;
    private static final Logger MACHINE_LOG = Logger.getLogger("io.omnisql.node.upgrade");

    private UpgradeSimulation() {}

    /** Returns the number of events. Throws {@link AssertionError} with the command that replays the run, the nodes and the last events. */
    static long run(long seed) {
        var cluster = new SimulatedCluster(Scenario.of(seed));
        Level level = MACHINE_LOG.getLevel();
        MACHINE_LOG.setLevel(Level.OFF);
        try {
            cluster.start();
            cluster.faults.start();
            cluster.scheduler.pass(FAULT_MILLIS_MAX / (1 + cluster.random.nextInt(4)));
            new LivenessChecker(cluster).run();
            return cluster.scheduler.planned();
        } catch (AssertionError | RuntimeException failure) {
            String nodes = cluster.members.stream().map(SimulatedNode::describe).collect(Collectors.joining("\n"));
            throw new AssertionError(
                    "%s%nReplay: ./run-tests.sh simulate -Dtest=UpgradeSimulationTest -Dseed=%d%n%s%n%s%nLast events:%n%s"
                            .formatted(failure, seed, cluster.scenario, nodes, cluster.scheduler.lastEvents()),
                    failure);
        } finally {
            MACHINE_LOG.setLevel(level);
        }
    }

    /** What the run of this seed violates; empty if it passes. {@link UpgradeMutantsTest} calls this in another class loader. */
    public static String violation(long seed) {
        try {
            long _ = run(seed);
            return "";
        } catch (AssertionError found) {
            return String.valueOf(found.getCause());
        }
    }
}
