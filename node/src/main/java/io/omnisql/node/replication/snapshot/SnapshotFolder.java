package io.omnisql.node.replication.snapshot;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Locale;
import java.util.stream.Stream;

/** The folder for the head of the snapshot that this node sends, {@code ID.tar}. */
record SnapshotFolder(Path folder) {
    /** Sender and receiver check the free space each time so many bytes have passed. */
    static final long SPACE_CHECK_BYTES = 16L << 20;

    private static final long SPARE_BYTES_MIN = 256L << 20;

    /** Creates the folder if necessary. Deletes the files of an earlier run. */
    static SnapshotFolder open(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            Files.createDirectories(folder);
            Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
        }
        var opened = new SnapshotFolder(folder);
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.toList()) {
                Files.deleteIfExists(file);
            }
        }
        return opened;
    }

    Path head(long id) {
        return folder.resolve(String.format(Locale.ROOT, "%016x.tar", id));
    }

    boolean hasSpace() {
        return folder.toFile().getUsableSpace() >= SPARE_BYTES_MIN;
    }

    /** Whether a tenth of the disk is free, so that the log may exceed its limit. */
    boolean hasRoomForLog() {
        return hasSpace() && folder.toFile().getUsableSpace() >= folder.toFile().getTotalSpace() / 10;
    }

    /** Throws {@link IOException} if the disk is nearly full: the log and PostgreSQL need the rest. */
    void requireSpace() throws IOException {
        if (!hasSpace()) {
            throw new IOException("Less than " + SPARE_BYTES_MIN + " bytes are left on the disk");
        }
    }
}
