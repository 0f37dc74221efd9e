-- Transactions that clients have prepared (decision 21). Executed at every start by the superuser, as one transaction, after capture.sql.

CREATE TABLE IF NOT EXISTS omnisql.prepared_transactions (
    gid text PRIMARY KEY,
    name text NOT NULL UNIQUE, -- Its name in the executor's PostgreSQL.
    owner oid,
    transaction xid NOT NULL, -- Its id on the node that executed it.
    prepared_at timestamptz NOT NULL,
    session_high bigint NOT NULL, -- The request id, by which omnisql.transaction_parts refers to it.
    session_low bigint NOT NULL,
    sequence bigint NOT NULL,
    entry bytea NOT NULL
);
REVOKE ALL ON omnisql.prepared_transactions FROM PUBLIC;

-- Shows the same transactions on all nodes, by the names that their clients gave them.
CREATE OR REPLACE VIEW pg_catalog.pg_prepared_xacts AS
SELECT coalesce(here.transaction, p.transaction) AS transaction, p.gid, p.prepared_at AS prepared, o.rolname AS owner, d.datname AS database
FROM omnisql.prepared_transactions p
LEFT JOIN pg_prepared_xact() here ON here.gid = p.name
LEFT JOIN pg_authid o ON o.oid = p.owner
JOIN pg_database d ON d.datname = current_database();

CREATE OR REPLACE FUNCTION omnisql.forget_prepared(finished text) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    DELETE FROM omnisql.prepared_transactions WHERE name = finished;
END $$;

-- The locks of a prepared transaction, in the form of PreparedState.Lock. Objects that it has created are not visible here.
CREATE OR REPLACE FUNCTION omnisql.prepared_locks(prepared xid) RETURNS TABLE (schema_name text, object text, lock_mode text)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN QUERY
    WITH locks AS MATERIALIZED (TABLE pg_locks), own AS (
        SELECT * FROM locks WHERE virtualtransaction = (SELECT virtualtransaction FROM locks WHERE transactionid = prepared AND pid IS NULL))
    SELECT n.nspname::text, c.relname::text, modes.mode
    FROM own l JOIN pg_class c ON c.oid = l.relation JOIN pg_namespace n ON n.oid = c.relnamespace,
         LATERAL (SELECT l.mode UNION SELECT r.mode FROM own r WHERE r.mode = 'SIReadLock') modes
    WHERE c.oid >= 16384 AND c.relkind IN ('r', 'p', 'S')
      AND (n.nspname <> 'omnisql' OR c.relname IN ('definition_lock', 'large_object_changes'))
    UNION
    SELECT '', CASE l.objsubid WHEN 1 THEN ARRAY[l.classid::bigint << 32 | l.objid::bigint] ELSE ARRAY[l.classid::int, l.objid::int]::bigint[] END::text,
           l.mode
    FROM own l WHERE l.locktype = 'advisory';
END $$;

-- Takes one of these locks again. LOCK TABLE refuses sequences: their DDL statements lock them.
CREATE OR REPLACE FUNCTION omnisql.restore_lock(schema_name text, object text, lock_mode text) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    relation regclass;
BEGIN
    IF schema_name = '' THEN
        EXECUTE format('SELECT pg_advisory_xact_lock%s(%s)', CASE lock_mode WHEN 'ShareLock' THEN '_shared' END, array_to_string(object::bigint[], ','));
        RETURN;
    END IF;
    SELECT c.oid INTO relation FROM pg_class c WHERE c.oid = to_regclass(format('%I.%I', schema_name, object)) AND c.relkind IN ('r', 'p');
    IF FOUND AND lock_mode ~ '^(Access|Row|Share|Update|Exclusive)+Lock$' THEN
        EXECUTE format('LOCK TABLE ONLY %s IN %s MODE', relation, regexp_replace(left(lock_mode, -4), '[A-Z]', ' \&', 'g'));
    END IF;
END $$;

REVOKE ALL ON FUNCTION omnisql.forget_prepared, omnisql.prepared_locks, omnisql.restore_lock FROM PUBLIC;
