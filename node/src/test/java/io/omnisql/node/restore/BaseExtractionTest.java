package io.omnisql.node.restore;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BaseExtractionTest {
    /** The checksum is that of "123456789". */
    private static final String MANIFEST = """
            {"Files": [{"Path": "a", "Size": 9, "Checksum": "839206e3"}, {"Path": "b", "Size": 0, "Checksum": "00000000"}]}""";

    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource({
        "a,    123456789, the file b of the manifest is missing",
        "a,    123456780, the file a has another size or checksum",
        "c,    123456789, the file c is not in the manifest",
        "../a, 123456789, the entry ../a is not a plain file or folder of the data"
    })
    void namesTheFileThatDiffersFromTheManifest(String name, String text, String message) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var tar = new TarArchiveOutputStream(bytes)) {
            var entry = new TarArchiveEntry(name);
            entry.setSize(text.length());
            tar.putArchiveEntry(entry);
            tar.write(text.getBytes(UTF_8));
            tar.closeArchiveEntry();
        }
        var manifest = new BackupManifest(new ByteArrayInputStream(MANIFEST.getBytes(UTF_8)));
        try (var extraction = new BaseExtraction(Files.createDirectory(folder.resolve("data")), manifest, _ -> {})) {
            assertThatThrownBy(() -> extraction.extract(new ByteArrayInputStream(bytes.toByteArray())))
                    .hasMessageStartingWith(message);
        }
        assertThat(folder.resolve("a")).doesNotExist();
    }
}
