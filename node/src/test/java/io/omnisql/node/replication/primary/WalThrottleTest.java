package io.omnisql.node.replication.primary;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WalThrottleTest {
    @ParameterizedTest
    @CsvSource({"0, 0, 0", "16, 2000, 0", "17, 0, 68", "24, 0, 96", "1000000, 0, 100", "0, 2001, 100"})
    void pauseGrowsWithTheBacklog(long backlogMib, long lagMillis, long pauseMillis) {
        assertThat(WalThrottle.pause(backlogMib << 20, Duration.ofMillis(lagMillis)))
                .hasMillis(pauseMillis);
    }
}
