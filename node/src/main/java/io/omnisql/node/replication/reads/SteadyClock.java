package io.omnisql.node.replication.reads;

import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The time of this machine in nanoseconds, to measure how long ago something happened. It never goes back. Unlike {@link System#nanoTime},
 * it also advances while the machine is suspended, because it adds the time that the wall clock has gained. When the wall clock is set
 * forward, events only look older than they are. The origin is arbitrary, so values of different machines cannot be compared. Thread-safe.
 */
final class SteadyClock implements LongSupplier {
    private final LongSupplier monotonic;
    private final LongSupplier calendar;
    private long gained = Long.MIN_VALUE;

    SteadyClock() {
        this(System::nanoTime, SteadyClock::calendarNanos);
    }

    /** Both clocks count nanoseconds; their origins may differ. */
    SteadyClock(LongSupplier monotonic, LongSupplier calendar) {
        this.monotonic = monotonic;
        this.calendar = calendar;
    }

    private static long calendarNanos() {
        Instant now = Instant.now();
        return TimeUnit.SECONDS.toNanos(now.getEpochSecond()) + now.getNano();
    }

    @Override
    public synchronized long getAsLong() {
        long now = monotonic.getAsLong();
        gained = Math.max(gained, calendar.getAsLong() - now);
        return now + gained;
    }
}
