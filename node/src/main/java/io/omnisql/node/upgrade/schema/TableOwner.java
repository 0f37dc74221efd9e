package io.omnisql.node.upgrade.schema;

import io.omnisql.postgres.jdbc.Queries;
import java.io.IOException;

/**
 * Evaluates the expressions of a table or an index as its owner. That happens in one of PostgreSQL's security-restricted operations, so
 * a client's function can neither return to the superuser nor leave work for that session.
 */
final class TableOwner {
    private static final String ARGUMENTS = """
            SELECT set_config('wanted.relation', ?, false), set_config('wanted.code', ?, false),
                   set_config('wanted.search_path', '"$user", public', false)""";

    /**
     * Many functions are declared immutable although they format a time or parse words. So they get these settings as a session of the
     * owner does: in PostgreSQL's order of precedence, and without the values that have become invalid.
     */
    private static final String WITH_SETTINGS = """
            DO $$
            DECLARE
                relation CONSTANT regclass := current_setting('wanted.relation')::oid;
                owner CONSTANT regrole := (SELECT relowner FROM pg_class WHERE oid = relation);
                chosen record;
            BEGIN
                FOR chosen IN
                    SELECT lower(name) AS name, setting FROM (
                        SELECT name, setting, 0 AS rank FROM pg_file_settings
                        UNION ALL
                        SELECT option_name, option_value, 1 + (setdatabase <> 0)::int + 2 * (setrole <> 0)::int
                          FROM pg_db_role_setting, pg_options_to_table(setconfig)
                         WHERE setdatabase IN (0, (SELECT oid FROM pg_database WHERE datname = current_database()))
                           AND setrole IN (0, owner)) AS settings
                     WHERE lower(name) IN ('timezone', 'timezone_abbreviations', 'datestyle', 'intervalstyle', 'extra_float_digits', 'bytea_output',
                                           'lc_monetary', 'lc_numeric', 'lc_time', 'default_text_search_config', 'search_path')
                     ORDER BY rank
                LOOP
                    BEGIN
                        PERFORM set_config(replace(chosen.name, 'search_path', 'wanted.search_path'), chosen.setting, true);
                    EXCEPTION WHEN invalid_parameter_value THEN
                        RAISE LOG '%% is evaluated without an invalid setting: %%', relation, SQLERRM;
                    END;
                END LOOP;
                %s
            END $$""";

    private static final String REINDEX = WITH_SETTINGS.formatted("EXECUTE 'REINDEX INDEX ' || relation::text;");

    /** ALTER TABLE runs expressions as the current user. The refresh of a materialized view is a restricted operation that can contain it. */
    private static final String RUN = WITH_SETTINGS.formatted("""
            DECLARE
                scratch CONSTANT name := 'omnisql_' || replace(gen_random_uuid()::text, '-', '');
                code CONSTANT text := format('BEGIN PERFORM set_config(''search_path'', %L, true); %s RETURN true; END',
                    concat_ws(', ', 'pg_catalog', nullif(current_setting('wanted.search_path'), '')), current_setting('wanted.code'));
            BEGIN
                EXECUTE format('CREATE SCHEMA %I', scratch);
                EXECUTE format('CREATE FUNCTION %I.run() RETURNS boolean LANGUAGE plpgsql AS %L', scratch, code);
                EXECUTE format('CREATE MATERIALIZED VIEW %1$I.result AS SELECT %1$I.run() WITH NO DATA', scratch);
                EXECUTE format('ALTER MATERIALIZED VIEW %I.result OWNER TO %s', scratch, owner);
                EXECUTE format('REFRESH MATERIALIZED VIEW %I.result', scratch);
                EXECUTE format('DROP SCHEMA %I CASCADE', scratch);
            END;""");

    private TableOwner() {}

    /** Rebuilds the index with this id. {@code database} is one session of the superuser. */
    static void reindex(Queries database, long index) throws IOException {
        database.execute(ARGUMENTS, Long.toString(index), "");
        database.execute(REINDEX);
    }

    /** Runs these statements of PL/pgSQL as the owner of the table with this id. After an error nothing has changed. */
    static void run(Queries database, long table, String code) throws IOException {
        database.execute(ARGUMENTS, Long.toString(table), code);
        database.execute(RUN);
    }
}
