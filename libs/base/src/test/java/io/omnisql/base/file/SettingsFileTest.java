package io.omnisql.base.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SettingsFileTest {
    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r", "\r\n", " \t\r\n", "\u00A0\n"})
    void backslashContinuesALineWithAnyEnd(String end) throws IOException {
        Map<String, String> values = SettingsFile.parse("# nodes\nlist = a,\\\nb\\\n  c\nempty =\n".replace("\n", end));

        assertThat(values).containsOnlyKeys("list", "empty");
        assertThat(SettingsFile.value(values.get("list"))).contains("a,bc");
        assertThat(SettingsFile.value(values.get("empty"))).isEmpty();
    }

    @Test
    void escapedSpaceEndsAValue() throws IOException {
        assertThat(SettingsFile.parse("a=one\\ \nb=two")).isEqualTo(Map.of("a", "one ", "b", "two"));
    }

    @Test
    void malformedEscapeIsRefusedWithAdvice() {
        assertThatThrownBy(() -> SettingsFile.parse("folder=C:\\users"))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("Write a backslash as");
    }
}
