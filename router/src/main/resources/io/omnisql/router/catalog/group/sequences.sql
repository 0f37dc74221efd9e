-- A sequence of a sharded table has a block of its values in each group. Any other sequence is exhausted in all groups but the first.

-- The number of blocks before that of group 1, if there are any. All groups have the same rows.
CREATE TABLE IF NOT EXISTS omnisql.sequence_offset (sequence regclass PRIMARY KEY, blocks int NOT NULL);

CREATE OR REPLACE VIEW omnisql.sequence_use AS
SELECT used.id AS sequence, relation, attname, atttypid
FROM omnisql.sharded_table JOIN pg_attribute ON attrelid = relation,
LATERAL (SELECT objid FROM pg_depend WHERE (refclassid, refobjid, refobjsubid, deptype) = ('pg_class'::regclass, attrelid, attnum, 'i')
         UNION
         SELECT refobjid FROM pg_attrdef d JOIN pg_depend ON classid = 'pg_attrdef'::regclass AND objid = d.oid
         WHERE (adrelid, adnum) = (attrelid, attnum)) AS used (id);

-- The sequences with blocks. This group's block is NULL if the type has no room for it. JavaScript's numbers are exact in the first 32.
CREATE OR REPLACE VIEW omnisql.divided_sequence AS
SELECT seqrelid::regclass AS sequence, size, blocks_max, skipped, CASE WHEN skipped + sequence_block <= blocks_max THEN skipped + sequence_block END AS block
FROM omnisql.identity, pg_sequence LEFT JOIN omnisql.sequence_offset o ON o.sequence = seqrelid,
LATERAL (SELECT CASE seqtypid WHEN 'bigint'::regtype THEN 2 ^ 53 ELSE 2 ^ 31 - 1 END::bigint / 32,
                CASE seqtypid WHEN 'bigint'::regtype THEN 32767 ELSE 32 END, coalesce(o.blocks, 0)) AS sizes (size, blocks_max, skipped)
WHERE seqincrement > 0 AND NOT seqcycle AND seqmax >= size AND seqrelid IN (SELECT sequence FROM omnisql.sequence_use);

-- The integer columns that use them.
CREATE OR REPLACE VIEW omnisql.divided_column AS
SELECT d.sequence, relation, attname, size FROM omnisql.divided_sequence d JOIN omnisql.sequence_use u ON u.sequence = d.sequence
WHERE atttypid IN ('integer'::regtype, 'bigint'::regtype);
GRANT SELECT ON omnisql.divided_sequence, omnisql.divided_column TO PUBLIC;

-- Limits a sequence to a block, or exhausts it if that is NULL.
CREATE OR REPLACE FUNCTION omnisql.use_block(target regclass, block int, size bigint) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  first CONSTANT bigint := (block - 1) * size + 1;
  reached bigint;
  is_disabled boolean;
BEGIN
  IF block IS NULL THEN
    EXECUTE format('ALTER SEQUENCE %s NO CYCLE RESTART', target); -- After this, setval belongs to the transaction.
    PERFORM setval(target, CASE WHEN seqincrement > 0 THEN seqmax ELSE seqmin END) FROM pg_sequence WHERE seqrelid = target;
  ELSE
    -- A restart within the block would repeat values, unless the sequence is there only because this function has exhausted it.
    EXECUTE format('SELECT last_value FROM %s', target) INTO reached;
    is_disabled := (SELECT reached = seqmax AND seqmax <> block * size AND seqstart <> first FROM pg_sequence WHERE seqrelid = target);
    EXECUTE format('ALTER SEQUENCE %s MINVALUE %s MAXVALUE %s START %2$s %4$s', target, first, block * size,
                   CASE WHEN is_disabled OR reached NOT BETWEEN first AND block * size THEN 'RESTART' END);
  END IF;
END $$;

-- The parameter is the sequence_block of this group.
CREATE OR REPLACE FUNCTION omnisql.divide_sequences(block int) RETURNS void LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  integer_size CONSTANT bigint := (2 ^ 31 - 1)::bigint / 32;
  s record;
BEGIN
  DELETE FROM omnisql.sequence_offset WHERE NOT EXISTS (SELECT FROM pg_sequence WHERE seqrelid = sequence);
  FOR s IN
    SELECT q.*, seqrelid::regclass AS name, size, d.block AS own, pg_sequence_last_value(seqrelid) AS last_value,
           CASE WHEN seqincrement > 0 THEN seqmax ELSE seqmin END AS last_possible
    FROM pg_sequence q JOIN pg_class c ON c.oid = seqrelid LEFT JOIN omnisql.divided_sequence d ON sequence = seqrelid
    WHERE c.relpersistence <> 't' AND c.relnamespace <> 'omnisql'::regnamespace
  LOOP
    IF coalesce(s.own, block) > 1 AND s.seqtypid = 'bigint'::regtype AND s.seqmin = (coalesce(s.own, block) - 1) * integer_size + 1 THEN
      PERFORM omnisql.unsupported(format('the type of sequence %s cannot be changed, because the groups share it', s.name), 'Use a new sequence.');
    ELSIF s.seqmax = s.own * s.size AND (s.own = 1 OR s.seqmin = (s.own - 1) * s.size + 1) THEN
      CONTINUE;
    ELSIF s.own = 1 THEN
      EXECUTE format('ALTER SEQUENCE %s MAXVALUE %s', s.name, s.size);
    ELSIF s.own > 1 AND s.last_value < s.size THEN
      PERFORM omnisql.unsupported(format('sequence %s would give the same values in several groups', s.name),
                                  'Add the column without a default, then set the default, then fill the column.');
    ELSIF s.own > 1 OR block > 1 AND (s.seqcycle OR s.last_value IS DISTINCT FROM s.last_possible) THEN
      PERFORM omnisql.use_block(s.name, s.own, s.size);
    END IF;
  END LOOP;
