-- What change capture needs in the database. Executed at every start by the superuser, as one transaction, after ledger.sql.

-- One row for each transaction that was captured: its last write before COMMIT. The row's arrival in the change stream proves that all
-- changes before it have arrived; its presence in the table proves that the transaction committed.
CREATE TABLE IF NOT EXISTS omnisql.fences (fence bigint PRIMARY KEY);

-- DDL statements of clients' transactions. They travel as rows because a row vanishes with the savepoint that it belongs to. An empty
-- statement withdraws the one before it; a statement without a role replaces the text of the one before it.
CREATE TABLE IF NOT EXISTS omnisql.definitions (
    sql text NOT NULL,
    role text NOT NULL,
    setting_names text[] NOT NULL,
    setting_values text[] NOT NULL,
    transaction xid8 NOT NULL DEFAULT pg_current_xact_id(),
    announced_at timestamptz NOT NULL DEFAULT clock_timestamp()
);
ALTER TABLE omnisql.definitions REPLICA IDENTITY FULL;

-- What ADD COLUMN stored for the rows that were there before: ADD COLUMN … DEFAULT now() gives each node another time.
CREATE TABLE IF NOT EXISTS omnisql.missing_values (
    schema_name text NOT NULL,
    table_name text NOT NULL,
    column_name text NOT NULL,
    value text NOT NULL
);
ALTER TABLE omnisql.missing_values REPLICA IDENTITY FULL;

-- The id that PostgreSQL gave out just before a DDL statement. The other nodes continue there, so the types of clients have the same ids on
-- all nodes: drivers remember these ids, and a client's session may use several nodes.
CREATE TABLE IF NOT EXISTS omnisql.object_ids (
    last_id bigint NOT NULL,
    skipped_at timestamptz -- When this node skipped ids before it.
);
ALTER TABLE omnisql.object_ids REPLICA IDENTITY FULL;

-- Locked by each transaction with a DDL statement until it ends. It has no rows.
CREATE TABLE IF NOT EXISTS omnisql.definition_lock ();

-- Temporary tables with ON COMMIT DELETE ROWS. PostgreSQL's catalog does not show this.
CREATE UNLOGGED TABLE IF NOT EXISTS omnisql.emptied_tables (relation oid NOT NULL);
REVOKE ALL ON omnisql.emptied_tables FROM PUBLIC;

-- Whether the node has derived the statement from changes of a catalog.
ALTER TABLE omnisql.definitions ADD COLUMN IF NOT EXISTS is_derived boolean NOT NULL DEFAULT false;

-- Deletes what committed transactions have left in these tables. The change stream reads the write-ahead log, not the tables.
CREATE OR REPLACE FUNCTION omnisql.prune_capture_tables() RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    DELETE FROM omnisql.fences;
    DELETE FROM omnisql.definitions;
    DELETE FROM omnisql.missing_values;
    DELETE FROM omnisql.emptied_tables e WHERE NOT EXISTS (SELECT FROM pg_class c WHERE c.oid = e.relation);
    DELETE FROM omnisql.large_object_notes;
    DELETE FROM omnisql.large_object_changes;
    DELETE FROM omnisql.object_ids WHERE skipped_at IS NULL OR skipped_at < now() - interval '1 minute';
    BEGIN
        SET LOCAL lock_timeout = 100;
        PERFORM omnisql.refresh_known_roles();
    EXCEPTION WHEN lock_not_available THEN
        NULL; -- A transaction that has changed a role may wait for the applier. The next call catches up.
    END;
END $$;
REVOKE ALL ON FUNCTION omnisql.prune_capture_tables() FROM PUBLIC;

-- The hash of the secret that the node shows when it calls the functions below in a client's session. The node replaces it at every start.
CREATE TABLE IF NOT EXISTS omnisql.capture_token (
    is_only boolean PRIMARY KEY DEFAULT true CHECK (is_only),
    hash bytea NOT NULL
);
REVOKE ALL ON omnisql.fences, omnisql.definitions, omnisql.missing_values, omnisql.object_ids, omnisql.definition_lock,
    omnisql.capture_token FROM PUBLIC;

DO $$
BEGIN
    IF NOT EXISTS (SELECT FROM pg_catalog.pg_publication WHERE pubname = 'omnisql') THEN
        CREATE PUBLICATION omnisql FOR ALL TABLES;
    END IF;
END $$;

-- The sequences that this transaction used and whose positions differ from the recorded ones. PostgreSQL counts the blocks that a session
-- reads of each relation, which costs a hash lookup for each sequence, not a read of it. It also counts uses that were rolled back. If another
-- transaction has locked or dropped the sequence, this one has not used it, or it would have a lock itself.
CREATE OR REPLACE FUNCTION omnisql.moved_sequences()
RETURNS TABLE (schema_name name, sequence_name name, last_value bigint, is_called boolean)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp SET lock_timeout = 0 AS $$
DECLARE
    used oid;
BEGIN
    FOR used IN SELECT p.seqrelid FROM pg_sequence p WHERE pg_stat_get_xact_blocks_fetched(p.seqrelid) > 0 LOOP
        BEGIN
            SET LOCAL lock_timeout = 1; -- Only here: autovacuum may lock the other tables for a moment.
            last_value := pg_sequence_last_value(used);
            is_called := true;
            IF last_value IS NULL THEN -- Never called, or set by setval(…, false).
                EXECUTE format('SELECT s.last_value, s.is_called FROM %s s', used::regclass) INTO last_value, is_called;
            END IF;
            SET LOCAL lock_timeout = 0;
        EXCEPTION WHEN lock_not_available OR internal_error OR undefined_table OR syntax_error THEN
            CONTINUE;
        END;
        SELECT n.nspname, c.relname INTO schema_name, sequence_name
        FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
        WHERE c.oid = used AND c.relpersistence <> 't'
          AND NOT EXISTS (SELECT FROM omnisql.sequences s WHERE s.sequence = used
                          -- Another transaction may have recorded this one's position. One that looked before may replace it.
                          AND s.version = 0
                          AND s.last_value = moved_sequences.last_value AND s.is_called = moved_sequences.is_called);
        IF FOUND THEN
            RETURN NEXT;
        END IF;
    END LOOP;
END $$;

-- Reads the sequences that the open transactions of these sessions have used, or all sequences for NULL. The commit of this transaction then
-- contains their positions. A sequence that a DDL statement has locked is left out: that statement may belong to the session that waits.
CREATE OR REPLACE FUNCTION omnisql.read_sequences(pids int[]) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp SET lock_timeout = 0 AS $$
DECLARE
    used oid;
BEGIN
    FOR used IN SELECT c.oid FROM pg_sequence p JOIN pg_class c ON c.oid = p.seqrelid
                WHERE c.relpersistence <> 't' AND (pids IS NULL OR p.seqrelid IN (SELECT l.relation FROM pg_locks l WHERE coalesce(l.pid, 0) = ANY (pids))) LOOP
        BEGIN
            SET LOCAL lock_timeout = 1;
            PERFORM pg_sequence_last_value(used);
            SET LOCAL lock_timeout = 0;
        EXCEPTION WHEN lock_not_available OR internal_error THEN -- The second error means that it was dropped.
            CONTINUE;
        END;
    END LOOP;
END $$;
REVOKE ALL ON FUNCTION omnisql.read_sequences(int[]) FROM PUBLIC;

