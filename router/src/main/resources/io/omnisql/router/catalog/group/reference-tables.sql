-- Group 1 has the original of a reference table, and each other group a copy. This file keeps their triggers and guards in order.

-- compared_columns is the number of columns when the copies were last known to be equal; NULL after a rewrite.
CREATE TABLE IF NOT EXISTS omnisql.reference_table (relation regclass PRIMARY KEY, compared_columns smallint);
CREATE OR REPLACE VIEW omnisql.reference_tables AS SELECT relation AS table_name FROM omnisql.reference_table JOIN pg_class ON oid = relation;
GRANT SELECT ON omnisql.reference_table, omnisql.reference_tables TO PUBLIC;

-- The triggers that do not fire in a copy, with their earlier pg_trigger.tgenabled.
CREATE TABLE IF NOT EXISTS omnisql.suspended_trigger (trigger oid PRIMARY KEY, state "char" NOT NULL);

-- Why a table cannot be a reference table beside these others; NULL if it can.
CREATE OR REPLACE FUNCTION omnisql.why_not_shared(candidate regclass, others regclass[]) RETURNS text
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
    SELECT CASE
        WHEN candidate IN (SELECT relation FROM omnisql.sharded_table) THEN 'it is sharded'
        WHEN relkind <> 'r' OR relpersistence <> 'p' OR NOT EXISTS (SELECT FROM omnisql.client_table WHERE relation = candidate)
            THEN 'it is not an ordinary, logged table'
        WHEN EXISTS (SELECT FROM pg_rewrite WHERE ev_class = candidate) OR EXISTS (SELECT FROM pg_inherits WHERE candidate IN (inhrelid, inhparent))
            THEN 'it has rules or inheritance, or is a partition'
        ELSE (SELECT format('its foreign key %I refers to %s, which is not one', conname, confrelid::regclass) FROM pg_constraint
              WHERE conrelid = candidate AND contype = 'f' AND confrelid <> ALL (others) AND confrelid NOT IN (TABLE omnisql.reference_tables)
              ORDER BY oid LIMIT 1)
    END FROM pg_class WHERE oid = candidate
$$;

-- A table and all to which its foreign keys lead, without those that are reference tables already.
CREATE OR REPLACE FUNCTION omnisql.with_referenced(root regclass) RETURNS regclass[] LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    WITH RECURSIVE reached (relation) AS (
        SELECT root
        UNION
        SELECT confrelid FROM reached JOIN pg_constraint ON conrelid = relation
        WHERE contype = 'f' AND conparentid = 0 AND confrelid NOT IN (SELECT t.relation FROM omnisql.sharded_table t))
    SELECT ARRAY(SELECT relation FROM reached EXCEPT TABLE omnisql.reference_tables ORDER BY 1)
$$;

-- The foreign keys that would work in all groups if the current role shared the table that they refer to.
CREATE OR REPLACE FUNCTION omnisql.keys_to_unshared(also_from regclass) RETURNS TABLE (key oid, referring regclass, referenced text)
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    WITH spread AS (SELECT relation FROM omnisql.sharded_table UNION TABLE omnisql.reference_tables UNION SELECT also_from WHERE also_from IS NOT NULL)
    SELECT k.oid, conrelid, confrelid::regclass::text FROM pg_constraint k, omnisql.with_referenced(confrelid) AS tables
    WHERE contype = 'f' AND conparentid = 0 AND conrelid IN (TABLE spread) AND confrelid NOT IN (TABLE spread)
      AND NOT EXISTS (SELECT FROM pg_class c WHERE c.oid = ANY (tables)
                      AND (c.oid = also_from OR NOT pg_has_role(relowner, 'USAGE') OR omnisql.why_not_shared(c.oid, tables) IS NOT NULL))
$$;

CREATE OR REPLACE FUNCTION omnisql.qualified(relation regclass) RETURNS text LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp
    AS 'SELECT relation::text';

-- The guard for reading a copy. It has no rows for a snapshot from before it was made, and a removed group gets no more changes.
CREATE OR REPLACE FUNCTION omnisql.is_current(copy oid) RETURNS boolean
LANGUAGE plpgsql IMMUTABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_generic_plan AS $$
BEGIN
    IF current_setting('omnisql_shard.mode', true) = 'routed' THEN
        PERFORM omnisql.refuse(number) FROM omnisql.identity LEFT JOIN omnisql.member USING (number)
        WHERE coalesce(state, 'REMOVED') = 'REMOVED' OR NOT EXISTS (SELECT FROM omnisql.reference_table WHERE relation = copy);
    END IF;
    RETURN true;
