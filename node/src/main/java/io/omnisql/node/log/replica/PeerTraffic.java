package io.omnisql.node.log.replica;

import io.omnisql.omnipaxos.NodeId;

/** Traffic between this node and its peers since the start, for metrics. Thread-safe; does not block. */
public interface PeerTraffic {
    /** The traffic on all connections with a peer, whichever side opened them. All figures are 0 for a node that is not a peer. */
    Figures with(NodeId peer);

    /**
     * The number of connections that ended before their handshake was complete: refused by either side, from unknown clients, or
     * timed out.
     */
    long refusedHandshakes();

    /**
     * Traffic of one peer, counted from the end of the handshake.
     *
     * @param links connections made so far; a healthy pair of nodes needs four (two opened by each side), and each further one
     *     replaced a broken one
     */
    record Figures(long framesIn, long bytesIn, long framesOut, long bytesOut, long links) {}
}
