package io.omnisql.node.pgwire;

import io.omnisql.node.gateway.LeaderObjects;
import io.omnisql.node.gateway.LeaderObjects.Need;
import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.pgprotocol.SqlState;
import io.omnisql.node.sql.Classification;
import io.omnisql.node.sql.EffectClassifier;
import io.omnisql.node.sql.SqlStatement;
import io.omnisql.node.sql.StatementClassifier;
import io.omnisql.node.sql.StatementSplitter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A client's query text: one or more statements, each with its classification.
 *
 * @param need what its queries need of the leader because of the objects that they name
 */
record Script(String sql, List<Classified> statements, Need need) {
    /** PostgreSQL's own error. The node reports it itself, because with other rules for strings PostgreSQL may see only one statement. */
    static final SqlError SEVERAL_IN_PARSE =
            SqlError.of(SqlState.SYNTAX_ERROR, "cannot insert multiple commands into a prepared statement");

    private static final int STATEMENT_BYTES = 512;
    private static final int TOKEN_BYTES = 16;

    Script {
        statements = List.copyOf(statements);
    }

    /** Splits and classifies a text with standard strings. */
    static Script of(String sql) {
        return of(sql, false, ignored -> false);
    }

    /**
     * Splits and classifies a text. A statement that {@code knownWriters} contains counts as a write even if it looks like a read.
     *
     * @param backslashEscapes whether {@code standard_conforming_strings} is off
     */
    static Script of(String sql, boolean backslashEscapes, Predicate<String> knownWriters) {
        List<Classified> statements = new ArrayList<>();
        for (SqlStatement statement : StatementSplitter.split(sql, backslashEscapes)) {
            Classification kind = StatementClassifier.classify(statement);
            boolean writes = kind instanceof Classification.Read read
                    && read.mayBeLogged()
                    && knownWriters.test(statement.sql());
            var classified = new Classified(
                    statement, writes ? new Classification.Write() : kind, EffectClassifier.classify(statement));
            statements.add(backslashEscapes ? classified.withBackslashEscapes() : classified);
        }
        return new Script(sql, statements, Need.NOTHING);
    }

    /**
     * Corrects the classification of queries whose functions need the leader.
     *
     * @param isKeyed whether the client has set an idempotency key, which works only outside transactions
     */
    Script with(LeaderObjects objects, boolean isKeyed) {
        List<Classified> corrected = new ArrayList<>();
        Need greatest = Need.NOTHING;
        for (Classified each : statements) {
            Need own = each.readsTables() ? objects.needOf(each.statement().tokens()) : Need.NOTHING;
            greatest = own.compareTo(greatest) > 0 ? own : greatest;
            corrected.add(
                    switch (own) {
                        case NOTHING, READ -> each;
                        case WRITE -> each.asWrite(false);
                        case SESSION -> each.asWrite(!isKeyed);
                    });
        }
        return new Script(sql, corrected, greatest);
    }

    /** Approximate memory in bytes: the text twice, because most statements have their own copy, and the tokens. */
    long bytes() {
        long bytes = 2L * sql.length();
        for (Classified statement : statements) {
            bytes += STATEMENT_BYTES
                    + (long) TOKEN_BYTES * statement.statement().tokens().size();
        }
        return bytes;
    }

    /** The only statement, or null when there are several. */
    @Nullable
    Classified only() {
        return statements.size() == 1 ? statements.getFirst() : null;
    }

    /** The first statement that no READ ONLY transaction of this node may contain, or null. */
    @Nullable
    Classified forLeaderOnly() {
        return statements.stream()
                .filter(Classified::isForLeaderOnly)
                .findFirst()
                .orElse(null);
    }

    /** The error if nothing of the text is executed, else null. */
    @Nullable
    SqlError refusal() {
        return statements.stream()
                .map(Classified::refusal)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** The error if the text cannot be one log entry, else null. */
    @Nullable
    SqlError mixture() {
        for (Classified statement : statements) {
            if (!statement.isLoggable()) {
                return SqlError.withHint(
                        SqlState.FEATURE_NOT_SUPPORTED,
                        statement.verb() + " cannot be in the same query string as a write",
                        "Send it alone. The writes of one string are atomic without BEGIN and COMMIT.");
            }
        }
        return null;
    }

    /**
     * Whether it needs a session whose transactions commit through the log: for a transaction block that may write, or for a statement
     * that a log entry cannot contain.
     */
    boolean needsTransactions() {
        boolean isMixed = isLogged() && mixture() != null;
        return isMixed || statements.stream().anyMatch(Classified::needsTransactions);
    }

    boolean isLogged() {
        return statements.stream().anyMatch(Classified::isLogged);
    }

    boolean readsTables() {
        return statements.stream().anyMatch(Classified::readsTables);
    }

    boolean needsReadLevel() {
        return statements.stream().anyMatch(Classified::needsReadLevel);
    }

    boolean isPortable() {
        return statements.stream().allMatch(Classified::isPortable);
    }

    boolean changesSettings() {
        return statements.stream().anyMatch(Classified::changesSettings);
    }

    /** Whether it begins a transaction or declares a cursor, which later statements use. */
    boolean opensBlockOrCursor() {
        return statements.stream()
                .anyMatch(each -> each.effect().beginsTransaction()
                        || each.statement().tokens().is(0, "declare"));
    }

    /** Whether a leading comment overrides the session's read level. */
    boolean choosesReadLevel() {
        return statements.stream().anyMatch(each -> each.hints().containsKey(ClientSettings.READ_LEVEL));
    }

    /** Whether a transaction block is open after the statements. */
    boolean opensBlock() {
        boolean isOpen = false;
        for (Classified statement : statements) {
            isOpen = statement.effect().beginsTransaction()
                    || (isOpen && !statement.effect().endsTransaction());
        }
        return isOpen;
    }
}
