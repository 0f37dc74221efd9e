-- The functions through which a node applies the row changes of transactions that another node executed. Executed at every start by the
-- superuser, after the ledger. They run in sessions that logged in as a client's role, because DDL statements stand between row changes, and
-- accept work only with the ledger's token.
--
-- While rows are applied no client's code runs with superuser rights, and no expression runs whose result may differ from the leader's:
--   * triggers, foreign keys and rules: session_replication_role = replica;
--   * CHECK constraints of tables and domains that call anything but PostgreSQL's own immutable functions: switched off for the one
--     transaction that applies, in the catalog rows that only this transaction sees. The leader has checked the rows;
--   * functions of clients in indexes, generated columns and partition keys: they must run, and run as the table's owner.

-- Sessions in which only row changes are applied have the settings of omnisql.replay from their start: changing session_replication_role for each
-- call would make PostgreSQL forget all its plans twice.
ALTER ROLE omnisql_replay SET session_replication_role = replica;
ALTER ROLE omnisql_replay SET search_path = pg_catalog, pg_temp;
ALTER ROLE omnisql_replay SET timezone = 'UTC';
ALTER ROLE omnisql_replay SET lc_monetary = 'C';

-- known_until: the index after the last DDL statement when the node read the descriptions of the tables.
CREATE OR REPLACE FUNCTION omnisql.require_token(token bytea, known_until bigint) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF NOT EXISTS (SELECT FROM omnisql.ledger_token t WHERE t.hash = sha256(token)) THEN
        RAISE EXCEPTION 'permission denied to apply changes' USING ERRCODE = '42501';
    END IF;
    IF known_until <> (SELECT definition_index FROM omnisql.applied) THEN
        RAISE EXCEPTION 'tables may have changed since the node read their description' USING ERRCODE = 'OM004';
    END IF;
END $$;

-- The types of a table's columns and all types within them.
CREATE OR REPLACE FUNCTION omnisql.types_within(target oid) RETURNS SETOF oid
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    WITH RECURSIVE types (id) AS (
        SELECT atttypid FROM pg_attribute WHERE attrelid = target AND attnum > 0 AND NOT attisdropped
        UNION
        SELECT part.id FROM types JOIN pg_type t ON t.oid = types.id CROSS JOIN LATERAL (
            SELECT t.typelem AS id WHERE t.typelem <> 0
            UNION ALL SELECT t.typbasetype WHERE t.typbasetype <> 0
            UNION ALL SELECT atttypid FROM pg_attribute WHERE attrelid = t.typrelid AND attnum > 0 AND NOT attisdropped
            UNION ALL SELECT rngsubtype FROM pg_range WHERE t.oid IN (rngtypid, rngmultitypid)) part
    )
    SELECT id FROM types
$$;

-- The text as a node tree, which has the same form in memory. Nobody else may call this: PostgreSQL trusts node trees.
CREATE OR REPLACE FUNCTION omnisql.node_tree(tree text, nothing text) RETURNS pg_node_tree LANGUAGE internal IMMUTABLE STRICT AS 'textcat';
REVOKE ALL ON FUNCTION omnisql.node_tree(text, text) FROM PUBLIC;

