package io.omnisql.node.log.storage;

import io.omnisql.omnipaxos.Entry;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads consecutive entries from the segments. It opens its own files: when a reading thread is interrupted, the JVM closes the
 * file that the thread uses, and this must not be the file that the log writes.
 */
final class EntryReader implements Closeable {
    private static final int WINDOW_BYTES = 256 << 10;
    private static final int LAST_ENTRY_BYTES = 8 << 10;

    private final SegmentFolder folder;
    private @Nullable SegmentFile file;
    private long segment;
    private int windowStart;
    private long lastPlace;
    private ByteBuffer window = ByteBuffer.allocate(0);

    EntryReader(SegmentFolder folder) {
        this.folder = folder;
    }

    /** At least one of the entries at these places, at most {@code bytesMax} bytes. Stops before a damaged one; throws if it is first. */
    List<Entry> read(long from, long[] places, long bytesMax) throws IOException {
        List<Entry> entries = new ArrayList<>();
        long bytes = 0;
        lastPlace = places.length == 0 ? 0 : places[places.length - 1];
        for (long place : places) {
            Entry entry;
            try {
                entry = readEntry(from + entries.size(), place);
            } catch (LogCorruptionException corruption) {
                if (entries.isEmpty()) {
                    throw corruption;
                }
                break;
            }
            bytes += entry.sizeBytes();
            if (!entries.isEmpty() && bytes > bytesMax) {
                break;
            }
            entries.add(entry);
        }
        return List.copyOf(entries);
    }

    private Entry readEntry(long slot, long place) throws IOException {
        int offset = SlotIndex.offset(place);
        try {
            int contentBytes = EntryCodec.contentBytes(bytesAt(place, EntryCodec.HEADER_BYTES), 0);
            if (contentBytes < 0 || contentBytes > RecordCodec.BODY_BYTES_MAX) {
                throw new IllegalArgumentException("an entry has an impossible length");
            }
            return EntryCodec.decode(slot, bytesAt(place, EntryCodec.HEADER_BYTES + contentBytes));
        } catch (IllegalArgumentException corruption) {
            throw new LogCorruptionException(
                    folder.path(SlotIndex.segment(place)), offset, "slot " + slot + ": " + corruption.getMessage());
        }
    }

    /** Returns {@code count} bytes at a place. Reads a larger window from the file, so that one read serves several entries. */
    private ByteBuffer bytesAt(long place, int count) throws IOException {
        int offset = SlotIndex.offset(place);
        boolean inWindow = file != null
                && SlotIndex.segment(place) == segment
                && offset >= windowStart
                && offset + count <= windowStart + window.limit();
        if (!inWindow) {
            load(SlotIndex.segment(place), offset, count);
        }
        if (offset - windowStart + count > window.limit()) {
            throw new IllegalArgumentException("the segment ends within an entry");
        }
        return window.slice(offset - windowStart, count);
    }

    private void load(long number, int offset, int count) throws IOException {
        SegmentFile source = file;
        if (source == null || number != segment) {
            close();
            source = folder.openToRead(number);
            file = source;
            segment = number;
        }
        long available = source.size() - offset;
        boolean isLastSegment = SlotIndex.segment(lastPlace) == number;
        int wanted = isLastSegment ? SlotIndex.offset(lastPlace) - offset + LAST_ENTRY_BYTES : WINDOW_BYTES;
        window = ByteBuffer.allocate((int) Math.max(
                0, Math.min(available, Math.max(count, Math.min(wanted, WINDOW_BYTES)))));
        source.read(window, offset);
        window.flip();
        windowStart = offset;
    }

    @Override
    public void close() throws IOException {
        SegmentFile source = file;
        file = null;
        if (source != null) {
            source.close();
        }
    }
}
