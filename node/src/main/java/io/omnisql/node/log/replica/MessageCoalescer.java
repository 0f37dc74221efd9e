package io.omnisql.node.log.replica;

import io.omnisql.omnipaxos.Message;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Output.Outgoing;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Delays {@link Message.Decide} messages for at most {@link #WAIT_MAX}, so that they share a packet with the next message to the
 * same peer. The next entries mostly follow at once, and a separate packet costs both nodes more than its content. A peer whose
 * clients wait for the decided index gets its messages at once. Used only in a protocol step.
 */
final class MessageCoalescer {
    static final Duration WAIT_MAX = Duration.ofMillis(5);

    /** How long after its last request a peer counts as one whose clients wait. */
    private static final long ASKING_NANOS = Duration.ofSeconds(1).toNanos();

    private static final int PEERS_MAX = 1_024;

    private final PeerLinks links;
    private final Map<NodeId, Long> askedNanos = new TreeMap<>();
    private final Set<NodeId> waiting = new TreeSet<>();
    private long sinceNanos;

    MessageCoalescer(PeerLinks links) {
        this.links = links;
    }

    /** Notes that a client of this peer waits for the decided index: the peer has requested a read index. */
    void asks(NodeId peer, long nowNanos) {
        if (askedNanos.size() < PEERS_MAX || askedNanos.containsKey(peer)) {
            askedNanos.put(peer, nowNanos);
        }
    }

    void send(Outgoing outgoing, long nowNanos) {
        NodeId to = outgoing.to();
        if (outgoing.message() instanceof Message.Decide && !isAsking(to, nowNanos)) {
            if (waiting.isEmpty()) {
                sinceNanos = nowNanos;
            }
            waiting.add(to);
            links.sendCoalesced(to, outgoing.message());
        } else {
            waiting.remove(to);
            links.send(to, outgoing.message());
        }
    }

    private boolean isAsking(NodeId peer, long nowNanos) {
        Long last = askedNanos.get(peer);
        return last != null && nowNanos - last <= ASKING_NANOS;
    }

    /** Whether a message is delayed. */
    boolean isAwaited() {
        return !waiting.isEmpty();
    }

    /** Sends the delayed messages when {@link #WAIT_MAX} has passed. */
    void release(long nowNanos) {
        if (!waiting.isEmpty() && nowNanos - sinceNanos >= WAIT_MAX.toNanos()) {
            waiting.clear();
            links.flush();
        }
    }

    /** The smaller of {@code nanos} and the time until the next {@link #release}, in nanoseconds. */
    long untilRelease(long nanos, long nowNanos) {
        return waiting.isEmpty() ? nanos : Math.min(nanos, sinceNanos + WAIT_MAX.toNanos() - nowNanos);
    }
}
