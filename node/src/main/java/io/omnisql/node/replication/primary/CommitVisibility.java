package io.omnisql.node.replication.primary;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Waits until decided commits are visible on the primary. A standby can be faster than the committing session. Thread-safe. */
final class CommitVisibility {
    private static final Duration POLL = Duration.ofNanos(200_000);

    private List<Integer> unchecked = new ArrayList<>(); // Guarded by this, like the next field.
    private boolean isChecking;

    /** A commit is decided. */
    synchronized void decided(int transaction) {
        unchecked.add(transaction);
    }

    /** Whether all commits that were decided so far are known to be visible. */
    synchronized boolean isCurrent() {
        return unchecked.isEmpty() && !isChecking;
    }

    /** Returns when all commits that were decided before the call are visible. One thread at a time. */
    void await(ReconnectingSession session) throws IOException, InterruptedException {
        List<Integer> waiting;
        synchronized (this) {
            waiting = unchecked;
            unchecked = new ArrayList<>();
            isChecking = true;
        }
        for (int attempt = 0; !waiting.isEmpty(); attempt++) {
            TimeUnit.NANOSECONDS.sleep(Math.min(attempt, 100) * POLL.toNanos());
            waiting.removeIf(hasEnded(session.single("SELECT pg_current_snapshot()")));
        }
        synchronized (this) {
            isChecking = false;
        }
    }

    /** Reads a snapshot in the form {@code xmin:xmax:running,…}. Its ids have 64 bits, of which the WAL has the lower half. */
    static Predicate<Integer> hasEnded(String snapshot) {
        String[] parts = snapshot.split(":", -1);
        int xmax = (int) Long.parseLong(parts[1]);
        Set<Integer> running = Stream.of(parts[2].split(",", -1))
                .filter(id -> !id.isEmpty())
                .map(id -> (int) Long.parseLong(id))
                .collect(Collectors.toSet());
        return transaction -> transaction - xmax < 0 && !running.contains(transaction);
    }
}
