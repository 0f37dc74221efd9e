package io.omnisql.session.execution;

import io.omnisql.session.plan.TransactionState;
import io.omnisql.session.server.Target;

/** The transaction of a session between two requests. */
public sealed interface Transaction {
    Transaction NONE = new None();

    /** The status in ReadyForQuery. */
    char status();

    /** The same without the target. */
    TransactionState state();

    /** No block is open. */
    record None() implements Transaction {
        @Override
        public char status() {
            return 'I';
        }

        @Override
        public TransactionState state() {
            return new TransactionState(status(), null);
        }
    }

    /** A block is open (status T) or has failed (status E) at this target. */
    record Block(Target target, char status) implements Transaction {
        @Override
        public TransactionState state() {
            return new TransactionState(status, target.site());
        }
    }

    /** A block has ended with its target, and the client has yet to roll it back. Its status is T until the client has got an error. */
    record Lost(char status) implements Transaction {
        @Override
        public TransactionState state() {
            return new TransactionState(status, null);
        }
    }
}
