package io.omnisql.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerLogTest {
    private static final Duration WAIT_MAX = Duration.ofSeconds(60);
    private static final String LINE = "database system is shut down\n";

    private final ByteArrayOutputStream written = new ByteArrayOutputStream();

    @Test
    void closeWritesTheLastLinesAndMayBeRepeated(@TempDir Path folder) throws Exception {
        Path pipe = folder.resolve("pipe");
        ServerLog log = ServerLog.start(pipe, written::write);
        Files.writeString(pipe, LINE);

        log.close();
        log.close();

        assertThat(written.toString(StandardCharsets.UTF_8)).isEqualTo(LINE);
    }

    /** A later write would create the file again while the caller deletes its folder. */
    @Test
    void closeWaitsForAWriteInProgress(@TempDir Path folder) throws Exception {
        Path pipe = folder.resolve("pipe");
        var disk = new Semaphore(0);
        ServerLog log = ServerLog.start(pipe, lines -> {
            disk.acquireUninterruptibly();
            written.write(lines);
        });
        var writtenAtClose = new FutureTask<>(() -> {
            log.close();
            return written.toString(StandardCharsets.UTF_8);
        });
        Files.writeString(pipe, LINE);
        await().atMost(WAIT_MAX).until(disk::hasQueuedThreads);

        Thread closer = Thread.ofPlatform().start(writtenAtClose);
        await().atMost(WAIT_MAX).until(() -> closer.getState() != Thread.State.RUNNABLE);
        disk.release();

        assertThat(writtenAtClose.get(WAIT_MAX.toSeconds(), TimeUnit.SECONDS)).isEqualTo(LINE);
    }
}
