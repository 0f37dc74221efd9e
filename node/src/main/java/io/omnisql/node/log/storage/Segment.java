package io.omnisql.node.log.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/** The segment that the log currently writes. Used only by the log's own thread. */
final class Segment implements Closeable {
    private final SegmentHeader header;
    private final SegmentFile file;
    private final RecordCodec codec;
    private int end;
    private int forced;

    /** Creates a segment whose records end at {@code end} and are durable. */
    Segment(SegmentHeader header, SegmentFile file, int end) {
        this.header = header;
        this.file = file;
        this.codec = new RecordCodec(header.logId(), header.number());
        this.end = end;
        this.forced = end;
    }

    SegmentHeader header() {
        return header;
    }

    RecordCodec codec() {
        return codec;
    }

    /** Offset of the next record. */
    int end() {
        return end;
    }

    /** The offset up to which the segment is durable. */
    int forced() {
        return forced;
    }

    /** Whether {@code bytes} more fit. The first record always fits: a batch larger than a segment enlarges the segment. */
    boolean hasSpaceFor(long bytes, int staged) {
        boolean isEmpty = end == SegmentHeader.BYTES && staged == 0;
        return isEmpty || (long) end + staged + bytes <= header.capacity();
    }

    void write(ByteBuffer records) throws IOException {
        int bytes = records.remaining();
        file.write(records, end);
        end += bytes;
    }

    /** Makes all records durable. Does nothing when they are durable already. */
    void force() throws IOException {
        if (forced < end) {
            file.force();
            forced = end;
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
