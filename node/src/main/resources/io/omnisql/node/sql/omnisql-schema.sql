-- The node's own functions that statements of the node or of clients call. Executed on every node as superuser before the first entry, and
-- again after an upgrade: repeatable.

-- client-view.sql makes the node's objects members of an extension. PostgreSQL would not let the scripts replace them.
WITH members AS (
    DELETE FROM pg_depend d
    WHERE d.refclassid = 'pg_extension'::regclass AND d.deptype = 'e'
      AND d.refobjid = (SELECT e.oid FROM pg_extension e WHERE e.extname = 'plpgsql')
      AND (d.objid >= 16384 OR (d.classid = 'pg_proc'::regclass AND EXISTS (
              SELECT FROM pg_proc p WHERE p.oid = d.objid AND p.pronamespace = to_regnamespace('omnisql'))))
    RETURNING d.classid, d.objid
)
DELETE FROM pg_init_privs i USING members m WHERE (i.classoid, i.objoid) = (m.classid, m.objid) AND i.privtype = 'e';

CREATE SCHEMA IF NOT EXISTS omnisql;
GRANT USAGE ON SCHEMA omnisql TO PUBLIC;

-- The validator compiles a function with the caller's search path and keeps the result for the session. Variables in the node's functions could
-- then have a client's domains, whose constraints would run as superuser. CREATE FUNCTION does not need the right. The row in pg_init_privs keeps
-- the change out of dumps.
REVOKE ALL ON FUNCTION pg_catalog.plpgsql_validator(oid) FROM PUBLIC;
INSERT INTO pg_init_privs (objoid, classoid, objsubid, privtype, initprivs)
SELECT p.oid, p.tableoid, 0, 'e', p.proacl FROM pg_proc p
WHERE p.oid = 'pg_catalog.plpgsql_validator(oid)'::regprocedure
  AND NOT EXISTS (SELECT FROM pg_init_privs i WHERE (i.objoid, i.classoid) = (p.oid, p.tableoid));

-- Moves one of PostgreSQL's own functions to the schema omnisql, so that a new function can take its place. It cannot be replaced where it is:
-- PostgreSQL calls its own functions by their object ids.
CREATE OR REPLACE FUNCTION omnisql.move_function(signature text) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF to_regprocedure('omnisql.' || signature) IS NULL THEN
        EXECUTE format('ALTER FUNCTION pg_catalog.%s SET SCHEMA omnisql', signature);
    END IF;
END $$;
REVOKE ALL ON FUNCTION omnisql.move_function(text) FROM PUBLIC;

-- Whether an expression, in the form in which PostgreSQL's catalogs store it, has the same value on every node and for every role: it
-- consists of columns, constants and immutable functions of PostgreSQL. Hashes may depend on object ids, which differ between nodes.
CREATE OR REPLACE FUNCTION omnisql.is_immutable(expression text) RETURNS boolean LANGUAGE sql STABLE
BEGIN ATOMIC
    SELECT expression IS NULL OR (
        expression !~ '\{(?!(?:VAR|CONST|FUNCEXPR|OPEXPR|DISTINCTEXPR|NULLIFEXPR|SCALARARRAYOPEXPR|BOOLEXPR|NULLTEST|BOOLEANTEST|RELABELTYPE|COLLATEEXPR|ARRAYEXPR|ARRAYCOERCEEXPR|CASETESTEXPR|CASE|CASEEXPR|CASEWHEN|WHEN|COALESCE|COALESCEEXPR|MINMAX|MINMAXEXPR)\M)'
        AND expression !~ ':varattno -'
        AND NOT EXISTS (
            SELECT FROM pg_catalog.regexp_matches(expression, ':(?:opfuncid|funcid) (\d+)', 'g') AS used(function)
            WHERE NOT EXISTS (
                SELECT FROM pg_catalog.pg_proc p
                WHERE p.oid = used.function[1]::pg_catalog.oid AND p.oid < 16384 AND p.provolatile = 'i' AND p.proname !~ 'hash')));
END;
REVOKE ALL ON FUNCTION omnisql.is_immutable(text) FROM PUBLIC;

-- Earlier versions wrote these functions into defaults and views instead of now(), random() and the like.
CREATE OR REPLACE FUNCTION omnisql.now() RETURNS timestamptz LANGUAGE sql STABLE PARALLEL RESTRICTED
BEGIN ATOMIC SELECT pg_catalog.now(); END;

CREATE OR REPLACE FUNCTION omnisql.transaction_timestamp() RETURNS timestamptz LANGUAGE sql STABLE PARALLEL RESTRICTED
BEGIN ATOMIC SELECT pg_catalog.transaction_timestamp(); END;

CREATE OR REPLACE FUNCTION omnisql.statement_timestamp() RETURNS timestamptz LANGUAGE sql STABLE PARALLEL RESTRICTED
BEGIN ATOMIC SELECT pg_catalog.statement_timestamp(); END;

CREATE OR REPLACE FUNCTION omnisql.clock_timestamp() RETURNS timestamptz LANGUAGE sql STABLE PARALLEL RESTRICTED
BEGIN ATOMIC SELECT pg_catalog.clock_timestamp(); END;

CREATE OR REPLACE FUNCTION omnisql."current_timestamp"() RETURNS timestamptz LANGUAGE sql STABLE PARALLEL RESTRICTED
BEGIN ATOMIC SELECT CURRENT_TIMESTAMP; END;

CREATE OR REPLACE FUNCTION omnisql."current_timestamp"("precision" int) RETURNS timestamptz LANGUAGE sql STABLE PARALLEL RESTRICTED
BEGIN ATOMIC SELECT pg_catalog.timestamptz(CURRENT_TIMESTAMP, "precision"); END;

CREATE OR REPLACE FUNCTION omnisql."current_date"() RETURNS date LANGUAGE sql STABLE PARALLEL RESTRICTED
BEGIN ATOMIC SELECT CURRENT_DATE; END;

CREATE OR REPLACE FUNCTION omnisql."current_time"() RETURNS timetz LANGUAGE sql STABLE PARALLEL RESTRICTED
BEGIN ATOMIC SELECT CURRENT_TIME; END;

CREATE OR REPLACE FUNCTION omnisql."localtimestamp"() RETURNS timestamp LANGUAGE sql STABLE PARALLEL RESTRICTED
BEGIN ATOMIC SELECT LOCALTIMESTAMP; END;

CREATE OR REPLACE FUNCTION omnisql."localtime"() RETURNS time LANGUAGE sql STABLE PARALLEL RESTRICTED
BEGIN ATOMIC SELECT LOCALTIME; END;

CREATE OR REPLACE FUNCTION omnisql.random() RETURNS float8 LANGUAGE sql VOLATILE PARALLEL RESTRICTED
BEGIN ATOMIC SELECT pg_catalog.random(); END;

CREATE OR REPLACE FUNCTION omnisql.gen_random_uuid() RETURNS uuid LANGUAGE sql VOLATILE PARALLEL RESTRICTED
BEGIN ATOMIC SELECT pg_catalog.gen_random_uuid(); END;
