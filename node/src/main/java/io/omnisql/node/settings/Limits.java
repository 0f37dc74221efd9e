package io.omnisql.node.settings;

/**
 * Limits that clients can reach or that several components share. A limit of a single component is in that component's settings, or a
 * constant of the class that applies it.
 *
 * @param entryBytesMax the largest command; a larger one fails with 54000
 * @param frameBytesMax the largest frame between peers; must hold an entry
 * @param clientMessageBytesMax the largest message a client may send
 * @param resultBytesMax the largest result of a write, of a forwarded read or over HTTP; a larger one fails with 54000
 * @param clientConnectionsMax concurrent authenticated SQL clients; further ones get 53300
 * @param unauthenticatedConnectionsMax connections to the SQL port whose clients have not authenticated yet; beyond it a new
 *     connection displaces one of them. Equal to {@code clientConnectionsMax}, so that all clients can reconnect at once
 * @param httpRequestsMax concurrent requests for SQL over HTTP; further ones get 53300 (each may hold a complete result)
 * @param writesInFlightMax writes of this node's clients that wait for their result; further ones get 53400
 * @param inputsMax messages and requests that wait for the next protocol step
 * @param appliedWaitersMax reads that wait for the applied index
 * @param peerQueueBytesMax bytes that may wait for one peer's socket; beyond it messages are dropped
 * @param applyQueueBytesMax decided entries in memory that wait for PostgreSQL; beyond it they are read from the log again
 * @param applyGroupMax entries that share one PostgreSQL transaction
 * @param requestWindowSlots number of latest log slots for which the node remembers request ids and small results
 * @param keyWindowSlots number of latest log slots for which the node remembers clients' idempotency keys, for at most a day
 */
public record Limits(
        int entryBytesMax,
        int frameBytesMax,
        int clientMessageBytesMax,
        int resultBytesMax,
        int clientConnectionsMax,
        int unauthenticatedConnectionsMax,
        int httpRequestsMax,
        int writesInFlightMax,
        int inputsMax,
        int appliedWaitersMax,
        long peerQueueBytesMax,
        long applyQueueBytesMax,
        int applyGroupMax,
        long requestWindowSlots,
        long keyWindowSlots) {
    private static final int HEAP_SHARES = 8;
    /** The HTTP server refuses a larger body. */
    private static final long HTTP_BODY_BYTES_MAX = 16L << 20;

    private static final int VALUE_HEAP_SHARES = 11;
    private static final int VALUE_BYTES_MIN = 16 << 20;
    /** Less than a {@link io.omnisql.node.changes.ChunkReader#CHUNK_BYTES_MAX chunk}, which also has the changes before the row. */
    private static final int VALUE_BYTES_MAX = 48 << 20;

    /** Maximum disk space, in bytes, for the changes of all open transactions of a node. */
    public static final long STORED_CHANGES_BYTES_MAX = 4L << 30;

    /** Maximum total size, in bytes, of the inputs that {@code inputsMax} counts. */
    public static long inputBytesMax() {
        return shareOfHeap(256L << 20);
    }

    /** Maximum memory, in bytes, for the results of reads outside of a client session while they are read and encoded. */
    public static long readResultsBytesMax() {
        return shareOfHeap(256L << 20);
    }

    /**
     * Maximum memory, in bytes, for the prepared statements of a node's clients. Their incomplete messages may take the same amount
     * again.
     */
    public static long clientBytesMax() {
        return shareOfHeap(256L << 20);
    }

    /**
     * Maximum size, in bytes, of a client's message and of a changed row as text. A node holds several copies of them for a moment, so this
     * depends on the heap: an eleventh of it, but at least 16 MiB and at most 48 MiB.
     */
    public static int valueBytesMax() {
        return valueBytesMax(Runtime.getRuntime().maxMemory());
    }

    static int valueBytesMax(long heapBytes) {
        return Math.clamp(heapBytes / VALUE_HEAP_SHARES, VALUE_BYTES_MIN, VALUE_BYTES_MAX);
    }

    /**
     * Maximum heap, in bytes, for the changes of one transaction before they are stored on disk. Smaller than {@code entryBytesMax}.
     */
    public static int capturedTransactionBytesMax() {
        return (int) shareOfHeap(4L << 20);
    }

    /** Maximum heap, in bytes, for the changes of all open transactions of a node. */
    public static long capturedBytesMax() {
        return shareOfHeap(256L << 20);
    }

    /**
     * Maximum memory, in bytes, for the bodies of all HTTP requests, from their first byte to the response. At least one body of the
     * maximum size fits.
     */
    public static long httpBodiesBytesMax() {
        return Math.max(HTTP_BODY_BYTES_MAX, shareOfHeap(256L << 20));
    }

    /** The given limit, or an eighth of the heap if that is less: several such limits apply at the same time. */
    public static long shareOfHeap(long bytesMax) {
        return shareOfHeap(bytesMax, Runtime.getRuntime().maxMemory());
    }

    /** The bytes that one consumer may use of a heap of this size, at most {@code bytesMax}. */
    public static long shareOfHeap(long bytesMax, long heapBytes) {
        return Math.min(bytesMax, heapBytes / HEAP_SHARES);
    }

    /** The limits of the product. */
    public static Limits defaults() {
        return new Limits(
                8 << 20,
                32 << 20,
                valueBytesMax(),
                16 << 20,
                500,
                500,
                64,
                4_096,
                65_536,
                16_384,
                64L << 20,
                32L << 20,
                200,
                200_000,
                5_000_000);
    }
}
