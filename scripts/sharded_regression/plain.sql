-- What the comparison needs in the plain server. The functions run in a script's session, so they must neither fail nor depend on its role.

CREATE ROLE app LOGIN CREATEDB CREATEROLE;
CREATE DATABASE omnisql OWNER app;
\connect omnisql
CREATE SCHEMA oracle;
GRANT USAGE ON SCHEMA oracle TO PUBLIC;

CREATE VIEW oracle.script_table AS
SELECT oid AS id, relname AS name, format('%s.%I', relnamespace::regnamespace, relname) AS full_name, relowner AS owner, relkind = 'r' AS is_plain
FROM pg_class WHERE oid >= 16384 AND relkind IN ('r', 'p') AND relpersistence <> 't' AND relnamespace <> 'oracle'::regnamespace;

-- The tables that the router has sharded. Their rows from the bound on are in group 2.
CREATE TABLE oracle.sharded (id oid PRIMARY KEY, key smallint NOT NULL, type text NOT NULL, bound text NOT NULL);
GRANT ALL ON oracle.script_table, oracle.sharded TO PUBLIC;

-- The columns of these tables that can be a shard key now, each with some of its values in their order. A column is left out if it has NULL,
-- or a unique index lacks it. So is a whole table that draws from a sequence, because each group has its own interval of values.
CREATE FUNCTION oracle.possible_keys(names name[]) RETURNS TABLE (id oid, key name, type text, sample json, linked json)
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET DateStyle = ISO SET IntervalStyle = postgres SET extra_float_digits = 1 AS $$
DECLARE
  number smallint;
  has_null boolean;
BEGIN
  FOR id, key, number, type IN
    SELECT t.id, attname, attnum, format_type(atttypid, -1)
    FROM oracle.script_table t JOIN pg_attribute ON attrelid = t.id AND attnum > 0 AND attgenerated = '' JOIN pg_type y ON y.oid = atttypid
    WHERE name = ANY (names) AND y.oid < 16384 AND typcategory IN ('B', 'D', 'N', 'S', 'T') AND typtype = 'b' AND attcollation = typcollation
      AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = t.id AND (indisunique OR indisexclusion) AND attnum <> ALL (indkey))
      AND NOT EXISTS (SELECT FROM pg_attribute other LEFT JOIN pg_attrdef ON (adrelid, adnum) = (other.attrelid, other.attnum)
                      WHERE other.attrelid = t.id AND (other.attidentity <> '' OR pg_get_expr(adbin, adrelid) ~ 'nextval'))
    ORDER BY t.id, attnum
  LOOP
    EXECUTE format('SELECT bool_or(%1$I IS NULL), to_json(percentile_disc(''{0,0.25,0.5,0.75,1}''::float8[]) WITHIN GROUP (ORDER BY %1$I)::text[])'
                   ' FROM ONLY %2$s', key, id::regclass) INTO has_null, sample;
    linked := (SELECT json_agg(json_build_array(confrelid::text, attname)) FROM pg_constraint
               JOIN pg_attribute ON (attrelid, attnum) = (confrelid, confkey[array_position(conkey, number)]) WHERE conrelid = id);
    CONTINUE WHEN has_null;
    RETURN NEXT;
  END LOOP;
END $$;

-- Stores the rows of each of these tables in the order of its ranges. PostgreSQL promises no order, so its answers stay right. But where a
-- statement leaves the order open, as LIMIT without ORDER BY does, they are now mostly those of a router.
CREATE FUNCTION oracle.arrange(names name[], is_in_block boolean) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET session_replication_role = replica SET synchronize_seqscans = off
SET enable_seqscan = on SET enable_indexscan = off SET enable_indexonlyscan = off SET enable_bitmapscan = off AS $$
DECLARE
  part record;
  is_mixed boolean;
BEGIN
  FOR part IN
    SELECT full_name, format('%I >= %L::%s', attname, bound, type) AS is_upper,
           (SELECT string_agg(quote_ident(attname), ', ') FROM pg_attribute
            WHERE attrelid = id AND attnum > 0 AND NOT attisdropped AND attgenerated = '') AS columns
    FROM oracle.sharded JOIN oracle.script_table USING (id) JOIN pg_attribute ON (attrelid, attnum) = (id, key)
    -- These triggers would fire, or skip their deferred checks.
    WHERE name = ANY (names) AND NOT EXISTS (SELECT FROM pg_trigger WHERE tgrelid = id AND (tgenabled IN ('A', 'R') OR tgdeferrable AND is_in_block))
  LOOP
    EXECUTE format('SELECT min(ctid) FILTER (WHERE %1$s) < max(ctid) FILTER (WHERE NOT %1$s) FROM ONLY %2$s', part.is_upper, part.full_name) INTO is_mixed;
    CONTINUE WHEN is_mixed IS NOT TRUE;
    BEGIN
      EXECUTE format('WITH moved AS (DELETE FROM ONLY %2$s WHERE %1$s RETURNING *) INSERT INTO %2$s (%3$s) SELECT %3$s FROM moved',
                     part.is_upper, part.full_name, part.columns);
    EXCEPTION WHEN check_violation OR read_only_sql_transaction THEN -- The rows stay as they are.
    END;
  END LOOP;
END $$;
