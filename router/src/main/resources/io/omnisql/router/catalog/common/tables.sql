-- The schema omnisql, and which tables are the clients' and which of those are sharded.

CREATE SCHEMA omnisql;
GRANT USAGE ON SCHEMA omnisql TO PUBLIC;

-- Tables with the same distribution have the same ranges.
CREATE TABLE omnisql.sharded_table (
  id bigint PRIMARY KEY,
  relation regclass NOT NULL UNIQUE,
  key smallint NOT NULL,
  distribution bigint NOT NULL
);
GRANT SELECT ON omnisql.sharded_table TO PUBLIC;

CREATE FUNCTION omnisql.register(new_relation regclass, key_name name, new_id bigint, new_distribution bigint) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  owner oid := (SELECT relowner FROM pg_class WHERE oid = new_relation);
BEGIN
  IF pg_has_role(session_user, owner, 'MEMBER') IS NOT TRUE THEN
    RAISE insufficient_privilege USING MESSAGE = format('must be owner of table %s', new_relation);
  END IF;
  PERFORM omnisql.unsupported('tables that are sharded together must have the same owner', 'Use ALTER TABLE ... OWNER TO.')
  FROM omnisql.sharded_table t JOIN pg_class c ON c.oid = t.relation
  WHERE t.distribution = new_distribution AND c.relowner <> owner;
  INSERT INTO omnisql.sharded_table
  SELECT new_id, new_relation, attnum, new_distribution FROM pg_attribute WHERE attrelid = new_relation AND attname = key_name;
END $$;

CREATE FUNCTION omnisql.run_all(statements text[]) RETURNS void LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  statement text;
BEGIN
  FOREACH statement IN ARRAY statements LOOP
    EXECUTE statement;
  END LOOP;
END $$;

-- The tables of clients, without their ranges.
CREATE VIEW omnisql.client_table AS
SELECT c.oid::regclass AS relation, n.nspname, c.relname, c.relkind, c.relrowsecurity,
       c.relhasrules OR EXISTS (SELECT FROM pg_trigger WHERE tgrelid = c.oid AND tgtype & 1 = 0 AND tgtype & 28 <> 0) AS has_statement_actions
FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
WHERE c.oid >= 16384 AND c.relkind IN ('r', 'p') AND c.relpersistence <> 't'
  AND n.nspname NOT IN ('omnisql', 'omnisql_ranges', 'pg_omnisql')
  AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e');
