package io.omnisql.router.code;

import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;

/** The names with whose values a text may compute: all its names, except in the few places where they are known to meet no other value. */
final class Operands {
    /** With more of them, every name counts. */
    private static final int NAMES_MAX = 10_000;

    private static final Pattern WORD = Pattern.compile("[\\w\\x80-\\xff]++");
    private static final Set<String> BEFORE_COMMANDS = Set.of(";", "begin", "then", "else", "loop");
    private static final Set<String> CLAUSES =
            Set.of("select", "from", "where", "having", "set", "returning", "order", "insert", "values", "on");
    private static final Set<String> BEFORE_ITEMS = Set.of("select", "distinct", "returning", "by", "(", ",");
    private static final Set<String> AFTER_ITEMS =
            Set.of(",", ")", ";", "as", "from", "asc", "desc", "nulls", "limit", "offset", "for");

    /** What can stand between two versions of one column. */
    private static final Set<String> BETWEEN_VERSIONS = Set.of(
            ":", "=", "<", ">", "!", "is", "not", "distinct", "from", "coalesce", "(", ".", "new", "old", "excluded");

    private final Set<String> all = new HashSet<>();
    private final Set<String> ofWrittenRows = new HashSet<>();
    private boolean hasStar;

    /** The names of a text in lower case. {@code hasCodeInStrings} says that it is a DO block, or that it may run dynamic SQL. */
    void add(String text, boolean isOfClient, boolean hasCodeInStrings) {
        new Scan(new TokenWindow(text), isOfClient, hasCodeInStrings).run();
    }

    boolean hasAny(Collection<String> names) {
        return all.size() >= NAMES_MAX || all.stream().anyMatch(names::contains);
    }

    /** Whether it may use a column without its name. */
    boolean hasStar() {
        return hasStar;
    }

    /** Those that a write takes from its own rows: after RETURNING, and from EXCLUDED. */
    Operands ofWrittenRows() {
        var result = new Operands();
        result.all.addAll(all.size() >= NAMES_MAX ? all : ofWrittenRows);
        return result;
    }

    private final class Scan {
        private final TokenWindow tokens;
        private final boolean isOfClient;
        private final boolean hasCodeInStrings;
        private int depth;
        private String command = "";

        /** The last one outside of parentheses. */
        private String clause = "";

        /** Whether the outermost open parentheses list the columns or the values of an INSERT. */
        private boolean isInList;

        private boolean hasReturned;

        Scan(TokenWindow tokens, boolean isOfClient, boolean hasCodeInStrings) {
            this.tokens = tokens;
            this.isOfClient = isOfClient;
            this.hasCodeInStrings = hasCodeInStrings;
        }

        void run() {
            while (tokens.advance()) {
                String token = tokens.at(0);
                follow(token);
                if (!token.startsWith(TokenWindow.QUOTE)) {
                    if (!isHarmless()) {
                        note(token);
                    }
                } else if (hasCodeInStrings) {
                    hasStar |= token.contains("*");
                    WORD.matcher(token).results().forEach(word -> note(word.group()));
                }
            }
        }

        private void follow(String token) {
            if (tokens.has(-1, ";") || (!isOfClient && BEFORE_COMMANDS.contains(tokens.at(-1)))) {
                command = token;
                clause = "";
            }
            if (token.equals("(") && depth++ == 0) {
                isInList = (clause.equals("insert") || clause.equals("values"))
                        && !tokens.has(1, "select")
                        && !tokens.has(1, "with");
            } else if (token.equals(")")) {
                depth = Math.max(0, depth - 1);
            } else if (depth == 0 && CLAUSES.contains(token) && !tokens.has(-1, "distinct")) {
                clause = token;
            }
            hasReturned |= token.equals("returning");
            hasStar |= (token.equals("*") && !tokens.has(-1, "(")) || token.equals("table");
        }

        private void note(String name) {
            if (all.size() < NAMES_MAX) {
                all.add(name);
                if (hasReturned || tokens.has(-2, "excluded", ".")) {
                    ofWrittenRows.add(name);
                }
            }
        }

        private boolean isHarmless() {
            String before = tokens.at(tokens.has(-1, ".") ? -3 : -1);
            return isTarget(before)
                    || isItem(before)
                    || tokens.has(1, "is", "null")
                    || tokens.has(1, "is", "not", "null")
                    || meetsOtherVersion(1)
                    || meetsOtherVersion(-1);
        }

        private boolean isTarget(String before) {
            if (!tokens.has(1, "=")) {
                return tokens.has(1, ":", "=");
            }
            return depth == 0
                    && ((clause.equals("set") && (before.equals("set") || before.equals(",")))
                            || (!isOfClient && tokens.has(-1, ".") && BEFORE_COMMANDS.contains(before)));
        }

        /** It goes unchanged to the client, or into a new row. */
        private boolean isItem(String before) {
            if (!BEFORE_ITEMS.contains(before) || !AFTER_ITEMS.contains(tokens.at(1))) {
                return false;
            }
            if (depth > 0) {
                return depth == 1 && isInList;
            }
            if (!isOfClient) {
                return command.equals("insert") && clause.equals("select");
            }
            return clause.equals("returning")
                    || (command.equals("select") && (clause.equals("select") || clause.equals("order")));
        }

        /** As in {@code NEW.at IS DISTINCT FROM OLD.at}. */
        private boolean meetsOtherVersion(int direction) {
            return tokens.has(tokens.skip(direction, direction, BETWEEN_VERSIONS), tokens.at(0));
        }
    }
}
