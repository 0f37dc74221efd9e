package io.omnisql.postgres.client;

/** The settings that {@code ALTER DATABASE} and {@code ALTER ROLE} give to new sessions. Any owner of a database can choose them. */
public final class SessionDefaults {
    /**
     * Gives a superuser's session the server's value in place of each such setting, and returns no rows. The query has no join and no
     * parallel plan, so no setting of the planner can break it. It leaves the properties of its own transaction, which the next one takes
     * from other settings, the paths in which a superuser lets a database find its libraries, the size of statistics, which only ANALYZE
     * reads, and the depth of the stack, which only a superuser sets and whose built-in value is the lowest.
     */
    public static final String IGNORE = """
            SELECT pg_catalog.set_config(name, coalesce((SELECT line.setting FROM pg_catalog.pg_file_settings line
                WHERE pg_catalog.lower(line.name) = pg_catalog.lower(own.name) AND error IS NULL ORDER BY seqno DESC LIMIT 1), boot_val), false)
            FROM pg_catalog.pg_settings own
            WHERE source IN ('global', 'database', 'user', 'database user') AND context IN ('user', 'superuser')
                AND name !~ '^transaction_|_path$|^default_statistics_target$|^max_stack_depth$'
            OFFSET 10000""";

    private SessionDefaults() {}
}
