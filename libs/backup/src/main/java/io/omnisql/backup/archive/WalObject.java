package io.omnisql.backup.archive;

import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A whole segment in the archive, or a part of one.
 *
 * @param timeline of its last byte
 */
public record WalObject(String key, int timeline, WalPosition start, WalPosition end) {
    /** So many segments share a folder, and the middle part of their file names. */
    static final int SEGMENTS_PER_FOLDER = 256;

    private static final Pattern NAME =
            Pattern.compile("([0-9A-F]{8})([0-9A-F]{8})000000([0-9A-F]{2})(?:\\.(\\d{8})-(\\d{8}))?\\.zst(?:\\.age)?");

    /** The object for these bytes of one segment. */
    static WalObject of(String walFolder, int timeline, long start, long end, String suffix) {
        long segment = start / WalPosition.SEGMENT_BYTES;
        long offset = start % WalPosition.SEGMENT_BYTES;
        String part = end - start == WalPosition.SEGMENT_BYTES
                ? ""
                : String.format(Locale.ROOT, ".%08d-%08d", offset, offset + end - start);
        String key = walFolder + folderOf(segment) + "/" + fileName(timeline, segment) + part + suffix;
        return new WalObject(key, timeline, new WalPosition(start), new WalPosition(end));
    }

    /** Empty if the name is not that of a WAL object. */
    static Optional<WalObject> parse(String folder, String name) {
        Matcher parts = NAME.matcher(name);
        if (!parts.matches()) {
            return Optional.empty();
        }
        long first = Long.parseLong(parts.group(2) + parts.group(3), 16) * WalPosition.SEGMENT_BYTES;
        long from = parts.group(4) == null ? 0 : Long.parseLong(parts.group(4));
        long until = parts.group(5) == null ? WalPosition.SEGMENT_BYTES : Long.parseLong(parts.group(5));
        int timeline = HexFormat.fromHexDigits(parts.group(1));
        return from < until && until <= WalPosition.SEGMENT_BYTES
                ? Optional.of(new WalObject(
                        folder + name, timeline, new WalPosition(first + from), new WalPosition(first + until)))
                : Optional.empty();
    }

    static String folderOf(long segment) {
        return String.format(Locale.ROOT, "%08X", segment / SEGMENTS_PER_FOLDER);
    }

    /** PostgreSQL's name for a segment. */
    static String fileName(int timeline, long segment) {
        return String.format(Locale.ROOT, "%08X%s%08X", timeline, folderOf(segment), segment % SEGMENTS_PER_FOLDER);
    }

    /** The number of WAL bytes. */
    public int length() {
        return Math.toIntExact(end.bytes() - start.bytes());
    }

    boolean contains(WalObject other) {
        return start.compareTo(other.start) <= 0 && other.end.compareTo(end) <= 0;
    }

    boolean replaces(WalObject other) {
        return contains(other) && other.length() < length();
    }
}
