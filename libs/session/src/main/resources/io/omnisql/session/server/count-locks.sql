-- pg_locks does not say how often a session has taken a lock. So this unlocks until that fails, and locks as often again.
-- Meanwhile a lock of the transaction keeps others out. The caller must have set search_path to pg_catalog.
WITH held AS MATERIALIZED (
  SELECT classid::int8 << 32 | objid::int8 AS key, classid::int4 AS high, objid::int4 AS low, objsubid = 2 AS pair, mode = 'ShareLock' AS shared
  FROM pg_lock_status() WHERE locktype = 'advisory' AND pid = pg_backend_pid() AND granted)
SELECT convert_to(concat_ws(' ', 'advisory_locks', key, pair, shared, (
  SELECT count(*) FROM generate_series(1, released.times) WHERE CASE
    WHEN pair AND shared THEN pg_try_advisory_lock_shared(high, low) WHEN pair THEN pg_try_advisory_lock(high, low)
    WHEN shared THEN pg_try_advisory_lock_shared(key) ELSE pg_try_advisory_lock(key) END)), 'UTF8')
FROM held, LATERAL (
  WITH RECURSIVE steps (step) AS (
    SELECT 0 WHERE CASE
      WHEN pair AND shared THEN pg_try_advisory_xact_lock_shared(high, low) WHEN pair THEN pg_try_advisory_xact_lock(high, low)
      WHEN shared THEN pg_try_advisory_xact_lock_shared(key) ELSE pg_try_advisory_xact_lock(key) END
    UNION ALL
    SELECT step + 1 FROM steps WHERE CASE WHEN step = $COUNT_MAX THEN false
      WHEN pair AND shared THEN pg_advisory_unlock_shared(high, low) WHEN pair THEN pg_advisory_unlock(high, low)
      WHEN shared THEN pg_advisory_unlock_shared(key) ELSE pg_advisory_unlock(key) END)
  SELECT max(step) AS times FROM steps) AS released
WHERE (SELECT count(*) FROM held) <= $LOCKS_MAX
