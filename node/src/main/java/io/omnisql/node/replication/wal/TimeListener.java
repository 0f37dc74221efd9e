package io.omnisql.node.replication.wal;

import java.nio.ByteBuffer;
import java.time.Instant;

/** Receives what a restore to a time or to a name needs, instead of the records that a {@link RecordListener} gets. Times are by the primary's clock. */
public interface TimeListener extends RecordListener {
    /** A transaction has committed or was rolled back, also a prepared one, whose id is 0 here. */
    void ended(int transaction, Instant time);

    /** A transaction was prepared for a two-phase commit. */
    void prepared(Instant time);

    /** DROP DATABASE has marked its database as invalid, which no rollback undoes. Not reported if clients own nothing of the database. */
    void dropBegan(int transaction);

    /** The primary was shut down or replaced, which ends all running transactions without a record. */
    void restarted();

    /** {@code pg_create_restore_point} was called with this name. */
    default void restorePoint(String name) {}

    @Override
    default void committed(int transaction) {}

    @Override
    default void message(int transaction, ByteBuffer content) {}
}
