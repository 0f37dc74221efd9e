-- Target, after load.sql: prints how the roles would differ from those of the source.
SELECT 'error: the importing role needs CREATEROLE and CREATEDB to import roles. Import as the first role'
  FROM pg_roles WHERE rolname = current_user AND NOT (rolcreaterole AND rolcreatedb);

-- A role that exists may come from an earlier run, so it gets the warnings of a new one unless the difference is gone.
WITH warning (role, message) AS (
  SELECT rolname, message FROM source_role s LEFT JOIN pg_roles t USING (rolname), LATERAL (VALUES
      (rolname = current_user, 'it is the importing role, so it keeps the password that it has in the cluster, and administers all imported roles'),
      (NOT is_new AND rolname <> current_user, 'it exists in the cluster, and keeps the password and attributes that it has there'),
      (rolname <> current_user AND password = 'md5', 'its MD5 password is not copied. Set it again with password_encryption = ''scram-sha-256'''),
      (rolname <> current_user AND s.rolcanlogin AND password = 'hidden',
        'its password is not copied, because the source''s user cannot read pg_authid'),
      (rolname <> current_user AND s.rolcanlogin AND password = 'none',
        'it has no password at the source. Without one it can log in only with a certificate'),
      (s.rolsuper AND t.rolsuper IS NOT TRUE, 'it becomes an ordinary role. Its views and SECURITY DEFINER functions may need privileges'),
      (rolname = 'postgres' AND t.rolsuper IS NOT TRUE, 'rename it before you enable the cluster''s superuser'),
      (NOT s.rolsuper AND s.rolbypassrls AND t.rolbypassrls IS NOT TRUE, 'BYPASSRLS is not copied, so row security applies to it'),
      (NOT s.rolsuper AND s.rolreplication AND t.rolreplication IS NOT TRUE,
        'REPLICATION is not copied. Set it afterwards (spec.roles, or omnisql api roles)')
    ) AS difference (applies, message)
   WHERE applies
  UNION ALL
  SELECT member, format('its membership in "%s" is not copied%s', role,
           CASE WHEN role ~ '^pg_' THEN '. Set memberOf afterwards (spec.roles, or omnisql api roles)'
                WHEN role = current_user THEN ', because that is the importing role'
                ELSE ', because the importing role does not administer both' END)
    FROM source_membership WHERE NOT is_copied
  UNION ALL
  SELECT role, format('the setting %s is not copied, because %s', name, obstacle) FROM source_setting WHERE NOT in_database AND obstacle IS NOT NULL
)
SELECT translate(format('warning: %s: %s', coalesce('role ' || role, 'all roles'), message), E'\n', ' ') FROM warning ORDER BY role, message;
