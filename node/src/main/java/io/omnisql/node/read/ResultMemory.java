package io.omnisql.node.read;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Limits the memory that results of reads may use. A small result needs no reservation. A result that grows larger reserves the size of
 * the largest possible one at once, so that reads never wait for each other in a deadlock. Thread-safe.
 */
final class ResultMemory {
    static final int SMALL_BYTES = 256 << 10;
    private static final int UNIT_BYTES = 1 << 10;

    private final int unitsOfLargest;
    private final Semaphore units;

    /** Creates the limit. There is always memory for at least one result of the largest size. */
    ResultMemory(long bytesMax, int resultBytesMax) {
        unitsOfLargest = Math.ceilDiv(resultBytesMax, UNIT_BYTES);
        units = new Semaphore((int) Math.max(unitsOfLargest, bytesMax / UNIT_BYTES), true);
    }

    /**
     * Creates the reservation for one read.
     *
     * @param deadlineNanos when the read stops waiting for memory, on {@link System#nanoTime}'s clock
     */
    Claim claim(long deadlineNanos) {
        return new Claim(deadlineNanos);
    }

    /** The memory that one read may use until this is closed. Used by one thread at a time. */
    final class Claim implements AutoCloseable {
        private final long deadlineNanos;
        private boolean isLarge;

        private Claim(long deadlineNanos) {
            this.deadlineNanos = deadlineNanos;
        }

        /** Reserves memory if a result of this size needs it, and waits for it. Returns false if there was none until the deadline. */
        boolean covers(long bytes) throws InterruptedException {
            if (!isLarge && bytes > SMALL_BYTES) {
                isLarge = units.tryAcquire(unitsOfLargest, deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
                return isLarge;
            }
            return true;
        }

        @Override
        public void close() {
            if (isLarge) {
                isLarge = false;
                units.release(unitsOfLargest);
            }
        }
    }
}
