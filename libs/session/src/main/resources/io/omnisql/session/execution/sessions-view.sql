-- The sessions of the whole cluster. The node's superuser creates these objects when a client first names the view.
-- Only the nodes know the sessions, so the function asks the node of its PostgreSQL, through the files of SessionsFile.
-- It also replaces the view of release 0.2.0, which has fewer columns.
SET LOCAL allow_system_table_mods = on;

-- The function cannot find out who calls it, so the view tells it, and proves that with this key. Publications leave out a materialized view.
CREATE MATERIALIZED VIEW IF NOT EXISTS pg_omnisql.sessions_key AS SELECT gen_random_uuid() AS value;

CREATE FUNCTION pg_omnisql.list_sessions(key uuid, viewer name) RETURNS TABLE (
    node text, role name, database name, application_name text, client_addr inet, client_port integer, state text, query text,
    connected timestamptz, query_start timestamptz, primary_pid integer, standby_pid integer, pin_reason text, pin_object text,
  id text, login_pid integer)
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    file text := current_setting('data_directory') || '/pg_stat_tmp/omnisql_sessions';
    asked timestamptz := clock_timestamp();
    answer bytea;
    list json;
    gap json;
BEGIN
    IF key IS DISTINCT FROM (TABLE pg_omnisql.sessions_key) THEN
        RAISE insufficient_privilege USING MESSAGE = 'permission denied for function list_sessions', HINT = 'Use the view pg_omnisql.sessions.';
    END IF;
    EXECUTE format('COPY (SELECT) TO %L', file || '.wanted');
    -- The answer begins with the time at which the node has begun to collect it: microseconds, in 20 digits.
    WHILE answer IS NULL LOOP
        IF clock_timestamp() > asked + interval '10 s' THEN
            RAISE object_not_in_prerequisite_state USING MESSAGE = 'the node of this PostgreSQL has not listed the sessions',
                HINT = 'Its disk may be full, or it belongs to a standby cluster. Try "omnisql sessions".';
        END IF;
        PERFORM pg_sleep(0.02);
        IF encode(pg_read_binary_file(file, 0, 20, true), 'escape')::numeric >= extract(epoch FROM asked) * 1e6 THEN
            answer := substr(pg_read_binary_file(file, true), 21);
        END IF;
    END LOOP;
    BEGIN
        list := convert_from(answer, 'UTF8');
    EXCEPTION WHEN untranslatable_character OR undefined_function THEN -- The database's encoding lacks a character, so only ASCII stays.
        list := convert_from(decode(regexp_replace(encode(answer, 'hex'), '([0-7].)|[89a-f].', '\1', 'g'), 'hex'), 'UTF8');
    END;
    FOR gap IN SELECT json_array_elements(list -> 'gaps') LOOP
        RAISE WARNING 'the sessions of a node are missing: node=% reason=%', gap ->> 'node', gap ->> 'reason';
    END LOOP;
    -- The rule of pg_stat_activity. It must hold for the session's role too, because pg_read_all_data can read the key.
    RETURN QUERY
    SELECT s.node, s.role, s.database, s.application, split_part(seen."clientAddress", '%', 1)::inet, seen."clientPort", seen.state, seen.statement,
        to_timestamp(seen."connectedMillis" / 1e3), to_timestamp(seen."statementMillis" / 1e3), s."primaryPid", s."standbyPid", s."pinReason",
        seen."pinObject",
        s.id, s."loginPid"
    FROM json_to_recordset(list -> 'sessions') AS s (
        node text, role name, "roleId" oid, database name, application text, "clientAddress" text, "clientPort" integer, state text, statement text,
        "connectedMillis" bigint, "statementMillis" bigint, "primaryPid" integer, "standbyPid" integer, "pinReason" text, "pinObject" text,
        id text, "loginPid" integer)
    LEFT JOIN LATERAL (SELECT s.*) AS seen
        ON (pg_has_role(viewer, s."roleId", 'USAGE') OR pg_has_role(viewer, 'pg_read_all_stats', 'USAGE'))
        AND (pg_has_role(session_user, s."roleId", 'MEMBER') OR pg_has_role(session_user, 'pg_read_all_stats', 'MEMBER'));
END $$;

CREATE OR REPLACE VIEW pg_omnisql.sessions AS SELECT listed.* FROM pg_omnisql.sessions_key, pg_omnisql.list_sessions(value, current_user) AS listed;
GRANT SELECT ON pg_omnisql.sessions TO PUBLIC;
DROP FUNCTION IF EXISTS pg_omnisql.read_sessions;

-- Applies the rules of pg_signal_backend, and asks the node through the files of SignalFiles. An id begins with that of the session's role.
-- A client may name any caller that it could become.
CREATE FUNCTION pg_omnisql.signal_session(id text, terminates boolean, caller name) RETURNS boolean
LANGUAGE plpgsql STRICT SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  deadline timestamptz := clock_timestamp() + interval '10 s';
  owner oid := substring(id FROM '^([0-9]{1,10})-[0-9a-f]{16}$')::oid;
  file text := format('%s/pg_stat_tmp/omnisql_signal.%s.%s.%s.%s', current_setting('data_directory'),
      floor(extract(epoch FROM deadline) * 1e3), pg_backend_pid(), CASE WHEN terminates THEN 'TERMINATE' ELSE 'CANCEL' END, id);
  outcome text;
BEGIN
  IF owner IS NULL THEN
    RAISE invalid_parameter_value USING MESSAGE = 'invalid id of a session', HINT = 'Take it from pg_omnisql.sessions.';
  END IF;
  IF NOT pg_has_role(session_user, caller, 'SET')
      OR NOT has_function_privilege(caller, CASE WHEN terminates THEN 'pg_terminate_backend(int, bigint)' ELSE 'pg_cancel_backend(int)' END, 'EXECUTE')
      OR NOT (pg_has_role(caller, owner, 'USAGE') OR pg_has_role(caller, 'pg_signal_backend', 'USAGE'))
      OR EXISTS (SELECT FROM pg_authid other, pg_authid own WHERE other.oid = owner AND other.rolsuper AND own.rolname = caller AND NOT own.rolsuper) THEN
    RAISE insufficient_privilege USING MESSAGE = CASE WHEN terminates THEN 'permission denied to terminate session' ELSE 'permission denied to cancel query' END,
      HINT = 'That needs the privileges of the session''s role or of pg_signal_backend, and a superuser for a superuser''s session.';
  END IF;
  EXECUTE format('COPY (SELECT) TO %L', file);
  WHILE outcome IS NULL LOOP
    IF clock_timestamp() > deadline THEN
      RAISE object_not_in_prerequisite_state USING MESSAGE = 'the node of this PostgreSQL has not confirmed the signal',
        HINT = 'Its disk may be full, or it has an earlier release, or it belongs to a standby cluster.';
    END IF;
    PERFORM pg_sleep(0.005);
    outcome := pg_read_file(file || '.answer', true);
  END LOOP;
  IF outcome = 'unknown' THEN
    RAISE WARNING 'no node that has answered has the session %', id;
  END IF;
  RETURN outcome = 'sent';
END $$;

CREATE FUNCTION pg_omnisql.cancel_session(id text) RETURNS boolean RETURN pg_omnisql.signal_session(id, false, current_user);
CREATE FUNCTION pg_omnisql.terminate_session(id text) RETURNS boolean RETURN pg_omnisql.signal_session(id, true, current_user);
