-- The code of the objects $2, as rows of an object's id and a Definition. $1 lists the built-in functions that affect a session.
-- The id 0 has the volatile built-in functions, and 1 the unlogged relations. A row depends only on its object and on those that pg_depend names, so it can be read alone.
-- A dependency becomes a source too: "f(" calls a function, "t" reads a relation, and "refresh t" may write it, but fires no trigger.
WITH harmless_extension AS (
  SELECT oid FROM pg_extension WHERE extname = ANY ('{
    amcheck, autoinc, bloom, btree_gin, btree_gist, citext, cube, dict_int, dict_xsyn, earthdistance, file_fdw, fuzzystrmatch, hstore,
    insert_username, intagg, intarray, isn, lo, ltree, moddatetime, pageinspect, pg_buffercache, pg_freespacemap, pg_prewarm,
    pg_stat_statements, pg_trgm, pg_visibility, pg_walinspect, pgaudit, pgcrypto, pgrowlocks, pgstattuple, plpgsql, postgis, postgres_fdw,
    seg, sslinfo, tcn, tsm_system_rows, tsm_system_time, unaccent, uuid-ossp, vector}')),
any_routine AS NOT MATERIALIZED (
  SELECT p.oid, proname,
    CASE WHEN lanname IN ('sql', 'plpgsql') OR prokind = 'a' THEN CASE WHEN octet_length(prosrc) < 2000000 THEN prosrc ELSE 'unread_code(' END END AS source,
    -- A function of a row can be called like a column.
    CASE WHEN pronargs - pronargdefaults <= 1 AND (SELECT typtype IN ('c', 'p') FROM pg_type WHERE oid = proargtypes[0])
      THEN 'ANY' ELSE 'CALL' END AS use
  FROM pg_proc p JOIN pg_language l ON l.oid = prolang
  WHERE p.oid >= 16384
    AND pronamespace NOT IN (SELECT oid FROM pg_namespace WHERE nspname IN ('omnisql', 'pg_omnisql'))
    AND p.oid NOT IN (SELECT objid FROM pg_depend WHERE refclassid = 'pg_extension'::regclass
      AND refobjid = ANY (ARRAY(TABLE harmless_extension)) AND classid = 'pg_proc'::regclass AND deptype = 'e')
    -- The compiled functions of types, operators and indexes.
    AND NOT (lanname IN ('c', 'internal') AND prokind <> 'a'
      AND (provolatile = 'i' OR (proargtypes::oid[] || prorettype) && '{internal, cstring}'::regtype[]::oid[]))),
routine AS MATERIALIZED (SELECT * FROM any_routine WHERE oid = ANY ($2::oid[])),
-- The writes that fire triggers, with their bit in pg_trigger.tgtype.
event (name, mask) AS (VALUES ('INSERT', 4), ('DELETE', 8), ('UPDATE', 16), ('TRUNCATE', 32), ('TRUNCATE_CASCADE', 32)),
-- A write of one relation that can cause a write of another.
cause (id, relation, event, next_relation, next_event) AS MATERIALIZED (
  SELECT inhrelid, inhparent, first.name, inhrelid, next.name FROM pg_inherits JOIN pg_class parent ON parent.oid = inhparent, event first, event next
    WHERE inhrelid = ANY ($2) AND relkind <> 'I' AND CASE WHEN first.name = next.name THEN first.name <> 'INSERT' OR relkind = 'p'
        ELSE relkind = 'p' AND first.name = 'UPDATE' AND next.name IN ('DELETE', 'INSERT') END -- A row moves to another partition.
  UNION SELECT oid, confrelid, first, conrelid, next FROM pg_constraint, LATERAL (VALUES
      ('DELETE', CASE WHEN confdeltype = 'c' THEN 'DELETE' WHEN confdeltype IN ('n', 'd') THEN 'UPDATE' END),
      ('UPDATE', CASE WHEN confupdtype IN ('c', 'n', 'd') THEN 'UPDATE' END),
      ('TRUNCATE_CASCADE', 'TRUNCATE_CASCADE')) AS action (first, next)
    WHERE oid = ANY ($2) AND contype = 'f' AND next IS NOT NULL
  -- A view passes a write on to a relation that it names. Another rule can do any write there.
  UNION SELECT r.oid, ev_class, first.name, refobjid, next.name
    FROM pg_rewrite r JOIN pg_depend ON classid = r.tableoid AND objid = r.oid AND refclassid = 'pg_class'::regclass, event first, event next
    WHERE r.oid = ANY ($2) AND r.oid >= 16384 AND first.mask < 32 AND next.mask < 32
      AND first.name = CASE ev_type WHEN '1' THEN next.name WHEN '2' THEN 'UPDATE' WHEN '3' THEN 'INSERT' ELSE 'DELETE' END),
-- The objects that run code, each with the name by which statements reach it, and with its parsed expressions.
object (class, id, name, use, writes, tree) AS MATERIALIZED (
  SELECT class, id, coalesce(relname, ''), CASE WHEN relname IS NULL OR (is_read AND relkind <> 'm') THEN 'ANY' ELSE 'WRITE' END, NOT is_read, tree
  FROM (
    SELECT tableoid, oid, ev_class, ev_type = '1', concat(ev_qual, ev_action) FROM pg_rewrite WHERE oid >= 16384
    UNION ALL SELECT tableoid, oid, ev_class, false, NULL FROM pg_rewrite WHERE oid >= 16384
    UNION ALL SELECT tableoid, oid, polrelid, true, concat(polqual, polwithcheck) FROM pg_policy
    UNION ALL SELECT tableoid, oid, adrelid, false, adbin::text FROM pg_attrdef
    UNION ALL SELECT tableoid, oid, conrelid, false, conbin::text FROM pg_constraint WHERE conbin IS NOT NULL
    UNION ALL SELECT tableoid, oid, 0, false, typdefaultbin::text FROM pg_type WHERE typdefaultbin IS NOT NULL
    UNION ALL SELECT 'pg_class'::regclass::oid, indexrelid, indrelid, false, NULL FROM pg_index WHERE coalesce(indexprs, indpred) IS NOT NULL
  ) AS part (class, id, relation, is_read, tree) LEFT JOIN pg_class c ON c.oid = relation WHERE id = ANY ($2)
  UNION ALL SELECT p.tableoid, oid, p.proname, use, coalesce(prosqlbody::text ~ ':resultRelation [1-9]|:hasForUpdate true', false), concat(prosqlbody, proargdefaults)
    FROM routine JOIN pg_proc p USING (oid)
  UNION ALL SELECT t.tableoid, t.oid, relname, (SELECT string_agg(name, ',') FROM event WHERE tgtype & mask <> 0) || '.' || nspname, false, tgqual::text
    FROM pg_trigger t JOIN pg_class c ON c.oid = tgrelid JOIN pg_namespace n ON n.oid = relnamespace WHERE t.oid = ANY ($2) AND NOT tgisinternal
  UNION ALL SELECT tableoid, oid, verb, 'ANY', false, NULL
    FROM pg_event_trigger, unnest('{create, alter, drop, grant, revoke, reindex}'::name[]) AS verb WHERE oid = ANY ($2) AND evtevent <> 'login'),
definition (id, name, use, source) AS (
  SELECT oid, proname, use, source FROM routine
  UNION ALL SELECT oid, proname, use, 'keeps_plans(' FROM routine
  -- A search path can put a user's type before the built-in one of that name.
  UNION ALL SELECT oid, proname, use, 'declare variable users_type' FROM routine
    WHERE source ~* (SELECT '\mdeclare\M.*\m(' || string_agg(typname, '|') || ')\M' FROM pg_type built_in
      WHERE oid < 16384 AND typnamespace = 'pg_catalog'::regnamespace
        AND EXISTS (SELECT FROM pg_type WHERE typname = built_in.typname AND oid <> built_in.oid OFFSET 0)) -- OFFSET prevents a hash of all types.
  -- In the language SQL, SELECT INTO creates a table.
  UNION ALL SELECT routine.oid, routine.proname, use, 'create table' FROM routine JOIN pg_proc USING (oid) JOIN pg_language l ON l.oid = prolang
    WHERE lanname = 'sql' AND regexp_replace(source, '\m(insert|merge)\s+into\M', '', 'gi') ~* '\minto\M'
  -- The SET clause of a function defines a custom setting for good.
  UNION ALL SELECT oid, routine.proname, use, format('set local %I', split_part(setting, '=', 1))
    FROM routine JOIN pg_proc USING (oid), unnest(proconfig) AS setting WHERE setting ~ '^[^=]*[.]'
  UNION ALL SELECT objid, coalesce(name, ''), coalesce(object.use, 'ANY'), format('%I(', proname)
    FROM any_routine JOIN pg_depend ON refclassid = 'pg_proc'::regclass AND refobjid = any_routine.oid AND objid = ANY ($2)
      LEFT JOIN object ON class = classid AND id = objid
    WHERE name IS NOT NULL OR classid <> ALL ('{pg_proc, pg_language, pg_foreign_data_wrapper, pg_event_trigger}'::regclass[])
  UNION ALL SELECT id, name, use, format(CASE WHEN NOT writes THEN 'table %2$I'
      WHEN class = 'pg_proc'::regclass AND tree ~ ':resultRelation [1-9]' THEN 'merge into %I.%I insert update delete;' ELSE 'refresh %2$I' END, nspname, relname)
    FROM object JOIN pg_depend ON classid = class AND objid = id JOIN pg_class c ON refclassid = c.tableoid AND refobjid = c.oid
      JOIN pg_namespace n ON n.oid = relnamespace
    WHERE class = ANY ('{pg_rewrite, pg_policy, pg_proc}'::regclass[])
  UNION ALL SELECT id, parent.relname, 'WRITE', format('refresh %I', child.relname)
    FROM (SELECT inhrelid AS id, inhparent, inhrelid FROM pg_inherits
      UNION ALL SELECT oid, confrelid, conrelid FROM pg_constraint WHERE confupdtype IN ('c', 'n', 'd') OR confdeltype IN ('c', 'n', 'd')) AS link
      JOIN pg_class parent ON parent.oid = inhparent JOIN pg_class child ON child.oid = inhrelid
    WHERE id = ANY ($2) AND parent.relkind <> 'I'
  UNION ALL SELECT ftrelid, relname, 'ANY', NULL
    FROM pg_foreign_table JOIN pg_class c ON c.oid = ftrelid JOIN pg_foreign_server s ON s.oid = ftserver
      JOIN pg_foreign_data_wrapper w ON w.oid = srvfdw JOIN any_routine ON any_routine.oid = fdwhandler WHERE ftrelid = ANY ($2)
  UNION ALL SELECT ftrelid, relname, 'WRITE', format('%I(', proname)
    FROM pg_foreign_table JOIN pg_class c ON c.oid = ftrelid JOIN pg_foreign_server s ON s.oid = ftserver
      JOIN pg_foreign_data_wrapper w ON w.oid = srvfdw JOIN pg_proc p ON p.oid = fdwhandler WHERE ftrelid = ANY ($2)
  -- For CaughtErrors, "may_write(" stands for a write that the node cannot see, and "lock" for anything else that a standby refuses.
  -- A transaction that runs twice may skip values of sequences, notifies once, and is asked for its locks.
  UNION ALL SELECT 0, proname, 'CALL', CASE WHEN proname ~ '^(nextval|currval|lastval|pg_notify)$|advisory' THEN 'may_write(' ELSE 'may_write() irreversible(' END
    FROM pg_proc WHERE 0 = ANY ($2) AND oid < 16384 AND provolatile = 'v' AND proname !~ 'random|uuid|^(clock_timestamp|timeofday|set_config|pg_sleep.*)$'
  UNION ALL SELECT 1, relname, 'ANY', 'lock' FROM pg_class WHERE 1 = ANY ($2) AND oid IN (
    WITH RECURSIVE unlogged (id) AS (SELECT oid FROM pg_class WHERE relpersistence = 'u' AND relkind IN ('r', 'S')
      UNION SELECT inhparent FROM pg_inherits JOIN unlogged ON id = inhrelid) TABLE unlogged)
  UNION ALL SELECT routine.oid, routine.proname, use, 'may_write(); exception when others'
    FROM routine JOIN pg_proc USING (oid) JOIN pg_language l ON l.oid = prolang WHERE lanispl AND source IS NULL
  -- PostgreSQL records no dependency on a built-in function. Only calls of set_config are turned into SQL, because that locks their tables.
  UNION ALL SELECT id, name, use, CASE WHEN called[1]::oid <> 'set_config'::regproc THEN called[1]::oid::regproc || '(' ELSE CASE class
      WHEN 'pg_rewrite'::regclass THEN pg_get_ruledef(id)
      WHEN 'pg_policy'::regclass THEN (SELECT concat(pg_get_expr(polqual, polrelid), ';', pg_get_expr(polwithcheck, polrelid)) FROM pg_policy WHERE oid = id)
      WHEN 'pg_trigger'::regclass THEN pg_get_triggerdef(id)
      WHEN 'pg_attrdef'::regclass THEN (SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE oid = id)
      WHEN 'pg_constraint'::regclass THEN pg_get_constraintdef(id)
      WHEN 'pg_type'::regclass THEN (SELECT typdefault FROM pg_type WHERE oid = id)
      ELSE concat(pg_get_function_arguments(id), ';', pg_get_function_sqlbody(id)) END END
    FROM object, regexp_matches(tree, (SELECT ':funcid (' || string_agg(oid::text, '|') || ') ' FROM pg_proc
      WHERE proname = ANY ($1::name[] || 'set_config'::name)), 'g') AS called)
-- With a last column, a row is a cause: its source is the name of a relation, and that column the write there.
SELECT oidsend(id), convert_to(name, getdatabaseencoding()), convert_to(use, getdatabaseencoding()), convert_to(source, getdatabaseencoding()),
  convert_to(next_use, getdatabaseencoding())
FROM (
  SELECT *, NULL AS next_use FROM definition
  UNION SELECT id, c.relname, event || '.' || n.nspname, next.relname, next_event || '.' || next_schema.nspname
    FROM cause JOIN pg_class c ON c.oid = relation JOIN pg_namespace n ON n.oid = c.relnamespace
      JOIN pg_class next ON next.oid = next_relation JOIN pg_namespace next_schema ON next_schema.oid = next.relnamespace) AS every_row
