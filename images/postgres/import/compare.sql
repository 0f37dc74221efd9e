-- Target: counts the rows, compares them with the file "source-counts", and writes the result to the file "comparison".
\cd :work

-- Row security and revoked privileges can hide rows even from their owner.
SAVEPOINT counting;
SELECT format('ALTER TABLE ONLY %1$s NO FORCE ROW LEVEL SECURITY; GRANT SELECT ON %1$s TO CURRENT_USER', oid::regclass)
  FROM pg_class
 WHERE relkind = 'r' AND relpersistence <> 't' AND pg_has_role(relowner, 'USAGE') AND (relforcerowsecurity OR NOT has_table_privilege(oid, 'SELECT')) \gexec
\o target-counts
\i :count_script
\o
ROLLBACK TO counting;
RELEASE counting;

CREATE TEMP TABLE source_count (nspname text, relname text, at_source bigint) ON COMMIT DROP;
CREATE TEMP TABLE target_count (nspname text, relname text, at_target bigint) ON COMMIT DROP;
\copy source_count FROM 'source-counts'
\copy target_count FROM 'target-counts'
CREATE TEMP TABLE difference ON COMMIT DROP AS
SELECT * FROM source_count FULL JOIN target_count USING (nspname, relname) WHERE at_source IS DISTINCT FROM at_target;

\o comparison
SELECT format('error: database %s: the row counts of %I.%I differ: source=%s target=%s',
              :'database', nspname, relname, coalesce(at_source::text, 'missing'), coalesce(at_target::text, 'missing'))
  FROM difference ORDER BY nspname, relname;
SELECT format('database %s: the row counts are equal: tables=%s rows=%s', :'database', count(*), coalesce(sum(at_target), 0))
  FROM target_count WHERE nspname <> 'pg_catalog' HAVING NOT EXISTS (TABLE difference);
\o

SELECT EXISTS (TABLE difference) AS refuses \gset
\if :refuses
  DO $$ BEGIN RAISE 'the row counts of database % differ, so it stays empty. Stop the writes at the source', current_database(); END $$;
\endif
