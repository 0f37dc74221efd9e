package io.omnisql.node.replication.reads;

import io.omnisql.node.postgres.protocol.SqlError;
import java.time.Duration;
import java.util.Optional;

/**
 * Records whether this node was removed from its cluster. A removed node may follow the log until it is stopped, but cannot propose
 * requests, so clients must not wait here until their deadlines. Thread-safe.
 */
final class Removal {
    /** Entries that were decided just before the removal may still arrive. */
    private static final long GRACE_NANOS = Duration.ofSeconds(2).toNanos();

    private static final SqlError REMOVED = SqlError.withHint(
            "57P03", "this node was removed from the cluster; nothing was done", "Connect to another node.");

    private volatile boolean removed;
    private volatile long overNanos;

    void begin(long nowNanos) {
        overNanos = nowNanos + GRACE_NANOS;
        removed = true;
    }

    /** The node was removed before it started, so there is no grace period. */
    void beganLongAgo(long nowNanos) {
        overNanos = nowNanos;
        removed = true;
    }

    /** The error for requests that need the log; empty while the node accepts them. */
    Optional<SqlError> refusal(long nowNanos) {
        return removed && nowNanos - overNanos >= 0 ? Optional.of(REMOVED) : Optional.empty();
    }

    /** Whether a request with this deadline must end now. */
    boolean isLate(long deadlineNanos, long nowNanos) {
        return nowNanos - deadlineNanos >= 0 || (removed && nowNanos - overNanos >= 0);
    }

    /** The error for a request that ended without effect: the removal, or else {@code otherwise}. */
    SqlError reason(SqlError otherwise) {
        return removed ? REMOVED : otherwise;
    }
}
