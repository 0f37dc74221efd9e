-- Refuses DDL while a router has the advisory lock of SchemaFreeze. So it has no effect if that router is lost.
CREATE SCHEMA omnisql_adoption;
CREATE FUNCTION omnisql_adoption.refuse() RETURNS event_trigger LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF tg_event = 'sql_drop' THEN
        PERFORM FROM pg_event_trigger_dropped_objects() WHERE original AND NOT is_temporary;
    ELSE
        PERFORM FROM pg_event_trigger_ddl_commands() WHERE schema_name IS DISTINCT FROM 'pg_temp';
    END IF;
    IF FOUND AND NOT pg_try_advisory_xact_lock_shared(hashtextextended('omnisql_adoption', 0)) THEN
        RAISE object_in_use USING MESSAGE = 'the cluster is becoming group 1 of a sharded database', HINT = 'Send the statement to a router when that is ready.';
    END IF;
END $$;
CREATE EVENT TRIGGER omnisql_adoption_drop ON sql_drop EXECUTE FUNCTION omnisql_adoption.refuse();
CREATE EVENT TRIGGER omnisql_adoption_end ON ddl_command_end EXECUTE FUNCTION omnisql_adoption.refuse();
