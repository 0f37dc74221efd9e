package io.omnisql.node.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimeTextTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "2030-01-31T12:00:00.5Z",
                "2030-01-31T12:00:00,500000000+00:00",
                "20300131T130000.5+0100",
                "2030-01-31 12:00:00.500 UTC",
                "Thu Jan 31 13:00:00.5 2030 CET",
                "31.01.2030 13:00:00.5 CET",
                "2030-01-31 12:00:00.5+00",
                "2030-01-31 17:30:00.5+05:30",
                "2030-01-31T04:00:00.5000009-08"
            })
    void readsTimesOfIsoAndOfPostgres(String text) {
        assertThat(TimeText.parse(text)).isEqualTo("2030-01-31T12:00:00.5Z");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Thu Jan  3 13:00:00 UTC 2030",
                "Thu Jan  3 10:00:00 -03 2030",
                "Thu Jan  3 02:00:00 PM CET 2030",
                "Thu 03 Jan 2030 08:00:00 AM EST",
                "Thu  3 Jan 13:00:00 GMT 2030",
                "Thu, 03 Jan 2030 14:00:00 +0100",
                "2030-01-03T13:00z",
                "2030-01-03 14:00 Europe/Berlin"
            })
    void readsTimesOfDateAndNamesOfZones(String text) {
        assertThat(TimeText.parse(text)).isEqualTo("2030-01-03T13:00:00Z");
    }

    @ParameterizedTest
    @CsvSource({
        "2030-01-31T12:00:00, has no time zone",
        "Thu Jan 31 12:00:00 2030, has no time zone",
        "Thu Jan 31 12:00:00 IST 2030, unknown or ambiguous",
        "2030-10-27 02:30 Europe/Berlin, skips or repeats",
        "Fri Jan 31 12:00:00 UTC 2030, is not a time",
        "2030-02-30T12:00:00Z, is not a time",
        "2030-01-31T12:00.5Z, is not a time",
        "yesterday, is not a time"
    })
    void refusesWhatIsNoExactTime(String text, String reason) {
        assertThatThrownBy(() -> TimeText.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(reason);
    }
}
