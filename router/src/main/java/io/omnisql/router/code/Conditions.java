package io.omnisql.router.code;

/** Follows whether the tokens of a text are within a condition, such as that of WHERE, ON, WHEN or IF. */
final class Conditions {
    private static final int NONE = Integer.MAX_VALUE;

    /** The depth of parentheses at which the outermost open condition has begun. */
    private int start = NONE;

    /** Whether that is the condition of WHERE or HAVING, in which THEN belongs to a CASE. */
    private boolean isClause;

    /** Takes a keyword or a symbol, the token before it, and the depth of parentheses after it. */
    void see(String token, String previous, int depth) {
        switch (token) {
            case "where", "having", "on", "when", "if", "elsif", "while" -> {
                if (!isOpen() && !previous.equals("distinct")) {
                    start = depth;
                    isClause = token.equals("where") || token.equals("having");
                }
            }
            case "then" -> start = depth <= start && !isClause ? NONE : start;
            case "select", "set", "returning", "loop", ";" -> start = depth <= start ? NONE : start;
            case ")" -> start = depth < start ? NONE : start;
            default -> {}
        }
    }

    boolean isOpen() {
        return start != NONE;
    }
}
