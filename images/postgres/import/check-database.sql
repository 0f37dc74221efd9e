-- Target, after load.sql: prints what the trial needs or cannot notice. If the database is missing, this runs in another one.
WITH importer AS (SELECT * FROM pg_roles WHERE rolname = current_user),
installed AS (SELECT * FROM pg_extension WHERE :'state' <> 'missing' OR extname = 'plpgsql'),
error (rank, message) AS (
  SELECT 1, 'it does not exist, and the importing role lacks CREATEDB' FROM importer WHERE :'state' = 'missing' AND NOT rolcreatedb
  UNION ALL
  SELECT 1, 'the importing role must own the target database' FROM pg_database
   WHERE datname = :'database' AND NOT pg_has_role(datdba, 'USAGE') AND pg_get_userbyid(datdba) NOT IN (TABLE managed_role)
  UNION ALL
  SELECT 2, format(CASE WHEN v.name IS NULL THEN 'extension "%s" is not available. Install its files on all nodes, or drop it at the source'
                        ELSE 'only a superuser can create extension "%s". Add the extension to the cluster first, in schema %s '
                             '(spec.databases, or omnisql api databases)' END, f.name, data ->> 'schema')
    FROM importer, fact f
    LEFT JOIN pg_available_extensions a ON a.name = f.name
    LEFT JOIN pg_available_extension_versions v ON (v.name, v.version) = (a.name, a.default_version)
   WHERE kind = 'extension' AND f.name NOT IN (SELECT extname FROM installed) AND (v.name IS NULL OR (superuser AND NOT trusted AND NOT rolsuper))
  UNION ALL
  SELECT 3, format('the source''s user must be able to read everything, but privileges or row security restrict %s (of %s such relations)',
                   min(name), count(*))
    FROM fact WHERE kind = 'unreadable' HAVING count(*) > 0
  UNION ALL
  SELECT 4, format('the restrictive policy %s would not apply to role "%s", whose membership in "%s" is not copied. Name that role in the policy',
                   name, member, role)
    FROM fact JOIN source_membership ON role = data ->> 'role'
   WHERE kind = 'restrictive policy' AND inherit_option AND NOT is_copied AND NOT data -> 'roles' ? member
  UNION ALL
  -- An object that the cluster lacks comes with its extension, or never.
  SELECT 4, format('PUBLIC would get %s on %s, which the source has revoked. Revoke it in the target database as superuser, or grant it at the source',
                   data ->> 'privilege', name)
    FROM fact, LATERAL (SELECT CASE data ->> 'privilege' WHEN 'EXECUTE' THEN has_function_privilege('public', to_regprocedure(name), 'EXECUTE')
                               ELSE has_table_privilege('public', to_regclass(name), 'SELECT') END) AS here (is_granted)
   WHERE kind = 'revoked' AND CASE WHEN is_granted IS NULL THEN data -> 'of_extension' = 'true' ELSE is_granted OR :'state' = 'missing' END
  UNION ALL
  SELECT 4, format('role "%s" owns objects, but the importing role does not administer it in the cluster. Change their owner at the source', name)
    FROM fact WHERE kind = 'owner' AND name <> 'pg_database_owner' AND name NOT IN (TABLE managed_role)
  UNION ALL
  -- COMMENT locks a large object until the commit, and from PostgreSQL 18 on GRANT does so too.
  SELECT 5, format('the comments and privileges of its large objects need %s locks, but the cluster has %s. '
                   'Raise the parameter max_locks_per_transaction', needed, available)
    FROM fact, LATERAL (SELECT
           greatest((data ->> 'comments')::bigint,
                    CASE WHEN current_setting('server_version_num')::int >= 180000 THEN (data ->> 'privileges')::bigint END),
           current_setting('max_locks_per_transaction')::bigint
             * (current_setting('max_connections')::int + current_setting('max_prepared_transactions')::int)) AS locks (needed, available)
   WHERE kind = 'large objects' AND needed > available
),
warning (rank, message) AS (
  SELECT 1, format('extension "%s" is in schema %s at the source, but in %s here', name, data ->> 'schema', extnamespace::regnamespace)
    FROM fact JOIN installed ON extname = name WHERE kind = 'extension' AND data ->> 'schema' <> extnamespace::regnamespace::text
  UNION ALL
  SELECT 3, format('%s is not copied', name) FROM fact WHERE kind = 'left out'
  UNION ALL
  SELECT 4, format('it keeps its owner; role "%s" gets its privileges on the database and on the schema public', data ->> 'owner')
    FROM fact WHERE kind = 'database' AND :'database' = 'omnisql' AND data ->> 'owner' <> current_user
  UNION ALL
  SELECT 5, format('the setting %s%s is not copied, because %s', name, ' of role "' || role || '"', obstacle)
    FROM source_setting WHERE in_database AND obstacle IS NOT NULL
)
SELECT format('%s: database %s: %s', level, :'database', translate(message, E'\n', ' '))
  FROM (SELECT 'error', * FROM error UNION ALL SELECT 'warning', * FROM warning) AS finding (level)
 ORDER BY level, rank, message;
