package io.omnisql.router.code;

import java.util.HashSet;
import java.util.Set;

/** Finds the columns that a trigger may set in the row that it returns. In doubt it finds all. */
final class TriggerRow {
    /** Stands for all columns. */
    static final String ANY_COLUMN = "";

    private static final Set<String> BEFORE_COMMANDS = Set.of(";", "declare", "begin", "then", "else", "loop");
    private static final Set<String> BEFORE_TARGETS = Set.of("into", "strict", "for", "foreach", "diagnostics");
    private static final Set<String> AFTER_TARGETS = Set.of(":", "=", "[", ".");

    private final TokenWindow tokens;
    private final Set<String> columns = new HashSet<>();
    private final Set<String> returned = new HashSet<>(Set.of("new"));

    /** The variables that get another value than the row itself. */
    private final Set<String> replaced = new HashSet<>();

    private TriggerRow(String code) {
        tokens = new TokenWindow(code);
    }

    /** The raw names of these columns. */
    static Set<String> assignedBy(String code) {
        return new TriggerRow(code).scan();
    }

    private Set<String> scan() {
        boolean isInTargets = false;
        while (tokens.advance()) {
            isInTargets = (BEFORE_TARGETS.contains(tokens.at(-1)) && !tokens.has(-2, "insert"))
                    || (isInTargets && (isSeparator(-1) || isSeparator(0)));
            if (isInTargets && !tokens.has(1, ".")) {
                (tokens.has(-1, ".") ? columns : replaced).add(tokens.at(0));
            } else if (BEFORE_COMMANDS.contains(tokens.at(-1))) {
                command();
            }
        }
        return returned.stream().anyMatch(replaced::contains) || columns.contains(ANY_COLUMN)
                ? Set.of(ANY_COLUMN)
                : columns;
    }

    private boolean isSeparator(int offset) {
        return tokens.has(offset, ",") || tokens.has(offset, ".");
    }

    private void command() {
        if (tokens.has(0, "return") && tokens.has(2, ";")) {
            returned.add(tokens.at(1));
        } else if (tokens.has(0, "return") || tokens.has(0, "call")) { // A procedure can assign its arguments.
            if (!tokens.has(1, "coalesce", "(", "new", ",", "old", ")", ";")) {
                columns.add(ANY_COLUMN);
            }
        } else if (tokens.has(1, ".")) {
            if (AFTER_TARGETS.contains(tokens.at(3))) {
                columns.add(tokens.at(2));
            }
            if (tokens.has(3, ".")) { // The first name can be the label of a block.
                columns.add(tokens.at(4));
            }
        } else if (getsOtherValue()) {
            replaced.add(tokens.at(0));
        }
    }

    /** For an assignment or a declaration. */
    private boolean getsOtherValue() {
        for (int at = 1; at < TokenWindow.REACH - 1; at++) {
            if (tokens.has(at, ";")) {
                return false;
            }
            if (tokens.has(at, "=") || tokens.has(at, "default")) {
                return !tokens.has(at + 1, "new", ";");
            }
        }
        return true;
    }
}
