package io.omnisql.node.log.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OverloadTest {
    private static final long MILLI = 1_000_000;
    private static final long TICK_MILLIS = 50;

    private final Overload overload = new Overload(0);
    private long nowMillis;

    /** Runs ticks with this delay for at least so long. Returns the number of changes. */
    private int run(long millis, long delayMillis) {
        int changes = 0;
        for (long end = nowMillis + millis; nowMillis < end; ) {
            long dueMillis = nowMillis + TICK_MILLIS;
            nowMillis = dueMillis + delayMillis;
            changes += overload.ticked(dueMillis * MILLI, nowMillis * MILLI) ? 1 : 0;
        }
        return changes;
    }

    @ParameterizedTest(name = "{0} ms with ticks that are {1} ms late")
    @CsvSource({"600000, 4, false", "5000, 12, false", "5000, 25, true", "3000, 1000, true", "1, 3600000, false"})
    void onlyLastingDelaysAreAnOverload(long millis, long delayMillis, boolean isOverloaded) {
        int _ = run(millis, delayMillis);

        assertThat(overload.isPresent()).isEqualTo(isOverloaded);
    }

    @Test
    void processThatIsStoppedAgainAndAgainIsNotOverloaded() {
        for (int stop = 0; stop < 50; stop++) {
            assertThat(run(1, 3_000) + run(6_000, 1)).isZero();
        }
    }

    @Test
    void overloadOutlastsAShortReliefAndEndsWithinHalfAMinute() {
        assertThat(run(3_600_000, 200)).isOne();

        assertThat(run(20_000, 0)).isZero();
        assertThat(run(10_000, 0)).isOne();
    }
}
