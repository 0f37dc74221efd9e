-- What a group does at the end of each change of the schema or the map.

-- Runs after each change of the schema. It executes nothing that evaluates a client's expression.
CREATE OR REPLACE FUNCTION omnisql.protect() RETURNS void LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  self omnisql.identity := (SELECT i FROM omnisql.identity i);
BEGIN
  DELETE FROM omnisql.sharded_table WHERE NOT EXISTS (SELECT FROM pg_class WHERE oid = relation);
  PERFORM FROM omnisql.permit_key FOR SHARE;
    PERFORM omnisql.guard_references();
    PERFORM omnisql.unsupported(format('this router cannot keep the copies of reference table %s equal', relation), 'Upgrade it.')
    FROM omnisql.altered_reference;
    IF self.number <> 1 THEN
    PERFORM omnisql.guard(relation, 0, 1) FROM unnest(ARRAY(
      SELECT relation FROM omnisql.client_table
      WHERE relkind = 'r' AND relation NOT IN (TABLE omnisql.reference_tables)
              AND NOT EXISTS (SELECT FROM pg_trigger WHERE tgrelid = relation AND tgname = 'omnisql_guard'))) AS relation;
  END IF;
  PERFORM omnisql.run_all(ARRAY(
    SELECT format('ALTER TABLE ONLY %s ENABLE TRIGGER %I', tgrelid::regclass, tgname)
    FROM pg_trigger WHERE tgfoid = 'omnisql.refuse_write'::regproc AND tgenabled <> 'O'));
  PERFORM omnisql.check_ranges();
  PERFORM omnisql.guard_keys();
  PERFORM omnisql.guard_materialized_views();
  PERFORM omnisql.adapt_triggers();
  PERFORM omnisql.copy_rights();
  PERFORM omnisql.divide_sequences(self.sequence_block);
END $$;

CREATE OR REPLACE FUNCTION omnisql.store_layout(layout jsonb) RETURNS void LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
  SELECT omnisql.check_new_members(layout -> 'members');
    DELETE FROM omnisql.range;
  DELETE FROM omnisql.member;
  INSERT INTO omnisql.member SELECT * FROM jsonb_to_recordset(layout -> 'members') AS (number int, state text, "sequenceBlock" int);
  INSERT INTO omnisql.range
  SELECT id, distribution, position, lower, upper, "group"
  FROM ROWS FROM (jsonb_to_recordset(layout -> 'ranges') AS (id bigint, distribution bigint, lower text, upper text, "group" int))
    WITH ORDINALITY AS r (id, distribution, lower, upper, "group", position);
  UPDATE omnisql.identity SET version = (layout ->> 'version')::bigint, next_id = (layout ->> 'nextId')::bigint;
$$;
