package io.omnisql.node.log.storage;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.IntConsumer;

/** All bytes of one segment, as recovery reads them. */
final class SegmentScan {
    private final Path path;
    private final ByteBuffer bytes;
    private final SegmentHeader header;
    private final RecordCodec codec;
    private int end = SegmentHeader.BYTES;
    private int forced = SegmentHeader.BYTES;

    private SegmentScan(Path path, ByteBuffer bytes, SegmentHeader header) {
        this.path = path;
        this.bytes = bytes;
        this.header = header;
        this.codec = new RecordCodec(header.logId(), header.number());
    }

    /** Maps a segment and checks its header and its length. The bytes are readable until {@code arena} is closed. */
    static SegmentScan read(Path path, SegmentFile file, Arena arena) throws IOException {
        long size = file.size();
        if (size > Integer.MAX_VALUE) {
            throw new LogCorruptionException(path, Integer.MAX_VALUE, "the file is longer than a segment can be");
        }
        ByteBuffer bytes = file.map(arena);
        SegmentHeader header = SegmentHeader.decode(path, bytes);
        if (bytes.limit() < header.capacity()) {
            throw new LogCorruptionException(
                    path, bytes.limit(), "the file ends here, but was made with " + header.capacity() + " bytes");
        }
        return new SegmentScan(path, bytes, header);
    }

    Path path() {
        return path;
    }

    SegmentHeader header() {
        return header;
    }

    ByteBuffer bytes() {
        return bytes;
    }

    /** The offset at which the valid records end. */
    int end() {
        return end;
    }

    /** The offset up to which the segment was durable when the last valid record was written. */
    int forced() {
        return forced;
    }

    /** Passes the offset of each record, in order, to {@code offsets}. Stops at the first place without a valid record. */
    void forEachRecord(IntConsumer offsets) {
        while (codec.isRecord(bytes, end)) {
            offsets.accept(end);
            forced = RecordCodec.forced(bytes, end);
            end += RecordCodec.recordBytes(RecordCodec.bodyBytes(bytes, end));
        }
    }

    /** The number of bytes between the end of the valid records and the last non-zero byte. */
    int tailBytes() {
        int last = bytes.limit();
        while (last > end && bytes.get(last - 1) == 0) {
            last--;
        }
        return last - end;
    }

    /** Throws when a valid record after the damaged place proves that this place was durable: a crash cannot explain such damage. */
    void requireTailNeverAcknowledged() throws LogCorruptionException {
        int offset = end + RecordCodec.ALIGNMENT;
        while (offset <= bytes.limit() - RecordCodec.HEADER_BYTES) {
            if (!codec.isRecord(bytes, offset)) {
                offset += RecordCodec.ALIGNMENT;
                continue;
            }
            if (RecordCodec.forced(bytes, offset) > end) {
                throw new LogCorruptionException(
                        path, end, "no valid record here, but a later one at " + offset + " shows that it was durable");
            }
            offset += RecordCodec.recordBytes(RecordCodec.bodyBytes(bytes, offset));
        }
    }
}
