-- rows of an unlogged table that becomes logged
CREATE UNLOGGED TABLE loaded (id serial PRIMARY KEY, twice int GENERATED ALWAYS AS (2 * id) STORED);
INSERT INTO loaded SELECT FROM generate_series(1, 3);
ALTER TABLE loaded SET LOGGED;
CREATE UNLOGGED TABLE no_columns ();
INSERT INTO no_columns DEFAULT VALUES;
ALTER TABLE no_columns SET LOGGED;
DO $$ BEGIN ASSERT (SELECT sum(twice) FROM loaded, no_columns) = 12; END $$;

-- a table that is unlogged for a while
CREATE TABLE t AS SELECT 1 AS a FROM generate_series(1, 2);
ALTER TABLE t SET UNLOGGED;
DELETE FROM t WHERE ctid = '(0,1)';
ALTER TABLE t ADD PRIMARY KEY (a);
ALTER TABLE t SET LOGGED;

-- the sequence of an unlogged table
CREATE UNLOGGED TABLE t (id serial PRIMARY KEY);
INSERT INTO t DEFAULT VALUES;

-- pg_temp in a search path
CREATE FUNCTION f() RETURNS int LANGUAGE sql SECURITY DEFINER SET search_path = public, pg_temp AS 'SELECT 1';
CREATE FUNCTION g() RETURNS int LANGUAGE sql AS 'SELECT 1';
ALTER FUNCTION g SET search_path = pg_temp;

-- a permanent table from objects in pg_temp
CREATE TABLE pg_temp.source AS SELECT 1 AS a;
CREATE FUNCTION pg_temp.two() RETURNS int LANGUAGE sql AS 'SELECT 2';
SELECT pg_temp.two();
CREATE TABLE t WITH (fillfactor = 50) AS TABLE pg_temp.source;
CREATE TABLE u AS SELECT pg_temp.two();
ALTER TABLE t ALTER a TYPE bigint USING pg_temp.two(); -- 0A000
DROP TABLE pg_temp.source;

-- a new primary key and large values from volatile defaults
CREATE TABLE t AS SELECT 1 AS a;
ALTER TABLE t ADD id uuid PRIMARY KEY DEFAULT gen_random_uuid();
CREATE TABLE child (parent uuid REFERENCES t);
INSERT INTO child SELECT id FROM t;
ALTER TABLE t ADD large text STORAGE EXTERNAL DEFAULT repeat(random()::text, 300);

-- CREATE TABLE AS with a variable
DO $$ DECLARE n int := 5; BEGIN CREATE TABLE t AS SELECT n AS a; END $$;

-- IF NOT EXISTS for temporary objects that exist
CREATE TEMP TABLE t (a int);
CREATE INDEX IF NOT EXISTS i ON t (a);
CREATE INDEX IF NOT EXISTS i ON t (a);
DO $$ BEGIN CREATE TEMP TABLE IF NOT EXISTS t (a int); END $$;
DROP TABLE t;
CREATE TABLE t (a int);
ALTER TABLE t ADD b int;

-- a default of the role that the session does not have yet
CREATE SCHEMA elsewhere;
ALTER ROLE CURRENT_USER SET search_path = elsewhere, public;
CREATE TABLE t (a int);
ALTER ROLE CURRENT_USER RESET search_path;
DROP SCHEMA elsewhere CASCADE;

-- the current time as a literal
CREATE TABLE t (a timestamptz DEFAULT 'now()');
CREATE TABLE u AS SELECT NULL::timestamp AS a;
ALTER TABLE u ALTER a TYPE timestamptz USING coalesce(a, 'now');
ALTER TABLE u ADD b timestamptz DEFAULT 'now';

-- a volatile conversion in a procedure
CREATE TABLE t AS SELECT 1 AS a;
CREATE PROCEDURE p() LANGUAGE plpgsql AS $$ BEGIN ALTER TABLE t ALTER a TYPE float8 USING random(); END $$;
CALL p();

-- a default from a setting of the application
CREATE TABLE t AS SELECT 1 AS a;
SET app.tenant = '7';
ALTER TABLE t ADD tenant int DEFAULT current_setting('app.tenant')::int;

-- DDL after a swap of unique values
CREATE TABLE t (id int PRIMARY KEY, place int UNIQUE DEFERRABLE);
INSERT INTO t VALUES (1, 1), (2, 2);
BEGIN; UPDATE t SET place = 3 - place; ALTER TABLE t ADD b int; COMMIT;
BEGIN; UPDATE t SET place = 3 - place; TRUNCATE t; COMMIT;

-- REASSIGN OWNED
CREATE ROLE former_owner ROLE CURRENT_USER;
GRANT CREATE ON SCHEMA public TO former_owner;
CREATE TABLE t AS SELECT 1 AS a;
ALTER TABLE t OWNER TO former_owner;
DO $$ BEGIN REASSIGN OWNED BY former_owner TO CURRENT_USER; DROP OWNED BY former_owner; END $$; -- 0A000
REASSIGN OWNED BY former_owner TO CURRENT_USER;

