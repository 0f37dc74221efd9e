package io.omnisql.node.postgres.protocol;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The fields of an ErrorResponse or a NoticeResponse by their one-letter codes. Unknown codes are kept. */
public record ErrorFields(Map<Character, String> byCode) {
    private static final char SEVERITY = 'S';
    private static final char SEVERITY_UNTRANSLATED = 'V';
    private static final char CODE = 'C';
    private static final char MESSAGE = 'M';
    private static final char DETAIL = 'D';
    private static final char HINT = 'H';

    public ErrorFields {
        byCode = Collections.unmodifiableMap(new TreeMap<>(byCode));
    }

    /** An error that ends a statement. */
    public static ErrorFields error(String sqlState, String message) {
        return of("ERROR", sqlState, message);
    }

    /** A notice or a warning. */
    public static ErrorFields notice(String severity, String sqlState, String message) {
        return of(severity, sqlState, message);
    }

    private static ErrorFields of(String severity, String sqlState, String message) {
        return new ErrorFields(
                Map.of(SEVERITY, severity, SEVERITY_UNTRANSLATED, severity, CODE, sqlState, MESSAGE, message));
    }

    /** Returns a copy with this DETAIL; null changes nothing. */
    public ErrorFields withDetail(@Nullable String detail) {
        return with(DETAIL, detail);
    }

    /** Returns a copy with this HINT; null changes nothing. */
    public ErrorFields withHint(@Nullable String hint) {
        return with(HINT, hint);
    }

    private ErrorFields with(char code, @Nullable String value) {
        if (value == null) {
            return this;
        }
        var more = new TreeMap<>(byCode);
        more.put(code, value);
        return new ErrorFields(more);
    }

    /** The severity, such as ERROR, FATAL or WARNING; not translated if the server sent it untranslated. */
    public String severity() {
        return byCode.getOrDefault(SEVERITY_UNTRANSLATED, byCode.getOrDefault(SEVERITY, ""));
    }

    /** The SQLSTATE; empty when there is none. */
    public String sqlState() {
        return byCode.getOrDefault(CODE, "");
    }

    /** The primary message. */
    public String message() {
        return byCode.getOrDefault(MESSAGE, "");
    }

    /** The detail, if any. */
    public @Nullable String detail() {
        return byCode.get(DETAIL);
    }

    /** The hint, if any. */
    public @Nullable String hint() {
        return byCode.get(HINT);
    }
}
