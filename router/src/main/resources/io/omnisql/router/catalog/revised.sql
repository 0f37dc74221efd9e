-- The functions that a router replaces in a group of an earlier revision. They must also work with earlier routers.

-- The answer to a statement that needs rows of this other group, for Refusal.
CREATE OR REPLACE FUNCTION omnisql.refuse(owner int) RETURNS boolean LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN omnisql.raise_refusal(format('the statement needs rows of group %s', owner), 'Connect to a router.', 'omnisql_shard',
                               (SELECT version FROM omnisql.identity)::text, owner::text);
END $$;

-- The guard of a table whose rows another group has. A session with a shard key passes it, as long as its range is here. So does a statement
-- in all groups, with its check of a foreign key, but not the code that it calls.
CREATE OR REPLACE FUNCTION omnisql.elsewhere(table_id bigint, owner int) RETURNS boolean
LANGUAGE plpgsql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  stack text;
BEGIN
  IF current_setting('omnisql_shard.mode', true) = 'routed'
     AND to_regclass(format('omnisql_ranges.t%s_r%s', table_id, current_setting('omnisql_shard.range', true))) IS NULL THEN
        GET DIAGNOSTICS stack = PG_CONTEXT;
        IF NOT omnisql.is_reference_action(stack) THEN
            RETURN omnisql.refuse(owner);
        END IF;
  ELSIF current_setting('omnisql_shard.guards_code', true) = 'on' THEN
    GET DIAGNOSTICS stack = PG_CONTEXT;
    IF replace(stack, coalesce(current_setting('omnisql_shard.callers', true), ''), '') !~ '^[^\n]*(\nSQL statement "SELECT fk\.[^\n]*)?$'
       AND NOT omnisql.is_reference_action(stack) THEN -- A deferred check runs in SET CONSTRAINTS, or in the COMMIT after DDL.
      RETURN omnisql.refuse(owner);
    END IF;
  END IF;
  RETURN true;
END $$;

-- The statements that give a new table of the same name all that LIKE does not copy, and that lead views and foreign keys to it.
CREATE OR REPLACE FUNCTION omnisql.definitions(old regclass) RETURNS text[] LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
  SELECT omnisql.unsupported(format('this router cannot shard reference table %s', old), 'Upgrade it.') FROM omnisql.reference_table WHERE relation = old;
  SELECT omnisql.check_not_materialized(ARRAY[old]);
  SELECT ARRAY(SELECT statement FROM (
    SELECT CASE contype WHEN 'f' THEN 3 ELSE 1 END, format('ALTER TABLE %s ADD CONSTRAINT %I %s', conrelid::regclass, conname, pg_get_constraintdef(oid))
    FROM pg_constraint WHERE conparentid = 0 AND (conrelid = old AND contype IN ('p', 'u', 'x', 'f', 'c') OR confrelid = old)
    UNION ALL
    SELECT 2, pg_get_indexdef(indexrelid) FROM pg_index
    WHERE indrelid = old AND NOT EXISTS (SELECT FROM pg_constraint WHERE conindid = indexrelid AND contype <> 'f')
    UNION ALL
    SELECT 4, pg_get_triggerdef(oid) || CASE tgenabled WHEN 'O' THEN '' ELSE format('; ALTER TABLE %s %s TRIGGER %I', old,
      CASE tgenabled WHEN 'D' THEN 'DISABLE' WHEN 'R' THEN 'ENABLE REPLICA' ELSE 'ENABLE ALWAYS' END, tgname) END
    FROM pg_trigger WHERE tgrelid = old AND NOT tgisinternal AND tgfoid <> 'omnisql.refuse_write'::regproc
    UNION ALL
    SELECT 4, format('CREATE POLICY %I ON %s AS %s FOR %s TO %s %s %s', policyname, old, permissive, cmd,
      (SELECT string_agg(quote_ident(role), ', ') FROM unnest(roles) AS role), 'USING (' || qual || ')', 'WITH CHECK (' || with_check || ')')
    FROM pg_policies WHERE format('%I.%I', schemaname, tablename) = old::text
    UNION ALL
    SELECT 4, format('ALTER TABLE %s %s ROW LEVEL SECURITY', old, word)
    FROM pg_class, unnest(ARRAY[relrowsecurity, relforcerowsecurity], '{ENABLE,FORCE}'::text[]) AS mode (has, word) WHERE oid = old AND has
    UNION ALL
    SELECT 4, format('GRANT %s %s ON %s TO %s %s', privilege, columns, old, grantee, CASE WHEN is_grantable THEN 'WITH GRANT OPTION' END)
    FROM omnisql.rights(old)
    UNION ALL
    SELECT 4, format('DROP STATISTICS %1$s; %2$s; ALTER STATISTICS %1$s SET STATISTICS %3$s',
                     format('%s.%I', stxnamespace::regnamespace, stxname), pg_get_statisticsobjdef(oid), coalesce(stxstattarget, -1))
    FROM pg_statistic_ext WHERE stxrelid = old AND stxnamespace <> 'omnisql_ranges'::regnamespace
    UNION ALL
    SELECT 4, format('COMMENT ON TABLE %s IS %L', old, obj_description(old, 'pg_class'))
    UNION ALL
    SELECT 5, format('CREATE OR REPLACE VIEW %s %s AS %s', v.oid::regclass, 'WITH (' || array_to_string(reloptions, ', ') || ')', pg_get_viewdef(v.oid))
    FROM pg_class v WHERE relkind = 'v' AND EXISTS (
      SELECT FROM pg_rewrite r JOIN pg_depend ON classid = 'pg_rewrite'::regclass AND objid = r.oid WHERE ev_class = v.oid AND refobjid = old)
  ) AS statements (rank, statement) ORDER BY rank)
