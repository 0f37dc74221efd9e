-- Closes a database to DDL, and to the functions that would act on the router's PostgreSQL itself.

CREATE FUNCTION omnisql.refuse_definition() RETURNS event_trigger LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  PERFORM omnisql.unsupported(tg_tag || ' cannot be part of a statement across groups', 'Send it as a statement of its own.')
  WHERE (tg_tag, current_setting('omnisql_shard.analysis', true)) IS DISTINCT FROM ('CREATE FUNCTION', 'on'); -- See analysis.sql.
END $$;

-- Refuses these functions and all DDL from now on.
CREATE FUNCTION omnisql.seal(functions oid[]) RETURNS void LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  EXECUTE format('REVOKE ALL ON FUNCTION %s FROM PUBLIC', array_to_string(functions::regprocedure[], ', '));
  CREATE EVENT TRIGGER omnisql_sealed ON ddl_command_start EXECUTE FUNCTION omnisql.refuse_definition();
END $$;
