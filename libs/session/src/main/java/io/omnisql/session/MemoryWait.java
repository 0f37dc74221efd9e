package io.omnisql.session;

import io.omnisql.session.memory.MemoryBudget.Account;
import io.omnisql.session.wire.Stages;
import io.vertx.core.Context;
import java.time.Duration;

/**
 * Bounds the time for which a session waits for the memory of its next request. Running requests give theirs back soon, so only a long wait evicts
 * other clients. Event loop only.
 */
final class MemoryWait {
    private static final Duration PATIENCE = Duration.ofSeconds(1);
    private static final long NO_TIMER = -1;

    private final Context loop;
    private final Account memory;
    private final Runnable expired;
    private long timer = NO_TIMER;

    MemoryWait(Context loop, Account memory, Runnable expired) {
        this.loop = loop;
        this.memory = memory;
        this.expired = expired;
    }

    /** The session waits, at most for this time from the first call on. */
    void start(Duration timeout) {
        if (timer == NO_TIMER) {
            continueFor(timeout);
        }
    }

    void stop() {
        if (timer != NO_TIMER) {
            loop.owner().cancelTimer(timer);
            timer = NO_TIMER;
        }
    }

    private void continueFor(Duration left) {
        timer = Stages.schedule(loop, left.compareTo(PATIENCE) < 0 ? left : PATIENCE, () -> {
            long awaited = memory.awaited();
            if (awaited == 0 || memory.makeRoomFor(awaited) || left.compareTo(PATIENCE) > 0) {
                continueFor(left.compareTo(PATIENCE) > 0 ? left.minus(PATIENCE) : PATIENCE);
            } else {
                timer = NO_TIMER;
                expired.run();
            }
        });
    }
}
