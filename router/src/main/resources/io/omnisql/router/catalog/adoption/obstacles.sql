-- What a cluster with data has that a sharded database cannot have, for Adoption.
SELECT pg_describe_object(tableoid, oid, 0) FROM (
    SELECT tableoid, oid FROM pg_class WHERE relkind = 'f'
    UNION ALL SELECT tableoid, oid FROM pg_publication
    UNION ALL SELECT tableoid, oid FROM pg_subscription WHERE subdbid = (SELECT oid FROM pg_database WHERE datname = current_database())
    UNION ALL SELECT tableoid, oid FROM pg_user_mapping
    UNION ALL SELECT tableoid, oid FROM pg_namespace WHERE nspname IN ('omnisql', 'omnisql_ranges', 'omnisql_adoption') AND nspowner <> current_user::regrole
    UNION ALL SELECT tableoid, oid FROM pg_authid WHERE rolname = 'omnisql_adoption') AS objects
UNION ALL
SELECT 'invalid index ' || indexrelid::regclass FROM pg_index WHERE NOT indisvalid
UNION ALL
-- A dump puts the inherited columns first, so SELECT * and INSERT would mean other columns across groups.
SELECT format('table %s with its columns in another order than it inherits them', attrelid::regclass)
FROM pg_attribute a JOIN pg_class c ON c.oid = attrelid, LATERAL (
    SELECT min(ARRAY[inhseqno, p.attnum]) FROM pg_inherits JOIN pg_attribute p ON p.attrelid = inhparent
    WHERE inhrelid = c.oid AND p.attname = a.attname) AS inherited (place)
WHERE c.oid IN (SELECT inhrelid FROM pg_inherits) AND NOT relispartition AND relpersistence <> 't' AND attnum > 0 AND NOT attisdropped
GROUP BY attrelid HAVING array_agg(attnum ORDER BY attnum) <> array_agg(attnum ORDER BY place, attnum)
UNION ALL
SELECT 'a superuser as the owner of the database' FROM pg_database JOIN pg_roles r ON r.oid = datdba WHERE datname = current_database() AND rolsuper
ORDER BY 1 LIMIT 20
