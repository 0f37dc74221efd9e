package io.omnisql.backup.archive;

import io.omnisql.backup.store.ObjectStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The archived WAL. A cluster's history never branches, so this is one sequence of bytes, and objects that overlap agree. Thread-safe.
 */
public final class WalArchive {
    private static final Pattern FOLDER = Pattern.compile("[0-9A-F]{8}");
    private static final Pattern HISTORY = Pattern.compile("[0-9A-F]{8}\\.history");

    /** A writer may replace the parts that a reader has just listed. */
    private static final int LISTINGS_MAX = 4;

    private final ObjectStore store;
    private final String folder;
    private final String timelines;
    private final Encoding encoding;

    /**
     * A segment, as far as it is archived without a gap.
     *
     * @param fileName PostgreSQL's name for it, with the timeline of its last byte
     * @param bytes 16 MiB; zeros follow the first {@code length}
     */
    @SuppressWarnings("ArrayRecordComponent") // Too large to copy, and never compared.
    public record Segment(String fileName, byte[] bytes, int length) {}

    /** The content of {@code complete.json}: at this time the cluster had no WAL beyond this position. */
    public record Completeness(WalPosition lsn, Instant at) {}

    /** An object was deleted after it was listed. */
    private static final class Vanished extends IOException {
        private static final long serialVersionUID = 1;

        Vanished(String key) {
            super(key);
        }
    }

    WalArchive(ObjectStore store, String root, Encoding encoding) {
        this.store = store;
        this.folder = root + "wal/";
        this.timelines = root + "timelines/";
        this.encoding = encoding;
    }

    /** All objects, by their start; of those with the same start the longest comes first. */
    public List<WalObject> objects() throws IOException {
        List<WalObject> objects = new ArrayList<>();
        for (String name : folders()) {
            objects.addAll(objectsIn(name));
        }
        return objects;
    }

    private List<String> folders() throws IOException {
        return store.folders(folder).stream().filter(FOLDER.asMatchPredicate()).toList();
    }

    private List<WalObject> objectsIn(String subfolder) throws IOException {
        String path = folder + subfolder + "/";
        return store.list(path).stream()
                .flatMap(name -> WalObject.parse(path, name).stream())
                .sorted(Comparator.comparing(WalObject::start).thenComparing(WalObject::end, Comparator.reverseOrder()))
                .toList();
    }

    /** The objects of one segment. */
    List<WalObject> objectsOf(long segment) throws IOException {
        return objectsIn(WalObject.folderOf(segment)).stream()
                .filter(object -> object.start().segment() == segment)
                .toList();
    }

    /** The position after the last archived byte; empty if there is no WAL. */
    public Optional<WalPosition> end() throws IOException {
        for (String name : folders().reversed()) {
            Optional<WalPosition> end =
                    objectsIn(name).stream().map(WalObject::end).max(Comparator.naturalOrder());
            if (end.isPresent()) {
                return end;
            }
        }
        return Optional.empty();
    }

    /** The runs of WAL without a gap, the oldest first. */
    public List<WalRange> ranges() throws IOException {
        Optional<Completeness> idle = completeness();
        return relisting(() -> {
            List<WalRange> ranges = new ArrayList<>();
            List<WalObject> objects = withoutContained(objects());
            int first = 0;
            for (int i = 0; i < objects.size(); i++) {
                WalObject last = objects.get(i);
                if (i + 1 == objects.size() || objects.get(i + 1).start().compareTo(last.end()) > 0) {
                    Instant stored = store.storedAt(last.key()).orElseThrow(() -> new Vanished(last.key()));
                    Instant until = idle.filter(known -> known.lsn.equals(last.end()))
                            .map(Completeness::at)
                            .orElse(stored);
                    ranges.add(new WalRange(objects.get(first).start(), last.end(), until));
                    first = i + 1;
                }
            }
            return ranges;
        });
    }

    /** What the leader has last recorded; it does so every few seconds. Empty if that is missing or damaged. */
    public Optional<Completeness> completeness() throws IOException {
        try {
            return ArchiveJson.read(store, folder + "complete.json", Completeness.class);
        } catch (DamagedObject _) { // It is only a hint, and the leader soon replaces it.
            return Optional.empty();
        }
    }

    private static List<WalObject> withoutContained(List<WalObject> sorted) {
        List<WalObject> needed = new ArrayList<>();
        for (WalObject object : sorted) {
            if (needed.isEmpty() || !needed.getLast().contains(object)) {
                needed.add(object);
            }
        }
        return needed;
    }

    /** Reads a segment, or joins its parts up to the first missing one. Empty if its first byte is not archived. */
    public Optional<Segment> readSegment(long segment) throws IOException {
        return Transfer.repeated(() -> relisting(() -> {
            byte[] bytes = new byte[WalPosition.SEGMENT_BYTES];
            int length = 0;
            int timeline = 0;
            for (WalObject object : withoutContained(objectsOf(segment))) {
                int offset = (int) (object.start().bytes() % WalPosition.SEGMENT_BYTES);
                if (offset > length) {
                    break;
                }
                read(object).wal().get(bytes, offset, object.length());
                length = offset + object.length();
                timeline = object.timeline();
            }
            return length == 0
                    ? Optional.empty()
                    : Optional.of(new Segment(WalObject.fileName(timeline, segment), bytes, length));
        }));
    }

