package io.omnisql.node.log.storage;

import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** One open file of the log. Tests implement this interface to count fsyncs and to simulate disk errors. */
public interface SegmentFile extends Closeable {

    /** Writes all remaining bytes at {@code position}. */
    void write(ByteBuffer bytes, long position) throws IOException;

    /** Reads until {@code bytes} is full or the file ends. Returns the number of bytes read. */
    int read(ByteBuffer bytes, long position) throws IOException;

    /** Maps the whole file for reading until {@code arena} is closed, because a segment may be too large for the heap. */
    ByteBuffer map(Arena arena) throws IOException;

    /** Makes all written bytes durable. */
    void force() throws IOException;

    /** Length of the file in bytes. */
    long size() throws IOException;

    /** Opens files. */
    interface Opener {
        /** Creates a file for reading and writing, or empties an existing one. */
        SegmentFile create(Path path) throws IOException;

        /** Opens an existing file for reading and writing. */
        SegmentFile open(Path path) throws IOException;

        /** Opens an existing file for reading only. */
        SegmentFile openToRead(Path path) throws IOException;
    }
}
