package io.omnisql.router.commit;

import java.util.OptionalLong;

/** Tells which transactions of a group have ended at least {@link Decision#KEPT} ago, without a wall clock. Thread-safe. */
final class AgedTransactions {
    private OptionalLong aged = OptionalLong.empty();
    private OptionalLong waiting = OptionalLong.empty();
    private long waitingSinceNanos;

    /**
     * Returns an id before which all transactions are old enough; empty if none is known yet.
     *
     * @param oldestOpen all transactions before this one had ended at {@code nanos}, a value of {@link System#nanoTime}
     */
    synchronized OptionalLong before(long oldestOpen, long nanos) {
        if (waiting.isEmpty() || nanos - waitingSinceNanos >= Decision.KEPT.toNanos()) {
            aged = waiting;
            waiting = OptionalLong.of(oldestOpen);
            waitingSinceNanos = nanos;
        }
        return aged;
    }
}
