package io.omnisql.node.api.http;

import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.session.memory.MemoryBudget;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Reads the bodies of requests, and reserves the memory that they need until their requests are answered. Thread-safe. */
public final class RequestBodies {

    /** A body becomes texts, then messages, and then what its session keeps. */
    static final int COPIES = 4;

    private final MemoryBudget budget;
    private final int bodyBytesMax;
    private final Duration readMax;

    /** A request fails with 53200 if the budget has no room now, with 54000 if it never has or beyond the limit, and with 08006 after the time. */
    public RequestBodies(MemoryBudget budget, int bodyBytesMax, Duration readMax) {
        this.budget = budget;
        this.bodyBytesMax = bodyBytesMax;
        this.readMax = readMax;
    }

    /** The source of a body. */
    public interface Chunks {
        /** Waits for the next chunk; null at the end. */
        @Nullable
        Buffer next() throws IOException;
    }

    /** Opens an empty body for one request. */
    public Body open() {
        return new Body();
    }

    /** One body. Its memory counts until it is closed. Not thread-safe. */
    public final class Body implements AutoCloseable {
        private final MemoryBudget.Account account = budget.open();

        private Body() {}

        /** Reads the whole body, whose length the client may have announced. Blocks. */
        public byte[] read(Chunks from, @Nullable Long length) throws RequestRefused {
            long deadline = System.nanoTime() + readMax.toNanos();
            int expected = checked(length == null ? bodyBytesMax : length);
            byte[] bytes = new byte[0];
            int size = 0;
            try {
                for (Buffer chunk = from.next(); chunk != null; chunk = from.next()) {
                    if (System.nanoTime() - deadline > 0) {
                        throw new RequestRefused(SqlState.CONNECTION_FAILURE, "the body did not arrive in time");
                    }
                    bytes = grown(bytes, checked((long) size + chunk.length()), expected);
                    chunk.getBytes(bytes, size);
                    size += chunk.length();
                }
                return size == bytes.length ? bytes : Arrays.copyOf(bytes, size);
            } catch (IOException e) {
                throw new RequestRefused(SqlState.CONNECTION_FAILURE, "the body could not be read: " + e.getMessage());
            }
        }

        private int checked(long size) throws RequestRefused {
            if (size > bodyBytesMax) {
                throw new RequestRefused(
                        SqlState.PROGRAM_LIMIT_EXCEEDED, "the body has more than " + bodyBytesMax + " bytes");
            }
            return (int) size;
        }

        /** Only what has arrived counts, so an announced length holds no memory. */
        private byte[] grown(byte[] bytes, int size, int expected) throws RequestRefused {
            if (size <= bytes.length) {
                return bytes;
            }
            int capacity = Math.clamp(2L * bytes.length, size, Math.max(size, expected));
            reserve((long) COPIES * (capacity - bytes.length));
            return Arrays.copyOf(bytes, capacity);
        }

        /** Reserves further memory for what the body becomes. */
        void reserve(long more) throws RequestRefused {
            long total = account.reserved() + more;
            if (!budget.canEverReserve(total)) {
                throw new RequestRefused(
                        SqlState.PROGRAM_LIMIT_EXCEEDED,
                        "the request needs more memory than this node has for clients");
            }
            if (!account.makeRoomFor(more) || !account.tryReserve(total)) {
                throw RequestRefused.tryAgain(
                        SqlState.OUT_OF_MEMORY, "the node's memory for clients has no room for the request");
            }
        }

        @Override
        public void close() {
            account.close();
        }
    }
}