$$;

-- Gives a function the source from omnisql.with_table_variables. It keeps its owner, and is not compiled here.
CREATE OR REPLACE FUNCTION omnisql.adapt_function(routine oid, routine_name name) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp SET check_function_bodies = off AS $$
DECLARE
  -- It ends with the source in dollar quotes. pg_proc could show another version, and cutting by that would make a client's text a statement.
  definition CONSTANT text := pg_get_functiondef(routine);
  quote CONSTANT text := regexp_substr(definition, '\$functionx*\$(?=\n$)');
  source CONSTANT text := split_part(definition, quote, -2);
  adapted CONSTANT text := omnisql.with_table_variables(routine_name, source);
BEGIN
  IF adapted <> source THEN
    EXECUTE left(definition, -length(quote || source || quote) - 1) || quote_literal(adapted);
    -- After a concurrent rename, that statement has created or replaced another function.
    IF NOT EXISTS (SELECT FROM pg_proc p JOIN pg_locks ON transactionid = p.xmin WHERE p.oid = routine AND prosrc = adapted AND pid = pg_backend_pid()) THEN
      RAISE serialization_failure USING MESSAGE = format('function %I was changed concurrently', routine_name), HINT = 'Repeat the transaction.';
    END IF;
  END IF;
END $$;

-- Lets the row triggers of sharded tables see the names of those tables.
CREATE OR REPLACE FUNCTION omnisql.adapt_triggers() RETURNS void LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  -- A snapshot from before another change of the schema could miss a trigger or a function. Then this lock fails with 40001.
  IF current_setting('transaction_isolation') !~ '^read '
     AND pg_stat_get_xact_tuples_updated('pg_proc'::regclass) + pg_stat_get_xact_tuples_inserted('pg_trigger'::regclass)
       + pg_stat_get_xact_tuples_updated('pg_trigger'::regclass) > 0 THEN
    BEGIN
      PERFORM FROM omnisql.identity FOR SHARE;
      RAISE 'the commit must not wait for the lock';
    EXCEPTION WHEN raise_exception THEN
    END;
  END IF;
  PERFORM omnisql.adapt_function(oid, proname) FROM pg_proc
  WHERE oid IN (SELECT tgfoid FROM omnisql.sharded_table JOIN pg_trigger ON tgrelid = relation WHERE tgtype & 1 = 1)
    AND prolang = (SELECT oid FROM pg_language WHERE lanname = 'plpgsql') AND pronamespace <> 'omnisql'::regnamespace;
END $$;
SELECT omnisql.adapt_triggers();

-- Runs after each change of the schema. It executes nothing that evaluates a client's expression.
CREATE OR REPLACE FUNCTION omnisql.protect() RETURNS void LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  self omnisql.identity := (SELECT i FROM omnisql.identity i);
BEGIN
  DELETE FROM omnisql.sharded_table WHERE NOT EXISTS (SELECT FROM pg_class WHERE oid = relation);
  PERFORM FROM omnisql.permit_key FOR SHARE;
    PERFORM omnisql.guard_references();
    PERFORM omnisql.unsupported(format('this router cannot keep the copies of reference table %s equal', relation), 'Upgrade it.')
    FROM omnisql.altered_reference;
    IF self.number <> 1 THEN
    PERFORM omnisql.guard(relation, 0, 1) FROM unnest(ARRAY(
      SELECT relation FROM omnisql.client_table
      WHERE relkind = 'r' AND relation NOT IN (TABLE omnisql.reference_tables)
              AND NOT EXISTS (SELECT FROM pg_trigger WHERE tgrelid = relation AND tgname = 'omnisql_guard'))) AS relation;
  END IF;
  PERFORM omnisql.run_all(ARRAY(
    SELECT format('ALTER TABLE ONLY %s ENABLE TRIGGER %I', tgrelid::regclass, tgname)
    FROM pg_trigger WHERE tgfoid = 'omnisql.refuse_write'::regproc AND tgenabled <> 'O'));
  PERFORM omnisql.check_ranges();
  PERFORM omnisql.guard_keys();
  PERFORM omnisql.guard_materialized_views();
  PERFORM omnisql.adapt_triggers();
  PERFORM omnisql.copy_rights();
  PERFORM omnisql.divide_sequences(self.sequence_block);
END $$;

CREATE OR REPLACE FUNCTION omnisql.store_layout(layout jsonb) RETURNS void LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
  SELECT omnisql.check_new_members(layout -> 'members');
    DELETE FROM omnisql.range;
  DELETE FROM omnisql.member;
  INSERT INTO omnisql.member SELECT * FROM jsonb_to_recordset(layout -> 'members') AS (number int, state text, "sequenceBlock" int);
  INSERT INTO omnisql.range
  SELECT id, distribution, position, lower, upper, "group"
  FROM ROWS FROM (jsonb_to_recordset(layout -> 'ranges') AS (id bigint, distribution bigint, lower text, upper text, "group" int))
    WITH ORDINALITY AS r (id, distribution, lower, upper, "group", position);
  UPDATE omnisql.identity SET version = (layout ->> 'version')::bigint, next_id = (layout ->> 'nextId')::bigint;
$$;
