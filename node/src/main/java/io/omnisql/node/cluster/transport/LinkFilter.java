package io.omnisql.node.cluster.transport;

import io.omnisql.omnipaxos.NodeId;

/** Simulates network faults between two nodes, for tests and drills. Messages and calls that do not pass are dropped. */
@FunctionalInterface
public interface LinkFilter {
    /** Passes everything. */
    LinkFilter NONE = (peer, direction) -> true;

    /** Whether a message or call passes. Called for each of them, from any thread. */
    boolean passes(NodeId peer, Direction direction);

    /** The direction, seen from this node. */
    enum Direction {
        /** To the peer. */
        OUT,
        /** From the peer. */
        IN
    }
}
