package io.omnisql.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.postgres.log.TestLog;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerLogTest {
    private static final Duration WAIT_MAX = Duration.ofSeconds(60);
    private static final String LINE = "database system is shut down\n";

    private final ByteArrayOutputStream written = new ByteArrayOutputStream();

    private static ServerLog start(Path pipe, ServerLog.Sink sink) throws IOException {
        ServerLog log = ServerLog.start(pipe, sink, new LogParameters(Map.of(), true));
        log.restart();
        return log;
    }

    @Test
    void floodBehindASlowDiskHidesNoCrash(@TempDir Path folder) throws Exception {
        Path pipe = folder.resolve("pipe");
        var disk = new Semaphore(0);
        try (ServerLog log = start(pipe, (_, _) -> disk.acquireUninterruptibly())) {
            Files.writeString(pipe, LINE);
            await().atMost(WAIT_MAX).until(disk::hasQueuedThreads);
            for (int i = 0; i < 1_000; i++) {
                Files.writeString(pipe, TestLog.part(7, "ERROR", "x".repeat(10_000)));
                assertThat(log.crashReport().isKnown()).isFalse();
            }

            Files.writeString(
                    pipe, TestLog.part(1, "postmaster", "LOG", "server process (PID 7) was terminated by signal 9"));

            assertThat(log.crashReport().suspects(7, Duration.ZERO, false)).isTrue();
            assertThat(log.endCause()).contains("signal 9");
            disk.release(1_000);
        }
    }

    /** At a full pipe, a signal ends a long write after its first bytes, and PostgreSQL never writes the rest. */
    @Test
    void fullPipeCountsAsACancelledWait(@TempDir Path folder) throws Exception {
        Path pipe = folder.resolve("pipe");
        var disk = new Semaphore(0);
        try (ServerLog log = start(pipe, (_, _) -> disk.acquireUninterruptibly())) {
            Files.writeString(pipe, LINE);
            await().atMost(WAIT_MAX).until(disk::hasQueuedThreads);
            long before = log.waitsCutShort();
            // Each takes a page of its own, so a pipe is full with little more than half its capacity.
            String halfPage = TestLog.part(7, "LOG", "x".repeat(2_048)).substring(0, 2_048) + "\n";
            String warning = TestLog.part(8, "WARNING", "canceling wait for synchronous replication");

            Files.writeString(pipe, halfPage.repeat(Posix.enlargePipe(pipe, 512 << 10) / 4_096));
            Files.writeString(pipe, warning.substring(0, 100));

            long after = log.waitsCutShort();
            disk.release(1_000);
            assertThat(after).isGreaterThan(before);
        }
    }

    @Test
    void backlogIsWrittenInPiecesAlthoughJsonEnlargesIt(@TempDir Path folder) throws Exception {
        Path pipe = folder.resolve("pipe");
        var disk = new Semaphore(0);
        List<Integer> sizes = new CopyOnWriteArrayList<>();
        try (ServerLog log = start(pipe, (lines, _) -> {
            disk.acquireUninterruptibly();
            sizes.add(lines.length);
        })) {
            log.configure(new LogParameters(Map.of("log_destination", "jsonlog"), true));
            Files.writeString(pipe, LINE);
            await().atMost(WAIT_MAX).until(disk::hasQueuedThreads);
            for (int i = 0; i < 100; i++) {
                Files.writeString(pipe, TestLog.part(7, "ERROR", "\1".repeat(10_000)));
                long _ = log.waitsCutShort();
            }
            disk.release(1_000);
        }

        assertThat(sizes).allMatch(size -> size < 1 << 20);
        assertThat(sizes.stream().mapToInt(size -> size).sum()).isGreaterThan(6_000_000);
    }

    @Test
    void failureWithoutAHeaderCountsOnlyBeforeTheSettingsAreRead(@TempDir Path folder) throws Exception {
        Path pipe = folder.resolve("pipe");
        String failure = "2030-01-01 00:00:00.000 GMT [1] FATAL:  could not open file\n";
        try (ServerLog log = start(pipe, (_, _) -> {})) {
            Files.writeString(pipe, failure);
            assertThat(log.endCause()).isEqualTo("FATAL:  could not open file");

            log.restart();
            Files.writeString(pipe, TestLog.part(1, "postmaster", "LOG", "ready") + failure);
            assertThat(log.endPointsToData()).isFalse();
        }
    }

    @Test
    void closeWritesTheLastLinesAndMayBeRepeated(@TempDir Path folder) throws Exception {
        Path pipe = folder.resolve("pipe");
        ServerLog log = start(pipe, (lines, _) -> written.write(lines));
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
        ServerLog log = start(pipe, (lines, _) -> {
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
