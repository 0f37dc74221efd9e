-- Which DDL a group accepts.
--
-- omnisql_shard.creates  on while group 1 runs a client's statement that creates a relation from a query, for CreateAs

-- All groups have the same schema. Temporary objects belong to one group, and the rows of materialized views to group 1.
CREATE OR REPLACE FUNCTION omnisql.check_definition() RETURNS event_trigger LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  hint CONSTANT text := 'Send it to a router as a statement of its own, without omnisql.shard_key.';
  mode CONSTANT text := coalesce(current_setting('omnisql_shard.mode', true), '');
  of_tables CONSTANT text[] := '{trigger,rule,policy}'; -- These have no schema of their own.
  is_everywhere boolean := mode = 'schema';
  is_temporary boolean[];
  stack text;
BEGIN
  IF tg_tag = 'REFRESH MATERIALIZED VIEW' THEN -- Its query needs all guards.
    PERFORM omnisql.unsupported(tg_tag || ' could miss rows of other groups', hint)
    WHERE mode <> 'routed' OR current_setting('omnisql_shard.range', true) <> '';
    PERFORM omnisql.refuse(1) FROM omnisql.identity WHERE number <> 1;
    RETURN;
  ELSIF tg_event = 'ddl_command_start' THEN
    IF is_everywhere AND tg_tag ~ 'TABLE AS|SELECT INTO' THEN
      PERFORM omnisql.unsupported(tg_tag || ' would run its query in each group',
                                  'Send it as a statement of its own. A temporary table needs omnisql.shard_key.');
    ELSIF tg_tag ~ 'PUBLICATION|SUBSCRIPTION|FOREIGN TABLE|FOREIGN SCHEMA' THEN
      PERFORM omnisql.unsupported(tg_tag || ' is not supported in a sharded database', 'Use COPY to move data in and out.');
    END IF;
    RETURN;
  ELSIF tg_event = 'sql_drop' THEN
    is_temporary := ARRAY(
      SELECT o.is_temporary OR object_type = ANY (of_tables) AND address_names[1] = 'pg_temp' FROM pg_event_trigger_dropped_objects() o WHERE original);
  ELSE
    is_temporary := ARRAY(
      SELECT CASE WHEN object_type = ANY (of_tables) THEN (pg_identify_object_as_address(classid, objid, 0)).object_names[1] ELSE schema_name END
             IS NOT DISTINCT FROM 'pg_temp'
      FROM pg_event_trigger_ddl_commands() WHERE tg_tag <> 'REINDEX');
    IF is_everywhere AND tg_tag = 'CREATE MATERIALIZED VIEW' THEN
      PERFORM omnisql.unsupported(tg_tag || ' would run its query in each group', hint)
      FROM pg_event_trigger_ddl_commands() JOIN pg_class ON oid = objid WHERE relispopulated;
    ELSIF current_setting('omnisql_shard.creates', true) = 'on' THEN -- The router repeats it, but not the DDL of the functions that it calls.
      GET DIAGNOSTICS stack = PG_CONTEXT;
      is_everywhere := stack !~ '\n';
    END IF;
  END IF;
  IF is_everywhere AND true = ANY (is_temporary) THEN
    PERFORM omnisql.unsupported('temporary objects need a session in one group', 'Set omnisql.shard_key first.');
  ELSIF NOT is_everywhere AND false = ANY (is_temporary) THEN
    PERFORM omnisql.unsupported(tg_tag || ' would reach only one group', hint);
  END IF;
END $$;

-- Refuses a materialized view of these tables, also through views. No group could refresh it once their ranges have moved.
CREATE OR REPLACE FUNCTION omnisql.check_not_materialized(sharded regclass[]) RETURNS void LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
  WITH RECURSIVE reader (relation, source) AS (
    SELECT source::oid, source FROM unnest(sharded) AS source
    UNION
    SELECT ev_class, source FROM reader JOIN pg_depend ON refclassid = 'pg_class'::regclass AND refobjid = relation
    JOIN pg_rewrite r ON classid = 'pg_rewrite'::regclass AND r.oid = objid AND ev_type = '1')
  SELECT omnisql.unsupported(format('materialized view %s cannot use %s as a sharded table', oid::regclass, source), 'Use CREATE TABLE AS.')
  FROM reader JOIN pg_class ON oid = relation WHERE relkind = 'm'
$$;

-- The other groups have a materialized view without rows. It cannot be written to, so it needs no triggers.
CREATE OR REPLACE FUNCTION omnisql.guard_materialized_views() RETURNS void LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  IF EXISTS (SELECT FROM pg_class WHERE relkind = 'm') THEN
    PERFORM omnisql.check_not_materialized(ARRAY(SELECT relation FROM omnisql.sharded_table));
    PERFORM omnisql.run_all(ARRAY(
      SELECT format('CREATE STATISTICS omnisql_ranges.guard_%s ON (omnisql.elsewhere(0, 1)) FROM %s', c.oid, c.oid::regclass)
      FROM pg_class c, omnisql.identity WHERE relkind = 'm' AND number <> 1
        AND NOT EXISTS (SELECT FROM pg_statistic_ext WHERE stxrelid = c.oid AND stxnamespace = 'omnisql_ranges'::regnamespace)));
  END IF;
END $$;

DROP EVENT TRIGGER IF EXISTS omnisql_start;
CREATE EVENT TRIGGER omnisql_start ON ddl_command_start EXECUTE FUNCTION omnisql.check_definition();
DROP EVENT TRIGGER IF EXISTS omnisql_drop;
CREATE EVENT TRIGGER omnisql_drop ON sql_drop EXECUTE FUNCTION omnisql.check_definition();
DROP EVENT TRIGGER IF EXISTS omnisql_end;
CREATE EVENT TRIGGER omnisql_end ON ddl_command_end EXECUTE FUNCTION omnisql.check_definition();
