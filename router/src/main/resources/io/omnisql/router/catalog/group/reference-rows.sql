-- How the rows of reference tables get from group 1 to the copies, within the transaction that changes them.

-- A router deletes the rows of these two tables before it commits, so each transaction sees only its own.
CREATE TABLE IF NOT EXISTS omnisql.permit (
    transaction xid8 PRIMARY KEY,
    purpose text NOT NULL CHECK (purpose IN ('WRITE', 'COPY')),
    views text[] NOT NULL DEFAULT '{}'
);
-- An insert has no old row, and a delete no new one. An empty old row stands for any with the key of the new one.
CREATE TABLE IF NOT EXISTS omnisql.row_change (position bigint NOT NULL, relation text NOT NULL, old_row text, new_row text);
-- Each insert advances the WAL, so its position orders the changes of a transaction. A sequence, as before revision 20, would replace the client's lastval.
ALTER TABLE omnisql.row_change DROP CONSTRAINT IF EXISTS row_change_pkey, ALTER position DROP IDENTITY IF EXISTS;
ALTER TABLE omnisql.row_change ALTER position SET DEFAULT pg_catalog.pg_current_wal_insert_lsn() - '0/0';
CREATE INDEX IF NOT EXISTS row_change_position ON omnisql.row_change (position);

-- Only the superuser can read it, so only a router can prove that it manages a transaction.
CREATE TABLE IF NOT EXISTS omnisql.permit_key (key uuid NOT NULL);
INSERT INTO omnisql.permit_key SELECT gen_random_uuid() WHERE NOT EXISTS (TABLE omnisql.permit_key);

CREATE OR REPLACE FUNCTION omnisql.proof(transaction xid8) RETURNS text LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    SELECT encode(sha256(xid8send(transaction) || uuid_send(key)), 'hex') FROM omnisql.permit_key
$$;

-- NULL ends the permit. Returns whether the transaction has changes for the copies.
CREATE OR REPLACE FUNCTION omnisql.set_permit(wanted text, proof text) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET event_triggers = off AS $$
BEGIN
    IF (sha256(textsend(proof)) = sha256(textsend(omnisql.proof(pg_current_xact_id())))) IS NOT TRUE THEN
        RAISE insufficient_privilege USING MESSAGE = 'only a router can permit changes of reference tables';
    END IF;
    IF wanted IS NULL THEN
        PERFORM omnisql.run_all(ARRAY(SELECT 'DROP VIEW ' || unnest(views) FROM omnisql.permit));
        DELETE FROM omnisql.permit;
        DELETE FROM omnisql.row_change;
    ELSE
        INSERT INTO omnisql.permit VALUES (pg_current_xact_id(), wanted) ON CONFLICT (transaction) DO UPDATE SET purpose = wanted;
    END IF;
    RETURN EXISTS (TABLE omnisql.row_change);
END $$;

-- A client's constraints and triggers run during the permit, and must not use it. Their stack has a client's function, or a further statement
-- within that of omnisql.run_change.
CREATE OR REPLACE FUNCTION omnisql.require_copy_permit() RETURNS boolean
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET lc_messages = 'C' AS $$
DECLARE
    stack text;
BEGIN
    GET DIAGNOSTICS stack = PG_CONTEXT;
    IF stack ~ '\nSQL function|\nPL/pgSQL function (?!(omnisql|"omnisql")\.)|\nSQL statement.*\nSQL statement "WITH w AS '
       OR NOT EXISTS (SELECT FROM omnisql.permit WHERE (transaction, purpose) = (pg_current_xact_id(), 'COPY')) THEN
        RAISE insufficient_privilege USING MESSAGE = 'only a router can copy reference tables';
    END IF;
    RETURN true;
END $$;

-- The same while a query is planned. A built-in function that fetches from a cursor, such as ts_rewrite, adds nothing to the stack later.
CREATE OR REPLACE FUNCTION omnisql.may_plan_copy() RETURNS boolean LANGUAGE plpgsql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN omnisql.require_copy_permit();
END $$;

-- The guard for writing. Permit knows the message.
CREATE OR REPLACE FUNCTION omnisql.check_permit() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    stack text;
    ignored boolean;
BEGIN
    IF tg_op = 'TRUNCATE' THEN
        GET DIAGNOSTICS stack = PG_CONTEXT;
        PERFORM omnisql.unsupported('TRUNCATE would reach only one group', 'Send it to a router as a statement of its own, without omnisql.shard_key.')
        WHERE current_setting('omnisql_shard.mode', true) IS DISTINCT FROM 'schema' OR stack ~ '\n';
    ELSIF NOT EXISTS (SELECT FROM omnisql.permit WHERE transaction = pg_current_xact_id() AND (purpose = 'WRITE' OR pg_trigger_depth() = 1)) THEN
        PERFORM omnisql.refuse(1) FROM omnisql.identity WHERE number <> 1;
        PERFORM omnisql.raise_refusal(format('this write would not reach the copies of reference table %s', tg_relid::regclass),
                                      'Send it to a router of the current release, as a statement of its own.', 'omnisql_permit');
    ELSIF EXISTS (SELECT FROM omnisql.permit WHERE purpose = 'COPY') THEN
        ignored := omnisql.require_copy_permit(); -- PERFORM would be a further statement.
    END IF;
    RETURN NULL;
