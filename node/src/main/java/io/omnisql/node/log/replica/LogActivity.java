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

    /** The first slot from which the rest of the log takes at most about {@code bytes}. May block on the disk. */
    long indexOfLast(long bytes) throws IOException;

    /** The slot of the first entry that the log still holds, and the approximate size of all of them in its files. */
    record Retained(long from, long bytes) {}

    /** The number of segments without the spare one, and their size including the parts that are not written yet. */
    record DiskUse(long segments, long bytes) {}

    /** Called on the log's own thread: implementations must only count. */
    interface Listener {
        /** Ignores all calls. */
        Listener NONE = (taken, batches, bytes) -> {};

        /** One write and one fsync, which took this long together, made a group of batches durable. */
        void synced(Duration taken, int batches, long bytes);
    }
}
