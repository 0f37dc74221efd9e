package io.omnisql.node.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IdentityFileTest {
    private static final UUID CLUSTER = ClusterUid.of("test");

    @TempDir
    Path folder;

    private void makeLog() throws IOException {
        Files.createDirectories(folder.resolve("log"));
        Files.writeString(folder.resolve("log").resolve("0000000000000001.wal"), "log");
    }

    private Path archive() throws IOException {
        try (var parts = Files.list(folder)) {
            return parts.filter(part -> part.getFileName().toString().startsWith("retired-"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    @Test
    void identitySurvivesARestart() throws IOException {
        IdentityFile first = IdentityFile.open(folder);
        first.join(CLUSTER, 4, Memberships.of(2, 4, 1, 2, 3));
        makeLog();
        first.logBegun();
        first.configured(5);
        first.configured(3);

        IdentityFile again = IdentityFile.open(folder);

        assertThat(again.get()).isEqualTo(first.get());
        assertThat(again.get().lastConfigurationId()).isEqualTo(5);
        assertThat(again.get().belonging().beginning())
                .isEqualTo(new NodeIdentity.Beginning(false, Memberships.of(2, 4, 1, 2, 3)));
    }

    @Test
    void everyFolderHasAUniqueIdentity() throws IOException {
        UUID first = IdentityFile.open(folder.resolve("a")).get().incarnation();
        UUID second = IdentityFile.open(folder.resolve("b")).get().incarnation();

        assertThat(first).isNotEqualTo(second);
    }

    @Test
    void folderOfAnotherReleaseIsRefusedAndUntouched() throws IOException {
        makeLog();
        assertThatThrownBy(() -> IdentityFile.open(folder)).hasMessageContaining("an earlier release");
        Path identity = folder.resolve("identity.json");
        assertThat(identity).doesNotExist();

        Files.writeString(identity, "{\"walFormat\":1}");
        assertThatThrownBy(() -> IdentityFile.open(folder))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("an earlier release");

        Files.writeString(identity, "{\"walFormat\":4,\"unknown\":1}");
        assertThatThrownBy(() -> IdentityFile.open(folder)).hasMessageContaining("a newer release");
        assertThat(identity).hasContent("{\"walFormat\":4,\"unknown\":1}");
    }

    @Test
    void lostLogRequiresANewIdentity() throws IOException {
        IdentityFile first = IdentityFile.open(folder);
        first.join(CLUSTER, 4, Memberships.of(2, 4, 1, 2, 3));
        makeLog();
        first.logBegun();
        Files.delete(folder.resolve("log").resolve("0000000000000001.wal"));
        Files.createDirectories(folder.resolve("postgresql"));

        NodeIdentity now = IdentityFile.open(folder).get();

        assertThat(now.belongs()).isFalse();
        assertThat(now.incarnation()).isNotEqualTo(first.get().incarnation());
        assertThat(folder.resolve("postgresql")).doesNotExist();
        assertThat(archive().resolve("postgresql")).exists();
    }

    @Test
    void retiredFolderIsArchivedAndReset() throws IOException {
        IdentityFile file = IdentityFile.open(folder);
        file.join(CLUSTER, 4, Memberships.of(2, 4, 1, 2, 3));
        makeLog();
        file.logBegun();
        UUID before = file.get().incarnation();

        file.retire();

        assertThat(file.get().belongs()).isFalse();
        assertThat(file.get().incarnation()).isNotEqualTo(before);
        assertThat(archive().resolve("log")).exists();
        assertThat(Files.readString(archive().resolve("identity.json"))).contains(before.toString());
        assertThat(folder.resolve("log")).doesNotExist();
    }

    @Test
    void damagedIdentityPreventsTheStart() throws IOException {
        IdentityFile.open(folder);
        Files.writeString(folder.resolve("identity.json"), "{\"memberId\":");

        assertThatThrownBy(() -> IdentityFile.open(folder)).hasMessageContaining("cannot be read");
    }
}
