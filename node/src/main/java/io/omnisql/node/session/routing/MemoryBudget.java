package io.omnisql.node.session.routing;

import java.util.concurrent.atomic.AtomicLong;

/** Counts the heap memory that all sessions together use for one purpose. Thread-safe. */
public final class MemoryBudget {
    private final long bytesMax;
    private final AtomicLong used = new AtomicLong();

    /** A budget of which nothing is used. */
    public MemoryBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** The size of the budget. */
    public long bytesMax() {
        return bytesMax;
    }

    /** Counts the bytes as used if they fit. */
    public boolean tryReserve(long bytes) {
        if (used.addAndGet(bytes) <= bytesMax) {
            return true;
        }
        add(-bytes);
        return false;
    }

    /** Counts bytes that are in use already, or gives bytes back if the number is negative. */
    public void add(long bytes) {
        if (bytes != 0) {
            used.addAndGet(bytes);
        }
    }

    boolean isExhausted() {
        return used.get() >= bytesMax;
    }
}
