-- The ledger: what the applier records in the database, in the same transaction as the effects of log entries.
-- The superuser executes this file at every start, as one transaction.

CREATE SCHEMA IF NOT EXISTS omnisql;

-- One row: the applied index, and the index after the last DDL statement.
CREATE TABLE IF NOT EXISTS omnisql.applied (
    is_only boolean PRIMARY KEY DEFAULT true CHECK (is_only),
    applied_index bigint NOT NULL,
    last_time_micros bigint NOT NULL,
    rolling_digest bigint NOT NULL,
    definition_index bigint NOT NULL DEFAULT 0
) WITH (fillfactor = 10);
INSERT INTO omnisql.applied (applied_index, last_time_micros, rolling_digest) VALUES (0, 0, 0) ON CONFLICT DO NOTHING;

-- The request ids and small results of the commands that were applied in one transaction.
CREATE TABLE IF NOT EXISTS omnisql.requests (
    slot_from bigint PRIMARY KEY,
    slot_until bigint NOT NULL,
    packed bytea NOT NULL
) WITH (toast_tuple_target = 8160);
ALTER TABLE omnisql.requests ALTER COLUMN packed SET STORAGE DEFAULT; -- An earlier version had another one.

-- Idempotency keys, which are kept for longer than other request ids: the slot and time of the command, and its SQLSTATE if it failed.
CREATE TABLE IF NOT EXISTS omnisql.keys (
    session_high bigint,
    session_low bigint,
    sequence bigint,
    slot bigint NOT NULL,
    time_micros bigint NOT NULL,
    sqlstate text,
    PRIMARY KEY (session_high, session_low, sequence)
);
-- Rows are inserted in the order of both columns, so a BRIN index finds the old ones.
CREATE INDEX IF NOT EXISTS keys_by_age ON omnisql.keys USING brin (slot, time_micros);

-- The position of every sequence at the applied index. In PostgreSQL a sequence can be ahead of it after a crash or a rollback.
CREATE TABLE IF NOT EXISTS omnisql.sequences (
    sequence oid PRIMARY KEY,
    last_value bigint NOT NULL,
    is_called boolean NOT NULL,
    version bigint NOT NULL DEFAULT 0
) WITH (fillfactor = 50);
-- Orders the positions that transactions of one epoch report, because they may commit in another order than they read them.
ALTER TABLE omnisql.sequences ADD COLUMN IF NOT EXISTS version bigint NOT NULL DEFAULT 0;

-- One row: the node that runs transactions at the applied index; 0 if there is none, so that statement entries are executed.
CREATE TABLE IF NOT EXISTS omnisql.epoch (
    is_only boolean PRIMARY KEY DEFAULT true CHECK (is_only),
    number bigint NOT NULL,
    executor bigint NOT NULL
);
INSERT INTO omnisql.epoch (number, executor) VALUES (0, 0) ON CONFLICT DO NOTHING;

-- Transactions that commit in their clients' sessions record their progress here. They only insert rows, because an update of a common row
-- would fail under REPEATABLE READ. The applier moves the rows to omnisql.applied from time to time.
CREATE TABLE IF NOT EXISTS omnisql.progress (
    until_slot bigint PRIMARY KEY,
    time_micros bigint NOT NULL,
    digest bigint NOT NULL,
    sequence_schemas text[] NOT NULL,
    sequence_names text[] NOT NULL,
    last_values bigint[] NOT NULL,
    are_called boolean[] NOT NULL,
    versions bigint[] NOT NULL
);
ALTER TABLE omnisql.progress ADD COLUMN IF NOT EXISTS definition_index bigint NOT NULL DEFAULT 0;

-- At most one row: the prepared transaction that the ledger already contains. After a crash it may still have to be committed.
CREATE TABLE IF NOT EXISTS omnisql.committing (name text PRIMARY KEY);

-- Parts of large transactions whose last entry is not applied yet, by request id. Every node keeps them until the transaction has committed
-- or the epoch has ended.
CREATE TABLE IF NOT EXISTS omnisql.transaction_parts (
    session_high bigint,
    session_low bigint,
    sequence bigint,
    number int,
    bytes bytea NOT NULL,
    PRIMARY KEY (session_high, session_low, sequence, number)
);
-- A part is stored in slices that fit into a page each. Compressing it would take three times as long.
DO $$
BEGIN
    IF NOT EXISTS (SELECT FROM pg_catalog.pg_attribute WHERE attrelid = 'omnisql.transaction_parts'::regclass AND attname = 'slice') THEN
        ALTER TABLE omnisql.transaction_parts ADD COLUMN slice int NOT NULL DEFAULT 0, ALTER COLUMN bytes SET STORAGE PLAIN,
            DROP CONSTRAINT transaction_parts_pkey, ADD PRIMARY KEY (session_high, session_low, sequence, number, slice);
    END IF;
