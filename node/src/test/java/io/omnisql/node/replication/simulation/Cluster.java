package io.omnisql.node.replication.simulation;

import io.omnisql.omnipaxos.Configuration;
import io.omnisql.omnipaxos.NodeId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** The nodes and the network between them. A link keeps the order of its messages. */
final class Cluster {
    final Scenario scenario;
    final SplittableRandom random;
    final Scheduler scheduler = new Scheduler();
    final SafetyChecker checker = new SafetyChecker();
    final Faults faults;
    final List<Node> nodes;

    /** Divides the rate of all clocks. It must not change after the first node has started. */
    int clockSlowdown = 1;

    private final Set<Link> cut = new HashSet<>();
    private final Map<Link, Long> lastArrivals = new HashMap<>();

    private record Link(NodeId from, NodeId to) {}

    Cluster(Scenario scenario) {
        this.scenario = scenario;
        this.random = new SplittableRandom(scenario.seed());
        List<NodeId> ids = LongStream.rangeClosed(1, (long) scenario.members() + scenario.learners())
                .mapToObj(NodeId::new)
                .toList();
        Configuration initial = Configuration.ofMajorities(1, ids.subList(0, scenario.members()));
        this.nodes = ids.stream().map(id -> new Node(id, initial)).toList();
        this.faults = new Faults(this);
    }

    Node node(NodeId id) {
        return nodes.get((int) id.value() - 1);
    }

    List<NodeProcess> processes() {
        return nodes.stream()
                .flatMap(node -> Optional.ofNullable(node.process).stream())
                .toList();
    }

    <T> T anyOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Starts the node unless it runs. */
    void start(Node node) {
        if (node.process == null) {
            scheduler.trace(node, "starts");
            var process = new NodeProcess(this, node);
            node.process = process;
            process.start();
            nodes.forEach(peer -> connect(node.id, peer.id));
        }
    }

    boolean isLinked(NodeId one, NodeId other) {
        return cut.isEmpty() || !cut.contains(new Link(one, other));
    }

    void cut(NodeId one, NodeId other) {
        cut.add(new Link(one, other));
        cut.add(new Link(other, one));
    }

    void healLinks() {
        for (Node one : nodes) {
            for (Node other : nodes) {
                if (cut.remove(new Link(one.id, other.id))) {
                    cut.remove(new Link(other.id, one.id));
                    connect(one.id, other.id);
                }
            }
        }
    }

    private void connect(NodeId one, NodeId other) {
        if (!one.equals(other)) {
            send(one, other, receiver -> receiver.log.input(core -> core.reconnected(one)));
            send(other, one, receiver -> receiver.log.input(core -> core.reconnected(other)));
        }
    }

    /** Runs the delivery in the receiver's process a little later, if the link and that process last until then. */
    void send(NodeId from, NodeId to, Consumer<NodeProcess> delivery) {
        NodeProcess receiver = node(to).process;
        if (receiver != null && isLinked(from, to)) {
            long arrival = lastArrivals.merge(new Link(from, to), scheduler.now() + 1 + random.nextInt(8), Math::max);
            receiver.after(arrival - scheduler.now(), () -> {
                if (isLinked(from, to)) {
                    delivery.accept(receiver);
                }
            });
        }
    }

    /** The state of every node, for the report of a failure. */
    String describe() {
        return nodes.stream()
                .map(node -> "%s: %s (%s), %s"
                        .formatted(node, node.copy.kind(), node.folder, Objects.toString(node.process, "down")))
                .collect(Collectors.joining("\n"));
    }
}
