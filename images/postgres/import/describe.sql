-- Source, PostgreSQL 10 or newer: prints facts about the database and the roles, as rows (kind, JSON) for load.sql.
-- Columns that only newer versions have are read through to_jsonb. Objects of users have an OID from 16384.
BEGIN ISOLATION LEVEL REPEATABLE READ, READ ONLY;
SELECT oid AS database_oid, has_table_privilege('pg_authid', 'SELECT') AS reads_passwords FROM pg_database WHERE datname = current_database() \gset

COPY (
  WITH implicit AS (SELECT classid, objid FROM pg_depend WHERE deptype = 'e' OR (deptype = 'i' AND classid = 'pg_proc'::regclass)),
  relation AS (SELECT oid AS id, * FROM pg_class
                WHERE oid >= 16384 AND relkind IN ('r', 'p', 'v', 'm', 'f', 'S') AND relpersistence <> 't'
                  AND relnamespace::regnamespace::text <> 'information_schema' AND (tableoid, oid) NOT IN (TABLE implicit))
  SELECT 'database', jsonb_build_object('owner', pg_get_userbyid(datdba))
    FROM pg_database d WHERE oid = :database_oid
  UNION ALL
  SELECT 'extension', jsonb_build_object('name', extname, 'schema', extnamespace::regnamespace) FROM pg_extension
  UNION ALL
  SELECT 'unreadable', jsonb_build_object('name', id::regclass) FROM relation
   WHERE relkind IN ('r', 'S') AND (NOT has_table_privilege(id, 'SELECT') OR row_security_active(id))
  UNION ALL
  -- Such a policy applies to the roles that it names, and to their members.
  SELECT 'restrictive policy', jsonb_build_object('name', format('%I on %s', polname, polrelid::regclass), 'role', rolname,
           'roles', ARRAY(SELECT pg_get_userbyid(unnest(polroles))))
    FROM pg_policy, pg_roles r
   WHERE NOT polpermissive AND NOT r.rolsuper AND EXISTS (SELECT FROM unnest(polroles) AS named WHERE named <> 0 AND pg_has_role(r.oid, named, 'USAGE'))
  UNION ALL
  -- What everybody can use in a new database, and not here. It belongs to PostgreSQL or to an extension, so the import cannot revoke it.
  SELECT 'revoked', jsonb_build_object('name', name, 'privilege', privilege, 'of_extension', id >= 16384)
    FROM (SELECT tableoid, oid, oid::regprocedure::text, 'EXECUTE', proacl, acldefault('f', proowner) FROM pg_proc
          UNION ALL
          SELECT tableoid, oid, oid::regclass::text, 'SELECT', relacl, NULL FROM pg_class) AS object (catalog, id, name, privilege, acl, usual)
    LEFT JOIN pg_init_privs ON (classoid, objoid, objsubid) = (catalog, id, 0)
   WHERE acl IS NOT NULL AND (id < 16384 OR (catalog, id) IN (SELECT classid, objid FROM pg_depend WHERE deptype = 'e'))
     AND (0, privilege) IN (SELECT grantee, privilege_type FROM aclexplode(coalesce(initprivs, usual)))
     AND (0, privilege) NOT IN (SELECT grantee, privilege_type FROM aclexplode(nullif(acl, '{}')))
  UNION ALL
  SELECT 'large objects', jsonb_build_object(
           'comments', (SELECT count(*) FROM pg_description WHERE classoid = 'pg_largeobject'::regclass),
           'privileges', (SELECT count(lomacl) FROM pg_largeobject_metadata))
  UNION ALL
  SELECT 'left out', jsonb_build_object('name', name)
    FROM (SELECT format('publication %I', pubname) FROM pg_publication
          UNION SELECT format('subscription %I', subname) FROM pg_subscription WHERE subdbid = :database_oid
          UNION SELECT format('replication slot %I', slot_name) FROM pg_replication_slots WHERE datoid = :database_oid
          UNION SELECT format('prepared transaction %L', gid) FROM pg_prepared_xacts WHERE database = current_database()
          UNION SELECT format('the placement in tablespace %I', spcname) FROM relation JOIN pg_tablespace t ON t.oid = reltablespace
          UNION SELECT format('the security label of %s', pg_describe_object(classoid, objoid, objsubid)) FROM pg_seclabel
          UNION SELECT format('the content of the standby''s unlogged table %s', id::regclass) FROM relation
                 WHERE relkind = 'r' AND relpersistence = 'u' AND pg_is_in_recovery()) AS object (name)
  UNION ALL
  -- pg_shdepend omits what the source's initial superuser owns.
  SELECT 'owner', jsonb_build_object('name', pg_get_userbyid(id))
    FROM (SELECT refobjid FROM pg_shdepend WHERE dbid = :database_oid AND deptype = 'o'
             AND classid <> 'pg_extension'::regclass AND (classid, objid) NOT IN (TABLE implicit)
          UNION SELECT relowner FROM relation
          UNION SELECT proowner FROM pg_proc WHERE oid >= 16384 AND (tableoid, oid) NOT IN (TABLE implicit)
          UNION SELECT nspowner FROM pg_namespace WHERE nspname !~ '^(pg_|information_schema$)' AND (tableoid, oid) NOT IN (TABLE implicit)
          UNION SELECT datdba FROM pg_database WHERE oid = :database_oid) AS owner (id)
) TO STDOUT;

\if :reads_passwords
  \set role_catalog pg_authid
\else
  \set role_catalog pg_roles
\endif
COPY (
  SELECT 'role', to_jsonb(r) - 'rolpassword' - 'rolconfig' || jsonb_build_object(
           'comment', shobj_description(oid, 'pg_authid'),
           'verifier', substring(rolpassword FROM '^SCRAM-SHA-256[$].*'),
           'password', CASE WHEN NOT :'reads_passwords' THEN 'hidden' WHEN rolpassword IS NULL THEN 'none'
                            WHEN rolpassword LIKE 'SCRAM-%' THEN 'scram' ELSE 'md5' END)
    FROM :role_catalog r WHERE rolname !~ '^pg_'
  UNION ALL
  SELECT 'membership', jsonb_build_object('role', pg_get_userbyid(roleid), 'member', rolname, 'admin_option', bool_or(admin_option),
           'inherit_option', bool_or(coalesce((to_jsonb(m) ->> 'inherit_option')::boolean, rolinherit)),
           'set_option', bool_or(coalesce((to_jsonb(m) ->> 'set_option')::boolean, true)))
    FROM pg_auth_members m JOIN pg_roles r ON r.oid = member WHERE rolname !~ '^pg_' GROUP BY roleid, rolname
  UNION ALL
  SELECT 'setting', jsonb_build_object('role', pg_get_userbyid(nullif(setrole, 0)), 'in_database', setdatabase <> 0,
           'name', lower(option_name), 'value', option_value)
    FROM pg_db_role_setting, pg_options_to_table(setconfig) WHERE setdatabase IN (0, :database_oid)
  UNION ALL
  SELECT 'schema', jsonb_build_object('name', nspname, 'owner', pg_get_userbyid(nspowner)) FROM pg_namespace WHERE nspname !~ '^pg_'
  UNION ALL
  SELECT 'database privilege', jsonb_build_object('name', privilege_type, 'grantable', is_grantable,
           'grantee', coalesce(pg_get_userbyid(nullif(grantee, 0)), 'public'))
    FROM pg_database d, aclexplode(coalesce(datacl, acldefault('d', datdba))) WHERE d.oid = :database_oid
) TO STDOUT;
COMMIT;
