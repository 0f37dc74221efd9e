package io.omnisql.session.plan;

import io.omnisql.postgres.sql.Footprint;
import io.omnisql.postgres.sql.Statement;
import io.omnisql.postgres.sql.Statement.Kind;
import io.omnisql.postgres.sql.Statement.Trait;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** The rules for running statements a second time, after a lost attempt that may have run them. */
public final class Repetition {
    private static final Set<Trait> BEYOND_ROLLBACK = EnumSet.of(Trait.SLOT, Trait.FOREIGN_WRITE, Trait.IRREVERSIBLE);

    /** A READ ONLY transaction allows a message, and a handler can hide that it refuses a write. */
    private static final Set<Trait> BEYOND_READ_ONLY = EnumSet.of(Trait.MESSAGE, Trait.CATCHES_REFUSAL);

    private Repetition() {}

    /** Whether the end of their block has undone all that these statements, with this code, may have done. */
    public static boolean isUndone(List<Statement> statements, Footprint reached) {
        return isUndone(reached) && statements.stream().noneMatch(statement -> statement.has(Trait.IRREVERSIBLE));
    }

    /** Whether a block of these statements may keep others waiting. It can then continue only by a claim. */
    public static boolean mayLock(List<Statement> statements, Footprint reached) {
        Effects effects = Effects.of(true, statements);
        return mayLock(effects.has(Kind.WRITE), trait -> effects.has(trait) || reached.has(trait));
    }

    static boolean mayLock(boolean namesWrite, Predicate<Trait> does) {
        return namesWrite
                || does.test(Trait.ADVISORY_LOCK)
                || does.test(Trait.STORED_WRITE)
                || does.test(Trait.HIDDEN_WRITE);
    }

    /** A guess whether the replay of a block with these statements would succeed. */
    public static boolean isLikelyToMatch(List<Statement> statements, Footprint reached) {
        return isUndone(statements, reached)
                && !reached.has(Trait.STORED_WRITE)
                && statements.stream().noneMatch(Statement::mayRunDifferently);
    }

    /** Whether this code writes to no other server, which would commit first. */
    public static boolean staysAtItsServer(Footprint reached) {
        return reached.pin() == null && !reached.has(Trait.FOREIGN_WRITE);
    }

    static boolean isUndone(Footprint reached) {
        return reached.pin() == null && !reached.hasAny(BEYOND_ROLLBACK);
    }

    /** Whether the second run of a query can be READ ONLY. Sequences may skip values. */
    static boolean canBeReadOnly(Effects effects) {
        return !effects.has(Trait.SEQUENCE)
                && !effects.has(Kind.BEGIN)
                && !effects.has(Kind.SET)
                && !effects.has(Kind.SUBTRANSACTION)
                && !effects.changeSession();
    }

    /** Whether the second run of a query with this code may repeat a write without an error. */
    static boolean mayWriteUnnoticed(Footprint reached, boolean isReadOnly) {
        return reached.hasAny(BEYOND_READ_ONLY) || (reached.mayHideWrite() && !isReadOnly);
    }
}
