-- Copies the roles from one server to another.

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
