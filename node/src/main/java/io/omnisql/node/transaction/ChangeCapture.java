package io.omnisql.node.transaction;

import java.util.concurrent.CompletionStage;

/** Collects the row changes of transactions that are still open. */
public interface ChangeCapture {
    /** Proves to PostgreSQL that the node calls the functions of change capture in a client's session. */
    byte[] token();

    /** Whether changes can be collected now. The stream cannot start while PostgreSQL has a prepared transaction. */
    boolean isReady();

    /**
     * The changes of the transaction that wrote this fence row: everything that it wrote before the fence. Fails if the transaction ended
     * or changed too much, or if the stream of changes broke.
     */
    CompletionStage<CollectedChanges> await(long fence);

    /** Completes when all changes that PostgreSQL has made so far are collected, or when the stream of changes breaks. */
    CompletionStage<Void> catchUp();
}
