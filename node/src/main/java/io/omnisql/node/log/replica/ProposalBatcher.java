package io.omnisql.node.log.replica;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * Holds proposals back while the log writes earlier ones, so that they share one fsync and one message to each peer.
 * Without this batching a busy node takes a step for nearly every proposal, and its CPU is the limit
 * long before its disk is. The delay is at most {@link #HOLD_MAX}, even with a slow disk, because the disks of the peers may be
 * faster. Used only in a protocol step.
 */
final class ProposalBatcher {
    static final Duration HOLD_MAX = Duration.ofMillis(5);

    private static final int HELD_MAX = 1_024;

    private final ArrayDeque<ReplicaInput> held = new ArrayDeque<>();
    private long releaseAtNanos;

    /** Holds a proposal back if the log is busy; proposals keep their order. Returns false if the caller must process the input. */
    boolean hold(ReplicaInput input, boolean isLogBusy, long nowNanos) {
        if (!isLogBusy || !input.isProposal()) {
            return false;
        }
        if (held.isEmpty()) {
            releaseAtNanos = nowNanos + HOLD_MAX.toNanos();
        }
        held.add(input);
        return true;
    }

    /** Passes the held proposals to {@code open} if the log is idle, the time is up or the maximum number waits. */
    void release(boolean isLogBusy, long nowNanos, Consumer<ReplicaInput> open) {
        if (held.isEmpty() || (isLogBusy && nowNanos - releaseAtNanos < 0 && held.size() < HELD_MAX)) {
            return;
        }
        while (!held.isEmpty()) {
            open.accept(held.remove());
        }
    }

    boolean isEmpty() {
        return held.isEmpty();
    }

    /** The smaller of {@code nanos} and the time until the next {@link #release}, in nanoseconds. */
    long untilRelease(long nanos, long nowNanos) {
        return held.isEmpty() ? nanos : Math.min(nanos, releaseAtNanos - nowNanos);
    }
}
