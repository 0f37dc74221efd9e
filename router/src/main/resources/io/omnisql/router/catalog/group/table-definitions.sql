-- Carries the definitions of a table over to the partitioned one that replaces it.

-- The statements that give a new table of the same name all that LIKE does not copy, and that lead views and foreign keys to it.
CREATE OR REPLACE FUNCTION omnisql.definitions(old regclass) RETURNS text[] LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
  SELECT omnisql.unsupported(format('this router cannot shard reference table %s', old), 'Upgrade it.') FROM omnisql.reference_table WHERE relation = old;
  SELECT omnisql.check_not_materialized(ARRAY[old]);
  SELECT ARRAY(SELECT statement FROM (
    SELECT CASE contype WHEN 'f' THEN 3 ELSE 1 END, format('ALTER TABLE %s ADD CONSTRAINT %I %s', conrelid::regclass, conname, pg_get_constraintdef(oid))
    FROM pg_constraint WHERE conparentid = 0 AND (conrelid = old AND contype IN ('p', 'u', 'x', 'f', 'c') OR confrelid = old)
    UNION ALL
    SELECT 2, pg_get_indexdef(indexrelid) FROM pg_index
    WHERE indrelid = old AND NOT EXISTS (SELECT FROM pg_constraint WHERE conindid = indexrelid AND contype <> 'f')
    UNION ALL
    SELECT 4, pg_get_triggerdef(oid) || CASE tgenabled WHEN 'O' THEN '' ELSE format('; ALTER TABLE %s %s TRIGGER %I', old,
      CASE tgenabled WHEN 'D' THEN 'DISABLE' WHEN 'R' THEN 'ENABLE REPLICA' ELSE 'ENABLE ALWAYS' END, tgname) END
    FROM pg_trigger WHERE tgrelid = old AND NOT tgisinternal AND tgfoid <> 'omnisql.refuse_write'::regproc
    UNION ALL
    SELECT 4, format('CREATE POLICY %I ON %s AS %s FOR %s TO %s %s %s', policyname, old, permissive, cmd,
      (SELECT string_agg(quote_ident(role), ', ') FROM unnest(roles) AS role), 'USING (' || qual || ')', 'WITH CHECK (' || with_check || ')')
    FROM pg_policies WHERE format('%I.%I', schemaname, tablename) = old::text
    UNION ALL
    SELECT 4, format('ALTER TABLE %s %s ROW LEVEL SECURITY', old, word)
    FROM pg_class, unnest(ARRAY[relrowsecurity, relforcerowsecurity], '{ENABLE,FORCE}'::text[]) AS mode (has, word) WHERE oid = old AND has
    UNION ALL
    SELECT 4, format('GRANT %s %s ON %s TO %s %s', privilege, columns, old, grantee, CASE WHEN is_grantable THEN 'WITH GRANT OPTION' END)
    FROM omnisql.rights(old)
    UNION ALL
    SELECT 4, format('DROP STATISTICS %1$s; %2$s; ALTER STATISTICS %1$s SET STATISTICS %3$s',
                     format('%s.%I', stxnamespace::regnamespace, stxname), pg_get_statisticsobjdef(oid), coalesce(stxstattarget, -1))
    FROM pg_statistic_ext WHERE stxrelid = old AND stxnamespace <> 'omnisql_ranges'::regnamespace
    UNION ALL
    SELECT 4, format('COMMENT ON TABLE %s IS %L', old, obj_description(old, 'pg_class'))
    UNION ALL
    SELECT 5, format('CREATE OR REPLACE VIEW %s %s AS %s', v.oid::regclass, 'WITH (' || array_to_string(reloptions, ', ') || ')', pg_get_viewdef(v.oid))
    FROM pg_class v WHERE relkind = 'v' AND EXISTS (
      SELECT FROM pg_rewrite r JOIN pg_depend ON classid = 'pg_rewrite'::regclass AND objid = r.oid WHERE ev_class = v.oid AND refobjid = old)
  ) AS statements (rank, statement) ORDER BY rank)
$$;
