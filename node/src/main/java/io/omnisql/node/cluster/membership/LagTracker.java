package io.omnisql.node.cluster.membership;

import java.time.Duration;

/**
 * Decides whether a node keeps up with its cluster. A small lag alone proves little: a node that has received nothing of a new
 * cluster's log also has a small lag. So the node must also have executed all entries that were known to be decided at one moment of
 * the last five seconds. Thread-safe.
 */
final class LagTracker {
    /** About one second of entries at the maximum write rate. A learner fetches them in batches, so it always lags a little. */
    private static final long LAG_MAX = 10_000;

    private static final long FRESH_NANOS = Duration.ofSeconds(5).toNanos();

    private boolean hasGoal;
    private long goalIndex;
    private long goalNanos;
    private boolean reached;
    private long reachedNanos;

    /** Records the current number of decided and of executed entries. Must be called regularly. */
    synchronized void observe(long knownIndex, long appliedIndex, long nowNanos) {
        if (hasGoal && appliedIndex >= goalIndex) {
            hasGoal = false;
            reached = true;
            reachedNanos = goalNanos;
        }
        if (appliedIndex >= knownIndex) {
            hasGoal = false;
            reached = true;
            reachedNanos = nowNanos;
        } else if (!hasGoal) {
            hasGoal = true;
            goalIndex = knownIndex;
            goalNanos = nowNanos;
        }
    }

    /** Whether the lag is small and the node has kept up recently. */
    synchronized boolean isCaughtUp(long knownIndex, long appliedIndex, long nowNanos) {
        observe(knownIndex, appliedIndex, nowNanos);
        long lag = knownIndex - appliedIndex;
        boolean hasBegun = appliedIndex > 0 || lag <= 0;
        return hasBegun && lag <= LAG_MAX && reached && nowNanos - reachedNanos <= FRESH_NANOS;
    }
}
