package io.omnisql.node.replication.snapshot;

import io.omnisql.postgres.server.Posix;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.regex.Pattern;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;

/** Unpacks a snapshot. It accepts only plain files and folders below the target. */
public final class SnapshotArchive {
    private static final int WRITE_BYTES = 256 << 10;

    /** A large file passes through the page cache in such steps, so that it reuses the same memory and displaces nothing. */
    private static final int EVICT_BYTES = 64 * WRITE_BYTES;

    private static final Pattern SEGMENT = Pattern.compile("(\\./)?pg_wal/[0-9A-F]{24}");

    private SnapshotArchive() {}

    /** Does not close the stream. Calls {@code walBegins} at each segment of the WAL, which follows all other files. */
    public static void extract(InputStream archive, Path target, Runnable walBegins) throws IOException {
        var tar = new TarArchiveInputStream(archive);
        var buffer = new byte[WRITE_BYTES];
        for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
            if (SEGMENT.matcher(entry.getName()).matches()) {
                walBegins.run();
            }
            extract(tar, entry, target, buffer);
        }
    }

    private static void extract(TarArchiveInputStream tar, TarArchiveEntry entry, Path target, byte[] buffer)
            throws IOException {
        Path path = target.resolve(entry.getName()).normalize();
        boolean isPlain = entry.isDirectory() || entry.isFile();
        if (!path.startsWith(target) || !isPlain || entry.isSymbolicLink() || entry.isLink()) {
            throw new IOException("The snapshot contains an unexpected entry: " + entry.getName());
        }
        if (entry.isDirectory()) {
            Files.createDirectories(path);
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwx------"));
        } else {
            copy(tar, path, buffer);
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-------"));
        }
    }

    private static void copy(InputStream in, Path path, byte[] buffer) throws IOException {
        try (var file = FileChannel.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            long written = 0;
            for (int count; (count = in.readNBytes(buffer, 0, buffer.length)) > 0; ) {
                for (ByteBuffer bytes = ByteBuffer.wrap(buffer, 0, count); bytes.hasRemaining(); ) {
                    file.write(bytes);
                }
                written += count;
                if (written % EVICT_BYTES == 0) {
                    Posix.evict(path);
                }
            }
        }
    }
}
