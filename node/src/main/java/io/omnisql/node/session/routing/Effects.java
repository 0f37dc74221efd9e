package io.omnisql.node.session.routing;

import io.omnisql.postgres.sql.Statement;
import io.omnisql.postgres.sql.Statement.Kind;
import io.omnisql.postgres.sql.Statement.Trait;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** What a sequence of statements does if none of them fails. Not thread-safe. */
public final class Effects {
    /** The traits of a statement that may change its session beyond its transaction. */
    public static final Set<Trait> SESSION_CHANGES =
            Set.of(Trait.SETTINGS, Trait.OWN_SETTINGS, Trait.RESETS, Trait.RESOURCES);

    private final Set<Kind> kinds = EnumSet.noneOf(Kind.class);

    private final Set<Trait> traits = EnumSet.noneOf(Trait.class);
    private final boolean beginsInBlock;
    private boolean isInBlock;
    private boolean commits;
    private boolean readsOutsideBlock;
    private boolean callsRoutines;

    /** @param isInBlock whether a transaction block is open before the first statement */
    public Effects(boolean isInBlock, List<Statement> statements) {
        this.beginsInBlock = isInBlock;
        this.isInBlock = isInBlock;
        add(statements);
    }

    /** Appends statements. */
    public void add(List<Statement> statements) {
        for (Statement statement : statements) {
            Kind kind = statement.kind();
            kinds.add(kind);
            traits.addAll(statement.traits());
            callsRoutines |= !statement.routines().isEmpty();
            readsOutsideBlock |= !isInBlock && kind == Kind.READ;
            commits |=
                    isInBlock ? kind == Kind.COMMIT : kind == Kind.WRITE || kind == Kind.COPY_IN || kind == Kind.OTHER;
            if (kind == Kind.BEGIN) {
                isInBlock = true;
            } else if (kind == Kind.COMMIT || kind == Kind.ROLLBACK) {
                isInBlock &= statement.has(Trait.CHAIN);
            }
        }
    }

    /** A statement has turned out to reach a {@link Trait#HIDDEN_WRITE}, which counts like a call. */
    public void addHiddenWrite() {
        callsRoutines = true;
    }

    /** Whether a statement has this kind. */
    public boolean has(Kind kind) {
        return kinds.contains(kind);
    }

    /** Whether a statement has this trait. */
    public boolean has(Trait trait) {
        return traits.contains(trait);
    }

    /** Whether all statements have one of these kinds. */
    public boolean hasOnly(Set<Kind> allowed) {
        return allowed.containsAll(kinds);
    }

    /** Whether a transaction block is open before. */
    public boolean beginsInBlock() {
        return beginsInBlock;
    }

    /** Whether a transaction block is open afterwards. */
    public boolean endsInBlock() {
        return isInBlock;
    }

    /** Whether a statement calls a function that the node knows nothing about. */
    public boolean callsRoutines() {
        return callsRoutines;
    }

    /** Whether a write is committed, apart from writes that a query hides. */
    public boolean mayCommit() {
        return commits || has(Trait.UNREAD);
    }

    /** Whether a query runs outside a block. It commits what its functions write. */
    public boolean readsOutsideBlock() {
        return readsOutsideBlock;
    }

    /** Whether a statement may change the session beyond its transaction. */
    public boolean changesSession() {
        return !Collections.disjoint(traits, SESSION_CHANGES);
    }
}
