package io.omnisql.node.replication.wal;

import java.io.IOException;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Positions in the WAL (log sequence numbers), and the names of its files. */
public final class Lsn {
    /** The size of a segment file. */
    public static final int SEGMENT_BYTES = 16 << 20;

    private static final long SEGMENTS_PER_NAME_PART = (1L << Integer.SIZE) / SEGMENT_BYTES;

    private Lsn() {}

    /** PostgreSQL's text form, such as {@code 0/15D68C0}. */
    public static String text(long position) {
        return String.format(Locale.ROOT, "%X/%X", position >>> Integer.SIZE, position & 0xFFFFFFFFL);
    }

    /** Parses the text form. Throws {@link IOException} if it is malformed. */
    public static long parse(@Nullable String text) throws IOException {
        String[] parts = String.valueOf(text).split("/", -1);
        try {
            if (parts.length == 2) {
                return Long.parseLong(parts[0], 16) << Integer.SIZE | Long.parseLong(parts[1], 16);
            }
        } catch (NumberFormatException e) {
            throw new IOException("Not a position in the WAL: " + text, e);
        }
        throw new IOException("Not a position in the WAL: " + text);
    }

    /** The start of the segment that contains this position. */
    public static long segmentStart(long position) {
        return position - position % SEGMENT_BYTES;
    }

    /** The name of the segment file that contains this position. */
    public static String fileName(int timeline, long position) {
        long segment = position / SEGMENT_BYTES;
        return String.format(
                Locale.ROOT,
                "%08X%08X%08X",
                timeline,
                segment / SEGMENTS_PER_NAME_PART,
                segment % SEGMENTS_PER_NAME_PART);
    }
}
