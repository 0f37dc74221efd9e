package io.omnisql.node.replication.primary;

import io.omnisql.node.replication.decided.LogEntry;
import io.omnisql.node.replication.wal.Lsn;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/**
 * Appends each byte of the primary's WAL once during an epoch: from the {@link EarlyReader} or from the {@link WalStream}, whichever has
 * it first. The stream delivers all bytes, and must confirm those of the reader. Thread-safe.
 */
final class WalAppender {
    /** The bound for the undecided bytes, and for those that the stream has not confirmed. */
    static final long PENDING_BYTES_MAX = 4L << 20;

    private final long epoch;
    private final Consumer<LogEntry.Wal> log;

    /** The bytes from {@link #streamed} to {@link #appended}. Guarded by this. */
    private final Deque<ByteBuffer> unconfirmed = new ArrayDeque<>();

    private volatile long appended;
    private volatile long streamed;
    private volatile long decided;
    private volatile boolean hasEnded;

    WalAppender(long epoch, long from, Consumer<LogEntry.Wal> log) {
        this.epoch = epoch;
        this.log = log;
        this.appended = from;
        this.streamed = from;
        this.decided = from;
    }

    long epoch() {
        return epoch;
    }

    /** The end of the bytes that are on their way into the log. */
    long appended() {
        return appended;
    }

    /** The end of the bytes that the stream has delivered. */
    long streamed() {
        return streamed;
    }

    /** The end of the decided bytes, also those of an incomplete record. */
    long decided() {
        return decided;
    }

    /** Moves {@link #decided} on. For one thread at a time. */
    void decidedUntil(long position) {
        decided = Math.max(decided, position);
    }

    /** Whether no more may be appended until the log has decided some. */
    boolean isFull() {
        return appended - decided > PENDING_BYTES_MAX;
    }

    /**
     * Whether the reader may append WAL of the segment with this position. It stays in the segment of the stream: an acknowledgement
     * in a later one would let a checkpoint remove WAL that the stream has yet to deliver.
     */
    boolean takesFromFile(long position) {
        return !hasEnded
                && !isFull()
                && appended - streamed <= PENDING_BYTES_MAX
                && Lsn.segmentStart(position) == Lsn.segmentStart(streamed - 1);
    }

    /** Takes bytes of the reader, which begin at or before {@link #appended}. Returns how many of them were new. */
    synchronized int fromFile(long start, ByteBuffer bytes) {
        ByteBuffer fresh = skip(bytes, appended - start);
        int count = fresh.remaining();
        if (count > 0) {
            unconfirmed.add(fresh.duplicate());
            append(fresh);
        }
        return count;
    }

    /** Takes the next bytes of the stream, which may begin before the epoch. */
    synchronized void fromStream(long start, ByteBuffer bytes) throws DivergedWal {
        ByteBuffer rest = skip(bytes, streamed - start);
        long position = streamed;
        while (rest.hasRemaining() && !unconfirmed.isEmpty()) {
            ByteBuffer early = unconfirmed.remove();
            int count = Math.min(early.remaining(), rest.remaining());
            int mismatch = early.slice(0, count).mismatch(rest.slice(0, count));
            if (mismatch >= 0) {
                end();
                throw new DivergedWal(position + mismatch);
            }
            if (count < early.remaining()) {
                unconfirmed.addFirst(skip(early, count));
            }
            rest = skip(rest, count);
            position += count;
        }
        streamed = position + rest.remaining();
        if (rest.hasRemaining()) {
            append(rest);
        }
    }

    /** Nothing is appended from now on. */
    void end() {
        hasEnded = true;
    }

    private void append(ByteBuffer bytes) {
        var entry = new LogEntry.Wal(epoch, appended, System.currentTimeMillis(), bytes);
        appended = entry.end();
        if (!hasEnded) {
            log.accept(entry);
        }
    }

    private static ByteBuffer skip(ByteBuffer bytes, long count) {
        if (count < 0) {
            throw new IllegalStateException("The primary's WAL has a gap of " + -count + " bytes");
        }
        int skipped = (int) Math.min(count, bytes.remaining());
        return bytes.slice(bytes.position() + skipped, bytes.remaining() - skipped);
    }
}
