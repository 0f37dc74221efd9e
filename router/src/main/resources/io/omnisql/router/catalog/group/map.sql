-- The map and the history, of which every group has a copy, and the views for people. Only routers write to these tables.

CREATE SCHEMA omnisql_ranges;
GRANT USAGE, CREATE ON SCHEMA omnisql_ranges TO PUBLIC;

-- One row. Each change of the map or the schema raises the version in all groups at once.
CREATE TABLE omnisql.identity (
  format int NOT NULL,
  database uuid NOT NULL,
  number int NOT NULL,
  sequence_block int NOT NULL,
  version bigint NOT NULL,
  next_id bigint NOT NULL
);

-- Each change of the map or the schema locks this table in group 1.
CREATE TABLE omnisql.change_lock ();

CREATE TABLE omnisql.member (
  number int PRIMARY KEY,
  state text NOT NULL CHECK (state IN ('FILLING', 'ACTIVE', 'DRAINING', 'REMOVED')),
  sequence_block int NOT NULL
);

-- A range keeps its bounds and its group. A move or a split replaces it by ranges with new ids.
CREATE TABLE omnisql.range (
  id bigint PRIMARY KEY,
  distribution bigint NOT NULL,
  position int NOT NULL,
  lower text,
  upper text,
  group_number int NOT NULL REFERENCES omnisql.member
);

-- The transactions that changed the schema. Routers and new groups replay them.
CREATE TABLE omnisql.history (version bigint PRIMARY KEY, entry jsonb NOT NULL);

-- The outcomes of transactions across groups. Their ids are visible to all, but only the token behind an id can commit it.
CREATE TABLE omnisql.decision (
  id bytea PRIMARY KEY,
  token bytea,
  is_committed boolean NOT NULL DEFAULT true CHECK (is_committed = (id IS NOT DISTINCT FROM sha256(token))),
  decided_at timestamptz NOT NULL DEFAULT clock_timestamp()
);
GRANT INSERT (id, token) ON omnisql.decision TO PUBLIC;

-- Only group 1 has rows in the next three tables.
CREATE TABLE omnisql.measured_range (table_id bigint, range_id bigint, bytes bigint NOT NULL, PRIMARY KEY (table_id, range_id));
CREATE TABLE omnisql.measured_group (number int PRIMARY KEY, oldest_prepared timestamptz);
CREATE TABLE omnisql.moves (
  id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  tables text NOT NULL,
  lower text,
  upper text,
  from_group int NOT NULL,
  to_groups int[] NOT NULL,
  state text NOT NULL DEFAULT 'running' CHECK (state IN ('running', 'done', 'failed')),
  started_at timestamptz NOT NULL DEFAULT now(),
  ended_at timestamptz,
  pause interval,
  error text,
  range_id bigint NOT NULL
);

CREATE FUNCTION omnisql.store_sizes(sizes jsonb, oldest_prepared jsonb) RETURNS void LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
  LOCK omnisql.measured_range IN EXCLUSIVE MODE;
  DELETE FROM omnisql.measured_range;
  DELETE FROM omnisql.measured_group;
  INSERT INTO omnisql.measured_range SELECT * FROM jsonb_to_recordset(sizes) AS ("table" bigint, range bigint, bytes bigint);
  INSERT INTO omnisql.measured_group SELECT key::int, value::timestamptz FROM jsonb_each_text(oldest_prepared);
$$;

CREATE VIEW omnisql.ranges AS
SELECT t.relation AS table_name, r.lower, r.upper, r.group_number, m.bytes
FROM omnisql.sharded_table t
JOIN omnisql.range r USING (distribution)
LEFT JOIN omnisql.measured_range m ON (m.table_id, m.range_id) = (t.id, r.id)
ORDER BY t.id, r.position;

CREATE VIEW omnisql.groups AS
SELECT number AS group_number, lower(state) AS state, r.ranges, r.bytes, m.oldest_prepared
FROM omnisql.member
LEFT JOIN omnisql.measured_group m USING (number),
LATERAL (SELECT count(*) AS ranges, coalesce(sum(bytes), 0)::bigint AS bytes FROM omnisql.ranges WHERE group_number = number) AS r
ORDER BY number;

GRANT SELECT ON omnisql.identity, omnisql.moves, omnisql.ranges, omnisql.groups TO PUBLIC;

-- What a router keeps in memory. Its superuser compares keys, so a table that a client has registered with a type of its own is left out.
CREATE FUNCTION omnisql.layout() RETURNS jsonb LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
  SELECT jsonb_build_object(
    'version', version,
    'nextId', next_id,
    'members', (
      SELECT coalesce(jsonb_agg(jsonb_build_object('number', m.number, 'state', state, 'sequenceBlock', m.sequence_block) ORDER BY m.number), '[]')
      FROM omnisql.member m),
    'ranges', (
      SELECT coalesce(jsonb_agg(jsonb_build_object('id', id, 'distribution', distribution, 'lower', lower, 'upper', upper, 'group', group_number)
                                ORDER BY distribution, position), '[]')
      FROM omnisql.range),
    'tables', (
      SELECT coalesce(jsonb_agg(jsonb_build_object(
        'id', t.id, 'distribution', distribution, 'qualifiedName', relation::text, 'name', relname, 'owner', pg_get_userbyid(relowner),
        'key', attname, 'keyType', format_type(atttypid, -1),
        'keyPosition', (SELECT count(*) FROM pg_attribute o WHERE o.attrelid = relation AND o.attnum BETWEEN 1 AND key - 1 AND NOT o.attisdropped))
        ORDER BY t.id), '[]')
      FROM omnisql.sharded_table t JOIN pg_class c ON c.oid = relation JOIN pg_attribute ON (attrelid, attnum) = (relation, key)
      WHERE relkind = 'p' AND atttypid < 16384 AND distribution IN (SELECT distribution FROM omnisql.range)))
  FROM omnisql.identity
$$;

-- A router's PostgreSQL gets the values of sequences by inserting here.
CREATE VIEW omnisql.drawn AS SELECT NULL::text AS sequence, NULL::bigint AS value WHERE false;
GRANT SELECT, INSERT ON omnisql.drawn TO PUBLIC;
CREATE FUNCTION omnisql.draw() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  NEW.value := pg_catalog.nextval(NEW.sequence::pg_catalog.regclass);
  RETURN NEW;
END $$;
CREATE TRIGGER draw INSTEAD OF INSERT ON omnisql.drawn FOR EACH ROW EXECUTE FUNCTION omnisql.draw();
