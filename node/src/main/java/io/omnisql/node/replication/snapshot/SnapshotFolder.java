package io.omnisql.node.replication.snapshot;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Locale;
import java.util.stream.Stream;

/** The folder for the snapshot that this node has taken for its peers, {@code ID.tar}. */
record SnapshotFolder(Path folder) {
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

    Path taken(long id) {
        return folder.resolve(String.format(Locale.ROOT, "%016x.tar", id));
    }

    /** Throws {@link IOException} if the disk is nearly full: the log and PostgreSQL need the rest. */
    void requireSpace() throws IOException {
        long usable = Files.getFileStore(folder).getUsableSpace();
        if (usable < SPARE_BYTES_MIN) {
            throw new IOException("Only " + usable + " bytes are left on the disk, less than " + SPARE_BYTES_MIN);
        }
    }

    static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every Java platform has SHA-256", e);
        }
    }
}