END $$;

-- The hash of the token with which the node writes the ledger from a client's session. The token changes at every start.
CREATE TABLE IF NOT EXISTS omnisql.ledger_token (
    is_only boolean PRIMARY KEY DEFAULT true CHECK (is_only),
    hash bytea NOT NULL
);

-- The role that replays changes of transactions from other nodes. It has no rights of its own.
DO $$
BEGIN
    IF NOT EXISTS (SELECT FROM pg_catalog.pg_roles WHERE rolname = 'omnisql_replay') THEN
        CREATE ROLE omnisql_replay LOGIN;
    END IF;
END $$;

REVOKE ALL ON omnisql.applied, omnisql.epoch, omnisql.committing, omnisql.progress, omnisql.transaction_parts, omnisql.requests, omnisql.keys, omnisql.sequences, omnisql.ledger_token FROM PUBLIC;

-- Whether the catalog allows a new session of this role.
CREATE OR REPLACE FUNCTION omnisql.may_log_in(role name) RETURNS boolean
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    SELECT EXISTS (SELECT FROM pg_roles r WHERE rolname = role AND rolcanlogin
                   AND (rolsuper OR rolconnlimit <> 0 AND has_database_privilege(r.oid, current_database(), 'CONNECT')))
$$;

-- Gives a session of the applier a replication origin, so that its changes, which come from the log, are not captured again. Only one session
-- at a time can use an origin.
CREATE OR REPLACE FUNCTION omnisql.hide_from_capture(token bytea) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    origin text;
BEGIN
    IF NOT EXISTS (SELECT FROM omnisql.ledger_token t WHERE t.hash = sha256(token)) THEN
        RAISE EXCEPTION 'permission denied for function hide_from_capture' USING ERRCODE = '42501';
    END IF;
    FOR origin IN SELECT roname FROM pg_replication_origin WHERE roname LIKE 'omnisql\_applier\_%' ORDER BY roident LOOP
        BEGIN
            PERFORM pg_replication_origin_session_setup(origin);
            RETURN;
        EXCEPTION WHEN object_in_use THEN
            CONTINUE; -- Another session of the applier, perhaps one that is about to end.
        END;
    END LOOP;
    RAISE EXCEPTION 'all replication origins of the applier are in use' USING ERRCODE = '55006';
END $$;
DO $$
BEGIN
    FOR n IN 1..20 LOOP -- Twice as many as the applier has sessions: old ones may still be ending.
        IF NOT EXISTS (SELECT FROM pg_catalog.pg_replication_origin WHERE roname = 'omnisql_applier_' || n) THEN
            PERFORM pg_catalog.pg_replication_origin_create('omnisql_applier_' || n);
        END IF;
    END LOOP;
END $$;

-- Called after commands that may have created or changed sequences.
DO $$ -- An earlier version returned a number.
BEGIN
    IF EXISTS (SELECT FROM pg_catalog.pg_proc WHERE oid = pg_catalog.to_regprocedure('omnisql.restore_sequences()')
               AND prorettype <> 'void'::regtype) THEN
        DROP FUNCTION omnisql.restore_sequences();
    END IF;
END $$;

CREATE OR REPLACE FUNCTION omnisql.capture_sequences() RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    found record;
    state record;
BEGIN
    DELETE FROM omnisql.sequences s WHERE NOT EXISTS (SELECT FROM pg_sequence p WHERE p.seqrelid = s.sequence);
    FOR found IN SELECT p.seqrelid AS id, p.seqrelid::regclass AS name FROM pg_sequence p JOIN pg_class c ON c.oid = p.seqrelid
                 WHERE c.relpersistence <> 't' LOOP
        EXECUTE format('SELECT last_value, is_called FROM %s', found.name) INTO state;
        -- ON CONFLICT would also lock an unchanged row, and a prepared transaction would keep the lock.
        CONTINUE WHEN EXISTS (SELECT FROM omnisql.sequences s WHERE (s.sequence, s.last_value, s.is_called) = (found.id, state.last_value, state.is_called));
        INSERT INTO omnisql.sequences VALUES (found.id, state.last_value, state.is_called)
        ON CONFLICT (sequence) DO UPDATE SET last_value = excluded.last_value, is_called = excluded.is_called;
    END LOOP;
