package io.omnisql.base.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class PeriodicTest {
    @Test
    void taskRunsAgainAfterAFailureAndNotAfterTheClose() throws Exception {
        var runs = new AtomicInteger();
        var thread = new CompletableFuture<Thread>();
        var periodic = new Periodic();

        periodic.start("test", Duration.ofMillis(1), () -> {
            if (runs.incrementAndGet() == 1) {
                throw new IOException("The first run fails");
            }
            periodic.close();
            thread.complete(Thread.currentThread());
        });

        assertThat(thread.get(30, TimeUnit.SECONDS).join(Duration.ofSeconds(30)))
                .isTrue();
        assertThat(runs).hasValue(2);
    }

    @Test
    void closeAndWaitReturnsAfterTheCurrentRun() throws Exception {
        var disk = new Semaphore(0);
        var writes = new AtomicInteger();
        var periodic = new Periodic();
        periodic.start("test", Duration.ofMillis(1), () -> {
            disk.acquireUninterruptibly();
            writes.incrementAndGet();
        });
        var writesAtClose = new FutureTask<>(() -> {
            periodic.closeAndWait(Duration.ofMinutes(1));
            return writes.get();
        });
        await().until(disk::hasQueuedThreads);

        Thread closer = Thread.ofPlatform().start(writesAtClose);
        await().until(() -> closer.getState() == Thread.State.TIMED_WAITING || writesAtClose.isDone());
        disk.release();

        assertThat(writesAtClose.get(1, TimeUnit.MINUTES)).isEqualTo(1);
    }

    @Test
    void idleTaskRestsUntilSomethingHappens() {
        var idleness = new Idleness();
        var runs = new AtomicInteger();
        await().until(idleness::isIdle);
        try (var periodic = new Periodic()) {
            periodic.start("test", Duration.ofMillis(1), idleness, Duration.ofHours(1), runs::incrementAndGet);
            await().during(Duration.ofMillis(200)).until(() -> runs.get() == 0);

            idleness.end();

            await().until(() -> runs.get() > 1);
        }
    }

    @Test
    void backoffDoublesThePauseUntilARunSucceeds() {
        List<Long> pauses = new ArrayList<>();
        var backoff = new Backoff("test", Duration.ofSeconds(1), Duration.ofSeconds(5), () -> {
            if (pauses.size() != 4) {
                throw new IOException("Only the fourth run succeeds");
            }
        });

        for (int i = 0; i < 6; i++) {
            pauses.add(backoff.nextPause().toSeconds());
            backoff.run();
        }

        assertThat(pauses).containsExactly(0L, 2L, 4L, 5L, 1L, 2L);
    }
}
