-- The old releases have put substitutes in the place of built-in functions, and clients' defaults, views, constraints, policies and
-- functions call them. This redirects the calls in the catalogs. DDL would parse and check the clients' expressions again, which can run
-- their code as superuser, and it cannot change the query of a materialized view.

-- PostgreSQL's own functions have ids below 12000. Some of them were moved to the schema omnisql. Keywords have a number of their own.
CREATE TEMPORARY TABLE substitutes ON COMMIT DROP AS
SELECT s.oid AS id, s.pronamespace AS schema, s.pronargs AS arguments, s.prorettype AS type, original.oid AS original, keyword.operation
FROM pg_proc s
LEFT JOIN pg_proc original ON original.oid < 12000 AND (original.proname, original.proargtypes) = (s.proname, s.proargtypes)
LEFT JOIN (VALUES ('current_date', 0), ('current_time', 1), ('current_timestamp', 3), ('localtime', 5), ('localtimestamp', 7))
    AS keyword (name, operation) ON keyword.name = s.proname
WHERE s.oid >= 12000 AND s.pronamespace IN ('omnisql'::regnamespace, 'pg_catalog'::regnamespace)
  AND (original.oid IS NOT NULL OR keyword.name IS NOT NULL);

-- The type of stored expressions has no cast from text, but the same representation.
CREATE FUNCTION omnisql.concat_as_tree(text, text) RETURNS pg_node_tree LANGUAGE internal IMMUTABLE STRICT AS 'textcat';

-- A keyword with a precision that is no small constant stays, and then prevents the removal of its substitute.
CREATE FUNCTION omnisql.with_built_in_functions(tree text) RETURNS pg_node_tree LANGUAGE plpgsql STRICT AS $$
DECLARE
    s record;
BEGIN
    FOR s IN SELECT * FROM pg_temp.substitutes WHERE strpos(tree, format('{FUNCEXPR :funcid %s ', id)) > 0 LOOP
        tree := CASE
            WHEN s.original IS NOT NULL THEN
                replace(tree, format('{FUNCEXPR :funcid %s ', s.id), format('{FUNCEXPR :funcid %s ', s.original))
            WHEN s.arguments = 0 THEN
                regexp_replace(tree, format('\{FUNCEXPR :funcid %s [^{}]*\}', s.id),
                               format('{SQLVALUEFUNCTION :op %s :type %s :typmod -1 :location -1}', s.operation, s.type), 'g')
            ELSE
                regexp_replace(tree, format('\{FUNCEXPR :funcid %s [^{}]*\(\{CONST [^{}]*\[ ([0-6])( 0)+ \]\}\)[^{}]*\}', s.id),
                               format('{SQLVALUEFUNCTION :op %s :type %s :typmod \1 :location -1}', s.operation + 1, s.type), 'g')
            END;
        IF strpos(tree, format('{FUNCEXPR :funcid %s ', s.id)) > 0 THEN
            RAISE EXCEPTION 'a call of % has no constant precision from 0 to 6', s.id::regprocedure;
        END IF;
    END LOOP;
    RETURN omnisql.concat_as_tree(tree, '');
END $$;

DO $$
DECLARE
    trees record;
BEGIN
    FOR trees IN
        SELECT c.oid::regclass AS catalog, a.attname AS name FROM pg_class c JOIN pg_attribute a ON a.attrelid = c.oid
        WHERE c.oid < 12000 AND c.relkind = 'r' AND a.atttypid = 'pg_node_tree'::regtype
    LOOP
        EXECUTE format('UPDATE %s SET %2$I = omnisql.with_built_in_functions(%2$I) WHERE %2$I ~ $1', trees.catalog, trees.name)
        USING (SELECT ':funcid (' || string_agg(id::text, '|') || ') ' FROM pg_temp.substitutes);
    END LOOP;
END $$;

-- A domain also has its default as text.
UPDATE pg_type SET typdefault = pg_get_expr(typdefaultbin, 0)
WHERE oid IN (SELECT objid FROM pg_depend WHERE classid = 'pg_type'::regclass AND refclassid = 'pg_proc'::regclass
              AND refobjid IN (SELECT id FROM pg_temp.substitutes) AND typdefaultbin IS NOT NULL);

-- Nothing records a dependency on a built-in function. Aggregates, casts and operators name functions outside expressions, so theirs stay.
DELETE FROM pg_depend d
WHERE d.refclassid = 'pg_proc'::regclass AND d.refobjid IN (SELECT id FROM pg_temp.substitutes)
  AND d.classid = ANY ('{pg_attrdef,pg_class,pg_constraint,pg_policy,pg_proc,pg_rewrite,pg_statistic_ext,pg_trigger,pg_type}'::regclass[])
  AND (d.classid, d.objid) NOT IN (SELECT 'pg_proc'::regclass, aggfnoid::oid FROM pg_aggregate);

-- Bodies that are stored as text.
UPDATE pg_proc SET prosrc = regexp_replace(
    regexp_replace(prosrc, '\momnisql\.(current_date|current_time|current_timestamp|localtime|localtimestamp)\M(\(\))?', '\1', 'g'),
    '\momnisql\.(now|transaction_timestamp|statement_timestamp|clock_timestamp|random|random_normal|gen_random_uuid)(?=\s*\()', '\1', 'g')
WHERE oid >= 16384 AND pronamespace NOT IN ('omnisql'::regnamespace, 'pg_catalog'::regnamespace) AND strpos(prosrc, 'omnisql.') > 0;
