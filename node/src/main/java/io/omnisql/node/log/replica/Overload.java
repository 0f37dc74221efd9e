package io.omnisql.node.log.replica;

import java.time.Duration;

/**
 * Finds out from the delays of the protocol's ticks whether this process lacks processor time, whatever takes it: other processes, a limit
 * of its container, or its own garbage collector. The delays fill a leaky bucket. One thread at a time calls {@link #ticked}.
 */
final class Overload {
    /** Ticks may be late for a tenth of the time. A full but working machine stays at about half of that. */
    private static final int TOLERATED_SHARE = 10;

    private static final long OVERLOADED_NANOS = Duration.ofSeconds(1).toNanos();

    /** So an overload ends at most 30 s after the last delay, and later if small delays go on. */
    private static final long EXCESS_NANOS_MAX = Duration.ofSeconds(3).toNanos();

    /** A single pause, such as that of a suspended machine, is no overload however long it is. */
    private static final long DELAY_NANOS_MAX = Duration.ofMillis(400).toNanos();

    private long tickNanos;
    private long excessNanos;
    private volatile boolean isPresent;

    Overload(long nowNanos) {
        this.tickNanos = nowNanos;
    }

    /** A tick that was due at {@code dueNanos} runs now. Returns whether {@link #isPresent} has changed. */
    boolean ticked(long dueNanos, long nowNanos) {
        long tolerated = Math.max(0, dueNanos - tickNanos) / TOLERATED_SHARE;
        long delay = Math.min(nowNanos - dueNanos, DELAY_NANOS_MAX);
        tickNanos = nowNanos;
        excessNanos = Math.clamp(excessNanos + delay - tolerated, 0, EXCESS_NANOS_MAX);
        boolean wasPresent = isPresent;
        isPresent = wasPresent ? excessNanos > 0 : excessNanos >= OVERLOADED_NANOS;
        return isPresent != wasPresent;
    }

    /** Any thread. */
    boolean isPresent() {
        return isPresent;
    }
}
