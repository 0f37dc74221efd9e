package io.omnisql.postgres.protocol;

import io.vertx.core.buffer.Buffer;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The fields of an ErrorResponse or a NoticeResponse by their one-letter codes. Unknown codes are kept. */
public record ErrorFields(Map<Character, String> byCode) {
    /** Reads a message as UTF-8. */
    public static ErrorFields of(Buffer message) {
        Map<Character, String> fields = BackendMessage.fields(message);
        fields.replaceAll((code, raw) -> Messages.utf8(raw));
        return new ErrorFields(Map.copyOf(fields));
    }

    /** An error that ends a statement. */
    public static ErrorFields error(String sqlState, String message) {
        return notice("ERROR", sqlState, message);
    }

    /** A notice or a warning. */
    public static ErrorFields notice(String severity, String sqlState, String message) {
        return new ErrorFields(Map.of('S', severity, 'V', severity, 'C', sqlState, 'M', message));
    }

    /** The severity, such as ERROR, FATAL or WARNING; not translated if the server sent it untranslated. */
    public String severity() {
        return byCode.getOrDefault('V', byCode.getOrDefault('S', ""));
    }

    /** The SQLSTATE; empty when there is none. */
    public String sqlState() {
        return byCode.getOrDefault('C', "");
    }

    /** The primary message. */
    public String message() {
        return byCode.getOrDefault('M', "");
    }

    /** The detail, if any. */
    public @Nullable String detail() {
        return byCode.get('D');
    }

    /** The hint, if any. */
    public @Nullable String hint() {
        return byCode.get('H');
    }

    /** The fields that the node's own errors have too. */
    public SqlError toError() {
        return new SqlError(sqlState(), message(), detail(), hint());
    }
}
