-- Target: undoes load.sql, so that it can run again in the same transaction.
DROP TABLE pg_temp.fact, pg_temp.source_role, pg_temp.managed_role, pg_temp.source_membership, pg_temp.source_setting;
