package io.omnisql.node.replication.slots;

import java.nio.ByteBuffer;
import java.util.stream.Stream;

/**
 * What a node tells the leader about its anchor.
 *
 * @param position of the anchor; 0 without a valid one
 * @param catalogXmin the oldest transaction whose catalog rows the anchor needs; 0 for none
 * @param freeBytes on the disk that keeps the anchor's WAL
 */
public record AnchorReport(Coverage coverage, long position, long catalogXmin, long freeBytes) {
    /** Of a node that keeps no anchor: a read replica, or one with a lower wal_level. */
    public static final AnchorReport NONE = new AnchorReport(Coverage.UNKNOWN, 0, 0, 0);

    private static final int BYTES = 1 + 3 * Long.BYTES;

    /** Whether a node could restore the slots. The code is sent. */
    public enum Coverage {
        /** Its standby has not caught up yet. */
        UNKNOWN(0),
        NO_SLOTS(1),
        COMPLETE(2),
        /** Its promotion would lose a slot. */
        INCOMPLETE(3);

        private final byte code;

        Coverage(int code) {
            this.code = (byte) code;
        }
    }

    /** The report as bytes; none for {@link #NONE}. */
    public byte[] encode() {
        return equals(NONE)
                ? new byte[0]
                : ByteBuffer.allocate(BYTES)
                        .put(coverage.code)
                        .putLong(position)
                        .putLong(catalogXmin)
                        .putLong(freeBytes)
                        .array();
    }

    /** Reads what {@link #encode} has written. */
    public static AnchorReport decode(ByteBuffer in) {
        if (in.remaining() < BYTES) {
            return NONE;
        }
        byte code = in.get();
        Coverage coverage = Stream.of(Coverage.values())
                .filter(each -> each.code == code)
                .findFirst()
                .orElse(Coverage.UNKNOWN);
        return new AnchorReport(coverage, in.getLong(), in.getLong(), in.getLong());
    }
}
