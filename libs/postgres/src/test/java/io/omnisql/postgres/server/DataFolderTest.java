package io.omnisql.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataFolderTest {
    @Test
    void snapshotThatDoesNotFitLeavesNoFiles(@TempDir Path folder) {
        DataFolder.Filling tooLarge = staged -> {
            Files.writeString(staged.resolve("first"), "rows");
            throw new IOException("The disk is nearly full");
        };

        assertThatThrownBy(() -> new DataFolder(folder, ProcessUser.SAME).stage(tooLarge))
                .hasMessage("The disk is nearly full");

        assertThat(folder).isEmptyDirectory();
    }
}
