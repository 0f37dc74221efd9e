-- The functions that expire idempotency keys by the cluster's time. The node's superuser adds them to a new store, and to that of an earlier release.
-- Any role can call them with any time. So a key expires only if this server's clock agrees.
SET LOCAL ROLE NONE;

-- Like claim_key(bytea), but a key lasts until the cluster has reached its end.
CREATE OR REPLACE FUNCTION pg_omnisql.claim_key(bytea, reached timestamptz) RETURNS bytea
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    caller oid := (SELECT oid FROM pg_roles WHERE rolname = SESSION_USER);
    stored bytea := pg_omnisql.claim_key($1);
BEGIN
    IF stored IS NULL AND reached < now() THEN
        RETURN (SELECT result FROM pg_omnisql.idempotency_keys WHERE role = caller AND key = $1 AND expires > reached);
    END IF;
    RETURN stored;
END $$;

-- Stores the result if the third argument is true or the transaction has written. Returns whether it has stored it.
CREATE OR REPLACE FUNCTION pg_omnisql.store_result(bytea, bytea, boolean, cluster_now timestamptz, reached timestamptz) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    passed timestamptz := least(now(), reached);
BEGIN
    IF NOT $3 AND pg_current_xact_id_if_assigned() IS NULL THEN
        RETURN false;
    END IF;
    INSERT INTO pg_omnisql.idempotency_keys AS stored
    SELECT oid, $1, greatest(now(), cluster_now) + interval '24 hours', $2 FROM pg_roles WHERE rolname = SESSION_USER
    ON CONFLICT (role, key) DO UPDATE SET expires = excluded.expires, result = excluded.result WHERE stored.expires <= passed;
    IF NOT FOUND THEN
        RAISE serialization_failure USING MESSAGE = 'another write has used this idempotency key meanwhile';
    END IF;
    -- Each write removes more expired keys than it adds. With a snapshot for the whole transaction that could fail, so few do it there.
    IF current_setting('transaction_isolation') = 'read committed' OR hashtext(encode($1, 'hex')) % 16 = 0 THEN
        DELETE FROM pg_omnisql.idempotency_keys WHERE ctid = ANY (ARRAY(
            SELECT ctid FROM pg_omnisql.idempotency_keys WHERE expires <= passed ORDER BY expires LIMIT 100 FOR UPDATE SKIP LOCKED));
    END IF;
    RETURN true;
END $$;
