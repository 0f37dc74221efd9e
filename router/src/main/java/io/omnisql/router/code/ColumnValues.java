package io.omnisql.router.code;

import java.util.Set;

/** Follows whether the tokens of a text are within a value for a column: of an INSERT, of an UPDATE, or in an assignment to a trigger's row. */
final class ColumnValues {
    private static final int NONE = Integer.MAX_VALUE;
    private static final Set<String> BEFORE_ASSIGNMENTS = Set.of(";", "begin", "then", "else", "loop");

    /** The depth of parentheses at which the write has begun. */
    private int start = NONE;

    /** The depth of the outermost open subquery within it. */
    private int subquery = NONE;

    private boolean hasReturned;

    /** Takes a keyword or a symbol, the token before it, and the depth of parentheses after it. */
    void see(String token, String previous, int depth) {
        switch (token) {
            case "insert", "update" -> start = previous.equals("for") || previous.equals("key") ? start : depth;
            case "new", "_new" -> start = !isOpen() && BEFORE_ASSIGNMENTS.contains(previous) ? depth : start;
            case "select" -> subquery = depth > start ? Math.min(subquery, depth) : subquery;
            case "from" -> start = depth <= start && !previous.equals("distinct") ? NONE : start;
            case "returning", ";" -> {
                start = NONE;
                hasReturned = token.equals("returning");
            }
            case ")" -> {
                start = depth < start ? NONE : start;
                subquery = depth < subquery ? NONE : subquery;
            }
            default -> {}
        }
    }

    boolean isOpen() {
        return start != NONE && subquery == NONE;
    }

    /** Whether the command has had a RETURNING, after which it can see the rows that it has written. */
    boolean hasReturned() {
        return hasReturned;
    }
}
