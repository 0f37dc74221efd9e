-- The functions that a router replaces in a group of an earlier revision. They must also work with earlier routers.

-- The guard of a table whose rows another group has. A session with a shard key passes it, as long as its range is here. So does a statement
-- in all groups, with its check of a foreign key, but not the code that it calls.
CREATE OR REPLACE FUNCTION omnisql.elsewhere(table_id bigint, owner int) RETURNS boolean
LANGUAGE plpgsql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  stack text;
BEGIN
  IF current_setting('omnisql_shard.mode', true) = 'routed'
     AND to_regclass(format('omnisql_ranges.t%s_r%s', table_id, current_setting('omnisql_shard.range', true))) IS NULL THEN
    RETURN omnisql.refuse(owner);
  ELSIF current_setting('omnisql_shard.guards_code', true) = 'on' THEN
    GET DIAGNOSTICS stack = PG_CONTEXT;
    IF stack !~ '^[^\n]*(\nSQL statement "SELECT fk\.[^\n]*)?$' THEN
      RETURN omnisql.refuse(owner);
    END IF;
  END IF;
  RETURN true;
END $$;
