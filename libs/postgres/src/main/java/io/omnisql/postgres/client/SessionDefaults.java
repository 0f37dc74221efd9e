package io.omnisql.postgres.client;

/** The settings that {@code ALTER DATABASE} and {@code ALTER ROLE} give to new sessions. Any owner of a database can choose them. */
public final class SessionDefaults {
    /**
     * Gives the session PostgreSQL's built-in value in place of each such setting. The query has no join and no parallel plan, so no
     * setting of the planner can break it. It leaves the properties of its own transaction, which the next one takes from other settings,
     * the paths in which a superuser lets a database find its libraries, and the size of statistics, which only ANALYZE reads.
     */
    public static final String IGNORE = """
            SELECT pg_catalog.set_config(name, boot_val, false) FROM pg_catalog.pg_settings
            WHERE source IN ('global', 'database', 'user', 'database user') AND context IN ('user', 'superuser')
                AND setting <> boot_val AND name !~ '^transaction_|_path$|^default_statistics_target$'""";

    private SessionDefaults() {}
}
