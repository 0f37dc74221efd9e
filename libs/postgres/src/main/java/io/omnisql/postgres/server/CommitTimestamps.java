package io.omnisql.postgres.server;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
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

    /** The message names the file only from PostgreSQL 19 on. */
    private static final Pattern FAILURE = Pattern.compile("could not access status of transaction|" + FOLDER);

    private CommitTimestamps() {}

    /** If PostgreSQL may have ended for that reason, fills the short files up with zeros. PostgreSQL must not run. */
    static void fillUpAfter(String endCause, Path data) throws IOException {
        if (!FAILURE.matcher(endCause).find()) {
            return;
        }
        for (String name : names(data)) {
            try (FileChannel file = Folders.openIn(data, FOLDER, name)) {
                if (file.size() < FILE_BYTES) {
                    LOG.warnf("Filling up a file of commit timestamps: file=%s bytes=%d", name, file.size());
                    file.write(ByteBuffer.allocate(1), FILE_BYTES - 1);
                }
            }
        }
    }

    private static List<String> names(Path data) throws IOException {
        try (Stream<Path> files = Files.list(data.resolve(FOLDER))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.matches("[0-9A-F]+"))
                    .toList();
        }
    }
}