-- Whether the transaction of a visible row is still running: then it is the present one. Its identifier may have wrapped around. Callers scan whole
-- catalogs, so PostgreSQL must be able to inline this: it has no settings of its own, and its body is parsed here.
CREATE OR REPLACE FUNCTION omnisql.is_own(xmin xid) RETURNS boolean LANGUAGE sql
RETURN CASE WHEN age(xmin) <= age(pg_current_xact_id()::xid) THEN pg_xact_status(
    (pg_current_xact_id()::text::bigint + age(pg_current_xact_id()::xid) - age(xmin))::text::xid8) = 'in progress' ELSE false END;

-- Copies or refuses what change capture does not see. The counters are cheap but may count earlier transactions, so the rows decide.
CREATE OR REPLACE FUNCTION omnisql.check_catalog_changes() RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF pg_stat_get_xact_tuples_inserted('pg_largeobject'::regclass) + pg_stat_get_xact_tuples_updated('pg_largeobject'::regclass)
           + pg_stat_get_xact_tuples_inserted('pg_largeobject_metadata'::regclass)
           + pg_stat_get_xact_tuples_updated('pg_largeobject_metadata'::regclass)
           + pg_stat_get_xact_tuples_deleted('pg_largeobject_metadata'::regclass) > 0 THEN
        PERFORM omnisql.capture_large_objects();
    END IF;
    -- EXPLAIN ANALYZE executes CREATE TABLE AS, but event triggers do not see it.
    IF pg_stat_get_xact_tuples_inserted('pg_class'::regclass) > 0
       AND NOT EXISTS (SELECT FROM omnisql.object_ids i WHERE omnisql.is_own(i.xmin)) -- Every other DDL statement inserts one,
        AND NOT EXISTS (SELECT FROM omnisql.definitions d -- except this one.
                        WHERE d.transaction = pg_current_xact_id() AND omnisql.without_comments(d.sql) ~* '^reassign\M')
       AND EXISTS (SELECT FROM pg_class c JOIN pg_type t ON t.oid = c.reltype -- TRUNCATE changes only the first.
                   WHERE c.relkind = 'r' AND c.relpersistence <> 't' AND omnisql.is_own(c.xmin) AND omnisql.is_own(t.xmin)) THEN
        RAISE EXCEPTION 'EXPLAIN ANALYZE cannot create a table inside a function'
            USING ERRCODE = '0A000', HINT = 'Execute the statement itself.';
    END IF;
    IF pg_my_temp_schema() <> 0 THEN
        PERFORM omnisql.check_emptied_tables();
    END IF;
    PERFORM omnisql.capture_roles();
END $$;

-- Raises the error with which PostgreSQL would refuse COMMIT. By then the log would have the transaction.
CREATE OR REPLACE FUNCTION omnisql.check_emptied_tables() RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    detail text;
BEGIN
    SELECT format('Table "%s" references "%s", but they do not have the same ON COMMIT setting.', referring.relname, emptied.relname) INTO detail
    FROM omnisql.emptied_tables e JOIN pg_class emptied ON emptied.oid = e.relation AND emptied.relnamespace = pg_my_temp_schema()
    JOIN pg_constraint k ON k.confrelid = e.relation JOIN pg_class referring ON referring.oid = k.conrelid
    WHERE k.conrelid NOT IN (TABLE omnisql.emptied_tables);
    IF FOUND THEN
        RAISE EXCEPTION 'unsupported ON COMMIT and foreign key combination' USING ERRCODE = '0A000', DETAIL = detail;
    END IF;
END $$;
REVOKE ALL ON FUNCTION omnisql.check_emptied_tables FROM PUBLIC;

-- Fails with 25001 after a savepoint. COMMIT would release the savepoint, and with it end the read-only mode that the node has set, before it runs
-- cursors and triggers. No other function shows a savepoint without a write.
CREATE OR REPLACE FUNCTION omnisql.require_no_savepoint() RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM pg_export_snapshot();
END $$;

-- The node calls this before COMMIT of a transaction whose statements seemed to read only. Returns whether one has written after all.
CREATE OR REPLACE FUNCTION omnisql.has_written() RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF EXISTS (SELECT FROM pg_cursors c WHERE c.is_holdable AND c.creation_time >= transaction_timestamp()) THEN
        PERFORM omnisql.require_no_savepoint(), set_config('transaction_read_only', 'on', true); -- As in prepare_commit.
    END IF;
    RETURN pg_current_xact_id_if_assigned() IS NOT NULL;
END $$;

-- The node calls this as the last statement before COMMIT, after SET CONSTRAINTS ALL IMMEDIATE. No row: the transaction wrote nothing and
-- may commit at once. Otherwise the fence is written, no timeout can end the transaction any more, and there is one row for each sequence
-- that moved, or one without a sequence. "version" orders the positions of a sequence: it is read after the fence was written and before
-- the position is, so the highest version covers every value that a transaction with a lower one was given. If the transaction is
-- SERIALIZABLE, the node must execute PREPARE TRANSACTION next: PostgreSQL may otherwise refuse COMMIT after the log has decided.
DROP FUNCTION IF EXISTS omnisql.prepare_commit(bytea, bigint); -- Earlier versions returned fewer columns.
CREATE FUNCTION omnisql.prepare_commit(token bytea, fence bigint)
RETURNS TABLE (
    xid bigint, version bigint, schema_name name, sequence_name name, last_value bigint, is_called boolean, is_serializable boolean)
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    is_node boolean;
    has_cursor boolean;
    -- Perhaps only by an earlier transaction of the session's last second: the counters are that old.
    has_sequence boolean;
    may_change_catalogs boolean;
    -- It can be deferred again and again, also in read-only mode. Unlike exclusion constraints, keys call no client's code.
    has_temporary_trigger boolean := false;
BEGIN
    SELECT EXISTS (SELECT FROM omnisql.capture_token t WHERE t.hash = sha256(token)),
           EXISTS (SELECT FROM pg_cursors c WHERE c.is_holdable AND c.creation_time >= transaction_timestamp()),
           EXISTS (SELECT FROM pg_sequence p WHERE pg_stat_get_xact_blocks_fetched(p.seqrelid) > 0),
           EXISTS (SELECT FROM unnest(
                '{pg_class,pg_constraint,pg_largeobject,pg_largeobject_metadata,pg_authid,pg_auth_members,pg_db_role_setting}'::regclass[]) c
                WHERE pg_stat_get_xact_tuples_inserted(c) + pg_stat_get_xact_tuples_updated(c) + pg_stat_get_xact_tuples_deleted(c) > 0)
    INTO is_node, has_cursor, has_sequence, may_change_catalogs;
    IF NOT is_node THEN
        RAISE EXCEPTION 'only the node may call prepare_commit' USING ERRCODE = '42501';
    END IF;
    IF has_cursor THEN
        PERFORM omnisql.require_no_savepoint();
    END IF;
    IF pg_current_xact_id_if_assigned() IS NULL AND NOT (has_sequence AND EXISTS (
            -- nextval and setval lock the sequence until the transaction ends.
            SELECT FROM pg_locks l JOIN pg_sequence p ON p.seqrelid = l.relation
            WHERE l.pid = pg_backend_pid() AND l.locktype = 'relation' AND l.mode = 'RowExclusiveLock')
            AND EXISTS (SELECT FROM omnisql.moved_sequences())) THEN
        IF has_cursor THEN -- COMMIT executes the rest of the cursor's query, and with it any function that it calls.
            PERFORM set_config('transaction_read_only', 'on', true);
        END IF;
        RETURN;
    END IF;
    IF may_change_catalogs THEN
        PERFORM omnisql.check_catalog_changes();
    END IF;
    IF pg_my_temp_schema() <> 0 THEN
        has_temporary_trigger := EXISTS (
            SELECT FROM pg_constraint k WHERE k.condeferrable AND k.contype IN ('t', 'x') AND k.connamespace = pg_my_temp_schema());
    END IF;
    -- A read-only transaction may have an id, for example from txid_current(). If it has written before it became read-only, it has locks.
    IF current_setting('transaction_read_only') = 'on' THEN
        PERFORM FROM pg_locks l LEFT JOIN pg_class c ON c.oid = l.relation
        WHERE l.pid = pg_backend_pid() AND l.locktype = 'relation' AND l.mode NOT IN ('AccessShareLock', 'RowShareLock')
          AND (c.relpersistence = 't' OR c.relkind = 'S') IS NOT TRUE;
        IF NOT FOUND THEN
            IF has_temporary_trigger THEN
                PERFORM omnisql.require_no_savepoint();
            END IF;
            RETURN;
        END IF;
    END IF;
    IF has_cursor THEN
        RAISE EXCEPTION 'cannot commit changes while a cursor WITH HOLD of the same transaction is open'
            USING ERRCODE = '0A000', HINT = 'Close the cursor before COMMIT, or declare it in a transaction that changes nothing.';
    END IF;
    PERFORM set_config('statement_timeout', '0', true), set_config('lock_timeout', '0', true),
            set_config('transaction_timeout', '0', true), set_config('idle_in_transaction_session_timeout', '0', true);
    INSERT INTO omnisql.fences VALUES (fence);
    xid := pg_current_xact_id()::text::bigint & 4294967295;
    IF has_temporary_trigger THEN -- Like require_no_savepoint, which would prevent PREPARE TRANSACTION.
        IF EXISTS (SELECT FROM omnisql.fences f WHERE f.fence = prepare_commit.fence AND f.xmin::text <> xid::text) THEN
            RAISE EXCEPTION 'a savepoint is open' USING ERRCODE = '25001';
        END IF;
    END IF;
    version := pg_current_wal_insert_lsn() - '0/0';
    is_serializable := current_setting('transaction_isolation') = 'serializable';
    IF has_sequence THEN
        RETURN QUERY SELECT prepare_commit.xid, prepare_commit.version, m.*, prepare_commit.is_serializable
        FROM omnisql.moved_sequences() m;
        has_sequence := FOUND;
    END IF;
    IF NOT has_sequence THEN
        RETURN NEXT;
    END IF;
