-- The store for idempotency keys. The node's superuser creates it in a database when a client first uses a key there,
-- together with idempotency-key-expiry.sql.
-- Clients cannot create a schema whose name starts with pg_, so they cannot prepare a false one, and pg_dump leaves it out.
-- Clients see an empty table, so that tools which read every table still work.
-- The functions take only built-in types, and use nothing that a client owns.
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
