-- The tables and triggers of a move. Their names in omnisql_ranges begin with move_ and the random name of the attempt.

-- The columns by which a changed row is found again: the primary key if pg_catalog has its operators, otherwise the shard key.
CREATE FUNCTION omnisql.identifying(table_id bigint) RETURNS TABLE (name text, type text) LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
  SELECT quote_ident(attname), format_type(atttypid, atttypmod)
  FROM omnisql.sharded_table t JOIN pg_attribute ON attrelid = relation
  WHERE t.id = table_id AND (attnum = key OR attnum IN (
    SELECT unnest(conkey) FROM pg_constraint WHERE conrelid = relation AND contype = 'p'
      AND NOT EXISTS (SELECT FROM pg_attribute WHERE attrelid = relation AND attnum = ANY (conkey) AND atttypid >= 16384)))
  ORDER BY attnum
$$;

CREATE FUNCTION omnisql.create_key_table(table_id bigint, qualified text) RETURNS void LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
  SELECT omnisql.run_all(ARRAY[format('CREATE TABLE IF NOT EXISTS %s (%s)', qualified, string_agg(name || ' ' || type, ', '))])
  FROM omnisql.identifying(table_id);
  SELECT omnisql.revoke_all(qualified::regclass);
$$;

-- At the source: from now on, notes the keys of the rows of a range that change.
CREATE FUNCTION omnisql.capture(table_id bigint, range_id bigint, move text) RETURNS void LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  changes CONSTANT text := format('omnisql_ranges.move_%s_t%s_changes', move, table_id);
  part CONSTANT text := format('omnisql_ranges.t%s_r%s', table_id, range_id);
BEGIN
  PERFORM omnisql.create_key_table(table_id, changes);
  EXECUTE format('CREATE FUNCTION %s() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS %L', changes, (
    SELECT format($body$
      BEGIN
        IF tg_op = 'TRUNCATE' THEN RAISE object_in_use USING MESSAGE = 'a range of the table is being moved'; END IF;
        IF tg_op <> 'INSERT' THEN INSERT INTO %1$s VALUES (%2$s); END IF;
        IF tg_op <> 'DELETE' THEN INSERT INTO %1$s VALUES (%3$s); END IF;
        RETURN NULL;
      END $body$, changes, string_agg('OLD.' || name, ', '), string_agg('NEW.' || name, ', '))
    FROM omnisql.identifying(table_id)));
  EXECUTE format('REVOKE ALL ON FUNCTION %s FROM PUBLIC', changes);
  EXECUTE format('CREATE TRIGGER move_%s AFTER INSERT OR UPDATE OR DELETE ON %s FOR EACH ROW EXECUTE FUNCTION %s()', move, part, changes);
  EXECUTE format('CREATE TRIGGER move_%s_truncate BEFORE TRUNCATE ON %s EXECUTE FUNCTION %s()', move, part, changes);
END $$;

-- At a target: creates the table that will be a new range. With its indexes and its condition, attaching it reads no rows.
CREATE FUNCTION omnisql.stage(table_id bigint, range_id bigint, move text, condition text) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  staged CONSTANT text := format('omnisql_ranges.move_%s_t%s_r%s', move, table_id, range_id);
BEGIN
  EXECUTE format('CREATE TABLE %s (LIKE %s INCLUDING ALL EXCLUDING IDENTITY EXCLUDING STATISTICS, CONSTRAINT omnisql_bounds CHECK (%s))',
                 staged, (SELECT relation FROM omnisql.sharded_table WHERE id = table_id), condition);
  PERFORM omnisql.revoke_all(staged::regclass);
  PERFORM omnisql.create_key_table(table_id, format('omnisql_ranges.move_%s_t%s_keys', move, table_id));
END $$;

CREATE FUNCTION omnisql.attach(parent regclass, move text, name text, bounds text) RETURNS void LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  prefix CONSTANT text := format('move_%s_', move);
  part CONSTANT regclass := 'omnisql_ranges.' || prefix || name;
BEGIN
  EXECUTE format('ALTER TABLE %s RENAME TO %I', part, name);
  PERFORM omnisql.run_all(ARRAY(
    SELECT format('ALTER INDEX %s RENAME TO %I', c.oid::regclass, substr(relname, length(prefix) + 1))
    FROM pg_index JOIN pg_class c ON c.oid = indexrelid WHERE indrelid = part AND starts_with(relname, prefix || name)));
  EXECUTE format('ALTER TABLE %s ATTACH PARTITION %s %s', parent, part, bounds);
  EXECUTE format('ALTER TABLE %s DROP CONSTRAINT omnisql_bounds', part);
  EXECUTE format('CREATE STATISTICS omnisql_ranges.arrival_%s ON (omnisql.arrived(%L, %L)) FROM %s', part::oid, part::oid, pg_current_xact_id(), part);
END $$;

-- Drops what moves have left. The caller holds the lock for changes, so none is running.
CREATE FUNCTION omnisql.clean() RETURNS void LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
  SELECT omnisql.run_all(ARRAY(
    SELECT format('DROP FUNCTION IF EXISTS %s CASCADE', oid::regprocedure)
    FROM pg_proc WHERE pronamespace = 'omnisql_ranges'::regnamespace AND starts_with(proname, 'move_')
    UNION ALL
    SELECT format('DROP TABLE IF EXISTS %s CASCADE', oid::regclass)
    FROM pg_class WHERE relnamespace = 'omnisql_ranges'::regnamespace AND relkind = 'r' AND starts_with(relname, 'move_')))
$$;
REVOKE ALL ON FUNCTION omnisql.clean FROM PUBLIC;

-- The size of each range that has rows here.
CREATE VIEW omnisql.range_size AS
SELECT t.id AS table_id, r.id AS range_id, coalesce(pg_total_relation_size(to_regclass(format('omnisql_ranges.t%s_r%s', t.id, r.id))), 0) AS bytes
FROM omnisql.sharded_table t JOIN omnisql.range r USING (distribution) JOIN omnisql.identity ON number = group_number;