    private WalContent read(WalObject object) throws IOException {
        byte[] stored = store.get(object.key()).orElseThrow(() -> new Vanished(object.key()));
        return WalContent.decode(object, stored, encoding);
    }

    private static <T> T relisting(Transfer.Request<T> request) throws IOException {
        for (int listing = 1; ; listing++) {
            try {
                return request.send();
            } catch (Vanished e) {
                if (listing == LISTINGS_MAX) {
                    throw new DamagedObject(String.valueOf(e.getMessage()), "is missing");
                }
            }
        }
    }

    /**
     * The end of the last complete record in the first {@code logIndex} entries of the log. Empty if the archive cannot tell, because the
     * index is before its first record, after its last one, or in a gap.
     */
    public Optional<WalPosition> positionOf(long logIndex) throws IOException {
        return relisting(() -> {
            List<WalObject> objects = withoutContained(objects());
            Optional<WalPosition> found = Optional.empty();
            int foundIn = 0;
            int laterIn = -1; // The first object with a later mark.
            for (int low = 0, high = objects.size(); low < high; ) {
                int middle = (low + high) >>> 1;
                int probe = middle;
                List<IndexMark> marks = read(objects.get(probe)).marks();
                while (marks.isEmpty() && probe + 1 < high) { // A long record ends in a later object.
                    marks = read(objects.get(++probe)).marks();
                }
                List<IndexMark> before =
                        marks.stream().filter(mark -> mark.index() <= logIndex).toList();
                laterIn = before.size() < marks.size() ? probe : laterIn;
                if (before.isEmpty()) {
                    high = middle;
                    continue;
                }
                found = Optional.of(new WalPosition(before.getLast().end()));
                if (before.getLast().index() == logIndex || before.size() < marks.size()) {
                    return found;
                }
                foundIn = probe;
                low = probe + 1;
            }
            return laterIn > foundIn && isWithoutGap(objects.subList(foundIn, laterIn + 1)) ? found : Optional.empty();
        });
    }

    private static boolean isWithoutGap(List<WalObject> objects) {
        return IntStream.range(1, objects.size())
                .allMatch(
                        i -> objects.get(i).start().compareTo(objects.get(i - 1).end()) <= 0);
    }

    /** The history files of the timelines, by name. */
    public SortedMap<String, byte[]> histories() throws IOException {
        SortedMap<String, byte[]> files = new TreeMap<>();
        for (String name : store.list(timelines)) {
            if (HISTORY.matcher(name).matches()) {
                files.put(
                        name,
                        store.get(timelines + name)
                                .orElseThrow(() -> new DamagedObject(timelines + name, "is missing")));
            }
        }
        return files;
    }

    /** Stores the history files that are missing. The map has their text by timeline. */
    public void putHistories(Map<Integer, String> histories) throws IOException {
        List<String> stored = store.list(timelines);
        for (Map.Entry<Integer, String> history : new TreeMap<>(histories).entrySet()) {
            String name = String.format(Locale.ROOT, "%08X.history", history.getKey());
            if (!stored.contains(name)) {
                store.put(timelines + name, history.getValue().getBytes(StandardCharsets.UTF_8));
            }
        }
    }

    /** Records that the cluster had no WAL beyond the archived position at this time. */
    public void putCompleteness(WalPosition end, Instant at) throws IOException {
        store.put(folder + "complete.json", ArchiveJson.write(new Completeness(end, at)));
    }

    /** Stores bytes of one segment. */
    WalObject put(int timeline, long start, WalContent content) throws IOException {
        WalObject object =
                WalObject.of(folder, timeline, start, start + content.wal().remaining(), encoding.suffix());
        store.put(object.key(), content.encode(encoding));
        return object;
    }

    /** Deletes the parts that this stored object contains. */
    public void deletePartsIn(WalObject larger) throws IOException {
        for (WalObject part : objectsOf(larger.start().segment())) {
            if (larger.contains(part) && part.length() < larger.length()) {
                store.delete(part.key());
            }
        }
    }

    /** Deletes the objects that a larger one contains, and the segments before this one, the oldest first. */
    public void prune(long firstSegment) throws IOException {
        for (String name : folders()) {
            List<WalObject> objects = objectsIn(name);
            Set<WalObject> needed = Set.copyOf(withoutContained(objects));
            for (WalObject object : objects) {
                boolean isReplaced = !needed.contains(object)
                        && needed.stream()
                                .anyMatch(other -> other.contains(object) && other.length() > object.length());
                if (isReplaced || object.start().segment() < firstSegment) {
                    store.delete(object.key());
                }
            }
            if (name.compareTo(WalObject.folderOf(firstSegment)) < 0
                    && store.list(folder + name + "/").isEmpty()) {
                store.delete(folder + name + "/");
            }
        }
    }
}
