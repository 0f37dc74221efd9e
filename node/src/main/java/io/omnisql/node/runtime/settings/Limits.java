package io.omnisql.node.runtime.settings;

/** Limits that several components share. A limit of a single component is in that component's settings, or a constant of its class. */
public final class Limits {
    /** The backends that the clients of all nodes share at one PostgreSQL, unless {@code max_connections} is set. */
    public static final int BACKENDS_MAX = 1_000;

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
