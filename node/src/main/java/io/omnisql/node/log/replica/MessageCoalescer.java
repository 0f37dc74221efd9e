package io.omnisql.node.log.replica;

import io.omnisql.omnipaxos.Message;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Output.Outgoing;
import io.omnisql.omnipaxos.Status;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Delays messages that no commit waits for by at most {@link #WAIT_MAX}, so that they share a packet and an fsync with later ones. These
 * are the decided index, and the entries for a peer that the last quorum did not need. The first entries after that time go to all peers
 * at once, so the fastest ones form the next quorum. A peer whose clients wait gets everything at once. Used only in a protocol step.
 */
final class MessageCoalescer {
    static final Duration WAIT_MAX = Duration.ofMillis(20);

    /** How long after its last request a peer counts as one whose clients wait. */
    private static final Duration ASKING = Duration.ofSeconds(1);

    private static final int PEERS_MAX = 1_024;

    private final PeerLinks links;
    private final Map<NodeId, Long> askedNanos = new HashMap<>();
    private final Map<NodeId, Long> entriesSentNanos = new HashMap<>();
    private final Set<NodeId> outsideQuorum = new HashSet<>();

    /** When the oldest delayed message to each peer is due, the earliest first. */
    private final LinkedHashMap<NodeId, Long> dueNanos = new LinkedHashMap<>();

    MessageCoalescer(PeerLinks links) {
        this.links = links;
    }

    /** Notes that a client of this peer waits for the decided index: the peer has requested a read index. */
    void asks(NodeId peer, long nowNanos) {
        if (askedNanos.size() < PEERS_MAX || askedNanos.containsKey(peer)) {
            askedNanos.put(peer, nowNanos);
        }
    }

    /** Takes the status of a step in which the decided index has advanced. */
    void decided(Status status) {
        outsideQuorum.clear();
        for (Status.Peer peer : status.peers()) {
            if (status.isLeading() && peer.acceptedIndex() < status.decidedIndex()) {
                outsideQuorum.add(peer.node());
            }
        }
    }

    void send(Outgoing outgoing, long nowNanos) {
        NodeId to = outgoing.to();
        boolean hasEntries = outgoing.message() instanceof Message.AcceptDecide;
        boolean mayWait = hasEntries
                ? outsideQuorum.contains(to) && isRecent(entriesSentNanos, to, WAIT_MAX, nowNanos)
                : outgoing.message() instanceof Message.Decide;
        if (mayWait && !isRecent(askedNanos, to, ASKING, nowNanos)) {
            dueNanos.putIfAbsent(to, nowNanos + WAIT_MAX.toNanos());
            links.sendCoalesced(to, outgoing.message());
            return;
        }
        if (hasEntries) {
            entriesSentNanos.put(to, nowNanos);
        }
        dueNanos.remove(to);
        links.send(to, outgoing.message());
    }

    private static boolean isRecent(Map<NodeId, Long> times, NodeId peer, Duration age, long nowNanos) {
        Long last = times.get(peer);
        return last != null && nowNanos - last < age.toNanos();
    }

    /** Whether a message is delayed. */
    boolean isAwaited() {
        return !dueNanos.isEmpty();
    }

    /** Sends the delayed messages when one of them is due. */
    void release(long nowNanos) {
        if (untilRelease(Long.MAX_VALUE, nowNanos) <= 0) {
            dueNanos.clear();
            links.flush();
        }
    }

    /** The smaller of {@code nanos} and the time until the next {@link #release}, in nanoseconds. */
    long untilRelease(long nanos, long nowNanos) {
        return dueNanos.isEmpty()
                ? nanos
                : Math.min(nanos, dueNanos.firstEntry().getValue() - nowNanos);
    }
}
