package io.omnisql.node.api.client;

/** The memory for the results of one request. It is asked on an event loop. */
@FunctionalInterface
public interface ResultSpace {
    /** Reserves this many more bytes of results, or returns false. */
    boolean reserve(int bytes);

    /** Reserves more bytes for decoding them, or returns false. These do not count toward a limit on the size of results. */
    default boolean reserveForDecoding(long bytes) {
        return true;
    }

    /** Gives everything back, because the results have been dropped. */
    default void release() {}
}
