package io.omnisql.node.replication.decided;

import io.omnisql.omnipaxos.NodeId;
import java.util.UUID;
import java.util.random.RandomGenerator;

/**
 * One of PostgreSQL's timelines. It ends where the next one starts.
 *
 * @param start the end of the previous timeline; for the first one, the record with which the log begins
 * @param creator identifies the promotion or initdb that created it. Only that data folder may continue it
 * @param systemId PostgreSQL's system identifier, the same for all timelines of a cluster
 */
public record Timeline(int id, long start, UUID creator, long systemId) {
    /** A new creator for a promotion or an initdb on this node: the node's id and a random number. */
    public static UUID newCreator(NodeId node, RandomGenerator random) {
        return new UUID(node.value(), random.nextLong());
    }

    /** Whether this node has created the timeline. */
    public boolean isCreatedAt(NodeId node) {
        return creator.getMostSignificantBits() == node.value();
    }
}
