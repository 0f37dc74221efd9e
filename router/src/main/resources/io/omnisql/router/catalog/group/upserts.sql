-- For Upsert.

-- Raises PostgreSQL's error if the current subtransaction has written this version of a row. That has the session's newest transaction id.
CREATE OR REPLACE FUNCTION omnisql.check_first_write(writer xid) RETURNS boolean LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  IF age(writer) <= 0 THEN
    IF writer = (SELECT transactionid FROM pg_locks WHERE pid = pg_backend_pid() AND locktype = 'transactionid' AND mode = 'ExclusiveLock'
                 ORDER BY age(transactionid) LIMIT 1) THEN
      RAISE cardinality_violation USING MESSAGE = 'ON CONFLICT DO UPDATE command cannot affect row a second time',
        HINT = 'Give each key only once.';
    END IF;
  END IF;
  RETURN true;
END $$;
