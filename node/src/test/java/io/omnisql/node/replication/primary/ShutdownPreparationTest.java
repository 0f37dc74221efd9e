package io.omnisql.node.replication.primary;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShutdownPreparationTest {
    @ParameterizedTest
    @CsvSource({"1, false", "22, true", "22 22, false", "60 10, true", "60 1, false", "60 10 3, false"})
    void checkpointIsRepeatedOnlyWhileThatShortensIt(String seconds, boolean needsAnother) {
        List<Duration> taken = Stream.of(seconds.split(" ", -1))
                .map(Long::parseLong)
                .map(Duration::ofSeconds)
                .toList();

        assertThat(ShutdownPreparation.needsAnother(taken)).isEqualTo(needsAnother);
    }
}
