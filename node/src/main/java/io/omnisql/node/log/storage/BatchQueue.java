package io.omnisql.node.log.storage;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The batches that the log's thread has not yet written. Bounded in bytes; {@link #add} waits a limited time. Thread-safe. */
final class BatchQueue {
    /** A write counts as stalled only after at least this many checks. */
    private static final int CHECKS_MIN = 10;

    private final Deque<GroupWriter.Batch> waiting = new ArrayDeque<>();
    private final WalSettings settings;
    private long waitingBytes;
    private boolean isUnderWay;
    private long underWayNanos;
    private long seenNanos;
    private boolean finishing;
    private boolean refusing;

    BatchQueue(WalSettings settings) {
        this.settings = settings;
    }

    /**
     * Adds a batch. Waits while more than {@link WalSettings#queueBytesMax} wait. After a failure it drops the batch, which is then
     * never acknowledged.
     *
     * @throws IOException when the queue had no space in time, or one group takes longer than {@link WalSettings#stallMillisMax}
     */
    synchronized void add(GroupWriter.Batch batch) throws IOException {
        requireAnswer(System.nanoTime());
        awaitCapacity();
        if (finishing) {
            throw new IllegalStateException("The log is closed");
        }
        if (!refusing) {
            waiting.addLast(batch);
            waitingBytes += batch.bodyBytes();
            notifyAll();
        }
    }

    /** Whether {@link #add} would wait now. */
    synchronized boolean isFull() {
        return waitingBytes > settings.queueBytesMax() && !refusing && !finishing;
    }

    /** Whether a batch waits. */
    synchronized boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    /**
     * Throws when the disk has not finished the current group in time, even if the queue has space. Otherwise a node whose disk
     * hangs would remain the leader, or keep the highest ballot, forever. The time between two checks counts only up to a tenth of
     * the limit: if the whole machine was suspended, the disk was suspended too.
     */
    private void requireAnswer(long now) throws IOException {
        if (!isUnderWay || refusing) {
            return;
        }
        long mostNanos = TimeUnit.MILLISECONDS.toNanos(settings.stallMillisMax());
        underWayNanos += Math.min(now - seenNanos, mostNanos / CHECKS_MIN);
        seenNanos = now;
        if (underWayNanos > mostNanos) {
            throw new IOException("The disk has not answered for " + settings.stallMillisMax() + " ms");
        }
    }

    /** The group that {@link #take} returned last is written. */
    synchronized void written() {
        isUnderWay = false;
    }

    private void awaitCapacity() throws IOException {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(settings.stallMillisMax());
        boolean interrupted = false;
        while (isFull()) {
            long nanosLeft = deadline - System.nanoTime();
            if (nanosLeft <= 0) {
                throw new IOException("The queue of the log had no space within " + settings.stallMillisMax() + " ms: "
                        + waitingBytes + " bytes wait");
            }
            try {
                TimeUnit.NANOSECONDS.timedWait(this, nanosLeft);
            } catch (InterruptedException again) {
                interrupted = true; // An interrupt must not lose a batch; the wait is bounded.
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits for a batch, and returns it with more up to {@link WalSettings#groupBytesMax}. Empty when the queue is finished. */
    synchronized List<GroupWriter.Batch> take() throws InterruptedException {
        while (waiting.isEmpty() && !finishing) {
            wait();
        }
        List<GroupWriter.Batch> group = new ArrayList<>();
        long bytes = 0;
        while (!waiting.isEmpty()
                && (group.isEmpty() || bytes + waiting.peekFirst().bodyBytes() <= settings.groupBytesMax())) {
            GroupWriter.Batch batch = waiting.removeFirst();
            bytes += batch.bodyBytes();
            group.add(batch);
        }
        waitingBytes -= bytes;
        isUnderWay = !group.isEmpty();
        underWayNanos = 0;
        seenNanos = System.nanoTime();
        notifyAll();
        return group;
    }

    /** Closes the queue: {@link #add} fails from now on. */
    synchronized void finish() {
        finishing = true;
        notifyAll();
    }

    /** Drops all waiting and all future batches. */
    synchronized void refuseAll() {
        refusing = true;
        waiting.clear();
        waitingBytes = 0;
        notifyAll();
    }
}
