-- Target, after the objects and privileges: writes to the file "view-warnings" which views their owners cannot read. PostgreSQL checks that only
-- when a view is used, and a superuser of the source needed no privileges.
SET LOCAL row_security = on;
CREATE TEMP TABLE unreadable_view (name text, owner text, cause text) ON COMMIT DROP;
DO $$
DECLARE
  v record;
BEGIN
  FOR v IN SELECT oid::regclass AS name, relowner::regrole AS owner FROM pg_class c
            WHERE relkind = 'v' AND oid >= 16384 AND relpersistence <> 't' AND pg_has_role(relowner, 'SET')
              AND has_table_privilege(relowner, oid, 'SELECT') AND has_schema_privilege(relowner, relnamespace, 'USAGE')
              AND NOT EXISTS (SELECT FROM pg_options_to_table(reloptions)
                               WHERE CASE option_name WHEN 'security_invoker' THEN option_value::boolean END)
  LOOP
    BEGIN
      EXECUTE format('SET LOCAL ROLE %s; EXPLAIN TABLE %s; RESET ROLE', v.owner, v.name);
    EXCEPTION
      WHEN insufficient_privilege THEN INSERT INTO pg_temp.unreadable_view VALUES (v.name, v.owner, SQLERRM);
      -- The planner calls functions, which may need the application's settings or rows. That says nothing about privileges.
      WHEN OTHERS THEN NULL;
    END;
  END LOOP;
END $$;

\cd :work
\o view-warnings
SELECT translate(format('warning: database %s: view %s will fail until its owner %s has the privileges: %s', :'database', name, owner, cause), E'\n', ' ')
  FROM pg_temp.unreadable_view ORDER BY name;
\o
