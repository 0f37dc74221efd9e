package io.omnisql.node.pgwire;

import io.omnisql.node.pgprotocol.BackendMessage.TransactionStatus;
import io.omnisql.node.sql.StatementEffect;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the statements of a client that the leader has not answered yet. If the leader is lost, this class knows whether one of them may
 * have committed. Event loop only.
 */
final class CommitWatch {
    private boolean isInBlock;
    private boolean mayCommit;

    /**
     * A statement was sent for execution.
     *
     * @param effect null if it is not known
     */
    void executes(@Nullable StatementEffect effect) {
        if (effect == null) {
            mayCommit = true;
            return;
        }
        switch (effect.kind()) {
            case BEGINS -> isInBlock = true;
            case ROLLS_BACK -> isInBlock = false;
            case COMMITS -> {
                mayCommit = true;
                isInBlock = false;
            }
            case READS, SESSION, CONTROLS, REFUSED, EMPTY -> {}
            case WRITES, DDL, MAINTAINS, FINISHES_PREPARED -> mayCommit |= !isInBlock;
        }
    }

    /** A statement has failed, and further statements were already sent after it. They may run outside a block and commit. */
    void failedBeforeOthers() {
        mayCommit = true;
    }

    /** All sent statements are answered. */
    void settled(TransactionStatus status) {
        isInBlock = status != TransactionStatus.IDLE;
        mayCommit = false;
    }

    /** Whether a transaction block is open after the execution of all sent statements. */
    boolean isInBlock() {
        return isInBlock;
    }

    /** Whether a statement may have committed although its answer has not arrived. */
    boolean mayCommit() {
        return mayCommit;
    }
}
