package io.omnisql.node.api.http;

import io.omnisql.postgres.protocol.SqlState;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Reads the bodies of requests, and bounds the heap that they use together until their requests are answered. Thread-safe. */
public final class RequestBodies {

    private final long bytesMax;
    private final int bodyBytesMax;
    private final Duration readMax;
    private final AtomicLong held = new AtomicLong();

    /** A request fails with 53200 beyond the limit for all bodies, with 54000 beyond that for one, and with 08006 after the time. */
    public RequestBodies(long bytesMax, int bodyBytesMax, Duration readMax) {
        this.bytesMax = bytesMax;
        this.bodyBytesMax = bodyBytesMax;
        this.readMax = readMax;
    }

    /** The source of a body. */
    public interface Chunks {
        /** Waits for the next chunk; null at the end. */
        @Nullable
        Buffer next() throws IOException;
    }

    /** The memory that all open bodies use, in bytes. */
    long heldBytes() {
        return held.get();
    }

    /** Opens an empty body for one request. */
    public Body open() {
        return new Body();
    }

    /** One body. Its memory counts until it is closed. Not thread-safe. */
    public final class Body implements AutoCloseable {
        private byte[] bytes = new byte[0];

        private Body() {}

        /** Reads the whole body, whose length the client may have announced. Blocks. */
        public byte[] read(Chunks from, @Nullable Long length) throws RequestRefused {
            long deadline = System.nanoTime() + readMax.toNanos();
            reserve(length == null ? 0 : length);
            int size = 0;
            try {
                for (Buffer chunk = from.next(); chunk != null; chunk = from.next()) {
                    if (System.nanoTime() - deadline > 0) {
                        throw new RequestRefused(SqlState.CONNECTION_FAILURE, "the body did not arrive in time");
                    }
                    reserve((long) size + chunk.length());
                    chunk.getBytes(bytes, size);
                    size += chunk.length();
                }
                return size == bytes.length ? bytes : Arrays.copyOf(bytes, size);
            } catch (IOException e) {
                throw new RequestRefused(SqlState.CONNECTION_FAILURE, "the body could not be read: " + e.getMessage());
            }
        }

        private void reserve(long size) throws RequestRefused {
            if (size <= bytes.length) {
                return;
            }
            if (size > bodyBytesMax) {
                throw new RequestRefused(
                        SqlState.PROGRAM_LIMIT_EXCEEDED, "the body has more than " + bodyBytesMax + " bytes");
            }
            int capacity = Math.clamp(2L * bytes.length, (int) size, bodyBytesMax);
            int more = capacity - bytes.length;
            if (held.addAndGet(more) > bytesMax) {
                held.addAndGet(-more);
                throw RequestRefused.tryAgain(
                        SqlState.OUT_OF_MEMORY,
                        "the requests in progress use all memory that this node allows for them");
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
