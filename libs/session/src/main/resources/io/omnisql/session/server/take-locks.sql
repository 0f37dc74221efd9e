-- Returns a row for each lock that another session has. The caller must have set search_path to pg_catalog.
SELECT true
FROM unnest(string_to_array(convert_from($1, 'UTF8'), ',')) AS entry,
  LATERAL (SELECT split_part(entry, ' ', 1)::int8, split_part(entry, ' ', 2)::bool, split_part(entry, ' ', 3)::bool, split_part(entry, ' ', 4)::int4)
    AS lock (key, pair, shared, times),
  LATERAL (SELECT (key >> 32)::int4, (key << 32 >> 32)::int4) AS halves (high, low)
WHERE times <> (SELECT count(*) FROM generate_series(1, times) WHERE CASE
  WHEN pair AND shared THEN pg_try_advisory_lock_shared(high, low) WHEN pair THEN pg_try_advisory_lock(high, low)
  WHEN shared THEN pg_try_advisory_lock_shared(key) ELSE pg_try_advisory_lock(key) END)
