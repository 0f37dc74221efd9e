package io.omnisql.backup.archive;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A position in the WAL (LSN), in bytes. Its text is PostgreSQL's, such as {@code 0/15D68C0}. */
public record WalPosition(long bytes) implements Comparable<WalPosition> {
    /** The size of a segment file. */
    public static final int SEGMENT_BYTES = 16 << 20;

    private static final Pattern TEXT = Pattern.compile("(\\p{XDigit}{1,8})/(\\p{XDigit}{1,8})");

    /** Names the constructor, so that JSON uses {@link #parse} only. */
    @JsonCreator(mode = JsonCreator.Mode.DISABLED)
    public WalPosition {}

    /** Parses the text. Throws {@link IllegalArgumentException} if it is malformed. */
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    public static WalPosition parse(String text) {
        Matcher parts = TEXT.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("Not a position in the WAL: " + text);
        }
        return new WalPosition(Long.parseLong(parts.group(1), 16) << Integer.SIZE | Long.parseLong(parts.group(2), 16));
    }

    /** The first start of a segment at or after this position, both in bytes. */
    public static long nextSegmentStart(long position) {
        return Math.ceilDiv(position, SEGMENT_BYTES) * SEGMENT_BYTES;
    }

    /** The number of the segment that contains this position. */
    public long segment() {
        return bytes / SEGMENT_BYTES;
    }

    @Override
    public int compareTo(WalPosition other) {
        return Long.compare(bytes, other.bytes);
    }

    @JsonValue
    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%X/%X", bytes >>> Integer.SIZE, bytes & 0xFFFFFFFFL);
    }
}