END $$;

-- A row as exact text. Unlike a cast, format cannot call a client's function.
CREATE OR REPLACE FUNCTION omnisql.image(anyelement) RETURNS text LANGUAGE sql STABLE
SET search_path = pg_catalog, pg_temp SET DateStyle = ISO SET IntervalStyle = postgres SET TimeZone = 'UTC' SET extra_float_digits = 3
SET bytea_output = hex SET quote_all_identifiers = off AS $$ SELECT format('%s', $1) $$;

CREATE OR REPLACE FUNCTION omnisql.note_change() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    before CONSTANT text := CASE WHEN tg_op <> 'INSERT' THEN omnisql.image(OLD) END;
    after CONSTANT text := CASE WHEN tg_op <> 'DELETE' THEN omnisql.image(NEW) END;
BEGIN
    IF before IS DISTINCT FROM after THEN
        INSERT INTO omnisql.row_change VALUES (DEFAULT, tg_relid::regclass, before, after);
    END IF;
    RETURN NULL;
END $$;

-- A router copies changes out of this view in group 1, and into it in the other groups.
CREATE OR REPLACE VIEW omnisql.own_change AS SELECT * FROM omnisql.row_change WHERE omnisql.require_copy_permit() AND omnisql.may_plan_copy();
GRANT SELECT, INSERT ON omnisql.own_change TO PUBLIC;

CREATE OR REPLACE FUNCTION omnisql.receive_change() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM omnisql.require_copy_permit();
    INSERT INTO omnisql.row_change VALUES (DEFAULT, NEW.relation, NEW.old_row, NEW.new_row);
    RETURN NEW;
END $$;
CREATE OR REPLACE TRIGGER receive INSTEAD OF INSERT ON omnisql.own_change FOR EACH ROW EXECUTE FUNCTION omnisql.receive_change();
REVOKE ALL ON FUNCTION omnisql.check_permit, omnisql.note_change, omnisql.receive_change FROM PUBLIC;

-- Returns a view of a reference table that lasts as long as the permit. It is the superuser's, so neither privileges nor policies apply. But unlike
-- a SECURITY DEFINER function, it lets constraints, index expressions and triggers run as the client's role.
CREATE OR REPLACE FUNCTION omnisql.open_rows(table_name text) RETURNS text
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET event_triggers = off AS $$
DECLARE
    name CONSTANT text := format('omnisql.rows_%s_%s', pg_current_xact_id(), table_name::regclass::oid);
BEGIN
    PERFORM omnisql.require_copy_permit();
    IF to_regclass(name) IS NULL THEN
        IF table_name::regclass NOT IN (SELECT relation FROM omnisql.reference_table) THEN
            RAISE serialization_failure USING MESSAGE = format('table %s was shared during the transaction', table_name), HINT = 'Repeat the transaction.';
        END IF;
        -- A virtual column is NULL in the rows of a trigger, so it must be in all images.
        EXECUTE format('CREATE VIEW %s AS SELECT %s FROM %s WHERE omnisql.require_copy_permit() AND omnisql.may_plan_copy()', name, (
            SELECT string_agg(CASE attgenerated WHEN 'v' THEN 'NULL AS ' ELSE '' END || quote_ident(attname), ', ' ORDER BY attnum)
            FROM pg_attribute WHERE attrelid = table_name::regclass AND attnum > 0 AND NOT attisdropped), table_name::regclass);
        EXECUTE format('GRANT SELECT, INSERT, UPDATE, DELETE ON %s TO PUBLIC', name);
        UPDATE omnisql.permit SET views = views || name;
    END IF;
    RETURN name;
END $$;

-- The statements for omnisql.run_change. They find a row by its image, and by a unique index if there is one.
CREATE OR REPLACE FUNCTION omnisql.change_statements(table_name text, OUT relation oid, OUT inserts text, OUT updates text, OUT deletes text)
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    name CONSTANT text := omnisql.open_rows(table_name);
    condition text;
