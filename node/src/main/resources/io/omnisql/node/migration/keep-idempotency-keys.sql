-- Copies the keys of successful writes to today's store. The old release has kept only a hash of role and key, so they get the role 0.
-- They expire like all others.
CREATE TEMPORARY TABLE old_keys ON COMMIT DROP AS
SELECT int8send(session_high) || int8send(session_low) AS key, slot, to_timestamp(time_micros / 1e6) + interval '24 hours' AS expires
FROM omnisql.keys WHERE sqlstate IS NULL;
CREATE INDEX ON pg_temp.old_keys (slot);
ANALYZE pg_temp.old_keys;
INSERT INTO pg_omnisql.idempotency_keys SELECT 0, key, expires, '' FROM pg_temp.old_keys WHERE expires > now();

ALTER FUNCTION pg_omnisql.claim_key RENAME TO claim_new_key;

-- After each attempt without effect the old release appended a zero byte and "plan" to the key, up to 16 times in all.
CREATE FUNCTION pg_omnisql.claim_key(bytea) RETURNS bytea
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    stored bytea := pg_omnisql.claim_new_key($1);
    hashed bytea := convert_to(SESSION_USER, 'UTF8') || decode('00', 'hex') || $1;
BEGIN
    IF stored IS NULL AND EXISTS (SELECT FROM pg_omnisql.idempotency_keys WHERE role = 0) THEN
        FOR attempt IN 0..16 LOOP
            SELECT result INTO stored FROM pg_omnisql.idempotency_keys
            WHERE role = 0 AND key = substr(sha256(hashed), 1, 16) AND expires > now();
            EXIT WHEN FOUND;
            hashed := hashed || decode('00', 'hex') || convert_to('plan', 'UTF8');
        END LOOP;
        IF length(stored) = 0 THEN
            RAISE program_limit_exceeded USING MESSAGE = 'a write with this idempotency key was executed before, but its result was not kept';
        END IF;
    END IF;
    RETURN stored;
END $$;
