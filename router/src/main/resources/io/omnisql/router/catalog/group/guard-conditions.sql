-- When the guards of guards.sql refuse a statement, and what they tell the router.

-- The answer to a statement that needs rows of this other group, for Refusal.
-- It precedes every statement across groups and must be cheap. So it is not logged, and usually calls no further function in PL/pgSQL.
CREATE OR REPLACE FUNCTION omnisql.refuse(owner int) RETURNS boolean
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET log_min_messages = fatal AS $$
DECLARE
  message CONSTANT text := format('the statement needs rows of group %s', owner);
  hint CONSTANT text := 'Connect to a router.';
  version CONSTANT text := (SELECT identity.version FROM omnisql.identity);
  stack text;
BEGIN
  GET DIAGNOSTICS stack = PG_CONTEXT;
  IF omnisql.may_catch(stack) THEN
    RETURN omnisql.raise_refusal(message, hint, 'omnisql_shard', version, owner::text);
  END IF;
  RAISE assert_failure USING MESSAGE = message, HINT = hint, SCHEMA = 'omnisql_shard', TABLE = version, COLUMN = owner;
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
