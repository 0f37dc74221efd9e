package io.omnisql.node.replication.simulation;

import io.omnisql.node.replication.wal.Lsn;
import io.omnisql.session.cluster.WatchedWrite;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.CRC32C;

/** Writes records in the format of PostgreSQL 17's WAL, with page headers, links and checksums. */
public final class WalWriter {
    /** The size of a page. */
    public static final int PAGE_BYTES = 8 << 10;

    private static final int HEADER_BYTES = 24;
    private static final int CONTINUES_RECORD = 0x1;
    private static final int OVERWRITES_RECORD = 0x8;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final long from;
    private long lastRecord;
    private int nextPageFlags;

    /**
     * Continues a WAL.
     *
     * @param from the end of its last record
     * @param lastRecord where that record begins
     */
    public WalWriter(long from, long lastRecord) {
        this.from = from;
        this.lastRecord = lastRecord;
    }

    /** The position after the last byte. */
    public long end() {
        return from + out.size();
    }

    /** Where the last record begins. */
    public long lastRecord() {
        return lastRecord;
    }

    /** All bytes so far. */
    public byte[] bytes() {
        return out.toByteArray();
    }

    /** The beginning of a record that a crash has cut off at the end of a page. The next record cancels it. */
    public void torn(byte[] beginning) {
        out.writeBytes(beginning);
        nextPageFlags = OVERWRITES_RECORD;
    }

    /** A record that the node does not interpret. */
    public void change(int bodyBytes) {
        var body = new byte[bodyBytes];
        Arrays.fill(body, (byte) from);
        write(10, 0, 0, body);
    }

    /** A commit. */
    public void commit(int transaction) {
        write(1, 0, transaction, new byte[10]);
    }

    /** A transactional logical message with the node's prefix. */
    public void message(int transaction, String content) {
        byte[] text = (WatchedWrite.PREFIX + "\0" + content).getBytes(StandardCharsets.US_ASCII);
        var body = new byte[2 + 24 + text.length];
        ByteBuffer data = littleEndian(body).put((byte) 255).put((byte) (body.length - 2));
        data.putInt(1)
                .putInt(1)
                .putLong(WatchedWrite.PREFIX.length() + 1L)
                .putLong(content.length())
                .put(text);
        write(21, 0, transaction, body);
    }

    /** A segment switch, with the zeros up to the end of the segment. */
    public void switchSegment() {
        write(0, 0x40, 0, new byte[0]);
        out.writeBytes(new byte[Math.floorMod(-end(), Lsn.SEGMENT_BYTES)]);
    }

    /** A record with any body, and a correct checksum. */
    public void write(int resourceManager, int operation, int transaction, byte[] body) {
        var record = new byte[HEADER_BYTES + body.length];
        ByteBuffer fields =
                littleEndian(record).putInt(record.length).putInt(transaction).putLong(lastRecord);
        fields.put((byte) operation).put((byte) resourceManager).putShort((short) 0);
        var checksum = new CRC32C();
        checksum.update(body);
        checksum.update(record, 0, fields.position());
        fields.putInt((int) checksum.getValue()).put(body);
        int written = 0;
        while (written < record.length) {
            if (end() % PAGE_BYTES == 0) {
                writePageHeader(written == 0 ? 0 : record.length - written);
            }
            lastRecord = written == 0 ? end() : lastRecord;
            int count = (int) Math.min(record.length - written, PAGE_BYTES - end() % PAGE_BYTES);
            out.write(record, written, count);
            written += count;
        }
        out.writeBytes(new byte[Math.floorMod(-end(), Long.BYTES)]);
    }

    private void writePageHeader(int missing) {
        var header = new byte[end() % Lsn.SEGMENT_BYTES == 0 ? 40 : 24];
        int flags = nextPageFlags | (missing == 0 ? 0 : CONTINUES_RECORD);
        littleEndian(header)
                .putShort((short) 0xD116)
                .putShort((short) flags)
                .putInt(1)
                .putLong(end())
                .putInt(missing);
        out.writeBytes(header);
        nextPageFlags = 0;
    }

    private static ByteBuffer littleEndian(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }
}
