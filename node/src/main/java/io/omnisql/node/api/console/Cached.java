package io.omnisql.node.api.console;

import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A response that all pages share for a time, so that their number does not change the work. Thread-safe. */
final class Cached {
    private final Duration ageMax;
    private byte @Nullable [] json;
    private volatile long madeNanos = System.nanoTime();

    Cached(Duration ageMax) {
        this.ageMax = ageMax;
    }

    /** The response. If it is too old, one caller makes a new one while the others wait. */
    synchronized byte[] get(Supplier<byte[]> maker) {
        long asked = System.nanoTime();
        if (json == null || isOld()) {
            json = maker.get();
            // Counts from the start, so that a page that polls at this interval gets no response twice. A slow one
            // lasts half of it.
            madeNanos = Math.max(asked, System.nanoTime() - ageMax.toNanos() / 2);
        }
        return json;
    }

    boolean isOld() {
        return System.nanoTime() - madeNanos >= ageMax.toNanos();
    }
}
