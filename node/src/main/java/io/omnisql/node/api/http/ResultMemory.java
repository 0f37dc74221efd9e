package io.omnisql.node.api.http;

import io.omnisql.node.api.client.ResultSpace;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.session.memory.MemoryBudget;

/** Bounds the memory for the results of one request, and takes it from the budget. Thread-safe; never blocks. */
public final class ResultMemory {
    private static final int STEP_BYTES = 16 << 10;

    private final MemoryBudget budget;
    private final int resultBytesMax;

    ResultMemory(MemoryBudget budget, int resultBytesMax) {
        this.budget = budget;
        this.resultBytesMax = resultBytesMax;
    }

    /** Opens an empty claim for one request. */
    Claim claim() {
        return new Claim(resultBytesMax);
    }

    /** Opens an empty claim that may exceed the usual limit of a request, up to this size and to a quarter of the budget. */
    Claim largeClaim(int largeBytesMax) {
        return new Claim(Math.max(resultBytesMax, Math.min(largeBytesMax, budget.bytesMax() / 4)));
    }

    /** The memory of one request's results. It counts until the claim is closed. */
    public final class Claim implements ResultSpace, AutoCloseable {
        private final long claimBytesMax;
        private final MemoryBudget.Account account = budget.open();
        private long bytes;
        private long decodingBytes;
        private boolean isAboveLimit;

        private Claim(long claimBytesMax) {
            this.claimBytesMax = claimBytesMax;
        }

        @Override
        public synchronized boolean reserve(int more) {
            isAboveLimit = bytes + more > claimBytesMax;
            if (isAboveLimit || !growTo(bytes + more + decodingBytes)) {
                return false;
            }
            bytes += more;
            return true;
        }

        @Override
        public synchronized boolean reserveForDecoding(long more) {
            if (!growTo(bytes + decodingBytes + more)) {
                return false;
            }
            decodingBytes += more;
            return true;
        }

        private boolean growTo(long size) {
            long total = Math.ceilDiv(size, STEP_BYTES) * STEP_BYTES;
            return total <= account.reserved()
                    || (account.makeRoomFor(total - account.reserved()) && account.tryReserve(total));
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
                    "the node's memory for clients has no room for the results");
        }

        @Override
        public synchronized void release() {
            bytes = 0;
            decodingBytes = 0;
            account.release();
        }

        @Override
        public synchronized void close() {
            account.close();
        }
    }
}
