package io.omnisql.node.log.replica;

import io.omnisql.base.concurrent.Timers;
import java.time.Duration;

/** Turns the time into the protocol's ticks. Ticks can be deferred, so that an idle node need not wake up for each. Not thread-safe. */
final class Ticker {
    private final Duration period;
    private long nextNanos;
    private int deferred;

    Ticker(Duration period, long nowNanos) {
        this.period = period;
        this.nextNanos = nowNanos + period.toNanos();
    }

    /** Sets how many of the next ticks need no wake-up. Returns whether {@link #dueNanos} is now earlier. */
    boolean defer(int ticks) {
        boolean isEarlier = ticks < deferred;
        deferred = ticks;
        return isEarlier;
    }

    /** The time of the next tick that is not deferred. */
    long dueNanos() {
        return nextNanos + deferred * period.toNanos();
    }

    /** Takes a deferred tick, if its time has come. */
    boolean takeDeferred(long nowNanos) {
        if (deferred == 0 || nowNanos - nextNanos < 0) {
            return false;
        }
        deferred--;
        nextNanos += period.toNanos();
        return true;
    }

    /**
     * Takes the tick after the deferred ones, if its time has come. Further ticks that were missed in a pause, such as a long garbage
     * collection, are dropped: the protocol would count each of them as silence of the peers.
     */
    boolean takeDue(long nowNanos) {
        if (deferred > 0 || nowNanos - nextNanos < 0) {
            return false;
        }
        nextNanos = nowNanos + Timers.about(period, nowNanos).toNanos();
        return true;
    }
}
