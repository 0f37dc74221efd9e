package io.omnisql.base.concurrent;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jboss.logging.Logger;

/** Repeats tasks until it is closed, each on a thread of its own. A failure is logged, and the next run follows. Thread-safe. */
public final class Periodic implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger(Periodic.class);

    private final CountDownLatch closed = new CountDownLatch(1);

    /** Each run holds its read lock. */
    private final ReadWriteLock runs = new ReentrantReadWriteLock();

    /** One run. It may block. */
    @FunctionalInterface
    public interface Task {
        void run() throws IOException;
    }

    /** Starts to repeat the task, with about this pause before each run. */
    public void start(String name, Duration pause, Task task) {
        repeat(name, () -> isClosedWithin(Timers.about(pause)), task);
    }

    /** Starts to repeat the task with about this pause. While the node is idle, the pause lasts until something happens, up to {@code idlePause}. */
    public void start(String name, Duration pause, Idleness idleness, Duration idlePause, Task task) {
        repeat(name, () -> isClosedWithin(idleness.rest(idlePause) ? Duration.ZERO : pause), task);
    }

    /**
     * Runs the task at once and then after each pause, for work that is expected to fail while another process is down. After each failure
     * in a row the pause doubles, up to {@code pauseMax}. A failure is logged only when it differs from the last.
     */
    public void startWithBackoff(String name, Duration pause, Duration pauseMax, Task task) {
        var backoff = new Backoff(name, pause, pauseMax, task);
        repeat(name, () -> isClosedWithin(backoff.nextPause()), backoff);
    }

    private interface Pause {
        /** Returns whether the runs have ended. */
        boolean await() throws InterruptedException;
    }

    private void repeat(String name, Pause pause, Task task) {
        Thread.ofPlatform().name(name).daemon().start(() -> {
            try {
                while (!pause.await()) {
                    run(name, task);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private void run(String name, Task task) {
        runs.readLock().lock();
        try {
            if (closed.getCount() > 0) {
                task.run();
            }
        } catch (IOException | RuntimeException e) {
            LOG.errorf(e, "A periodic task failed, the next run follows: task=%s", name);
        } finally {
            runs.readLock().unlock();
        }
    }

    private boolean isClosedWithin(Duration pause) throws InterruptedException {
        return closed.await(pause.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** No further run begins. Does not wait for the current ones. */
    @Override
    public void close() {
        closed.countDown();
    }

    /** Also waits for the current runs, at most this long. That is for tasks which write files that the caller may then move. */
    public void closeAndWait(Duration timeout) throws InterruptedException {
        close();
        if (runs.writeLock().tryLock(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
            runs.writeLock().unlock();
        } else {
            LOG.infof("A periodic task still runs after the stop: waitedMs=%d", timeout.toMillis());
        }
    }
}
