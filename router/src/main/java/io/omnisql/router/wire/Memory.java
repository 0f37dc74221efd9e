package io.omnisql.router.wire;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.util.concurrent.atomic.AtomicLong;

/** Limits the memory for the messages, prepared statements and portals of all sessions. Thread-safe. */
public final class Memory {
    private static final long FREE_BYTES = 128 << 10;

    private final long bytesMax = Runtime.getRuntime().maxMemory() / 2;
    private final AtomicLong used = new AtomicLong();

    /** The share of one session. */
    public final class Account {
        private long held;

        /** Changes it; false if there is too little memory. Less always succeeds. */
        @CanIgnoreReturnValue
        public boolean set(long bytes) {
            long change = Math.max(bytes, FREE_BYTES) - Math.max(held, FREE_BYTES);
            if (change != 0 && used.addAndGet(change) > bytesMax && change > 0) {
                used.addAndGet(-change);
                return false;
            }
            held = bytes;
            return true;
        }

        /** As {@link #set}, with the difference. */
        public boolean add(long bytes) {
            return set(held + bytes);
        }
    }
}
