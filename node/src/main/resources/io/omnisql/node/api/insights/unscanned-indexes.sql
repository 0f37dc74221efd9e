-- The largest indexes that this server has never scanned, and that no constraint and no publication needs.
-- The indexes of partitions count as the one of their partitioned table, because only that can be dropped.
-- The query locks none of them, so the sizes are those of the last VACUUM or ANALYZE.
WITH RECURSIVE part (root, member) AS (
    SELECT oid, oid FROM pg_class WHERE relkind IN ('i', 'I') AND NOT relispartition AND relpersistence <> 't' AND oid >= 16384
    UNION ALL
    SELECT root, inhrelid FROM part JOIN pg_inherits ON inhparent = member
), unscanned AS (
    SELECT root, sum(greatest(relpages, 0))::bigint * current_setting('block_size')::bigint AS bytes,
           (array_agg(pg_relation_filepath(member) ORDER BY member) FILTER (WHERE relkind = 'i'))[1] AS first_file
    FROM part JOIN pg_class ON oid = member JOIN pg_index ON indexrelid = member
    GROUP BY root
    HAVING bool_and(pg_stat_get_numscans(member) = 0 AND indisvalid AND NOT (indisunique OR indisexclusion OR indisreplident))
)
SELECT root::bigint, format('%I.%I', nspname, i.relname), format('%I.%I', nspname, t.relname), bytes, first_file
FROM unscanned JOIN pg_index ON indexrelid = root JOIN pg_class i ON i.oid = root JOIN pg_class t ON t.oid = indrelid
     JOIN pg_namespace n ON n.oid = i.relnamespace
WHERE first_file IS NOT NULL AND nspname !~ '^(pg_|omnisql$)'
  AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = indrelid AND deptype = 'e')
ORDER BY bytes DESC, root LIMIT ?
