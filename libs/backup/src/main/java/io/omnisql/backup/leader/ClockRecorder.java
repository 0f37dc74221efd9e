package io.omnisql.backup.leader;

import io.omnisql.backup.archive.ClockOffset;
import io.omnisql.backup.archive.ClockRecords;
import io.omnisql.backup.archive.WalPosition;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Records the offset of the leader's clock during one term, whenever it changes. The WAL between the readings around a change gets both
 * offsets. Positions are in bytes. Not thread-safe.
 */
final class ClockRecorder {
    private static final long PRECISION_MILLIS = 1000;
    private static final int UNSTORED_MAX = 256;

    /** After all clocks have jumped together, as when their machine wakes up, the leader sees the former times of the others so long. */
    private static final Duration STALE_MAX = Duration.ofSeconds(15);

    private final Cluster.Timeline timeline;
    private final Reading first;
    private final Deque<Change> unstored = new ArrayDeque<>();
    private Reading last;
    private ClockOffset offset;

    /** That of the newest change. It has several offsets until a reading confirms {@link #offset}. */
    private ClockOffset recorded;

    private @Nullable Departure departure;

    /** The number of the next entry; 0 until the archive's entries are known. */
    private long number;

    /**
     * A comparison of the clocks.
     *
     * @param decided the end of the decided WAL just before it
     * @param nanos {@link System#nanoTime} when the leader's clock showed {@code own}
     */
    record Reading(long decided, ClockOffset offset, Instant own, long nanos) {}

    private record Change(long from, ClockOffset offset) {}

    /** The clock seemed to leave this offset after this position, as a reading found at this {@link System#nanoTime}. */
    private record Departure(long from, ClockOffset offset, long nanos) {}

    ClockRecorder(Cluster.Timeline timeline, Reading first) {
        this.timeline = timeline;
        this.first = first;
        this.last = first;
        this.offset = first.offset;
        this.recorded = first.offset;
    }

    /** Takes the next reading. Does not block. */
    void observe(Reading reading) {
        Departure recent = departure;
        if (isNear(reading.offset, offset)) {
            if (!recorded.equals(offset)) {
                add(reading.decided, offset);
            }
        } else if (recent != null && isRefutedBy(recent, reading)) {
            departure = null;
            offset = recent.offset;
            add(recent.from, offset);
        } else {
            departure = recorded.equals(offset) ? new Departure(last.decided, offset, reading.nanos) : null;
            offset = reading.offset;
            add(last.decided, recorded.or(offset));
        }
        last = reading;
    }

    /** If the former offset is soon back without a jump of the own clock, only the knowledge of the other clocks was wrong. */
    private boolean isRefutedBy(Departure recent, Reading reading) {
        Duration jump = Duration.between(last.own, reading.own).minusNanos(reading.nanos - last.nanos);
        return isNear(reading.offset, recent.offset)
                && reading.nanos - recent.nanos <= STALE_MAX.toNanos()
                && jump.abs().toMillis() <= PRECISION_MILLIS;
    }

    private static boolean isNear(ClockOffset one, ClockOffset other) {
        return Math.abs(one.minMillis() - other.minMillis()) <= PRECISION_MILLIS
                && Math.abs(one.maxMillis() - other.maxMillis()) <= PRECISION_MILLIS;
    }

    private void add(long from, ClockOffset changed) {
        if (unstored.size() >= UNSTORED_MAX) {
            Change newer = unstored.removeLast();
            Change older = unstored.removeLast();
            unstored.add(new Change(Math.min(older.from, newer.from), older.offset.or(newer.offset)));
        }
        unstored.add(new Change(from, changed));
        recorded = changed;
    }

    /**
     * Stores the changes. After a failure the next call continues.
     *
     * @param inherited where the archive ended when the term began
     */
    void store(ClockRecords records, long inherited) throws IOException {
        if (number == 0) {
            List<ClockRecords.Entry> earlier = records.list().stream()
                    .filter(entry -> entry.timeline() == timeline.id())
                    .toList();
            Optional<ClockRecords.Entry> newest = earlier.reversed().stream().findFirst();
            begin(newest.map(ClockRecords.Entry::offset).orElse(ClockOffset.NONE), inherited);
            number = newest.map(ClockRecords.Entry::number).orElse(0L) + 1;
        }
        while (!unstored.isEmpty()) {
            Change change = unstored.element();
            records.put(new ClockRecords.Entry(timeline.id(), number, new WalPosition(change.from), change.offset));
            unstored.remove();
            number++;
        }
    }

    /** A node may continue its own timeline, as after a reboot that has changed its clock. */
    private void begin(ClockOffset former, long inherited) {
        if (former.equals(first.offset)) {
            return;
        }
        if (inherited <= timeline.start()) {
            unstored.addFirst(new Change(timeline.start(), first.offset));
        } else {
            unstored.addFirst(new Change(first.decided, first.offset));
            unstored.addFirst(new Change(inherited, former.or(first.offset)));
        }
    }
}
