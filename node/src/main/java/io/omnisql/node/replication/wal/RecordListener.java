package io.omnisql.node.replication.wal;

import java.nio.ByteBuffer;

/** Receives the few records that the node needs, when they are complete. Transaction ids have 32 bits, as in the WAL. */
public interface RecordListener {
    /** Ignores all records. */
    RecordListener NONE = new RecordListener() {
        @Override
        public void committed(int transaction) {}

        @Override
        public void message(int transaction, ByteBuffer content) {}
    };

    /** A transaction has committed, also a prepared one. */
    void committed(int transaction);

    /** The transaction that has just committed may have changed a catalog. */
    default void catalogChanged() {}

    /** A barrier has logged these process ids, which may be none. See {@code Primary.barrierWithDrop}. */
    default void dropped(ByteBuffer processIds) {}

    /** The files of a relation were shortened. The database of a shared catalog is 0. */
    default void truncated(int database, int fileNumber) {}

    /** A transaction has emitted a transactional logical message with the node's prefix. */
    void message(int transaction, ByteBuffer content);
}
