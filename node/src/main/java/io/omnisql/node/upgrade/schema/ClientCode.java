package io.omnisql.node.upgrade.schema;

import io.omnisql.postgres.jdbc.Queries;
import java.io.IOException;
import java.util.List;

/**
 * Keeps pg_upgrade from running the code of ordinary roles in one database. It creates the schema as the superuser, with empty tables.
 * PostgreSQL then evaluates expressions in two ways:
 *
 * <ul>
 *   <li>It simplifies those of indexes, generated columns, partition keys and constraints. That calls immutable functions whose arguments
 *       are constant, also within the body of an SQL function. So each function of an ordinary role gets a setting with an invalid value.
 *       PostgreSQL does not inline such a function, and a call fails before the body runs.
 *   <li>It checks the constraints of a domain when it reads a value, such as one of the statistics. A constraint can call any built-in
 *       function, so the upgrade is refused unless its functions are harmless.
 * </ul>
 */
final class ClientCode {
    /** Precedes the function's own value of the setting. It is in the error of a blocked call. */
    static final String MARK = "omnisql_blocked:";

    private static final String SETTING = "default_table_access_method";

    private static final String FUNCTIONS = """
            SELECT p.oid FROM pg_proc p JOIN pg_roles r ON r.oid = proowner JOIN pg_language l ON l.oid = prolang
             WHERE NOT rolsuper AND lanname NOT IN ('c', 'internal') AND prokind = 'f' AND NOT pg_is_other_temp_schema(pronamespace)""";

    private static final String OWN_VALUE = """
            coalesce((SELECT option_value FROM pg_options_to_table(proconfig) WHERE option_name = '%s'), '')""".formatted(SETTING);

    private static final String BLOCK = """
            SELECT format('ALTER FUNCTION %%s SET %s = %%L', oid::regprocedure, '%s' || own)
              FROM pg_proc, LATERAL (SELECT %s) AS setting (own) WHERE oid IN (%s) AND NOT starts_with(own, '%2$s')""".formatted(SETTING, MARK, OWN_VALUE, FUNCTIONS);

    private static final String UNBLOCK = """
            SELECT format('ALTER FUNCTION %%s ' || CASE own WHEN '%2$s' THEN 'RESET %1$s' ELSE 'SET %1$s = %%L' END,
                          oid::regprocedure, substr(own, length('%2$s') + 1))
              FROM pg_proc, LATERAL (SELECT %3$s) AS setting (own) WHERE starts_with(own, '%2$s')""".formatted(SETTING, MARK, OWN_VALUE);

    /**
     * The first part is the rule for domains: a stable function that is parallel safe runs no query of its caller's choice. The others
     * only foresee the usual ways in which a blocked function fails the conversion.
     */
    private static final String OBSTACLES = """
            WITH client AS (%s),
            simplified (catalog, id, tree, must_be_immutable) AS (
                SELECT 'pg_class'::regclass, indexrelid, concat(indexprs, indpred), true FROM pg_index WHERE indisvalid
                UNION ALL SELECT 'pg_class'::regclass, partrelid, partexprs::text, true FROM pg_partitioned_table
                UNION ALL SELECT d.tableoid, d.oid, adbin::text, true
                  FROM pg_attrdef d JOIN pg_attribute ON (attrelid, attnum) = (adrelid, adnum) WHERE attgenerated <> ''
                UNION ALL SELECT tableoid, oid, conbin::text, false FROM pg_constraint WHERE coninhcount > 0 AND convalidated)
            SELECT format('pg_upgrade would call %%s as superuser, for the constraint %%I of the domain %%s. '
                          'Drop the constraint, and add it again after the upgrade', p.oid::regprocedure, conname, contypid::regtype)
              FROM pg_constraint JOIN pg_type t ON t.oid = contypid JOIN pg_roles r ON r.oid = typowner
             CROSS JOIN regexp_matches(conbin::text, 'funcid (\\d+)', 'g') AS found JOIN pg_proc p ON p.oid = found[1]::oid
             WHERE p.oid IN (TABLE client) OR NOT (rolsuper OR provolatile = 'i' OR (provolatile, proparallel) = ('s', 's'))
            UNION
            SELECT format('pg_upgrade would call %%s as superuser, because its arguments are constant in %%s. '
                          'Put its result there, or drop that until after the upgrade',
                          found[1]::oid::regprocedure, pg_describe_object(catalog, id, 0))
              FROM simplified
             CROSS JOIN regexp_matches(tree, 'funcid (\\d+) [^{}]*:args (?:<>|\\((?:\\{CONST [^{}]*\\} ?)+\\))', 'g') AS found
              JOIN pg_proc p ON p.oid = found[1]::oid WHERE p.oid IN (TABLE client) AND provolatile = 'i'
            UNION
            SELECT format('pg_upgrade would evaluate the body of %%s as superuser, for %%s. Declare the function IMMUTABLE',
                          p.oid::regprocedure, pg_describe_object(catalog, id, 0))
              FROM simplified CROSS JOIN regexp_matches(tree, 'funcid (\\d+)', 'g') AS found JOIN pg_proc p ON p.oid = found[1]::oid
             WHERE must_be_immutable AND p.oid IN (TABLE client) AND provolatile <> 'i'
            ORDER BY 1""".formatted(FUNCTIONS);

    private ClientCode() {}

    /** Why the upgrade must be refused. */
    static List<String> obstacles(Queries database) throws IOException {
        return database.list(OBSTACLES, row -> row.getString(1));
    }

    /** Makes each call of an ordinary role's function fail. May be repeated. */
    static void block(Queries database) throws IOException {
        executeResults(database, BLOCK);
    }

    /** Undoes {@link #block}. May be repeated. */
    static void unblock(Queries database) throws IOException {
        executeResults(database, UNBLOCK);
    }

    private static void executeResults(Queries database, String query) throws IOException {
        List<String> statements = database.list(query, row -> row.getString(1));
        database.execute("SET synchronous_commit = off"); // The clean shutdown makes them durable.
        for (String statement : statements) {
            database.execute(statement);
        }
    }
}
