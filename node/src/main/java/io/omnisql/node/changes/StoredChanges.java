package io.omnisql.node.changes;

import java.io.IOException;

/**
 * The encoded changes of a transaction that is too large for memory. {@link ChunkReader} reads them. Only one thread at a time may use an
 * instance.
 */
public interface StoredChanges extends AutoCloseable {
    /** Total number of bytes. */
    long bytes();

    /** Whether the changes include DDL statements. */
    boolean hasDdl();

    /** Reads {@code count} bytes from a position on, or fewer at the end. */
    byte[] read(long position, int count) throws IOException;

    /** Releases the space. */
    @Override
    void close();
}
