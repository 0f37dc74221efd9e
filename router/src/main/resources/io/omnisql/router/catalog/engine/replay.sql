-- What the replay of the history needs. In this copy of the schema no table has rows or is partitioned by its shard key.
-- A reference table is like any other table of group 1.

CREATE FUNCTION omnisql.partition_table(old regclass, key name, id bigint, distribution bigint) RETURNS text[] LANGUAGE sql AS $$
  SELECT omnisql.register(old, key, id, distribution);
  SELECT '{}'::pg_catalog.text[];
$$;

-- Roles log in here for the router's own purposes. The router and the groups decide who may connect.
CREATE FUNCTION omnisql.admit_all() RETURNS void LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
  SELECT omnisql.run_all(ARRAY(
    SELECT format('ALTER ROLE %I LOGIN CONNECTION LIMIT -1', rolname) FROM pg_roles WHERE oid >= 16384 AND (NOT rolcanlogin OR rolconnlimit >= 0)))
$$;

CREATE TABLE omnisql.reference_table (relation regclass PRIMARY KEY);
GRANT SELECT ON omnisql.reference_table TO PUBLIC;

CREATE FUNCTION omnisql.note_references(tables regclass[], is_shared boolean) RETURNS void LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
    DELETE FROM omnisql.reference_table USING pg_class WHERE oid = relation AND oid = ANY (tables) AND pg_has_role(session_user, relowner, 'MEMBER');
    INSERT INTO omnisql.reference_table SELECT oid FROM pg_class WHERE is_shared AND oid = ANY (tables) AND pg_has_role(session_user, relowner, 'MEMBER');
$$;
