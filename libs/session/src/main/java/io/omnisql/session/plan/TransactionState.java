package io.omnisql.session.plan;

import org.jspecify.annotations.Nullable;

/**
 * The transaction of a session between two requests.
 *
 * @param status as in ReadyForQuery. That of a lost block is T until the client has got an error
 * @param site where the block is open; null if there is none, or if it has ended with its server
 */
public record TransactionState(char status, @Nullable Site site) {
    /** No block is open. */
    public static final TransactionState NONE = new TransactionState('I', null);

    boolean isInBlock() {
        return status != 'I';
    }

    boolean isLost() {
        return isInBlock() && site == null;
    }
}
