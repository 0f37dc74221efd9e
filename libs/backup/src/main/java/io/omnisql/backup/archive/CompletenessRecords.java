package io.omnisql.backup.archive;

import io.omnisql.backup.archive.WalArchive.Completeness;
import io.omnisql.backup.store.ObjectStore;
import io.omnisql.base.time.ClusterTime;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The records of how complete the WAL is, of which the newest counts. Each has a name of its own: a locked bucket replaces nothing, and
 * a versioned one slows down when an object has many versions. Each hour has a folder, so that a listing stays short.
 */
final class CompletenessRecords {
    private static final Pattern HOUR = Pattern.compile("\\d{8}T\\d\\d");
    private static final int HOUR_CHARS = "20300131T12".length();

    /** A reader may have listed one of the newest records. */
    private static final int KEPT = 20;

    private static final Duration CLOCK_ERROR_MAX = Duration.ofHours(1);

    private final ObjectStore store;
    private final String folder;

    /** Earlier releases replace this one object. */
    private final String formerKey;

    CompletenessRecords(ObjectStore store, String root) {
        this.store = store;
        this.folder = root + "complete/";
        this.formerKey = root + "wal/complete.json";
    }

    void put(Completeness completeness) throws IOException {
        store.put(folderAt(completeness.at()) + ArchiveJson.nameAt(completeness.at()), ArchiveJson.write(completeness));
    }

    private String folderAt(Instant time) {
        return folder + ArchiveJson.nameAt(time).substring(0, HOUR_CHARS) + "/";
    }

    /** The newest first. */
    private List<String> hours() throws IOException {
        return store.folders(folder).reversed().stream()
                .filter(HOUR.asMatchPredicate())
                .map(hour -> folder + hour + "/")
                .toList();
    }

    Optional<Completeness> newest() throws IOException {
        Optional<Completeness> former = read(formerKey);
        for (String hour : hours()) {
            List<String> names = store.list(hour);
            if (!names.isEmpty()) {
                return Stream.concat(former.stream(), read(hour + names.getLast()).stream())
                        .max(Comparator.comparing(Completeness::at));
            }
        }
        return former;
    }

    private Optional<Completeness> read(String key) throws IOException {
        try {
            return ArchiveJson.read(store, key, Completeness.class)
                    .filter(read -> Stream.of(read.lsn(), read.at()).allMatch(Objects::nonNull));
        } catch (DamagedObject _) { // The leader soon writes another.
            return Optional.empty();
        }
    }

    /** Deletes the older records, and those of a clock that was far ahead, which would hide all others. */
    void prune(ClusterTime time) throws IOException {
        var deletions = new Deletions(store);
        String future = folderAt(time.now().plus(CLOCK_ERROR_MAX));
        Deque<String> outdated = new ArrayDeque<>();
        int kept = 0;
        for (String hour : hours()) {
            if (hour.compareTo(future) > 0) {
                boolean _ = time.isConfirmed() && deletions.tryDeleteFolder(hour);
            } else if (kept >= KEPT) {
                outdated.addFirst(hour);
            } else {
                List<String> names = store.list(hour).reversed();
                boolean _ = deletions.tryDelete(
                        names.stream().skip(KEPT).map(name -> hour + name).toList());
                kept += names.size();
            }
        }
        for (String hour : outdated) {
            if (!deletions.tryDeleteFolder(hour)) {
                return; // The lock protects the younger ones too.
            }
        }
    }
}
