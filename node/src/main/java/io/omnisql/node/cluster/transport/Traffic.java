package io.omnisql.node.cluster.transport;

import io.omnisql.omnipaxos.NodeId;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;

/** Counts the frames and bytes of all connections with peers since the start. Thread-safe; does not block. */
public final class Traffic {
    private final ConcurrentMap<NodeId, Tally> tallies = new ConcurrentSkipListMap<>();
    private final LongAdder refused = new LongAdder();

    /**
     * The counters of one peer, whichever side opened the connections, from the end of the handshake on.
     *
     * @param links connections made so far; a healthy pair of nodes needs four, and each further one replaced a broken one
     */
    public record Tally(
            LongAdder framesIn, LongAdder bytesIn, LongAdder framesOut, LongAdder bytesOut, LongAdder links) {
        void sent(long frames, long bytes) {
            framesOut.add(frames);
            bytesOut.add(bytes);
        }
    }

    /** The counters of a peer. Call it only for members and verified nodes, so that unknown clients get no counters. */
    public Tally of(NodeId peer) {
        return tallies.computeIfAbsent(peer, met -> newTally());
    }

    static Tally newTally() {
        return new Tally(new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder());
    }

    void refused() {
        refused.increment();
    }

    /** The number of connections that ended before their handshake was complete: refused by either side, or timed out. */
    public long refusedHandshakes() {
        return refused.sum();
    }
}
