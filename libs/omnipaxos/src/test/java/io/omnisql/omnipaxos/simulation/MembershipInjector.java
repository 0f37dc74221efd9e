package io.omnisql.omnipaxos.simulation;

import io.omnisql.omnipaxos.Configuration;
import io.omnisql.omnipaxos.ConfigurationState;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Quorum;
import io.omnisql.omnipaxos.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Adds learners, proposes configurations and destroys disks, at random times. It never destroys so many disks that the
 * group loses its quorum.
 */
final class MembershipInjector {
    private static final int NODES_MAX = 8;
    private static final int REPLICAS_MAX = 5;

    private final SimulatedCluster cluster;
    private final SplittableRandom random;
    private final List<Configuration> proposed = new ArrayList<>();
    /** Nodes that lost their disk and their promises. They must not vote, even if a configuration contains them. */
    private final TreeSet<NodeId> lost = new TreeSet<>();

    private long lastId;

    MembershipInjector(SimulatedCluster cluster, SplittableRandom random) {
        this.cluster = cluster;
        this.random = random;
        this.lastId = 1_000; // Higher than all initial ids, because an id is never reused.
    }

    int losses() {
        return lost.size();
    }

    boolean isLost(NodeId node) {
        return lost.contains(node);
    }

    /** Adds a new node or proposes a new configuration. */
    void change() {
        if (random.nextInt(3) == 0 && cluster.replicas().size() < NODES_MAX) {
            lastId++;
            join(new NodeId(lastId));
        } else {
            propose();
        }
    }

    private void join(NodeId node) {
        SimulatedReplica informant = cluster.anyUp(random);
        Status status = informant == null ? null : informant.status();
        if (status != null) {
            cluster.add(node, ConfigurationState.joining(node, status.configuration()));
        }
    }

    private void propose() {
        SimulatedReplica replica = cluster.anyUp(random);
        Status status = replica == null ? null : replica.status();
        if (replica == null || status == null) {
            return;
        }
        Configuration next = next(status.configuration());
        if (next != null) {
            proposed.add(next);
            cluster.clients().reconfigure(replica, next);
        }
    }

    /** Returns a configuration of nodes that have not lost their disks, usually with few changes. */
    private @Nullable Configuration next(Configuration before) {
        TreeSet<NodeId> replicas = new TreeSet<>(before.replicas());
        replicas.removeAll(lost);
        List<NodeId> all = cluster.replicas().stream()
                .map(SimulatedReplica::id)
                .filter(each -> !lost.contains(each))
                .toList();
        int flips = random.nextInt(4) == 0 ? all.size() : 1 + random.nextInt(2);
        for (int i = 0; i < flips && !all.isEmpty(); i++) {
            NodeId node = all.get(random.nextInt(all.size()));
            if (!replicas.remove(node)) {
                replicas.add(node);
            }
        }
        while (replicas.size() > REPLICAS_MAX) {
            replicas.pollFirst();
        }
        return replicas.isEmpty()
                ? null
                : new Configuration(
                        before.id() + 1,
                        List.copyOf(replicas),
                        Scenario.quorum(replicas.size(), random),
                        "c" + random.nextInt(9));
    }

    /**
     * Destroys a random disk, unless the group would lose its quorum. Some replicas return with an empty disk and their
     * old id.
     */
    void destroyDisk() {
        List<SimulatedReplica> all = List.copyOf(cluster.replicas());
        SimulatedReplica victim = all.get(random.nextInt(all.size()));
        if (!canDestroy(victim.id())) {
            return;
        }
        lost.add(victim.id());
        cluster.destroy(victim.id());
        Configuration latest = cluster.checker().chain().latest();
        if (random.nextInt(2) == 0 && latest.replicas().contains(victim.id())) {
            cluster.add(victim.id(), ConfigurationState.joining(victim.id(), latest));
        }
    }

    private boolean canDestroy(NodeId victim) {
        Configuration latest = cluster.checker().chain().latest();
        long holders = latest.replicas().stream()
                .filter(each -> survives(each, victim) && hasBegun(each, latest))
                .count();
        return holders >= needed(latest.quorum())
                && proposed.stream()
                        .filter(each -> each.id() == latest.id() + 1)
                        .allMatch(each -> canDestroy(victim, each));
    }

    private boolean canDestroy(NodeId victim, Configuration configuration) {
        long left = configuration.replicas().stream()
                .filter(each -> survives(each, victim))
                .count();
        return left >= needed(configuration.quorum());
    }

    private boolean survives(NodeId node, NodeId victim) {
        return !node.equals(victim) && !lost.contains(node);
    }

    private boolean hasBegun(NodeId node, Configuration configuration) {
        ConfigurationState configurationState =
                cluster.replica(node).disk().durable().configurationState();
        return configurationState != null && configurationState.configuration().id() >= configuration.id();
    }

    private static int needed(Quorum quorum) {
        return Math.max(quorum.prepare(), quorum.accept());
    }
}
