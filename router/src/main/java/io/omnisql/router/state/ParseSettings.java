package io.omnisql.router.state;

import io.omnisql.postgres.sql.Dialect;
import io.omnisql.postgres.sql.Lexer;
import io.omnisql.postgres.sql.Lexer.Token;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The settings by which PostgreSQL reads the constants of a statement. It does that once, when it prepares the statement. Immutable. */
final class ParseSettings {
    /** Every date and time has two numbers, six digits or one of these words. */
    private static final Pattern TIME =
            Pattern.compile("\\d\\D++\\d|\\d{6}|\\b(?:now|today|tomorrow|yesterday)\\b", Pattern.CASE_INSENSITIVE);

    private static final String NULL_EQUALS = "transform_null_equals";

    /** For each setting, what a string needs to depend on it. */
    private static final Map<String, Pattern> STRINGS = Map.of(
            "TimeZone", TIME,
            "DateStyle", TIME,
            "timezone_abbreviations", TIME,
            "IntervalStyle", Pattern.compile("-\\s*+[\\d.]"),
            "lc_monetary", Pattern.compile("\\d"),
            "xmloption", Pattern.compile(""),
            "array_nulls", Pattern.compile("null", Pattern.CASE_INSENSITIVE));

    static final Set<String> NAMES = names();

    private final Map<String, String> values = new HashMap<>();
    private final String searchPath;

    /** Picks them from all settings of a client. */
    ParseSettings(Map<String, String> settings) {
        for (String name : NAMES) {
            String value = settings.get(name);
            if (value != null) {
                values.put(name, value);
            }
        }
        searchPath = settings.getOrDefault("search_path", AppliedSettings.UNKNOWN);
    }

    private static Set<String> names() {
        Set<String> names = new HashSet<>(STRINGS.keySet());
        names.add(NULL_EQUALS);
        return Set.copyOf(names);
    }

    /** The names of those that the constants of a text may depend on. */
    static Set<String> usedBy(byte[] sql) {
        Set<String> used = new HashSet<>();
        var lexer = new Lexer(sql, Dialect.STANDARD);
        for (Token token = lexer.next(); token != Token.END; token = lexer.next()) {
            if (token == Token.STRING) {
                String value = lexer.value();
                STRINGS.forEach((name, pattern) -> {
                    if (pattern.matcher(value).find()) {
                        used.add(name);
                    }
                });
            } else if (token == Token.WORD && lexer.value().equals("null")) {
                used.add(NULL_EQUALS);
            }
        }
        return used;
    }

    /** The names of those that have other values there. */
    Set<String> differences(ParseSettings other) {
        return values.equals(other.values)
                ? Set.of()
                : NAMES.stream()
                        .filter(name -> !Objects.equals(values.get(name), other.values.get(name)))
                        .collect(Collectors.toSet());
    }

    /** With another search path, PostgreSQL reads a statement again. */
    boolean hasPathOf(ParseSettings other) {
        return searchPath.equals(other.searchPath);
    }

    /** A copy of all settings of a session, with these values. */
    Map<String, String> within(Map<String, String> settings) {
        var all = new HashMap<>(settings);
        all.keySet().removeAll(NAMES);
        all.putAll(values);
        return all;
    }
}
