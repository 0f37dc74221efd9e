package io.omnisql.backup.archive;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/**
 * Appends WAL to the archive. It keeps the current segment in memory, stores new bytes as a small part, and stores the segment again as
 * one object when it is complete or has many parts. Several uploads run at a time. After a failure a new writer must
 * continue at {@link WalArchive#end}. Not thread-safe.
 */
public final class WalWriter {
    /** So many uploads may be unconfirmed. Readers rely on it to tell an unfinished upload from a gap, so it must not grow. */
    static final int UPLOADS_MAX = 8;

    private static final long UPLOAD_BYTES_MAX = Runtime.getRuntime().maxMemory() / 6;
    private static final int PARTS_MAX = 256;

    private final WalArchive archive;
    private final Consumer<WalObject> onMerged;
    private final ByteBuffer buffer = ByteBuffer.allocate(WalPosition.SEGMENT_BYTES);
    private final List<IndexMark> marks = new ArrayList<>();
    private final Deque<WalArchive.Upload> uploads = new ArrayDeque<>();
    private long start;
    private long sent;
    private long stored;
    private int parts;

    /** The first upload runs alone: it may begin a run, and a hole before a run's first object cannot be seen. */
    private int uploadsMax = 1;

    /**
     * @param start the position of the first byte that will be appended
     * @param stored the end of the archive, in the same segment and not before {@code start}. Earlier bytes only complete the segment
     * @param onMerged gets each stored object that contains smaller ones, which {@link WalArchive#deletePartsIn} should then delete
     */
    public WalWriter(WalArchive archive, long start, long stored, Consumer<WalObject> onMerged) {
        this.archive = archive;
        this.start = start;
        this.sent = stored;
        this.stored = stored;
        this.onMerged = onMerged;
    }

    /** The position of the next byte to append. */
    public long position() {
        return start + buffer.position();
    }

    /** The end of the current segment. When {@link #position} has reached it, {@link #send} must precede the next write. */
    public long segmentEnd() {
        return (start / WalPosition.SEGMENT_BYTES + 1) * WalPosition.SEGMENT_BYTES;
    }

    /** The position up to which the WAL is known to be in the store. */
    public long stored() {
        return stored;
    }

    /** Takes the next bytes. They must not go beyond {@link #segmentEnd}. */
    public void append(ByteBuffer wal) {
        if (position() + wal.remaining() > segmentEnd()) {
            throw new IllegalArgumentException("The bytes go beyond the segment");
        }
        buffer.put(wal);
    }

    /** Takes the mark of bytes that were appended. */
    public void mark(IndexMark mark) {
        marks.add(mark);
    }

    /** Stores what is new, and waits for all uploads. */
    public void flush(int timeline) throws IOException {
        send(timeline);
        while (!uploads.isEmpty()) {
            awaitOldest();
        }
    }

    /** Waits at most this long for the uploads, and returns whether all have ended. */
    public boolean awaitUploads(Duration timeout) throws IOException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!uploads.isEmpty() && uploads.element().transfer().endsBefore(deadline)) {
            awaitOldest();
        }
        return uploads.isEmpty();
    }

    private void awaitOldest() throws IOException {
        WalObject object = uploads.element().transfer().await();
        uploads.remove();
        uploadsMax = UPLOADS_MAX;
        if (object.start().bytes() < stored) {
            onMerged.accept(object);
        }
        stored = object.end().bytes();
    }

    /** Waits for the uploads after a failure, so that the next writer's do not add to their memory. */
    public void abandon(Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        for (WalArchive.Upload upload : uploads) {
            if (!upload.transfer().endsBefore(deadline)) {
                upload.transfer().cancel();
            }
        }
    }

    /** Begins to store what is new; waits only while too many uploads run. The timeline is that of the last appended byte. */
    public void send(int timeline) throws IOException {
        long end = position();
        if (end > sent) {
            while (uploads.size() == uploadsMax
                    || uploads.stream().mapToLong(WalArchive.Upload::bytes).sum() > UPLOAD_BYTES_MAX) {
                awaitOldest();
            }
            long from = end == segmentEnd() || parts >= PARTS_MAX ? start : sent;
            var content = new WalContent(
                    marks.stream().filter(mark -> mark.end() > from).toList(),
                    buffer.slice((int) (from - start), (int) (end - from)));
            uploads.add(archive.upload(timeline, from, content));
            parts = from < sent ? 1 : parts + 1;
            sent = end;
        }
        if (end == segmentEnd()) {
            start = end;
            parts = 0;
            buffer.clear();
            marks.clear();
        }
    }
}
