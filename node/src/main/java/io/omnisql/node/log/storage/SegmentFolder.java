package io.omnisql.node.log.storage;

import io.omnisql.base.file.DurableFile;
import io.omnisql.node.log.replica.LogActivity;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The files in the folder of the log. A segment gets its name only after its zeros and its header are durable. */
record SegmentFolder(Path folder, SegmentFile.Opener opener) {
    private static final Pattern SEGMENT_NAME = Pattern.compile("\\d{16}\\.wal");
    private static final String SPARE_NAME = "spare.tmp";

    /** Linux caches a file in pieces as large as its first writes, and each later small write and fsync works through a whole piece. */
    private static final int ZERO_CHUNK_BYTES = 16 << 10;

    private static final int ZERO_CHUNKS_PER_FORCE = 256;

    /** Creates the folder and its missing parents durably. */
    static void create(Path folder) throws IOException {
        Path parent = folder.toAbsolutePath().getParent();
        if (parent != null && !Files.isDirectory(folder)) {
            create(parent);
            Files.createDirectories(folder);
            DurableFile.force(parent);
        }
    }

    Path path(long number) {
        return folder.resolve(String.format(Locale.ROOT, "%016d.wal", number));
    }

    /** Numbers of all segments, ascending. */
    List<Long> numbers() throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> SEGMENT_NAME.matcher(name).matches())
                    .map(name -> Long.valueOf(name.substring(0, name.indexOf('.'))))
                    .sorted()
                    .toList();
        }
    }

    /** The disk use of the segments. */
    LogActivity.DiskUse use() throws IOException {
        List<Long> all = numbers();
        long bytes = 0;
        for (long number : all) {
            bytes += bytes(number);
        }
        return new LogActivity.DiskUse(all.size(), bytes);
    }

    long bytes(long number) throws IOException {
        try {
            return Files.size(path(number));
        } catch (NoSuchFileException gone) {
            return 0; // Trimmed meanwhile.
        }
    }

    /** Deletes the segments below {@code number}, the oldest first, so that a crash leaves no gap. */
    void deleteBelow(long number) throws IOException {
        for (long each : numbers()) {
            if (each < number) {
                Files.deleteIfExists(path(each));
            }
        }
    }

    SegmentFile open(long number) throws IOException {
        return opener.open(path(number));
    }

    SegmentFile openToRead(long number) throws IOException {
        return opener.openToRead(path(number));
    }

    /**
     * Creates the file of the next segment and fills it with durable zeros, so that later fsyncs do not have to update the file's
     * metadata. If the filling is cancelled, the rest of the file is a hole, which also reads as zeros.
     */
    SegmentFile createSpare(int bytes, BooleanSupplier isCancelled) throws IOException {
        SegmentFile file = opener.create(folder.resolve(SPARE_NAME));
        try {
            fillWithZeros(file, bytes, isCancelled);
            return file;
        } catch (IOException | RuntimeException failure) {
            file.close();
            deleteSpare();
            throw failure;
        }
    }

    private static void fillWithZeros(SegmentFile file, int bytes, BooleanSupplier isCancelled) throws IOException {
        ByteBuffer zeros = ByteBuffer.allocate(Math.min(bytes, ZERO_CHUNK_BYTES));
        int position = 0;
        for (int chunk = 1; position < bytes && !isCancelled.getAsBoolean(); chunk++) {
            zeros.clear().limit(Math.min(zeros.capacity(), bytes - position));
            position += zeros.remaining();
            file.write(zeros, position - zeros.remaining());
            if (chunk % ZERO_CHUNKS_PER_FORCE == 0) {
                file.force(); // Small steps: one large fsync would delay the log's own fsyncs.
            }
        }
        if (position < bytes) {
            file.write(ByteBuffer.allocate(1), bytes - 1);
        }
        file.force();
    }

    /** Deletes a spare segment that remained after a crash or a stop. */
    void deleteSpare() throws IOException {
        Files.deleteIfExists(folder.resolve(SPARE_NAME));
    }

    /** Turns the spare file into a segment. The change is durable when the method returns. */
    Segment promoteSpare(SegmentFile spare, SegmentHeader header) throws IOException {
        spare.write(header.encode(), 0);
        spare.force();
        Files.move(folder.resolve(SPARE_NAME), path(header.number()), StandardCopyOption.ATOMIC_MOVE);
        DurableFile.force(folder);
        return new Segment(header, spare, SegmentHeader.BYTES);
    }
}
