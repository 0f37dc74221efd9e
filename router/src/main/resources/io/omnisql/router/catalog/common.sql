-- What every group and a router's own PostgreSQL have in common.

CREATE SCHEMA omnisql;
GRANT USAGE ON SCHEMA omnisql TO PUBLIC;

-- Tables with the same distribution have the same ranges.
CREATE TABLE omnisql.sharded_table (
  id bigint PRIMARY KEY,
  relation regclass NOT NULL UNIQUE,
  key smallint NOT NULL,
  distribution bigint NOT NULL
);
GRANT SELECT ON omnisql.sharded_table TO PUBLIC;

CREATE FUNCTION omnisql.register(new_relation regclass, key_name name, new_id bigint, new_distribution bigint) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  owner oid := (SELECT relowner FROM pg_class WHERE oid = new_relation);
BEGIN
  IF pg_has_role(session_user, owner, 'MEMBER') IS NOT TRUE THEN
    RAISE insufficient_privilege USING MESSAGE = format('must be owner of table %s', new_relation);
  END IF;
  PERFORM omnisql.unsupported('tables that are sharded together must have the same owner', 'Use ALTER TABLE ... OWNER TO.')
  FROM omnisql.sharded_table t JOIN pg_class c ON c.oid = t.relation
  WHERE t.distribution = new_distribution AND c.relowner <> owner;
  INSERT INTO omnisql.sharded_table
  SELECT new_id, new_relation, attnum, new_distribution FROM pg_attribute WHERE attrelid = new_relation AND attname = key_name;
END $$;

CREATE FUNCTION omnisql.run_all(statements text[]) RETURNS void LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  statement text;
BEGIN
  FOREACH statement IN ARRAY statements LOOP
    EXECUTE statement;
  END LOOP;
END $$;

-- The tables of clients, without their ranges.
CREATE VIEW omnisql.client_table AS
SELECT c.oid::regclass AS relation, n.nspname, c.relname, c.relkind, c.relrowsecurity,
       c.relhasrules OR EXISTS (SELECT FROM pg_trigger WHERE tgrelid = c.oid AND tgtype & 1 = 0 AND tgtype & 28 <> 0) AS has_statement_actions
FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
WHERE c.oid >= 16384 AND c.relkind IN ('r', 'p') AND c.relpersistence <> 't'
  AND n.nspname NOT IN ('omnisql', 'omnisql_ranges', 'pg_omnisql')
  AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e');

-- The ordinary roles, without passwords. The admin API changes roles too, so the history of statements alone does not describe them.
CREATE FUNCTION omnisql.roles() RETURNS jsonb LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
  SELECT jsonb_build_object(
    'owner', (SELECT pg_get_userbyid(datdba) FROM pg_database WHERE datname = current_database()),
    'roles', (
      SELECT coalesce(jsonb_object_agg(rolname, (
        SELECT string_agg(CASE WHEN has THEN word ELSE 'NO' || word END, ' ')
        FROM unnest(ARRAY[rolcanlogin, rolcreatedb, rolcreaterole, rolinherit, rolreplication, rolbypassrls],
                    '{LOGIN,CREATEDB,CREATEROLE,INHERIT,REPLICATION,BYPASSRLS}'::text[]) AS attribute (has, word))), '{}')
      FROM pg_roles WHERE oid >= 16384 AND NOT rolsuper),
    'memberships', (
      SELECT coalesce(jsonb_agg(jsonb_build_object(
        'grant', format('GRANT %s TO %s WITH ADMIN %s, INHERIT %s, SET %s GRANTED BY %s', roleid::regrole, member::regrole,
                        admin_option::text, inherit_option::text, set_option::text, grantor::regrole),
        'revoke', format('REVOKE %s FROM %s GRANTED BY %s CASCADE', roleid::regrole, member::regrole, grantor::regrole)) ORDER BY m.oid), '[]')
      FROM pg_auth_members m
      WHERE member >= 16384 AND NOT EXISTS (SELECT FROM pg_roles r WHERE r.oid IN (roleid, member) AND r.rolsuper)))
$$;

-- Adds what omnisql.roles() had on another server. If is_exact, it also removes the rest, as far as nothing depends on it.
CREATE FUNCTION omnisql.copy_roles(wanted jsonb, is_exact boolean) RETURNS void LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  found jsonb := omnisql.roles();
  role text;
BEGIN
  PERFORM omnisql.run_all(ARRAY(
    SELECT format('%s ROLE %I %s', CASE WHEN found -> 'roles' ? key THEN 'ALTER' ELSE 'CREATE' END, key, value)
    FROM jsonb_each_text(wanted -> 'roles') WHERE value IS DISTINCT FROM found -> 'roles' ->> key));
  PERFORM omnisql.run_all(ARRAY(
    SELECT value ->> 'revoke' FROM jsonb_array_elements(found -> 'memberships') WHERE is_exact AND NOT wanted -> 'memberships' @> jsonb_build_array(value)));
  found := omnisql.roles();
  PERFORM omnisql.run_all(ARRAY(
    SELECT value ->> 'grant' FROM jsonb_array_elements(wanted -> 'memberships') WHERE NOT found -> 'memberships' @> jsonb_build_array(value)));
  PERFORM omnisql.run_all(ARRAY(
    SELECT format('ALTER DATABASE %I OWNER TO %I', datname, wanted ->> 'owner')
    FROM pg_database WHERE datname IN ('omnisql', current_database()) AND pg_get_userbyid(datdba) <> wanted ->> 'owner'));
  FOR role IN SELECT key FROM jsonb_each(found -> 'roles') WHERE is_exact AND NOT wanted -> 'roles' ? key LOOP
    BEGIN
      EXECUTE format('DROP ROLE %I', role);
    EXCEPTION WHEN dependent_objects_still_exist THEN
      RAISE WARNING 'role "%" stays, because objects depend on it', role;
    END;
  END LOOP;
END $$;
REVOKE ALL ON FUNCTION omnisql.copy_roles FROM PUBLIC;
