package io.omnisql.router.change;

import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Row;
import java.io.IOException;

/** Detects the DDL that event triggers miss: that of roles and databases, and REASSIGN OWNED. It watches one statement in a transaction. */
public final class RoleWatch {
    /**
     * The writes to shared catalogs, and the dependencies on roles that were removed; both without those that {@code code-blocks.sql} has
     * noted. Any DDL adds and removes dependencies, but only a change of an owner updates one.
     */
    private static final String COUNTS = """
            SELECT pg_catalog.sum(pg_catalog.pg_stat_get_xact_tuples_updated(oid) + CASE relname WHEN 'pg_shdepend' THEN 0
                     ELSE pg_catalog.pg_stat_get_xact_tuples_inserted(oid) + pg_catalog.pg_stat_get_xact_tuples_deleted(oid) END)
                   - coalesce(nullif(pg_catalog.current_setting('omnisql_shard.noted_owners', true), '')::bigint, 0),
                   pg_catalog.pg_stat_get_xact_tuples_deleted('pg_catalog.pg_shdepend'::pg_catalog.regclass)
                   - coalesce(nullif(pg_catalog.current_setting('omnisql_shard.noted_removals', true), '')::bigint, 0)
            FROM pg_catalog.pg_class WHERE oid < 16384 AND relisshared AND relkind = 'r'""";

    /**
     * Writes a query for the objects of built-in roles that have changed since the transaction's first write. The lower limit of the age
     * keeps out frozen rows, whose ids can look new. Large objects exist only in group 1.
     */
    private static final String OF_BUILT_IN_ROLES = """
            SELECT pg_catalog.string_agg(pg_catalog.format(
              'SELECT FROM %s WHERE %I BETWEEN 11 AND 16383 AND pg_catalog.age(xmin) BETWEEN -100000000 AND 0', fktable, fkcols[1]), ' UNION ')
            FROM pg_catalog.pg_get_catalog_foreign_keys()
            WHERE fkcols[1] ~ 'owner$' AND fkcols[1] <> 'lomowner' AND pg_catalog.has_table_privilege(fktable, 'SELECT')""";

    private final Backend session;
    private final Row before;

    /** Begins to watch this session. */
    public RoleWatch(Backend session) throws IOException {
        this.session = session;
        this.before = session.execute(COUNTS).getFirst();
    }

    /** Whether it has run such DDL since then. A change to a built-in owner removes a dependency, as the DROP of a temporary table does. */
    public boolean hasSeenChange() throws IOException {
        Row after = session.execute(COUNTS).getFirst();
        return after.number(0) != before.number(0)
                || (after.number(1) != before.number(1)
                        && !session.execute(session.execute(OF_BUILT_IN_ROLES)
                                        .getFirst()
                                        .text(0))
                                .isEmpty());
    }
}
