#!/usr/bin/env bash
# Measures how much memory the nodes need when one of them is behind. Pauses the replay of node 3 during 100,000 writes, and then lets it continue.
# Prints the resident memory of each node's Java process before, with the backlog, and after node 3 has caught up.
# Environment variables: ENTRIES=100000 (writes), WARM_UP=30 (seconds of load before the first figure).
set -euo pipefail

port_offset=9500
# shellcheck source=benchmarks/common.sh
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

entries=${ENTRIES:-100000}
replay=""
end_processes() { [ -z "$replay" ] || kill -CONT "$replay" 2>/dev/null; }

cat >"$work/upsert.sql" <<'SQL'
\set k random(1, 100000)
INSERT INTO bench_table (k, v) VALUES (:k, :k) ON CONFLICT (k) DO UPDATE SET v = EXCLUDED.v
SQL

row() { echo "| $1 | $(memory 1 VmRSS) | $(memory 2 VmRSS) | $(memory 3 VmRSS) |"; }
has_caught_up() { PGOPTIONS='-c omnisql.read_level=linearizable' sql "$(address 3)" -c 'SELECT FROM bench_table LIMIT 0' 2>/dev/null; }

start_cluster
first=$(address 1)
sql "$first" -c 'CREATE TABLE bench_table (k bigint PRIMARY KEY, v bigint)'
bench -n -M prepared -f "$work/upsert.sql" -c 64 -j 2 -T "${WARM_UP:-30}" "$first"
echo "| resident memory, MiB | node 1 | node 2 | node 3 |"
echo "|---|--:|--:|--:|"
row "before"
replay=$(pgrep -P "$(head -n 1 "$work/cluster/node-3/postgresql/pgdata/postmaster.pid")" -f 'startup') || fail "node 3 is not a follower"
kill -STOP "$replay"
bench -n -M prepared -f "$work/upsert.sql" -c 50 -j 2 -t $((entries / 50)) "$first"
row "node 3 is $entries writes behind"
end_processes || true # The node may have restarted its PostgreSQL.
replay=""
await 120 "node 3 did not catch up within 120 s" has_caught_up
row "node 3 has caught up"
machine
