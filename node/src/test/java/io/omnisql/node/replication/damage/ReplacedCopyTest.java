package io.omnisql.node.replication.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.postgres.server.DataFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplacedCopyTest {
    @Test
    void copyStaysWhileAFifthOfTheDiskAndRoomForAnotherAreFree() {
        assertThat(ReplacedCopy.fits(10, 20, 100)).isTrue();
        assertThat(ReplacedCopy.fits(10, 19, 100)).isFalse();
        assertThat(ReplacedCopy.fits(35, 30, 100)).isFalse();
    }

    @Test
    void snapshotThatNeverRanDoesNotDisplaceTheReplacedCopy(@TempDir Path folder) throws IOException {
        DataFolder files = DataFolder.at(folder);
        install(files, "served", "12345");
        install(files, "backup_label", "1");
        new ReplacedCopy(files, () -> false).check();

        install(files, "served", "123");
        assertThat(folder.resolve("pgdata.replaced/served")).hasContent("12345");
        assertThat(files.replacedBytes()).isEqualTo(5);

        install(files, "backup_label", "1");
        assertThat(files.replacedBytes()).isEqualTo(3);
    }

    private static void install(DataFolder files, String name, String content) throws IOException {
        files.stage(staged -> Files.writeString(staged.resolve(name), content));
        files.replaceByStaged();
    }
}
