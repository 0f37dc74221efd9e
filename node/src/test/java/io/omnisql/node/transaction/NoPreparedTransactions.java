package io.omnisql.node.transaction;

import java.util.concurrent.CompletionStage;

/** For tests in which no session prepares its transaction. */
public final class NoPreparedTransactions implements PreparedTransactions {
    @Override
    public TransactionSession get(String name) {
        throw new AssertionError("Unexpected prepared transaction " + name);
    }

    @Override
    public CompletionStage<PreparedState> describe(String name) {
        throw new AssertionError("Unexpected prepared transaction " + name);
    }
}
