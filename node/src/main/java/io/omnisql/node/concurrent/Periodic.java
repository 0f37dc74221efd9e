package io.omnisql.node.concurrent;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;

/** Repeats tasks until it is closed, each on a thread of its own. A failure is logged, and the next run follows. Thread-safe. */
public final class Periodic implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger(Periodic.class);

    private final CountDownLatch closed = new CountDownLatch(1);

    /** One run. It may block. */
    @FunctionalInterface
    public interface Task {
        void run() throws IOException;
    }

    /** Starts to repeat the task, with this pause before each run. */
    public void start(String name, Duration pause, Task task) {
        Thread.ofPlatform().name(name).daemon().start(() -> {
            while (!isClosedWithin(pause)) {
                try {
                    task.run();
                } catch (IOException | RuntimeException e) {
                    LOG.errorf(e, "A periodic task failed, the next run follows: task=%s", name);
                }
            }
        });
    }

    private boolean isClosedWithin(Duration pause) {
        try {
            return closed.await(pause.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            return true;
        }
    }

    /** No further run begins. Does not wait for the current ones. */
    @Override
    public void close() {
        closed.countDown();
    }
}
