package io.omnisql.base.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TextFileTest {
    private static final String TEXT = "Zürich: 5 € \r\n";

    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource({
        "UTF-8, false",
        "UTF-8, true",
        "UTF-16LE, false",
        "UTF-16LE, true",
        "UTF-16BE, false",
        "UTF-16BE, true",
        "windows-1252, false"
    })
    void everyEncodingGivesTheSameText(Charset encoding, boolean hasMark) throws IOException {
        Path file = Files.writeString(folder.resolve("text"), (hasMark ? "\uFEFF" : "") + TEXT, encoding);

        assertThat(TextFile.read(file)).isEqualTo(TEXT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a", "é", "пароль", "a\uFEFFb"})
    void utf8StaysAsItIs(String text) throws IOException {
        assertThat(TextFile.read(Files.writeString(folder.resolve("text"), text)))
                .isEqualTo(text);
    }

    @Test
    void otherEncodingsAndEndlessFilesAreRefusedByName() throws IOException {
        Path file = Files.writeString(folder.resolve("text"), TEXT, Charset.forName("UTF-32LE"));

        assertThatThrownBy(() -> TextFile.read(file)).hasMessageStartingWith(file + " is not text");
        assertThatThrownBy(() -> TextFile.read(Path.of("/dev/zero"))).hasMessageStartingWith("/dev/zero has more than");
    }
}