-- a materialized view that writes
CREATE TABLE audit (n int);
CREATE FUNCTION note() RETURNS int LANGUAGE sql AS 'INSERT INTO public.audit VALUES (1) RETURNING n';
BEGIN; SELECT note(); CREATE MATERIALIZED VIEW copied AS TABLE audit; REFRESH MATERIALIZED VIEW copied; COMMIT;
CREATE MATERIALIZED VIEW noted AS SELECT note(); -- 0A000

-- a composite type and its values in one transaction
BEGIN; CREATE TYPE pair AS (a int); CREATE TABLE t AS SELECT ROW(1)::pair AS p; SAVEPOINT s;
COMMIT; -- 0A000
CREATE TYPE pair AS (a int);
CREATE TABLE t (p pair);
BEGIN ISOLATION LEVEL SERIALIZABLE; ALTER TYPE pair ADD ATTRIBUTE b int; INSERT INTO t VALUES (ROW(1, 2));
COMMIT; -- 40001
INSERT INTO t VALUES (ROW(1));

-- a rule and a trigger of a temporary table
CREATE TEMP TABLE t (a int);
CREATE RULE r AS ON INSERT TO t DO INSTEAD NOTHING;
CREATE TRIGGER g BEFORE UPDATE ON t FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger();
DROP RULE r ON t;
DROP TRIGGER g ON t;

-- statements after a SET that failed
SET data_directory = ''; -- 55P02
CREATE SEQUENCE s;
SELECT nextval('s');
SELECT currval('s');
DISCARD SEQUENCES;
SELECT currval('s'); -- 55000

-- no trigger fires while the node inserts rewritten rows as superuser
CREATE TABLE t AS SELECT 1 AS a;
CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'ran as %', current_user; END $$;
CREATE TRIGGER g BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION f();
ALTER TABLE t ENABLE ALWAYS TRIGGER g, ADD u uuid DEFAULT gen_random_uuid(); -- 0A000

-- DDL while deferred unique values are duplicates
CREATE TABLE t (a int PRIMARY KEY, b int UNIQUE DEFERRABLE INITIALLY DEFERRED);
BEGIN; INSERT INTO t VALUES (1, 1), (2, 1); CREATE TABLE other (); TRUNCATE other; UPDATE t SET b = a; COMMIT;

-- a session that defines a setting
SET app.region = 'north';
CREATE TABLE t (v text DEFAULT current_setting('app.region', true));

-- the next session, which lacks that setting
CREATE TABLE t AS SELECT 1 AS a;
ALTER TABLE t ADD v text DEFAULT current_setting('app.region', true);

-- the current time as a default of inherited columns
CREATE TABLE parent (a timestamptz, b timestamptz);
CREATE TABLE child () INHERITS (parent);
ALTER TABLE ONLY parent ALTER a SET DEFAULT 'now';
ALTER TABLE parent ALTER b SET DEFAULT 'now';

-- CREATE TABLE AS in a block whose changes do not fit in memory
DO $$ BEGIN CREATE TABLE t AS SELECT repeat('x', 1000000) AS a FROM generate_series(1, 6); END $$;
TRUNCATE t;

-- temporary functions, and repeated statements without an effect
CREATE TABLE t (a int);
BEGIN; SET seed = 0.5; COMMIT;
CREATE FUNCTION pg_temp.f(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT 1';
GRANT EXECUTE ON FUNCTION pg_temp.f TO PUBLIC;
CREATE INDEX ON t (pg_temp.f(a)); -- 0A000
BEGIN; CREATE TABLE IF NOT EXISTS t (); DO $$ BEGIN EXECUTE 'CREATE TABLE IF NOT EXISTS t (); SELECT 1'; END $$; COMMIT;

-- an idempotency key in a session that has run a transaction
CREATE TABLE t (a float8);
SET omnisql.idempotency_key = 'once';
INSERT INTO t SELECT random();
SET omnisql.idempotency_key = 'once';
INSERT INTO t SELECT random();
DO $$ BEGIN ASSERT (SELECT count(*) FROM t) = 1; END $$;

-- a trigger that refreshes a materialized view concurrently
CREATE TABLE t (id int PRIMARY KEY);
CREATE MATERIALIZED VIEW v AS TABLE t;
CREATE UNIQUE INDEX ON v (id);
CREATE FUNCTION refresh() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN REFRESH MATERIALIZED VIEW CONCURRENTLY v; RETURN NULL; END';
CREATE TRIGGER refresh AFTER INSERT ON t EXECUTE FUNCTION refresh();
INSERT INTO t VALUES (1);
INSERT INTO t VALUES (2);
