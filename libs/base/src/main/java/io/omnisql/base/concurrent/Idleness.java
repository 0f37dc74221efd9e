package io.omnisql.base.concurrent;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Lets frequent tasks rest while nothing happens, because an idle node spends most of its processor time on waking up. Thread-safe. */
public final class Idleness {
    private static final long QUIET_NANOS = Duration.ofSeconds(2).toNanos();

    private final AtomicReference<@Nullable CountDownLatch> nextActivity = new AtomicReference<>();
    private volatile long activeNanos = System.nanoTime();

    /** Something has happened. Ends all calls of {@link #rest}, and does not block. */
    public void end() {
        activeNanos = System.nanoTime();
        CountDownLatch resting = nextActivity.get();
        if (resting != null && nextActivity.compareAndSet(resting, null)) {
            resting.countDown();
        }
    }

    /** Whether nothing has happened for two seconds. */
    public boolean isIdle() {
        return System.nanoTime() - activeNanos > QUIET_NANOS;
    }

    /** If idle, waits until something happens, at most for this time. Otherwise returns false at once. */
    public boolean rest(Duration max) throws InterruptedException {
        if (!isIdle()) {
            return false;
        }
        CountDownLatch activity = nextActivity.updateAndGet(known -> known == null ? new CountDownLatch(1) : known);
        if (activity != null && isIdle()) {
            boolean _ = activity.await(Timers.atMost(max).toNanos(), TimeUnit.NANOSECONDS);
        }
        return true;
    }
}