BEGIN
    relation := table_name::regclass;
    SELECT string_agg(format('t.%1$I OPERATOR(%2$s.=) ($1::%3$s).%1$I AND ', attname, opcnamespace::regnamespace, name), '')
           FILTER (WHERE attname IS NOT NULL) INTO condition
    FROM pg_index, unnest(indkey::smallint[], indclass::oid[]) AS keys (number, class) JOIN pg_opclass o ON o.oid = class
    LEFT JOIN pg_attribute ON (attrelid, attnum) = (relation, number) AND attnotnull
        AND NOT EXISTS (SELECT FROM pg_constraint WHERE (conrelid, contype, conkey[1]) = (relation, 'n', number) AND NOT convalidated)
    WHERE indrelid = relation AND indisunique AND NOT indisexclusion AND indpred IS NULL
    GROUP BY indexrelid, indisprimary HAVING count(attname) = count(*) ORDER BY indisprimary DESC, indexrelid LIMIT 1;
    condition := concat(condition, '($3 OR pg_catalog.texteq(omnisql.image(t.*), $1))');
    SELECT format('INSERT INTO %1$s AS t (%2$s) OVERRIDING SYSTEM VALUE SELECT %3$s FROM omnisql.own_change c, pg_catalog.unnest(ARRAY[c.new_row::%1$s]) n'
                  ' WHERE c.position OPERATOR(pg_catalog.>=) $4 AND c.position OPERATOR(pg_catalog.<=) $5',
                  name, string_agg(quote_ident(attname), ', '), string_agg('n.' || quote_ident(attname), ', ')),
           format('UPDATE %1$s t SET %2$s FROM pg_catalog.unnest(ARRAY[$2::%1$s]) n WHERE %3$s',
                  name, string_agg(format('%1$I = n.%1$I', attname), ', ') FILTER (WHERE attidentity <> 'a'), condition),
           format('DELETE FROM %s t WHERE %s', name, condition)
    INTO inserts, updates, deletes FROM pg_attribute WHERE attrelid = relation AND attnum > 0 AND NOT attisdropped AND attgenerated = '';
END $$;

-- Returns the checksum of the written rows; NULL for none. The triggers of a cascade need the client's search path.
CREATE OR REPLACE FUNCTION omnisql.run_change(statement text, first omnisql.own_change, last bigint, path text, OUT checksum numeric)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    is_by_key CONSTANT boolean := first.old_row = '';
    sought CONSTANT text := CASE WHEN is_by_key THEN first.new_row ELSE first.old_row END;
BEGIN
    statement := format('WITH w AS (%s RETURNING omnisql.image(t.*)) SELECT pg_catalog.sum(pg_catalog.hashtextextended(image, 0)) FROM w', statement);
    PERFORM set_config('search_path', path, true);
    EXECUTE statement INTO checksum USING sought, first.new_row, is_by_key, first.position, last;
END $$;

-- The previous writer of a row has committed in group 1, but its part here may still be prepared. Then this waits up to five seconds for the row.
CREATE OR REPLACE FUNCTION omnisql.repeat_change(copy oid, statement text, change omnisql.own_change, path text, OUT checksum numeric)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    is_pending boolean;
BEGIN
    FOR attempt IN 1..250 LOOP
        EXIT WHEN current_setting('transaction_isolation') NOT LIKE 'read %';
        is_pending := EXISTS (SELECT FROM pg_locks WHERE relation = copy AND mode = 'RowExclusiveLock' AND pid IS NULL);
        checksum := omnisql.run_change(statement, change, change.position, path);
        IF checksum IS NOT NULL OR NOT is_pending THEN
            RETURN;
        END IF;
        PERFORM pg_sleep(0.02);
    END LOOP;
    RAISE serialization_failure USING MESSAGE = format('a concurrent transaction has changed reference table %s', change.relation),
        HINT = 'Repeat the transaction.';
END $$;

-- Applies the received changes in their order, consecutive inserts at once. Each must have exactly the effect that it had in group 1.
CREATE OR REPLACE FUNCTION omnisql.apply_changes(path text) RETURNS void LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    step record;
    change omnisql.own_change;
    opened text;
    copy record;
    statement text;
BEGIN
    FOR step IN
        SELECT min(position) AS first, max(position) AS last, sum(hash) AS checksum FROM (
            SELECT position, relation, hashtextextended(coalesce(new_row, old_row), 0) AS hash, CASE WHEN old_row IS NOT NULL THEN -position
                   ELSE row_number() OVER (ORDER BY position) - row_number() OVER (PARTITION BY relation, old_row IS NULL ORDER BY position) END AS run
            FROM omnisql.own_change) AS changes
        GROUP BY relation, run ORDER BY 1
    LOOP
        SELECT * INTO change FROM omnisql.own_change WHERE position = step.first;
        IF change.relation IS DISTINCT FROM opened THEN
            opened := change.relation;
            copy := omnisql.change_statements(opened);
        END IF;
        statement := CASE WHEN change.old_row IS NULL THEN copy.inserts WHEN change.new_row IS NULL THEN copy.deletes ELSE copy.updates END;
        IF step.checksum IS DISTINCT FROM
           coalesce(omnisql.run_change(statement, change, step.last, path), omnisql.repeat_change(copy.relation, statement, change, path)) THEN
            PERFORM omnisql.unsupported(format('this change of reference table %s cannot be repeated in its copies', opened),
                                        'Give the table a primary key with the same values in all groups, and change one row in each statement.');
        END IF;
    END LOOP;
END $$;
