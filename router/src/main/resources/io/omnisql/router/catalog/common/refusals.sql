-- Refusals that no exception handler can hide.

-- Whether a router's client has PL/pgSQL code in this PG_CONTEXT, and so perhaps an exception handler.
CREATE OR REPLACE FUNCTION omnisql.may_catch(stack text) RETURNS boolean LANGUAGE sql STABLE
RETURN coalesce(pg_catalog.current_setting('omnisql_shard.mode', true), '') <> '' AND stack ~ '\nPL/pgSQL function (?!"?omnisql"?\.)';

-- The error of all guards. WHEN OTHERS does not catch it, but a handler can name it. So the router first gets it as a notice, which neither a
-- handler nor client_min_messages holds back; see Answers. Routers report it as feature_not_supported unless they can try another group.
CREATE OR REPLACE FUNCTION omnisql.raise_refusal(message text, hint text, source text DEFAULT 'omnisql_engine', version text DEFAULT '', owner text DEFAULT '')
RETURNS boolean LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  stack text;
BEGIN
  GET DIAGNOSTICS stack = PG_CONTEXT;
  IF omnisql.may_catch(stack) THEN
    RAISE INFO assert_failure USING MESSAGE = message, HINT = hint, SCHEMA = source, TABLE = version, COLUMN = owner, DATATYPE = 'omnisql_refusal';
  END IF;
  RAISE assert_failure USING MESSAGE = message, HINT = hint, SCHEMA = source, TABLE = version, COLUMN = owner;
END $$;

CREATE OR REPLACE FUNCTION omnisql.unsupported(message text, hint text) RETURNS boolean LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  stack text;
BEGIN
  GET DIAGNOSTICS stack = PG_CONTEXT;
  IF omnisql.may_catch(stack) THEN
    RETURN omnisql.raise_refusal(message, hint);
  END IF;
  RAISE feature_not_supported USING MESSAGE = message, HINT = hint;
END $$;