-- Whether evaluating or simplifying a stored expression may call a client's code. The text of a node tree names objects by their ids; constants
-- in it are numbers, so no client can write what looks like an object. The expression is safe only if it has none of these:
--   * a function that a client could have written;
--   * a client's operator, which the planner may replace by its negator or commutator;
--   * an SQL/JSON expression, which looks up casts and domains when it runs;
--   * satisfies_hash_partition, which evaluates the partition key of any table;
--   * a client's type together with a function such as textanycat, whose body is a text that looks up casts;
--   * a new value of a client's type other than an enum: domains have constraints, ranges have functions, and other types may contain both.
CREATE OR REPLACE FUNCTION omnisql.calls_clients_code(expression text) RETURNS boolean
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    SELECT expression ~ '\{JSON' OR EXISTS (
        SELECT FROM regexp_matches(expression, ' :(?:op)?funcid (\d+)', 'g') AS called (ids) JOIN pg_proc p ON p.oid = called.ids[1]::oid
        WHERE p.proname = 'satisfies_hash_partition' OR p.prolang = 14 AND p.prosqlbody IS NULL AND EXISTS (
            SELECT FROM regexp_matches(expression, ' :\w*type(?:id)? (\d+)', 'g') AS typed (ids) WHERE typed.ids[1]::oid >= 16384)
    ) OR EXISTS (
        SELECT FROM regexp_matches(expression, ' :(funcid|opfuncid|opno|(?!vartype)\w*type(?:id)?) (\d+)', 'g') AS used (field)
        WHERE field[2]::oid >= 16384 AND NOT CASE
            WHEN field[1] LIKE '%funcid' THEN EXISTS (SELECT FROM pg_proc p WHERE p.oid = field[2]::oid AND p.prolang IN (12, 13))
            WHEN field[1] = 'opno' THEN EXISTS (
                SELECT FROM pg_operator o JOIN pg_roles r ON r.oid = o.oprowner WHERE o.oid = field[2]::oid AND r.rolsuper)
            ELSE EXISTS (
                SELECT FROM pg_type t LEFT JOIN pg_type element ON element.oid = t.typelem
                WHERE t.oid = field[2]::oid AND coalesce(element.typtype, t.typtype) IN ('b', 'e')) END)
$$;

-- Whether a stored expression has the same value on every node and calls no client's code.
CREATE OR REPLACE FUNCTION omnisql.is_repeatable(expression text) RETURNS boolean
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    SELECT expression !~ '\{(SQLVALUEFUNCTION|COERCEVIAIO|COERCETODOMAIN|ROWCOMPAREEXPR|NEXTVALUEEXPR) ' AND NOT EXISTS (
        SELECT FROM regexp_matches(expression, ' :(?:funcid|opfuncid) (\d+)', 'g') AS called (ids)
        LEFT JOIN pg_proc p ON p.oid = called.ids[1]::oid AND p.provolatile = 'i' AND p.prolang IN (12, 13)
        WHERE p.oid IS NULL) AND NOT omnisql.calls_clients_code(expression)
$$;

-- Whether changing a row may call a client's code in indexes, statistics, generated columns, partition keys or range types.
CREATE OR REPLACE FUNCTION omnisql.runs_clients_code(target oid) RETURNS boolean
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    SELECT EXISTS (
        SELECT FROM (
            SELECT concat(indexprs, indpred) FROM pg_index WHERE indrelid = target
            UNION ALL SELECT stxexprs::text FROM pg_statistic_ext WHERE stxrelid = target
            UNION ALL SELECT partexprs::text FROM pg_partitioned_table WHERE partrelid IN (SELECT pg_partition_ancestors(target))
            UNION ALL SELECT adbin::text FROM pg_attrdef JOIN pg_attribute ON (attrelid, attnum) = (adrelid, adnum)
                      WHERE adrelid = target AND attgenerated <> ''
            OFFSET 0) AS stored (expression) -- OFFSET: so that the expressions of other tables are not examined.
        WHERE omnisql.calls_clients_code(expression)
    ) OR EXISTS (
        SELECT FROM omnisql.types_within(target) AS type (id) JOIN pg_range r ON type.id IN (r.rngtypid, r.rngmultitypid)
        JOIN pg_proc p ON p.oid IN (r.rngsubdiff, r.rngcanonical) WHERE p.prolang NOT IN (12, 13))
$$;

