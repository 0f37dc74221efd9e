package io.omnisql.base.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class TimersTest {
    @Test
    void timersThatAreSetAtDifferentTimesEndTogether() {
        Duration period = Duration.ofDays(1_000);
        long earliestEnd = System.nanoTime() + Timers.atMost(period).toNanos();
        long latestEnd = Timers.atMost(period).toNanos() + System.nanoTime();

        for (int i = 0; i < 10_000; i++) {
            assertThat(System.nanoTime() + Timers.atMost(period).toNanos()).isLessThanOrEqualTo(latestEnd);
            assertThat(Timers.atMost(period).toNanos() + System.nanoTime()).isGreaterThanOrEqualTo(earliestEnd);
        }
    }

    @Test
    void pausesStayWithinTheirBounds() {
        Duration period = Duration.ofNanos(1_000);
        for (int i = 0; i < 10_000; i++) {
            assertThat(Timers.atMost(period).toNanos()).isBetween(1L, 1_000L);
            assertThat(Timers.about(period).toNanos()).isBetween(500L, 1_500L);
        }
    }
}
