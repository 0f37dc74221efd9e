package io.omnisql.node.upgrade.schema;

import io.omnisql.postgres.client.PostgresError;
import io.omnisql.postgres.jdbc.Queries;
import java.io.IOException;
import java.util.List;

/**
 * The indexes and columns of one database that depend on how a version of PostgreSQL splits words and folds their case. Text search, pg_trgm
 * and ltree move from the C library to the database's locale provider, which began in 18. pg_upgrade keeps their data without a warning.
 */
final class TextIndexes {
    private static final String HAS_OTHER_PROVIDER =
            "(SELECT datlocprovider <> 'c' FROM pg_database WHERE datname = current_database())";

    /** ltree has changed with every provider. A function in SQL or a procedural language may call any other one. */
    private static final String INDEXES = """
            WITH member AS (
                SELECT classid, objid FROM pg_depend JOIN pg_extension e ON (refclassid, refobjid, deptype) = (e.tableoid, e.oid, 'e')
                 WHERE extname = 'ltree' OR (extname = 'pg_trgm' AND %1$s))
            SELECT indexrelid::regclass::text, pg_relation_size(indexrelid), indexrelid::bigint
              FROM pg_index JOIN pg_class c ON c.oid = indexrelid
             WHERE indexrelid >= 16384 AND indisvalid AND relkind = 'i' AND relpersistence <> 't'
               AND (EXISTS (SELECT FROM member WHERE classid = 'pg_opclass'::regclass AND objid = ANY (indclass))
                    OR %1$s AND EXISTS (
                        SELECT FROM regexp_matches(concat(indexprs, indpred), 'funcid (\\d+)', 'g') AS found
                          JOIN pg_proc p ON p.oid = found[1]::oid JOIN pg_language l ON l.oid = prolang
                         WHERE (p.tableoid, p.oid) IN (TABLE member)
                            OR (p.oid >= 16384 AND lanname NOT IN ('c', 'internal'))
                            OR (proargtypes::oid[] || prorettype) && '{tsvector,tsquery,regconfig,regdictionary}'::regtype[]::oid[]))
             ORDER BY 1""".formatted(HAS_OTHER_PROVIDER);

    private static final String COLUMNS = """
            WITH RECURSIVE lexemes (id) AS (
                SELECT unnest('{tsvector,tsquery}'::regtype[]::oid[])
                UNION SELECT oid FROM pg_type JOIN lexemes ON id IN (typbasetype, typelem))
            SELECT format('%%s.%%I', attrelid::regclass, attname) FROM pg_attribute JOIN pg_class c ON c.oid = attrelid
             WHERE atttypid IN (TABLE lexemes) AND relkind IN ('r', 'm', 'p', 'c') AND NOT relispartition AND relpersistence <> 't'
               AND NOT attisdropped AND %s
             ORDER BY 1""".formatted(HAS_OTHER_PROVIDER);

    /**
     * Many functions are declared immutable although they format a time or parse words. So the index gets these settings as a session of
     * its owner does: in PostgreSQL's order of precedence, and without the values that have become invalid.
     */
    private static final String REBUILD = """
            DO $$
            DECLARE
                index CONSTANT regclass := current_setting('wanted.index')::oid;
                chosen record;
            BEGIN
                FOR chosen IN
                    SELECT name, setting FROM (
                        SELECT name, setting, 0 AS rank FROM pg_file_settings
                        UNION ALL
                        SELECT option_name, option_value, 1 + (setdatabase <> 0)::int + 2 * (setrole <> 0)::int
                          FROM pg_db_role_setting, pg_options_to_table(setconfig)
                         WHERE setdatabase IN (0, (SELECT oid FROM pg_database WHERE datname = current_database()))
                           AND setrole IN (0, (SELECT relowner FROM pg_class WHERE oid = index))) AS settings
                     WHERE lower(name) IN ('timezone', 'timezone_abbreviations', 'datestyle', 'intervalstyle', 'extra_float_digits', 'bytea_output',
                                           'lc_monetary', 'lc_numeric', 'lc_time', 'default_text_search_config')
                     ORDER BY rank
                LOOP
                    BEGIN
                        PERFORM set_config(chosen.name, chosen.setting, true);
                    EXCEPTION WHEN invalid_parameter_value THEN
                        RAISE LOG 'the index % is rebuilt without an invalid setting: %', index, SQLERRM;
                    END;
                END LOOP;
                EXECUTE 'REINDEX INDEX ' || index::text;
            END $$""";

    /** @param name quoted, with its schema */
    record Index(String name, long bytes, long oid) {}

    private TextIndexes() {}

    /** The indexes that the new version could misread. */
    static List<Index> affected(Queries database) throws IOException {
        return database.list(INDEXES, row -> new Index(row.getString(1), row.getLong(2), row.getLong(3)));
    }

    /** Rebuilds them. PostgreSQL runs their expressions as the owner of the table, in a security-restricted operation. */
    static void rebuild(Queries database) throws IOException {
        for (Index index : affected(database)) {
            try {
                database.execute("SELECT set_config('wanted.index', ?, false)", Long.toString(index.oid));
                database.execute(REBUILD);
            } catch (PostgresError e) {
                throw new IOException(
                        "the index " + index.name + " cannot be rebuilt: "
                                + e.error().message(),
                        e);
            }
        }
    }

    /** A warning for each column with stored lexemes. Only its application knows how to compute them again. */
    static List<String> warnings(Queries database) throws IOException {
        return database.list(
                COLUMNS,
                row -> "the column " + row.getString(1)
                        + " keeps the lexemes of the old version, so a search can miss words"
                        + " with letters outside ASCII. Compute its values again after the upgrade");
    }
}
