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
            SELECT indexrelid::regclass::text, pg_relation_size(indexrelid)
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

    /** @param name quoted, with its schema */
    record Index(String name, long bytes) {}

    private TextIndexes() {}

    /** The indexes that the new version could misread. */
    static List<Index> affected(Queries database) throws IOException {
        return database.list(INDEXES, row -> new Index(row.getString(1), row.getLong(2)));
    }

    /** Rebuilds them. PostgreSQL runs their expressions as the owner of the table, in a security-restricted operation. */
    static void rebuild(Queries database) throws IOException {
        for (Index index : affected(database)) {
            try {
                database.execute("REINDEX INDEX " + index.name);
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
