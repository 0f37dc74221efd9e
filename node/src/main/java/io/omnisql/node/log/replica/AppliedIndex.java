package io.omnisql.node.log.replica;

import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;

/** The number of entries that this node has applied. Callers can wait for an index. Thread-safe. */
public final class AppliedIndex {
    private final PriorityQueue<Waiter> waiters = new PriorityQueue<>();
    private final int waitersMax;
    private volatile long index;
    private volatile Runnable onWaiter = () -> {};

    /** Creates an index of 0 for which at most {@code waitersMax} callers may wait at once. */
    public AppliedIndex(int waitersMax) {
        this.waitersMax = waitersMax;
    }

    /** Entries applied: an exclusive index. */
    public long get() {
        return index;
    }

    /** Raises the index; ignores a smaller one. Completes the waiting futures on the caller's thread. */
    public void advance(long applied) {
        List<Waiter> ready = new ArrayList<>();
        synchronized (waiters) {
            if (applied <= index) {
                return;
            }
            index = applied;

            while (!waiters.isEmpty() && waiters.peek().index <= applied) {
                ready.add(waiters.poll());
            }
        }
        for (Waiter waiter : ready) {
            waiter.reached.complete(applied);
        }
    }

    /**
     * Completes with the applied index once it is at least {@code awaited}. The caller sets the deadline; completed and cancelled
     * futures are removed. The future fails with {@link IllegalStateException} when too many callers wait.
     */
    public CompletableFuture<Long> await(long awaited) {
        if (awaited <= index) {
            return CompletableFuture.completedFuture(index);
        }
        var waiter = new Waiter(awaited, new CompletableFuture<>());
        synchronized (waiters) {
            if (awaited <= index) {
                return CompletableFuture.completedFuture(index);
            }
            if (waiters.size() >= waitersMax) {
                waiters.removeIf(given -> given.reached.isDone());
            }
            if (waiters.size() >= waitersMax) {
                return CompletableFuture.failedFuture(new IllegalStateException(
                        "More than " + waitersMax + " requests wait for entries to be applied"));
            }
            waiters.add(waiter);
        }
        onWaiter.run();
        return waiter.reached;
    }

    /** Sets a callback that runs whenever a caller has to wait. It runs on that caller's thread, so it must be quick. */
    public void onWaiter(Runnable callback) {
        onWaiter = callback;
    }

    /** Whether a caller waits. May still be true after the last caller has stopped waiting. */
    public boolean isAwaited() {
        synchronized (waiters) {
            return !waiters.isEmpty();
        }
    }

    private record Waiter(long index, CompletableFuture<Long> reached) implements Comparable<Waiter> {
        @Override
        public int compareTo(Waiter other) {
            return Long.compare(index, other.index);
        }
    }
}
