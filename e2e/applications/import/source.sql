-- What the source has besides the tables of pg_dump/tables.sql: roles, privileges and objects that need a superuser.
CREATE ROLE reader LOGIN PASSWORD 's3cret ''\@/%' IN ROLE pg_read_all_data;
CREATE ROLE clerk;
CREATE ROLE auditor;
ALTER TABLE customer OWNER TO clerk;
GRANT SELECT ON purchase TO clerk;
-- The owner of the views is no superuser in the cluster.
GRANT SELECT ON customer TO postgres;
GRANT SELECT ON LARGE OBJECT 4711 TO reader;

CREATE SCHEMA tools;
CREATE EXTENSION pgstattuple SCHEMA tools;
CREATE EXTENSION citext;
SET client_min_messages = error;
CREATE PUBLICATION everything FOR ALL TABLES;

-- More rows than the pipes hold, and rows that look like commands.
CREATE SCHEMA "Odd name";
CREATE TABLE "Odd name".lines AS SELECT 'COMMIT;'::citext AS line FROM generate_series(1, 100000);
CREATE TABLE note AS SELECT 'secret' AS text;
ALTER TABLE note ENABLE ROW LEVEL SECURITY;
CREATE POLICY audit ON note TO auditor USING (true);

-- A table of contents that is longer than the first part that the script reads.
SELECT format('COMMENT ON TABLE note IS %L', repeat('A long comment. ', 10000)) \gexec
