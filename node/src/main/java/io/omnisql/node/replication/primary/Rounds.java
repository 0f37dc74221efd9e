package io.omnisql.node.replication.primary;

import io.omnisql.base.concurrent.Timers;
import io.omnisql.postgres.server.PostgresServer;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Lets concurrent callers share one piece of blocking work on a session of the node. Each caller is served by a round that begins after
 * its call. The rounds run on their own thread; after a failure or {@link #close} all callers fail.
 */
final class Rounds implements AutoCloseable {
    private final ReconnectingSession session;
    private final Work work;
    private final Duration period;
    private final Thread thread;

    // Guarded by this.
    private @Nullable CompletableFuture<Void> next;
    private @Nullable IOException failure;

    /** One round. */
    @FunctionalInterface
    interface Work {
        void run(ReconnectingSession session) throws IOException, InterruptedException;
    }

    /** @param period a round also runs after this time without one; zero for never */
    Rounds(String name, PostgresServer server, Duration period, Work work) {
        this.session = new ReconnectingSession(server);
        this.work = work;
        this.period = period;
        this.thread = Thread.ofPlatform().name(name).daemon().unstarted(this::run);
    }

    void start() {
        thread.start();
    }

    synchronized CompletableFuture<Void> request() {
        if (failure != null) {
            return CompletableFuture.failedFuture(failure);
        }
        if (next == null) {
            next = new CompletableFuture<>();
            notifyAll();
        }
        return next.copy();
    }

    /** Why the rounds have ended; null while they run. */
    synchronized @Nullable IOException failure() {
        return failure;
    }

    private synchronized CompletableFuture<Void> take() throws InterruptedException {
        boolean isDue = false;
        while (next == null && !isDue) {
            wait(period.isZero() ? 0 : Timers.about(period).toMillis());
            isDue = !period.isZero();
        }
        CompletableFuture<Void> taken = next == null ? new CompletableFuture<>() : next;
        next = null;
        return taken;
    }

    private void run() {
        var round = new CompletableFuture<Void>();
        try (session) {
            String _ = session.single("SELECT 1"); // Logs in before clients can use up what a login needs.
            while (failure() == null) {
                round = take();
                work.run(session);
                round.complete(null);
            }
        } catch (IOException | InterruptedException | RuntimeException e) {
            round.completeExceptionally(fail(new IOException("The primary is not available: " + e.getMessage(), e)));
        }
    }

    /** Returns the first cause: after {@link #close} the work only reports that it was interrupted. */
    private IOException fail(IOException cause) {
        CompletableFuture<Void> waiting;
        IOException first;
        synchronized (this) {
            first = failure == null ? cause : failure;
            failure = first;
            waiting = next;
            next = null;
        }
        if (waiting != null) {
            waiting.completeExceptionally(first);
        }
        return first;
    }

    @Override
    public void close() {
        IOException _ = fail(new IOException("The primary's term has ended"));
        thread.interrupt();
    }
}