-- What the node must know to write statements for a table: one row for each column, or a single one without a column.
CREATE OR REPLACE FUNCTION omnisql.describe_table(schema_name text, table_name text)
RETURNS TABLE (
    known_until bigint, id oid, kind "char", has_other_unique boolean, suspends_checks boolean, runs_as_owner boolean,
    column_name text, type_name text, is_always_identity boolean, equality text)
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
    WITH c AS MATERIALIZED ( -- Computed once, not for each column.
        SELECT r.oid, r.relkind,
               (SELECT count(*) FILTER (WHERE i.indisunique OR i.indisexclusion) > CASE r.relreplident WHEN 'f' THEN 0 ELSE 1 END
                FROM pg_index i WHERE i.indrelid = r.oid) AS has_other_unique,
               EXISTS (SELECT FROM (SELECT * FROM pg_constraint
                                    WHERE conrelid = r.oid OR contypid = ANY (ARRAY(SELECT omnisql.types_within(r.oid)))
                                    OFFSET 0) k -- OFFSET: so that the constraints of other tables are not examined.
                       WHERE k.contype = 'c' AND NOT omnisql.is_repeatable(k.conbin::text)
                          OR k.contype IN ('p', 'u', 'x') AND k.condeferrable) AS suspends_checks,
               omnisql.runs_clients_code(r.oid) AS runs_as_owner
        FROM pg_class r
        WHERE r.relname = table_name::name AND r.relnamespace = (SELECT oid FROM pg_namespace WHERE nspname = schema_name::name)
          AND r.relkind IN ('r', 'p'))
    SELECT (SELECT definition_index FROM omnisql.applied), c.*,
           a.attname, format_type(base.id, -1), a.attidentity = 'a', comparison.operator
    FROM c
    LEFT JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped AND a.attgenerated = ''
    LEFT JOIN LATERAL (
        WITH RECURSIVE bases (id) AS (
            SELECT a.atttypid UNION SELECT typbasetype FROM bases JOIN pg_type t ON t.oid = bases.id WHERE typbasetype <> 0)
        SELECT bases.id FROM bases JOIN pg_type t ON t.oid = bases.id WHERE t.typtype <> 'd') base ON true
    LEFT JOIN LATERAL (
        -- With an implicit cast of a client, the name of an operator for all enums, arrays or ranges is ambiguous. Its function is not.
        SELECT CASE WHEN (SELECT typtype FROM pg_type WHERE oid = p.opcintype) = 'p' AND EXISTS (
                        SELECT FROM pg_cast k WHERE k.castsource >= 16384 AND k.castsource = base.id AND k.castcontext = 'i')
                    THEN 'pg_catalog.' || o.oprcode
                    ELSE format('OPERATOR(%I.%s)', n.nspname, o.oprname) END AS operator
        FROM pg_index i CROSS JOIN LATERAL unnest(i.indkey, i.indclass) AS key (attnum, opclass)
        JOIN pg_opclass p ON p.oid = key.opclass
        JOIN pg_am m ON m.oid = p.opcmethod AND m.amname = 'btree'
        JOIN pg_amop e ON e.amopfamily = p.opcfamily AND e.amopstrategy = 3
            AND e.amoplefttype = p.opcintype AND e.amoprighttype = p.opcintype
        JOIN pg_operator o ON o.oid = e.amopopr JOIN pg_namespace n ON n.oid = o.oprnamespace
        WHERE i.indrelid = c.oid AND i.indisvalid AND key.attnum = a.attnum
        ORDER BY i.indisreplident DESC, i.indisprimary DESC, i.indexrelid LIMIT 1) comparison ON true
    ORDER BY a.attnum
$$;

-- Executes statements with the rights of its caller. Each must concern exactly the expected number of rows.
CREATE OR REPLACE FUNCTION omnisql.execute_each(statements text[], counts int[]) RETURNS void
LANGUAGE plpgsql AS $$
DECLARE
    statement pg_catalog.text;
    affected bigint;
    place int := 0;
