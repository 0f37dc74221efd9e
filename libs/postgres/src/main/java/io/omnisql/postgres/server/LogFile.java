package io.omnisql.postgres.server;

import io.omnisql.postgres.log.LogFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/** Appends PostgreSQL's log to {@code postgresql.log} or {@code .json}. A full file replaces the previous one, {@code postgresql.1.*}. */
final class LogFile implements ServerLog.Sink {
    private static final long BYTES_MAX = 32L << 20;

    private final Path folder;

    LogFile(Path folder) throws IOException {
        Folders.createPrivate(folder);
        this.folder = folder;
    }

    @Override
    public void write(byte[] lines, LogFormat format) throws IOException {
        Path file = folder.resolve("postgresql" + format.extension());
        Files.write(file, lines, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        if (Files.size(file) > BYTES_MAX) {
            Files.move(file, folder.resolve("postgresql.1" + format.extension()), StandardCopyOption.ATOMIC_MOVE);
        }
    }
}
