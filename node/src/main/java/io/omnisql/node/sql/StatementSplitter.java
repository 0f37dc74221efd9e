package io.omnisql.node.sql;

import java.util.ArrayList;
import java.util.List;

/**
 * Splits a client's text at the semicolons between statements. It ignores semicolons in parentheses (CREATE RULE) and in function bodies
 * of the form {@code BEGIN ATOMIC ... END}.
 */
public final class StatementSplitter {
    /** Each statement needs as much memory as some dozens of tokens. */
    static final int STATEMENTS_MAX = 10_000;

    private final Tokens tokens;
    private final List<SqlStatement> statements = new ArrayList<>();
    private int first;
    private int textStart;
    private int parentheses;
    /** The first token in the open function body; -1 outside one. */
    private int body = -1;

    private StatementSplitter(Tokens tokens) {
        this.tokens = tokens;
    }

    /**
     * Returns the statements in order, without empty ones between semicolons. An empty text gives one empty statement. A text with too
     * many tokens or statements gives a single statement, which the classifiers refuse.
     */
    public static List<SqlStatement> split(String sql) {
        return split(sql, false);
    }

    /**
     * Like {@link #split(String)}, for a session that may have changed the rules for strings.
     *
     * @param backslashEscapes whether {@code standard_conforming_strings} is off
     */
    public static List<SqlStatement> split(String sql, boolean backslashEscapes) {
        try {
            return new StatementSplitter(Scanner.scan(sql, backslashEscapes)).split();
        } catch (TooManyTokens e) {
            return List.of(SqlStatement.of(0, Tokens.tooMany(sql), false));
        }
    }

    private List<SqlStatement> split() {
        for (int i = 0; i < tokens.size(); i++) {
            if (tokens.isSymbol(i, ";") && parentheses <= 0 && body < 0) {
                take(i, tokens.start(i));
                first = i + 1;
                textStart = tokens.end(i);
                parentheses = 0;
            } else {
                follow(i);
            }
        }
        if (first < tokens.size() || statements.isEmpty()) {
            take(tokens.size(), tokens.sql().length());
        }
        return List.copyOf(statements);
    }

    private void follow(int i) {
        if (tokens.isSymbol(i, "(")) {
            parentheses++;
        } else if (tokens.isSymbol(i, ")")) {
            parentheses--;
        } else if (body < 0 && parentheses == 0 && tokens.are(i, "begin", "atomic") && isRoutine()) {
            body = i + 2;
        } else if (tokens.is(i, "end") && (i == body || tokens.isSymbol(i - 1, ";"))) {
            body = -1; // Anywhere else the word ends a CASE, or is a label.
        }
    }

    private boolean isRoutine() {
        int what = tokens.are(first, "create", "or", "replace") ? first + 3 : first + 1;
        return tokens.is(first, "create") && tokens.isAny(what, "function", "procedure");
    }

    private void take(int end, int textEnd) {
        if (end > first || (end == tokens.size() && statements.isEmpty())) {
            if (statements.size() == STATEMENTS_MAX) {
                throw new TooManyTokens();
            }
            statements.add(
                    SqlStatement.of(textStart, tokens.slice(first, end, textStart, textEnd), end < tokens.size()));
        }
    }
}
