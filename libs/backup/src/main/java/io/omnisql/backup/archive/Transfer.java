package io.omnisql.backup.archive;

import io.omnisql.backup.store.StoreException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;

/** One request for a large object, on a thread of its own. It is repeated a few times, so that one lost connection ends no backup. */
final class Transfer<T> {
    private static final int ATTEMPTS = 4;
    private static final Duration FIRST_PAUSE = Duration.ofMillis(500);

    private final FutureTask<T> task;

    /** The work of a transfer. */
    @FunctionalInterface
    interface Request<T> {
        T send() throws IOException;
    }

    private Transfer(Request<T> request) {
        this.task = new FutureTask<>(() -> repeated(request));
    }

    static <T> Transfer<T> start(Request<T> request) {
        var transfer = new Transfer<>(request);
        Thread.ofPlatform().name("backup-transfer").daemon().start(transfer.task);
        return transfer;
    }

    /** Runs the request on the caller's thread. */
    static <T> T repeated(Request<T> request) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return request.send();
            } catch (StoreException e) {
                boolean mayPass = e.kind() == StoreException.Kind.UNREACHABLE || e.kind() == StoreException.Kind.FAILED;
                if (!mayPass || attempt == ATTEMPTS) {
                    throw e;
                }
                LockSupport.parkNanos(FIRST_PAUSE.toNanos() << (attempt - 1));
            }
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
