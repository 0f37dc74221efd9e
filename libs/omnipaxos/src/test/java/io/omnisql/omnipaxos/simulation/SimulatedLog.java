package io.omnisql.omnipaxos.simulation;

import io.omnisql.omnipaxos.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The replicated log of a simulated cluster, for tests of what other modules build on it. The cluster has the faults and the checks of a
 * {@link Simulation}. Everything runs in the calling thread and in virtual time.
 *
 * @param <C> the commands in the log
 */
public final class SimulatedLog<C> {
    /** A tick lasts 50 ms, as on a node. */
    private static final long UNIT_NANOS = Duration.ofMillis(50).toNanos() / EventQueue.TICK;

    private static final String KEY = "command";

    private final Scenario scenario;
    private final SimulatedCluster cluster;
    private final List<C> commands = new ArrayList<>();

    /** Starts the cluster of a seed. The seed determines its size, its settings and its faults. */
    public SimulatedLog(long seed) {
        scenario = Scenario.ofSeed(seed);
        cluster = new SimulatedCluster(scenario, Mutation.NONE);
        cluster.boot();
    }

    /** The seeds of this test run, as {@code -Dseed}, {@code -Dseeds} and {@code -Dseed.base} select them. */
    public static LongStream seeds(int countDefault) {
        return Seeds.of(countDefault);
    }

    /** Runs the period with faults. Then repairs all links and starts all nodes. */
    public void runWithFaults() {
        cluster.startFaults();
        cluster.runTicks(scenario.ticks());
        cluster.heal();
    }

    /** Runs everything that is due within this time. */
    public void run(Duration time) {
        cluster.events().runUntil(cluster.events().now() + time.toNanos() / UNIT_NANOS);
    }

    /** Schedules an action. */
    public void after(Duration delay, Runnable action) {
        cluster.events().after(delay.toNanos() / UNIT_NANOS, action);
    }

    /** The virtual time in nanoseconds. */
    public long nanoTime() {
        return cluster.events().now() * UNIT_NANOS;
    }

    /** The processes that run now. */
    public List<NodeProcess> processes() {
        return cluster.replicas().stream()
                .filter(SimulatedReplica::isUp)
                .map(NodeProcess::new)
                .toList();
    }

    /** The number of entries that any node knows as decided. */
    public int decidedIndex() {
        return cluster.checker().decidedLog().size();
    }

    /** The command at a decided slot; null for other entries, such as a stop sign. */
    public @Nullable C command(int slot) {
        String[] fields =
                SimulatedClients.text(cluster.checker().decidedLog().get(slot)).split("\\|", 3);
        return fields[1].equals(KEY) ? commands.get(Integer.parseInt(fields[2])) : null;
    }

    /** A node from one start to the next crash. */
    public final class NodeProcess {
        private final SimulatedReplica replica;
        private final int start;

        private NodeProcess(SimulatedReplica replica) {
            this.replica = replica;
            this.start = replica.starts();
        }

        /** The id of the node. */
        public NodeId id() {
            return replica.id();
        }

        /** False from the crash on, also after a restart of the node. */
        public boolean isRunning() {
            return replica.isUp() && replica.starts() == start;
        }

        /** Whether the node believes that it is the leader. */
        public boolean isLeading() {
            var status = replica.status();
            return status != null && status.isLeading();
        }

        /** The number of entries that this node knows as decided. */
        public long decidedIndex() {
            return replica.appliedIndex();
        }

        /** Proposes a command once. Returns false if it will certainly not reach the log. */
        public boolean propose(C command) {
            String number = Integer.toString(commands.size());
            commands.add(command);
            return cluster.clients().proposeAt(replica, SimulatedClients.entry("c" + number, KEY, number));
        }
    }
}
