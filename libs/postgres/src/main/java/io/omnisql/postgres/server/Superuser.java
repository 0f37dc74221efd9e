package io.omnisql.postgres.server;

import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.client.SessionDefaults;
import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * The startup parameters of the node's own sessions. They override the server's parameters, also after a reload, and what a client has set
 * for a database or role. So no default can end such a session, change what it reads, or make the superuser run a client's code.
 * {@link SessionDefaults} removes all other defaults after the login.
 */
public final class Superuser {
    /** For every session, also one of replication or with an administrator's statements. */
    public static final Map<String, String> UNRESTRICTED = Map.ofEntries(
            Map.entry("default_transaction_isolation", "read committed"),
            Map.entry("default_transaction_read_only", "off"),
            Map.entry("statement_timeout", "0"),
            Map.entry("transaction_timeout", "0"),
            Map.entry("idle_session_timeout", "0"),
            Map.entry("idle_in_transaction_session_timeout", "0"),
            Map.entry("lock_timeout", "0"),
            Map.entry("client_min_messages", "notice"));

    /** For the node's own statements. Any role may set these. */
    public static final Map<String, String> UNPRIVILEGED = union(
            UNRESTRICTED,
            Map.ofEntries(
                    Map.entry("role", "none"),
                    Map.entry("search_path", "pg_catalog, pg_temp"),
                    Map.entry("client_encoding", "UTF8"),
                    Map.entry("standard_conforming_strings", "on"),
                    Map.entry("backslash_quote", "safe_encoding"),
                    Map.entry("array_nulls", "on"),
                    Map.entry("transform_null_equals", "off"),
                    Map.entry("quote_all_identifiers", "off"),
                    Map.entry("DateStyle", "ISO, MDY"),
                    Map.entry("IntervalStyle", "postgres"),
                    Map.entry("TimeZone", "UTC"),
                    Map.entry("extra_float_digits", "3"),
                    Map.entry("bytea_output", "hex"),
                    Map.entry("default_tablespace", ""),
                    Map.entry("default_table_access_method", "heap"),
                    Map.entry("restrict_nonsystem_relation_kind", ""),
                    Map.entry("exit_on_error", "off"),
                    Map.entry("jit", "off")));

    /** For the superuser. */
    public static final Map<String, String> SETTINGS = union(
            UNPRIVILEGED,
            Map.ofEntries(
                    Map.entry("event_triggers", "off"),
                    Map.entry("local_preload_libraries", ""),
                    Map.entry("synchronous_commit", "on"),
                    Map.entry("lock_timeout", "3s"),
                    Map.entry("log_statement", "none"),
                    Map.entry("log_duration", "off"),
                    Map.entry("log_min_duration_statement", "-1"),
                    Map.entry("log_min_duration_sample", "-1"),
                    Map.entry("log_transaction_sample_rate", "0"),
                    // Statements with verifiers of passwords must not be visible to pg_monitor.
                    Map.entry("pg_stat_statements.track", "none")));

    private Superuser() {}

    /** {@link #SETTINGS} with further or other values. */
    public static Map<String, String> with(Map<String, String> changes) {
        return union(SETTINGS, changes);
    }

    /** Opens a session with these startup parameters, in which no other setting of a database or role applies. */
    public static PostgresSession open(
            SocketAddress address, String database, Map<String, String> options, Duration timeout) throws IOException {
        PostgresSession session = PostgresSession.open(address, Names.SUPERUSER, database, options, timeout);
        try {
            session.deadline(timeout);
            session.execute(SessionDefaults.IGNORE);
            session.deadline(null);
            return session;
        } catch (IOException | RuntimeException e) {
            session.close();
            throw e;
        }
    }

    private static Map<String, String> union(Map<String, String> base, Map<String, String> changes) {
        var all = new HashMap<>(base);
        all.putAll(changes);
        return Map.copyOf(all);
    }
}