BEGIN
    FOREACH statement IN ARRAY statements LOOP
        place := place OPERATOR(pg_catalog.+) 1;
        EXECUTE statement;
        GET DIAGNOSTICS affected = ROW_COUNT;
        IF affected OPERATOR(pg_catalog.<>) counts[place] THEN
            RAISE EXCEPTION 'expected % rows, found %', counts[place], affected USING ERRCODE = 'OM003', DETAIL = place;
        END IF;
    END LOOP;
END $$;

-- Executes statements that the node wrote, with the settings under which the leader wrote the values. SQLSTATE OM003: a statement concerned
-- another number of rows than on the leader. OM004: the node wrote them by what it knew of the tables before a DDL statement.
CREATE OR REPLACE FUNCTION omnisql.replay(token bytea, known_until bigint, statements text[], counts int[]) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET session_replication_role = replica
SET datestyle = 'ISO, MDY' SET intervalstyle = postgres SET timezone = 'UTC' SET lc_monetary = 'C' SET array_nulls = on
SET xmloption = content SET bytea_output = hex SET extra_float_digits = 1 AS $$
BEGIN
    PERFORM omnisql.require_token(token, known_until);
    PERFORM omnisql.execute_each(statements, counts);
END $$;

-- What PostgreSQL checks at each row must be off while the leader's result is repeated: CHECK constraints of the table and of domains, and
-- that nobody updates a column GENERATED ALWAYS AS IDENTITY. PostgreSQL finds them by a letter in the catalog, and not when that letter is
-- '-'. Only the transaction that applies ever sees it. Deferrable unique constraints are the other way round: PostgreSQL checks them by a
-- trigger, which must fire here too. The change of pg_class makes PostgreSQL read all of this again.
CREATE OR REPLACE FUNCTION omnisql.suspend_checks(target oid) RETURNS void
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
    UPDATE pg_trigger SET tgenabled = 'A' WHERE tgrelid = target AND tgfoid = 'unique_key_recheck'::regproc AND tgenabled = 'O';
    UPDATE pg_class SET relchecks = 0 WHERE oid = target;
    UPDATE pg_constraint SET contype = '-' WHERE contype = 'c' AND contypid IN (SELECT omnisql.types_within(target));
    UPDATE pg_attribute SET attidentity = '-' WHERE attrelid = target AND attidentity = 'a';
$$;

CREATE OR REPLACE FUNCTION omnisql.resume_checks(target oid) RETURNS void
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
    UPDATE pg_trigger SET tgenabled = 'O' WHERE tgrelid = target AND tgfoid = 'unique_key_recheck'::regproc AND tgenabled = 'A';
    UPDATE pg_class SET relchecks = (SELECT count(*) FROM pg_constraint WHERE conrelid = target AND contype = 'c')
    WHERE oid = target;
    UPDATE pg_constraint SET contype = 'c' WHERE contype = '-' AND contypid IN (SELECT omnisql.types_within(target));
    UPDATE pg_attribute SET attidentity = 'a' WHERE attrelid = target AND attidentity = '-';
$$;

-- Executes TRUNCATE of tables although foreign keys refer to them. PostgreSQL finds these keys only if pg_class says that there are triggers. The
-- leader has checked them, or the same rows return at once (omnisql.after_rewrite).
CREATE OR REPLACE FUNCTION omnisql.truncate_referenced(tables oid[], statement text) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp SET event_triggers = on AS $$ -- For the functions of the rebuilt indexes.
DECLARE
    hidden oid[];
BEGIN
    WITH changed AS (UPDATE pg_class SET relhastriggers = false WHERE oid = ANY (tables) AND relhastriggers RETURNING oid)
    SELECT array_agg(oid) INTO hidden FROM changed;
    EXECUTE statement;
    UPDATE pg_class SET relhastriggers = true WHERE oid = ANY (hidden);
END $$;

