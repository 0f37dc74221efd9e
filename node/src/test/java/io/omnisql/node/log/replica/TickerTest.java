package io.omnisql.node.log.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class TickerTest {
    private static final long TICK = 1_000;

    private final Ticker ticker = new Ticker(Duration.ofNanos(TICK), 0);

    private int ticksAt(long nanos) {
        int ticks = 0;
        while (ticker.takeDeferred(nanos) || ticker.takeDue(nanos)) {
            ticks++;
        }
        return ticks;
    }

    @Test
    void pauseCountsAsOneTick() {
        assertThat(ticksAt(TICK - 1)).isZero();
        assertThat(ticksAt(100 * TICK)).isOne();
        assertThat(ticker.dueNanos() - 100 * TICK).isBetween(TICK / 2, TICK * 3 / 2);
    }

    @Test
    void deferredTicksAreNeitherEarlyNorLost() {
        ticker.defer(4);

        assertThat(ticksAt(3 * TICK - 1)).isEqualTo(2);
        assertThat(ticker.dueNanos()).isEqualTo(5 * TICK);
        assertThat(ticksAt(5 * TICK)).isEqualTo(3);
    }

    @Test
    void pauseAddsNothingToTheDeferredTicks() {
        ticker.defer(4);

        assertThat(ticksAt(100 * TICK)).isEqualTo(5);
    }

    @Test
    void onlyAnEarlierTimeoutNeedsAWakeUp() {
        assertThat(ticker.defer(4)).isFalse();
        assertThat(ticksAt(2 * TICK)).isEqualTo(2);

        assertThat(ticker.defer(2)).isFalse();
        assertThat(ticker.defer(0)).isTrue();
        assertThat(ticker.dueNanos()).isEqualTo(3 * TICK);
    }
}
