-- Statements across groups run in a copy of the schema, after omnisql.connect() has replaced each table by foreign tables.

CREATE EXTENSION postgres_fdw SCHEMA omnisql;

-- A replaced table stays, because something may still refer to it. It must not answer, as in guards.sql.
CREATE FUNCTION omnisql.unreachable(name text) RETURNS boolean LANGUAGE plpgsql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN omnisql.raise_refusal(format('table %s cannot be used in this way across groups', name),
    'It has row-level security, or is reached through a rule or a view that uses ONLY. Name one shard key, or set omnisql.shard_key.');
END $$;

CREATE FUNCTION omnisql.refuse_write() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  PERFORM omnisql.unreachable(tg_argv[0]);
END $$;

-- The definitions of views and functions that are bound to the replaced tables. Their owners execute them again.
CREATE TABLE omnisql.dependent (owner name NOT NULL, definition text NOT NULL);
GRANT SELECT ON omnisql.dependent TO PUBLIC;

CREATE FUNCTION omnisql.rebind() RETURNS void LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  statement text;
BEGIN
  FOR statement IN SELECT definition FROM omnisql.dependent WHERE owner = session_user LOOP
    BEGIN
      EXECUTE statement;
    EXCEPTION WHEN OTHERS THEN
      RAISE WARNING 'an object cannot be used across groups: %', SQLERRM;
    END;
  END LOOP;
END $$;

-- LIKE copies expressions without reading or evaluating them, so a superuser can run this.
CREATE FUNCTION omnisql.replace_table(old omnisql.client_table, ranges jsonb) RETURNS void LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  name CONSTANT text := old.relation;
  sharded CONSTANT omnisql.sharded_table := (SELECT t FROM omnisql.sharded_table t WHERE relation = old.relation);
  -- It lets a query select the columns that depend on its GROUP BY. The rows of an inheriting table are not unique by it.
  primary_key CONSTANT smallint[] := (
    SELECT conkey FROM pg_constraint WHERE conrelid = old.relation AND contype = 'p' AND NOT condeferrable
      AND (old.relkind = 'p' OR NOT EXISTS (SELECT FROM pg_inherits WHERE inhparent = old.relation))
      AND EXISTS (SELECT FROM pg_attribute WHERE attrelid = conrelid AND attnum = ANY (conkey) AND attgenerated = '' AND attnum = coalesce(sharded.key, attnum)));
  key CONSTANT name := (SELECT attname FROM pg_attribute WHERE attrelid = old.relation AND attnum > 0 AND NOT attisdropped AND attgenerated = ''
                        ORDER BY attnum = sharded.key DESC, attnum = ANY (primary_key) DESC, attnum LIMIT 1);
  -- postgres_fdw finds rows by ctid, which is ambiguous in a table with children. And a range does not run the actions of its table.
  is_updatable CONSTANT boolean := old.relkind = 'r' AND NOT old.has_statement_actions
                                   AND NOT EXISTS (SELECT FROM pg_inherits WHERE inhparent = old.relation);
