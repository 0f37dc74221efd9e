package io.omnisql.postgres.server;

import io.omnisql.base.file.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.jboss.logging.Logger;

/**
 * Keeps a recovery from losing a prepared transaction that is younger than its first checkpoint. A later checkpoint may have written its
 * file in {@code pg_twophase}. PostgreSQL 17 and 18 reject that file, but fail to remove it because they compute a wrong name. Then they
 * skip the record {@code PREPARE TRANSACTION}, because the file exists.
 */
public final class PreparedTransactions {
    private static final Logger LOG = Logger.getLogger(PreparedTransactions.class);
    private static final String FOLDER = "pg_twophase";
    private static final int EPOCH_DIGITS = 8;

    private PreparedTransactions() {}

    /**
     * Durably deletes the files that PostgreSQL would reject. The WAL has their contents. PostgreSQL must not run.
     *
     * @param wal where the starting checkpoint is. If that of a base backup or a rewind is not there, nothing happens
     */
    public static void deleteFutureFiles(DataFolder files, WalSegments wal) throws IOException {
        List<String> names = names(files.data().resolve(FOLDER));
        if (names.isEmpty()) {
            return;
        }
        OptionalInt next = StartingCheckpoint.nextTransaction(files, wal);
        List<String> future = names.stream()
                .filter(name -> next.isPresent() && transaction(name) - next.getAsInt() >= 0) // Ids wrap around.
                .toList();
        if (!future.isEmpty()) {
            LOG.infof("The recovery takes prepared transactions from the WAL instead of their files: files=%s", future);
            Folders.deleteIn(files.data(), FOLDER, future::contains);
            DurableFile.force(files.data().resolve(FOLDER));
        }
    }

    private static int transaction(String name) {
        return HexFormat.fromHexDigits(name, EPOCH_DIGITS, name.length());
    }

    private static List<String> names(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            return List.of(); // PostgreSQL reports that.
        }
        try (Stream<Path> all = Files.list(folder)) {
            return all.map(file -> file.getFileName().toString())
                    .filter(name -> name.matches("[0-9A-F]{16}"))
                    .toList();
        }
    }
}
