package io.omnisql.omnipaxos;

import java.util.Arrays;

/** Records how much of the log each member has on disk in this round, and computes which entries are chosen. */
final class AcceptedIndexes {
    private final long[] indexes;
    private final int quorum;

    AcceptedIndexes(int members, int quorum) {
        this.indexes = new long[members];
        this.quorum = quorum;
    }

    /** Keeps the higher index: acknowledgements are cumulative and may arrive out of order. */
    void raise(int member, long index) {
        indexes[member] = Math.max(indexes[member], index);
    }

    long of(int member) {
        return indexes[member];
    }

    /** The highest index that a quorum has reached. */
    long chosenIndex() {
        long[] ascending = indexes.clone();
        Arrays.sort(ascending);
        return ascending[ascending.length - quorum];
    }
}
