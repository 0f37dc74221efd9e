-- A group's part in a major upgrade of PostgreSQL. MajorUpgrade of the router calls the first function, and ShardedGroup of the node the others.

-- A router has replayed the history on this version of PostgreSQL, up to that version of the map. The row stays until all groups are upgraded.
CREATE TABLE IF NOT EXISTS omnisql.upgrade (postgresql int PRIMARY KEY, replayed bigint NOT NULL);

CREATE OR REPLACE FUNCTION omnisql.allow_upgrade(major int, version bigint) RETURNS void LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
  INSERT INTO omnisql.upgrade SELECT major, version WHERE NOT EXISTS (SELECT FROM omnisql.upgrade WHERE postgresql = major AND replayed >= version)
  ON CONFLICT (postgresql) DO UPDATE SET replayed = version
$$;

CREATE OR REPLACE FUNCTION omnisql.may_upgrade() RETURNS boolean LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
  SELECT EXISTS (SELECT FROM omnisql.upgrade WHERE replayed >= (SELECT coalesce(max(version), 0) FROM omnisql.history))
$$;

-- pg_upgrade keeps the object ids of relations, types and roles, and the numbers of columns. But triggers get new ids, and those of foreign keys
-- are enabled.
CREATE OR REPLACE FUNCTION omnisql.before_upgrade() RETURNS void LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
  SELECT omnisql.resume_triggers('{}')
$$;

-- For the format, see Groups.
CREATE OR REPLACE FUNCTION omnisql.after_upgrade() RETURNS void LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
  SELECT omnisql.suspend_triggers() FROM omnisql.identity WHERE number <> 1;
  UPDATE omnisql.identity SET format = 2;
$$;

REVOKE ALL ON FUNCTION omnisql.allow_upgrade, omnisql.may_upgrade, omnisql.before_upgrade, omnisql.after_upgrade FROM PUBLIC;
