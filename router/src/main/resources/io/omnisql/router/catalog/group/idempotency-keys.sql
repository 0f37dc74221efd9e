-- Imports the idempotency keys of another group, for IdempotencyKeyCopy. Their table is the node's. Each group has its own ids for roles and types.

-- A result begins with its RowDescription, if it has one. After its name, a column there has 6 bytes for its table, 4 for its type, and 8 more.
-- A role can store any bytes, so none may cause an error.
CREATE OR REPLACE FUNCTION omnisql.with_own_types(result bytea, type_names jsonb) RETURNS bytea
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  columns_max CONSTANT int := 1664;
  head_bytes CONSTANT int := 7 + columns_max * (64 + 18);
  head bytea := substr(result, 1, head_bytes);
  at int := 8;
  original bytea;
BEGIN
  IF length(head) < at OR substr(head, 1, 1) <> 'T' THEN
    RETURN result;
  END IF;
  FOR i IN 1 .. least(get_byte(head, 5) * 256 + get_byte(head, 6), columns_max) LOOP
    at := at + position('\x00'::bytea IN substr(head, at, 64));
    original := substr(head, at + 6, 4);
    EXIT WHEN length(original) < 4;
    head := overlay(head PLACING '\x000000000000'::bytea || coalesce(oidsend(to_regtype(type_names ->> encode(original, 'hex'))), original) FROM at);
    at := at + 18;
  END LOOP;
  RETURN head || substr(result, head_bytes + 1);
END $$;

-- The argument for with_own_types in another group.
CREATE OR REPLACE FUNCTION omnisql.type_names() RETURNS jsonb LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
  SELECT coalesce(jsonb_object_agg(encode(oidsend(oid), 'hex'), oid::regtype::text), '{}') FROM pg_type
  WHERE oid >= 16384 AND typisdefined AND typnamespace <> 'omnisql_ranges'::regnamespace
$$;

-- Most keys are known from an earlier move, and ON CONFLICT would lock each of them.
CREATE OR REPLACE FUNCTION omnisql.import_keys(type_names jsonb) RETURNS void LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  INSERT INTO pg_omnisql.idempotency_keys AS stored (role, key, expires, result)
  SELECT r.oid, key, expires, omnisql.with_own_types(result, type_names) FROM pg_temp.copied_key copied JOIN pg_roles r USING (rolname)
  WHERE NOT EXISTS (SELECT FROM pg_omnisql.idempotency_keys known WHERE (known.role, known.key) = (r.oid, copied.key) AND known.expires > now())
  ON CONFLICT (role, key) DO UPDATE SET expires = excluded.expires, result = excluded.result WHERE stored.expires <= now();
  TRUNCATE pg_temp.copied_key;
END $$;
