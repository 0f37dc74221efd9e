package io.omnisql.postgres.sql;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.function.IntConsumer;

/** For each of the {@link Words}, those whose stored code names it. Immutable. */
final class Users {
    /** Pairs of a word and its user, sorted. A map would take ten times the memory. */
    private final long[] pairs;

    Users(Collection<CodeObject> objects) {
        pairs = new long
                [objects.stream().mapToInt(object -> object.uses().length).sum()];
        int count = 0;
        for (CodeObject object : objects) {
            System.arraycopy(object.uses(), 0, pairs, count, object.uses().length);
            count += object.uses().length;
        }
        Arrays.sort(pairs);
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
        int first = 0;
        for (int end = pairs.length; first < end; ) { // Arrays.binarySearch finds any of equal pairs.
            int middle = (first + end) >>> 1;
            if (word(pairs[middle]) < word) {
                first = middle + 1;
            } else {
                end = middle;
            }
        }
        for (int at = first; at < pairs.length && word(pairs[at]) == word; at++) {
            action.accept(user(pairs[at]));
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
