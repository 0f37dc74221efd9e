package io.omnisql.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.postgres.server.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PrivateFilesTest {
    @TempDir
    Path folder;

    private Path openFile(String name) throws IOException {
        Path file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.setPosixFilePermissions(Files.createFile(file), PosixFilePermissions.fromString("rw-rw-r--"));
    }

    private static String permissions(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }

    /** In a pod, PostgreSQL goes on while the node's container starts again. */
    @Test
    void filesMayBeDeletedMeanwhile() throws IOException, InterruptedException, ExecutionException {
        Path lasting = openFile("log/segment");
        try (var executor = Executors.newSingleThreadExecutor()) {
            Future<?> postgres = executor.submit(() -> {
                for (int round = 0; round < 100; round++) {
                    for (int file = 0; file < 20; file++) {
                        openFile("postgresql/base/" + file);
                    }
                    Folders.delete(folder.resolve("postgresql"));
                }
                return null;
            });
            do {
                PrivateFiles.close(folder);
            } while (!postgres.isDone());
            postgres.get();
        }

        assertThat(permissions(lasting)).isEqualTo("rw-------");
        assertThat(permissions(folder.resolve("log"))).isEqualTo("rwx------");
    }

    @Test
    void dataFolderMayBeALinkButLinksInItAreNotFollowed() throws IOException {
        Path own = openFile("disk/segment");
        Path foreign = openFile("elsewhere/file");
        Files.createSymbolicLink(folder.resolve("disk/to-file"), foreign);
        Files.createSymbolicLink(folder.resolve("disk/to-folder"), foreign.getParent());

        PrivateFiles.close(Files.createSymbolicLink(folder.resolve("data"), own.getParent()));

        assertThat(permissions(own)).isEqualTo("rw-------");
        assertThat(permissions(foreign)).isEqualTo("rw-rw-r--");
    }
}
