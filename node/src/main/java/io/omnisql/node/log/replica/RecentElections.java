package io.omnisql.node.log.replica;

import io.omnisql.omnipaxos.Ballot;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/** Counts the elections and handovers that this node has seen in the last ten minutes. Thread-safe. */
final class RecentElections {
    private static final long WINDOW_NANOS = Duration.ofMinutes(10).toNanos();
    private static final int COUNT_MAX = 1_000;

    private final Deque<Long> timesNanos = new ArrayDeque<>();

    /** The candidates of one election have the same number. The first ballot of a configuration replaces no leader. */
    synchronized void promised(Ballot before, Ballot after, long nowNanos) {
        if (!before.isNone()
                && after.configurationId() == before.configurationId()
                && after.number() > before.number()) {
            timesNanos.add(nowNanos);
        }
        if (timesNanos.size() > COUNT_MAX) {
            timesNanos.remove();
        }
    }

    synchronized int count(long nowNanos) {
        timesNanos.removeIf(nanos -> nowNanos - nanos > WINDOW_NANOS);
        return timesNanos.size();
    }
}
