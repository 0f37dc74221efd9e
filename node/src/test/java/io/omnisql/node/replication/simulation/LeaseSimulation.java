package io.omnisql.node.replication.simulation;

import static io.omnisql.node.replication.simulation.SafetyChecker.check;

import io.omnisql.node.replication.Activity;
import io.omnisql.omnipaxos.OmniPaxos;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Replaces a working leader again and again while it holds its lease. All clocks run at a tenth of their rate, so the lease outlasts an
 * election and a promotion. In a {@link Simulation} it hardly ever does.
 */
public final class LeaseSimulation {
    private static final int CLOCK_SLOWDOWN = 10;
    private static final int ROUNDS = 5;
    private static final int ROUND_MILLIS = 3_000;
    private static final int RECOVERY_MILLIS_MAX = 60_000;
    private static final Logger ENGINE_LOG = Logger.getLogger("io.omnisql.node.replication");

    private final Cluster cluster;

    private LeaseSimulation(long seed) {
        int members = seed % 4 == 0 ? 5 : 3;
        cluster = new Cluster(new Scenario(seed, members, 0, true, true, 1_000, 0, 0, 0, 0, 0, 3, 1_000));
        cluster.clockSlowdown = CLOCK_SLOWDOWN;
    }

    /** What the run of this seed violates, with its last events; empty if it passes. */
    public static String violation(long seed) {
        var simulation = new LeaseSimulation(seed);
        Level level = ENGINE_LOG.getLevel();
        ENGINE_LOG.setLevel(Level.OFF);
        try {
            simulation.run();
            return "";
        } catch (AssertionError found) {
            return found + "\n" + simulation.cluster.scheduler.lastEvents();
        } finally {
            ENGINE_LOG.setLevel(level);
        }
    }

    private void run() {
        cluster.nodes.forEach(cluster::start);
        for (int round = 0; round < ROUNDS; round++) {
            check(cluster.scheduler.await(RECOVERY_MILLIS_MAX, this::isHealthy), "The cluster does not recover");
            cluster.scheduler.pass(cluster.random.nextInt(1_000));
            for (NodeProcess leader : in(Activity.PRIMARY)) {
                replace(leader, cluster.anyOf(in(Activity.STANDBY)));
            }
            cluster.scheduler.pass(ROUND_MILLIS);
            cluster.healLinks();
        }
    }

    private boolean isHealthy() {
        return in(Activity.STANDBY).size() == cluster.nodes.size() - 1
                && in(Activity.PRIMARY).stream().anyMatch(leader -> leader.lease.answersAtOnce() > 0);
    }

    private List<NodeProcess> in(Activity activity) {
        return cluster.processes().stream()
                .filter(each -> each.machine.activity() == activity)
                .toList();
    }

    private void replace(NodeProcess leader, NodeProcess successor) {
        if (cluster.random.nextInt(4) == 0) {
            changeMembers(leader);
        }
        switch (cluster.random.nextInt(5)) {
            case 0 -> {
                leader.machine.handOver(successor.node.id);
                return;
            }
            case 1 -> {
                isolate(leader);
                leader.pause(cluster.random.nextInt(ROUND_MILLIS));
            }
            case 2 -> {
                isolate(leader);
                restartVotersBeside(leader, successor);
            }
            default -> isolate(leader);
        }
        successor.log.input(OmniPaxos::tryBecomeLeader);
    }

    /** The leader may or may not learn of the next configuration. */
    private void changeMembers(NodeProcess leader) {
        cluster.faults.propose(
                leader, cluster.nodes.stream().map(node -> node.id).toList());
        cluster.scheduler.pass(cluster.random.nextInt(40));
    }

    private void isolate(NodeProcess leader) {
        cluster.scheduler.trace(leader.node, "is isolated");
        cluster.nodes.forEach(other -> cluster.cut(leader.node.id, other.id));
    }

    private void restartVotersBeside(NodeProcess leader, NodeProcess successor) {
        for (NodeProcess voter : cluster.processes()) {
            if (!voter.equals(leader) && !voter.equals(successor)) {
                voter.crash();
                cluster.start(voter.node);
            }
        }
    }
}
