-- Removes the objects of the old releases, and undoes their changes of PostgreSQL's own. Nothing is dropped with CASCADE, so an object of a
-- client that still depends on one makes the script fail.

-- To hide its objects from pg_dump, the last release has written into the catalogs that they belong to the extension plpgsql.
WITH members AS (
    DELETE FROM pg_depend d
    WHERE d.deptype = 'e' AND d.refobjid = (SELECT oid FROM pg_extension WHERE extname = 'plpgsql')
      AND (d.objid >= 16384
           OR d.classid = 'pg_proc'::regclass AND d.objid IN (SELECT oid FROM pg_proc WHERE pronamespace = 'omnisql'::regnamespace))
    RETURNING d.classid, d.objid
)
DELETE FROM pg_init_privs
WHERE (classoid, objoid) IN (TABLE members) OR (classoid, objoid) = ('pg_proc'::regclass, 'plpgsql_validator(oid)'::regprocedure);

-- GRANT would leave a list of privileges, where initdb leaves none.
UPDATE pg_proc SET proacl = NULL
WHERE oid < 16384 AND proname IN ('plpgsql_validator', 'pg_cancel_backend', 'pg_terminate_backend');

CREATE OR REPLACE VIEW pg_catalog.pg_prepared_xacts AS
SELECT p.transaction, p.gid, p.prepared, u.rolname AS owner, d.datname AS database
FROM pg_prepared_xact() p LEFT JOIN pg_authid u ON p.ownerid = u.oid LEFT JOIN pg_database d ON p.dbid = d.oid;

SELECT pg_replication_origin_drop(roname) FROM pg_replication_origin WHERE starts_with(roname, 'omnisql_applier_');

DO $$
DECLARE
    statement text;
    captured_changes boolean := EXISTS (SELECT FROM pg_publication WHERE pubname = 'omnisql');
BEGIN
    FOR statement IN
        SELECT sql FROM (
            SELECT 1, format('DROP EVENT TRIGGER %I', evtname) FROM pg_event_trigger WHERE starts_with(evtname, 'omnisql_')
            UNION ALL
            SELECT 2, 'DROP PUBLICATION omnisql' WHERE captured_changes
            UNION ALL -- The old release chose the replica identity of every table, whatever its owner had asked for.
            SELECT 3, format('ALTER TABLE ONLY %s REPLICA IDENTITY DEFAULT', oid::regclass) FROM pg_class
            WHERE captured_changes AND relkind = 'r' AND relpersistence <> 't' AND relreplident = 'f'
            UNION ALL
            SELECT 4, format('DROP FUNCTION %s', id::regprocedure) FROM pg_temp.substitutes WHERE schema = 'pg_catalog'::regnamespace
            UNION ALL
            SELECT 5, format('ALTER FUNCTION %s SET SCHEMA pg_catalog', oid::regprocedure) FROM pg_proc
            WHERE oid < 12000 AND pronamespace = 'omnisql'::regnamespace
            UNION ALL
            SELECT 6, format('DROP %s %s', CASE relkind WHEN 'v' THEN 'VIEW' ELSE 'TABLE' END, string_agg(oid::regclass::text, ', '))
            FROM pg_class WHERE relnamespace = 'omnisql'::regnamespace AND relkind IN ('r', 'v') GROUP BY relkind
            UNION ALL
            SELECT 7, 'DROP FUNCTION ' || string_agg(oid::regprocedure::text, ', ') FROM pg_proc
            WHERE oid >= 12000 AND pronamespace = 'omnisql'::regnamespace
            UNION ALL
            SELECT 8, 'DROP ROLE omnisql_replay' WHERE captured_changes
        ) AS statements (step, sql) ORDER BY step
    LOOP
        EXECUTE statement;
    END LOOP;
END $$;

DROP SCHEMA omnisql;

-- Without a password no client can log in as the superuser.
ALTER ROLE CURRENT_USER PASSWORD NULL;
