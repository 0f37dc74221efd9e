package io.omnisql.omnipaxos.simulation;

import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** Runs seeds until one fails. {@link MutantsTest} calls it in a separate class loader. */
public final class MutantRun {
    private MutantRun() {}

    /** Returns the number of seeds and the failure, or an empty text after {@code seedsMax} seeds without a failure. */
    public static String find(@Nullable String faultMix, long base, int seedsMax) {
        SplittableRandom seeds = new SplittableRandom(base);
        for (int count = 1; count <= seedsMax; count++) {
            try {
                run(faultMix, seeds.nextLong(Long.MAX_VALUE));
            } catch (AssertionError found) {
                return count + " seeds: "
                        + String.valueOf(found.getCause()).lines().findFirst().orElse("");
            }
        }
        return "";
    }

    private static void run(@Nullable String faultMix, long seed) {
        if (faultMix == null) {
            Simulation.ofSeed(seed);
        } else {
            Faults faults = Faults.named(faultMix);
            new Simulation(Scenario.of(3, faults, seed), Mutation.NONE).run();
        }
    }
}