END $$;

-- The node calls this in the client's transaction before a DDL statement runs there.
CREATE OR REPLACE FUNCTION omnisql.announce_definition(
    token bytea, sql text, role text, setting_names text[], setting_values text[])
RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF NOT EXISTS (SELECT FROM omnisql.capture_token t WHERE t.hash = sha256(token)) THEN
        RAISE EXCEPTION 'only the node may call announce_definition' USING ERRCODE = '42501';
    END IF;
    IF current_setting('transaction_read_only') = 'off' THEN -- Else PostgreSQL refuses the statement itself.
        -- No event trigger fires for roles. Other nodes could not repeat the DDL statements of a role that has lost its rights meanwhile.
        IF omnisql.without_comments(sql) ~* '^((alter|drop)\s+(role|user|group)|grant|revoke|reassign)\M' THEN
            PERFORM omnisql.lock_definitions('ALTER ROLE', '');
        END IF;
        PERFORM omnisql.capture_roles(); -- The statement may use a role that a function has created.
        -- Adds the settings of the application that the statement names. PostgreSQL does not know them, so they need no privileges.
        INSERT INTO omnisql.definitions
        SELECT sql, role, setting_names || array_agg(m.name[1]), setting_values || array_agg(current_setting(m.name[1]))
        FROM regexp_matches(sql, 'current_setting\s*\(\s*''((?!omnisql)\w+\.[\w.]+)''', 'gi') AS m (name)
        WHERE pg_settings_get_flags(m.name[1]) @> '{NO_SHOW_ALL}';
    END IF;
END $$;

-- The text of a DDL statement that a function or DO block executes, from the context of an event trigger: null when the client has sent the
-- statement itself, empty when the context does not show the text of one statement: for functions in SQL, and when EXECUTE has several.
CREATE OR REPLACE FUNCTION omnisql.nested_definition(context text) RETURNS text
LANGUAGE plpgsql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    callers text := substr(context, nullif(strpos(context, E'\n'), 0) + 1); -- The first line is the trigger's own.
    parts text[] := string_to_array(callers, E'"\nPL/pgSQL function '); -- The first part is the statement, the second its function.
BEGIN
    RETURN CASE
        WHEN callers IS NULL THEN NULL
        WHEN callers NOT LIKE 'SQL statement "%' OR cardinality(parts) < 2 THEN ''
    -- A statement that PostgreSQL itself executes for another one, for example for REFRESH MATERIALIZED VIEW CONCURRENTLY.
    WHEN strpos(parts[1], E'"\nSQL statement "') > 0 THEN ''
        WHEN split_part(parts[2], E'\n', 1) LIKE '% at EXECUTE' AND parts[1] ~ ';\s*\S'
            AND parts[1] !~* '^SQL statement "\s*create\s+(or\s+replace\s+)?(function|procedure)' THEN ''
        ELSE substr(parts[1], length('SQL statement "') + 1) END;
END $$;

-- Draws ids of new objects from PostgreSQL's counter and returns the last one. One takes about 3 microseconds.
CREATE OR REPLACE FUNCTION omnisql.draw_object_ids(count bigint) RETURNS bigint
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
    SELECT max(pg_nextoid('pg_type', 'oid', 'pg_type_oid_index')::bigint) FROM generate_series(1, count)
$$;

-- Before a DDL statement. The other nodes execute the DDL statements of one transaction after those of another. If transactions overlapped here,
-- a name could mean another object there, and new objects could get other ids. Building indexes may overlap, because it takes long and gives
-- no name to other statements. Statements about temporary tables do not count: no other node executes them.
CREATE OR REPLACE FUNCTION omnisql.lock_definitions(tag text, statement text) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    locking text := format('LOCK TABLE omnisql.definition_lock IN %s MODE',
                           CASE WHEN tag IN ('CREATE INDEX', 'REFRESH MATERIALIZED VIEW') THEN 'SHARE' ELSE 'SHARE ROW EXCLUSIVE' END);
    target text := CASE tag WHEN 'CREATE INDEX' THEN 'on' ELSE '(?:table|index)' END;
    -- Without a schema, the name of a temporary table or index comes first.
    name text := substring(statement FROM
        '(?i)\m' || target || '\s+(?:if\s+exists\s+)?(?:only\s+)?("[^"]+"|[[:alnum:]_$]+)(?![[:alnum:]_$.])');
BEGIN
    IF statement ~* '^create\s+(local\s+|global\s+)?temp'
       OR (to_regclass('pg_temp.' || name) IS NOT NULL AND (tag <> 'DROP TABLE' OR statement NOT LIKE '%,%')) THEN
        RETURN;
    ELSIF EXISTS (SELECT FROM omnisql.prepared_transactions)
          AND EXISTS (SELECT FROM pg_locks WHERE pid IS NULL AND relation = 'omnisql.definition_lock'::regclass) THEN
        PERFORM omnisql.lock_after_prepared(locking);
    ELSE
        EXECUTE locking;
    END IF;
    IF NOT omnisql.may_log_in(session_user) THEN
        RAISE EXCEPTION 'role "%" cannot execute DDL statements, because it may not log in any more', session_user
            USING ERRCODE = '42501', DETAIL = 'The other nodes execute them in a new session of this role.';
    END IF;
END $$;

-- PostgreSQL alone would not wait here, so the same client may intend to finish the prepared transaction later.
CREATE OR REPLACE FUNCTION omnisql.lock_after_prepared(locking text) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp SET lock_timeout = '5s' AS $$
BEGIN
    EXECUTE locking;