-- The same as replay for one table while its checks are suspended.
CREATE OR REPLACE FUNCTION omnisql.replay_unchecked(token bytea, known_until bigint, target oid, statements text[], counts int[])
RETURNS void LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET session_replication_role = replica AS $$
BEGIN
    PERFORM omnisql.require_token(token, known_until);
    PERFORM omnisql.suspend_checks(target);
    PERFORM omnisql.replay(token, known_until, statements, counts);
    PERFORM omnisql.resume_checks(target);
END $$;

-- The same for a table whose rows call clients' functions: everything runs with the owner's rights, in a function that belongs to the owner and
-- that only this transaction ever sees. PostgreSQL forbids SET ROLE, SET SESSION AUTHORIZATION and their RESET there. Privileges that the
-- owner gave away, and row-level security, would make the statements fail: they are suspended too.
CREATE OR REPLACE FUNCTION omnisql.replay_as_owner(token bytea, known_until bigint, target oid, statements text[], counts int[])
RETURNS void LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET session_replication_role = replica
SET datestyle = 'ISO, MDY' SET intervalstyle = postgres SET timezone = 'UTC' SET lc_monetary = 'C' SET array_nulls = on
SET xmloption = content SET bytea_output = hex SET extra_float_digits = 1 AS $$
DECLARE
    before record;
BEGIN
    PERFORM omnisql.require_token(token, known_until);
    SELECT c.relowner::regrole AS owner, c.relacl AS privileges, c.relforcerowsecurity AS forces_security, n.nspname AS schema,
        CASE WHEN NOT has_schema_privilege(c.relowner, n.oid, 'USAGE')
             THEN format('REVOKE USAGE ON SCHEMA %I FROM %s', n.nspname, c.relowner::regrole) END AS revocation
    INTO STRICT before FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace WHERE c.oid = target;
    PERFORM omnisql.suspend_checks(target);
    UPDATE pg_class SET relacl = NULL, relforcerowsecurity = false WHERE oid = target;
    IF before.revocation IS NOT NULL THEN
        EXECUTE format('GRANT USAGE ON SCHEMA %I TO %s', before.schema, before.owner);
    END IF;
    -- Clients' functions may count on the search path of ordinary sessions.
    EXECUTE format('CREATE FUNCTION omnisql.replay_by_owner(text[], int[]) RETURNS void LANGUAGE sql SECURITY DEFINER'
        ' SET search_path = %I, public, pg_temp AS ''SELECT omnisql.execute_each($1, $2)''', before.schema);
    EXECUTE format('ALTER FUNCTION omnisql.replay_by_owner OWNER TO %s', before.owner);
    REVOKE ALL ON FUNCTION omnisql.replay_by_owner FROM PUBLIC;
    PERFORM omnisql.replay_by_owner(statements, counts);
    -- The client's code may have changed the search path: from here on every name needs its schema.
    PERFORM omnisql.end_replay_as_owner(target, before.privileges, before.forces_security, before.revocation);
END $$;

-- Has settings of its own, because a client's function may have changed those of its caller (RESET ALL).
CREATE OR REPLACE FUNCTION omnisql.end_replay_as_owner(target oid, privileges aclitem[], forces_security boolean, revocation text)
RETURNS void LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp SET session_replication_role = replica AS $$
BEGIN
    DROP FUNCTION omnisql.replay_by_owner(text[], int[]);
    IF revocation IS NOT NULL THEN
        EXECUTE revocation;
    END IF;
    UPDATE pg_class SET relacl = privileges, relforcerowsecurity = forces_security WHERE oid = target;
    PERFORM omnisql.resume_checks(target);
END $$;

-- No DDL while clients' functions run with an owner's rights: what the node knows of the tables stays true, and nobody changes the function
-- above. It exists in the catalog only then. The same applies to code that they defer to COMMIT, and to code that TRUNCATE runs. After a
-- transaction with DDL statements, which has another session, the node reads all descriptions again.
CREATE OR REPLACE FUNCTION omnisql.refuse_ddl_while_applying() RETURNS event_trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF (session_user = 'omnisql_replay' OR current_setting('session_replication_role') = 'replica'
        OR to_regprocedure('omnisql.replay_by_owner(text[],int[])') IS NOT NULL)
        AND NOT (SELECT rolsuper FROM pg_roles WHERE rolname = current_user) THEN
        RAISE EXCEPTION 'A function that is called for an index, a generated column or a partition key cannot execute %', tg_tag
            USING ERRCODE = '0A000';
    END IF;
