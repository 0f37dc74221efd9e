package io.omnisql.router.code;

import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads which setting a text changes. The result is spelled as in pg_settings, or is {@link #UNKNOWN}. */
final class SettingName {
    static final String UNKNOWN = "";

    private static final int BYTES_MAX = 300;
    private static final String NAME = "[a-z_]\\w{0,62}+(?:\\.[a-z_]\\w{0,62}+)*+";
    private static final Pattern PLAIN = Pattern.compile(NAME);
    private static final Pattern ARGUMENT =
            Pattern.compile("(?:'(" + NAME + ")'|(\\$[1-9]\\d{0,4}))(?:::text|::varchar)?\\s*,");
    private static final Pattern COMMAND = Pattern.compile("(?:(?:local|session)\\s+)?+"
            + "(?:(role|schema|time\\s+zone)(?![\\w.])|(" + NAME + ")\\s*(=|to\\b|from\\b|;|\\z))");
    private static final Map<String, String> SPELLINGS = Map.of(
            "timezone", "TimeZone",
            "datestyle", "DateStyle",
            "intervalstyle", "IntervalStyle",
            "schema", "search_path",
            "all", UNKNOWN);

    private SettingName() {}

    /** The name in the value of a parameter. */
    static String of(String value) {
        String name = value.toLowerCase(Locale.ROOT);
        return PLAIN.matcher(name).matches() ? SPELLINGS.getOrDefault(name, name) : UNKNOWN;
    }

    /** The first argument of set_config, which starts at this offset. A parameter, if the text can have any, stays as it is: {@code $1}. */
    static String inCall(byte[] text, int start, boolean hasParameters) {
        Matcher found = ARGUMENT.matcher(excerpt(text, start));
        if (!found.lookingAt()) {
            return UNKNOWN;
        }
        return found.group(1) != null ? of(found.group(1)) : hasParameters ? found.group(2) : UNKNOWN;
    }

    /** The name after a SET or RESET that ends before this offset. In a piece of dynamic SQL, the next piece may continue the name. */
    static String inCommand(byte[] text, int start, boolean isPiece) {
        Matcher found = COMMAND.matcher(excerpt(text, start).replace("\"", ""));
        if (!found.lookingAt()) {
            return UNKNOWN;
        }
        if (found.group(1) != null) {
            return of(found.group(1).replaceAll("\\s", ""));
        }
        boolean mayContinue = found.group(3).isEmpty() && (isPiece || text.length - start > BYTES_MAX);
        return mayContinue ? UNKNOWN : of(found.group(2));
    }

    private static String excerpt(byte[] text, int start) {
        return new String(text, start, Math.min(text.length - start, BYTES_MAX), StandardCharsets.ISO_8859_1)
                .toLowerCase(Locale.ROOT);
    }
}
