package io.omnisql.postgres.server;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The segments of {@code pg_wal}, held open during a rewind, because the node's log may no longer have their WAL. pg_rewind loses two
 * kinds that the recovery needs. It deletes those before the record of the last common checkpoint, although the recovery begins earlier,
 * where that checkpoint began. And it empties each that the source has too, and deletes it if the source removes its own meanwhile.
 */
final class OpenSegments implements AutoCloseable {
    private static final int SEGMENTS_MAX = 1_024;

    /** Copies take at most one of so many parts of the free space. The rest is for pg_rewind. */
    private static final int PARTS_OF_FREE_SPACE = 4;

    private final DataFolder files;
    private final Map<String, FileChannel> segments = new HashMap<>();
    private final Map<String, FileChannel> copies = new HashMap<>();

    /** Opens nothing yet. */
    OpenSegments(DataFolder files) {
        this.files = files;
    }

    /** Opens the newest segments up to the last checkpoint; later ones are recycled files. PostgreSQL must have shut down. */
    void open() throws IOException {
        String last = WalSegments.nameWithoutTimeline(files.control().checkpoint());
        List<String> names = files.walFiles().reversed().stream()
                .filter(name -> !name.endsWith(".history"))
                .filter(name -> name.substring(DataFolder.TIMELINE_DIGITS).compareTo(last) <= 0)
                .limit(SEGMENTS_MAX)
                .toList();
        long copiesMax = files.usableBytes() / PARTS_OF_FREE_SPACE / WalSegments.BYTES;
        for (String name : names) {
            FileChannel segment = files.openWal(name);
            segments.put(name, segment);
            if (copies.size() < copiesMax) {
                copies.put(name, files.temporaryCopy(segment));
            }
        }
    }

    /**
     * Durably puts back the lost segments from the start of the label's checkpoint on. The one in which the timelines fork may end with
     * undecided WAL, as it does when pg_rewind keeps it. That must be erased before PostgreSQL starts.
     */
    void restoreFor(BackupLabel label) throws IOException {
        String from = WalSegments.nameWithoutTimeline(label.redo());
        String until = WalSegments.nameWithoutTimeline(label.checkpoint());
        Set<String> present = Set.copyOf(files.walFiles());
        for (Map.Entry<String, FileChannel> segment : segments.entrySet()) {
            String name = segment.getKey();
            String number = name.substring(DataFolder.TIMELINE_DIGITS);
            boolean wasEmptied = segment.getValue().size() < WalSegments.BYTES;
            boolean isNeeded = number.compareTo(from) >= 0 && (wasEmptied || number.compareTo(until) < 0);
            FileChannel content = wasEmptied ? copies.get(name) : segment.getValue();
            if (isNeeded && content != null && !present.contains(name)) {
                files.writeWal(name, content);
            }
        }
    }

    @Override
    public void close() throws IOException {
        for (FileChannel segment : segments.values()) {
            segment.close();
        }
        for (FileChannel copy : copies.values()) {
            copy.close();
        }
    }
}
