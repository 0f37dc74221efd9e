package io.omnisql.base.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DurableFileTest {
    @TempDir
    Path folder;

    @Test
    void containsTheLastWriteAndLeavesNoTemporaryFile() throws IOException {
        Path file = folder.resolve("promise");

        DurableFile.write(file, new byte[] {1, 2, 3});
        Files.write(folder.resolve("promise.tmp"), new byte[9]); // Simulates a crash before the rename.
        DurableFile.write(file, new byte[] {4});

        assertThat(file).hasBinaryContent(new byte[] {4});
        assertThat(folder).isDirectoryNotContaining("glob:**.tmp");
    }

    @Test
    void failedWriteKeepsTheOldContent() throws IOException {
        Path file = folder.resolve("promise");
        DurableFile.write(file, new byte[] {1});
        Files.createDirectory(folder.resolve("promise.tmp"));

        assertThatThrownBy(() -> DurableFile.write(file, new byte[] {2})).isInstanceOf(IOException.class);

        assertThat(file).hasBinaryContent(new byte[] {1});
    }

    @Test
    void deletingAMissingFileIsAllowed() throws IOException {
        Path file = folder.resolve("promise");
        DurableFile.write(file, new byte[] {1});

        DurableFile.delete(file);
        DurableFile.delete(file);

        assertThat(folder).isEmptyDirectory();
    }
}
