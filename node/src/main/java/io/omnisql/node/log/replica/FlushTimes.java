package io.omnisql.node.log.replica;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** The durations of the log's latest flushes. Thread-safe. */
public final class FlushTimes {
    private static final int KEPT = 9;
    private static final int NEEDED = 5;
    private static final long AGE_NANOS_MAX = Duration.ofSeconds(60).toNanos();

    private final Deque<Flush> latest = new ArrayDeque<>();
    private long count;

    private record Flush(Duration taken, long endNanos) {}

    /** A flush has ended now. */
    public synchronized void add(Duration taken, long nowNanos) {
        count++;
        latest.add(new Flush(taken, nowNanos));
        if (latest.size() > KEPT) {
            latest.remove();
        }
    }

    /** The number of flushes so far. */
    public synchronized long count() {
        return count;
    }

    /** The median of the last nine flushes; zero unless five of them have ended in the last minute. */
    public synchronized Duration median(long nowNanos) {
        List<Duration> recent = latest.stream()
                .filter(flush -> nowNanos - flush.endNanos <= AGE_NANOS_MAX)
                .map(Flush::taken)
                .sorted()
                .toList();
        return recent.size() < NEEDED ? Duration.ZERO : recent.get(recent.size() / 2);
    }
}
