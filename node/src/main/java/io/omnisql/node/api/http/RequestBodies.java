package io.omnisql.node.api.http;

import io.omnisql.node.postgres.protocol.SqlError;
import io.omnisql.node.postgres.protocol.SqlState;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Reads the bodies of requests, and bounds the heap memory that all bodies together use until their requests are answered. Thread-safe.
 */
final class RequestBodies {
    private static final int CHUNK_BYTES = 64 << 10;

    private final long bytesMax;
    private final int bodyBytesMax;
    private final Duration readMax;
    private final AtomicLong held = new AtomicLong();

    /**
     * Sets the limits.
     *
     * @param bytesMax for all bodies together; a request that exceeds it fails with 53200
     * @param bodyBytesMax for one body; a larger one fails with 54000
     * @param readMax how long a client may take to send a body; after that, the request fails with 08006
     */
    RequestBodies(long bytesMax, int bodyBytesMax, Duration readMax) {
        this.bytesMax = bytesMax;
        this.bodyBytesMax = bodyBytesMax;
        this.readMax = readMax;
    }

    /** The memory that all open bodies use, in bytes. */
    long heldBytes() {
        return held.get();
    }

    /** Opens an empty body for one request. */
    Body open() {
        return new Body();
    }

    /** One body. Its memory counts until it is closed. Not thread-safe. */
    final class Body implements AutoCloseable {
        private byte[] bytes = new byte[0];

        private Body() {}

        /**
         * Reads the whole body. Blocks.
         *
         * @param length the length that the client announced, if any
         */
        byte[] read(InputStream from, OptionalLong length) throws RequestRefused {
            long deadline = System.nanoTime() + readMax.toNanos();
            grow(length.orElse(CHUNK_BYTES));
            try {
                int size = 0;
                int read = from.read(bytes, 0, Math.min(bytes.length, CHUNK_BYTES));
                while (read >= 0) {
                    size += read;
                    if (System.nanoTime() - deadline > 0) {
                        throw new RequestRefused(
                                SqlError.of(SqlState.CONNECTION_FAILURE, "the body did not arrive in time"));
                    }
                    if (size == bytes.length) {
                        int next = from.read();
                        if (next < 0) {
                            break;
                        }
                        grow(Math.max(CHUNK_BYTES, 2L * size));
                        bytes[size++] = (byte) next;
                    }
                    read = from.read(bytes, size, Math.min(bytes.length - size, CHUNK_BYTES));
                }
                return size == bytes.length ? bytes : Arrays.copyOf(bytes, size);
            } catch (IOException e) {
                throw new RequestRefused(
                        SqlError.of(SqlState.CONNECTION_FAILURE, "the body could not be read: " + e.getMessage()));
            }
        }

        private void grow(long size) throws RequestRefused {
            if (bytes.length == bodyBytesMax || (bytes.length == 0 && size > bodyBytesMax)) {
                throw new RequestRefused(SqlError.of(
                        SqlState.PROGRAM_LIMIT_EXCEEDED, "the body has more than " + bodyBytesMax + " bytes"));
            }
            int capacity = (int) Math.min(size, bodyBytesMax);
            int more = capacity - bytes.length;
            if (held.addAndGet(more) > bytesMax) {
                held.addAndGet(-more);
                throw new RequestRefused(SqlError.withHint(
                        SqlState.OUT_OF_MEMORY,
                        "the requests in progress use all memory that this node allows for them",
                        "Try again, or another node."));
            }
            bytes = Arrays.copyOf(bytes, capacity);
        }

        @Override
        public void close() {
            held.addAndGet(-bytes.length);
            bytes = new byte[0];
        }
    }
}
