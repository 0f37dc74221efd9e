package io.omnisql.node.log.replica;

import java.io.IOException;
import java.time.Duration;

/** Disk activity of the log, for metrics and trimming. Thread-safe. */
public interface LogActivity {
    /** Sets the listener that is notified of every group that becomes durable. */
    void setListener(Listener listener);

    /** The disk space of the log's files. Asks the disk, so it may block. */
    DiskUse diskUse() throws IOException;

    /** The entries that the log still holds. Asks the disk, so it may block. */
    Retained retained() throws IOException;

    /**
     * The first slot from which the entries up to the end of the log take at most about {@code bytes}. Asks the disk, so it may
     * block.
     */
    long indexOfLast(long bytes) throws IOException;

    /**
     * The entries that the log still holds.
     *
     * @param from slot of the first entry
     * @param bytes approximate size of the entries in the log's files
     */
    record Retained(long from, long bytes) {}

    /**
     * Disk use of the log.
     *
     * @param segments the number of sealed segments plus the active one; the spare segment is not counted
     * @param bytes size of these files, including the parts that are not written yet
     */
    record DiskUse(long segments, long bytes) {}

    /** Called on the log's own thread: implementations must only count. */
    interface Listener {
        /** Ignores all calls. */
        Listener NONE = (taken, batches, bytes) -> {};

        /**
         * One write and one fsync made a group of batches durable.
         *
         * @param taken duration of the write and the fsync together
         */
        void synced(Duration taken, int batches, long bytes);
    }
}
