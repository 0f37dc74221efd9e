-- For Select, in a router's PostgreSQL. It reads the parse tree that PostgreSQL stores for a function with one query.

-- The object ids in the fields of a tree whose names match a pattern.
CREATE FUNCTION omnisql.ids_in(tree text, fields text) RETURNS oid[] LANGUAGE plpgsql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN ARRAY(SELECT DISTINCT split_part(field[1], ' ', 2)::oid FROM regexp_matches(tree, ':(?:' || fields || ') \d+', 'g') AS field);
END $$;

-- Whether a query has one level, and gives the same result in a group as here.
CREATE FUNCTION omnisql.is_portable(tree text) RETURNS boolean LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  -- These stable functions depend only on the schema, the time and the settings that a router copies.
  harmless CONSTANT text := 'timestamptz|^(now|(transaction|statement)_timestamp|date(_.*)?|time(stamp|tz|zone)?|extract|overlaps|numeric|money'
    '|concat(_ws)?|format|textanycat|anytextcat|array_to_string|to_(char|date|number|timestamp)|.*to_(jsonb?|tsquery|tsvector)|jsonb?_.*|ts_match_.*)$';
  functions CONSTANT oid[] := omnisql.ids_in(tree, 'funcid|opfuncid|aggfnoid');
  types CONSTANT oid[] := omnisql.ids_in(tree, 'vartype|consttype|resulttype|funcresulttype');
BEGIN
  RETURN tree !~ ':(has(WindowFuncs|TargetSRFs|SubLinks|DistinctOn)|groupDistinct) true'
    AND tree !~ ':(cteList|setOperations|groupingSets|windowClause|tablesample) [({]'
    AND tree !~ ':varattno [-0]|\{(COLLATEEXPR|COERCETODOMAIN|GROUPINGFUNC) '
    -- The columns of a partial result lose their collation.
    AND omnisql.ids_in(tree, '\w*collid') <@ ARRAY[0, '"default"'::regcollation]::oid[]
    -- Each server has its own object ids.
    AND NOT EXISTS (SELECT FROM pg_type WHERE oid = ANY (types) AND oid < 16384 AND typname ~ '^_?reg')
    -- A client's function may read tables, even if it claims to be immutable.
    AND NOT EXISTS (
      SELECT FROM pg_proc p JOIN pg_language l ON l.oid = prolang WHERE p.oid = ANY (functions) AND NOT CASE
        WHEN p.oid < 16384 THEN provolatile = 'i' OR provolatile = 's' AND proname ~ harmless
        ELSE provolatile = 'i' AND lanname = 'c' END);
END $$;

-- No row unless the query is portable. It prints names for the caller's search_path. Planning would take longer than its queries do.
CREATE FUNCTION omnisql.portable_query(analysed regprocedure) RETURNS TABLE (body text, aggregates json, tables json)
LANGUAGE plpgsql STABLE SET plan_cache_mode = force_generic_plan AS $$
DECLARE
  tree CONSTANT text := (SELECT prosqlbody FROM pg_catalog.pg_proc WHERE oid = analysed);
  called CONSTANT oid[] := omnisql.ids_in(tree, 'aggfnoid');
  relations CONSTANT oid[] := omnisql.ids_in(tree, 'relid');
BEGIN
  IF omnisql.is_portable(tree) THEN
    body := pg_catalog.pg_get_function_sqlbody(analysed);
    aggregates := pg_catalog.to_json(ARRAY(SELECT DISTINCT proname FROM pg_catalog.pg_proc WHERE oid = ANY (called)));
    tables := pg_catalog.to_json(ARRAY(
      SELECT pg_catalog.json_build_object('name', successor, 'id', t.id, 'distribution', t.distribution, 'key', k.attname, 'primaryKey', coalesce((
        SELECT pg_catalog.array_agg(attname) FROM pg_catalog.pg_constraint
        JOIN pg_catalog.pg_attribute ON attrelid = conrelid AND attnum = ANY (conkey) WHERE conrelid = successor AND contype = 'p'
        HAVING pg_catalog.bool_and(atttypid < 16384 AND attcollation IN (0, 'pg_catalog.default'::pg_catalog.regcollation))), '{}'))
      FROM omnisql.replaced JOIN omnisql.sharded_table t ON t.relation = original
      JOIN pg_catalog.pg_attribute k ON (k.attrelid, k.attnum) = (original, t.key)
      WHERE successor = ANY (relations)
      UNION ALL
      SELECT pg_catalog.json_build_object('name', successor, 'id', 0, 'distribution', 0, 'key', '', 'primaryKey', '[]'::json)
      FROM omnisql.replaced JOIN omnisql.reference_table ON relation = original WHERE successor = ANY (relations)));
    RETURN NEXT;
  END IF;
END $$;
