package io.omnisql.node.log.storage;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Prepares the file of the next segment and deletes segments that nobody needs. Both happen one after the other in the background,
 * so the log does not wait for them.
 */
final class SpareSegment implements Closeable {
    private static final Logger LOG = Logger.getLogger(SpareSegment.class);

    /** A log that needs the next segment within this time takes a bulk load. The zeros would double its writes, and save little. */
    private static final Duration FILL_DELAY = Duration.ofSeconds(4);

    private final SegmentFolder folder;
    private final int bytes;
    private final ExecutorService background = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().daemon().name("wal-spare").factory());
    private CountDownLatch needed = new CountDownLatch(0);
    private @Nullable CompletableFuture<SegmentFile> next;

    SpareSegment(SegmentFolder folder, int bytes) {
        this.folder = folder;
        this.bytes = bytes;
    }

    /** Starts to prepare a file. Call it once for each {@link #take}. */
    void prepare() {
        CompletableFuture<SegmentFile> prepared = new CompletableFuture<>();
        next = prepared;
        CountDownLatch signal = new CountDownLatch(1);
        needed = signal;
        long fillNanos = System.nanoTime() + FILL_DELAY.toNanos();
        background.execute(() -> prepare(prepared, () -> isNeededBy(signal, fillNanos)));
    }

    private static boolean isNeededBy(CountDownLatch needed, long deadlineNanos) {
        try {
            return needed.await(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    private void prepare(CompletableFuture<SegmentFile> prepared, BooleanSupplier isNeeded) {
        try {
            prepared.complete(folder.createSpare(bytes, isNeeded));
        } catch (IOException | RuntimeException failure) {
            LOG.warnf(failure, "The next segment of the log cannot be prepared, the disk may be full: bytes=%d", bytes);
            prepared.completeExceptionally(failure);
        }
    }

    /** Deletes the segments below {@code firstNeeded} before the next file is prepared. The next call repeats a failed deletion. */
    void deleteSegmentsBelow(long firstNeeded) {
        background.execute(() -> {
            try {
                folder.deleteBelow(firstNeeded);
            } catch (IOException | RuntimeException failure) {
                LOG.warnf(
                        failure,
                        "Segments of the log cannot be deleted, the disk may become full: below=%d",
                        firstNeeded);
            }
        });
    }

    /** Leaves the memory that caches this segment to the database. Only a node that is far behind reads it again. */
    void evict(long number) {
        background.execute(() -> PageCache.evict(folder.path(number)));
    }

    /** Returns the prepared file. If the preparation failed, tries once more; this is safe because the file held no acknowledged data. */
    SegmentFile take() throws IOException {
        CompletableFuture<SegmentFile> prepared = next;
        next = null;
        needed.countDown();
        if (prepared != null) {
            try {
                return prepared.join();
            } catch (CompletionException failure) {
                LOG.debug("Preparing the next segment is tried once more", failure);
            }
        }
        return folder.createSpare(bytes, () -> false);
    }

    @Override
    public void close() throws IOException {
        needed.countDown();
        background.close();
        CompletableFuture<SegmentFile> prepared = next;
        if (prepared == null) {
            return;
        }
        try {
            prepared.join().close();
        } catch (CompletionException failure) {
            LOG.debug("There is no prepared segment to remove", failure);
        }
        folder.deleteSpare();
    }
}