END $$;

-- Called after a crash, a rollback or an epoch with transactions, before the next entry is applied. Sequences that are not in the ledger are new.
CREATE OR REPLACE FUNCTION omnisql.restore_sequences() RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    known record;
    start bigint; -- The next value of a sequence that was never used.
BEGIN
    DELETE FROM omnisql.sequences s WHERE NOT EXISTS (SELECT FROM pg_sequence p WHERE p.seqrelid = s.sequence);
    INSERT INTO omnisql.sequences (sequence, last_value, is_called)
    SELECT p.seqrelid, p.seqstart, false FROM pg_sequence p JOIN pg_class c ON c.oid = p.seqrelid
    WHERE c.relpersistence <> 't' AND NOT EXISTS (SELECT FROM omnisql.sequences s WHERE s.sequence = p.seqrelid);
    FOR known IN SELECT * FROM omnisql.sequences LOOP
        IF NOT known.is_called THEN
            EXECUTE format('SELECT last_value FROM %s', known.sequence::regclass) INTO start;
        END IF;
        IF pg_sequence_last_value(known.sequence::regclass) IS DISTINCT FROM (CASE WHEN known.is_called THEN known.last_value END)
            OR (NOT known.is_called AND start <> known.last_value) THEN
            PERFORM setval(known.sequence::regclass, known.last_value, known.is_called);
        END IF;
    END LOOP;
END $$;

-- The last statement of every transaction of the applier: advances the applied index, or fails if another session has changed it.
CREATE OR REPLACE FUNCTION omnisql.record_applied(
    token bytea, from_slot bigint, until_slot bigint, time_micros bigint, digest bigint, definitions_until bigint,
    requests bytea, changes_catalog boolean)
RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF NOT EXISTS (SELECT FROM omnisql.ledger_token t WHERE t.hash = sha256(token)) THEN
        RAISE EXCEPTION 'permission denied for function record_applied' USING ERRCODE = '42501';
    END IF;
    UPDATE omnisql.applied a
    SET applied_index = until_slot, last_time_micros = time_micros, rolling_digest = digest, definition_index = definitions_until
    WHERE a.applied_index = from_slot;
    IF NOT FOUND THEN
        RAISE EXCEPTION 'the applied index is not %', from_slot USING ERRCODE = 'XX001';
    END IF;
    IF requests IS NOT NULL THEN
        INSERT INTO omnisql.requests VALUES (from_slot, until_slot, requests);
    END IF;
    IF changes_catalog THEN
        PERFORM omnisql.capture_sequences();
    ELSIF changes_catalog IS NOT NULL THEN
        UPDATE omnisql.sequences s SET last_value = pg_sequence_last_value(s.sequence::regclass), is_called = true
        WHERE pg_sequence_last_value(s.sequence::regclass) IS DISTINCT FROM CASE WHEN s.is_called THEN s.last_value END
          AND pg_sequence_last_value(s.sequence::regclass) IS NOT NULL;
    END IF;
END $$;

-- An earlier version had one parameter less.
DROP FUNCTION IF EXISTS omnisql.record_committed(bytea, bigint, bigint, bigint, bytea, text[], text[], bigint[], boolean[], bigint[], bigint[]);

-- The last statement before COMMIT of a transaction that ran in its client's session. "key" is empty, or the request id of the client's
-- idempotency key.
CREATE OR REPLACE FUNCTION omnisql.record_committed(
    token bytea, until_slot bigint, time_micros bigint, digest bigint, requests bytea,
    sequence_schemas text[], sequence_names text[], last_values bigint[], are_called boolean[], versions bigint[],
    key bigint[], ddl_index bigint)
RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF NOT EXISTS (SELECT FROM omnisql.ledger_token t WHERE t.hash = sha256(token)) THEN
        RAISE EXCEPTION 'permission denied for function record_committed' USING ERRCODE = '42501';
    END IF;
    INSERT INTO omnisql.progress
    VALUES (until_slot, time_micros, digest, sequence_schemas, sequence_names, last_values, are_called, versions, ddl_index);
    INSERT INTO omnisql.requests VALUES (until_slot - 1, until_slot, requests);
    IF cardinality(key) > 0 THEN
        INSERT INTO omnisql.keys VALUES (key[1], key[2], key[3], until_slot - 1, time_micros, NULL)
        ON CONFLICT (session_high, session_low, sequence) DO UPDATE
        SET slot = excluded.slot, time_micros = excluded.time_micros, sqlstate = NULL;
    END IF;
