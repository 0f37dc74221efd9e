package io.omnisql.node.api.admin;

import org.jspecify.annotations.Nullable;

/**
 * Whether a node has caught up since its start: it has applied all but {@link #LAG_MAX} of the entries that it knew as decided at the
 * first call. Once true, this stays true, because a node that falls behind later still answers correctly at every read level.
 */
final class CaughtUp {
    static final long LAG_MAX = 10_000;

    private @Nullable Long goal;
    private boolean reached;

    synchronized boolean isReached(long decidedIndex, long appliedIndex) {
        if (goal == null) {
            goal = decidedIndex;
        }
        reached |= appliedIndex >= goal - LAG_MAX;
        return reached;
    }
}
