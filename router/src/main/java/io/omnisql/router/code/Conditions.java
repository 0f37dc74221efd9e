package io.omnisql.router.code;

/** Follows whether the tokens of a text are within a condition, such as that of WHERE, ON, WHEN or IF. */
final class Conditions {
    private static final int NONE = Integer.MAX_VALUE;

    /** The depth of parentheses at which the outermost open condition has begun. */
    private int start = NONE;

    /** Takes a keyword or a symbol, and the depth of parentheses after it. */
    void see(String token, int depth) {
        switch (token) {
            case "where", "having", "on", "when", "if", "elsif", "while" -> start = Math.min(start, depth);
            case "select", "set", "returning", "then", "loop", ";" -> start = depth <= start ? NONE : start;
            case ")" -> start = depth < start ? NONE : start;
            default -> {}
        }
    }

    boolean isOpen() {
        return start != NONE;
    }
}
