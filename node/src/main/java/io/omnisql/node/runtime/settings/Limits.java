package io.omnisql.node.runtime.settings;

/**
 * Limits that clients can reach or that several components share. A limit of a single component is in that component's settings, or a
 * constant of the class that applies it.
 *
 * @param frameBytesMax the largest frame between peers
 * @param resultBytesMax the largest result over HTTP; a larger one fails with 54000
 * @param clientConnectionsMax concurrent authenticated SQL clients; further ones get 53300
 * @param unauthenticatedConnectionsMax connections to the SQL port whose clients have not authenticated yet; beyond it a new
 *     connection displaces one of them. Equal to {@code clientConnectionsMax}, so that all clients can reconnect at once
 * @param httpRequestsMax concurrent requests for SQL over HTTP; further ones get 53300 (each may hold a complete result)
 * @param inputsMax messages and requests that wait for the next protocol step
 * @param peerQueueBytesMax bytes that may wait for one peer's socket; beyond it messages are dropped
 */
public record Limits(
        int frameBytesMax,
        int resultBytesMax,
        int clientConnectionsMax,
        int unauthenticatedConnectionsMax,
        int httpRequestsMax,
        int inputsMax,
        long peerQueueBytesMax) {
    private static final int HEAP_SHARES = 8;

    /** The HTTP server refuses a larger body. */
    private static final long HTTP_BODY_BYTES_MAX = 16L << 20;

    /** Maximum total size, in bytes, of the inputs that {@code inputsMax} counts. */
    public static long inputBytesMax() {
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
        return new Limits(32 << 20, 16 << 20, 500, 500, 64, 65_536, 64L << 20);
    }
}
