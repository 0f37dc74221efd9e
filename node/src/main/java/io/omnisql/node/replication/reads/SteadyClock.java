package io.omnisql.node.replication.reads;

import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The time of this machine in nanoseconds, to measure how long ago something happened. It never goes back. Unlike {@link System#nanoTime},
 * it also advances while the machine is suspended, because it adds the time that the wall clock has gained. When the wall clock is set
 * forward, events only look older than they are. The origin is arbitrary, so values of different machines cannot be compared. Thread-safe.
 */
public final class SteadyClock implements LongSupplier {
    /** A smaller loss of the wall clock may come from the time between the two readings. */
    private static final long SET_BACK_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(1);

    private final LongSupplier monotonic;
    private final LongSupplier calendar;
    private volatile Offset offset;

    /** How far the wall clock is ahead of the monotonic one, and the sum of all rises of that. */
    private record Offset(long nanos, long gainedNanos) {
        boolean fits(long measuredNanos) {
            return measuredNanos <= nanos && nanos - measuredNanos < SET_BACK_NANOS_MIN;
        }
    }

    /** The clock of this machine. */
    public SteadyClock() {
        this(System::nanoTime, SteadyClock::calendarNanos);
    }

    /** Both clocks count nanoseconds; their origins may differ. */
    SteadyClock(LongSupplier monotonic, LongSupplier calendar) {
        this.monotonic = monotonic;
        this.calendar = calendar;
        this.offset = new Offset(calendar.getAsLong() - monotonic.getAsLong(), 0);
    }

    private static long calendarNanos() {
        Instant now = Instant.now();
        return TimeUnit.SECONDS.toNanos(now.getEpochSecond()) + now.getNano();
    }

    @Override
    public long getAsLong() {
        long now = monotonic.getAsLong();
        long measuredNanos = calendar.getAsLong() - now;
        Offset known = offset;
        return now + (known.fits(measuredNanos) ? known : follow(measuredNanos)).gainedNanos;
    }

    /** The offset also follows a wall clock that is set back, because that would hide a later suspension. */
    private synchronized Offset follow(long measuredNanos) {
        Offset known = offset;
        if (!known.fits(measuredNanos)) {
            offset = new Offset(measuredNanos, known.gainedNanos + Math.max(0, measuredNanos - known.nanos));
        }
        return offset;
    }
}
