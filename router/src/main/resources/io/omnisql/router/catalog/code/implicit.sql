-- The clients' code that runs although no text calls it by name. Parameter and columns are those of called.sql. Two further columns can have
-- a second use and its name, which the statement must also reach. Functions in C have no text, so most extensions have no rows here.
WITH RECURSIVE scope AS (
  SELECT oid FROM pg_namespace
  WHERE CASE WHEN $1 THEN oid = pg_my_temp_schema() ELSE nspname !~ '^(omnisql(_ranges)?$|pg_(omnisql|temp))' END
), routine AS (
  SELECT p.oid, format('%I()', proname) AS call FROM pg_proc p JOIN pg_language l ON l.oid = prolang
  WHERE p.oid >= 16384 AND lanname NOT IN ('c', 'internal') AND pronamespace::regnamespace::text NOT IN ('omnisql', 'omnisql_ranges', 'pg_omnisql')
), operator AS (
  -- One that has the name of a built-in operator also needs a value of its own type.
  SELECT o.oid, oprname, oprnamespace, call, (
    SELECT min(t.oid) FROM pg_type t WHERE t.oid IN (oprleft, oprright) AND t.oid >= 16384 AND typtype <> 'd'
      AND EXISTS (SELECT FROM pg_operator WHERE oid < 16384 AND oprname = o.oprname)) AS operand
  FROM pg_operator o JOIN routine ON routine.oid = oprcode
), called (class, caller, call) AS (
  SELECT classid, objid, call FROM (
    SELECT 'pg_proc'::regclass, oid, call FROM routine
    UNION ALL SELECT 'pg_operator'::regclass, oid, call FROM operator
    UNION ALL SELECT 'pg_type'::regclass, oid, format('NULL::%I', typname) FROM pg_type WHERE oid >= 16384 AND typtype = 'd'
  ) AS callee (class, id, call) JOIN pg_depend ON (refclassid, refobjid, objsubid, deptype) = (class, id, 0, 'n')
), of_own_type (type, uses, kind, body, second_use, second_name) AS (
  -- The uses and the kind are for a table with a column of the type.
  SELECT contypid, 'INSERT UPDATE', 'CHECK', pg_get_constraintdef(oid), NULL, NULL::name FROM pg_constraint WHERE contypid >= 16384 AND contype = 'c'
  UNION ALL
  SELECT operand, 'READ ALTER', 'IMPLICIT', call, 'OPERATOR', oprname FROM operator WHERE operand IS NOT NULL
  UNION ALL
  SELECT casttarget, CASE castcontext WHEN 'i' THEN 'READ ALTER' WHEN 'a' THEN 'INSERT UPDATE' END, 'IMPLICIT', call, NULL, NULL
  FROM pg_cast JOIN routine ON routine.oid = castfunc WHERE castsource < 16384
  UNION ALL
  -- An explicit cast names its target, or a domain over that. Those have the same output function.
  SELECT castsource, 'READ ALTER', 'IMPLICIT', call, 'TYPE', named.typname
  FROM pg_cast JOIN routine ON routine.oid = castfunc JOIN pg_type target ON target.oid = casttarget
  LEFT JOIN pg_type named ON castcontext = 'e' AND (named.oid IN (target.oid, target.typelem) OR named.typtype = 'd' AND named.typoutput = target.typoutput)
  WHERE castsource >= 16384
), of_type AS (
  -- Arrays, domains, ranges and rows have the code of the types in them.
  SELECT CASE typelem WHEN 0 THEN type ELSE typelem END AS type, format('type %I', typname) AS title, uses, kind, body, second_use, second_name
  FROM of_own_type JOIN pg_type ON oid = type
  UNION
  SELECT CASE classid WHEN refclassid THEN objid ELSE (SELECT reltype FROM pg_class WHERE oid = objid) END, title, uses, kind, body, second_use, second_name
  FROM of_type JOIN pg_depend ON refclassid = 'pg_type'::regclass AND refobjid = type AND classid IN (refclassid, 'pg_class'::regclass)
), of_relation (uses, relation, call) AS (
  SELECT 'INSERT UPDATE VALIDATE', conrelid, call FROM called JOIN pg_constraint ON (tableoid, oid) = (class, caller)
  UNION ALL -- The expressions of an index or a partition key.
  SELECT 'INSERT UPDATE VALIDATE', coalesce(indrelid, caller), call FROM called LEFT JOIN pg_index ON indexrelid = caller WHERE class = 'pg_class'::regclass
  UNION ALL
  SELECT 'UPDATE', adrelid, call
  FROM called JOIN pg_attrdef ON (tableoid, oid) = (class, caller) JOIN pg_attribute ON (attrelid, attnum) = (adrelid, adnum) WHERE attgenerated <> ''
  UNION ALL -- The WHEN of a trigger, and triggers for TRUNCATE.
  SELECT event, tgrelid, call FROM called JOIN pg_trigger ON (tableoid, oid) = (class, caller)
  JOIN (VALUES (4, 'INSERT'), (8, 'DELETE'), (16, 'UPDATE'), (32, 'TRUNCATE')) AS events (mask, event) ON tgtype & mask > 0
  WHERE tgenabled IN ('O', 'A') AND (event = 'TRUNCATE' OR call NOT IN (SELECT call FROM routine WHERE oid = tgfoid))
), found (namespace, uses, name, kind, title, body, second_use, second_name) AS (
  SELECT typnamespace, 'TYPE', typname, 'IMPLICIT', title, body, second_use, second_name FROM of_type JOIN pg_type ON oid = type
  UNION ALL
  SELECT typnamespace, 'TYPE', '', kind, title, body, second_use, second_name FROM of_type JOIN pg_type ON oid = type WHERE uses IS NOT NULL
  UNION ALL
  SELECT typnamespace, 'TYPE', typname, 'IMPLICIT', format('the default of type %I', typname), pg_get_expr(typdefaultbin, 0), 'ALTER', ''
  FROM pg_type WHERE oid >= 16384 AND typdefaultbin IS NOT NULL
  UNION ALL
  SELECT relnamespace, uses, relname, kind, title, body, second_use, second_name FROM of_type JOIN pg_class ON reltype = type WHERE type <> 0
  UNION ALL
  SELECT pronamespace, 'CALL', proname, 'IMPLICIT', title, body, second_use, second_name
  FROM of_type JOIN pg_depend ON refclassid = 'pg_type'::regclass AND refobjid = type JOIN pg_proc p ON (p.tableoid, p.oid) = (classid, objid)
  WHERE uses IS NOT NULL
  UNION ALL
  SELECT oprnamespace, 'OPERATOR', oprname, 'IMPLICIT', 'operator ' || oprname, call, NULL, NULL FROM operator WHERE operand IS NULL
  UNION ALL
  SELECT pronamespace, 'CALL', proname, 'IMPLICIT', format('a default of function %I', proname), pg_get_expr(proargdefaults, 0), NULL, NULL
  FROM pg_proc WHERE oid >= 16384 AND pronargdefaults > 0
  UNION ALL -- A function of a row can be written like a column of it.
  SELECT pronamespace, 'FIELD', proname, 'IMPLICIT', format('function %I', proname), call, NULL, NULL
  FROM routine JOIN pg_proc USING (oid) JOIN pg_type t ON t.oid = proargtypes[0] WHERE pronargs - pronargdefaults <= 1 AND typtype IN ('c', 'p')
  UNION ALL
  SELECT relnamespace, uses, name, 'CHECK', format('an expression of %I', relname), call, NULL, NULL
  FROM of_relation JOIN pg_class ON oid = relation, unnest(ARRAY[relname, '']) AS name WHERE name <> '' OR uses = 'TRUNCATE'
  UNION ALL -- Each server has its own object ids. A trigger that has TG_RELID and names the table may store those of its group.
  SELECT relnamespace, 'READ', relname, 'IMPLICIT', format('column %I of %I', attname, relname), body, second_use, second_name
  FROM pg_class c JOIN pg_attribute ON attrelid = c.oid, LATERAL (
    SELECT 'NULL::oid', NULL, NULL::name
    UNION ALL
    SELECT 'omnisql_group_ids', 'COLUMN', attname FROM omnisql.sharded_table t WHERE t.relation = c.oid AND EXISTS (
      SELECT FROM pg_trigger JOIN pg_proc p ON p.oid = tgfoid
      WHERE NOT tgisinternal AND pronamespace <> 'omnisql'::regnamespace AND strpos(lower(prosrc), lower(relname)) > 0
        AND regexp_replace(prosrc, 'DECLARE /\* added by OmniSQL \*/([^;]*;){4}', '') ~* '\mtg_relid\M')
  ) AS uses (body, second_use, second_name)
  WHERE c.oid >= 16384 AND relkind IN ('r', 'p', 'm') AND attnum > 0 AND atttypid IN ('oid'::regtype, 'oid[]'::regtype)
)
SELECT DISTINCT uses, name, kind, title, body, false, second_use, second_name FROM found WHERE namespace IN (TABLE scope) AND uses IS NOT NULL
