package io.omnisql.backup.archive;

import io.omnisql.backup.store.ObjectStore;
import io.omnisql.backup.store.StoreException;
import io.omnisql.base.time.ClusterTime;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The archived WAL. A cluster's history never branches, so this is one sequence of bytes, and objects that overlap agree. Thread-safe.
 */
public final class WalArchive {
    private static final Pattern FOLDER = Pattern.compile("[0-9A-F]{8}");
    private static final Pattern HISTORY = Pattern.compile("[0-9A-F]{8}\\.history");

    /** A writer may replace the parts that a reader has just listed. */
    private static final int LISTINGS_MAX = 4;

    private static final int PARALLEL_LISTINGS = 8;

    private final ObjectStore store;
    private final CompletenessRecords completeness;
    private final ClockRecords clocks;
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

    /**
     * At this time the cluster had no WAL beyond {@code lsn}, which is archived.
     *
     * @param decided where the WAL ended at that time; after slow uploads {@code lsn} is later. Earlier releases do not record it
     */
    public record Completeness(
            WalPosition lsn, Instant at, @Nullable WalPosition decided) {}

    /** An object was deleted after it was listed. */
    private static final class Vanished extends IOException {
        private static final long serialVersionUID = 1;

        Vanished(String key) {
            super(key);
        }
    }

    WalArchive(ObjectStore store, String root, Encoding encoding) {
        this.store = store;
        this.completeness = new CompletenessRecords(store, root);
        this.clocks = new ClockRecords(store, root);
        this.folder = root + "wal/";
        this.timelines = root + "timelines/";
        this.encoding = encoding;
    }

    /** All objects, by their start; of those with the same start the longest comes first. Its memory grows with the archive. */
    public List<WalObject> objects() throws IOException {
        return objectsIn(folders());
    }

