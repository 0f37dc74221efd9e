-- The objects from which stored-code.sql reads, as pairs of an id and a version, and their digest. The pairs are null if the digest is $1.
-- Plain temporary tables and ANALYZE change the catalog's version, but none of these.
SELECT %s, encode(sha256(pairs), 'hex')::bytea, CASE WHEN encode(sha256(pairs), 'hex')::bytea <> $1 THEN pairs END FROM (
  SELECT string_agg(oidsend(id) || version, '') AS pairs FROM (
    SELECT 0::oid, int4send(current_setting('server_version_num')::int)
    UNION ALL SELECT oid, xidsend(xmin) FROM pg_proc WHERE oid >= 16384
    UNION ALL SELECT oid, xidsend(xmin) FROM pg_rewrite WHERE oid >= 16384
    UNION ALL SELECT oid, xidsend(xmin) FROM pg_policy
    UNION ALL SELECT oid, xidsend(xmin) FROM pg_trigger WHERE NOT tgisinternal
    UNION ALL SELECT oid, xidsend(xmin) FROM pg_attrdef
    UNION ALL SELECT oid, xidsend(xmin) FROM pg_constraint WHERE contype IN ('c', 'f')
    UNION ALL SELECT oid, xidsend(xmin) FROM pg_type WHERE oid >= 16384 AND typtype IN ('d', 'e', 'r')
    UNION ALL SELECT inhrelid, xidsend(xmin) FROM pg_inherits
    UNION ALL SELECT objid, xidsend(xmin) FROM pg_depend WHERE refclassid IN ('pg_proc'::regclass, 'pg_extension'::regclass)
    UNION ALL SELECT oid, xidsend(xmin) FROM pg_namespace WHERE nspname !~ '^pg_'
    UNION ALL SELECT oid, xidsend(xmin) FROM pg_class WHERE oid >= 16384 AND (relkind IN ('r', 'p', 'v', 'm', 'f', 'c') OR relpersistence = 'u')
      AND (relpersistence <> 't' OR relhastriggers OR relhasrules OR relrowsecurity OR relchecks > 0 OR oid IN (SELECT adrelid FROM pg_attrdef))
    -- A user's type with the name of a built-in one concerns all functions of PL/pgSQL.
    UNION ALL SELECT l.oid, int4send(hashtext(own.typname)) FROM pg_language l, pg_type built_in JOIN pg_type own USING (typname)
      WHERE lanname = 'plpgsql' AND built_in.oid < 16384 AND built_in.typnamespace = 'pg_catalog'::regnamespace AND own.oid >= 16384
  ) AS object (id, version)) AS listing
