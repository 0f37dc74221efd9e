#!/usr/bin/env bash
# Loads sharded tables in both of pgbench's ways, and runs each of its built-in scripts in each protocol.
set -euo pipefail

clients=3
transactions=8

sql() { psql -XAtq -v ON_ERROR_STOP=1 "$@"; }

quietly() {
  local output
  output=$("$@" 2>&1) || { echo "$* has failed: $output" && exit 1; }
}

# expect RESULT QUERY
expect() {
  local result
  result=$(sql -c "$2")
  [ "$result" = "$1" ] || { echo "$2 returns $result instead of $1" && exit 1; }
}

quietly pgbench --initialize --init-steps dtp
sql <<'SQL'
CALL omnisql.shard_table('pgbench_accounts', 'aid', '{50001}');
CALL omnisql.shard_table('pgbench_history', 'aid', together_with => 'pgbench_accounts');
CALL omnisql.shard_table('pgbench_tellers', 'tid', '{6}');
CALL omnisql.shard_table('pgbench_branches', 'bid', '{2}');
SQL

# G is INSERT ... SELECT, and g is COPY with FREEZE.
for steps in G gv; do
  quietly pgbench --initialize --init-steps $steps
  expect '100000|5000050000' 'SELECT count(*), sum(aid) FROM pgbench_accounts'
  expect '10|1' 'SELECT count(*), count(DISTINCT bid) FROM pgbench_tellers JOIN pgbench_branches USING (bid)'
done

# All clients update the one branch. On a busy machine the router would take the wait for it for a deadlock.
export PGOPTIONS='-c lock_timeout=60s'
run() { quietly pgbench --client $clients --transactions $transactions "$@"; }

run --builtin select-only # Without --no-vacuum, it also vacuums and truncates.
for protocol in simple extended prepared; do run --no-vacuum --protocol $protocol --builtin tpcb-like; done
expect 't|t' 'SELECT sum(delta) = (SELECT sum(tbalance) FROM pgbench_tellers), sum(delta) = (SELECT sum(bbalance) FROM pgbench_branches) FROM pgbench_history'
for protocol in simple extended prepared; do
  run --no-vacuum --protocol $protocol --builtin simple-update
  run --no-vacuum --protocol $protocol --builtin select-only
done
expect $((6 * clients * transactions)) 'SELECT count(*) FROM pgbench_history'
expect "$(sql -c 'SELECT aid, sum(delta) FROM pgbench_history GROUP BY aid HAVING sum(delta) <> 0 ORDER BY aid')" \
  'SELECT aid, abalance FROM pgbench_accounts WHERE abalance <> 0 ORDER BY aid'
