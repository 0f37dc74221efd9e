-- Gives the cluster what a new one gets at its bootstrap.

GRANT SET ON PARAMETER omnisql.read_level, omnisql.not_before, omnisql.max_staleness, omnisql.timeout, omnisql.idempotency_key,
    omnisql.pinning TO PUBLIC;

-- The settings of a node that joined later may name another first role. But only that role was allowed to create schemas.
DO $$
DECLARE
    first_role regrole := (
        SELECT min(privilege.grantee) FROM pg_database d, aclexplode(d.datacl) privilege
        WHERE d.datname = current_database() AND privilege.privilege_type = 'CREATE' AND privilege.grantee NOT IN (0, d.datdba));
BEGIN
    IF first_role IS NOT NULL THEN
        EXECUTE format('ALTER ROLE %s CREATEDB', first_role);
        EXECUTE format('ALTER DATABASE %I OWNER TO %s', current_database(), first_role);
        IF EXISTS (SELECT FROM pg_namespace WHERE nspname = 'public' AND nspowner = first_role) THEN
            ALTER SCHEMA public OWNER TO pg_database_owner;
        END IF;
    END IF;
END $$;
