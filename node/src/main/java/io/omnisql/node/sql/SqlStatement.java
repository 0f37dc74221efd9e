package io.omnisql.node.sql;

import java.util.Collections;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One statement of a client's text.
 *
 * @param offset where its text begins in the client's text, in UTF-16 units
 * @param tokens its tokens; their positions are relative to {@code offset}
 * @param hints the values from a leading comment {@code /* omnisql: name=value *}{@code /}, by lower-case name
 * @param isTerminated whether a semicolon follows
 */
public record SqlStatement(int offset, Tokens tokens, SortedMap<String, String> hints, boolean isTerminated) {
    private static final int HINTS_MAX = 16;
    /** PostgreSQL has no more than 65535 parameters. */
    private static final int PARAMETER_DIGITS_MAX = 9;

    private static final String HINT_MARK = "omnisql:";

    public SqlStatement {
        hints = Collections.unmodifiableSortedMap(new TreeMap<>(hints));
    }

    /** Creates a statement with the hints in its leading comment. */
    static SqlStatement of(int offset, Tokens tokens, boolean isTerminated) {
        return new SqlStatement(offset, tokens, hintsBefore(tokens), isTerminated);
    }

    /** The statement's text, without the semicolon. */
    public String sql() {
        return tokens.sql();
    }

    /** The semicolon, or nothing. PostgreSQL must get it too: clients see it in syntax errors, pg_cursors and pg_prepared_statements. */
    public String terminator() {
        return isTerminated ? ";" : "";
    }

    /** Whether the text has only white space and comments. PostgreSQL sends EmptyQueryResponse when the client's whole text is empty. */
    public boolean isEmpty() {
        return tokens.size() == 0;
    }

    /** The highest parameter number in the text ({@code $3}), or 0 when there is none. */
    public int parameterCount() {
        int count = 0;
        for (int i = 0; i < tokens.size(); i++) {
            if (tokens.kind(i) == TokenKind.PARAMETER) {
                String digits = tokens.sql().substring(tokens.start(i) + 1, tokens.end(i));
                count = Math.max(
                        count, digits.length() > PARAMETER_DIGITS_MAX ? Integer.MAX_VALUE : Integer.parseInt(digits));
            }
        }
        return count;
    }

    private static SortedMap<String, String> hintsBefore(Tokens tokens) {
        SortedMap<String, String> hints = new TreeMap<>();
        int end = tokens.size() == 0 ? tokens.sql().length() : tokens.start(0);
        int mark = tokens.sql().indexOf(HINT_MARK);
        if (mark < 0 || mark >= end) {
            return hints;
        }
        String comment = tokens.sql().substring(mark + HINT_MARK.length(), end);
        int close = comment.indexOf("*/");
        for (String pair : (close < 0 ? comment : comment.substring(0, close)).split("[,\\s]+", HINTS_MAX)) {
            int equals = pair.indexOf('=');
            if (equals > 0) {
                hints.put(pair.substring(0, equals).toLowerCase(Locale.ROOT), pair.substring(equals + 1));
            }
        }
        return hints;
    }
}
