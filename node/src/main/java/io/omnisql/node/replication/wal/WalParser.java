package io.omnisql.node.replication.wal;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.postgres.server.Internals;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Finds the ends of the records in a stream of WAL that arrives in arbitrary pieces, and verifies their checksums and links. It needs
 * constant memory for records of any size. The layouts are those of PostgreSQL's {@code xlog_internal.h} and {@code xlogrecord.h}.
 */
public final class WalParser {
    static final int PAGE_BYTES = 8 << 10;
    private static final int PAGE_HEADER_BYTES = 24;
    private static final int SEGMENT_HEADER_BYTES = 40;
    private static final int CONTINUES_RECORD = 0x1;

    private static final int ALIGNMENT = 8;
    private static final int RECORD_HEADER_BYTES = 24;
    private static final int CHECKSUM_OFFSET = 20;

    private final Internals internals;
    private final RecordListener listener;
    private final ByteBuffer pageHeader =
            ByteBuffer.allocate(SEGMENT_HEADER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    private final ByteBuffer header = ByteBuffer.allocate(RECORD_HEADER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    private final CRC32C checksum = new CRC32C();
    private long position;
    private long end;
    private long lastRecord;

    // The record that is being read.
    private long recordStart;
    private int recordRead;
    private @Nullable ByteBuffer body;

    /** The end of the padding after a verified record; 0 while no padding is being read. */
    private long paddingEnd;

    /** Starts between two records. {@code lastRecord} is where the first of them begins; 0 if that is unknown. */
    public WalParser(PostgresVersion version, long start, long lastRecord, RecordListener listener) {
        this.internals = Internals.of(version);
        this.position = start;
        this.end = start;
        this.lastRecord = lastRecord;
        this.listener = listener;
    }

    /** The position of the next byte. */
    public long position() {
        return position;
    }

    /** The end of the last complete record with its padding. The padding of a segment switch is the rest of its segment. */
    public long end() {
        return end;
    }

    /** Where the last complete record begins. */
    public long lastRecord() {
        return lastRecord;
    }

    /** Reads the next bytes. After an exception only {@link #end} and {@link #lastRecord} may be used. */
    public void read(ByteBuffer bytes) throws InvalidWal {
        while (bytes.hasRemaining()) {
            if (paddingEnd != 0) {
                take(bytes, paddingEnd - position);
            } else if (position % PAGE_BYTES < pageHeaderBytes()) {
                readPageHeader(bytes);
            } else {
                readRecord(bytes);
            }
            if (paddingEnd != 0 && position == paddingEnd) {
                completeRecord();
            }
        }
    }

    private int pageHeaderBytes() {
        return position % Lsn.SEGMENT_BYTES < PAGE_BYTES ? SEGMENT_HEADER_BYTES : PAGE_HEADER_BYTES;
    }

    /** Consumes at most this many bytes. Returns where they begin in the buffer. */
    @CanIgnoreReturnValue
    private int take(ByteBuffer bytes, long most) {
        int from = bytes.position();
        int count = (int) Math.min(most, bytes.remaining());
        bytes.position(from + count);
        position += count;
        return from;
    }

    private void readPageHeader(ByteBuffer bytes) throws InvalidWal {
        int length = pageHeaderBytes();
        int offset = (int) (position % PAGE_BYTES);
        int from = take(bytes, length - offset);
        pageHeader.put(offset, bytes, from, bytes.position() - from);
        if (position % PAGE_BYTES < length) {
            return;
        }
        if (pageHeader.getChar(0) != internals.walPageMagic() || pageHeader.getLong(8) != position - length) {
            throw new InvalidWal(position - length, "wrong page header");
        }
        int flags = pageHeader.getShort(2);
        if ((flags & internals.walOverwriteFlag()) != 0) {
            recordRead = 0; // A crash has cut the record short; PostgreSQL has given it up.
        }
        int missing = recordRead == 0 ? 0 : header.getInt(0) - recordRead;
        if (missing != ((flags & CONTINUES_RECORD) == 0 ? 0 : pageHeader.getInt(16))) {
            throw new InvalidWal(position - length, "page does not continue its record");
        }
    }

    private void readRecord(ByteBuffer bytes) throws InvalidWal {
        long leftOnPage = PAGE_BYTES - position % PAGE_BYTES;
        if (recordRead == 0) {
            recordStart = position;
        }
        if (recordRead < RECORD_HEADER_BYTES) {
            int from = take(bytes, Math.min(leftOnPage, RECORD_HEADER_BYTES - recordRead));
            header.put(recordRead, bytes, from, bytes.position() - from);
            recordRead += bytes.position() - from;
            if (recordRead < RECORD_HEADER_BYTES) {
                return;
            }
            beginBody();
        } else {
            int from = take(bytes, Math.min(leftOnPage, header.getInt(0) - recordRead));
            ByteBuffer piece = bytes.slice(from, bytes.position() - from);
            recordRead += piece.remaining();
            if (body != null) {
                body.put(piece.slice(0, Math.min(piece.remaining(), body.remaining())));
            }
            checksum.update(piece);
        }
        if (recordRead == header.getInt(0)) {
            verifyRecord();
        }
    }

    private void beginBody() throws InvalidWal {
        int length = header.getInt(0);
        if (length < RECORD_HEADER_BYTES || (lastRecord != 0 && header.getLong(8) != lastRecord)) {
            throw new InvalidWal(recordStart, "wrong record header");
        }
        checksum.reset();
        body = Records.bodyFor(header, listener);
    }

    private void verifyRecord() throws InvalidWal {
        checksum.update(header.array(), 0, CHECKSUM_OFFSET);
        if ((int) checksum.getValue() != header.getInt(CHECKSUM_OFFSET)) {
            throw new InvalidWal(recordStart, "wrong record checksum");
        }
        int unit = Records.isSegmentSwitch(header) ? Lsn.SEGMENT_BYTES : ALIGNMENT;
        paddingEnd = Math.ceilDiv(position, unit) * unit;
    }

    private void completeRecord() throws InvalidWal {
        Consumer<RecordListener> report =
                listener instanceof TimeListener ? _ -> {} : Records.decode(internals, recordStart, header, body);
        end = position;
        lastRecord = recordStart;
        paddingEnd = 0;
        recordRead = 0;
        report.accept(listener);
        if (body != null && listener instanceof TimeListener times) {
            Records.reportTime(lastRecord, header, body, times);
        }
        body = null;
    }
}
