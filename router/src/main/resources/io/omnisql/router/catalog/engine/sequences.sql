-- Sequences in a statement across groups. Their values are in the groups.

-- A router calls this in place of a client's setval, and repeats the noted calls in group 1.
CREATE FUNCTION omnisql.setval(target regclass, value bigint, is_called boolean DEFAULT true) RETURNS bigint LANGUAGE sql STRICT AS $$
  SELECT pg_catalog.set_config('omnisql_shard.set_values',
    pg_catalog.format('%s %s=%s,%s', pg_catalog.current_setting('omnisql_shard.set_values', true), target::oid, value, is_called), true);
  SELECT value;
$$;

CREATE FUNCTION omnisql.take_setval_calls() RETURNS TABLE (sequence regclass, value text, is_called text) LANGUAGE plpgsql AS $$
BEGIN
  RETURN QUERY SELECT noted[1]::oid::regclass, noted[2], noted[3]
  FROM pg_catalog.regexp_matches(pg_catalog.current_setting('omnisql_shard.set_values', true), '(\d+)=(-?\d+),([tf])', 'g') AS noted;
  PERFORM pg_catalog.set_config('omnisql_shard.set_values', '', true);
END $$;

-- Sequences stay with the replaced table, so pg_get_serial_sequence would not find them.
CREATE TABLE omnisql.replaced (successor regclass PRIMARY KEY, original regclass NOT NULL);
GRANT SELECT ON omnisql.replaced TO PUBLIC;
CREATE FUNCTION omnisql.sequence_of(relation regclass, column_name text) RETURNS text STABLE STRICT SECURITY DEFINER SET search_path = pg_catalog, pg_temp
RETURN pg_catalog.pg_get_serial_sequence(coalesce((SELECT original FROM omnisql.replaced WHERE successor = relation), relation)::text, column_name);
CREATE FUNCTION omnisql.pg_get_serial_sequence(table_name text, column_name text) RETURNS text STABLE STRICT
RETURN omnisql.sequence_of(table_name::regclass, column_name);

-- The default of a column whose values the row's group can draw: the next ticket, counted from the lowest value of the column's type.
-- It asks the router once in a statement; see OwnIds. The count is a setting, so it rolls back with the rows of a subtransaction.
CREATE FUNCTION omnisql.own_id(setting text, question text, lowest bigint, sequence text) RETURNS bigint
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  statement CONSTANT text := extract(epoch FROM statement_timestamp());
  issued CONSTANT bigint := coalesce(nullif(current_setting('omnisql_shard.tickets', true), ''), '0');
  answer text := current_setting(setting, true);
  accepted int;
BEGIN
  IF split_part(answer, ' ', 1) IS DISTINCT FROM statement THEN
    EXECUTE format('DELETE FROM omnisql.own_id_question WHERE question = %L', question);
    GET DIAGNOSTICS accepted = ROW_COUNT;
    answer := set_config(setting, statement || ' ' || accepted, true);
  END IF;
  IF split_part(answer, ' ', 2) = '1' THEN
    RETURN lowest + set_config('omnisql_shard.tickets', (issued + 1)::text, true)::bigint;
  END IF;
  RETURN omnisql.next_value(sequence);
END $$;

-- The number of tickets since the last call.
CREATE FUNCTION omnisql.take_ticket_count(OUT issued bigint) LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  issued := coalesce(nullif(current_setting('omnisql_shard.tickets', true), ''), '0');
  PERFORM set_config('omnisql_shard.tickets', '', true);
END $$;

-- The default that replaces nextval. A key is needed to find the group, and a sequence without blocks has values only in group 1.
-- A domain would check what is generated from a ticket.
CREATE FUNCTION omnisql.drawing_default(sharded omnisql.sharded_table, target pg_attribute, source pg_sequence) RETURNS text
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  sequence CONSTANT text := source.seqrelid::regclass;
  lowest CONSTANT bigint := CASE target.atttypid WHEN 'bigint'::regtype THEN -(2 ^ 63) ELSE -(2 ^ 31) END;
BEGIN
  IF sharded.id IS NULL OR target.attnum = sharded.key OR target.atttypid NOT IN ('integer'::regtype, 'bigint'::regtype)
     OR source.seqincrement < 0 OR source.seqcycle OR source.seqmax < (CASE source.seqtypid WHEN 'bigint'::regtype THEN 2 ^ 53 ELSE 2 ^ 31 - 1 END)::bigint / 32
     OR EXISTS (SELECT FROM pg_attribute JOIN pg_type t ON t.oid = atttypid WHERE attrelid = target.attrelid AND attgenerated <> '' AND typtype = 'd') THEN
    RETURN format('omnisql.next_value(%L)', sequence);
  END IF;
  RETURN format('omnisql.own_id(%L, %L, %L, %L)', format('omnisql_shard.own_id_%s_%s', target.attrelid, target.attnum),
    concat_ws(' ', sharded.id, lowest, encode(convert_to(target.attname, 'UTF8'), 'hex'), encode(convert_to(sequence, 'UTF8'), 'hex'),
              (SELECT encode(convert_to(relname, 'UTF8'), 'hex') FROM pg_class WHERE oid = source.seqrelid)), lowest, sequence);
END $$;
