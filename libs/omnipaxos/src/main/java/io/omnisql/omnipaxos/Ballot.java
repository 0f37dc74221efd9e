package io.omnisql.omnipaxos;

/**
 * Identifies a round and its leader.
 *
 * <p>Ballots are ordered by (number, priority, node). The order has a meaning only within one configuration: a node ignores
 * ballots of other configurations. {@code node} is 0 only in {@link #none} and {@link #unknown}.
 *
 * @param configurationId the configuration that the ballot belongs to
 * @param number increases with every election
 * @param priority decides between equal numbers; the larger wins
 * @param node the only node that may lead with this ballot
 */
public record Ballot(long configurationId, long number, int priority, long node) implements Comparable<Ballot> {

    /** The ballot below all others: the node has not promised or accepted anything yet. */
    public static Ballot none(long configurationId) {
        return new Ballot(configurationId, 0, 0, 0);
    }

    /**
     * The ballot above all others. No node ever leads with it, and a node that promises it no longer takes part in its
     * configuration. It stands for an unknown ballot.
     */
    public static Ballot unknown(long configurationId) {
        return new Ballot(configurationId, Long.MAX_VALUE, Integer.MAX_VALUE, 0);
    }

    /** Whether this is the ballot above all others. */
    public boolean isUnknown() {
        return number == Long.MAX_VALUE;
    }

    /** Whether this is the ballot below all others. */
    public boolean isNone() {
        return number == 0 && priority == 0 && node == 0;
    }

    @Override
    public int compareTo(Ballot other) {
        int byNumber = Long.compare(number, other.number);
        if (byNumber != 0) {
            return byNumber;
        }
        int byPriority = Integer.compare(priority, other.priority);
        return byPriority != 0 ? byPriority : Long.compare(node, other.node);
    }
}
