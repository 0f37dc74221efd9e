package io.omnisql.backup.archive;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A request to the store that runs in the background. Its caller bounds how many run at a time. */
final class Transfer<T> {
    private static final Executor THREADS = Executors.newCachedThreadPool(
            Thread.ofPlatform().name("backup-transfer").daemon().factory());

    private final FutureTask<T> task;

    /** The work of a transfer. */
    @FunctionalInterface
    interface Request<T> {
        T send() throws IOException;
    }

    private Transfer(Request<T> request) {
        this.task = new FutureTask<>(request::send);
    }

    static <T> Transfer<T> start(Request<T> request) {
        var transfer = new Transfer<>(request);
        THREADS.execute(transfer.task);
        return transfer;
    }

    /** Waits until {@link System#nanoTime} reaches the deadline, at most. Returns whether {@link #await} would end at once. */
    boolean endsBefore(long deadlineNanos) {
        try {
            T _ = task.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        } catch (ExecutionException | TimeoutException _) {
            return task.isDone();
        }
    }

    T await() throws IOException {
        try {
            return task.get();
        } catch (InterruptedException e) {
            cancel();
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("The transfer was cancelled");
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
        }
    }

    void cancel() {
        task.cancel(true);
    }
}
