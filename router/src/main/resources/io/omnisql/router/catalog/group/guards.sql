-- A group refuses every statement of a router that needs rows of another group, wherever the statement names them: in a view, a function,
-- a trigger or a foreign key. So a router with a wrong guess or an old map gets an error, never a wrong answer.
--
-- Each table or partition whose rows are elsewhere exists here too, empty and guarded. The planner evaluates the constant expression of a
-- statistics object whenever it has not pruned its table; triggers catch what is not planned.
--
-- omnisql_shard.mode         routed in a router's sessions; schema while it runs a statement in all groups; empty for other clients
-- omnisql_shard.range        the range of the session's omnisql.shard_key
-- omnisql_shard.guards_code  on while the statement in all groups is a client's

-- A snapshot from before the end of a move would miss rows of the moved range. The first test is only the quicker one.
CREATE FUNCTION omnisql.arrived(partition oid, move xid8) RETURNS boolean LANGUAGE plpgsql IMMUTABLE AS $$
BEGIN
  IF pg_catalog.pg_snapshot_xmin(pg_catalog.pg_current_snapshot()) OPERATOR(pg_catalog.>) move THEN
    RETURN true;
  END IF;
  IF NOT EXISTS (SELECT FROM pg_catalog.pg_class WHERE oid OPERATOR(pg_catalog.=) partition AND relispartition) THEN
    RETURN omnisql.refuse(number) FROM omnisql.identity;
  END IF;
  RETURN true;
END $$;

CREATE FUNCTION omnisql.refuse_write() RETURNS trigger LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  IF tg_op = 'INSERT' THEN
    PERFORM omnisql.refuse(tg_argv[0]::int);
  ELSIF current_setting('omnisql_shard.mode', true) IS DISTINCT FROM 'schema' THEN
    PERFORM omnisql.unsupported('TRUNCATE would reach only one group', 'Send it to a router as a statement of its own, without omnisql.shard_key.');
  END IF;
  RETURN NULL;
END $$;

CREATE FUNCTION omnisql.guard(relation regclass, table_id bigint, owner int) RETURNS void LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
  SELECT omnisql.run_all(ARRAY[
    format('CREATE STATISTICS omnisql_ranges.guard_%s ON (omnisql.elsewhere(%s, %s)) FROM %s', relation::oid, table_id, owner, relation),
    format('CREATE TRIGGER omnisql_guard BEFORE INSERT ON %s FOR EACH ROW EXECUTE FUNCTION omnisql.refuse_write(%s)', relation, owner),
    format('CREATE TRIGGER omnisql_guard_truncate BEFORE TRUNCATE ON %s EXECUTE FUNCTION omnisql.refuse_write()', relation)])
$$;

-- The rights on a table that matter to postgres_fdw.
CREATE FUNCTION omnisql.rights(relation regclass) RETURNS TABLE (privilege text, columns text, grantee text, is_grantable boolean)
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
  SELECT privilege_type, columns, CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END, is_grantable
  FROM pg_class c,
  LATERAL (SELECT '', relacl UNION ALL
           SELECT format('(%I)', attname), attacl FROM pg_attribute WHERE attrelid = c.oid AND NOT attisdropped) AS lists (columns, acl),
  aclexplode(acl)
  WHERE c.oid = relation AND grantee <> relowner
$$;

CREATE FUNCTION omnisql.revoke_all(relation regclass) RETURNS void LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
  SELECT omnisql.run_all(ARRAY(SELECT DISTINCT format('REVOKE ALL ON %s FROM %s CASCADE', relation, grantee) FROM omnisql.rights(relation)))
$$;

-- Statements across groups name the ranges. So these get the rights of their table, unless that would bypass its policies or triggers.
CREATE FUNCTION omnisql.copy_rights() RETURNS void LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  part record;
BEGIN
  FOR part IN
    SELECT inhrelid::regclass AS relation, p.relowner::regrole AS owner, c.relowner <> p.relowner AS has_other_owner, wanted
    FROM omnisql.sharded_table JOIN omnisql.client_table t USING (relation)
    JOIN pg_class p ON p.oid = relation JOIN pg_inherits ON inhparent = relation JOIN pg_class c ON c.oid = inhrelid,
    LATERAL (SELECT ARRAY(
      SELECT DISTINCT format('GRANT %s %s ON %s TO %s', privilege, columns, inhrelid::regclass, grantee) FROM omnisql.rights(relation)
      WHERE NOT t.relrowsecurity AND (privilege = 'SELECT' OR privilege IN ('INSERT', 'UPDATE', 'DELETE') AND NOT has_statement_actions)
      ORDER BY 1)) AS rights (wanted)
    WHERE c.relowner <> p.relowner OR wanted <> ARRAY(
      SELECT DISTINCT format('GRANT %s %s ON %s TO %s', privilege, columns, inhrelid::regclass, grantee) FROM omnisql.rights(inhrelid) ORDER BY 1)
  LOOP
    IF part.has_other_owner THEN
      EXECUTE format('ALTER TABLE %s OWNER TO %s', part.relation, part.owner);
    END IF;
    PERFORM omnisql.revoke_all(part.relation);
    PERFORM omnisql.run_all(part.wanted);
  END LOOP;
END $$;
