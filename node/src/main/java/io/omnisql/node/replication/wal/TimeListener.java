package io.omnisql.node.replication.wal;

import java.nio.ByteBuffer;
import java.time.Instant;

/** Receives the times of transactions, by the primary's clock, instead of the records that a {@link RecordListener} gets. */
public interface TimeListener extends RecordListener {
    /** A transaction has committed or was rolled back, also a prepared one. */
    void ended(Instant time);

    /** A transaction was prepared for a two-phase commit. */
    void prepared(Instant time);

    @Override
    default void committed(int transaction) {}

    @Override
    default void message(int transaction, ByteBuffer content) {}
}
