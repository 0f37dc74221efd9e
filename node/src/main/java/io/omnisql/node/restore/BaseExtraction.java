package io.omnisql.node.restore;

import io.omnisql.base.file.DurableFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.zip.CRC32C;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;

/**
 * Unpacks a base backup and checks each file against the manifest. It accepts only plain files and folders below the target. The
 * caller's thread reads and decompresses, a second one writes, and others wait for the disk.
 */
final class BaseExtraction implements AutoCloseable {
    private static final int CHUNK_BYTES = 256 << 10;
    private static final int CHUNKS = 16;
    private static final int CHUNKS_PER_FORCE = 256;
    private static final int FORCES_MAX = 32;
    private static final FileAttribute<?> PRIVATE_FOLDER =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));
    private static final FileAttribute<?> PRIVATE_FILE =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

    private final Path target;
    private final BackupManifest manifest;
    private final Listener listener;
    private final ExecutorService writer = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().name("restore-write").factory());
    private final ExecutorService forcers = Executors.newCachedThreadPool(
            Thread.ofPlatform().name("restore-force").factory());
    private final Deque<Future<byte[]>> writes = new ArrayDeque<>();
    private final Deque<Future<Path>> forces = new ArrayDeque<>();
    private long chunksWritten;

    /** Learns of the progress. */
    @FunctionalInterface
    interface Listener {
        /** So many bytes of the tar archive were read. An exception ends the extraction. */
        void read(long bytes) throws IOException;
    }

    /** The target is an empty folder. */
    BaseExtraction(Path target, BackupManifest manifest, Listener listener) {
        this.target = target;
        this.manifest = manifest;
        this.listener = listener;
    }

    /** Reads the stream to its end, where its own checksum is. */
    void extract(InputStream archive) throws IOException {
        var tar = new TarArchiveInputStream(archive);
        for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
            Path path = target.resolve(entry.getName()).normalize();
            boolean isPlain = (entry.isDirectory() || entry.isFile()) && !entry.isSymbolicLink() && !entry.isLink();
            if (!path.startsWith(target) || !isPlain) {
                throw new IOException("the entry " + entry.getName() + " is not a plain file or folder of the data");
            }
            if (entry.isDirectory()) {
                Files.createDirectories(path, PRIVATE_FOLDER);
            } else {
                manifest.check(target.relativize(path).toString(), entry.getSize(), copy(tar, path));
            }
        }
        long _ = archive.transferTo(OutputStream.nullOutputStream());
        manifest.checkComplete();
        while (!forces.isEmpty()) {
            Path _ = await(forces.remove());
        }
    }

    /** Returns the file's checksum. */
    private int copy(TarArchiveInputStream tar, Path path) throws IOException {
        var checksum = new CRC32C();
        try (FileChannel file =
                FileChannel.open(path, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), PRIVATE_FILE)) {
            for (long left = tar.getCurrentEntry().getSize(); left > 0; left -= CHUNK_BYTES) {
                int length = (int) Math.min(left, CHUNK_BYTES);
                byte[] chunk = writes.size() < CHUNKS ? new byte[length] : await(writes.remove());
                checksum.update(chunk, 0, tar.readNBytes(chunk, 0, length));
                writes.add(writer.submit(write(file, chunk, length)));
                listener.read(tar.getBytesRead());
                if (++chunksWritten % CHUNKS_PER_FORCE == 0) {
                    force(path);
                }
            }
            while (!writes.isEmpty()) {
                byte[] _ = await(writes.remove());
            }
        }
        return (int) checksum.getValue();
    }

    private static Callable<byte[]> write(FileChannel file, byte[] chunk, int length) {
        return () -> {
            for (ByteBuffer bytes = ByteBuffer.wrap(chunk, 0, length); bytes.hasRemaining(); ) {
                file.write(bytes);
            }
            return chunk;
        };
    }

    /** The disk writes what this file has so far, while the unpacking goes on. PostgreSQL later forces the rest. */
    private void force(Path path) throws IOException {
        if (forces.size() >= FORCES_MAX) {
            Path _ = await(forces.remove());
        }
        forces.add(forcers.submit(() -> {
            DurableFile.force(path);
            return path;
        }));
    }

    private static <T> T await(Future<T> task) throws IOException {
        try {
            return task.get();
        } catch (ExecutionException e) {
            throw new IOException("a file cannot be written: " + e.getCause(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the restore was cancelled");
        }
    }

    @Override
    public void close() {
        writer.close();
        forcers.close();
    }
}
