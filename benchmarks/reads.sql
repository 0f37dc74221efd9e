-- The same rows at every scale, so that they fit into shared_buffers.
\set aid random(1, 100000)
SELECT abalance FROM pgbench_accounts WHERE aid = :aid;
