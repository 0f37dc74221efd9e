package io.omnisql.node.capture;

/**
 * Receives events of transactions on the stream's thread, in the order of the WAL. So a transaction whose fence is captured after
 * {@link #ended} may hold locks that the ended transaction released. Implementations must not block.
 */
public interface TransactionListener {

    /** A transaction with changes in published tables committed or was rolled back. */
    void ended(EndedTransaction transaction);

    /**
     * The stream failed. Transactions that have already written cannot be captured any more. The listener must end each of them that is
     * not proposed yet, because the stream restarts only after all of them have ended.
     */
    void lost();

    /**
     * The stream waits for a lock of this transaction, so the transaction can never be captured. The listener must end it unless it is
     * already proposed. Unlike the other events, this one comes from another thread, and repeatedly.
     *
     * @param pid its session; 0 if it is prepared
     */
    void blocksStream(int pid, long xid);

    /**
     * The end of a transaction.
     *
     * @param xid PostgreSQL's 32-bit transaction id, unsigned
     * @param fence its last fence, or 0 when it had none
     * @param isCommitted false when it was rolled back
     * @param hasUncapturedChanges whether it changed published tables outside schema {@code omnisql} after its last fence, or without one
     */
    record EndedTransaction(long xid, long fence, boolean isCommitted, boolean hasUncapturedChanges) {}

    /** Whether other nodes can execute this DDL statement. If not, its transaction cannot be captured. */
    default boolean isRepeatable(String sql) {
        return true;
    }
}
