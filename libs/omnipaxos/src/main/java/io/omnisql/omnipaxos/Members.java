package io.omnisql.omnipaxos;

import java.util.Arrays;

/**
 * The replicas of a configuration from the viewpoint of one of them. The protocol keeps its per-replica data in arrays.
 * Their index is the <em>member</em>: the position of a replica in the ascending list of node ids. Node ids may have gaps,
 * members have none.
 */
final class Members {
    private static final int NONE = -1;

    private final NodeId[] nodes;
    private final int self;

    Members(NodeId self, Configuration configuration) {
        this.nodes = configuration.replicas().toArray(NodeId[]::new);
        this.self = memberOf(self);
        if (this.self == NONE) {
            throw new IllegalArgumentException("Node " + self + " is no replica of " + configuration);
        }
    }

    int count() {
        return nodes.length;
    }

    int self() {
        return self;
    }

    NodeId node(int member) {
        return nodes[member];
    }

    /** The member index of a node, or -1 if it is not a replica. */
    int memberOf(NodeId node) {
        return Math.max(NONE, Arrays.binarySearch(nodes, node));
    }

    /** The member index of the node that owns a ballot, or -1 if no replica owns it. */
    int leaderOf(Ballot ballot) {
        return ballot.node() <= 0 ? NONE : memberOf(new NodeId(ballot.node()));
    }
}
