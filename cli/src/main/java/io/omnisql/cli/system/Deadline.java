package io.omnisql.cli.system;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** The end of a wait, for loops that poll a condition. */
public record Deadline(long nanos) {
    /** The deadline that is this far from now. */
    public static Deadline after(Duration time) {
        return new Deadline(System.nanoTime() + time.toNanos());
    }

    /** Waits before the next attempt. Returns false at once if the time is over. */
    public boolean pause(Duration interval) {
        if (System.nanoTime() - nanos >= 0) {
            return false;
        }
        LockSupport.parkNanos(interval.toNanos());
        return true;
    }
}
