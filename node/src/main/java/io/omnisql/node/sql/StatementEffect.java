package io.omnisql.node.sql;

import io.omnisql.node.sql.Classification.Refused;
import org.jspecify.annotations.Nullable;

/**
 * The effect of a statement in a session whose transactions commit through the log, judged by its text. A read that is classified as a
 * write is safe: a transaction without changes does not use the log.
 *
 * @param sql the text for PostgreSQL; in most cases, the client's own text
 * @param refusal why it is not executed; null unless the kind is {@link Kind#REFUSED}
 */
public record StatementEffect(
        Kind kind, String sql, @Nullable Refused refusal) {
    /** The kinds of effects. */
    public enum Kind {
        /** Nothing but white space and comments. */
        EMPTY,
        /** Reads tables. If it writes after all, PostgreSQL refuses it outside a READ WRITE transaction. */
        READS,
        /** Affects only the session: settings, cursors, prepared statements, LISTEN. */
        SESSION,
        /** May change rows or take locks. */
        WRITES,
        /** DDL. Every node executes its text. */
        DDL,
        /** BEGIN. */
        BEGINS,
        /** COMMIT or PREPARE TRANSACTION. */
        COMMITS,
        /** COMMIT PREPARED or ROLLBACK PREPARED. */
        FINISHES_PREPARED,
        /** ROLLBACK of the whole transaction. */
        ROLLS_BACK,
        /** SAVEPOINT, RELEASE, ROLLBACK TO and SET TRANSACTION. */
        CONTROLS,
        /** VACUUM and similar statements. They run outside a transaction and on this node only. */
        MAINTAINS,
        /** Not executed. */
        REFUSED
    }

    static StatementEffect of(Kind kind, Tokens tokens) {
        return new StatementEffect(kind, tokens.sql(), null);
    }

    static StatementEffect refused(Refused refusal, Tokens tokens) {
        return new StatementEffect(Kind.REFUSED, tokens.sql(), refusal);
    }

    /** Whether it begins a transaction block. */
    public boolean beginsTransaction() {
        return kind == Kind.BEGINS;
    }

    /** Whether it ends the transaction. */
    public boolean endsTransaction() {
        return kind == Kind.COMMITS || kind == Kind.ROLLS_BACK;
    }

    /** Whether it ends the transaction with AND CHAIN, so that another one begins. */
    public boolean chains() {
        return endsTransaction() && EffectClassifier.chains(sql);
    }

    /** Whether it may write when it runs in a transaction block. ANALYZE stores statistics. */
    public boolean writesInBlock() {
        return needsTransaction() || kind == Kind.MAINTAINS;
    }

    /** Whether it needs a transaction that this node may commit. */
    public boolean needsTransaction() {
        return kind == Kind.WRITES || kind == Kind.DDL;
    }
}
