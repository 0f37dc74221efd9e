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
    private static final String TEXT = "# City\r\nZürich: 5 € \r\n";

    @TempDir
    Path folder;

    @Test
    void byteOrderMarkIsNoPartOfTheText() throws IOException {
        assertThat(TextFile.read(Files.writeString(folder.resolve("text"), "\uFEFF" + TEXT)))
                .isEqualTo(TEXT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a", "é", "пароль", "a\uFEFFb", "\uFFFD"})
    void utf8StaysAsItIs(String text) throws IOException {
        assertThat(TextFile.read(Files.writeString(folder.resolve("text"), text)))
                .isEqualTo(text);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            windows-1252   | Zürich | :2: the text is not UTF-8
            x-UTF-16LE-BOM | Bern   | :1: the text is not UTF-8
            UTF-16         | Bern   | :1: the text is not UTF-8
            UTF-16LE       | Bern   | ' has zero bytes, as UTF-16 does'
            """)
    void otherEncodingIsRefusedWithTheFileAndTheRemedy(Charset encoding, String city, String cause) throws IOException {
        Path file = Files.writeString(folder.resolve("text"), "# City\r\n" + city, encoding);

        assertThatThrownBy(() -> TextFile.read(file)).hasMessage(file + cause + "; save it as UTF-8");
    }

    @Test
    void endlessFileIsRefusedByName() {
        assertThatThrownBy(() -> TextFile.read(Path.of("/dev/zero"))).hasMessageStartingWith("/dev/zero has more than");
    }
}
