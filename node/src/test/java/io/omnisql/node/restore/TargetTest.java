package io.omnisql.node.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.format.DateTimeParseException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TargetTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "2030-01-31T12:00:00.5Z",
                "2030-01-31 12:00:00.5+00",
                "2030-01-31 17:30:00.5+05:30",
                "2030-01-31T04:00:00.5000009-08"
            })
    void readsTimesOfIsoAndOfPostgres(String text) {
        assertThat(Target.Time.parse(text).time()).isEqualTo("2030-01-31T12:00:00.5Z");
    }

    @ParameterizedTest
    @ValueSource(strings = {"2030-01-31T12:00:00", "2030-02-30T12:00:00Z", "yesterday"})
    void refusesWhatIsNoExactTime(String text) {
        assertThatThrownBy(() -> Target.Time.parse(text)).isInstanceOf(DateTimeParseException.class);
    }
}
