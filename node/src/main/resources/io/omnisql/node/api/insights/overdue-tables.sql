-- The tables that are past the threshold at which autovacuum starts, by their dead rows or by the age of their transaction ids.
-- PostgreSQL 17 has no maximum of the threshold, and -1 turns it off.
SELECT format('%I.%I', nspname, relname), pg_stat_get_live_tuples(c.oid), dead, age(relfrozenxid), age(relfrozenxid) > age_max,
       (extract(epoch FROM greatest(pg_stat_get_last_vacuum_time(c.oid), pg_stat_get_last_autovacuum_time(c.oid))) * 1000)::bigint,
       current_setting('autovacuum')::boolean AND coalesce((own ->> 'autovacuum_enabled')::boolean, true)
FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace,
     LATERAL (SELECT jsonb_object_agg(option_name, option_value) AS own FROM pg_options_to_table(reloptions)) options,
     LATERAL (SELECT pg_stat_get_dead_tuples(c.oid) AS dead,
                     least(coalesce(own ->> 'autovacuum_vacuum_threshold', current_setting('autovacuum_vacuum_threshold'))::float8
                           + coalesce(own ->> 'autovacuum_vacuum_scale_factor', current_setting('autovacuum_vacuum_scale_factor'))::float8
                             * greatest(reltuples, 0),
                           nullif(coalesce(own ->> 'autovacuum_vacuum_max_threshold',
                                           current_setting('autovacuum_vacuum_max_threshold', true))::float8, -1)) AS dead_max,
                     least((own ->> 'autovacuum_freeze_max_age')::float8, current_setting('autovacuum_freeze_max_age')::float8) AS age_max) limits
WHERE relkind IN ('r', 'm') AND relpersistence <> 't'
  AND (dead > dead_max AND nspname !~ '^pg_' OR age(relfrozenxid) > age_max)
ORDER BY 5 DESC, dead DESC, c.oid LIMIT ?
