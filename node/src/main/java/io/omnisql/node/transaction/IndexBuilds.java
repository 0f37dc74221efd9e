package io.omnisql.node.transaction;

import java.util.concurrent.CompletionStage;

/** Indexes that CREATE INDEX CONCURRENTLY has created on this node, and that the log does not contain yet. */
@FunctionalInterface
public interface IndexBuilds {
    /** Drops the index of a session whose statement has failed or is lost. Does not block, and the result never fails. */
    CompletionStage<Void> discard(int backendPid);
}