END $$;

-- The applied index, including the transactions in omnisql.progress. Several of them commit at the same time, so after a crash one may be missing
-- although later ones are there. The later ones count when the applier has reached them.
CREATE OR REPLACE FUNCTION omnisql.recorded_until() RETURNS bigint
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    SELECT coalesce(max(p.until_slot) FILTER (WHERE p.until_slot = p.gapless), max(a.applied_index))
    FROM omnisql.applied a LEFT JOIN LATERAL (
        SELECT until_slot, a.applied_index + row_number() OVER (ORDER BY until_slot) AS gapless
        FROM omnisql.progress WHERE until_slot > a.applied_index) p ON true
$$;

-- Moves the content of omnisql.progress to the other tables.
CREATE OR REPLACE FUNCTION omnisql.gather_progress() RETURNS void
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
    INSERT INTO omnisql.sequences AS s (sequence, last_value, is_called, version)
    SELECT DISTINCT ON (c.oid) c.oid, moved.last_value, moved.is_called, moved.version
    FROM omnisql.progress p
    CROSS JOIN LATERAL unnest(p.sequence_schemas, p.sequence_names, p.last_values, p.are_called, p.versions)
        AS moved (schema_name, sequence_name, last_value, is_called, version)
    JOIN pg_namespace n ON n.nspname = moved.schema_name
    JOIN pg_class c ON c.relnamespace = n.oid AND c.relname = moved.sequence_name AND c.relkind = 'S'
    ORDER BY c.oid, moved.version DESC
    ON CONFLICT (sequence) DO UPDATE
    SET last_value = excluded.last_value, is_called = excluded.is_called, version = excluded.version
    WHERE excluded.version > s.version;
    UPDATE omnisql.applied a
    SET applied_index = last.until_slot, last_time_micros = last.time_micros, rolling_digest = last.digest,
        definition_index = greatest(a.definition_index, last.definition_index)
    FROM omnisql.progress last
    WHERE last.until_slot = omnisql.recorded_until() AND last.until_slot > a.applied_index;
    DELETE FROM omnisql.progress p USING omnisql.applied a WHERE p.until_slot <= a.applied_index;
$$;

-- Called before record_applied if commands had idempotency keys. An expired key can be used again.
CREATE OR REPLACE FUNCTION omnisql.record_keys(
    token bytea, highs bigint[], lows bigint[], sequences bigint[], slots bigint[], sqlstates text[], time_micros bigint)
RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF NOT EXISTS (SELECT FROM omnisql.ledger_token t WHERE t.hash = sha256(token)) THEN
        RAISE EXCEPTION 'permission denied for function record_keys' USING ERRCODE = '42501';
    END IF;
    INSERT INTO omnisql.keys
    SELECT k.high, k.low, k.sequence, k.slot, record_keys.time_micros, nullif(k.sqlstate, '')
    FROM unnest(highs, lows, sequences, slots, sqlstates) AS k (high, low, sequence, slot, sqlstate)
    ON CONFLICT (session_high, session_low, sequence) DO UPDATE
    SET slot = excluded.slot, time_micros = excluded.time_micros, sqlstate = excluded.sqlstate;
END $$;

REVOKE ALL ON FUNCTION omnisql.capture_sequences(), omnisql.restore_sequences(), omnisql.gather_progress(),
    omnisql.recorded_until() FROM PUBLIC;
-- These functions run in sessions of all roles. Without the token they only fail.
GRANT EXECUTE ON FUNCTION omnisql.record_applied(bytea, bigint, bigint, bigint, bigint, bigint, bytea, boolean) TO PUBLIC;
GRANT EXECUTE ON FUNCTION omnisql.record_committed(
    bytea, bigint, bigint, bigint, bytea, text[], text[], bigint[], boolean[], bigint[], bigint[], bigint) TO PUBLIC;
GRANT EXECUTE ON FUNCTION omnisql.record_keys(bytea, bigint[], bigint[], bigint[], bigint[], text[], bigint) TO PUBLIC;
GRANT USAGE ON SCHEMA omnisql TO PUBLIC;
