package io.omnisql.omnipaxos;

/**
 * Identifies one replica permanently: an id is never reused for another replica. Always positive; zero stands for "none" on
 * the wire.
 */
public record NodeId(long value) implements Comparable<NodeId> {
    public NodeId {
        if (value <= 0) {
            throw new IllegalArgumentException("A node id must be positive, but was " + value);
        }
    }

    @Override
    public int compareTo(NodeId other) {
        return Long.compare(value, other.value);
    }

    @Override
    public String toString() {
        return Long.toString(value);
    }
}
