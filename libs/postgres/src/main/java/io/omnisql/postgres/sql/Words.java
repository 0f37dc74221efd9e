package io.omnisql.postgres.sql;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The words and quoted names of some code, as hash codes. It may claim a name that the code lacks, but never misses one. A code also tells
 * whether the name is called, and whether it stands in a write.
 */
public final class Words {
    /** Those of a statement that runs no code. */
    public static final Words NONE = new Words(new int[0]);

    static final int WRITTEN = 1;
    static final int CALLED = 2;

    /** Stands for the words beyond the limit. */
    static final int TOO_MANY = code("\0");

    private static final int COUNT_MAX = 1 << 16;
    private static final int FNV_BASIS = 0x811C9DC5;
    private static final int FNV_PRIME = 0x01000193;

    private final int[] codes;

    private Words(int[] codes) {
        this.codes = codes;
    }

    int[] codes() {
        return codes;
    }

    /** Whether it may have this word, in any position. */
    boolean has(String word) {
        int wanted = code(word);
        for (int each : codes) {
            if ((each & ~(WRITTEN | CALLED)) == wanted) {
                return true;
            }
        }
        return false;
    }

    Words with(Words other) {
        var both = new Builder();
        both.add(this);
        both.add(other);
        return both.take();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Words words && Arrays.equals(codes, words.codes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(codes);
    }

    /** A name counts only up to its first quote or character outside ASCII, so neither quoting nor encoding matters. */
    static int code(String name) {
        int hash = FNV_BASIS;
        for (int i = 0; i < name.length(); i++) {
            char each = name.charAt(i);
            if (each >= 0x80 || each == '"') {
                return ~hash << 2;
            }
            hash = (hash ^ each) * FNV_PRIME;
        }
        return hash << 2;
    }

    /** Collects words. Not thread-safe. */
    public static final class Builder {
        private int[] codes = NONE.codes;
        private int count;

        /** Appends words. */
        public void add(Words words) {
            for (int code : words.codes) {
                add(code);
            }
        }

        void add(int code) {
            if (count == codes.length) {
                makeRoom();
            }
            codes[count++] = code;
        }

        private void makeRoom() {
            if (count >= COUNT_MAX) {
                codes = Arrays.stream(codes).distinct().toArray();
                count = codes.length;
                if (count > COUNT_MAX / 2) {
                    codes[0] = TOO_MANY;
                    count = 1;
                }
            }
            codes = Arrays.copyOf(codes, Math.clamp(2L * count, 32, COUNT_MAX));
        }

        /** The number of words, some of which may be equal. */
        public int size() {
            return count;
        }

        /** Removes and returns the words. */
        public Words take() {
            return take(false);
        }

        Words take(boolean isWrite) {
            int[] taken = Arrays.copyOf(codes, count);
            for (int i = 0; isWrite && i < count; i++) {
                taken[i] |= WRITTEN;
            }
            codes = NONE.codes;
            count = 0;
            return new Words(taken);
        }
    }
}