EXCEPTION WHEN lock_not_available THEN
    RAISE EXCEPTION 'cannot execute a DDL statement while a prepared transaction contains one'
        USING ERRCODE = '55P03', HINT = 'Finish that transaction first. The view pg_prepared_xacts shows it.';
END $$;
REVOKE ALL ON FUNCTION omnisql.lock_after_prepared FROM PUBLIC;

-- Before a DDL statement. The counter of another node may be ahead, and no node can set its counter back: after a crash PostgreSQL skips
-- thousands of ids, and an earlier leader may have used some for large values that were rolled back. So this skips more, once a minute.
-- Otherwise it skips a few, because each node also uses ids for the large values of its own statistics and ledger. Only this session has its
-- temporary objects, so they can have any id.
CREATE OR REPLACE FUNCTION omnisql.record_object_id() RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF current_query() ~* '^\s*create\s+(local\s+|global\s+)?temp'
       OR EXISTS (SELECT FROM omnisql.object_ids i WHERE i.skipped_at > clock_timestamp() - interval '1 minute') THEN
        INSERT INTO omnisql.object_ids VALUES (omnisql.draw_object_ids(100));
    ELSE
        INSERT INTO omnisql.object_ids VALUES (omnisql.draw_object_ids(20000), clock_timestamp());
    END IF;
END $$;

-- Before another node's DDL statement: continues after the id that was the last one there. A node that is far behind catches up in steps.
CREATE OR REPLACE FUNCTION omnisql.follow_object_id(last_id bigint) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    behind bigint := (last_id - omnisql.draw_object_ids(1) + 4294967296) % 4294967296; -- The counter starts again after 32 bits.
BEGIN
    DELETE FROM omnisql.object_ids; -- If this node is the next leader, it has to skip some.
    IF behind BETWEEN 1 AND 2147483647 THEN
        PERFORM omnisql.draw_object_ids(least(behind, 500000));
    END IF;
END $$;

-- A statement without the white space and comments before it.
CREATE OR REPLACE FUNCTION omnisql.without_comments(statement text) RETURNS text
LANGUAGE sql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
    SELECT regexp_replace(statement, '^(\s|--[^\n]*\n|/\*([^*]|\*+[^*/])*\*+/)+', '')
$$;

-- Whether a command belongs to the script of an extension. The other nodes run the script themselves when they execute the statement.
CREATE OR REPLACE FUNCTION omnisql.is_in_extension_script(tag text, statement text) RETURNS boolean
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
    SELECT tag NOT LIKE '%EXTENSION' AND omnisql.without_comments(statement) ~* '^(create|alter)\s+extension\M'
$$;

-- Announces DDL statements inside functions and DO blocks, which the node does not see. It runs with the client's search_path, so it names
-- the schema of everything until that is recorded.
CREATE OR REPLACE FUNCTION omnisql.before_definition() RETURNS event_trigger
LANGUAGE plpgsql SECURITY DEFINER AS $$
DECLARE
    context pg_catalog.text;
    path pg_catalog.text;
    sql pg_catalog.text;
    names pg_catalog.text[];
    settings pg_catalog.text[];
BEGIN
    GET DIAGNOSTICS context = PG_CONTEXT;
    sql := omnisql.nested_definition(context);
    -- The other nodes would read the statement's backslashes differently.
    IF pg_catalog.current_setting('standard_conforming_strings') OPERATOR(pg_catalog.=) 'off'
       AND pg_catalog.strpos(coalesce(sql, pg_catalog.current_query()), pg_catalog.chr(92)) OPERATOR(pg_catalog.>) 0 THEN
        RAISE EXCEPTION 'a DDL statement cannot contain a backslash while standard_conforming_strings is off' USING ERRCODE = '0A000';
    END IF;
    IF sql IS NULL AND omnisql.builds_concurrently(pg_catalog.current_query()) THEN
        PERFORM omnisql.begin_index_build();
        RETURN;
    END IF;
    IF NOT pg_catalog.pg_replication_origin_session_is_setup() THEN
        PERFORM omnisql.capture_roles();
    END IF;
    IF pg_catalog.length(sql) OPERATOR(pg_catalog.>) 0 THEN
        SELECT pg_catalog.array_agg(s.name::pg_catalog.text), pg_catalog.array_agg(s.setting) INTO names, settings
        FROM pg_catalog.pg_settings s
        WHERE s.context OPERATOR(pg_catalog.=) 'user'
          AND pg_catalog.lower(s.name) OPERATOR(pg_catalog.=) ANY (omnisql.value_affecting_settings());
        path := pg_catalog.current_setting('search_path');
        PERFORM pg_catalog.set_config('search_path', 'pg_catalog, pg_temp', true);
        IF NOT omnisql.is_in_extension_script(tg_tag, sql) THEN
            INSERT INTO omnisql.definitions VALUES (
                sql, CASE current_setting('role') WHEN 'none' THEN session_user ELSE current_setting('role') END,
                coalesce(names, '{}'), coalesce(settings, '{}'));
        END IF;
        PERFORM set_config('search_path', path, true);
    END IF;
    -- Not while this node repeats another node's statement, and not for REINDEX, which needs no log.
    IF NOT pg_catalog.pg_replication_origin_session_is_setup()
       AND NOT omnisql.is_in_extension_script(tg_tag, coalesce(sql, pg_catalog.current_query()))
       AND pg_catalog.current_setting('transaction_read_only') OPERATOR(pg_catalog.=) 'off' THEN
        PERFORM omnisql.lock_definitions(tg_tag, omnisql.without_comments(coalesce(sql, pg_catalog.current_query())));
        PERFORM omnisql.record_object_id();
    END IF;
END $$;

-- Whether an object, as an event trigger describes it, ends with its session. This includes the rules and triggers of temporary tables, and
-- functions with a parameter of a temporary type.
CREATE OR REPLACE FUNCTION omnisql.is_temporary(type text, schema text, identity text) RETURNS boolean
LANGUAGE sql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
    SELECT coalesce(schema LIKE 'pg\_temp%' OR unquoted LIKE '% on pg\_temp%'
                    OR type IN ('function', 'procedure') AND unquoted ~ '[(,]pg_temp(_\d+)?\.', false)
    FROM regexp_replace(identity, '"[^"]*"', '', 'g') AS unquoted
$$;

-- After a DDL statement: other nodes do not have the temporary objects of this session, so a statement about them is withdrawn.
CREATE OR REPLACE FUNCTION omnisql.settle_definition(context text, is_temporary boolean) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    nested text := omnisql.nested_definition(context);
BEGIN
    IF nested = '' AND NOT is_temporary THEN
        RAISE EXCEPTION 'this DDL statement inside a function cannot be replicated'
            USING ERRCODE = '0A000',
                HINT = 'Execute the statement itself, or alone in a PL/pgSQL function or DO block.';
    END IF;
    IF is_temporary AND nested IS DISTINCT FROM '' AND coalesce(nested, rtrim(current_query(), ';')) = (
            SELECT d.sql FROM omnisql.definitions d WHERE d.transaction = pg_current_xact_id_if_assigned()
            ORDER BY d.announced_at DESC LIMIT 1) THEN
        INSERT INTO omnisql.definitions VALUES ('', '', '{}', '{}');
    END IF;
END $$;

-- After a schema or the value of an enum type was renamed, or a composite type got other attributes. PostgreSQL locks no table for these, and the
-- changes of open transactions may have the old form. Waits until such transactions are over, so that they come before this statement in the log.
CREATE OR REPLACE FUNCTION omnisql.lock_tables_that_use(catalog regclass, renamed oid) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp SET event_triggers = off AS $$
DECLARE
    relation regclass;
    owner regrole;
