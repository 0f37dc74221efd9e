package io.omnisql.node.log.replica;

/** Stops the node at once when continuing could harm data. The process ends; it has acknowledged nothing unsafe. */
@FunctionalInterface
public interface FatalError {
    /** Starts to stop the node and returns without waiting for it. */
    void stop(String reason, Throwable cause);
}
