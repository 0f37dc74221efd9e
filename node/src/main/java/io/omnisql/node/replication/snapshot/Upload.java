package io.omnisql.node.replication.snapshot;

import io.omnisql.node.replication.decided.LogPoint;
import io.omnisql.node.replication.snapshot.SnapshotCodec.ReadAnswer;
import io.omnisql.omnipaxos.NodeId;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot that peers read while it is being taken. The backup waits for the slowest of them. A request for an offset acknowledges all
 * bytes before it, so a peer can repeat its last request. Thread-safe; only one thread writes.
 */
final class Upload {
    /** After this time without a request a reader no longer delays other peers. */
    static final Duration READER_SILENCE_MAX = Duration.ofSeconds(30);

    /** A request waits so long for a full part. */
    private static final Duration FILL_MAX = Duration.ofMillis(200);

    private final long id;
    private final LogPoint point;
    private final LongSupplier nanos;
    private final SendBuffer buffer; // Guarded by this, like the next three.
    private final Map<NodeId, Reader> readers = new HashMap<>();
    private final Set<NodeId> joined = new HashSet<>();
    private long awaitedEnd = Long.MAX_VALUE;
    private volatile long bytes;
    private volatile long usedNanos;
    private volatile @Nullable SnapshotContents contents;
    private volatile @Nullable String failure;

    private record Reader(long offset, long heardNanos) {}

    /** @param point what PostgreSQL had applied before the snapshot began */
    Upload(long id, LogPoint point, SendBuffer buffer, LongSupplier nanos) {
        this.id = id;
        this.point = point;
        this.buffer = buffer;
        this.nanos = nanos;
        this.usedNanos = nanos.getAsLong();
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
        return bytes;
    }

    boolean isBeingTaken() {
        return contents == null && failure == null;
    }

    boolean hasFailed() {
        return failure != null;
    }

    boolean isIdleFor(Duration time) {
        return nanos.getAsLong() - usedNanos > time.toNanos();
    }

    /** Whether a peer is still reading. */
    synchronized boolean isInUse() {
        forgetSilentReaders();
        return !hasFailed() && !readers.isEmpty();
    }

    /** Lets the peer begin at the first byte, if this snapshot suits its request. In any case its earlier download has ended. */
    synchronized boolean join(NodeId peer, SnapshotCodec.OpenRequest request) {
        readers.remove(peer);
        // A peer that fails and begins again and again would keep the others from passing the head.
        boolean delaysOthers = joined.contains(peer) && isBeingTaken() && isInUse();
        boolean suits = !delaysOthers && !hasFailed() && buffer.hasAllBytes() && fromIndex() >= request.minimumIndex();
        if (suits) {
            joined.add(peer);
            heard(peer, 0);
        }
        return suits;
    }

    /** Appends all bytes. Blocks until the readers have freed space, or until the snapshot fails or is deleted. */
    synchronized void write(ByteBuffer next) throws IOException {
        while (next.hasRemaining()) {
            requireNoFailure();
            if (buffer.isFull()) {
                await(READER_SILENCE_MAX.toNanos());
                continue;
            }
            buffer.append(next);
            bytes = buffer.end();
            if (bytes >= awaitedEnd) {
                awaitedEnd = Long.MAX_VALUE;
                notifyAll();
            }
        }
    }

    synchronized void complete(SnapshotContents whole) {
        usedNanos = nanos.getAsLong();
        contents = whole;
        notifyAll();
    }

    synchronized void fail(String reason) {
        failure = reason;
        notifyAll();
    }

    /** Returns a {@link ReadAnswer} with up to {@code bytesMax} bytes. It is encoded here, before the writer can reuse their memory. */
    synchronized byte[] read(NodeId peer, long offset, int bytesMax) throws IOException {
        buffer.requireFrom(offset);
        heard(peer, offset);
        awaitEnd(offset + bytesMax);
        requireNoFailure();
        if (offset < bytes) {
            return SnapshotCodec.encode(new ReadAnswer.Part(buffer.read(offset, bytesMax)));
        }
        SnapshotContents whole = contents;
        if (whole == null) {
            return SnapshotCodec.encode(new ReadAnswer.NotYet());
        }
        readers.remove(peer);
        return SnapshotCodec.encode(new ReadAnswer.End(whole));
    }

    private void heard(NodeId peer, long offset) {
        forgetSilentReaders();
        usedNanos = nanos.getAsLong();
        readers.put(peer, new Reader(offset, usedNanos));
        buffer.release(readers.values().stream().mapToLong(Reader::offset).min().orElseThrow());
        notifyAll();
    }

    private void forgetSilentReaders() {
        long now = nanos.getAsLong();
        readers.values().removeIf(reader -> now - reader.heardNanos > READER_SILENCE_MAX.toNanos());
    }

    private void awaitEnd(long end) throws InterruptedIOException {
        long deadline = System.nanoTime() + FILL_MAX.toNanos();
        while (bytes < end && isBeingTaken() && deadline - System.nanoTime() > 0) {
            awaitedEnd = Math.min(awaitedEnd, end);
            await(deadline - System.nanoTime());
        }
    }

    private void await(long nanosMax) throws InterruptedIOException {
        try {
            TimeUnit.NANOSECONDS.timedWait(this, nanosMax);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("The snapshot was interrupted");
        }
    }

    /** Throws {@link IOException} if the snapshot has failed or was deleted. */
    void requireNoFailure() throws IOException {
        String reason = failure;
        if (reason != null) {
            throw new IOException("The snapshot could not be taken: " + reason);
        }
    }

    synchronized void delete() throws IOException {
        fail("It was dropped");
        buffer.delete();
    }
}
