package io.omnisql.node.cluster.membership;

import java.util.UUID;

/**
 * The ids of read replicas. No configuration contains them. Because they are separate from the small, consecutive ids of members, a
 * read replica can choose its id without asking the cluster.
 */
public final class ReaderId {
    /** The lowest id of a read replica. */
    public static final long FIRST = 1L << 32;

    /** JSON numbers are exact below this value. */
    private static final long END = 1L << 53;

    private ReaderId() {}

    /** Whether this is the id of a read replica. */
    public static boolean is(long memberId) {
        return memberId >= FIRST;
    }

    /** Derives the id from the incarnation of the data folder. */
    static long of(UUID incarnation) {
        long bits = incarnation.getMostSignificantBits() ^ incarnation.getLeastSignificantBits();
        return FIRST + Long.remainderUnsigned(bits, END - FIRST);
    }
}
