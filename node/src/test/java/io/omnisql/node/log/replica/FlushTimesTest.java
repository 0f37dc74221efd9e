package io.omnisql.node.log.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FlushTimesTest {
    @ParameterizedTest
    @CsvSource({
        "900 900 900 900,                       0,  0",
        "1 2 3 900 900,                         0,  3",
        "1 1 1 1 1 1 1 1 1 900 900 900 900,     0,  1",
        "1 1 1 1 1 1 1 1 1 900 900 900 900 900, 60, 900",
        "900 900 900 900 900,                   61, 0"
    })
    void medianNeedsEnoughRecentFlushesAndIgnoresOutliers(String millis, int ageSeconds, int medianMillis) {
        var times = new FlushTimes();
        for (String taken : millis.split(" ", -1)) {
            times.add(Duration.ofMillis(Long.parseLong(taken)), 0);
        }

        assertThat(times.median(Duration.ofSeconds(ageSeconds).toNanos())).hasMillis(medianMillis);
    }
}
