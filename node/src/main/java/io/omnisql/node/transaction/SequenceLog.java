package io.omnisql.node.transaction;

import java.util.concurrent.CompletionStage;

/**
 * Writes the positions of sequences to the log, independently of the transactions that used them (rule R19). At the end of an epoch all
 * nodes continue at the positions in the log. Values of transactions that did not commit would otherwise be returned again.
 */
@FunctionalInterface
public interface SequenceLog {
    /** Selects all sequences. */
    int ALL_SESSIONS = -1;

    /**
     * Records the sequences that the open transaction of a session has used. Does not block.
     *
     * @param backendPid PostgreSQL's process id of the session, 0 for prepared transactions, or {@link #ALL_SESSIONS}
     * @return whether the positions are decided; never fails
     */
    CompletionStage<Boolean> record(int backendPid);
}
