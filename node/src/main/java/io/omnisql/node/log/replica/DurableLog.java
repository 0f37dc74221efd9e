package io.omnisql.node.log.replica;

import io.omnisql.omnipaxos.Entry;
import io.omnisql.omnipaxos.LogWrite;
import java.io.IOException;
import java.util.List;

/** The interface of the log on disk that the replica uses. */
public interface DurableLog extends AutoCloseable {

    /** Enqueues one atomic batch and returns at once. One thread at a time; tokens ascend, and the listener gets them in order. */
    void append(long token, List<LogWrite> writes);

    /** Whether {@link #append} would have to wait for the disk now. */
    boolean wouldWait();

    /** Whether there are batches that the log has not begun to write. */
    boolean hasWork();

    /**
     * Returns the entries [from, until), cut at the end to at most {@code bytesMax} bytes, but at least one entry. Returns durable
     * entries only, so the list may be shorter than requested, or empty. Blocks on the disk: do not call it in a protocol step.
     */
    List<Entry> read(long from, long until, long bytesMax) throws IOException;

    /** Closes the log after every appended batch is durable or has failed. */
    @Override
    void close();

    /** Receives the results of batches, on the log's own thread. */
    interface Listener {
        /** All batches up to {@code token} are durable. */
        void durable(long token);

        /**
         * The disk failed, or a durable entry is damaged. The node must stop and must not acknowledge anything after the last
         * durable token. May also be called on the thread of a caller that appends or reads.
         */
        void failed(IOException cause);
    }
}
