package io.omnisql.omnipaxos.simulation;

import java.math.BigInteger;
import java.util.SplittableRandom;
import java.util.stream.LongStream;

/**
 * The seeds of the random tests. {@code -Dseed=N} replays one seed. Otherwise {@code -Dseeds=COUNT} seeds are generated
 * from {@code -Dseed.base}, a number or a commit hash.
 */
final class Seeds {
    private static final String BASE_DEFAULT = "20230508";

    private Seeds() {}

    /** Returns the seeds of this test run and prints their origin. */
    static LongStream of(int countDefault) {
        String one = System.getProperty("seed", "");
        if (!one.isEmpty()) {
            return LongStream.of(Long.parseLong(one));
        }
        int count = Integer.getInteger("seeds", countDefault);
        System.out.printf("Simulation: %d seeds of -Dseed.base=%s%n", count, baseText());
        return new SplittableRandom(base()).longs(count).map(each -> each & Long.MAX_VALUE);
    }

    /** Returns the seed of the sequence of seeds. */
    static long base() {
        return number(baseText());
    }

    private static String baseText() {
        return System.getProperty("seed.base", BASE_DEFAULT);
    }

    /** Decimal, or else the last 64 bits of a hexadecimal number of any length. */
    private static long number(String base) {
        boolean isDecimal = base.matches("-?\\d{1,18}");
        return isDecimal ? Long.parseLong(base) : new BigInteger(base, 16).longValue();
    }
}
