package io.omnisql.node.session.backend;

/**
 * Queries that search the sources of clients' functions, and of those that they call. Each returns one row without columns if it finds
 * something. A false match costs only time. They run with the client's rights and search path, so they qualify all names.
 */
final class FunctionSearch {
    /** The names in the parameter that {@link Survey#list} makes. */
    static final String LIST = "pg_catalog.string_to_array(pg_catalog.convert_from($1, 'UTF8'), ',')";

    /** The source of a function in pg_proc. */
    static final String SOURCE =
            "coalesce(CASE WHEN prosqlbody IS NOT NULL THEN pg_catalog.pg_get_function_sqlbody(oid) END, prosrc)";

    private static final String NAMED = "proname OPERATOR(pg_catalog.=) ANY (" + LIST + "::pg_catalog.name[])";
    private static final String CALLED_BY_TABLE = """
            oid OPERATOR(pg_catalog.=) ANY (SELECT refobjid FROM pg_catalog.pg_depend
              WHERE refclassid OPERATOR(pg_catalog.=) 'pg_catalog.pg_proc'::pg_catalog.regclass AND classid OPERATOR(pg_catalog.=) ANY (
                '{pg_catalog.pg_trigger, pg_catalog.pg_attrdef, pg_catalog.pg_constraint, pg_catalog.pg_policy}'::pg_catalog.regclass[]))""";

    /** SET counts only at the start of a statement or of a string, unlike that of an UPDATE. */
    private static final String SESSION_CHANGE = """
            (?x) \\m set_config "? \\s* \\( (?! (?: (?!set_config) [^;] )* , \\s* true \\s* \\) )
            | (?: ^ | [;'$] | \\*/ | \\m (?:begin|then|else|loop) ) (?: \\s | --[^\\n]*\\n )*
              (?: set \\s+ (?! \\s | (?:local|constraints|transaction) \\s ) | (?:reset|listen) \\s )
            | \\m (?:create|replace|local|global|into) \\s+ temp(?:orary)? \\s | \\m pg_temp \\. | \\m with \\s+ hold \\M
            | \\m pg_(?:try_)?advisory_lock""";

    /** Whether the functions in the parameter may take an advisory lock. */
    static final String TAKES_LOCK = search(NAMED, "\\mpg_(try_)?advisory_(xact_)?lock");

    /** Whether the functions in the parameter may change the session beyond their transaction. */
    static final String CHANGES_SESSION = search(NAMED, SESSION_CHANGE);

    /** The same for the functions of all triggers, defaults, constraints and policies in the database. */
    static final String IMPLICIT_CALL_CHANGES_SESSION = search(CALLED_BY_TABLE, SESSION_CHANGE);

    private FunctionSearch() {}

    private static String search(String roots, String pattern) {
        return """
                WITH RECURSIVE called (source) AS (
                  SELECT %1$s FROM pg_catalog.pg_proc WHERE oid OPERATOR(pg_catalog.>=) 16384 AND %2$s
                  UNION
                  SELECT %1$s FROM called, pg_catalog.regexp_matches(source, $$(\\w+)"?\\s*\\($$, 'g') AS found (name),
                    pg_catalog.unnest(ARRAY[name[1], pg_catalog.lower(name[1])]::pg_catalog.name[]) AS spelling, pg_catalog.pg_proc
                  WHERE oid OPERATOR(pg_catalog.>=) 16384 AND proname OPERATOR(pg_catalog.=) spelling)
                SELECT FROM called WHERE source OPERATOR(pg_catalog.~*) $$%3$s$$ LIMIT 1""".formatted(SOURCE, roots, pattern);
    }
}
