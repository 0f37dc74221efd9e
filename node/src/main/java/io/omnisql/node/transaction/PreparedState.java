package io.omnisql.node.transaction;

import io.omnisql.node.changes.Change.SequencePosition;
import java.util.List;

/**
 * What the executor's PostgreSQL reports about a prepared transaction.
 *
 * @param name the node's name for it, which every later executor also uses
 * @param owner the current role at PREPARE TRANSACTION
 * @param xid PostgreSQL's transaction id
 */
public record PreparedState(String name, String owner, long xid, List<Lock> locks) {
    public PreparedState {
        locks = List.copyOf(locks);
    }

    /**
     * A lock on an object that existed before the transaction.
     *
     * @param schema empty for an advisory lock
     * @param name for an advisory lock, its one or two keys as the text of an array
     * @param mode as in pg_locks. SIReadLock stands for any read of a SERIALIZABLE transaction
     */
    public record Lock(String schema, String name, String mode) {
        /** Whether the transaction may have locked rows of the table without changing them. PostgreSQL does not report which. */
        boolean coversUnknownRows() {
            return mode.equals("RowShareLock") || mode.equals("SIReadLock");
        }
    }

    /** Whether other transactions can use the sequence meanwhile: this one has neither created nor altered it. */
    boolean shares(SequencePosition sequence) {
        List<String> modes = locks.stream()
                .filter(lock -> lock.schema.equals(sequence.schema()) && lock.name.equals(sequence.name()))
                .map(Lock::mode)
                .toList();
        return !modes.isEmpty() && !modes.contains("ShareRowExclusiveLock") && !modes.contains("AccessExclusiveLock");
    }
}
