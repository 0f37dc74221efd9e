-- A sharded table is partitioned alike in every group: omnisql_ranges.tTABLE_rRANGE has the rows of a range, or is guarded.
-- These functions evaluate expressions of the table, so they run with the rights of its owner.

CREATE FUNCTION omnisql.check_shardable(old regclass, key name) RETURNS void LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  key_column pg_attribute;
BEGIN
  IF EXISTS (SELECT FROM omnisql.sharded_table WHERE relation = old) THEN
    RAISE duplicate_object USING MESSAGE = format('table %s is sharded already', old);
  END IF;
  PERFORM omnisql.unsupported(format('%s cannot be sharded', old), 'It must be a logged table without partitions, inheritance or rules.')
  FROM pg_class WHERE oid = old AND (relkind <> 'r' OR relpersistence <> 'p' OR reloftype <> 0
    OR EXISTS (SELECT FROM pg_rewrite WHERE ev_class = old) OR EXISTS (SELECT FROM pg_inherits WHERE old IN (inhrelid, inhparent)));
  SELECT * INTO key_column FROM pg_attribute WHERE attrelid = old AND attname = key AND attnum > 0;
  IF NOT FOUND THEN
    RAISE undefined_column USING MESSAGE = format('column "%s" of relation %s does not exist', key, old);
  END IF;
  PERFORM omnisql.unsupported(format('column "%s" cannot be a shard key', key), 'It needs a built-in scalar type and the default collation.')
  FROM pg_type WHERE oid = key_column.atttypid
    AND (typnamespace <> 'pg_catalog'::regnamespace OR typtype NOT IN ('b', 'r') OR typarray = 0 OR key_column.attcollation <> typcollation);
END $$;

CREATE FUNCTION omnisql.key_of(relation regclass, key name, OUT table_name text, OUT type text)
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
  SELECT relation::text, format_type(atttypid, -1) FROM pg_attribute WHERE attrelid = relation AND attname = key
$$;

CREATE FUNCTION omnisql.distribution_of(sharded regclass) RETURNS TABLE (distribution bigint, type text, is_owner boolean)
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
  SELECT distribution, format_type(atttypid, -1), pg_has_role(relowner, 'USAGE')
  FROM omnisql.sharded_table JOIN pg_class c ON c.oid = relation JOIN pg_attribute ON (attrelid, attnum) = (relation, key) WHERE relation = sharded
$$;

-- Replaces a table by a partitioned one, and keeps its rows in omnisql_ranges.unsharded_TABLE.
-- Returns the statements that complete the new table when the rows are in their ranges.
CREATE FUNCTION omnisql.partition_table(old regclass, key name, id bigint, distribution bigint) RETURNS text[]
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  name CONSTANT text := old;
  last text[];
  sequences text[];
BEGIN
  PERFORM omnisql.check_shardable(old, key);
  EXECUTE format('ALTER TABLE %s ALTER %I SET NOT NULL', old, key);
  last := omnisql.definitions(old);
  sequences := ARRAY(
    SELECT CASE WHEN attidentity = '' THEN format('ALTER SEQUENCE %s OWNED BY %s.%I', s.oid::regclass, name, attname)
                ELSE format('ALTER TABLE %s ALTER %I ADD GENERATED %s AS IDENTITY (SEQUENCE NAME %s INCREMENT %s MINVALUE %s MAXVALUE %s START %s CACHE %s %s)',
                            name, attname, CASE attidentity WHEN 'a' THEN 'ALWAYS' ELSE 'BY DEFAULT' END, s.oid::regclass,
                            seqincrement, seqmin, seqmax, seqstart, seqcache, CASE WHEN seqcycle THEN 'CYCLE' END)
                     || coalesce('; SELECT setval(' || quote_literal(s.oid::regclass) || ', ' || pg_sequence_last_value(s.oid) || ')', '') END
    FROM pg_depend JOIN pg_class s ON s.oid = objid JOIN pg_sequence ON seqrelid = s.oid JOIN pg_attribute ON (attrelid, attnum) = (refobjid, refobjsubid)
    WHERE classid = 'pg_class'::regclass AND refobjid = old);
  PERFORM omnisql.run_all(ARRAY(
    SELECT format('ALTER TABLE %s DROP CONSTRAINT %I', conrelid::regclass, conname) FROM pg_constraint WHERE confrelid = old AND conparentid = 0
    UNION ALL
    SELECT format('ALTER SEQUENCE %s OWNED BY NONE', objid::regclass) FROM pg_depend JOIN pg_sequence ON seqrelid = objid
    WHERE classid = 'pg_class'::regclass AND refobjid = old AND deptype = 'a'));
  EXECUTE format('ALTER TABLE %s SET SCHEMA omnisql_ranges', old);
  EXECUTE format('ALTER TABLE %s RENAME TO unsharded_%s', old, id);
  EXECUTE format('ALTER TABLE %s DISABLE ROW LEVEL SECURITY', old);
  EXECUTE format('CREATE TABLE %s (LIKE %s INCLUDING DEFAULTS INCLUDING GENERATED INCLUDING STORAGE INCLUDING COMPRESSION INCLUDING COMMENTS)'
                 ' PARTITION BY RANGE (%I)', name, old, key);
  EXECUTE format('ALTER TABLE %s OWNER TO %s', name, (SELECT relowner::regrole FROM pg_class WHERE oid = old));
  PERFORM omnisql.revoke_all(name::regclass);
  PERFORM omnisql.register(name::regclass, key, id, distribution);
  RETURN sequences || last || format('DROP TABLE %s', old);
