package io.omnisql.node.cluster.transport;

import io.omnisql.node.log.replica.ReplicaInbox;
import io.omnisql.omnipaxos.Message;
import io.omnisql.omnipaxos.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;

/** Records the inputs from the transport. */
final class RecordingInbox implements ReplicaInbox {
    /** A message and its sender. */
    record Received(NodeId from, Message message) {}

    private final List<Received> received = new CopyOnWriteArrayList<>();
    private final List<NodeId> reconnected = new CopyOnWriteArrayList<>();
    private final List<Map.Entry<NodeId, Boolean>> heartbeatLinks = new CopyOnWriteArrayList<>();
    private volatile boolean isOverloaded;

    @Override
    public void received(NodeId from, Message message) {
        received.add(new Received(from, message));
    }

    @Override
    public void reconnected(NodeId peer) {
        reconnected.add(peer);
    }

    @Override
    public void heartbeatLinkChanged(NodeId peer, boolean isUp) {
        heartbeatLinks.add(Map.entry(peer, isUp));
    }

    @Override
    public boolean isOverloaded() {
        return isOverloaded;
    }

    void overload() {
        isOverloaded = true;
    }

    /** Returns the reported states of the link for heartbeats, in order. */
    List<Boolean> heartbeatLink(NodeId peer) {
        return heartbeatLinks.stream()
                .filter(link -> link.getKey().equals(peer))
                .map(Map.Entry::getValue)
                .toList();
    }

    List<Received> received() {
        return received;
    }

    List<Message> from(NodeId node) {
        return received.stream()
                .filter(entry -> entry.from().equals(node))
                .map(Received::message)
                .toList();
    }

    long reconnections(NodeId peer) {
        return reconnected.stream().filter(peer::equals).count();
    }

    static void await(Callable<Boolean> condition) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(20))
                .pollInterval(Duration.ofMillis(5))
                .until(condition);
    }
}
