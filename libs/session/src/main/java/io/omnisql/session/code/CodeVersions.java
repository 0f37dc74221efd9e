package io.omnisql.session.code;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.stream.IntStream;

/** The objects of a catalog that can have code, each with one or more numbers that change with it. Immutable. */
final class CodeVersions {
    static final CodeVersions NONE = new CodeVersions(new byte[0]);

    /** An id in the upper half, and a version in the lower one. Sorted. */
    private final long[] pairs;

    /** @param listing as code-versions.sql returns it */
    CodeVersions(byte[] listing) {
        pairs = new long[listing.length / Long.BYTES];
        ByteBuffer.wrap(listing).asLongBuffer().get(pairs);
        Arrays.sort(pairs);
    }

    boolean isEmpty() {
        return pairs.length == 0;
    }

    long heapBytes() {
        return (long) Long.BYTES * pairs.length;
    }

    boolean has(int id) {
        int found = Arrays.binarySearch(pairs, (long) id << Integer.SIZE);
        return found >= 0 || (-found - 1 < pairs.length && id(pairs[-found - 1]) == id);
    }

    /** The ids of the objects that are new, gone or different. */
    int[] changedSince(CodeVersions earlier) {
        IntStream.Builder changed = IntStream.builder();
        long[] others = earlier.pairs;
        for (int own = 0, other = 0; own < pairs.length || other < others.length; ) {
            if (other == others.length || (own < pairs.length && pairs[own] < others[other])) {
                changed.add(id(pairs[own++]));
            } else if (own == pairs.length || pairs[own] > others[other]) {
                changed.add(id(others[other++]));
            } else {
                own++;
                other++;
            }
        }
        return changed.build().sorted().distinct().toArray();
    }

    private static int id(long pair) {
        return (int) (pair >> Integer.SIZE);
    }
}
