-- CREATE INDEX CONCURRENTLY. It commits several times, so the executor builds the index outside the log, and announces it when it is valid.
-- Executed at every start by the superuser, as one transaction, after capture.sql.

-- One row for each index that only this node has.
CREATE TABLE IF NOT EXISTS omnisql.index_builds (
    transaction xid8 PRIMARY KEY DEFAULT pg_current_xact_id(), -- The transaction that has created the index.
    pid int DEFAULT pg_backend_pid() -- Null after the build has failed.
);
REVOKE ALL ON omnisql.index_builds FROM PUBLIC;

-- The node writes the first words in this form. From all other statements it removes CONCURRENTLY.
CREATE OR REPLACE FUNCTION omnisql.builds_concurrently(statement text) RETURNS boolean
LANGUAGE sql IMMUTABLE RETURN statement ~ '^CREATE (UNIQUE )?INDEX CONCURRENTLY ';

-- The index is null if the statement has created no permanent one, or if it was dropped since.
CREATE OR REPLACE FUNCTION omnisql.unfinished_indexes() RETURNS TABLE (transaction xid8, pid int, index regclass, relation oid)
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    SELECT b.transaction, b.pid, i.indexrelid, i.indrelid
    FROM omnisql.index_builds b
    LEFT JOIN (pg_index i JOIN pg_class c ON c.oid = i.indexrelid AND c.relpersistence <> 't'
               JOIN pg_attribute a ON a.attrelid = i.indexrelid AND a.attnum = 1) ON a.xmin = b.transaction::xid
$$;

-- Called by the event trigger at the start of the statement. PostgreSQL has already checked that the transaction may write. From here on it may
-- not: the writes of a function in the index would commit without the log.
CREATE OR REPLACE FUNCTION omnisql.begin_index_build() RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM omnisql.lock_definitions('CREATE INDEX', '');
    -- PostgreSQL undoes changes of settings by functions of the index, but not by the checks of a domain in one of its literals.
    IF current_query() ~ '[''$]'
       AND EXISTS (SELECT FROM pg_constraint c WHERE c.contypid >= 16384 AND c.contype = 'c' AND NOT omnisql.is_repeatable(c.conbin::text)) THEN
        RAISE EXCEPTION 'cannot build an index with a string literal concurrently while a domain calls functions other than immutable built-in ones'
            USING ERRCODE = '0A000', HINT = 'Execute CREATE INDEX without CONCURRENTLY.';
    END IF;
    INSERT INTO omnisql.index_builds DEFAULT VALUES;
    PERFORM set_config('default_transaction_read_only', 'on', false), set_config('transaction_read_only', 'on', true);
END $$;

-- The node calls this after a successful build, in a transaction that commits through the log. The statement comes from the catalog, because the
-- names in the client's text may have another meaning by now.
CREATE OR REPLACE FUNCTION omnisql.announce_index(token bytea) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET datestyle = 'ISO, MDY' SET intervalstyle = postgres
SET extra_float_digits = 1 AS $$
BEGIN
    IF NOT EXISTS (SELECT FROM omnisql.capture_token t WHERE t.hash = sha256(token)) THEN
        RAISE EXCEPTION 'only the node may call announce_index' USING ERRCODE = '42501';
    END IF;
    PERFORM omnisql.lock_definitions('CREATE INDEX', '');
    INSERT INTO omnisql.definitions (sql, role, setting_names, setting_values, is_derived)
    SELECT pg_get_indexdef(u.index), current_setting('role'), '{search_path}', '{pg_catalog}', true
    FROM omnisql.unfinished_indexes() u JOIN pg_index i ON i.indexrelid = u.index WHERE u.pid = pg_backend_pid() AND i.indisvalid;
    IF FOUND THEN -- The other nodes need an object id for the index, so this node skips one.
        PERFORM omnisql.record_object_id();
        PERFORM omnisql.draw_object_ids(1);
    END IF;
    DELETE FROM omnisql.index_builds WHERE pid = pg_backend_pid();
    IF NOT FOUND THEN
        RAISE EXCEPTION 'the new index was dropped before it was replicated' USING ERRCODE = '40001';
    END IF;
END $$;

-- PostgreSQL continues a build after its client has disconnected.
CREATE OR REPLACE FUNCTION omnisql.abandon_index_build(builder int) RETURNS void
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
    SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_activity WHERE pid = builder AND omnisql.builds_concurrently(query);
    UPDATE omnisql.index_builds SET pid = NULL WHERE pid = builder;
$$;

-- Called when this node stops running transactions, and after a crash or a snapshot.
CREATE OR REPLACE FUNCTION omnisql.drop_unfinished_indexes() RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp SET event_triggers = off AS $$
DECLARE
    name text;
BEGIN
    IF EXISTS (SELECT FROM omnisql.index_builds) THEN
        FOR name IN SELECT u.index::text FROM omnisql.unfinished_indexes() u WHERE u.index IS NOT NULL LOOP
            EXECUTE format('DROP INDEX IF EXISTS %s CASCADE', name);
        END LOOP;
        DELETE FROM omnisql.index_builds;
    END IF;
END $$;

-- The other nodes could not repeat a DDL statement that uses such an index: a foreign key, for example, or CREATE TABLE … LIKE.
CREATE OR REPLACE FUNCTION omnisql.check_unfinished_indexes() RETURNS event_trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF NOT EXISTS (SELECT FROM omnisql.index_builds) OR omnisql.builds_concurrently(current_query()) OR pg_replication_origin_session_is_setup() THEN
        RETURN;
    END IF;
    IF EXISTS (SELECT FROM omnisql.unfinished_indexes() u
               WHERE CASE WHEN u.index IS NULL THEN tg_tag IN ('DROP INDEX', 'ALTER TABLE') ELSE -- They may have dropped or replaced it.
                   -- Without a command, IF NOT EXISTS has found an index, which the other nodes may not have.
                   (SELECT coalesce(bool_or(c.schema_name IS DISTINCT FROM 'pg_temp'), tg_tag = 'CREATE INDEX') FROM pg_event_trigger_ddl_commands() c)
                   AND EXISTS (SELECT FROM pg_locks l WHERE l.pid = pg_backend_pid() AND l.relation IN (u.index, u.relation)) END) THEN
        RAISE EXCEPTION 'cannot execute % while an index of a table that it uses is being built concurrently', tg_tag
            USING ERRCODE = '55006', HINT = 'Try again after CREATE INDEX CONCURRENTLY has ended.';
    END IF;
END $$;

DROP EVENT TRIGGER IF EXISTS omnisql_check_unfinished_indexes;
CREATE EVENT TRIGGER omnisql_check_unfinished_indexes ON ddl_command_end EXECUTE FUNCTION omnisql.check_unfinished_indexes();

REVOKE ALL ON FUNCTION omnisql.unfinished_indexes, omnisql.begin_index_build, omnisql.abandon_index_build, omnisql.drop_unfinished_indexes FROM PUBLIC;
