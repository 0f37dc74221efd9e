package io.omnisql.node.replication.snapshot;

import io.omnisql.node.replication.decided.LogPoint;
import io.omnisql.node.replication.snapshot.SnapshotCodec.ReadAnswer;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** A snapshot on this node's disk that peers can read while it is being written. Thread-safe; only one thread writes. */
final class Spool {
    /** The log must keep all that is written after the backup's end. So the backup ends only when its fastest reader nearly has it. */
    static final long LEAD_BYTES_MAX = 64L << 20;

    private static final Duration READER_SILENCE_MAX = Duration.ofSeconds(10);
    private static final Duration PAUSE = Duration.ofMillis(50);

    private final long id;
    private final LogPoint point;
    private final Path file;
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong readBytes = new AtomicLong();
    private volatile @Nullable SnapshotContents contents;
    private volatile @Nullable String failure;
    private volatile long usedNanos = System.nanoTime();

    /** @param point what PostgreSQL had applied before the snapshot began */
    Spool(long id, LogPoint point, Path file) {
        this.id = id;
        this.point = point;
        this.file = file;
    }

    long id() {
        return id;
    }

    LogPoint point() {
        return point;
    }

    /** The snapshot covers at least so many entries. */
    long fromIndex() {
        SnapshotContents whole = contents;
        return (whole == null ? point : whole.point()).slot();
    }

    long bytes() {
        return bytes.get();
    }

    boolean isBeingTaken() {
        return contents == null && failure == null;
    }

    boolean hasFailed() {
        return failure != null;
    }

    boolean isIdleFor(Duration time) {
        return !isBeingTaken() && System.nanoTime() - usedNanos > time.toNanos();
    }

    void used() {
        usedNanos = System.nanoTime();
    }

    /** Whether the writer should wait for a reader. */
    boolean isFarAhead(long nowNanos) {
        long read = readBytes.get();
        return read > 0 && bytes.get() - read > LEAD_BYTES_MAX && nowNanos - usedNanos < READER_SILENCE_MAX.toNanos();
    }

    /** Opens the file for writing. Peers can read each part as soon as it is written. */
    OutputStream begin(SnapshotFolder folder) throws IOException {
        OutputStream out = Files.newOutputStream(file);
        return new OutputStream() {
            private static final long SPACE_CHECK_BYTES = 8L << 20;
            private long checkedAt = -SPACE_CHECK_BYTES;

            @Override
            public void write(int single) throws IOException {
                write(new byte[] {(byte) single}, 0, 1);
            }

            @Override
            public void write(byte[] from, int offset, int length) throws IOException {
                if (failure != null) {
                    throw new IOException(failure);
                }
                if (bytes.get() - checkedAt >= SPACE_CHECK_BYTES) {
                    folder.requireSpace();
                    checkedAt = bytes.get();
                }
                out.write(from, offset, length);
                bytes.addAndGet(length);
                if (isFarAhead(System.nanoTime())) {
                    LockSupport.parkNanos(PAUSE.toNanos());
                }
            }

            @Override
            public void close() throws IOException {
                out.close();
            }
        };
    }

    void complete(SnapshotContents whole) {
        used();
        contents = whole;
    }

    void fail(String reason) {
        failure = reason;
    }

    /** Reads up to {@code bytesMax} bytes from the given offset. */
    ReadAnswer read(long offset, int bytesMax) throws IOException {
        used();
        String reason = failure;
        if (reason != null) {
            throw new IOException("The snapshot could not be taken: " + reason);
        }
        SnapshotContents whole = contents; // Read before the length: if this is set, the length is final.
        long there = bytes.get();
        if (offset < 0 || offset > there) {
            throw new IOException("Byte " + offset + " of " + there);
        }
        if (offset == there) {
            return whole == null ? new ReadAnswer.NotYet() : new ReadAnswer.End(whole);
        }
        var part = new byte[(int) Math.min(bytesMax, there - offset)];
        try (var in = new RandomAccessFile(file.toFile(), "r")) {
            in.seek(offset);
            in.readFully(part);
        }
        readBytes.accumulateAndGet(offset + part.length, Math::max);
        return new ReadAnswer.Part(ByteBuffer.wrap(part));
    }

    void delete() throws IOException {
        fail("It was dropped");
        Files.deleteIfExists(file);
    }
}
