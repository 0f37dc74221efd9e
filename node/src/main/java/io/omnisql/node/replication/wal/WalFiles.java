package io.omnisql.node.replication.wal;

import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.postgres.server.ControlFile;
import io.omnisql.postgres.server.DataFolder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds the end of the WAL in the data folder of a stopped PostgreSQL, and erases what must not be replayed. */
public final class WalFiles {
    private static final int READ_BYTES = 256 << 10;
    private static final int TIMELINE_DIGITS = 8;

    private final PostgresVersion version;
    private final DataFolder files;

    /** Reads this folder's {@code pg_wal}. */
    public WalFiles(PostgresVersion version, DataFolder files) {
        this.version = version;
        this.files = files;
    }

    /** The end of everything that may have changed the data: the last complete record, or the point that a recovery must reach. */
    public WalEnd end() throws IOException {
        ControlFile control = files.control();
        WalEnd found = scan(segments(), checkpoint(control), 0);
        return found.position() >= control.recoveryPoint()
                ? found
                : new WalEnd(control.recoveryTimeline(), control.recoveryPoint());
    }

    /**
     * Whether a complete record follows the one from {@code lastRecord} to {@code end}. In a recycled segment an old record with a valid
     * checksum may stand there; only its link to the record before tells it apart.
     */
    public boolean continuesAfter(long lastRecord, long end) throws IOException {
        return scan(segments(), new WalEnd(0, end), lastRecord).position() > end;
    }

    /**
     * Erases what follows the {@link #end}. A power cut can lose one page and keep later ones. When a standby has filled the hole,
     * their records would be valid again.
     */
    public void eraseAfter(WalEnd end) throws IOException {
        if (!files.control().isShutDown()) {
            eraseBeyond(List.of(end));
        }
    }

    /**
     * Durably erases all that these timelines have beyond these ends. PostgreSQL reads a timeline's files to their last record if it
     * lacks the first segment of the next timeline, whatever the history says.
     */
    public void eraseBeyond(List<WalEnd> ends) throws IOException {
        Map<Integer, Long> positions = ends.stream().collect(Collectors.toMap(WalEnd::timeline, WalEnd::position));
        Set<String> later = new HashSet<>();
        for (String name : segments()) {
            Long end = positions.get(timeline(name));
            int order = end == null ? -1 : name.compareTo(Lsn.fileName(timeline(name), end));
            if (order > 0) {
                later.add(name);
            } else if (end != null && order == 0) {
                files.eraseWal(name, (int) (end % Lsn.SEGMENT_BYTES));
            }
        }
        files.deleteWal(later);
    }

    /** The highest timeline that has a segment; 0 if there is none. */
    public int lastTimeline() throws IOException {
        List<String> names = segments();
        return names.isEmpty() ? 0 : timeline(names.getLast());
    }

    /**
     * Whether the only segment of the {@link #lastTimeline}, which begins at this position, lacks earlier WAL that another file has. A
     * standby receives that part a second time. After a crash in between, PostgreSQL reads only the new file, and cannot start.
     */
    public boolean lastTimelineHidesWal(long start) throws IOException {
        ControlFile control = files.control();
        List<String> all = segments();
        int last = lastTimeline();
        List<String> earlier =
                all.stream().filter(name -> timeline(name) < last).toList();
        if (earlier.size() != all.size() - 1
                || last <= Math.max(control.checkpointTimeline(), control.recoveryTimeline())) {
            return false;
        }
        long end = scan(all, checkpoint(control), 0).position();
        return end < start && end < scan(earlier, checkpoint(control), 0).position();
    }

    private List<String> segments() throws IOException {
        return files.walFiles().stream()
                .filter(name -> !name.endsWith(".history"))
                .toList();
    }

    private static WalEnd checkpoint(ControlFile control) {
        return new WalEnd(control.checkpointTimeline(), control.checkpoint());
    }

    private static int timeline(String segment) {
        return HexFormat.fromHexDigits(segment, 0, TIMELINE_DIGITS);
    }

    /** Of the files of a segment, the one with the highest timeline counts: it begins with a copy of the others. */
    private WalEnd scan(List<String> segments, WalEnd start, long lastRecord) throws IOException {
        Map<String, Integer> timelines = new HashMap<>();
        for (String name : segments) {
            timelines.put(name.substring(TIMELINE_DIGITS), timeline(name));
        }
        var parser = new WalParser(version, start.position(), lastRecord, RecordListener.NONE);
        WalEnd end = start;
        boolean goesOn = true;
        while (goesOn) {
            Integer timeline = timelines.get(Lsn.fileName(0, parser.position()).substring(TIMELINE_DIGITS));
            goesOn = timeline != null && readSegment(timeline, parser);
            if (timeline != null && parser.end() > end.position()) {
                end = new WalEnd(timeline, parser.end());
            }
        }
        return end;
    }

    /** Returns whether the rest of the segment is valid. */
    private boolean readSegment(int timeline, WalParser parser) throws IOException {
        long start = Lsn.segmentStart(parser.position());
        ByteBuffer bytes = ByteBuffer.allocate(READ_BYTES);
        try (FileChannel file = files.openWal(Lsn.fileName(timeline, start))) {
            while (file.read(bytes.clear(), parser.position() - start) > 0) {
                parser.read(bytes.flip());
            }
            return parser.position() == start + Lsn.SEGMENT_BYTES;
        } catch (InvalidWal end) {
            return false;
        }
    }
}
