package io.omnisql.postgres.server;

import java.util.Map;

/** Protects the node's superuser in a database whose owner is a client. */
public final class Superuser {
    /** Startup parameters for such a session. They override what the owner has set for the database. */
    public static final Map<String, String> SETTINGS = Map.ofEntries(
            Map.entry("role", "none"),
            Map.entry("search_path", "pg_catalog, pg_temp"),
            Map.entry("event_triggers", "off"),
            Map.entry("local_preload_libraries", ""),
            Map.entry("default_transaction_isolation", "read committed"),
            Map.entry("default_transaction_read_only", "off"),
            Map.entry("synchronous_commit", "on"),
            Map.entry("statement_timeout", "0"),
            Map.entry("transaction_timeout", "0"),
            Map.entry("idle_session_timeout", "0"),
            Map.entry("idle_in_transaction_session_timeout", "0"),
            Map.entry("lock_timeout", "3s"),
            // Statements with verifiers of passwords must not be visible to pg_monitor.
            Map.entry("pg_stat_statements.track", "none"));

    private Superuser() {}
}
