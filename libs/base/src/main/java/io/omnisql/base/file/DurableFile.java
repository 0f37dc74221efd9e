package io.omnisql.base.file;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Objects;

/**
 * Atomic, durable replacement of small files, such as a node's identity and promises. After a power loss the file has either the
 * old or the new contents.
 */
public final class DurableFile {
    private DurableFile() {}

    /** Replaces the file. The new contents are durable when the method returns. */
    public static void write(Path file, byte[] contents) throws IOException {
        Path fresh = file.resolveSibling(file.getFileName() + ".tmp");
        Files.write(fresh, contents);
        force(fresh);
        Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
        force(Objects.requireNonNull(file.toAbsolutePath().getParent()));
    }

    /** Deletes the file if it exists. The deletion is durable when the method returns. */
    public static void delete(Path file) throws IOException {
        if (Files.deleteIfExists(file)) {
            force(Objects.requireNonNull(file.toAbsolutePath().getParent()));
        }
    }

    /** Calls fsync on a file or a folder. The contents of the file, or the names in the folder, are durable when the method returns. */
    public static void force(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}
