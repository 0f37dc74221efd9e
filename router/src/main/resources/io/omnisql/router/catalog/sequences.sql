-- Ids that rows bring along, for SequenceBlocks and SetValue. Like revised.sql, a router installs this again in a group of an earlier revision.

-- The integer columns of sharded tables whose sequence has a block in each group. The sizes are those of omnisql.divide_sequences().
CREATE OR REPLACE VIEW omnisql.divided_column AS
SELECT seqrelid::regclass AS sequence, relation, attname, size
FROM omnisql.identity, omnisql.sharded_table JOIN pg_attribute ON attrelid = relation,
LATERAL (SELECT objid FROM pg_depend WHERE (refclassid, refobjid, refobjsubid, deptype) = ('pg_class'::regclass, attrelid, attnum, 'i')
         UNION
         SELECT refobjid FROM pg_attrdef d JOIN pg_depend ON classid = 'pg_attrdef'::regclass AND objid = d.oid
         WHERE (adrelid, adnum) = (attrelid, attnum)) AS used (id)
JOIN pg_sequence ON seqrelid = used.id,
LATERAL (SELECT CASE seqtypid WHEN 'bigint'::regtype THEN 2 ^ 53 ELSE 2 ^ 31 - 1 END::bigint / 32) AS sizes (size)
WHERE seqmax = sequence_block * size AND atttypid IN ('integer'::regtype, 'bigint'::regtype);
GRANT SELECT ON omnisql.divided_column TO PUBLIC;

-- For each block, the highest id in each local range of one table, or of all that use the sequence. Ranges have no policies that could hide rows.
CREATE OR REPLACE FUNCTION omnisql.highest_ids(divided regclass, of_table regclass) RETURNS SETOF bigint
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  part record;
BEGIN
  FOR part IN
    SELECT * FROM omnisql.divided_column JOIN pg_inherits ON inhparent = relation WHERE sequence = divided AND relation = coalesce(of_table, relation)
  LOOP
    RETURN QUERY EXECUTE format('SELECT max(%1$I)::bigint FROM %2$s WHERE %1$I > 0 GROUP BY least((%1$I - 1) / %3$s, 32)',
                                part.attname, part.inhrelid::regclass, part.size);
  END LOOP;
END $$;

-- Moves a sequence past those of these ids that are in this group's block.
CREATE OR REPLACE FUNCTION omnisql.skip_ids(divided regclass, ids bigint[]) RETURNS bigint LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
  SELECT setval(divided, max(id)) FROM pg_sequence, unnest(ids) AS id
  WHERE seqrelid = divided AND id BETWEEN seqmin AND seqmax AND id > coalesce(pg_sequence_last_value(divided), seqstart - 1)
$$;

-- A router calls this in place of a client's setval. A value that concerns other groups waits for omnisql.take_set_values().
CREATE OR REPLACE FUNCTION omnisql.setval(target regclass, value bigint, is_called boolean DEFAULT true) RETURNS bigint LANGUAGE plpgsql STRICT AS $$
DECLARE
  block_size CONSTANT bigint := (SELECT pg_catalog.max(size) FROM omnisql.divided_column WHERE sequence = target);
BEGIN
  IF value > block_size THEN
    PERFORM pg_catalog.set_config('omnisql_shard.set_values', pg_catalog.format('%s %s=%s',
      pg_catalog.current_setting('omnisql_shard.set_values', true), target::oid, value - (NOT is_called)::int), true);
    RETURN value;
  END IF;
  PERFORM omnisql.unsupported('setval would let two groups draw the same values', 'Call it without omnisql.shard_key.')
  FROM omnisql.identity, pg_catalog.pg_class WHERE number <> 1 AND oid = target AND relpersistence <> 't';
  RETURN pg_catalog.setval(target, value, is_called);
END $$;

CREATE OR REPLACE FUNCTION omnisql.take_set_values() RETURNS TABLE (sequence regclass, value bigint) LANGUAGE plpgsql AS $$
BEGIN
  RETURN QUERY SELECT pair[1]::oid::regclass, pair[2]::bigint
  FROM pg_catalog.regexp_matches(pg_catalog.current_setting('omnisql_shard.set_values', true), '(\d+)=(\d+)', 'g') AS pair;
  PERFORM pg_catalog.set_config('omnisql_shard.set_values', '', true);
END $$;
