package io.omnisql.router.code;

import io.omnisql.postgres.sql.Dialect;
import io.omnisql.postgres.sql.Lexer;
import io.omnisql.postgres.sql.Lexer.Token;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Finds what the handlers of a PL/pgSQL text do with the names in an error. A name that only goes into a RAISE decides nothing. */
final class Diagnostics {
    private static final Pattern NAME = Pattern.compile("[\\w$\\x80-\\xff]++");
    private static final Set<String> BEFORE_COMMANDS = Set.of(";", "declare", "begin", "then", "else", "loop");
    private static final Set<String> BEFORE_PATTERNS = Set.of("like", "ilike", "~", "*");
    private static final Set<String> FIELDS =
            Set.of("constraint_name", "table_name", "schema_name", "column_name", "pg_datatype_name");

    /** A range has its own names for the constraints behind these errors. */
    private static final Set<String> OF_KEYS = Set.of("""
            others integrity_constraint_violation 23000 unique_violation 23505 exclusion_violation 23P01 foreign_key_violation 23503""".split(" ", -1));

    private static final Set<String> OF_ROWS = Set.of("check_violation", "23514", "not_null_violation", "23502");

    private final Set<String> caught = new HashSet<>();
    private final Set<String> declared = new HashSet<>();
    private final Set<String> used = new HashSet<>();

    /** The items of GET STACKED DIAGNOSTICS, by their variables. */
    private final Map<String, Set<String>> items = new HashMap<>();

    private final Set<String> compared = new HashSet<>();
    private String command = "";
    private String previous = ";";
    private String lastName = "";
    private boolean isInDeclarations;
    private boolean isInCondition;

    private Diagnostics() {}

    /** Adds the features of this text, and returns the words that it may compare with the message of a violation. */
    static Set<String> scan(byte[] text, Set<Feature> features) {
        var found = new Diagnostics();
        var lexer = new Lexer(text, Dialect.STANDARD);
        for (Token token = lexer.next(); token != Token.END; token = lexer.next()) {
            found.see(token, lexer.value());
        }
        return found.addTo(features);
    }

    private void see(Token token, String value) {
        if (isInCondition && (OF_KEYS.contains(value) || OF_ROWS.contains(value))) {
            caught.add(value);
        }
        if (token == Token.STRING && (isInCondition || BEFORE_PATTERNS.contains(previous))) {
            NAME.matcher(value).results().map(MatchResult::group).forEach(compared::add);
        } else if (token == Token.WORD || token == Token.QUOTED_NAME) {
            name(value);
        }
        previous = token == Token.STRING ? "" : value;
        switch (previous) {
            case "if", "elsif", "when", "while" -> isInCondition = true;
            case "then", "loop", ";" -> isInCondition = false;
            default -> {}
        }
    }

    private void name(String name) {
        boolean isCommand = BEFORE_COMMANDS.contains(previous);
        command = isCommand ? name : command;
        isInDeclarations = name.equals("declare") || (isInDeclarations && !name.equals("begin"));
        if (isInDeclarations && isCommand) {
            declared.add(name);
        } else if (command.equals("get")) {
            if (previous.equals("=")) {
                items.computeIfAbsent(lastName, _ -> new HashSet<>()).add(name);
            }
        } else if (!command.equals("raise")) {
            used.add(name);
        }
        lastName = name;
    }

    private Set<String> addTo(Set<Feature> features) {
        Set<String> read = new HashSet<>();
        items.forEach((variable, ofVariable) -> {
            if (used.contains(variable) || !declared.contains(variable)) { // The caller sees an OUT parameter.
                read.addAll(ofVariable);
            }
        });
        if (!Collections.disjoint(read, FIELDS)) {
            features.add(Feature.ERROR_FIELDS);
        }
        if ((read.contains("constraint_name") && !Collections.disjoint(caught, OF_KEYS))
                || ((read.contains("table_name") || read.contains("schema_name")) && !caught.isEmpty())) {
            features.add(Feature.VIOLATION_NAMES);
        }
        return (used.contains("sqlerrm") || read.contains("message_text")) && !caught.isEmpty() ? compared : Set.of();
    }
}