END $$;

CREATE FUNCTION omnisql.condition(key name, lower text, upper text) RETURNS text LANGUAGE sql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
  SELECT concat_ws(' AND ', quote_ident(key) || ' IS NOT NULL',
                   quote_ident(key) || ' >= ' || quote_literal(lower), quote_ident(key) || ' < ' || quote_literal(upper))
$$;

-- The columns that a copy of rows names.
CREATE FUNCTION omnisql.columns(relation regclass) RETURNS text LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
  SELECT string_agg(quote_ident(attname), ', ' ORDER BY attnum)
  FROM pg_attribute WHERE attrelid = relation AND attnum > 0 AND NOT attisdropped AND attgenerated = ''
$$;

-- Takes partitions out of their tables. They get a name that omnisql.clean() drops, because deleting large files would take long here.
CREATE FUNCTION omnisql.retire(partitions regclass[]) RETURNS void LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  part regclass;
  referenced regclass[];
BEGIN
  WHILE cardinality(partitions) > 0 LOOP
    referenced := '{}';
    FOREACH part IN ARRAY partitions LOOP
      BEGIN
        EXECUTE format('ALTER TABLE %s DETACH PARTITION %s', (SELECT inhparent::regclass FROM pg_inherits WHERE inhrelid = part), part);
        PERFORM omnisql.run_all(ARRAY(
          SELECT format('ALTER TABLE %s DROP CONSTRAINT %I', part, conname) FROM pg_constraint WHERE conrelid = part AND contype = 'f' AND conparentid = 0));
        EXECUTE format('ALTER TABLE %s RENAME TO move_retired_%s', part, part::oid);
      EXCEPTION WHEN foreign_key_violation THEN
        referenced := referenced || part;
      END;
    END LOOP;
    IF referenced = partitions THEN
      PERFORM omnisql.unsupported('a foreign key keeps the range from moving',
                                  'Drop foreign keys that form a cycle or come from a table with other ranges, and add them again afterwards.');
    END IF;
    partitions := referenced;
  END LOOP;
END $$;

-- Gives the tables of a distribution exactly these ranges. In a move, the new ranges of this group are those that omnisql.stage() has made.
CREATE FUNCTION omnisql.arrange(arranged bigint, ranges jsonb, move text) RETURNS void LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  self CONSTANT int := (SELECT number FROM omnisql.identity);
  part record;
  missing_before bigint;
  missing bigint;
  violation text;
BEGIN
  PERFORM omnisql.retire(ARRAY(
    SELECT c.oid::regclass FROM omnisql.sharded_table t JOIN pg_inherits ON inhparent = t.relation JOIN pg_class c ON c.oid = inhrelid
    WHERE t.distribution = arranged AND relname NOT IN (SELECT format('t%s_r%s', t.id, r ->> 'id') FROM jsonb_array_elements(ranges) AS r)));
  LOOP -- Rows with a foreign key can be attached only after the rows that they refer to.
    missing := 0;
    FOR part IN
      SELECT t.id, t.relation, r."group", name, 'omnisql_ranges.' || name AS qualified,
             format('FOR VALUES FROM (%s) TO (%s)', coalesce(quote_literal(lower), 'MINVALUE'), coalesce(quote_literal(upper), 'MAXVALUE')) AS bounds
      FROM omnisql.sharded_table t, jsonb_to_recordset(ranges) AS r (id bigint, lower text, upper text, "group" int), format('t%s_r%s', t.id, r.id) AS name
      WHERE t.distribution = arranged
        AND NOT EXISTS (SELECT FROM pg_inherits WHERE inhparent = t.relation AND inhrelid = to_regclass('omnisql_ranges.' || name))
    LOOP
      IF move IS NULL OR part."group" <> self THEN
        EXECUTE format('CREATE TABLE %s PARTITION OF %s %s', part.qualified, part.relation, part.bounds);
        PERFORM omnisql.guard(part.qualified::regclass, part.id, part."group") WHERE part."group" <> self;
      ELSE
        BEGIN
          PERFORM omnisql.attach(part.relation, move, part.name, part.bounds);
        EXCEPTION WHEN foreign_key_violation THEN
          missing := missing + 1;
          violation := SQLERRM;
        END;
      END IF;
    END LOOP;
    EXIT WHEN missing = 0;
    IF missing = missing_before THEN
      PERFORM omnisql.unsupported('a foreign key keeps the range from moving: ' || violation,
                                  'Drop foreign keys that form a cycle or lead to a table with other ranges.');
    END IF;
    missing_before := missing;
  END LOOP;
END $$;