BEGIN
    FOR relation IN
        SELECT c.oid FROM pg_class c WHERE c.relkind = 'r' AND c.relpersistence = 'p'
          AND CASE catalog WHEN 'pg_namespace'::regclass THEN c.relnamespace = renamed ELSE renamed IN (SELECT omnisql.types_within(c.oid)) END
        ORDER BY c.oid
    LOOP
        EXECUTE format('LOCK TABLE ONLY %s IN SHARE MODE', relation);
    END LOOP;
    FOR relation, owner IN
        SELECT c.oid, c.relowner FROM pg_class c WHERE c.relkind = 'S' AND catalog = 'pg_namespace'::regclass AND c.relnamespace = renamed
    LOOP
        EXECUTE format('ALTER SEQUENCE %s OWNER TO %s', relation, owner); -- Only takes the lock: LOCK TABLE refuses sequences.
    END LOOP;
END $$;

-- Whether a statement may contain a literal that PostgreSQL replaces by the current time when it reads the statement.
CREATE OR REPLACE FUNCTION omnisql.has_clock_literal(statement text) RETURNS boolean
LANGUAGE sql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
    SELECT statement ~* '''\s*(now|today|tomorrow|yesterday)\M'
$$;

-- Sends the new defaults of date and time columns as this node has stored them. The other nodes need an object id for each, so this node skips one.
CREATE OR REPLACE FUNCTION omnisql.announce_stored_defaults() RETURNS void
LANGUAGE sql SET search_path = pg_catalog, pg_temp SET datestyle = 'ISO, MDY' AS $$
    WITH RECURSIVE changed (id) AS (
        SELECT objid FROM pg_event_trigger_ddl_commands() WHERE classid = 'pg_class'::regclass
        UNION SELECT i.inhrelid FROM changed c JOIN pg_inherits i ON i.inhparent = c.id
    ), announced AS (
        INSERT INTO omnisql.definitions (sql, role, setting_names, setting_values, is_derived)
        SELECT format('ALTER TABLE ONLY %s ALTER %I SET DEFAULT %s', d.adrelid::regclass, a.attname, pg_get_expr(d.adbin, d.adrelid)),
               current_setting('role'), '{search_path}', '{pg_catalog}', true
        FROM pg_attrdef d JOIN pg_attribute a ON (a.attrelid, a.attnum) = (d.adrelid, d.adnum) JOIN pg_type t ON t.oid = a.atttypid
        WHERE d.adrelid IN (SELECT c.oid FROM changed JOIN pg_class c ON c.oid = changed.id WHERE c.relpersistence <> 't')
          AND t.typcategory = 'D' AND a.attgenerated = '' AND omnisql.is_own(d.xmin) AND NOT pg_replication_origin_session_is_setup()
        RETURNING true)
    SELECT omnisql.draw_object_ids(count(*)) FROM announced
$$;

CREATE OR REPLACE FUNCTION omnisql.settle_command() RETURNS event_trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    context text;
    statement text;
    is_large_object boolean;
    is_temporary boolean;
BEGIN
    GET DIAGNOSTICS context = PG_CONTEXT;
    statement := coalesce(omnisql.nested_definition(context), rtrim(current_query(), ';'));
    SELECT bool_and(omnisql.is_temporary(c.object_type, c.schema_name, c.object_identity)),
           bool_or(lower(c.object_type) = 'large object')
    INTO is_temporary, is_large_object
    FROM pg_event_trigger_ddl_commands() c WHERE NOT c.in_extension;
    IF is_temporary AND statement ~* '\mon\s+commit\s+delete\s+rows\M' THEN
        INSERT INTO omnisql.emptied_tables
        SELECT DISTINCT c.objid FROM pg_event_trigger_ddl_commands() c WHERE c.command_tag IN ('CREATE TABLE', 'CREATE TABLE AS');
    END IF;
    IF is_large_object THEN -- The other nodes get it at COMMIT, with its owner and privileges.
        IF tg_tag = 'COMMENT' THEN
            RAISE EXCEPTION 'comments on large objects are not replicated' USING ERRCODE = '0A000';
        END IF;
        INSERT INTO omnisql.large_object_notes SELECT m.oid, false FROM pg_largeobject_metadata m WHERE omnisql.is_own(m.xmin);
        is_temporary := true;
    END IF;
    -- IF NOT EXISTS has found the object. It may be temporary, so the other nodes must not try.
    IF tg_tag IN ('CREATE TABLE', 'CREATE TABLE AS', 'CREATE INDEX', 'CREATE SEQUENCE') AND pg_my_temp_schema() <> 0
        AND NOT EXISTS (SELECT FROM pg_event_trigger_ddl_commands()) AND NOT omnisql.is_in_extension_script(tg_tag, statement) THEN
        is_temporary := true;
    END IF;
    IF is_temporary IS NOT NULL THEN
        PERFORM omnisql.settle_definition(context, is_temporary);
    END IF;
    IF NOT is_temporary THEN
        PERFORM omnisql.check_references(tg_tag, statement, c.classid, c.objid)
        FROM pg_event_trigger_ddl_commands() c WHERE NOT c.in_extension;
        IF tg_tag IN ('CREATE TABLE', 'ALTER TABLE') AND omnisql.has_clock_literal(statement) THEN
            PERFORM omnisql.announce_stored_defaults();
        END IF;
    END IF;
    IF statement ~* (CASE tg_tag WHEN 'ALTER TYPE' THEN '\m(rename\s+value|(add|drop)\s+attribute)\M' WHEN 'ALTER SCHEMA' THEN '\mrename\M' END) THEN
        PERFORM omnisql.lock_tables_that_use(c.classid, coalesce(r.reltype, c.objid))
        FROM pg_event_trigger_ddl_commands() c LEFT JOIN pg_class r ON c.classid = 'pg_class'::regclass AND r.oid = c.objid;
    END IF;
END $$;

-- The statement with the bounds of the new partition as PostgreSQL has stored them: FOR VALUES FROM (current_date) means another day on a node
-- that executes it later. Null if the bounds are constants.
CREATE OR REPLACE FUNCTION omnisql.with_stored_bounds(statement text, relation oid) RETURNS text
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    bounds text := substring(statement FROM '(?i)\mfor\s+values\M.*');
    lists int := CASE WHEN bounds ~* '^for\s+values\s+from\M' THEN 2 ELSE 1 END;
    depth int := 0;
    place int := 0;
    stored text;
BEGIN
    IF bounds IS NULL OR NOT omnisql.has_clock_literal(bounds)
        AND regexp_replace(bounds, '(?i)''[^'']*''|\m(from|to|in|with)\s*\(', '', 'g') !~* '\w\s*\(|\m(current_|localtime)' THEN
        RETURN NULL;
    END IF;
    SELECT pg_get_expr(c.relpartbound, c.oid) INTO stored
    FROM pg_class c WHERE c.relpartbound IS NOT NULL AND omnisql.is_own(c.xmin)
      AND (c.oid = relation OR c.oid IN (SELECT inhrelid FROM pg_inherits i WHERE i.inhparent = relation AND omnisql.is_own(i.xmin)))
    ORDER BY c.cmin::text::bigint DESC LIMIT 1; -- The transaction may have attached others before.
    WHILE lists > 0 AND place < length(bounds) LOOP
        place := place + 1;
        depth := depth + CASE substr(bounds, place, 1) WHEN '(' THEN 1 WHEN ')' THEN -1 ELSE 0 END;
        lists := lists - CASE WHEN depth = 0 AND substr(bounds, place, 1) = ')' THEN 1 ELSE 0 END;
    END LOOP;
    RETURN left(statement, length(statement) - length(bounds)) || stored || substr(bounds, place + 1);
END $$;

-- Whether an object or one of its parts, such as the query of a view or a default value, depends on a temporary object.
CREATE OR REPLACE FUNCTION omnisql.has_temporary_reference(class_id oid, object_id oid) RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF pg_my_temp_schema() = 0 THEN
        RETURN false;
    END IF;
    RETURN EXISTS (
        SELECT FROM (SELECT class_id, object_id
                     UNION SELECT classid, objid FROM pg_depend WHERE (refclassid, refobjid) = (class_id, object_id) AND deptype IN ('a', 'i')
                         AND classid IN ('pg_rewrite'::regclass, 'pg_attrdef'::regclass, 'pg_constraint'::regclass)) AS part (class, id)
        JOIN pg_depend d ON (d.classid, d.objid) = (part.class, part.id)
        CROSS JOIN pg_identify_object(d.refclassid, d.refobjid, 0) o
        WHERE omnisql.is_temporary(o.type, o.schema, o.identity));
END $$;
REVOKE ALL ON FUNCTION omnisql.has_temporary_reference FROM PUBLIC;

-- Other nodes do not have this session's temporary objects and prepared statements, nor the parameters of a statement. CREATE TABLE AS is then
-- replaced by the columns of the new table, and everything else is refused.
CREATE OR REPLACE FUNCTION omnisql.check_references(tag text, statement text, class_id oid, object_id oid) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    names_pg_temp boolean := statement ~* '\mpg_temp"?\s*\.';
    mentions_temporary boolean := EXISTS (
        SELECT FROM pg_class t WHERE t.relnamespace = pg_my_temp_schema() AND t.relkind IN ('r', 'v', 'S', 'p', 'c')
        AND lower(statement) ~ ('(^|\W)' || regexp_replace(lower(t.relname), '(\W)', '\\\1', 'g') || '(\W|$)'));
    needs_session boolean := names_pg_temp OR mentions_temporary OR statement ~ '\$\d' OR statement ~* '\mas\s+execute\M';
BEGIN
    IF tag IN ('CREATE TABLE AS', 'SELECT INTO') THEN
        -- The node has not announced the statement if it saw only EXECUTE, or a Bind of what PREPARE has prepared.
        IF statement ~* 'execute|prepare' AND statement = rtrim(current_query(), ';')
           AND NOT pg_replication_origin_session_is_setup() AND NOT EXISTS (
                SELECT FROM omnisql.definitions d WHERE d.transaction = pg_current_xact_id() AND rtrim(d.sql, ';') = statement) THEN
            RAISE EXCEPTION 'SELECT INTO cannot be replicated after PREPARE' USING ERRCODE = '0A000', HINT = 'Execute the statement itself.';
        END IF;
        -- In a function any name may be a variable. The node then replaces the text unless it has moved it to disk already.
        IF needs_session OR statement <> rtrim(current_query(), ';') THEN
            INSERT INTO omnisql.definitions
            SELECT format('CREATE %s TABLE %I.%I (%s)%s', CASE c.relpersistence WHEN 'u' THEN 'UNLOGGED' END, n.nspname, c.relname,
                       string_agg(quote_ident(a.attname) || ' ' || format_type(a.atttypid, a.atttypmod)
                           || coalesce(' COLLATE ' || quote_ident(l.collation_schema) || '.' || quote_ident(l.collname), ''),
                           ', ' ORDER BY a.attnum),
                          ' WITH (' || array_to_string(c.reloptions, ', ') || ')'),
                   '', '{is_required}', ARRAY[needs_session::text]
            FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
            LEFT JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped
            LEFT JOIN (SELECT o.oid, o.collname, s.nspname AS collation_schema
                       FROM pg_collation o JOIN pg_namespace s ON s.oid = o.collnamespace WHERE o.collname <> 'default') l
                ON l.oid = a.attcollation
            WHERE c.oid = object_id AND c.relkind = 'r'
            GROUP BY c.relpersistence, n.nspname, c.relname, c.reloptions;
        END IF;
        RETURN;
    END IF;
    IF tag IN ('CREATE TABLE', 'ALTER TABLE') THEN
        INSERT INTO omnisql.definitions
        SELECT b.sql, '', '{}', '{}' FROM omnisql.with_stored_bounds(statement, object_id) AS b (sql) WHERE b.sql IS NOT NULL;
    END IF;
    IF (mentions_temporary AND (tag IN ('GRANT', 'REVOKE') OR (tag = 'CREATE TABLE' AND statement ~* '\mlike\M')))
        OR (names_pg_temp AND tag IN ('ALTER TABLE', 'CREATE TABLE', 'CREATE INDEX', 'CREATE VIEW'))
        OR omnisql.has_temporary_reference(class_id, object_id) THEN
        RAISE EXCEPTION 'a permanent object cannot refer to a temporary one'
            USING ERRCODE = '0A000', HINT = 'Other nodes do not have the temporary objects of a session.';
    END IF;
END $$;

CREATE OR REPLACE FUNCTION omnisql.settle_drop() RETURNS event_trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    context text;
    all_temporary boolean;
    any_temporary boolean;
BEGIN
    IF tg_tag NOT LIKE 'DROP %' OR tg_tag = 'DROP OWNED' THEN
        RETURN; -- Settled as a command, or about other things, too.
    END IF;
    GET DIAGNOSTICS context = PG_CONTEXT;
    SELECT bool_and(d.is_temporary), bool_or(d.is_temporary) INTO all_temporary, any_temporary
    FROM (SELECT is_temporary OR omnisql.is_temporary(object_type, schema_name, object_identity)
          FROM pg_event_trigger_dropped_objects() WHERE original) AS d (is_temporary);
    IF any_temporary AND NOT all_temporary THEN
        RAISE EXCEPTION 'cannot drop temporary and other objects by one statement'
            USING ERRCODE = '0A000', HINT = 'Use one statement for each kind.';
    END IF;
    IF all_temporary IS NOT NULL THEN
        PERFORM omnisql.settle_definition(context, all_temporary);
    END IF;
END $$;

-- The other nodes execute a nested statement with the rights of the session's role. The trigger runs with the rights that the statement has
-- here.
CREATE OR REPLACE FUNCTION omnisql.check_definition_role() RETURNS event_trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    context text;
    is_temporary boolean := true;
BEGIN
    GET DIAGNOSTICS context = PG_CONTEXT;
    IF omnisql.nested_definition(context) IS NOT NULL AND current_user <> (CASE current_setting('role') WHEN 'none' THEN session_user ELSE current_setting('role') END) THEN
        IF tg_event = 'sql_drop' THEN
            SELECT bool_and(d.is_temporary) INTO is_temporary FROM pg_event_trigger_dropped_objects() d WHERE d.original;
        ELSE
            -- The script of an extension may run as superuser.
            SELECT bool_and(c.in_extension OR omnisql.is_temporary(c.object_type, c.schema_name, c.object_identity))
            INTO is_temporary FROM pg_event_trigger_ddl_commands() c;
        END IF;
    END IF;
    IF NOT is_temporary THEN
        RAISE EXCEPTION 'a SECURITY DEFINER function cannot execute DDL statements'
            USING ERRCODE = '0A000', HINT = 'Execute the statement itself, or use a function with SECURITY INVOKER.';
    END IF;
END $$;

CREATE OR REPLACE FUNCTION omnisql.value_affecting_settings() RETURNS text[]
LANGUAGE sql IMMUTABLE AS $$ SELECT '{
    array_nulls,backslash_quote,bytea_output,check_function_bodies,createrole_self_grant,datestyle,
    default_table_access_method,default_text_search_config,default_toast_compression,default_transaction_isolation,
    escape_string_warning,extra_float_digits,intervalstyle,lc_monetary,lc_numeric,lc_time,plpgsql.check_asserts,
    plpgsql.variable_conflict,quote_all_identifiers,restrict_nonsystem_relation_kind,row_security,search_path,timezone,
    timezone_abbreviations,transform_null_equals,xmlbinary,xmloption
}'::pg_catalog.text[] $$;

-- PostgreSQL refuses UPDATE and DELETE on a published table whose rows it cannot identify. Gives such tables, of the named ones or of
-- all, REPLICA IDENTITY FULL, and takes it back from those that have got a primary key.
CREATE OR REPLACE FUNCTION omnisql.correct_replica_identity(tables oid[]) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    wrong record;
BEGIN
    FOR wrong IN
        SELECT t.oid::regclass AS name, t.needed
        FROM (SELECT c.oid, c.relreplident, CASE
                  WHEN c.relreplident = 'i' AND EXISTS (SELECT FROM pg_index i WHERE i.indrelid = c.oid AND i.indisreplident) THEN 'i'
                  WHEN EXISTS (SELECT FROM pg_index i WHERE i.indrelid = c.oid AND i.indisprimary AND i.indimmediate) THEN 'd'
                  ELSE 'f' END AS needed
              FROM pg_class c
              WHERE (tables IS NULL OR c.oid = ANY (tables)) AND c.relkind = 'r' AND c.relpersistence = 'p' AND c.oid >= 16384) t
        WHERE t.relreplident::text <> t.needed
    LOOP
        EXECUTE format('ALTER TABLE %s REPLICA IDENTITY %s', wrong.name, CASE wrong.needed WHEN 'd' THEN 'DEFAULT' ELSE 'FULL' END);
    END LOOP;
END $$;

-- The values of the tables' columns that are stored beside the rows, also those of earlier statements: they are the same everywhere already.
CREATE OR REPLACE FUNCTION omnisql.record_missing_values(tables oid[]) RETURNS void
LANGUAGE sql SET search_path = pg_catalog, pg_temp SET datestyle = 'ISO, MDY' SET intervalstyle = postgres SET timezone = 'UTC'
SET lc_monetary = 'C' SET bytea_output = hex SET extra_float_digits = 1 AS $$
    INSERT INTO omnisql.missing_values
    SELECT n.nspname, c.relname, a.attname, (a.attmissingval::text::text[])[1]
    FROM pg_attribute a JOIN pg_class c ON c.oid = a.attrelid JOIN pg_namespace n ON n.oid = c.relnamespace
    WHERE a.attrelid = ANY (tables) AND a.atthasmissing AND NOT a.attisdropped AND c.relkind = 'r' AND c.relpersistence = 'p'
$$;

DROP FUNCTION IF EXISTS omnisql.has_own_values(oid); -- An earlier version had one parameter less.

-- Whether an ALTER TABLE may have given the rows values that each node computes differently.
CREATE OR REPLACE FUNCTION omnisql.has_own_values(relation oid, statement text) RETURNS boolean
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    SELECT EXISTS (
        SELECT FROM pg_attribute a LEFT JOIN pg_attrdef e ON e.adrelid = a.attrelid AND e.adnum = a.attnum
        LEFT JOIN pg_type t ON t.oid = a.atttypid AND t.typtype = 'd'
        WHERE a.attrelid = relation AND a.attnum > 0 AND NOT a.attisdropped AND a.attgenerated = '' AND omnisql.is_own(a.xmin)
          AND (a.attidentity <> '' OR NOT omnisql.is_repeatable(coalesce(e.adbin::text, t.typdefaultbin::text))))
    -- ALTER COLUMN … TYPE … USING an expression with such a function
    OR EXISTS (
        SELECT FROM regexp_matches(substring(statement FROM '(?i)\musing\M(.*)'), '(\w+)\s*\(', 'g') AS called (name)
        JOIN pg_proc p ON p.proname = lower(called.name[1]) AND p.provolatile <> 'i')
    OR substring(statement FROM '(?i)\musing\M(.*)') ~* '\m(current_(date|time|timestamp|user|role)|localtime|localtimestamp|session_user)\M'
        OR omnisql.has_clock_literal(statement)
$$;

-- Tables whose rows the present ALTER TABLE rewrites.
CREATE TABLE IF NOT EXISTS omnisql.rewritten (relation oid NOT NULL);
ALTER TABLE omnisql.rewritten ADD COLUMN IF NOT EXISTS changes_persistence boolean NOT NULL DEFAULT false;
REVOKE ALL ON omnisql.rewritten FROM PUBLIC;

CREATE OR REPLACE FUNCTION omnisql.before_rewrite() RETURNS event_trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    -- The bits of the reason: 1 for SET LOGGED or UNLOGGED, 2 for a default, 4 for a new type.
    IF pg_event_trigger_table_rewrite_reason() & 7 <> 0 THEN
        INSERT INTO omnisql.rewritten VALUES (pg_event_trigger_table_rewrite_oid(), pg_event_trigger_table_rewrite_reason() & 1 = 1);
    END IF;
END $$;

-- Logical decoding skips the rewrite of a table. But ADD COLUMN … DEFAULT gen_random_uuid() gives each node other values, and after SET LOGGED
-- only the leader has the rows. So the leader empties the table and inserts the rows again, which are replicated as changes. After SET UNLOGGED
-- the other nodes only empty it. As in replay.sql, no client's code runs with superuser rights meanwhile.
CREATE OR REPLACE FUNCTION omnisql.after_rewrite() RETURNS event_trigger
LANGUAGE plpgsql SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET event_triggers = off SET session_replication_role = replica AS $$
DECLARE
    rewritten record;
    context text;
BEGIN
    GET DIAGNOSTICS context = PG_CONTEXT;
    FOR rewritten IN
        DELETE FROM omnisql.rewritten r USING pg_class c WHERE c.oid = r.relation
        RETURNING c.oid AS id, c.relpersistence, r.changes_persistence,
            (SELECT array_agg(quote_ident(a.attname) ORDER BY a.attnum) FROM pg_attribute a
             WHERE a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped AND a.attgenerated = '') AS columns
    LOOP
        -- The same statement may have enabled them, and omnisql.refuse_replica_triggers runs later.
        IF EXISTS (SELECT FROM pg_trigger WHERE tgrelid = rewritten.id AND tgenabled IN ('A', 'R')
                   UNION ALL SELECT FROM pg_rewrite WHERE ev_class = rewritten.id AND ev_enabled IN ('A', 'R')) THEN
            RAISE EXCEPTION 'triggers and rules cannot be ENABLE ALWAYS or ENABLE REPLICA' USING ERRCODE = '0A000';
        END IF;
        IF pg_replication_origin_session_is_setup() THEN
            IF rewritten.relpersistence = 'u' THEN
                PERFORM omnisql.truncate_referenced(ARRAY[rewritten.id], format('TRUNCATE ONLY %s', rewritten.id::regclass));
            END IF;
            CONTINUE;
        END IF;
        CONTINUE WHEN rewritten.relpersistence <> 'p' OR NOT (rewritten.changes_persistence
            OR omnisql.has_own_values(rewritten.id, coalesce(omnisql.nested_definition(context), current_query())));
        IF omnisql.runs_clients_code(rewritten.id) THEN
            RAISE EXCEPTION 'cannot store new values in all rows of this table'
                USING ERRCODE = '0A000', DETAIL = 'Its indexes or generated columns call functions of its owner.',
                    HINT = CASE WHEN rewritten.changes_persistence THEN 'Create these indexes and columns after SET LOGGED.'
                                  ELSE 'Add the column without a default, update the rows, then set the default.' END;
        END IF;
        PERFORM omnisql.suspend_checks(rewritten.id);
        EXECUTE format('CREATE TEMPORARY TABLE omnisql_rewritten AS SELECT %s FROM ONLY %s',
            array_to_string(rewritten.columns, ','), rewritten.id::regclass);
        PERFORM omnisql.truncate_referenced(ARRAY[rewritten.id], format('TRUNCATE ONLY %s', rewritten.id::regclass));
        EXECUTE format('INSERT INTO %s %s SELECT * FROM pg_temp.omnisql_rewritten', rewritten.id::regclass,
                       '(' || array_to_string(rewritten.columns, ',') || ') OVERRIDING SYSTEM VALUE');
        DROP TABLE pg_temp.omnisql_rewritten;
        PERFORM omnisql.resume_checks(rewritten.id);
    END LOOP;
END $$;

-- After statements that create or change tables. Every node does this itself, so its own ALTER TABLE must not fire event triggers.
CREATE OR REPLACE FUNCTION omnisql.after_definition() RETURNS event_trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET event_triggers = off AS $$
BEGIN
    PERFORM omnisql.correct_replica_identity(array_agg(t.id)), omnisql.record_missing_values(array_agg(t.id))
    FROM (WITH RECURSIVE changed (id) AS ( -- With partitions and tables that inherit.
              SELECT d.objid FROM pg_event_trigger_ddl_commands() d WHERE d.classid = 'pg_class'::regclass
              UNION
              SELECT i.inhrelid FROM changed c JOIN pg_inherits i ON i.inhparent = c.id)
          SELECT c.id FROM changed c) t
    HAVING count(*) > 0;
END $$;

-- After statements that dropped something, perhaps by CASCADE.
CREATE OR REPLACE FUNCTION omnisql.after_drop() RETURNS event_trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET event_triggers = off AS $$
BEGIN
    PERFORM omnisql.correct_replica_identity(array_agg(t.id))
    FROM (SELECT to_regclass(format('%I.%I', d.address_names[1], d.address_names[2]))::oid AS id
          FROM pg_event_trigger_dropped_objects() d WHERE d.object_type = 'table constraint' AND NOT d.is_temporary
          UNION
          SELECT c.oid FROM pg_class c
          WHERE c.relreplident = 'i'
            AND EXISTS (SELECT FROM pg_event_trigger_dropped_objects() d WHERE d.object_type = 'index' AND d.original)) t
    WHERE t.id IS NOT NULL
    HAVING count(*) > 0;
END $$;

DO $$
BEGIN
    IF NOT EXISTS (SELECT FROM pg_catalog.pg_event_trigger WHERE evtname = 'omnisql_after_definition') THEN
        CREATE EVENT TRIGGER omnisql_after_definition ON ddl_command_end
            WHEN TAG IN ('CREATE TABLE', 'CREATE TABLE AS', 'SELECT INTO', 'CREATE SCHEMA', 'ALTER TABLE')
            EXECUTE FUNCTION omnisql.after_definition();
        CREATE EVENT TRIGGER omnisql_after_drop ON sql_drop EXECUTE FUNCTION omnisql.after_drop();
        CREATE EVENT TRIGGER omnisql_before_definition ON ddl_command_start EXECUTE FUNCTION omnisql.before_definition();
        CREATE EVENT TRIGGER omnisql_check_command_role ON ddl_command_end EXECUTE FUNCTION omnisql.check_definition_role();
        CREATE EVENT TRIGGER omnisql_check_drop_role ON sql_drop EXECUTE FUNCTION omnisql.check_definition_role();
        -- In the order of their names: after the replica identity is correct.
        CREATE EVENT TRIGGER omnisql_before_rewrite ON table_rewrite EXECUTE FUNCTION omnisql.before_rewrite();
        CREATE EVENT TRIGGER omnisql_after_rewrite ON ddl_command_end WHEN TAG IN ('ALTER TABLE') EXECUTE FUNCTION omnisql.after_rewrite();
        CREATE EVENT TRIGGER omnisql_settle_command ON ddl_command_end EXECUTE FUNCTION omnisql.settle_command();
        CREATE EVENT TRIGGER omnisql_settle_drop ON sql_drop EXECUTE FUNCTION omnisql.settle_drop();
    END IF;
END $$;
-- Also while the applier executes DDL statements of other nodes.
ALTER EVENT TRIGGER omnisql_after_definition ENABLE ALWAYS;
ALTER EVENT TRIGGER omnisql_after_drop ENABLE ALWAYS;

-- Every node executes the query of a materialized view. If the query wrote rows, the other nodes would also get them as changes.
CREATE OR REPLACE FUNCTION omnisql.check_view_query() RETURNS event_trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    written text;
BEGIN
    SELECT coalesce(sum(pg_stat_get_xact_tuples_inserted(c.oid) + pg_stat_get_xact_tuples_updated(c.oid)
                        + pg_stat_get_xact_tuples_deleted(c.oid)), 0) INTO written
    FROM pg_class c WHERE c.oid >= 16384 AND c.relkind = 'r' AND c.relpersistence = 'p' AND c.relnamespace <> 'omnisql'::regnamespace;
    IF tg_event = 'ddl_command_start' THEN
        PERFORM set_config('omnisql_capture.rows_written', written, true);
    ELSIF written::numeric > current_setting('omnisql_capture.rows_written')::numeric THEN
        RAISE EXCEPTION 'the query of a materialized view cannot change tables'
        USING ERRCODE = '0A000', HINT = 'Use CREATE TABLE AS, or change the tables in a statement of their own.';
    END IF;
END $$;
DROP EVENT TRIGGER IF EXISTS omnisql_before_view_query;
CREATE EVENT TRIGGER omnisql_before_view_query ON ddl_command_start WHEN TAG IN ('CREATE MATERIALIZED VIEW', 'REFRESH MATERIALIZED VIEW')
EXECUTE FUNCTION omnisql.check_view_query();
DROP EVENT TRIGGER IF EXISTS omnisql_after_view_query;
CREATE EVENT TRIGGER omnisql_after_view_query ON ddl_command_end WHEN TAG IN ('CREATE MATERIALIZED VIEW', 'REFRESH MATERIALIZED VIEW')
EXECUTE FUNCTION omnisql.check_view_query();

-- Tables that are older than the event triggers.
SELECT omnisql.correct_replica_identity(NULL);

REVOKE ALL ON FUNCTION omnisql.lock_definitions(text, text), omnisql.draw_object_ids(bigint), omnisql.record_object_id(), omnisql.follow_object_id(bigint) FROM PUBLIC;
REVOKE ALL ON FUNCTION omnisql.with_stored_bounds(text, oid), omnisql.has_own_values(oid, text), omnisql.announce_stored_defaults() FROM PUBLIC;
REVOKE ALL ON FUNCTION omnisql.lock_tables_that_use(regclass, oid), omnisql.is_own(xid), omnisql.check_catalog_changes(), omnisql.settle_definition(text, boolean),
    omnisql.check_references(text, text, oid, oid) FROM PUBLIC;
REVOKE ALL ON FUNCTION omnisql.moved_sequences(), omnisql.record_missing_values(oid[]), omnisql.correct_replica_identity(oid[]) FROM PUBLIC;
GRANT EXECUTE ON FUNCTION omnisql.prepare_commit(bytea, bigint) TO PUBLIC;
GRANT EXECUTE ON FUNCTION omnisql.announce_definition(bytea, text, text, text[], text[]) TO PUBLIC;