    private List<WalObject> objectsIn(List<String> subfolders) throws IOException {
        List<WalObject> objects = new ArrayList<>();
        for (String name : subfolders) {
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

    /** The highest timeline of the objects that have the byte before this position; 0 if there is none. */
    public int timelineBefore(WalPosition end) throws IOException {
        return objectsOf(new WalPosition(end.bytes() - 1).segment()).stream()
                .filter(object -> object.start().compareTo(end) < 0)
                .mapToInt(WalObject::timeline)
                .max()
                .orElse(0);
    }

    /** The end of the last of the {@link #ranges}; empty if there is no WAL. */
    public Optional<WalPosition> end() throws IOException {
        Optional<Completeness> known = completeness();
        List<String> folders = folders();
        for (int last = folders.size() - 1; last >= 0; last--) {
            if (!objectsIn(folders.get(last)).isEmpty()) { // Unfinished uploads may begin in the folder before.
                return runsIn(folders.subList(Math.max(0, last - 1), last + 1), known).reversed().stream()
                        .findFirst()
                        .map(Run::end);
            }
        }
        return Optional.empty();
    }

    /** The runs of WAL without a gap, the oldest first. Uploads that have overtaken an unfinished one do not count yet. */
    public List<WalRange> ranges() throws IOException {
        Optional<Completeness> idle = completeness(); // First, because the archive may be growing.
        return relisting(() -> {
            List<WalRange> ranges = new ArrayList<>();
            for (Run run : runsIn(folders(), idle)) {
                Instant stored = store.storedAt(run.last.key()).orElseThrow(() -> new Vanished(run.last.key()));
                Instant until = idle.filter(known -> known.lsn.equals(run.end()))
                        .map(Completeness::at)
                        .orElse(stored);
                ranges.add(new WalRange(run.start, run.end(), until));
            }
            return ranges;
        });
    }

    /** Objects without a gap. */
    private record Run(WalPosition start, WalObject last) {
        WalPosition end() {
            return last.end();
        }
    }

    private List<Run> runsIn(List<String> folders, Optional<Completeness> known) throws IOException {
        List<Run> runs = new ArrayList<>();
        try (var listings =
                new Prefetch<String, List<WalObject>>(folders.iterator(), PARALLEL_LISTINGS, this::objectsIn)) {
            while (listings.hasNext()) {
                for (WalObject object : withoutContained(listings.next())) {
                    boolean continues = !runs.isEmpty()
                            && object.start().compareTo(runs.getLast().end()) <= 0;
                    runs.add(new Run(continues ? runs.removeLast().start : object.start(), object));
                }
            }
        }
        return known.map(complete -> withoutOvertaking(runs, complete.lsn)).orElse(runs);
    }

    /** A gap is an unfinished upload if no leader has confirmed WAL beyond it, and no more follows it than a writer sends at a time. */
    private static List<Run> withoutOvertaking(List<Run> runs, WalPosition confirmed) {
        for (int i = 0; i < runs.size(); i++) {
            WalPosition end = runs.get(i).end();
            if (confirmed.compareTo(end) <= 0
                    && runs.getLast().end().segment() - end.segment() <= WalWriter.UPLOADS_MAX) {
                return runs.subList(0, i + 1);
            }
        }
        return runs;
    }

    /** What the leader has last recorded; it does so every few seconds. Empty if that is missing or damaged. */
    public Optional<Completeness> completeness() throws IOException {
        return completeness.newest();
    }

    /** What the leaders have recorded about their clocks. */
    public ClockRecords clocks() {
        return clocks;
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
        return relisting(() -> {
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
        });
    }

    /** Consecutive bytes of the WAL, and the timeline of the last one. */
    public record Chunk(int timeline, ByteBuffer bytes) {}

    /** Reads from a position up to the first missing byte or the end of the segment. Downloads no object that ends earlier. */
    public List<Chunk> readFrom(WalPosition from) throws IOException {
        return relisting(() -> {
            List<Chunk> chunks = new ArrayList<>();
            long position = from.bytes();
            for (WalObject object : withoutContained(objectsOf(from.segment()))) {
                int offset = (int) (position - object.start().bytes());
                if (offset >= 0 && offset < object.length()) {
                    chunks.add(new Chunk(object.timeline(), read(object).wal().position(offset)));
                    position = object.end().bytes();
                }
            }
            return chunks;
        });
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
            List<WalObject> objects = withoutContained(objectsIn(foldersAround(logIndex)));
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

    /** The first log index whose entries have the record that ends here. Empty if neither its segment nor the next one tells. */
    public Optional<Long> indexAt(WalPosition end) throws IOException {
        return relisting(() -> {
            long segment = new WalPosition(end.bytes() - 1).segment();
            List<WalObject> objects = new ArrayList<>(objectsOf(segment));
            objects.addAll(objectsOf(segment + 1));
            objects.removeIf(object -> object.end().compareTo(end) < 0);
            for (WalObject object : withoutContained(objects)) {
                for (IndexMark mark : read(object).marks()) {
                    if (mark.end() >= end.bytes()) {
                        return Optional.of(mark.index());
                    }
                }
            }
            return Optional.empty();
        });
    }

    /** The last folder that has a mark up to this index, and the next one. No record is as long as a folder. */
    private List<String> foldersAround(long logIndex) throws IOException {
        List<String> folders = folders();
        int low = 0;
        for (int high = folders.size(); high - low > 1; ) {
            int middle = (low + high) >>> 1;
            if (firstIndexIn(folders.subList(middle, high)) <= logIndex) {
                low = middle;
            } else {
                high = middle;
            }
        }
        return folders.subList(low, Math.min(low + 2, folders.size()));
    }

    private long firstIndexIn(List<String> folders) throws IOException {
        for (String name : folders) {
            for (WalObject object : withoutContained(objectsIn(name))) {
                List<IndexMark> marks = read(object).marks();
                if (!marks.isEmpty()) {
                    return marks.getFirst().index();
                }
            }
        }
        return Long.MAX_VALUE;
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
        putCompleteness(new Completeness(end, at, null));
    }

    /** Stores the record, which replaces those of earlier times. */
    public void putCompleteness(Completeness known) throws IOException {
        completeness.put(known);
    }

    /** An object on its way to the store, and the memory that it holds meanwhile. */
    record Upload(int bytes, Transfer<WalObject> transfer) {}

    /** Begins to store bytes of one segment. The content may change when the call has returned. */
    Upload upload(int timeline, long start, WalContent content) throws IOException {
        WalObject object =
                WalObject.of(folder, timeline, start, start + content.wal().remaining(), encoding.suffix());
        byte[] encoded = content.encode(encoding);
        return new Upload(encoded.length, Transfer.start(() -> put(object, encoded)));
    }

    private WalObject put(WalObject object, byte[] encoded) throws IOException {
        try {
            store.put(object.key(), encoded);
        } catch (StoreException e) { // A locked bucket replaces nothing, but an object of this name has the same WAL.
            if (!e.isDenied() || store.storedAt(object.key()).isEmpty()) {
                throw e;
            }
        }
        return object;
    }

    /** Deletes the parts that this stored object contains, unless a lock protects them. */
    public void deletePartsIn(WalObject larger) throws IOException {
        List<String> parts = objectsOf(larger.start().segment()).stream()
                .filter(larger::replaces)
                .map(WalObject::key)
                .toList();
        boolean _ = new Deletions(store).tryDelete(parts);
    }

    /** Deletes the objects that a larger one contains, the expired segments, and outdated records, unless a lock protects them. */
    void prune(LongPredicate isExpired, ClusterTime time) throws IOException {
        var deletions = new Deletions(store);
        List<String> folders = folders();
        Optional<WalPosition> firstKept = Optional.empty();
        try (var listings =
                new Prefetch<String, List<WalObject>>(folders.iterator(), PARALLEL_LISTINGS, this::objectsIn)) {
            for (String name : folders) {
                String path = folder + name + "/";
                long lastSegment = (Long.parseLong(name, 16) + 1) * WalObject.SEGMENTS_PER_FOLDER - 1;
                List<WalObject> objects = listings.next();
                firstKept = firstKept.or(() -> objects.stream()
                        .map(WalObject::start)
                        .filter(start -> !isExpired.test(start.segment()))
                        .findFirst());
                if (deletions.tryDelete(unneeded(objects, isExpired))
                        && isExpired.test(lastSegment)
                        && store.list(path).isEmpty()) {
                    boolean _ = deletions.tryDelete(List.of(path));
                }
            }
        }
        completeness.prune(time);
        if (firstKept.isPresent()) {
            clocks.prune(firstKept.get());
        }
    }

    private static List<String> unneeded(List<WalObject> sorted, LongPredicate isExpired) {
        List<String> keys = new ArrayList<>();
        WalObject needed = null;
        for (WalObject object : sorted) {
            if (needed == null || !needed.contains(object)) {
                needed = object;
            }
            if (needed.replaces(object) || isExpired.test(object.start().segment())) {
                keys.add(object.key());
            }
        }
        return keys;
    }
}
