package io.omnisql.backup.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.opendal.AsyncExecutor;
import org.apache.opendal.AsyncOperator;

/** An operator of OpenDAL with threads of its own. OpenDAL cannot cancel a single request, but closing the client cancels all. */
final class Client implements AutoCloseable {
    private static final int THREADS = 2;

    private final Service service;
    private final AsyncExecutor executor;
    private final AsyncOperator operator;
    private final Set<Runnable> cancellations = ConcurrentHashMap.newKeySet();
    private boolean isClosed; // Guarded by this.

    Client(Service service) throws IOException {
        Optional<Path> folder = service.folder();
        if (folder.isPresent()
                && !Files.isDirectory(folder.get())) { // Backups contain all data and password verifiers.
            Files.createDirectories(
                    folder.get(), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        }
        this.service = service;
        this.executor = AsyncExecutor.createTokioExecutor(THREADS);
        try {
            this.operator = AsyncOperator.of(service.scheme(), service.options(), executor);
        } catch (RuntimeException e) {
            executor.close();
            throw e;
        }
    }

    Service service() {
        return service;
    }

    /** Starts a request. The result fails with {@link TimeoutException} if the client is closed before the answer. */
    synchronized <T> CompletableFuture<T> submit(Function<AsyncOperator, CompletableFuture<T>> request) {
        if (isClosed) {
            return CompletableFuture.failedFuture(new TimeoutException());
        }
        CompletableFuture<T> result = request.apply(operator).copy();
        Runnable cancellation = () -> result.completeExceptionally(new TimeoutException());
        cancellations.add(cancellation);
        return result.whenComplete((_, _) -> cancellations.remove(cancellation));
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        executor.close(); // First, because its tasks use the operator's native memory.
        operator.close();
        cancellations.forEach(Runnable::run);
    }
}
