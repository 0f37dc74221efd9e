package io.omnisql.base.concurrent;

import java.time.Duration;

/** Coalesces the timers of this process. Threads that wake up together take a fraction of the processor time of separate wake-ups. */
public final class Timers {
    private static final long ORIGIN_NANOS = System.nanoTime();

    private Timers() {}

    /** The time until the next multiple of the period: more than zero, and at most the period. */
    public static Duration atMost(Duration period) {
        return atMost(period, System.nanoTime());
    }

    private static Duration atMost(Duration period, long nowNanos) {
        return period.minusNanos(Math.floorMod(nowNanos - ORIGIN_NANOS, period.toNanos()));
    }

    /** The time until the next multiple of the period that is at least half a period away. */
    public static Duration about(Duration period) {
        return about(period, System.nanoTime());
    }

    /** Like {@link #about(Duration)}, from this value of {@link System#nanoTime}. */
    public static Duration about(Duration period, long nowNanos) {
        Duration next = atMost(period, nowNanos);
        return 2 * next.toNanos() < period.toNanos() ? next.plus(period) : next;
    }
}
