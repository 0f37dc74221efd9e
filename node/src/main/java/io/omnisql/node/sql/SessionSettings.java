package io.omnisql.node.sql;

import io.omnisql.node.sql.Classification.Refused;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Defines which PostgreSQL settings are sent with a command, and which a client's session must not change. */
public final class SessionSettings {
    private SessionSettings() {}

    /** Settings that may change the result or the meaning of a statement, by lower-case name. The envelope contains them. */
    public static final List<String> VALUE_AFFECTING = List.of(
            "array_nulls",
            "backslash_quote",
            "bytea_output",
            "check_function_bodies",
            "createrole_self_grant",
            "datestyle",
            "default_table_access_method",
            "default_text_search_config",
            "default_toast_compression",
            "default_transaction_isolation",
            "escape_string_warning",
            "extra_float_digits",
            "intervalstyle",
            "lc_monetary",
            "lc_numeric",
            "lc_time",
            "plpgsql.check_asserts",
            "plpgsql.variable_conflict",
            "quote_all_identifiers",
            "restrict_nonsystem_relation_kind",
            "row_security",
            "search_path",
            "timezone",
            "timezone_abbreviations",
            "transform_null_equals",
            "xmlbinary",
            "xmloption");

    /**
     * Reads the values for the envelope from the client's own session: one row for each value-affecting setting that the session, its role
     * or its database changed, then the current role as {@code role} and the login role as {@code session_user}. Columns: name, value. No
     * parameters. Operators have a schema because the query runs under the client's search_path, where the client may have defined others.
     */
    public static final String CURRENT = "SELECT pg_catalog.lower(name), pg_catalog.current_setting(name)"
            + " FROM pg_catalog.pg_settings WHERE source OPERATOR(pg_catalog.=) ANY"
            + " (ARRAY['client', 'session', 'user', 'database', 'database user']::pg_catalog.text[])"
            + " AND pg_catalog.lower(name) OPERATOR(pg_catalog.=) ANY (ARRAY['" + String.join("','", VALUE_AFFECTING)
            + "']::pg_catalog.text[])"
            + " UNION ALL SELECT 'role', current_user UNION ALL SELECT 'session_user', session_user";

    /** Settings that do not change what statements do. A session without standard strings executes all its statements itself. */
    private static final List<String> WITHOUT_EFFECT = List.of(
            "application_name", "client_encoding", "client_min_messages", "role", "standard_conforming_strings");

    /** Settings that the node sets in clients' sessions. */
    private static final List<String> NODES = List.of(
            "client_encoding",
            "default_transaction_read_only",
            "session_authorization",
            "session_replication_role",
            "transaction_deferrable",
            "transaction_isolation",
            "transaction_read_only");

    /** Whether clients set it for later transactions. */
    public static boolean isClients(String name) {
        return !NODES.contains(name);
    }

    /** Whether any session that executes the client's statements has the same value, or does not need it. */
    public static boolean isCarried(String name) {
        return isValueAffecting(name) || WITHOUT_EFFECT.contains(name) || name.startsWith("omnisql.");
    }

    /** Whether the envelope contains the setting. */
    public static boolean isValueAffecting(String name) {
        return VALUE_AFFECTING.contains(name.toLowerCase(Locale.ROOT));
    }

    /**
     * Returns why a client must not set this value by SET, set_config or a startup option, or null when it may.
     *
     * @param value null when it is not a plain literal
     */
    public static @Nullable Refused refusal(String name, @Nullable String value) {
        return switch (name.toLowerCase(Locale.ROOT)) {
            case "transaction_read_only", "default_transaction_read_only" -> isOn(value) ? null : readOnly();
            case "client_encoding" ->
                isUtf8(value)
                        ? null
                        : Refused.unsupported("only the encoding UTF8 is supported", "SET client_encoding = 'UTF8'");
            case "session_authorization" ->
                Refused.unsupported("the login role is part of each command", "Use SET ROLE.");
            case "session_replication_role" ->
                Refused.unsupported(
                        "triggers must fire in the same way on all nodes", "Do not change session_replication_role.");
            default -> null;
        };
    }

    /** Like {@link #refusal}, but only for a setting with which PostgreSQL would split a text into other statements than the node does. */
    public static @Nullable Refused lexicalRefusal(String name, @Nullable String value) {
        return name.equalsIgnoreCase("client_encoding") ? refusal(name, value) : null;
    }

    private static Refused readOnly() {
        return Refused.unsupported(
                "a client's own session is read only: its writes go through the log",
                "Send the write without changing this setting.");
    }

    private static boolean isOn(@Nullable String value) {
        return value != null
                && List.of("on", "true", "yes", "1", "default", "t", "y").contains(value.toLowerCase(Locale.ROOT));
    }

    /** The driver asyncpg sends the name with quotes, and PgBouncer repeats it in a SET statement. */
    private static boolean isUtf8(@Nullable String value) {
        return value != null
                && List.of("utf8", "utf-8", "'utf-8'", "unicode", "default").contains(value.toLowerCase(Locale.ROOT));
    }
}