END $$;
DROP EVENT TRIGGER IF EXISTS omnisql_refuse_ddl_while_applying;
CREATE EVENT TRIGGER omnisql_refuse_ddl_while_applying ON ddl_command_start EXECUTE FUNCTION omnisql.refuse_ddl_while_applying();
ALTER EVENT TRIGGER omnisql_refuse_ddl_while_applying ENABLE ALWAYS;

-- Triggers and rules that fire where changes are applied would repeat what the leader's did: their effects arrive as changes themselves.
CREATE OR REPLACE FUNCTION omnisql.refuse_replica_triggers() RETURNS event_trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    refused text;
BEGIN
    SELECT name INTO refused FROM (
        SELECT tgname AS name, tgenabled AS enabled FROM pg_trigger t JOIN pg_class c ON c.oid = t.tgrelid
        WHERE NOT t.tgisinternal AND c.relnamespace <> 'omnisql'::regnamespace
        UNION ALL SELECT rulename, ev_enabled FROM pg_rewrite) firing
    WHERE enabled IN ('A', 'R') -- Of all tables: the statement also changes partitions, without reporting them.
    LIMIT 1;
    IF FOUND THEN
        RAISE EXCEPTION 'Trigger or rule "%" cannot be ENABLE ALWAYS or ENABLE REPLICA', refused USING ERRCODE = '0A000',
            HINT = 'It fires once, on the leader, and the other nodes apply what it did. Use plain ENABLE.';
    END IF;
END $$;
DROP EVENT TRIGGER IF EXISTS omnisql_refuse_replica_triggers;
CREATE EVENT TRIGGER omnisql_refuse_replica_triggers ON ddl_command_end WHEN TAG IN ('ALTER TABLE', 'CREATE RULE', 'CREATE TRIGGER')
    EXECUTE FUNCTION omnisql.refuse_replica_triggers();

-- Called by a statement of replay: the newest position wins, whichever transaction commits first.
CREATE OR REPLACE FUNCTION omnisql.replay_sequence(target regclass, value bigint, called boolean, at_version bigint) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    INSERT INTO omnisql.sequences AS s (sequence, last_value, is_called, version) VALUES (target, value, called, at_version)
    ON CONFLICT (sequence) DO UPDATE
    SET last_value = excluded.last_value, is_called = excluded.is_called, version = excluded.version WHERE s.version < excluded.version;
    IF FOUND THEN
        PERFORM setval(target, value, called);
    END IF;
END $$;

-- Called by a statement of replay. element: an array's text with the value as its only element. Without effect where VACUUM FULL has written the
-- value into the rows.
CREATE OR REPLACE FUNCTION omnisql.replay_missing_value(target regclass, column_name text, element text) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM omnisql.suspend_checks(target);
    UPDATE pg_attribute SET attmissingval = array_in(textout(element), atttypid, -1)
        WHERE attrelid = target AND attname = column_name AND atthasmissing;
    PERFORM omnisql.resume_checks(target);
END $$;

-- Everybody's sessions call these: without the token they only refuse.
REVOKE ALL ON FUNCTION omnisql.suspend_checks, omnisql.resume_checks, omnisql.end_replay_as_owner, omnisql.replay_sequence,
    omnisql.truncate_referenced, omnisql.replay_missing_value, omnisql.require_token FROM PUBLIC;
GRANT EXECUTE ON FUNCTION omnisql.replay, omnisql.replay_unchecked, omnisql.replay_as_owner, omnisql.describe_table, omnisql.execute_each
    TO PUBLIC;
