package io.omnisql.node.capture;

import io.omnisql.node.changes.Change;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** The changes of all open transactions, within limits for memory and disk. Only the stream's thread uses this class. */
final class OpenTransactions implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger(OpenTransactions.class);

    private final ChangeStream.Limits limits;
    private final SpillFolder folder;
    private final Map<Integer, OpenTransaction> transactions = new HashMap<>();
    private long bytes;

    OpenTransactions(ChangeStream.Limits limits, SpillFolder folder) {
        this.limits = limits;
        this.folder = folder;
    }

    /** Returns the transaction with this id. Creates it if nothing of it has arrived before. */
    OpenTransaction get(int xid) {
        return transactions.computeIfAbsent(xid, OpenTransaction::new);
    }

    /** Adds a change. If a memory limit is then exceeded, moves the changes of this transaction or of the largest ones to disk. */
    void add(OpenTransaction transaction, int subtransaction, Change change, long changeBytes) {
        long before = transaction.bytes();
        transaction.add(subtransaction, change, changeBytes);
        bytes += transaction.bytes() - before;
        if (transaction.storableBytes() > limits.transactionBytesMax()) {
            spill(transaction);
        }
        while (bytes > limits.totalBytesMax()) {
            spill(transactions.values().stream()
                    .max(Comparator.comparingLong(OpenTransaction::bytes))
                    .orElseThrow());
        }
    }

    private void spill(OpenTransaction transaction) {
        if (transaction.storableBytes() == 0) {
            LOG.warnf("A transaction cannot be replicated: xid=%d, cause=too many savepoints", transaction.xid());
            drop(transaction);
            return;
        }
        long before = transaction.bytes();
        try {
            transaction.spill(folder);
            bytes += transaction.bytes() - before;
        } catch (IOException | IllegalArgumentException e) {
            LOG.warnf("A transaction cannot be replicated: xid=%d, cause=%s", transaction.xid(), e.getMessage());
            drop(transaction);
        }
    }

    /** Discards the changes of a transaction that exceeds a limit. */
    void drop(OpenTransaction transaction) {
        bytes -= transaction.bytes();
        transaction.drop();
    }

    /** Removes the last change, a DDL statement that concerned only temporary objects. */
    void withdrawDdl(OpenTransaction transaction) throws IOException {
        long before = transaction.bytes();
        if (!transaction.withdrawDdl()) {
            LOG.warnf(
                    "A transaction cannot be replicated: xid=%d, cause=a temporary table's query wrote",
                    transaction.xid());
            transaction.drop();
        }
        bytes += transaction.bytes() - before;
    }

    /** Replaces the text of the last DDL statement, which is possible only while it is in memory. */
    void replaceDdl(OpenTransaction transaction, String sql, boolean isRequired) {
        if (!transaction.replaceDdl(sql) && isRequired) {
            LOG.warnf(
                    "A transaction cannot be replicated: xid=%d, cause=CREATE TABLE AS has too many rows for a query with temporary tables"
                            + " or parameters",
                    transaction.xid());
            drop(transaction);
        }
    }

    /** Removes the changes of a subtransaction that was rolled back. */
    void abort(int xid, int subtransaction) throws IOException {
        OpenTransaction transaction = get(xid);
        long before = transaction.bytes();
        transaction.abort(subtransaction);
        bytes += transaction.bytes() - before;
    }

    /** Returns all changes up to this fence, or null when they exceeded a limit. */
    @Nullable
    CapturedTransaction capture(OpenTransaction transaction, long fence) {
        if (!transaction.isComplete()) {
            return null;
        }
        long before = transaction.bytes();
        try {
            return transaction.capture(fence, folder);
        } catch (IOException | IllegalArgumentException e) {
            LOG.warnf("A transaction cannot be replicated: xid=%d, cause=%s", transaction.xid(), e.getMessage());
            transaction.drop();
            return null;
        } finally {
            bytes += transaction.bytes() - before;
        }
    }

    /** Removes a transaction that ended. Returns null when nothing of it had arrived. */
    @Nullable
    OpenTransaction end(int xid) {
        OpenTransaction ended = transactions.remove(xid);
        if (ended != null) {
            bytes -= ended.bytes();
            ended.close();
        }
        return ended;
    }

    /** Releases all files. */
    @Override
    public void close() {
        transactions.values().forEach(OpenTransaction::close);
    }
}
