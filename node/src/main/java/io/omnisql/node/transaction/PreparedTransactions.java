package io.omnisql.node.transaction;

import java.util.concurrent.CompletionStage;

/**
 * Transactions for which PostgreSQL has executed PREPARE TRANSACTION. A transaction with isolation level SERIALIZABLE needs it: PostgreSQL
 * may refuse its COMMIT because of other transactions, but never after PREPARE TRANSACTION. The client's session has no transaction any
 * more then.
 */
public interface PreparedTransactions {

    /** The access to a prepared transaction, which commits it or rolls it back in a session of the node's own. */
    TransactionSession get(String name);

    /** Reads the owner and the locks of a prepared transaction. Does not block. Fails if the transaction has ended. */
    CompletionStage<PreparedState> describe(String name);
}
