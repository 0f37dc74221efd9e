package io.omnisql.postgres.server;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The segments of {@code pg_wal}, held open during a rewind. pg_rewind deletes those before the record of the last common checkpoint,
 * although the recovery begins earlier, where that checkpoint began. The node's log may no longer have that WAL.
 */
final class OpenSegments implements AutoCloseable {
    private static final int SEGMENTS_MAX = 1_024;
    private static final int SEGMENT_BITS = 24;

    private final DataFolder files;
    private final Map<String, FileChannel> segments = new HashMap<>();

    /** Opens nothing yet. */
    OpenSegments(DataFolder files) {
        this.files = files;
    }

    /** Opens the newest segments up to the last checkpoint; later ones are recycled files. PostgreSQL must have shut down. */
    void open() throws IOException {
        long checkpoint = files.control().checkpoint();
        String last = segmentOf(checkpoint >>> Integer.SIZE, Integer.toUnsignedLong((int) checkpoint));
        List<String> names = files.walFiles().reversed().stream()
                .filter(name -> !name.endsWith(".history"))
                .filter(name -> name.substring(DataFolder.TIMELINE_DIGITS).compareTo(last) <= 0)
                .limit(SEGMENTS_MAX)
                .toList();
        for (String name : names) {
            segments.put(name, files.openWal(name));
        }
    }

    /** Durably puts back the segments from the start of the label's checkpoint up to that of its record. All their WAL is common. */
    void restoreFor(String backupLabel) throws IOException {
        String from = segmentOf("START WAL LOCATION", backupLabel);
        String until = segmentOf("CHECKPOINT LOCATION", backupLabel);
        Set<String> present = Set.copyOf(files.walFiles());
        for (Map.Entry<String, FileChannel> segment : segments.entrySet()) {
            String number = segment.getKey().substring(DataFolder.TIMELINE_DIGITS);
            if (number.compareTo(from) >= 0 && number.compareTo(until) < 0 && !present.contains(segment.getKey())) {
                files.writeWal(segment.getKey(), segment.getValue());
            }
        }
    }

    /** The name of the segment with a position of the label, without the timeline. */
    private static String segmentOf(String field, String backupLabel) throws IOException {
        Matcher position =
                Pattern.compile(field + ": ([0-9A-F]{1,8})/([0-9A-F]{1,8})").matcher(backupLabel);
        if (!position.find()) {
            throw new IOException("The backup_label of pg_rewind lacks its " + field);
        }
        return segmentOf(Long.parseLong(position.group(1), 16), Long.parseLong(position.group(2), 16));
    }

    private static String segmentOf(long high, long low) {
        return "%08X%08X".formatted(high, low >> SEGMENT_BITS);
    }

    @Override
    public void close() throws IOException {
        for (FileChannel segment : segments.values()) {
            segment.close();
        }
    }
}
