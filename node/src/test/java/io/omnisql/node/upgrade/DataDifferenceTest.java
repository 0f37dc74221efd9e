package io.omnisql.node.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataDifferenceTest {
    private static final Path CHECKPOINT = Path.of("pg_wal/000000010000000000000002");

    @TempDir
    Path folder;

    /** The source's new data share all its relations, as after pg_upgrade. */
    @BeforeEach
    void convert() throws IOException {
        for (String name : List.of("100", "100.1", "100_fsm", "200", "200.1", "300")) {
            write("old/base/5/" + name, "of the source");
        }
        for (String name : List.of("100", "100.1", "100_vm", "200", "200.1", "300_init", "1259")) {
            write("standby/base/5/" + name, "of the standby");
        }
        DataDifference.mark(folder.resolve("old"));
        write("new/base/5/1259", "new catalog");
        write("new/base/5/300_init", "of an unlogged table");
        write("new/pg_replslot/feed/state", "slot");
        write("new/" + CHECKPOINT, "checkpoint");
        write("new/pg_wal/000000010000000000000003", "recycled");
        for (String name : folder.resolve("old/base/5").toFile().list()) {
            Files.createLink(folder.resolve("new/base/5/" + name), folder.resolve("old/base/5/" + name));
        }
    }

    private void write(String name, String text) throws IOException {
        Files.createDirectories(folder.resolve(name).getParent());
        Files.writeString(folder.resolve(name), text);
    }

    private byte[] archive() throws IOException {
        DataDifference.between(folder.resolve("old"), folder.resolve("new"), Set.of(CHECKPOINT))
                .write(folder.resolve("archive"));
        return Files.readAllBytes(folder.resolve("archive"));
    }

    private Path apply(byte[] archive) throws IOException {
        Path target = Files.createTempDirectory(folder, "target");
        DataDifference.apply(new ByteArrayInputStream(archive), folder.resolve("standby"), target);
        return target;
    }

    @Test
    void standbyLinksItsOwnForksAndGetsTheRest() throws IOException {
        Path target = apply(archive());

        assertThat(target.toFile().list()).containsOnly("base", "pg_wal", "pg_replslot");
        assertThat(target.resolve("pg_replslot")).isEmptyDirectory();
        assertThat(target.resolve("pg_wal").toFile().list())
                .containsOnly(CHECKPOINT.toFile().getName());
        assertThat(target.resolve("base/5").toFile().list())
                .containsOnly("100", "100.1", "100_vm", "200", "200.1", "300_init", "1259");
        assertThat(target.resolve("base/5/1259")).hasContent("new catalog");
        assertThat(Files.isSameFile(target.resolve("base/5/100.1"), folder.resolve("standby/base/5/100.1")))
                .isTrue();
    }

    @Test
    void relationWithOneChangedSegmentIsSentWhole() throws IOException {
        write("new/base/5/200.1", "OF THE SOURCE");

        Path target = apply(archive());

        assertThat(target.resolve("base/5/200")).hasContent("of the source");
        assertThat(target.resolve("base/5/200.1")).hasContent("OF THE SOURCE");
        assertThat(folder.resolve("standby/base/5/200.1")).hasContent("of the standby");
    }

    @Test
    void missingRelationIsAnError() throws IOException {
        Files.delete(folder.resolve("standby/base/5/200"));

        assertThatThrownBy(() -> apply(archive())).hasMessageContaining("lack base/5/200");
    }

    @Test
    void damagedOrIncompleteArchiveIsAnError() throws IOException {
        byte[] archive = archive();
        assertThatThrownBy(() -> apply(Arrays.copyOf(archive, archive.length - 4)))
                .isInstanceOf(IOException.class);

        archive[archive.length - 100] ^= 1;
        assertThatThrownBy(() -> apply(archive)).isInstanceOf(IOException.class);
    }
}
