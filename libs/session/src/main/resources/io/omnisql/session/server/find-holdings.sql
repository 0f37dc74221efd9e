SELECT pg_catalog.convert_to(holding, 'UTF8') FROM (
  SELECT 'temporary_objects'::pg_catalog.text
  WHERE EXISTS (SELECT FROM pg_catalog.pg_depend WHERE refobjid OPERATOR(pg_catalog.=) pg_catalog.pg_my_temp_schema()
      AND refclassid OPERATOR(pg_catalog.=) 'pg_catalog.pg_namespace'::pg_catalog.regclass)
    OR EXISTS (SELECT FROM pg_catalog.pg_get_replication_slots() WHERE temporary AND active_pid OPERATOR(pg_catalog.=) pg_catalog.pg_backend_pid())
  UNION ALL
  SELECT 'held_cursors' WHERE EXISTS (SELECT FROM pg_catalog.pg_cursor() WHERE is_holdable)
  UNION ALL
  SELECT 'advisory_locks' WHERE EXISTS (SELECT FROM pg_catalog.pg_lock_status()
    WHERE locktype OPERATOR(pg_catalog.=) 'advisory' AND pid OPERATOR(pg_catalog.=) pg_catalog.pg_backend_pid())
  UNION ALL
  (SELECT pg_catalog.concat('listener ', channel) FROM pg_catalog.pg_listening_channels() AS channel LIMIT $CHANNELS_MAX OPERATOR(pg_catalog.+) 1)
) AS holdings (holding)
