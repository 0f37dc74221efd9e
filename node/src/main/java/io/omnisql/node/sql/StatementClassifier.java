package io.omnisql.node.sql;

import io.omnisql.node.sql.Classification.Maintenance;
import io.omnisql.node.sql.Classification.Read;
import io.omnisql.node.sql.Classification.Refused;
import io.omnisql.node.sql.Classification.Session;
import io.omnisql.node.sql.Classification.TransactionControl.Act;
import io.omnisql.node.sql.Classification.Transactional;
import io.omnisql.node.sql.Classification.Write;
import java.util.Locale;
import java.util.stream.IntStream;

/**
 * Decides from a statement's text where it is executed. Wrong guesses are safe: PostgreSQL refuses writes in a statement that was
 * classified as a read, and the log can also execute reads. Unknown statements are classified as reads.
 */
public final class StatementClassifier {
    private StatementClassifier() {}

    /** The class of one statement. */
    public static Classification classify(SqlStatement statement) {
        Tokens tokens = statement.tokens();
        if (tokens.areTooMany()) {
            return TooManyTokens.REFUSED;
        }
        if (tokens.size() == 0) {
            return new Classification.Empty();
        }
        if (tokens.isSymbol(0, "(")) {
            return QueryClassifier.classify(tokens);
        }
        if (tokens.kind(0) != TokenKind.WORD) {
            return new Read(false, false);
        }
        return byFirstWord(tokens, tokens.text(0).toLowerCase(Locale.ROOT));
    }

    private static Classification byFirstWord(Tokens tokens, String first) {
        return switch (first) {
            case "select", "values", "table", "with" -> QueryClassifier.classify(tokens);
            case "insert", "update", "delete", "merge" -> QueryClassifier.write(tokens);
            case "explain" -> explain(tokens);
            case "begin", "start", "commit", "end", "rollback", "abort", "savepoint", "release" ->
                TransactionClassifier.classify(tokens, first);
            case "set", "reset", "show" -> SettingClassifier.classify(tokens, first);
            case "discard" -> new Session(true);
            case "deallocate", "declare", "fetch", "move", "close", "listen", "unlisten" -> session(tokens);
            case "prepare" -> prepare(tokens);
            case "execute" -> new Read(false, true);
            case "notify" -> new Write();
            case "copy" -> CopyClassifier.classify(tokens);
            case "vacuum", "analyze", "analyse", "checkpoint", "reindex", "cluster" -> maintenance(tokens, first);
            case "create", "alter", "drop", "comment", "grant", "revoke", "reassign", "refresh", "truncate" ->
                new Transactional();
            case "lock", "do", "call", "load", "import", "security" -> new Transactional();
            case OversizedMessage.WORD -> OversizedMessage.refusal(tokens);
            // PostgreSQL does not know this statement and reports the error itself.
            default -> new Read(false, false);
        };
    }

    private static Classification session(Tokens tokens) {
        Refused refused = QueryClassifier.refusal(tokens);
        return refused != null ? refused : new Session(false);
    }

    static final Refused EXPLAIN_CREATES =
            Refused.unsupported("EXPLAIN ANALYZE cannot execute CREATE TABLE AS", "Execute the statement itself.");

    /** Whether an EXPLAIN may execute its statement. An option in quotes may be ANALYZE. */
    static boolean explainExecutes(Tokens tokens) {
        int optionsEnd = tokens.isSymbol(1, "(") ? tokens.closing(1) : 2;
        return IntStream.range(1, optionsEnd)
                .anyMatch(i -> tokens.isAny(i, "analyze", "analyse")
                        || tokens.kind(i) == TokenKind.QUOTED_NAME
                        || tokens.kind(i) == TokenKind.UNICODE_NAME);
    }

    private static Classification explain(Tokens tokens) {
        boolean mayCreate = tokens.find(1, "create") > 0 || QueryClassifier.selectInto(tokens) > 0;
        if (explainExecutes(tokens) && mayCreate) {
            return EXPLAIN_CREATES; // PostgreSQL would create the table even in a read-only transaction.
        }
        Refused refused = QueryClassifier.refusal(tokens);
        // A plain EXPLAIN changes nothing. For EXPLAIN ANALYZE of a write, PostgreSQL returns 25006.
        return refused != null ? refused : new Read(false, false);
    }

    private static Classification prepare(Tokens tokens) {
        if (tokens.is(1, "transaction")) {
            return TransactionClassifier.twoPhase();
        }
        int as = tokens.find(1, "as");
        if (as > 0 && tokens.isAny(as + 1, "insert", "update", "delete", "merge")) {
            return Refused.unsupported(
                    "PREPARE of a write keeps it in one node's session, where the log cannot see it",
                    "Use the protocol's prepared statements (every driver does), or send the write itself.");
        }
        Refused refused = QueryClassifier.refusal(tokens);
        return refused != null ? refused : new Session(false);
    }

    private static Classification maintenance(Tokens tokens, String first) {
        boolean exclusive = first.equals("cluster")
                || (first.equals("vacuum") && tokens.find(1, "full") > 0)
                || (first.equals("reindex") && tokens.find(1, "concurrently") < 0);
        return exclusive
                ? Refused.unsupported(
                        first.toUpperCase(Locale.ROOT) + " in this form would block this node's applier",
                        "Use plain VACUUM, or REINDEX CONCURRENTLY.")
                : new Maintenance();
    }

    /** Whether a transaction block ends with this statement. */
    public static boolean endsTransaction(Classification classification) {
        return classification instanceof Classification.TransactionControl control
                && (control.act() == Act.COMMIT || control.act() == Act.ROLLBACK);
    }

    /** Whether the statement goes through the log. */
    public static boolean isLogged(Classification classification) {
        return classification instanceof Write || classification instanceof Transactional;
    }
}
