package io.omnisql.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PosixTest {
    @Test
    void openPipeIsEnlarged(@TempDir Path folder) throws IOException {
        try (var _ = Posix.openPipe(folder.resolve("pipe"))) {
            assertThat(Posix.enlargePipe(folder.resolve("pipe"), 128 << 10)).isEqualTo(128 << 10);
        }
        assertThat(Posix.enlargePipe(folder.resolve("missing"), 128 << 10)).isEqualTo(-1);
    }

    @Test
    void fileSystemIsSyncedThroughAFolderThatExists(@TempDir Path folder) {
        assertThat(Posix.syncFileSystem(folder)).isTrue();
        assertThat(Posix.syncFileSystem(folder.resolve("missing"))).isFalse();
    }
}
