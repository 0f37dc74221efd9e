-- The functions of the library pg_stat_statements, in the database postgres. The leader creates them at the first use of Insights.
-- They are not the extension, which a database can have only once, and which belongs to its clients.
-- The library keeps the columns of each version of its function, and itself hides the texts that a role may not see.
-- Clients cannot create a schema whose name starts with pg_. pg_dump and pg_upgrade leave it out.
DO $$ BEGIN
    SET LOCAL allow_system_table_mods = on;
    CREATE SCHEMA IF NOT EXISTS pg_omnisql_insights;
    GRANT USAGE ON SCHEMA pg_omnisql_insights TO PUBLIC;

    CREATE OR REPLACE FUNCTION pg_omnisql_insights.statement_counters(
        showtext boolean, OUT userid oid, OUT dbid oid, OUT toplevel boolean, OUT queryid bigint, OUT query text,
        OUT plans bigint, OUT total_plan_time float8, OUT min_plan_time float8, OUT max_plan_time float8,
        OUT mean_plan_time float8, OUT stddev_plan_time float8,
        OUT calls bigint, OUT total_exec_time float8, OUT min_exec_time float8, OUT max_exec_time float8,
        OUT mean_exec_time float8, OUT stddev_exec_time float8, OUT rows bigint,
        OUT shared_blks_hit bigint, OUT shared_blks_read bigint, OUT shared_blks_dirtied bigint, OUT shared_blks_written bigint,
        OUT local_blks_hit bigint, OUT local_blks_read bigint, OUT local_blks_dirtied bigint, OUT local_blks_written bigint,
        OUT temp_blks_read bigint, OUT temp_blks_written bigint, OUT blk_read_time float8, OUT blk_write_time float8,
        OUT wal_records bigint, OUT wal_fpi bigint, OUT wal_bytes numeric)
    RETURNS SETOF record LANGUAGE c STRICT AS '$libdir/pg_stat_statements', 'pg_stat_statements_1_9';

    CREATE OR REPLACE FUNCTION pg_omnisql_insights.statement_counters_info(OUT dealloc bigint, OUT stats_reset timestamptz)
    RETURNS record LANGUAGE c STRICT AS '$libdir/pg_stat_statements', 'pg_stat_statements_info';
END $$
