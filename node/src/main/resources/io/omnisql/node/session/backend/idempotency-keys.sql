-- The store for idempotency keys. The node's superuser creates it in a database when a client first uses a key there.
-- Clients cannot create a schema whose name starts with pg_, so they cannot prepare a false one, and pg_dump leaves it out.
-- Clients see an empty table, so that tools which read every table still work.
-- The functions take only bytea and boolean, and use nothing that a client owns.
SET LOCAL ROLE NONE;
SET LOCAL allow_system_table_mods = on;
CREATE SCHEMA pg_omnisql;
GRANT USAGE ON SCHEMA pg_omnisql TO PUBLIC;

CREATE TABLE pg_omnisql.idempotency_keys (
    role oid NOT NULL,
    key bytea NOT NULL,
    expires timestamptz NOT NULL,
    result bytea NOT NULL,
    PRIMARY KEY (role, key)
) USING heap;
CREATE INDEX ON pg_omnisql.idempotency_keys (expires);
ALTER TABLE pg_omnisql.idempotency_keys ENABLE ROW LEVEL SECURITY;
GRANT SELECT ON pg_omnisql.idempotency_keys TO PUBLIC;

-- Waits for other attempts with this key, and returns the stored result or NULL. It writes nothing.
CREATE FUNCTION pg_omnisql.claim_key(bytea) RETURNS bytea
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    caller oid := (SELECT oid FROM pg_roles WHERE rolname = SESSION_USER);
BEGIN
    PERFORM pg_advisory_xact_lock(hashtextextended(encode($1, 'hex'), caller::bigint));
    RETURN (SELECT result FROM pg_omnisql.idempotency_keys WHERE role = caller AND key = $1 AND expires > now());
END $$;

-- Stores the result if the third argument is true or the transaction has written. Returns whether it has stored it.
CREATE FUNCTION pg_omnisql.store_result(bytea, bytea, boolean) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF NOT $3 AND pg_current_xact_id_if_assigned() IS NULL THEN
        RETURN false;
    END IF;
    INSERT INTO pg_omnisql.idempotency_keys AS stored
    SELECT oid, $1, now() + interval '24 hours', $2 FROM pg_roles WHERE rolname = SESSION_USER
    ON CONFLICT (role, key) DO UPDATE SET expires = excluded.expires, result = excluded.result WHERE stored.expires <= now();
    IF NOT FOUND THEN
        RAISE serialization_failure USING MESSAGE = 'another write has used this idempotency key meanwhile';
    END IF;
    -- Each write removes more expired keys than it adds. With a snapshot for the whole transaction that could fail, so few do it there.
    IF current_setting('transaction_isolation') = 'read committed' OR hashtext(encode($1, 'hex')) % 16 = 0 THEN
        DELETE FROM pg_omnisql.idempotency_keys WHERE ctid = ANY (ARRAY(
            SELECT ctid FROM pg_omnisql.idempotency_keys WHERE expires <= now() ORDER BY expires LIMIT 100 FOR UPDATE SKIP LOCKED));
    END IF;
    RETURN true;
END $$;
