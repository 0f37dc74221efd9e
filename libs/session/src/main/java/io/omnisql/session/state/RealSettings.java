package io.omnisql.session.state;

import io.omnisql.postgres.sql.Statement;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Keeps all digits of the floating-point settings of extensions, such as the threshold of pg_trgm. PostgreSQL shows only six, so a copy
 * needs the text of the client's SET. PostgreSQL's own such settings change no result. Event loop only.
 */
final class RealSettings {
    private static final MathContext SHOWN = new MathContext(6);
    private static final Pattern NUMBER = Pattern.compile("-?\\d{0,30}\\.?\\d{1,30}(e[+-]?\\d{1,3})?");
    private static final int NAMES_MAX = 64;

    /** The numbers that SET has given to settings of extensions since the last survey. */
    private final Map<String, String> given = new HashMap<>();

    /** A SET has succeeded. */
    void completed(Statement set) {
        String value = set.value();
        if (value != null && set.name().contains(".") && isNumber(value) && given.size() < NAMES_MAX) {
            given.put(set.name(), value);
        }
    }

    /**
     * The full text of a setting that a survey has shown; empty if a function has set it.
     *
     * @param before its text at the last survey; empty if it had none
     */
    Optional<String> exact(String name, String shown, String before) {
        return Stream.of(given.getOrDefault(name, ""), before)
                .filter(text -> isNumber(text) && isNumber(shown))
                .filter(text -> new BigDecimal(text).round(SHOWN).compareTo(new BigDecimal(shown)) == 0)
                .findFirst();
    }

    void clear() {
        given.clear();
    }

    private static boolean isNumber(String text) {
        return NUMBER.matcher(text).matches();
    }
}
