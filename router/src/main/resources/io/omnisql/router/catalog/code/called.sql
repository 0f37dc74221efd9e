-- The texts that run when a statement uses a client's function or relation, for StoredCode. What has no text gets one with the same effect.
-- Columns: the uses, the name of the used object, the kind, a title, the text, and whether it runs for each row of a sharded table.
-- The last is false for a trigger that cannot tell a range from its table, and true for a default from a temporary sequence, which any group has.
-- $1 is true for the session's temporary objects, and false for all permanent ones. Printing a text locks its tables, so it prints no others.
WITH scope AS (
  SELECT oid FROM pg_namespace
  WHERE CASE WHEN $1 THEN oid = pg_my_temp_schema() ELSE nspname !~ '^(omnisql(_ranges)?$|pg_(omnisql|temp))' END
), scoped_relation AS (
  SELECT oid FROM pg_class WHERE oid >= 16384 AND relnamespace IN (TABLE scope)
), routine AS NOT MATERIALIZED (
  SELECT oid, proname, pronamespace,
         CASE concat(probin, ':', prosrc)
           WHEN '$libdir/pg_trgm:set_limit' THEN 'SET pg_trgm.similarity_threshold TO 0'
           ELSE coalesce(pg_get_function_sqlbody(oid), prosrc) END AS body,
         concat(CASE WHEN prosecdef OR proconfig IS NOT NULL THEN 'omnisql_own_context;' END, CASE provolatile WHEN 'v' THEN 'omnisql_volatile;' END) AS traits
  FROM pg_proc WHERE oid >= 16384 AND pronamespace IN (SELECT oid FROM pg_namespace WHERE nspname NOT IN ('omnisql', 'omnisql_ranges', 'pg_omnisql'))
), called (class, caller, call) AS (
  SELECT classid, objid, format('%I()', proname) FROM routine JOIN pg_depend ON refclassid = 'pg_proc'::regclass AND refobjid = oid
), of_relation (uses, relation, kind, title, body, is_for_rows) AS MATERIALIZED (
  SELECT 'READ INSERT UPDATE DELETE', oid, 'VIEW', 'view', pg_get_viewdef(oid), false FROM pg_class WHERE oid IN (TABLE scoped_relation) AND relkind = 'v'
  UNION ALL
  -- REFRESH counts as an INSERT.
  SELECT 'INSERT', oid, 'EXPRESSION', 'materialized view', pg_get_viewdef(oid), false FROM pg_class WHERE oid IN (TABLE scoped_relation) AND relkind = 'm'
  UNION ALL
  SELECT CASE ev_type WHEN '2' THEN 'UPDATE' WHEN '3' THEN 'INSERT' ELSE 'DELETE' END, ev_class, 'TRIGGER', 'a rule of', pg_get_ruledef(oid), false
  FROM pg_rewrite WHERE ev_class IN (TABLE scoped_relation) AND ev_type <> '1'
  UNION ALL
  SELECT 'READ', polrelid, 'EXPRESSION', 'a policy of', concat_ws(';', pg_get_expr(polqual, polrelid), pg_get_expr(polwithcheck, polrelid)), false
  FROM pg_policy WHERE polrelid IN (TABLE scoped_relation)
  UNION ALL
  SELECT 'READ', seqrelid, 'EXPRESSION', 'a query of', 'TABLE pg_sequences', false FROM pg_sequence
  UNION ALL
  -- StoredTimes needs the column that gets a time.
  SELECT 'INSERT', attrelid, 'DEFAULT', 'a default of', CASE typcategory WHEN 'D' THEN format('NEW.%I := ', attname) ELSE '' END
    || coalesce(pg_get_expr(adbin, adrelid), typdefault, format('nextval(%L)', (
    SELECT min(objid)::regclass FROM pg_depend JOIN pg_sequence ON seqrelid = objid
    WHERE (refclassid, refobjid, refobjsubid, deptype) = ('pg_class'::regclass, attrelid, attnum, 'i')))), true
  FROM pg_attribute JOIN pg_type t ON t.oid = atttypid LEFT JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum)
  WHERE attrelid IN (TABLE scoped_relation) AND (atthasdef OR attidentity <> '' OR typdefault IS NOT NULL)
  UNION ALL
  -- The bits of tgtype: 1 ROW, 2 BEFORE, 4 INSERT, 8 DELETE, 16 UPDATE, 64 INSTEAD OF. The last kind runs where its view does.
  SELECT concat_ws(' ', CASE WHEN tgtype & 4 > 0 THEN 'INSERT' END, CASE WHEN tgtype & 8 > 0 THEN 'DELETE' END, CASE WHEN tgtype & 16 > 0 THEN 'UPDATE' END),
         tgrelid, CASE WHEN tgtype & 64 > 0 THEN 'EXPRESSION' WHEN tgtype & 2 > 0 OR tginitdeferred THEN 'TRIGGER' ELSE 'AFTER_TRIGGER' END,
         format('trigger %I of', tgname), concat(key_trigger, CASE WHEN tgdeferrable THEN 'DEFERRABLE;' END, traits,
           CASE WHEN tgtype & 1 = 0 THEN 'omnisql_for_statement;' END,
           -- implicit.sql has the other calls of a WHEN. The ids are those of now and transaction_timestamp.
           CASE WHEN tgqual::text ~ 'SQLVALUEFUNCTION|:funcid (1299|2647) '
             THEN substring(pg_get_triggerdef(pg_trigger.oid) FROM ' (WHEN \(.*\)) EXECUTE FUNCTION ') || ';' END, body),
         tgtype & 1 > 0 AND omnisql.with_table_variables(proname, body) IS NULL
  FROM pg_trigger JOIN routine ON routine.oid = tgfoid LEFT JOIN LATERAL (
    SELECT format('omnisql_shard_key %I;', attname) FROM omnisql.sharded_table t JOIN pg_attribute ON (attrelid, attnum) = (t.relation, t.key)
    WHERE t.relation = tgrelid AND tgtype & 7 = 7
  ) AS marks (key_trigger) ON true
  WHERE tgenabled IN ('O', 'A') AND tgtype & (4 | 8 | 16) > 0
    AND (SELECT relnamespace FROM pg_class WHERE oid = tgrelid) IN (TABLE scope)
  UNION ALL
  SELECT event, confrelid, 'FOREIGN_KEY', 'a foreign key to',
         concat(CASE WHEN event = 'DELETE' AND action = 'c' THEN 'DELETE FROM ' ELSE 'UPDATE ' END, conrelid::regclass), false
  FROM pg_constraint, LATERAL (VALUES ('DELETE', confdeltype), ('UPDATE', confupdtype)) AS actions (event, action)
  WHERE contype = 'f' AND action IN ('c', 'n', 'd')
)
SELECT 'CALL', proname, 'EXPRESSION', format('function %I', proname), concat(traits, body), false FROM routine WHERE pronamespace IN (TABLE scope)
UNION ALL
SELECT 'CALL', proname, 'EXPRESSION', format('aggregate %I', proname), call, false
FROM called JOIN pg_proc ON (tableoid, oid) = (class, caller) WHERE prokind = 'a' AND pronamespace IN (TABLE scope)
UNION ALL
SELECT uses, relname, kind, format('%s %I', title, relname), body, is_for_rows AND c.oid IN (SELECT t.relation FROM omnisql.sharded_table t)
       OR $1 AND replace(body, '::regclass', '') IN (SELECT format('nextval(%L)', oid::regclass) FROM scoped_relation)
FROM of_relation JOIN pg_class c ON c.oid = relation WHERE relnamespace IN (TABLE scope) AND body IS NOT NULL
