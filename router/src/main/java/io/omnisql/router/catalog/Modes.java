package io.omnisql.router.catalog;

import io.omnisql.postgres.server.Superuser;
import java.util.HashMap;
import java.util.Map;

/** The settings by which a router tells the groups' guards what a session does. {@code guards.sql} and {@code ddl-checks.sql} describe them. */
public final class Modes {
    public static final String PREFIX = "omnisql_shard.";
    public static final String MODE = PREFIX + "mode";
    public static final String RANGE = PREFIX + "range";
    public static final String GUARDS_CODE = PREFIX + "guards_code";
    public static final String CREATES = PREFIX + "creates";
    public static final String SCHEMA = "schema";

    /** For a client's session. The guards pass only partitions that are pruned while planning, which needs the parameters. */
    public static final Map<String, String> ROUTED =
            Map.of(MODE, "routed", "plan_cache_mode", "force_custom_plan", "client_encoding", "UTF8");

    /** For the router's own statements in a session of an ordinary role. They override the settings of role and database. */
    public static final Map<String, String> OWN = Map.ofEntries(
            Map.entry(MODE, SCHEMA),
            Map.entry("application_name", "omnisql-router"),
            Map.entry("role", "none"),
            Map.entry("search_path", "pg_catalog, pg_temp"),
            Map.entry("client_encoding", "UTF8"),
            Map.entry("client_min_messages", "error"),
            Map.entry("standard_conforming_strings", "on"),
            Map.entry("DateStyle", "ISO, MDY"),
            Map.entry("IntervalStyle", "postgres"),
            Map.entry("TimeZone", "UTC"),
            Map.entry("extra_float_digits", "3"),
            Map.entry("array_nulls", "on"),
            Map.entry("xmloption", "content"),
            Map.entry("default_transaction_isolation", "read committed"),
            Map.entry("default_transaction_read_only", "off"),
            Map.entry("synchronous_commit", "on"),
            Map.entry("statement_timeout", "0"),
            Map.entry("transaction_timeout", "0"),
            Map.entry("idle_session_timeout", "0"),
            Map.entry("idle_in_transaction_session_timeout", "0"),
            Map.entry("lock_timeout", "3s"),
            Map.entry("omnisql.read_level", "linearizable"),
            Map.entry("omnisql.timeout", "10s"));

    private Modes() {}

    /** The settings of the superuser's sessions. */
    public static Map<String, String> system() {
        var settings = new HashMap<>(Superuser.SETTINGS);
        settings.putAll(OWN);
        settings.put(PREFIX + "copies_references", "on"); // For omnisql.check_new_members.
        return settings;
    }
}
