-- Common snapshots of all groups, for CommitBarrier and StatementSnapshot.

-- A lock on omnisql.decision itself would also block the resolver and autovacuum.
CREATE TABLE IF NOT EXISTS omnisql.commit_barrier ();

-- The holders of the barrier limit this wait, so a client's lock_timeout need not.
CREATE OR REPLACE FUNCTION omnisql.pass_barrier() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET lock_timeout = 0 AS $$
BEGIN
  LOCK omnisql.commit_barrier IN ROW EXCLUSIVE MODE;
  RETURN NULL;
END $$;
REVOKE ALL ON FUNCTION omnisql.pass_barrier FROM PUBLIC;

-- A trigger also covers the commits of earlier routers. It is deferred, so that the home has the lock only during its own COMMIT.
DROP TRIGGER IF EXISTS pass_barrier ON omnisql.decision;
CREATE CONSTRAINT TRIGGER pass_barrier AFTER INSERT ON omnisql.decision INITIALLY DEFERRED
FOR EACH ROW WHEN (NEW.is_committed) EXECUTE FUNCTION omnisql.pass_barrier();
ALTER TABLE omnisql.decision ENABLE ALWAYS TRIGGER pass_barrier;

-- A reader that does not get the lock looks here for decisions that are newer than a snapshot.
ALTER TABLE omnisql.decision ADD IF NOT EXISTS transaction xid8;
ALTER TABLE omnisql.decision ALTER transaction DROP DEFAULT;
CREATE INDEX IF NOT EXISTS decision_transaction ON omnisql.decision (transaction);
DROP FUNCTION IF EXISTS omnisql.deciding_transaction;

-- A node waits for consensus before a client may see a transaction id, but it does not read the functions of this schema. Unlike the function of a
-- default, that of a trigger needs no privilege, so no client can get the id from it.
CREATE OR REPLACE FUNCTION omnisql.note_transaction() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  NEW.transaction := pg_catalog.pg_current_xact_id();
  RETURN NEW;
END $$;
REVOKE ALL ON FUNCTION omnisql.note_transaction FROM PUBLIC;
CREATE OR REPLACE TRIGGER note_transaction BEFORE INSERT ON omnisql.decision FOR EACH ROW EXECUTE FUNCTION omnisql.note_transaction();
ALTER TABLE omnisql.decision ENABLE ALWAYS TRIGGER note_transaction;

-- A STABLE function has the snapshot of the query that calls it, and so has the cursor that it opens.
CREATE OR REPLACE FUNCTION omnisql.open_cursor(step int) RETURNS int LANGUAGE plpgsql STABLE AS $$
DECLARE
  opened pg_catalog.refcursor := pg_catalog.current_setting('omnisql_shard.cursor');
BEGIN
  OPEN opened NO SCROLL FOR EXECUTE pg_catalog.current_setting('omnisql_shard.query');
  PERFORM omnisql.check_not_rewritten();
  RETURN step;
END $$;

-- A table that was rewritten, truncated or replaced after the snapshot would look empty. The functions see the present catalogs, and pg_class
-- those of the snapshot. A table that the transaction itself has created does not count. Across knows the message.
CREATE OR REPLACE FUNCTION omnisql.check_not_rewritten() RETURNS void LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  IF EXISTS (SELECT FROM (SELECT relation, bool_or(mode = 'AccessExclusiveLock') FROM pg_locks
                          WHERE pid = pg_backend_pid() AND relation >= 16384 GROUP BY relation) AS locked (id, is_own),
                         pg_identify_object('pg_class'::regclass, id, 0) AS present
             WHERE pg_relation_filenode(id) <> coalesce((SELECT relfilenode FROM pg_class WHERE oid = id), CASE WHEN NOT is_own THEN 0::oid END)
               AND present.type = 'table' AND NOT starts_with(present.schema, 'pg_temp')) THEN
    RAISE serialization_failure USING MESSAGE = 'a table was rewritten during the statement', HINT = 'Repeat the transaction.';
  END IF;
END $$;

-- The same after a query that names all its tables. It usually does without pg_locks, which reads the whole lock table. It returns no row.
CREATE OR REPLACE FUNCTION omnisql.check_tables_not_rewritten(tables regclass[]) RETURNS SETOF void
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_generic_plan AS $$
DECLARE
  id oid;
BEGIN
  FOREACH id IN ARRAY tables::oid[] LOOP
    IF NOT EXISTS (SELECT FROM pg_class WHERE oid = id AND relfilenode = pg_relation_filenode(id) AND NOT relhassubclass AND NOT relrowsecurity) THEN
      PERFORM omnisql.check_not_rewritten();
      RETURN;
    END IF;
  END LOOP;
END $$;
