package io.omnisql.node.cluster.transport;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Supplier;

/**
 * Limits the handshakes that this node has open at one peer. After a failover all sessions dial the new leader at once, and its
 * {@link PeerPort} would close connections of members as if they were those of strangers. Thread-safe.
 */
final class DialQueue {
    /** Eight members with so many handshakes, and their links, stay below {@link PeerPort#UNVERIFIED_MAX}. */
    static final int HANDSHAKES_MAX = 28;

    private static final int WAITING_MAX = 32_768;

    /** A session has given up by then, so the queue for a silent peer empties. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(30);

    private final Deque<Runnable> waiting = new ArrayDeque<>(); // Guarded by this.
    private int handshakes; // Guarded by this.

    /** Runs the dial on this loop, now or when an earlier one has ended. Fails if the wait would be, or was, too long. */
    <T> Future<T> run(Context loop, Supplier<Future<T>> dial) {
        Promise<T> dialled = Promise.promise();
        long queuedNanos = System.nanoTime();
        synchronized (this) {
            if (handshakes == HANDSHAKES_MAX) {
                if (waiting.size() == WAITING_MAX) {
                    return tooMany();
                }
                waiting.add(() -> loop.runOnContext(ignored -> {
                    boolean isLate = System.nanoTime() - queuedNanos > WAIT_MAX.toNanos();
                    var _ = begin(isLate ? DialQueue::tooMany : dial).onComplete(dialled);
                }));
                return dialled.future();
            }
            handshakes++;
        }
        return begin(dial);
    }

    private <T> Future<T> begin(Supplier<Future<T>> dial) {
        try {
            return dial.get().andThen(ended -> passOn());
        } catch (IllegalStateException transportClosed) {
            passOn();
            return Future.failedFuture(transportClosed);
        }
    }

    private void passOn() {
        Runnable next;
        synchronized (this) {
            next = waiting.poll();
            if (next == null) {
                handshakes--;
                return;
            }
        }
        next.run();
    }

    private static <T> Future<T> tooMany() {
        return Future.failedFuture(new IOException("Too many connections to this peer wait for their handshake"));
    }
}
