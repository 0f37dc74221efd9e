package io.omnisql.postgres.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/** Appends PostgreSQL's log to {@code postgresql.log}. A full file replaces the previous one, {@code postgresql.1.log}. */
final class LogFile implements ServerLog.Sink {
    private static final long BYTES_MAX = 32L << 20;

    private final Path file;

    LogFile(Path folder) throws IOException {
        Folders.createPrivate(folder);
        this.file = folder.resolve("postgresql.log");
    }

    @Override
    public void write(byte[] lines) throws IOException {
        Files.write(file, lines, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        if (Files.size(file) > BYTES_MAX) {
            Files.move(file, file.resolveSibling("postgresql.1.log"), StandardCopyOption.ATOMIC_MOVE);
        }
    }
}