BEGIN
  IF old.relkind <> 'p' THEN
    EXECUTE format('CREATE STATISTICS omnisql.guard_%s ON (omnisql.unreachable(%L)) FROM %s', old.relation::oid, name, name);
  END IF;
  IF old.relkind = 'r' THEN
    EXECUTE format('CREATE TRIGGER omnisql_guard BEFORE INSERT ON %s FOR EACH ROW EXECUTE FUNCTION omnisql.refuse_write(%L)', name, name);
  END IF;
  -- A client can register a table itself, and the checks of its own key type would run here.
  IF old.relrowsecurity OR key IS NULL
     OR EXISTS (SELECT FROM pg_attribute WHERE attrelid = sharded.relation AND attname = key AND atttypid >= 16384) THEN
    RETURN;
  END IF;
  EXECUTE format('ALTER TABLE %s RENAME TO omnisql_replaced_%s', name, old.relation::oid);
  EXECUTE format('CREATE TABLE %s (LIKE %s INCLUDING DEFAULTS INCLUDING GENERATED) PARTITION BY %s', name, old.relation,
                 format(CASE WHEN sharded.id IS NULL AND primary_key IS NULL THEN 'LIST ((%I IS NULL))' ELSE 'RANGE (%I)' END, key));
  INSERT INTO omnisql.replaced VALUES (name::regclass, old.relation);
  -- The groups check the privileges too, but only of what reaches them. An INSERT without rows does not.
  PERFORM omnisql.run_all(ARRAY(
    SELECT format('GRANT %s %s ON %s TO %s', privilege_type, columns, name, CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END)
    FROM (SELECT '', coalesce(relacl, acldefault('r', relowner)) FROM pg_class WHERE oid = old.relation
          UNION ALL
          SELECT format('(%I)', attname), attacl FROM pg_attribute WHERE attrelid = old.relation AND NOT attisdropped) AS lists (columns, acl), aclexplode(acl)
    WHERE privilege_type IN ('SELECT', 'INSERT', 'UPDATE', 'DELETE')));
  PERFORM omnisql.run_all(ARRAY(
    SELECT format('ALTER TABLE %s ALTER %I SET DEFAULT %s', name, attname, omnisql.drawing_default(sharded, a, s))
    FROM pg_attribute a LEFT JOIN pg_attrdef d ON (adrelid, adnum) = (attrelid, attnum), pg_sequence s
    WHERE attrelid = old.relation AND NOT attisdropped AND (
      attidentity <> '' AND (seqrelid, attrelid, attnum::int) IN (SELECT objid, refobjid, refobjsubid FROM pg_depend WHERE deptype = 'i')
      OR (d.oid, seqrelid) IN (SELECT objid, refobjid FROM pg_depend WHERE classid = 'pg_attrdef'::regclass)
         AND pg_get_expr(adbin, adrelid) = format('nextval(%L::regclass)', seqrelid::regclass))));
  -- The groups compute stored generated columns again, and here a ticket could make them fail.
  PERFORM omnisql.run_all(ARRAY(
    SELECT format('ALTER TABLE %s ALTER %I SET EXPRESSION AS (NULL)', name, attname) FROM pg_attribute JOIN pg_type t ON t.oid = atttypid
    WHERE attrelid = sharded.relation AND attgenerated = 's' AND typtype <> 'd'));
  -- LIKE has made NOT VALID constraints valid, and the planner would rely on them.
  PERFORM omnisql.run_all(ARRAY(
    SELECT format('ALTER TABLE %s ALTER %I DROP NOT NULL', name, attname)
    FROM pg_constraint JOIN pg_attribute ON (attrelid, attnum) = (conrelid, conkey[1]) WHERE conrelid = old.relation AND contype = 'n' AND NOT convalidated));
  PERFORM omnisql.run_all(ARRAY(
    SELECT format('CREATE FOREIGN TABLE omnisql.%I PARTITION OF %s %s SERVER group_%s OPTIONS (schema_name %L, table_name %L, updatable %L)',
                  own_name, name, bounds, "group", remote_schema, coalesce(remote_name, own_name), is_updatable::text)
    FROM (SELECT format('t%s_r%s', sharded.id, id), "group", 'omnisql_ranges', NULL,
                 format('FOR VALUES FROM (%s) TO (%s)', coalesce(quote_literal(lower), 'MINVALUE'), coalesce(quote_literal(upper), 'MAXVALUE'))
          FROM jsonb_to_recordset(ranges) AS (id bigint, distribution bigint, lower text, upper text, "group" int)
          WHERE distribution = sharded.distribution
          UNION ALL
          SELECT 'unsharded_' || old.relation::oid, 1, old.nspname, old.relname::text, 'DEFAULT' WHERE sharded.id IS NULL
    ) AS parts (own_name, "group", remote_schema, remote_name, bounds)));
  -- Foreign partitions cannot have the index, and ONLY does not ask them to.
  PERFORM omnisql.run_all(ARRAY(
    SELECT format('ALTER TABLE ONLY %s ADD PRIMARY KEY (%s)', name, string_agg(quote_ident(attname), ', '))
    FROM pg_attribute WHERE attrelid = old.relation AND attnum = ANY (primary_key) HAVING count(*) > 0));
END $$;

-- PostgreSQL fires a statement trigger once for all rows that the actions of foreign keys change. Across groups it would fire for each range or row.
CREATE FUNCTION omnisql.refuse_cascade() RETURNS trigger LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  PERFORM omnisql.raise_refusal(format('a foreign key to table %s would fire a statement trigger several times across groups', tg_relid::regclass),
                                'Send one statement for each shard key.');
END $$;

