package io.omnisql.node.apply;

import io.omnisql.node.replica.DurableLog;
import io.omnisql.omnipaxos.Entry;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * A queue of decided entries that wait for PostgreSQL, bounded in memory. Entries that do not fit are dropped, and read from the log when
 * they are due. Thread-safe; only one thread takes entries.
 */
final class ApplyQueue {
    private static final long DURABLE_POLL_MILLIS = 10;

    /**
     * How long an entry waits for others to share its transaction, if no client of this node waits for it; and how many entries end this
     * wait.
     */
    private static final Duration GROUPING_WAIT = Duration.ofMillis(50);

    private static final int GROUPING_ENTRIES = 64;

    private final ArrayDeque<Chunk> chunks = new ArrayDeque<>();
    private final DurableLog log;
    private final long bytesMax;
    private final long readBytesMax;
    private final BooleanSupplier isUrgent;
    private final long groupingNanos;
    private long bytes;
    private long decidedIndex;
    private long enough; // The decided index that ends the taking thread's wait early.
    private final CountDownLatch closed = new CountDownLatch(1);
    private boolean isClosed;

    /**
     * Creates an empty queue.
     *
     * @param isUrgent whether a client waits for an entry's effect. Call {@link #nudge} when this becomes true, unless that entry is still
     *     to be added
     */
    ApplyQueue(DurableLog log, long bytesMax, long readBytesMax, BooleanSupplier isUrgent) {
        this(log, bytesMax, readBytesMax, isUrgent, GROUPING_WAIT);
    }

    /** Creates a queue with another time that entries wait for others. */
    ApplyQueue(DurableLog log, long bytesMax, long readBytesMax, BooleanSupplier isUrgent, Duration groupingWait) {
        this.isUrgent = isUrgent;
        this.groupingNanos = groupingWait.toNanos();
        this.log = log;
        this.bytesMax = bytesMax;
        this.readBytesMax = readBytesMax;
    }

    /** Consecutive entries from a slot on, with their size and their time of arrival. */
    private record Chunk(long from, List<Entry> entries, long bytes, long cameNanos) {
        long until() {
            return from + entries.size();
        }
    }

    /** Records that entries are decided. Keeps them in memory if there is room. */
    synchronized void add(long from, List<Entry> entries) {
        long weight = 0;
        for (Entry entry : entries) {
            weight += entry.sizeBytes();
        }
        decidedIndex = Math.max(decidedIndex, from + entries.size());
        if (bytes + weight <= bytesMax) {
            chunks.add(new Chunk(from, entries, weight, System.nanoTime()));
            bytes += weight;
        }
        if (decidedIndex >= enough || isUrgent.getAsBoolean()) {
            notifyAll();
        }
    }

    /** Size of the entries in memory. */
    synchronized long bytes() {
        return bytes;
    }

    /** Index below which all entries are known to be decided. */
    synchronized long decidedIndex() {
        return decidedIndex;
    }

    /** Closes the queue and wakes up the taking thread. */
    synchronized void close() {
        isClosed = true;
        closed.countDown();
        notifyAll();
    }

    /** Wakes up the taking thread, so that it checks its conditions again. */
    synchronized void nudge() {
        notifyAll();
    }

    /**
     * Returns entries from {@code position} on, at most {@code countMax}; blocks until there is one. Returns an empty list only if the
     * queue is closed or {@code isWanted} is false, which is checked before each wait and after {@link #nudge}.
     */
    List<Entry> take(long position, int countMax, BooleanSupplier isWanted) throws IOException, InterruptedException {
        while (true) {
            long until;
            synchronized (this) {
                while (decidedIndex <= position && !isClosed && isWanted.getAsBoolean()) {
                    wait();
                }
                if (isClosed || !isWanted.getAsBoolean()) {
                    return List.of();
                }
                awaitMoreEntries(position, isWanted);
                List<Entry> waiting = takeFromMemory(position, countMax);
                if (!waiting.isEmpty()) {
                    return waiting;
                }
                until = chunks.isEmpty() ? decidedIndex : chunks.element().from();
            }
            List<Entry> read = log.read(position, Math.min(until, position + countMax), readBytesMax);
            if (!read.isEmpty()) {
                return read;
            }
            awaitDurable();
        }
    }

    /**
     * Waits for more entries: a transaction for each entry would cost PostgreSQL and this process more than the entries do. The caller
     * holds the monitor.
     */
    private void awaitMoreEntries(long position, BooleanSupplier isWanted) throws InterruptedException {
        dropBelow(position);
        enough = position + GROUPING_ENTRIES;
        try {
            while (!isClosed && isWanted.getAsBoolean() && !isUrgent.getAsBoolean() && !chunks.isEmpty()) {
                long left = chunks.element().cameNanos() + groupingNanos - System.nanoTime();
                if (left <= 0 || decidedIndex >= enough) {
                    return;
                }
                TimeUnit.NANOSECONDS.timedWait(this, left);
            }
        } finally {
            enough = 0;
        }
    }

    private List<Entry> takeFromMemory(long position, int countMax) {
        dropBelow(position);
        var taken = new ArrayList<Entry>();
        long next = position;
        for (Chunk chunk : chunks) {
            if (chunk.from() > next || taken.size() >= countMax) {
                break;
            }
            int at = Math.toIntExact(next - chunk.from());
            int count = Math.min(chunk.entries().size() - at, countMax - taken.size());
            taken.addAll(chunk.entries().subList(at, at + count));
            next += count;
        }
        return taken;
    }

    private void dropBelow(long position) {
        while (!chunks.isEmpty() && chunks.element().until() <= position) {
            bytes -= chunks.remove().bytes();
        }
    }

    /** Waits a moment: an entry may be decided before this node's own disk has it. */
    private void awaitDurable() throws InterruptedException {
        var _ = closed.await(DURABLE_POLL_MILLIS, TimeUnit.MILLISECONDS);
    }
}