END $$;

-- Whether the guard with this PG_CONTEXT was reached by the action or check of a foreign key to a reference table. Each group runs that on its own rows.
CREATE OR REPLACE FUNCTION omnisql.is_reference_action(stack text) RETURNS boolean LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    statement CONSTANT text := split_part(stack, E'\n', 2);
    parts text[];
    columns text[];
BEGIN
    IF strpos(statement, ' OPERATOR(') = 0 THEN
        RETURN false;
    END IF;
    parts := regexp_match(statement, '^SQL statement "(?:SELECT 1 FROM|DELETE FROM|UPDATE) (?:ONLY )?((?:"[^"]*")+\.(?:"[^"]*")+) .*WHERE (\$\d.*)"$');
    columns := ARRAY(SELECT (parse_ident(name[1]))[1] FROM regexp_matches(parts[2], ' OPERATOR\([^)]*\) ((?:"[^"]*")+)', 'g') AS name);
    RETURN (SELECT coalesce(bool_and(confrelid IN (SELECT relation FROM omnisql.reference_table)), false) FROM pg_constraint
            WHERE conrelid = to_regclass(parts[1]) AND contype = 'f' AND columns = ARRAY(
                SELECT attname::text FROM pg_attribute WHERE attrelid = conrelid AND attnum = ANY (conkey) ORDER BY array_position(conkey, attnum)));
END $$;

-- Gives the suspended triggers their earlier state, apart from these.
CREATE OR REPLACE FUNCTION omnisql.resume_triggers(kept oid[]) RETURNS void LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM omnisql.run_all(ARRAY(
        SELECT format('ALTER TABLE %s ENABLE %s TRIGGER %I', tgrelid::regclass, CASE state WHEN 'A' THEN 'ALWAYS' END, tgname)
        FROM omnisql.suspended_trigger JOIN pg_trigger ON oid = trigger WHERE tgenabled = 'R' AND oid <> ALL (kept)));
    DELETE FROM omnisql.suspended_trigger WHERE NOT EXISTS (SELECT FROM pg_trigger WHERE oid = trigger AND tgenabled = 'R');
END $$;

-- In a copy only the foreign keys of other kinds of tables act. All other triggers have fired in group 1, and their changes arrive from there.
CREATE OR REPLACE FUNCTION omnisql.suspend_triggers() RETURNS void LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    suspended CONSTANT oid[] := ARRAY(
        SELECT t.oid FROM omnisql.reference_table JOIN pg_trigger t ON tgrelid = relation LEFT JOIN pg_constraint c ON c.oid = tgconstraint
        WHERE tgfoid <> 'omnisql.check_permit'::regproc AND coalesce(conrelid, tgrelid) IN (TABLE omnisql.reference_tables));
BEGIN
    PERFORM omnisql.resume_triggers(suspended);
    INSERT INTO omnisql.suspended_trigger SELECT oid, tgenabled FROM pg_trigger WHERE oid = ANY (suspended) AND tgenabled IN ('O', 'A');
    PERFORM omnisql.run_all(ARRAY(
        SELECT format('ALTER TABLE %s ENABLE REPLICA TRIGGER %I', tgrelid::regclass, tgname)
        FROM omnisql.suspended_trigger JOIN pg_trigger ON oid = trigger WHERE tgenabled <> 'R'));
END $$;

-- Makes the triggers and guards follow omnisql.reference_table. Triggers fire in the order of their names, and ours must be the first.
CREATE OR REPLACE FUNCTION omnisql.guard_references() RETURNS void LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    is_copy CONSTANT boolean := (SELECT number <> 1 FROM omnisql.identity);
    tables CONSTANT oid[] := ARRAY(TABLE omnisql.reference_tables);
