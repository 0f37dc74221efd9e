package io.omnisql.node.cluster.transport;

import io.omnisql.node.log.replica.PeerTraffic;
import io.omnisql.omnipaxos.NodeId;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;

/** Counts the frames and bytes of all connections with peers. Thread-safe. */
final class Traffic implements PeerTraffic {
    private final ConcurrentMap<NodeId, Tally> tallies = new ConcurrentSkipListMap<>();
    private final LongAdder refused = new LongAdder();

    /** The counters of one peer. Any thread. */
    static final class Tally {
        private final LongAdder framesIn = new LongAdder();
        private final LongAdder bytesIn = new LongAdder();
        private final LongAdder framesOut = new LongAdder();
        private final LongAdder bytesOut = new LongAdder();
        private final LongAdder links = new LongAdder();

        void received(long bytes) {
            bytesIn.add(bytes);
        }

        void receivedFrame() {
            framesIn.increment();
        }

        void sent(long frames, long bytes) {
            framesOut.add(frames);
            bytesOut.add(bytes);
        }

        void linked() {
            links.increment();
        }
    }

    /** The counters of a peer. Call it only after a successful handshake, so that unknown clients get no counters. */
    Tally of(NodeId peer) {
        return tallies.computeIfAbsent(peer, met -> new Tally());
    }

    void refused() {
        refused.increment();
    }

    @Override
    public Figures with(NodeId peer) {
        Tally tally = tallies.get(peer);
        return tally == null
                ? new Figures(0, 0, 0, 0, 0)
                : new Figures(
                        tally.framesIn.sum(),
                        tally.bytesIn.sum(),
                        tally.framesOut.sum(),
                        tally.bytesOut.sum(),
                        tally.links.sum());
    }

    @Override
    public long refusedHandshakes() {
        return refused.sum();
    }
}
