package io.omnisql.backup.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ScheduleTest {
    private static final Instant LAST = Instant.parse("2026-03-02T02:00:00.300Z");

    @ParameterizedTest
    @CsvSource({
        "90m, 2026-03-02T03:30:00.300Z",
        "7d, 2026-03-09T02:00:00.300Z",
        "0 2 * * *, 2026-03-03T02:00:00Z",
        "30 4 * * SUN, 2026-03-08T04:30:00Z"
    })
    void nextRunFollowsTheLast(String text, Instant next) {
        assertThat(Schedule.parse(text).after(LAST)).contains(next);
    }

    @Test
    void offIsNeverDue() {
        assertThat(Schedule.parse("off").after(LAST)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0h", "24", "daily", "0 0 2 * * *", "61 * * * *", "0 0 31 2 *"})
    void malformedScheduleIsRefused(String text) {
        assertThatThrownBy(() -> Schedule.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("'" + text + "'");
    }
}
