package io.omnisql.session.plan;

import io.omnisql.postgres.sql.Statement;
import io.omnisql.postgres.sql.Statement.Kind;
import io.omnisql.postgres.sql.Statement.Trait;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** What a sequence of statements does if none of them fails. Immutable. */
public final class Effects {
    /** The traits of a statement that may change its session beyond its transaction. */
    private static final Set<Trait> SESSION_CHANGES =
            EnumSet.of(Trait.SETTINGS, Trait.OWN_SETTINGS, Trait.RESETS, Trait.RESOURCES);

    /** Any server can run these, so a client can change its read level while there is no leader. */
    private static final Set<Kind> WITHOUT_DATA =
            EnumSet.of(Kind.SET, Kind.SHOW, Kind.SESSION, Kind.COMMIT, Kind.ROLLBACK);

    private static final Effects OUTSIDE_BLOCK =
            new Effects(Commit.NOTHING, EnumSet.noneOf(Kind.class), EnumSet.noneOf(Trait.class), false, false);
    private static final Effects IN_BLOCK =
            new Effects(Commit.NOTHING, EnumSet.noneOf(Kind.class), EnumSet.noneOf(Trait.class), true, true);

    /** What the statements commit. A sequence has the highest step of its statements, and an unknown statement has the highest of all. */
    enum Commit {
        NOTHING,
        /** The transaction of a query, in which the node sees no write. */
        QUERY,
        /** That of a query whose functions may write. */
        CALL,
        WRITE;

        private Commit max(Commit other) {
            return compareTo(other) >= 0 ? this : other;
        }
    }

    private final Commit commit;
    private final Set<Kind> kinds;
    private final Set<Trait> traits;
    private final boolean beginsInBlock;
    private final boolean endsInBlock;

    private Effects(Commit commit, Set<Kind> kinds, Set<Trait> traits, boolean beginsInBlock, boolean endsInBlock) {
        this.commit = commit;
        this.kinds = kinds;
        this.traits = traits;
        this.beginsInBlock = beginsInBlock;
        this.endsInBlock = endsInBlock;
    }

    /** @param isInBlock whether a transaction block is open before the first statement */
    static Effects of(boolean isInBlock, List<Statement> statements) {
        return (isInBlock ? IN_BLOCK : OUTSIDE_BLOCK).then(statements);
    }

    /** These effects, followed by those of the statements. */
    Effects then(List<Statement> statements) {
        Set<Kind> allKinds = EnumSet.copyOf(kinds);
        Set<Trait> allTraits = EnumSet.copyOf(traits);
        Commit highest = commit;
        boolean isInBlock = endsInBlock;
        for (Statement statement : statements) {
            allKinds.add(statement.kind());
            allTraits.addAll(statement.traits());
            highest = highest.max(commitOf(statement, isInBlock));
            isInBlock = switch (statement.kind()) {
                case BEGIN -> true;
                case COMMIT, ROLLBACK -> isInBlock && statement.has(Trait.CHAIN);
                default -> isInBlock;
            };
        }
        return new Effects(highest, allKinds, allTraits, beginsInBlock, isInBlock);
    }

    private static Commit commitOf(Statement statement, boolean isInBlock) {
        if (statement.has(Trait.UNREAD)) {
            return Commit.WRITE;
        }
        if (isInBlock) {
            return statement.kind() == Kind.COMMIT ? Commit.WRITE : Commit.NOTHING;
        }
        return switch (statement.kind()) {
            case WRITE, COPY_IN, OTHER -> Commit.WRITE;
            case READ -> statement.routines().isEmpty() ? Commit.QUERY : Commit.CALL;
            default -> Commit.NOTHING;
        };
    }

    /** These effects if a query outside a block turns out to commit at least this much. */
    Effects withQueriesAs(Commit step) {
        return commit == Commit.NOTHING
                ? this
                : new Effects(commit.max(step), kinds, traits, beginsInBlock, endsInBlock);
    }

    /** Whether a transaction may be committed, if only that of a query. */
    public boolean endsTransaction() {
        return commit != Commit.NOTHING;
    }

    /** Whether a write may be committed, also one that a query hides. */
    public boolean mayWrite() {
        return commit.compareTo(Commit.CALL) >= 0;
    }

    /** Whether a write is committed, apart from writes that a query hides. */
    public boolean mayCommit() {
        return commit == Commit.WRITE;
    }

    /** Whether the statements neither see nor commit data. */
    public boolean touchNoData() {
        return seeNoData() && !mayCommit();
    }

    /** Whether a statement has this kind. */
    public boolean has(Kind kind) {
        return kinds.contains(kind);
    }

    /** Whether a transaction block is open afterwards. */
    public boolean endsInBlock() {
        return endsInBlock;
    }

    boolean beginsInBlock() {
        return beginsInBlock;
    }

    boolean has(Trait trait) {
        return traits.contains(trait);
    }

    boolean hasAny(Set<Trait> wanted) {
        return !Collections.disjoint(traits, wanted);
    }

    boolean hasOnly(Set<Kind> allowed) {
        return allowed.containsAll(kinds);
    }

    boolean seeNoData() {
        return hasOnly(WITHOUT_DATA);
    }

    static boolean seesNoData(Statement statement) {
        return WITHOUT_DATA.contains(statement.kind());
    }

    /** Whether a statement may change the session beyond its transaction. */
    boolean changeSession() {
        return changeSession(traits);
    }

    static boolean changeSession(Set<Trait> traits) {
        return !Collections.disjoint(SESSION_CHANGES, traits);
    }
}
