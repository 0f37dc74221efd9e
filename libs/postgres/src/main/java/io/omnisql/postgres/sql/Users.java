package io.omnisql.postgres.sql;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.function.IntConsumer;

/** For each of the {@link Words}, those whose stored code names it. Immutable. */
final class Users {
    private static final int BUCKET_BITS = 14;

    /** Pairs of a word and its user, grouped by bucket. A map would take ten times the memory, and sorting is slower. */
    private final long[] pairs;

    /** Where each bucket begins, and where the last one ends. */
    private final int[] starts = new int[(1 << BUCKET_BITS) + 1];

    Users(Collection<CodeObject> objects) {
        for (CodeObject object : objects) {
            for (long pair : object.uses()) {
                starts[bucket(word(pair))]++;
            }
        }
        for (int bucket = 1; bucket < starts.length; bucket++) {
            starts[bucket] += starts[bucket - 1];
        }
        pairs = new long[starts[starts.length - 1]];
        for (CodeObject object : objects) {
            for (long pair : object.uses()) {
                pairs[--starts[bucket(word(pair))]] = pair;
            }
        }
    }

    /** A word is a hash code, apart from its lowest bits. */
    private static int bucket(int word) {
        return word >>> (Integer.SIZE - BUCKET_BITS);
    }

    static long pair(int word, int user) {
        return (long) word << Integer.SIZE | Integer.toUnsignedLong(user);
    }

    static int word(long pair) {
        return (int) (pair >> Integer.SIZE);
    }

    static int user(long pair) {
        return (int) pair;
    }

    void forEach(int word, IntConsumer action) {
        for (int at = starts[bucket(word)]; at < starts[bucket(word) + 1]; at++) {
            if (word(pairs[at]) == word) {
                action.accept(user(pairs[at]));
            }
        }
    }

    /**
     * These words, and all by which a query reaches them. It skips the code that only a write runs, such as a trigger. The write itself is refused
     * first, at a standby and in a READ ONLY block.
     */
    Set<Integer> reaching(Set<Integer> origins) {
        Set<Integer> reaching = new HashSet<>();
        Deque<Integer> due = new ArrayDeque<>(origins);
        while (!due.isEmpty()) {
            int word = due.remove();
            if ((word & Words.WRITTEN) == 0 && reaching.add(word)) {
                forEach(word, due::add);
                forEach(word | Words.WRITTEN, due::add);
            }
        }
        return reaching;
    }
}
