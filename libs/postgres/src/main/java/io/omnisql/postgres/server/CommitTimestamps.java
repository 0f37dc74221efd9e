package io.omnisql.postgres.server;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jboss.logging.Logger;

/**
 * Lets a recovery pass the point at which {@code track_commit_timestamp} was turned on. PostgreSQL takes the new value from {@code
 * pg_control}, but begins at an earlier checkpoint. So it stores timestamps in pages that no WAL record has created. It takes a missing
 * file for zeros, but ends at one that is too short, at every start.
 */
final class CommitTimestamps {
    private static final Logger LOG = Logger.getLogger(CommitTimestamps.class);
    private static final String FOLDER = "pg_commit_ts";
    private static final int FILE_BYTES = 32 * 8192;
    private static final int TRANSACTIONS_PER_FILE = 32 * 819;

    /** The numbers of the files wrap around with the transaction ids. */
    private static final int FILES = fileOf(-1) + 1;

    /** About 100 million transactions, more than one recovery replays. */
    private static final int GAP_FILES_MAX = 4_096;

    private final DataFolder files;

    /** The first transaction that has a timestamp at the last checkpoint; 0 if none has. */
    private final int oldest;

    private CommitTimestamps(DataFolder files) throws IOException {
        this.files = files;
        this.oldest = files.control().oldestWithTimestamp();
    }

    /**
     * Fills short files up with zeros, and creates those between them, but only files in which the last checkpoint has no timestamp. So
     * this hides no damage. PostgreSQL must not run.
     */
    static void fillUp(DataFolder files) throws IOException {
        NavigableSet<Integer> present = numbers(files.data().resolve(FOLDER));
        if (present.isEmpty()) {
            return;
        }
        var timestamps = new CommitTimestamps(files);
        for (int file : present) {
            timestamps.fillUpFrom(file, Objects.requireNonNullElse(present.higher(file), present.first() + FILES));
        }
    }

    private void fillUpFrom(int present, int nextPresent) throws IOException {
        if (!isUnused(present)) {
            return;
        }
        fillUpFile(present);
        if (nextPresent - present <= GAP_FILES_MAX) {
            for (int missing = present + 1; missing < nextPresent && isUnused(missing % FILES); missing++) {
                files.createEmpty(FOLDER, name(missing % FILES));
                fillUpFile(missing % FILES);
            }
        }
    }

    private boolean isUnused(int file) {
        int distance = Math.floorMod(fileOf(oldest) - file, FILES);
        return oldest == 0 || (distance > 0 && distance <= GAP_FILES_MAX);
    }

    private void fillUpFile(int number) throws IOException {
        try (FileChannel file = Folders.openIn(files.data(), FOLDER, name(number))) {
            if (file.size() < FILE_BYTES) {
                LOG.debugf("Filling up a file of commit timestamps: file=%s bytes=%d", name(number), file.size());
                file.write(ByteBuffer.allocate(1), FILE_BYTES - 1);
            }
        }
    }

    private static int fileOf(int transaction) {
        return Integer.divideUnsigned(transaction, TRANSACTIONS_PER_FILE);
    }

    private static String name(int number) {
        return "%04X".formatted(number);
    }

    private static NavigableSet<Integer> numbers(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            return new TreeSet<>(); // PostgreSQL reports that.
        }
        try (Stream<Path> all = Files.list(folder)) {
            return all.map(file -> file.getFileName().toString())
                    .filter(name -> name.matches("[12]?[0-9A-F]{4}"))
                    .map(name -> Integer.parseInt(name, 16))
                    .collect(Collectors.toCollection(TreeSet::new));
        }
    }
}
