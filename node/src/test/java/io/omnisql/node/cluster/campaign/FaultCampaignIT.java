package io.omnisql.node.cluster.campaign;

import io.omnisql.testkit.PostgresPrograms;
import java.time.Instant;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Runs one new cluster after the other for {@code -Dhours=N}, each by the {@link Plan} of the next seed, and goes on after a failure.
 * {@code -Dseed=N} is the first seed. {@code -Drelease=COMMIT} runs the members of that commit.
 */
@EnabledIfSystemProperty(named = "hours", matches = ".+", disabledReason = "run ./run-tests.sh soak --hours N")
class FaultCampaignIT {
    @TestFactory
    Stream<DynamicTest> nothingIsLostAndNoNodeNeedsAPerson() {
        PostgresPrograms.assumeAvailable();
        long until = System.nanoTime() + Math.round(Double.parseDouble(System.getProperty("hours")) * 3_600e9);
        long first = Long.getLong("seed", new Random().nextInt(Integer.MAX_VALUE));
        return Stream.iterate(first, seed -> seed == first || System.nanoTime() - until < 0, seed -> seed + 1)
                .map(seed -> DynamicTest.dynamicTest("-Dseed=" + seed, () -> run(Plan.of(seed))));
    }

    private static void run(Plan plan) throws Exception {
        System.out.printf("%s %s%n", Instant.now(), plan);
        try (var run = new Run(plan)) {
            run.perform();
            System.out.printf("%s -Dseed=%d passed%n", Instant.now(), plan.seed());
        } catch (Exception | AssertionError failure) {
            System.out.printf("%s -Dseed=%d FAILED: %s%n", Instant.now(), plan.seed(), failure);
            throw new AssertionError("Repeat it with ./run-tests.sh soak -Dseed=" + plan.seed(), failure);
        }
    }
}
