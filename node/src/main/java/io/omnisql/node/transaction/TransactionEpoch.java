package io.omnisql.node.transaction;

import io.omnisql.omnipaxos.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * A section of the log in which at most one node runs transactions. Row locks on that node order the transactions that use the same rows,
 * so a transaction counts only in the epoch in which it ran. Statement entries count only while no node runs transactions.
 *
 * @param number counts the epochs from 0
 * @param executor the node that runs transactions; null while statement entries are executed
 */
public record TransactionEpoch(long number, @Nullable NodeId executor) {
    /** Before the first transaction of a cluster. */
    public static final TransactionEpoch FIRST = new TransactionEpoch(0, null);

    /** Whether some node runs transactions. */
    public boolean isTransactional() {
        return executor != null;
    }

    /** Whether an entry that is decided in this epoch has an effect. Otherwise it is void on all nodes (rule R13). */
    public boolean accepts(TransactionEntry entry) {
        return switch (entry) {
            case TransactionEntry.Transaction transaction -> isTransactional() && transaction.epoch() == number;
            case TransactionEntry.Prepare prepare -> accepts(prepare.transaction());
            case TransactionEntry.Finish _ -> true;
            case TransactionEntry.Part part -> isTransactional() && part.epoch() == number;
            case TransactionEntry.PartsAbandoned abandoned -> isTransactional() && abandoned.epoch() == number;
            case TransactionEntry.EpochChange change -> change.number() == number + 1;
        };
    }
}
