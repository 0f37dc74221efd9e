package io.omnisql.node.log.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.omnisql.base.file.DurableFile;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PageCacheTest {
    @TempDir
    Path folder;

    @Test
    void evictedFileLeavesTheMemoryAndKeepsItsBytes() throws IOException {
        assumeTrue(
                Set.of("ext4", "xfs").contains(Files.getFileStore(folder).type()),
                "The temporary folder is not on a plain disk");
        var bytes = new byte[1 << 20];
        new Random(1).nextBytes(bytes);
        Path file = folder.resolve("segment");
        DurableFile.write(file, bytes);

        PageCache.evict(file);

        try (FileChannel channel = FileChannel.open(file);
                Arena arena = Arena.ofConfined()) {
            assertThat(channel.map(FileChannel.MapMode.READ_ONLY, 0, bytes.length, arena)
                            .isLoaded())
                    .isFalse();
        }
        assertThat(file).hasBinaryContent(bytes);
    }

    @Test
    void trimmedSegmentIsIgnored() {
        assertThatCode(() -> PageCache.evict(folder.resolve("gone"))).doesNotThrowAnyException();
    }
}
