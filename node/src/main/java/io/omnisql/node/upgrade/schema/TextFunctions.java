package io.omnisql.node.upgrade.schema;

/**
 * Conditions in SQL that find the functions whose results can differ in another major version of PostgreSQL. pg_upgrade keeps the stored
 * results.
 *
 * <ul>
 *   <li>The stemmers of text search change with every locale provider, and so do ltree and fuzzystrmatch.
 *   <li>pg_trgm moves from the C library to the database's provider, which began in 18.
 *   <li>Each version has newer tables of Unicode, for normalisation and for the provider {@code builtin}.
 *   <li>A function in SQL or a procedural language may call any other one.
 * </ul>
 */
final class TextFunctions {
    private static final String PROVIDER =
            "(SELECT datlocprovider FROM pg_database WHERE datname = current_database())";

    /** The catalog and the id of each object of these extensions. */
    static final String MEMBERS = """
            SELECT classid, objid FROM pg_depend JOIN pg_extension e ON (refclassid, refobjid, deptype) = (e.tableoid, e.oid, 'e')
             WHERE extname IN ('ltree', 'fuzzystrmatch') OR (extname = 'pg_trgm' AND %1$s <> 'c') OR (extname = 'citext' AND %1$s = 'b')""".formatted(PROVIDER);

    private TextFunctions() {}

    /** The condition that a stored expression calls such a function. {@code tree} is SQL for the text of its node tree. */
    static String areCalledIn(String tree) {
        return """
                EXISTS (
                    SELECT FROM regexp_matches(%1$s, 'funcid (\\d+)', 'g') AS found
                      JOIN pg_proc p ON p.oid = found[1]::oid JOIN pg_language l ON l.oid = prolang
                     WHERE (p.tableoid, p.oid) IN (%2$s)
                        OR (p.oid >= 16384 AND lanname NOT IN ('c', 'internal'))
                        OR (proargtypes::oid[] || prorettype) && '{tsvector,tsquery,regconfig,regdictionary}'::regtype[]::oid[]
                        OR proname IN ('normalize', 'is_normalized', 'unicode_assigned')
                        OR proname ~ '^(lower|upper|initcap|casefold|substring)$|regex|icn?like' AND EXISTS (
                            SELECT FROM regexp_matches(%1$s, ':inputcollid (\\d+)', 'g') AS used JOIN pg_collation o ON o.oid = used[1]::oid
                             WHERE collprovider = 'b' OR (collprovider = 'd' AND %3$s = 'b')))""".formatted(tree, MEMBERS, PROVIDER);
    }
}
