package io.omnisql.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LiveFolderTest {
    @TempDir
    Path folder;

    @BeforeEach
    void createFiles() throws IOException {
        for (String name : List.of("a/1", "a/2", "b/1", "b/2")) {
            Path file = folder.resolve(name);
            Files.createDirectories(file.getParent());
            Files.createFile(file);
        }
    }

    private List<String> visited(LiveFolder.Visitor visitor) throws IOException {
        List<String> names = new ArrayList<>();
        LiveFolder.walk(folder, (path, attributes) -> {
            boolean enters = visitor.visit(path, attributes);
            names.add(folder.relativize(path).toString());
            return enters;
        });
        return names;
    }

    @Test
    void visitorDecidesWhichFoldersAreEntered() throws IOException {
        assertThat(visited((path, _) -> !path.endsWith("a"))).containsExactlyInAnyOrder("", "a", "b", "b/1", "b/2");
    }

    @Test
    void folderMayBeDeletedBeforeItIsEntered() throws IOException {
        List<String> names = visited((path, _) -> {
            if (path.endsWith("a")) {
                Folders.delete(path);
            }
            return true;
        });

        assertThat(names).containsExactlyInAnyOrder("", "a", "b", "b/1", "b/2");
    }

    @Test
    void filesMayBeDeletedDuringAndBeforeTheirVisit() throws IOException {
        List<String> names = visited((path, _) -> {
            if (folder.resolve("a").equals(path.getParent())) {
                Folders.delete(folder.resolve("a"));
            }
            return Files.size(path) >= 0;
        });

        assertThat(names).containsExactlyInAnyOrder("", "a", "b", "b/1", "b/2");
    }

    @Test
    void otherFailuresEndTheWalk() {
        assertThatThrownBy(() -> LiveFolder.walk(folder, (path, _) -> {
                    throw new AccessDeniedException(path.toString());
                }))
                .isInstanceOf(AccessDeniedException.class);
    }
}
