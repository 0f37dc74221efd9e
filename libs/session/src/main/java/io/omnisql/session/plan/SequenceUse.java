package io.omnisql.session.plan;

import io.omnisql.postgres.sql.Statement;
import io.omnisql.postgres.sql.Statement.Kind;
import io.omnisql.postgres.sql.Statement.Trait;

/** Follows the use of sequences at one backend, which alone knows the results of currval and lastval. */
public final class SequenceUse {
    private boolean callsSequences;

    /** What a statement does to the values that the client has yet to ask for. */
    public enum Change {
        NONE,
        /** A driver that asks for the id of an INSERT does so once. */
        ASKS,
        /** It may take a value from a sequence, as any write may. */
        DRAWS
    }

    /** The statement is about to run. */
    public Change add(Statement statement) {
        Kind kind = statement.kind();
        callsSequences |= statement.has(Trait.SEQUENCE);
        boolean mayWrite = kind == Kind.WRITE || kind == Kind.COPY_IN || kind == Kind.OTHER;
        if (mayWrite || statement.has(Trait.SEQUENCE) || !statement.routines().isEmpty()) {
            return Change.DRAWS;
        }
        return statement.has(Trait.LAST_VALUE) && !callsSequences ? Change.ASKS : Change.NONE;
    }
}
