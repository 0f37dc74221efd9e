package io.omnisql.base.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SettingsFileTest {
    private static SettingsFile parse(String text) throws IOException {
        return SettingsFile.parse("a.properties", text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r", "\r\n"})
    void eachSettingHasTheNumberOfItsFirstLine(String end) throws IOException {
        String text = "\n# no continuation \\\na=1,\\\n  #2\n\u00A0\n  b=c:\\\\\n! comment\nc=3\\";

        assertThat(parse(text.replace("\n", end)).lines())
                .extracting(line -> line.number() + " " + line.key() + "=" + line.value())
                .containsExactly("3 a=1,#2", "6 b=c:\\", "8 c=3");
    }

    @Test
    void longValueIsRead() throws IOException {
        assertThat(parse("a=" + "b\\t".repeat(100_000)).values().get("a")).hasSize(200_000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r", "\r\n", " \t\r\n", "\u00A0\n"})
    void backslashContinuesALineWithAnyEnd(String end) throws IOException {
        Map<String, String> values = parse("# nodes\nlist = a,\\\nb\\\n  c\nempty =\n".replace("\n", end))
                .values();

        assertThat(values).containsOnlyKeys("list", "empty");
        assertThat(SettingsFile.value(values.get("list"))).contains("a,bc");
        assertThat(SettingsFile.value(values.get("empty"))).isEmpty();
    }

    @Test
    void escapedSpaceEndsAValue() throws IOException {
        assertThat(parse("a=one\\ \nb=two").values()).isEqualTo(Map.of("a", "one ", "b", "two"));
    }

    @Test
    void malformedEscapeIsRefusedWithAdvice() {
        assertThatThrownBy(() -> parse("\nfolder=C:\\users"))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("a.properties:2", "Write a backslash as");
    }
}