END $$;

-- The value after which a sequence continues. Unlike pg_sequence_last_value, it also knows that of a restart.
CREATE OR REPLACE FUNCTION omnisql.sequence_position(target regclass, OUT value bigint) LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  EXECUTE format('SELECT last_value - (NOT is_called)::int FROM %s', target) INTO value;
END $$;

-- In group 1: the sequences that do not fit into their block, because their table has just been sharded.
CREATE OR REPLACE FUNCTION omnisql.sequences_beyond_block() RETURNS SETOF regclass LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
  WITH divided AS MATERIALIZED (SELECT * FROM omnisql.divided_sequence JOIN pg_sequence ON seqrelid = sequence WHERE seqmax <> block * size)
  SELECT sequence FROM divided WHERE greatest(omnisql.sequence_position(sequence), seqstart) >= block * size
$$;

-- The highest value of a divided sequence that this group may have drawn; NULL for none.
CREATE OR REPLACE FUNCTION omnisql.highest_drawn(target regclass) RETURNS bigint LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
  SELECT CASE WHEN number = 1 THEN omnisql.sequence_position(target) WHEN seqmax = block * size THEN pg_sequence_last_value(target) END
  FROM omnisql.identity, omnisql.divided_sequence JOIN pg_sequence ON seqrelid = sequence WHERE sequence = target
$$;

-- The same, and no other transaction draws until this one ends. It needs the privilege for setval.
CREATE OR REPLACE FUNCTION omnisql.lock_sequence(target regclass) RETURNS bigint LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  IF NOT EXISTS (SELECT FROM omnisql.divided_sequence WHERE sequence = target)
     OR NOT has_sequence_privilege(coalesce(nullif(current_setting('role'), 'none'), session_user), target, 'UPDATE') THEN
    RAISE insufficient_privilege USING MESSAGE = format('permission denied for sequence %s', target);
  END IF;
  EXECUTE format('ALTER SEQUENCE %s NO CYCLE', target);
  RETURN omnisql.highest_drawn(target);
END $$;

-- Lets the blocks of the groups begin after this number of others.
CREATE OR REPLACE FUNCTION omnisql.skip_blocks(target regclass, count int) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  PERFORM omnisql.lock_sequence(target);
  IF NOT EXISTS (SELECT FROM omnisql.divided_sequence WHERE sequence = target AND count BETWEEN skipped AND blocks_max - 1) THEN
    PERFORM omnisql.unsupported(format('sequence %s has too few values left to divide them among the groups', target), 'Use a new bigint sequence.');
  END IF;
  INSERT INTO omnisql.sequence_offset VALUES (target, count) ON CONFLICT (sequence) DO UPDATE SET blocks = count;
  PERFORM omnisql.use_block(target, block, size) FROM omnisql.divided_sequence WHERE sequence = target;
END $$;

-- Prepares omnisql.skip_blocks for a divided sequence that has become a bigint. All its values so far are in the first block of the new size.
CREATE OR REPLACE FUNCTION omnisql.forget_blocks(target regclass) RETURNS void LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  IF pg_has_role(session_user, (SELECT relowner FROM pg_class WHERE oid = target), 'MEMBER') IS NOT TRUE THEN
    RAISE insufficient_privilege USING MESSAGE = format('must be owner of sequence %s', target);
  END IF;
  PERFORM omnisql.unsupported(format('the next values of sequence %s would not fit into column %I of %s', target, attname, relation),
                              'Change the type of the column first.')
  FROM omnisql.sequence_use WHERE sequence = target AND atttypid = 'integer'::regtype;
  EXECUTE format('ALTER SEQUENCE %s NO MAXVALUE', target);
  DELETE FROM omnisql.sequence_offset WHERE sequence = target;
END $$;

-- For each block, the highest id in each local range of one table, or of all that use the sequence. Ranges have no policies that could hide rows.
CREATE OR REPLACE FUNCTION omnisql.highest_ids(divided regclass, of_table regclass) RETURNS SETOF bigint
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  part record;
BEGIN
  FOR part IN
    SELECT * FROM omnisql.divided_column JOIN pg_inherits ON inhparent = relation WHERE sequence = divided AND relation = coalesce(of_table, relation)
  LOOP
    RETURN QUERY EXECUTE format('SELECT max(%1$I)::bigint FROM %2$s WHERE %1$I > 0 GROUP BY least((%1$I - 1) / %3$s, 32767)',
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
  divided CONSTANT omnisql.divided_sequence := (SELECT d FROM omnisql.divided_sequence d WHERE sequence = target);
BEGIN
  IF value > (divided.skipped + 1) * divided.size OR divided.skipped > 0 AND value <= divided.skipped * divided.size THEN
    IF NOT pg_catalog.has_sequence_privilege(target, 'UPDATE') THEN
      RAISE insufficient_privilege USING MESSAGE = pg_catalog.format('permission denied for sequence %s', target);
    END IF;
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

-- A router calls this in a statement with setval, because its own PostgreSQL needs another definition.
CREATE OR REPLACE FUNCTION omnisql.pg_get_serial_sequence(table_name text, column_name text) RETURNS text STABLE STRICT
RETURN pg_catalog.pg_get_serial_sequence(table_name, column_name);
