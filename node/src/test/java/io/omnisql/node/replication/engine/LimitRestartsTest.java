package io.omnisql.node.replication.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LimitRestartsTest {
    private static final Map<String, Integer> INHERITED = Map.of("max_connections", 600);

    private final LimitRestarts restarts = new LimitRestarts();

    @Test
    void restartThatLowersNothingIsRepeatedTwice() {
        assertThat(minutesOfRestarts(INHERITED)).containsExactly(0, 11, 22);
    }

    @Test
    void limitThatWasLoweredGetsNewAttemptsWhenItIsInheritedAgain() {
        assertThat(minutesOfRestarts(INHERITED)).isNotEmpty();
        assertThat(minutesOfRestarts(Map.of())).isEmpty();
        assertThat(minutesOfRestarts(INHERITED)).hasSize(3);
    }

    private List<Integer> minutesOfRestarts(Map<String, Integer> inherited) {
        List<Integer> minutes = new ArrayList<>();
        for (int minute = 0; minute < 120; minute++) {
            long nanos = Duration.ofMinutes(minute).toNanos();
            if (restarts.isDue(inherited, nanos)) {
                restarts.began(nanos);
                minutes.add(minute);
            }
        }
        return minutes;
    }
}
