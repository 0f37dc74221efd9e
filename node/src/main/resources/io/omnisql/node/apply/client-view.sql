-- Makes the database look to its clients like one without the node. Executed at every start by the superuser, as one transaction, after the
-- node's other scripts.

-- New functions take the place of these.
SELECT omnisql.move_function(moved)
FROM unnest('{pg_relation_is_publishable(regclass),pg_cancel_backend(int),"pg_terminate_backend(int,bigint)"}'::text[]) AS moved;
REVOKE ALL ON FUNCTION omnisql.pg_cancel_backend, omnisql.pg_terminate_backend FROM PUBLIC;

-- psql asks this before it lists the publications of a table. There is one for all tables, and it is the node's.
CREATE OR REPLACE FUNCTION pg_catalog.pg_relation_is_publishable(regclass) RETURNS boolean LANGUAGE sql STABLE STRICT PARALLEL SAFE
RETURN false;

-- Whether a client may cancel or terminate a session. The answer is no, without an error, for the processes and sessions in which the server and
-- the node work, and for sessions that are committing: the log has the transaction already.
CREATE OR REPLACE FUNCTION omnisql.may_signal(signalled int, denial text) RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    target record;
BEGIN
    IF (SELECT rolsuper FROM pg_authid WHERE rolname = session_user) THEN
        RETURN true;
    END IF;
    SELECT a.usesysid AS role, a.backend_type <> 'client backend' OR r.rolsuper OR r.rolname = 'omnisql_replay'
               OR a.application_name = 'omnisql applier' OR EXISTS (
               SELECT FROM pg_locks l
               WHERE l.pid = signalled AND l.relation = 'omnisql.fences'::regclass AND l.mode = 'RowExclusiveLock') AS is_busy
    INTO target
    FROM pg_stat_activity a LEFT JOIN pg_authid r ON r.oid = a.usesysid
    WHERE a.pid = signalled;
    IF NOT FOUND THEN
        RAISE WARNING 'PID % is not a PostgreSQL backend process', signalled;
    ELSIF NOT coalesce(target.is_busy, true) THEN
        IF NOT (pg_has_role(session_user, target.role, 'USAGE') OR pg_has_role(session_user, 'pg_signal_backend', 'USAGE')) THEN
            RAISE EXCEPTION 'permission denied to %', denial USING ERRCODE = '42501',
                DETAIL = 'Only roles with privileges of the session''s role or of the "pg_signal_backend" role may do that.';
        END IF;
        RETURN true;
    END IF;
    RETURN false;
END $$;
REVOKE ALL ON FUNCTION omnisql.may_signal FROM PUBLIC;

CREATE OR REPLACE FUNCTION pg_catalog.pg_cancel_backend(pid int) RETURNS boolean
LANGUAGE plpgsql STRICT PARALLEL SAFE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN omnisql.may_signal(pid, 'cancel query') AND omnisql.pg_cancel_backend(pid);
END $$;

CREATE OR REPLACE FUNCTION pg_catalog.pg_terminate_backend(pid int, timeout bigint DEFAULT 0) RETURNS boolean
LANGUAGE plpgsql STRICT PARALLEL SAFE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN omnisql.may_signal(pid, 'terminate process') AND omnisql.pg_terminate_backend(pid, timeout);
END $$;

-- pg_dump leaves out what belongs to an extension, and the extension plpgsql, which every database has. The tables below are PostgreSQL's
-- catalogs: ALTER EXTENSION cannot add a publication.
WITH members (class, object, privileges) AS (
    SELECT 'pg_namespace'::regclass, n.oid, n.nspacl FROM pg_namespace n WHERE n.nspname = 'omnisql'
    UNION ALL SELECT 'pg_class'::regclass, c.oid, c.relacl FROM pg_class c
              WHERE c.relnamespace = 'omnisql'::regnamespace AND c.relkind <> 'i'
    UNION ALL SELECT 'pg_proc'::regclass, p.oid, p.proacl FROM pg_proc p WHERE p.pronamespace = 'omnisql'::regnamespace
    UNION ALL SELECT 'pg_event_trigger'::regclass, t.oid, NULL FROM pg_event_trigger t WHERE t.evtname LIKE 'omnisql\_%'
    UNION ALL SELECT 'pg_publication'::regclass, p.oid, NULL FROM pg_publication p WHERE p.pubname = 'omnisql'
), initial AS (
    INSERT INTO pg_init_privs (objoid, classoid, objsubid, privtype, initprivs)
    SELECT object, class, 0, 'e', privileges FROM members WHERE privileges IS NOT NULL
)
INSERT INTO pg_depend (classid, objid, objsubid, refclassid, refobjid, refobjsubid, deptype)
SELECT m.class, m.object, 0, 'pg_extension'::regclass, e.oid, 0, 'e' FROM members m, pg_extension e WHERE e.extname = 'plpgsql';

-- PostgreSQL parses a function when a session first uses it, with the settings of that moment. A client must not change what the backslashes in
-- the node's functions mean. So the setting is fixed for functions with backslashes, and for those through which a client's session enters them.
-- Only before_definition needs the client's value.
DO $$
DECLARE
    entry regprocedure;
BEGIN
    FOR entry IN SELECT oid FROM pg_catalog.pg_proc
                 WHERE pronamespace IN ('omnisql'::regnamespace, 'pg_catalog'::regnamespace)
                   AND (prosecdef OR prorettype = 'event_trigger'::regtype OR pronamespace = 'omnisql'::regnamespace AND prosrc LIKE '%\\%')
                   AND proname NOT IN ('before_definition', 'event_trigger_in') LOOP
        EXECUTE pg_catalog.format('ALTER FUNCTION %s SET standard_conforming_strings = on', entry);
    END LOOP;
END $$;
