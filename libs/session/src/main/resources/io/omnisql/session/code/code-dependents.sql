-- The objects $1 and all that depend on them. Their rows in stored-code.sql may have the names of the former.
WITH RECURSIVE affected (id) AS (
  SELECT unnest($1::oid[])
  UNION SELECT objid FROM affected JOIN pg_depend ON refobjid = id
    AND refclassid = ANY ('{pg_class, pg_proc, pg_namespace, pg_language, pg_foreign_data_wrapper, pg_foreign_server}'::regclass[]::oid[]))
SELECT coalesce(string_agg(oidsend(id), ''), '') FROM affected
