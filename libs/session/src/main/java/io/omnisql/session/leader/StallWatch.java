package io.omnisql.session.leader;

import io.omnisql.session.cluster.Primary;
import io.omnisql.session.wire.Stages;
import io.vertx.core.Context;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Tells a request that waits for a majority from one that is just slow. After half of the timeout it starts a barrier; the request is
 * stalled if the barrier is still open after the other half, and no WAL was decided meanwhile. So a barrier behind a large write may
 * take any time. Fast requests share one timer. Event loop only.
 */
final class StallWatch {
    /** A barrier may take this long on a busy, healthy cluster. */
    private static final Duration INTERVAL_MIN = Duration.ofMillis(500);

    private static final long NO_TIMER = -1;

    private final Context loop;
    private final Primary primary;
    private final Runnable onStall;
    private long timer = NO_TIMER;
    private long timerNanos;
    private boolean isWatching;
    private long intervalNanos;
    private long checkNanos;
    private long decidedPosition;
    private @Nullable CompletableFuture<Void> probe;

    StallWatch(Context loop, Primary primary, Runnable onStall) {
        this.loop = loop;
        this.primary = primary;
        this.onStall = onStall;
    }

    void start(Duration timeout) {
        if (!isWatching) {
            isWatching = true;
            intervalNanos = Math.max(INTERVAL_MIN.toNanos(), timeout.toNanos() / 2);
            checkNanos = System.nanoTime() + intervalNanos;
            if (timer == NO_TIMER || checkNanos - timerNanos < 0) {
                schedule();
            }
        }
    }

    void stop() {
        isWatching = false;
        probe = null;
    }

    void close() {
        stop();
        loop.owner().cancelTimer(timer);
    }

    private void schedule() {
        loop.owner().cancelTimer(timer);
        timerNanos = checkNanos;
        timer = Stages.schedule(loop, Duration.ofNanos(checkNanos - System.nanoTime()), this::check);
    }

    private void check() {
        timer = NO_TIMER;
        if (!isWatching) {
            return;
        }
        if (System.nanoTime() - checkNanos >= 0) {
            long before = decidedPosition;
            decidedPosition = primary.decidedPosition();
            if (probe == null || probe.isDone()) {
                probe = primary.barrier().toCompletableFuture();
            } else if (decidedPosition == before) {
                onStall.run();
                return;
            }
            checkNanos = System.nanoTime() + intervalNanos;
        }
        schedule();
    }
}
