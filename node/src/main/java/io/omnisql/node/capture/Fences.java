package io.omnisql.node.capture;

import io.omnisql.node.capture.CaptureException.Reason;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Matches callers that wait for a fence with the fences that arrive from the change stream, and requests the WAL flushes that they need.
 * Thread-safe. Futures are completed outside the lock, by the stream's thread or before {@link #await} returns.
 */
final class Fences {
    private final Map<Long, Waiter> waiting = new HashMap<>();
    private final Queue<Waiter> byFlush = new ArrayDeque<>();
    private final Queue<Barrier> barriers = new ArrayDeque<>();
    /** Fences that arrived before a caller waited for them. This can happen because other commits flush the WAL, too. */
    private final Map<Long, Outcome> unclaimed = new HashMap<>();

    private boolean isConnected;
    private boolean isFlushWanted;
    private long nextFlush = 1;

    /** @param flush number of the first flush that certainly includes the fence */
    private record Waiter(long fence, long flush, CompletableFuture<CapturedTransaction> future) {}

    /** A caller that waits for all WAL before a flush. */
    private record Barrier(long flush, CompletableFuture<Void> future) {}

    /** The result for the transaction of a fence. Exactly one of the components is null. */
    private record Outcome(
            @Nullable CapturedTransaction captured,
            @Nullable CaptureException failure) {
        void complete(CompletableFuture<CapturedTransaction> future) {
            if (captured != null) {
                future.complete(captured);
            } else if (failure != null) {
                future.completeExceptionally(failure);
            }
        }

        /** Releases a result that no caller will request. */
        void discard() {
            if (captured != null) {
                captured.close();
            }
        }
    }

    CompletionStage<CapturedTransaction> await(long fence) {
        var future = new CompletableFuture<CapturedTransaction>();
        Outcome outcome;
        synchronized (this) {
            outcome = isConnected ? unclaimed.remove(fence) : lost();
            if (outcome == null) {
                var waiter = new Waiter(fence, nextFlush, future);
                if (waiting.putIfAbsent(fence, waiter) != null) {
                    throw new IllegalArgumentException("Fence " + fence + " is awaited already");
                }
                byFlush.add(waiter);
                isFlushWanted = true;
                notifyAll();
                return future;
            }
        }
        outcome.complete(future);
        return future;
    }

    /** Completes when all WAL that exists now has arrived, or when the stream is not connected. */
    synchronized CompletionStage<Void> catchUp() {
        if (!isConnected) {
            return CompletableFuture.completedFuture(null);
        }
        var barrier = new Barrier(nextFlush, new CompletableFuture<>());
        barriers.add(barrier);
        isFlushWanted = true;
        notifyAll();
        return barrier.future();
    }

    /** Waits until a caller needs a flush. Returns the number of the flush, or 0 if callers still wait for earlier ones after the timeout. */
    synchronized long awaitFlush(Duration timeout) throws InterruptedException {
        while (!isFlushWanted) {
            wait(isAwaited() ? timeout.toMillis() : 0);
            if (!isFlushWanted && isAwaited()) {
                return 0;
            }
        }
        isFlushWanted = false;
        return nextFlush++;
    }

    private boolean isAwaited() {
        return !waiting.isEmpty() || !barriers.isEmpty();
    }

    void captured(CapturedTransaction captured) {
        arrived(captured.fence(), new Outcome(captured, null));
    }

    void tooLarge(long fence) {
        String message =
                "the transaction cannot be replicated: it has a row above the size limit, or too many changes or savepoints";
        arrived(fence, new Outcome(null, new CaptureException(Reason.TOO_LARGE, message)));
    }

    /** Discards the result of a transaction that ended, because no caller will request it. */
    synchronized void forget(long fence) {
        Outcome forgotten = unclaimed.remove(fence);
        if (forgotten != null) {
            forgotten.discard();
        }
    }

    /**
     * Called when all WAL before this flush has arrived. Fences before the flush that have not arrived will never arrive, so their callers
     * fail.
     */
    void flushed(long flush) {
        var missing = new ArrayList<Waiter>();
        synchronized (this) {
            for (Waiter first = byFlush.peek(); first != null && first.flush() <= flush; first = byFlush.peek()) {
                byFlush.remove();
                if (waiting.remove(first.fence(), first)) {
                    missing.add(first);
                }
            }
        }
        fail(missing, Reason.TRANSACTION_ENDED, "the transaction ended before it was replicated");
        passBarriers(flush);
    }

    private void passBarriers(long flush) {
        var passed = new ArrayList<Barrier>();
        synchronized (this) {
            while (!barriers.isEmpty() && barriers.element().flush() <= flush) {
                passed.add(barriers.remove());
            }
        }
        passed.forEach(barrier -> barrier.future().complete(null));
    }

    synchronized void connected() {
        isConnected = true;
        notifyAll();
    }

    /** Fails all waiting callers. Returns whether the stream was connected. */
    boolean disconnected() {
        List<Waiter> failed;
        boolean wasConnected;
        synchronized (this) {
            wasConnected = isConnected;
            isConnected = false;
            isFlushWanted = false;
            failed = List.copyOf(waiting.values());
            waiting.clear();
            byFlush.clear();
            unclaimed.values().forEach(Outcome::discard);
            unclaimed.clear();
        }
        failed.forEach(waiter -> lost().complete(waiter.future()));
        passBarriers(Long.MAX_VALUE);
        return wasConnected;
    }

    synchronized boolean isConnected() {
        return isConnected;
    }

    private void arrived(long fence, Outcome outcome) {
        Waiter waiter;
        synchronized (this) {
            waiter = waiting.remove(fence);
            if (waiter == null) {
                unclaimed.put(fence, outcome);
                return;
            }
        }
        outcome.complete(waiter.future());
    }

    private static void fail(List<Waiter> waiters, Reason reason, String message) {
        waiters.forEach(waiter -> waiter.future().completeExceptionally(new CaptureException(reason, message)));
    }

    private static Outcome lost() {
        String message = "the connection that captures changes was lost; repeat the transaction";
        return new Outcome(null, new CaptureException(Reason.STREAM_LOST, message));
    }
}
