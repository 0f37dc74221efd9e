package io.omnisql.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PosixTest {
    @Test
    void fileSystemIsSyncedThroughAFolderThatExists(@TempDir Path folder) {
        assertThat(Posix.syncFileSystem(folder)).isTrue();
        assertThat(Posix.syncFileSystem(folder.resolve("missing"))).isFalse();
    }
}