-- Runs after the tables have been replaced. The bits of tgtype: 1 ROW, 8 DELETE, 16 UPDATE.
CREATE FUNCTION omnisql.guard_cascades() RETURNS void LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
  WITH RECURSIVE action AS (
    SELECT oid AS key, confrelid AS referenced, confkey, event, conrelid AS changed, CASE WHEN event = 8 AND kind = 'c' THEN 8 ELSE 16 END AS change
    FROM pg_constraint, LATERAL (VALUES (8, confdeltype), (16, confupdtype)) AS actions (event, kind) WHERE contype = 'f' AND kind IN ('c', 'n', 'd')
  ), cascade AS (
    TABLE action
    UNION
    SELECT c.key, c.referenced, c.confkey, c.event, a.changed, a.change FROM cascade c JOIN action a ON (a.referenced, a.event) = (c.changed, c.change)
  )
  SELECT omnisql.run_all(ARRAY(
    SELECT DISTINCT format('CREATE TRIGGER omnisql_cascade_%s_%s BEFORE %s ON %s EXECUTE FUNCTION omnisql.refuse_cascade()', key, event,
      CASE event WHEN 8 THEN 'DELETE' ELSE 'UPDATE OF ' || (
        SELECT string_agg(quote_ident(attname), ', ') FROM pg_attribute WHERE attrelid = referenced AND attnum = ANY (confkey)) END, successor)
    FROM cascade JOIN omnisql.replaced ON original = referenced
    JOIN pg_trigger ON tgrelid = changed AND tgtype & 1 = 0 AND tgtype & change > 0 AND tgenabled IN ('O', 'A')))
$$;

-- The servers are the router itself, which passes each statement to the client's own session in the group.
CREATE FUNCTION omnisql.connect(layout jsonb, socket_folder text, port int) RETURNS void LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  PERFORM omnisql.run_all(ARRAY(
    SELECT format($sql$
      CREATE SERVER group_%1$s FOREIGN DATA WRAPPER postgres_fdw OPTIONS (host %2$L, port %3$L, dbname %1$L,
        use_remote_estimate 'true', fetch_size '1000', batch_size '200', truncatable 'false', extensions 'postgres_fdw');
      CREATE USER MAPPING FOR PUBLIC SERVER group_%1$s OPTIONS (user 'router', password_required 'false')$sql$, member ->> 'number', socket_folder, port)
    FROM jsonb_array_elements(layout -> 'members') AS member));
  -- postgres_fdw sends only constants whose type belongs to such an extension. It names the type, so the client must be able to use its schema.
  PERFORM omnisql.run_all(ARRAY(
    SELECT format('ALTER EXTENSION postgres_fdw ADD TYPE %s', t.oid::regtype) FROM pg_type t
    WHERE typtype = 'e' AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_type'::regclass AND objid = t.oid AND deptype = 'e')
      AND (has_schema_privilege('public', typnamespace, 'USAGE') OR NOT EXISTS (
        SELECT FROM pg_attribute JOIN pg_class c ON c.oid = attrelid WHERE atttypid IN (t.oid, typarray) AND relnamespace <> typnamespace))));
  CREATE FOREIGN TABLE omnisql.drawn (sequence text, value bigint) SERVER group_1;
  GRANT SELECT, INSERT ON omnisql.drawn TO PUBLIC;
  CREATE FOREIGN TABLE omnisql.own_id_question (question text) SERVER group_1 OPTIONS (use_remote_estimate 'false');
  GRANT SELECT, DELETE ON omnisql.own_id_question TO PUBLIC;
  CREATE FUNCTION omnisql.next_value(sequence text) RETURNS bigint LANGUAGE sql AS 'INSERT INTO omnisql.drawn VALUES ($1) RETURNING value';

  INSERT INTO omnisql.dependent
  SELECT pg_get_userbyid(relowner),
         format('CREATE OR REPLACE VIEW %s %s AS %s', oid::regclass, 'WITH (' || array_to_string(reloptions, ', ') || ')', pg_get_viewdef(oid))
  FROM pg_class WHERE relkind = 'v' AND relowner >= 16384
    AND pg_get_viewdef(oid) !~ '\mONLY ' -- It would find no rows in a partitioned table.
  UNION ALL
  SELECT pg_get_userbyid(proowner), pg_get_functiondef(oid) FROM pg_proc WHERE prosqlbody IS NOT NULL AND proowner >= 16384;
  PERFORM omnisql.run_all(ARRAY(
    SELECT format('GRANT CREATE ON SCHEMA %I TO PUBLIC', nspname) FROM pg_namespace WHERE nspowner <> 10 AND nspname !~ '^pg_'));
  PERFORM omnisql.replace_table(t, layout -> 'ranges') FROM unnest(ARRAY(
    SELECT t FROM omnisql.client_table t
    UNION ALL
    SELECT (c.oid, nspname, relname, relkind, false, false)::omnisql.client_table
    FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE relkind = 'm')) AS t;
  PERFORM omnisql.guard_cascades();
END $$;