BEGIN
    DELETE FROM omnisql.reference_table WHERE relation <> ALL (tables);
    PERFORM omnisql.unsupported(format('%s cannot be a reference table: %s', relation, reason),
                                'A reference table can refer only to reference tables. See omnisql.share_table and omnisql.unshare_table.')
    FROM omnisql.reference_table, omnisql.why_not_shared(relation, '{}') AS reason WHERE reason IS NOT NULL;
    PERFORM omnisql.run_all(ARRAY(
        SELECT format('DROP TRIGGER %I ON %s', tgname, tgrelid::regclass) FROM pg_trigger
        WHERE tgfoid = ANY (CASE WHEN tgrelid = ANY (tables) THEN '{omnisql.refuse_write}' ELSE '{omnisql.check_permit,omnisql.note_change}'::regproc[] END)
        UNION ALL
        SELECT format('DROP STATISTICS %s.%I', stxnamespace::regnamespace, stxname)
        FROM pg_statistic_ext s JOIN pg_depend ON classid = 'pg_statistic_ext'::regclass AND objid = s.oid AND refclassid = 'pg_proc'::regclass
        WHERE refobjid = CASE WHEN stxrelid = ANY (tables) THEN 'omnisql.elsewhere' ELSE 'omnisql.is_current'::regproc END
        UNION ALL
        SELECT format('CREATE STATISTICS omnisql_ranges.copy_%s ON (omnisql.is_current(%1$L)) FROM %s', relation::oid, relation) FROM omnisql.reference_table
        WHERE is_copy AND NOT EXISTS (SELECT FROM pg_statistic_ext WHERE stxrelid = relation AND stxname = 'copy_' || relation::oid)
        UNION ALL
        SELECT format('CREATE OR REPLACE TRIGGER %1$I %3$s ON %2$s FOR EACH %4$s EXECUTE FUNCTION %5$s(); ALTER TABLE %2$s ENABLE ALWAYS TRIGGER %1$I',
                      name, relation, events, level, routine)
        FROM omnisql.reference_table, (
            SELECT '!omnisql_permit', 'BEFORE INSERT OR UPDATE OR DELETE OR TRUNCATE', 'STATEMENT', 'omnisql.check_permit'::regproc
            UNION ALL
            SELECT '!omnisql_change', 'AFTER INSERT OR UPDATE OR DELETE', 'ROW', 'omnisql.note_change' WHERE NOT is_copy) AS own (name, events, level, routine)
        WHERE NOT EXISTS (SELECT FROM pg_trigger WHERE (tgrelid, tgfoid, tgenabled) = (relation, routine, 'A'))));
    PERFORM omnisql.suspend_triggers() WHERE is_copy;
END $$;

-- Adds or removes reference tables, without their rows. The update makes omnisql.protect() fail with an older snapshot, which would miss them.
CREATE OR REPLACE FUNCTION omnisql.set_references(tables regclass[], is_shared boolean) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM omnisql.require_copy_permit();
    UPDATE omnisql.permit_key SET key = key;
    DELETE FROM omnisql.reference_table WHERE relation = ANY (tables);
    INSERT INTO omnisql.reference_table SELECT oid, relnatts FROM pg_class WHERE is_shared AND oid = ANY (tables);
    PERFORM omnisql.guard_references();
END $$;

-- DDL runs in each group by itself. A rewrite or a new column's default, such as now(), may have given these tables other values in each.
CREATE OR REPLACE VIEW omnisql.altered_reference AS
    SELECT relation FROM omnisql.reference_table, omnisql.identity
    WHERE number = 1 AND (compared_columns IS NULL OR EXISTS (SELECT FROM pg_attribute WHERE attrelid = relation AND attnum > compared_columns AND atthasmissing));
GRANT SELECT ON omnisql.altered_reference TO PUBLIC;

CREATE OR REPLACE FUNCTION omnisql.note_rewrite() RETURNS event_trigger LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    UPDATE omnisql.reference_table SET compared_columns = NULL WHERE relation = pg_event_trigger_table_rewrite_oid();
END $$;
DROP EVENT TRIGGER IF EXISTS omnisql_rewrite;
CREATE EVENT TRIGGER omnisql_rewrite ON table_rewrite EXECUTE FUNCTION omnisql.note_rewrite();

-- An earlier router would add a group without copies. omnisql.store_layout calls this.
CREATE OR REPLACE FUNCTION omnisql.check_new_members(members jsonb) RETURNS void LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
    SELECT omnisql.unsupported(format('this router cannot copy the reference tables to group %s', number), 'Upgrade it.')
    FROM jsonb_to_recordset(members) AS (number int, state text)
    WHERE state <> 'REMOVED' AND number NOT IN (SELECT m.number FROM omnisql.member m WHERE m.state <> 'REMOVED')
      AND EXISTS (TABLE omnisql.reference_tables) AND current_setting('omnisql_shard.copies_references', true) IS DISTINCT FROM 'on'
$$;
