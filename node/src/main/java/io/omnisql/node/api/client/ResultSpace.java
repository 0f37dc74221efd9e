package io.omnisql.node.api.client;

/** The memory for the results of one request. It is asked on an event loop. */
@FunctionalInterface
public interface ResultSpace {
    /** Reserves this many more bytes, or returns false. */
    boolean reserve(int bytes);

    /** Reserves what it takes to decode a row of this size later, or returns false. Rows are decoded one at a time. */
    default boolean reserveForDecoding(int rowBytes) {
        return true;
    }
}
