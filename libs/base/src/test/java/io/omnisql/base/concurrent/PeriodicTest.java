package io.omnisql.base.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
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
