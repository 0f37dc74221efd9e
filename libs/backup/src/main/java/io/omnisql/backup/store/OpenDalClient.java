package io.omnisql.backup.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.opendal.AsyncExecutor;
import org.apache.opendal.AsyncOperator;
import org.jspecify.annotations.Nullable;

/**
 * An operator of OpenDAL with threads of its own. OpenDAL cannot cancel a single request, but closing the client cancels all. Its threads
 * also keep a JNI reference to every answer until they end, so a client must be replaced when it {@link #isFull}.
 */
final class OpenDalClient implements AutoCloseable {
    private static final int THREADS = 2;
    private static final long KEPT_BYTES_MAX = 32L << 20;

    /** An estimate for an answer without content, and for each entry of a listing. */
    private static final long SMALL_ANSWER_BYTES = 1024;

    private static final AtomicLong CLOSINGS_BEGUN = new AtomicLong();
    private static final AtomicLong CLOSINGS_ENDED = new AtomicLong();

    private final Service service;
    private final AsyncExecutor executor;
    private final AsyncOperator operator;
    private final Map<Long, CompletableFuture<?>> pending = new ConcurrentHashMap<>();
    private final AtomicLong keptBytes = new AtomicLong();
    private long requests; // Guarded by this.
    private boolean isClosed; // Guarded by this.

    OpenDalClient(Service service) throws IOException {
        Optional<Path> folder = service.folder();
        if (folder.isPresent()
                && !Files.isDirectory(folder.get())) { // Backups contain all data and password verifiers.
            Files.createDirectories(
                    folder.get(), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        }
        OpenDalLibrary.load();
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

    /** Starts a request. The result fails with {@link TimeoutException} after the timeout, which may grow, or if the client is closed. */
    synchronized <T> CompletableFuture<T> submit(
            Supplier<Duration> timeout, Function<AsyncOperator, CompletableFuture<T>> request) {
        if (isClosed) {
            return CompletableFuture.failedFuture(new TimeoutException());
        }
        CompletableFuture<T> result = request.apply(operator).copy();
        Deadline.failWhenLate(result, timeout);
        long number = requests++;
        pending.put(number, result);
        return result.whenComplete((answer, _) -> {
            keptBytes.addAndGet(SMALL_ANSWER_BYTES + contentBytes(answer));
            pending.remove(number);
        });
    }

    private static long contentBytes(@Nullable Object answer) {
        return switch (answer) {
            case byte[] content -> content.length;
            case List<?> entries -> entries.size() * SMALL_ANSWER_BYTES;
            case null, default -> 0;
        };
    }

    /**
     * Tells later whether any client was being closed from now on. All clients of a process share OpenDAL's connections, and a closing
     * one breaks those that it has opened.
     */
    static BooleanSupplier watchClosings() {
        long ended = CLOSINGS_ENDED.get();
        return () -> CLOSINGS_BEGUN.get() > ended;
    }

    boolean isFull() {
        return keptBytes.get() >= KEPT_BYTES_MAX;
    }

    /** Blocks until the requests that were submitted have ended, and closes the client. */
    void closeWhenIdle() {
        CompletableFuture.allOf(pending.values().toArray(CompletableFuture<?>[]::new))
                .handle((_, _) -> this) // Each caller gets the failure of its own request.
                .join()
                .close();
    }

    @Override
    public synchronized void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        CLOSINGS_BEGUN.incrementAndGet();
        executor.close(); // First, because its tasks use the operator's native memory.
        CLOSINGS_ENDED.incrementAndGet();
        operator.close();
        pending.values().forEach(result -> result.completeExceptionally(new TimeoutException()));
    }
}
