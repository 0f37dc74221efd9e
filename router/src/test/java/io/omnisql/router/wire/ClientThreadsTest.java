package io.omnisql.router.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** All threads of these tests share one loop. */
class ClientThreadsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final CompletableFuture<Boolean> INITIALISED = new CompletableFuture<>();

    private static ThreadFactory threads;

    /** A virtual thread keeps its carrier while it initialises a class. */
    private static final class Pinning {
        static final boolean VALUE = INITIALISED.join();
    }

    @BeforeAll
    static void startLoop() throws IOException {
        threads = ClientThreads.onLoops(1);
    }

    private static Future<Boolean> start(Callable<Boolean> work) {
        var task = new FutureTask<>(work);
        threads.newThread(task).start();
        return task;
    }

    @Test
    void thisJdkRunsThemOnTheLoop() {
        assertThat(start(EventLoop.CURRENT::isBound)).succeedsWithin(TIMEOUT).isEqualTo(true);
    }

    @Test
    void threadThatComputesDoesNotStopTheOthers() {
        var end = new CompletableFuture<Boolean>();
        Future<Boolean> computing = start(() -> {
            while (!end.isDone()) {
                Thread.onSpinWait();
            }
            return true;
        });
        try {
            var _ = start(() -> end.complete(true));
            assertThat(computing).succeedsWithin(TIMEOUT);
        } finally {
            end.complete(false);
        }
    }

    @Test
    void pinnedThreadCanWaitForAnother() {
        Future<Boolean> pinned = start(() -> Pinning.VALUE);
        var _ = start(() -> INITIALISED.complete(true));
        assertThat(pinned).succeedsWithin(TIMEOUT);
    }
}
