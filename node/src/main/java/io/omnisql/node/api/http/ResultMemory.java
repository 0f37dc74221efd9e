package io.omnisql.node.api.http;

import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlState;
import java.util.concurrent.atomic.AtomicLong;

/** Bounds the memory for the results of one request, and of all requests together. Thread-safe; never blocks. */
public final class ResultMemory {
    private final long bytesMax;
    private final int resultBytesMax;
    private final AtomicLong held = new AtomicLong();

    /** One result of the maximum size always fits, even if {@code bytesMax} is smaller. */
    ResultMemory(long bytesMax, int resultBytesMax) {
        this.bytesMax = Math.max(bytesMax, resultBytesMax);
        this.resultBytesMax = resultBytesMax;
    }

    /** Opens an empty claim for one request. */
    Claim claim() {
        return new Claim(resultBytesMax);
    }

    /** Opens an empty claim that may exceed the usual limit of a request, up to this size and to half of all memory. */
    Claim largeClaim(int largeBytesMax) {
        return new Claim(Math.max(resultBytesMax, Math.min(largeBytesMax, bytesMax / 2)));
    }

    /** The memory of one request's results. It counts until the claim is closed. */
    public final class Claim implements AutoCloseable {
        private final long claimBytesMax;
        private long bytes;
        private boolean isAboveLimit;
        private boolean isClosed;

        private Claim(long claimBytesMax) {
            this.claimBytesMax = claimBytesMax;
        }

        /** Reserves more bytes, or returns false. */
        public synchronized boolean reserve(int more) {
            isAboveLimit = bytes + more > claimBytesMax;
            if (isClosed || isAboveLimit) {
                return false;
            }
            bytes += more;
            return held.addAndGet(more) <= bytesMax;
        }

        /** The error for a request whose reservation failed. It asks for a retry only if the request had no effect. */
        synchronized SqlError error(boolean isCommitted) {
            if (isAboveLimit) {
                return SqlError.withHint(
                        SqlState.PROGRAM_LIMIT_EXCEEDED,
                        "the results have more than " + claimBytesMax + " bytes",
                        "Ask for fewer rows, or use the SQL port.");
            }
            return SqlError.of(
                    isCommitted ? SqlState.PROGRAM_LIMIT_EXCEEDED : SqlState.OUT_OF_MEMORY,
                    "the results of the requests in progress use all memory that this node allows for them");
        }

        @Override
        public synchronized void close() {
            isClosed = true;
            held.addAndGet(-bytes);
            bytes = 0;
        }
    }
}
