package io.omnisql.backup.archive;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Appends WAL to the archive. It keeps the current segment in memory, stores new bytes as a small part, and stores the segment again as
 * one object when it is complete or has many parts. After a failed {@link #flush} the next one repeats the work. Not thread-safe.
 */
public final class WalWriter {
    private static final int PARTS_MAX = 256;

    private final WalArchive archive;
    private final Consumer<WalObject> onMerged;
    private final ByteBuffer buffer = ByteBuffer.allocate(WalPosition.SEGMENT_BYTES);
    private final List<IndexMark> marks = new ArrayList<>();
    private long start;
    private long stored;
    private int parts;

    /**
     * @param start the position of the first byte that will be appended
     * @param stored the end of the archive, in the same segment and not before {@code start}. Earlier bytes only complete the segment
     * @param onMerged gets each stored object that contains smaller ones, which {@link WalArchive#deletePartsIn} should then delete
     */
    public WalWriter(WalArchive archive, long start, long stored, Consumer<WalObject> onMerged) {
        this.archive = archive;
        this.start = start;
        this.stored = stored;
        this.onMerged = onMerged;
    }

    /** The position of the next byte to append. */
    public long position() {
        return start + buffer.position();
    }

    /** The end of the current segment. When {@link #position} has reached it, {@link #flush} must precede the next write. */
    public long segmentEnd() {
        return (start / WalPosition.SEGMENT_BYTES + 1) * WalPosition.SEGMENT_BYTES;
    }

    /** The position up to which the WAL is in the store. */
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

    /** Stores what is new. The timeline is that of the last appended byte. */
    public void flush(int timeline) throws IOException {
        long end = position();
        if (end > stored) {
            long from = end == segmentEnd() || parts >= PARTS_MAX ? start : stored;
            var content = new WalContent(
                    marks.stream().filter(mark -> mark.end() > from).toList(),
                    buffer.slice((int) (from - start), (int) (end - from)));
            WalObject object = archive.put(timeline, from, content);
            if (from < stored) {
                parts = 0;
                onMerged.accept(object);
            }
            parts++;
            stored = end;
        }
        if (end == segmentEnd()) {
            start = end;
            parts = 0;
            buffer.clear();
            marks.clear();
        }
    }
}
