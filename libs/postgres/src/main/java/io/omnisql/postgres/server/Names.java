package io.omnisql.postgres.server;

/** Names that are the same in the PostgreSQL of every cluster. */
public final class Names {
    /** The node's own role. It has no password, so no client can log in as this role. */
    public static final String SUPERUSER = "omnisql_system";

    /** The superuser for clients, which exists only on request. */
    public static final String CLIENT_SUPERUSER = "postgres";

    /** The database that a new cluster creates for its first role. */
    public static final String DATABASE = "omnisql";

    /** The database of the node's own sessions. No client owns it. */
    public static final String MAINTENANCE_DATABASE = "postgres";

    /** The node's own logical replication slot, from which a new primary restores those of clients. */
    public static final String ANCHOR_SLOT = "omnisql_anchor";

    /** The schema in the {@link #MAINTENANCE_DATABASE} whose functions read pg_stat_statements. No data depend on it. */
    public static final String INSIGHTS_SCHEMA = "pg_omnisql_insights";

    private Names() {}

    /** The name as an SQL identifier. */
    public static String quoted(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }
}
