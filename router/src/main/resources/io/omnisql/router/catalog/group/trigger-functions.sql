-- Applies trigger-variables.sql to the clients' functions.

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
