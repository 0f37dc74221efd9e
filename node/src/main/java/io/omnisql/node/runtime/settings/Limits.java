package io.omnisql.node.runtime.settings;

/** Limits that several components share. A limit of a single component is in that component's settings, or a constant of its class. */
public final class Limits {
    /** Concurrent authenticated SQL clients, unless {@code max_connections} is set; further ones get 53300. */
    public static final int CLIENTS_MAX = 500;

    /** Connections to the SQL port before their login; beyond it a new one displaces one. All clients can reconnect at once. */
    public static final int UNAUTHENTICATED_MAX = CLIENTS_MAX;

    private static final int HEAP_SHARES = 8;

    private Limits() {}

    /** The given limit, or an eighth of the heap if that is less: several such limits apply at the same time. */
    public static long shareOfHeap(long bytesMax) {
        return shareOfHeap(bytesMax, Runtime.getRuntime().maxMemory());
    }

    static long shareOfHeap(long bytesMax, long heapBytes) {
        return Math.min(bytesMax, heapBytes / HEAP_SHARES);
    }
}
