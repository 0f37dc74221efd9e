#!/usr/bin/env bash
# Measures how the time of a rewind and of a snapshot grows with the size of the database, while clients write 100 times a second. Prints a
# Markdown table. Fails if a write fails, or if a node rejoins in another way or lacks rows. Needs five times the last size of disk.
#
# Environment variables and their defaults:
#   GIGABYTES="1 10"   sizes of the database, ascending
set -euo pipefail

port_offset=9700
# shellcheck source=benchmarks/common.sh
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

read -r -a sizes <<<"${GIGABYTES:-1 10}"
export OMNISQL_READY_SECONDS=3600
pages_per_gigabyte=$((10 ** 9 / 8192))
load=""
paused=()

end_processes() {
  [ ${#paused[@]} = 0 ] || kill -CONT "${paused[@]}"
  [ -z "$load" ] || kill "$load"
}

at_leader() { sql "$(address "$(node_of_role leader)")" -c "SET omnisql.timeout = '30min'" "$@"; }

# has_rows NODE: whether its own standby has the last row.
has_rows() {
  [ "$(sql "$(address "$1")" -c "/* omnisql: read_level=linearizable */ SELECT pg_is_in_recovery(), max(id) FROM page" 2>&1)" = "t|$rows" ]
}

# count_steps NODE STEP
count_steps() { grep -c "$2" "$work/cluster/node-$1/node.log" || true; }

# kill_with_undecided_wal LEADER: more WAL than it sends to paused followers.
kill_with_undecided_wal() {
  local n url
  url=$(address "$1")
  for n in 1 2 3; do
    [ "$n" = "$1" ] || paused+=("$(cat "$work/cluster/node-$n/node.pid")")
  done
  kill -STOP "${paused[@]}"
  sql "$url" -c "SET omnisql.timeout = '2s'" -c 'INSERT INTO other SELECT generate_series(1, 300000)' 2>/dev/null || true
  cluster kill "$1" >/dev/null
  kill -CONT "${paused[@]}"
  paused=()
}

# measure NAME NODE COMMAND: the time from the command until the node serves reads.
measure() {
  local started=$SECONDS peak
  pgbench -n -f "$work/write.sql" -c 4 -R 100 -T 7200 "$(address $(($2 % 3 + 1)))" >"$work/load.log" 2>&1 &
  load=$!
  cluster "$3" "$2" >/dev/null
  await 3600 "node $2 lacks rows" has_rows "$2"
  ! grep error "$work/load.log" >&2 || fail "a write has failed"
  kill "$load"
  load=""
  peak=$(for n in 1 2 3; do memory "$n" VmHWM; done | sort -n | tail -n 1)
  echo "| $1 | $size | $((SECONDS - started)) | $peak |"
}

echo 'INSERT INTO other VALUES (1)' >"$work/write.sql"
start_cluster
# Each row takes a page, so the load needs little WAL. Neither a snapshot nor a rewind compresses pages.
at_leader -c "CREATE TABLE page (id int PRIMARY KEY, v char(400) DEFAULT '') WITH (fillfactor = 10, autovacuum_enabled = off)" -c 'CREATE TABLE other (n int)'
rows=0
echo "| Job | Database, GB | Seconds | Largest Java process so far, MiB |"
echo "|---|--:|--:|--:|"
for size in "${sizes[@]}"; do
  while ((rows < size * pages_per_gigabyte)); do
    at_leader -c "INSERT INTO page SELECT generate_series($rows + 1, $rows + $pages_per_gigabyte)"
    rows=$((rows + pages_per_gigabyte))
  done
  node=$(node_of_role follower)
  await 3600 "node $node lacks rows" has_rows "$node"
  sync
  measure snapshot "$node" replace-node
  [ "$(count_steps "$node" 'Snapshot fetched')" = 1 ] || fail "node $node has not fetched exactly one snapshot"

  node=$(node_of_role leader)
  rewinds=$(count_steps "$node" step=rewound)
  kill_with_undecided_wal "$node"
  sql "$(address $((node % 3 + 1)))" -c "SET omnisql.timeout = '5min'" -f "$work/write.sql"
  measure rewind "$node" start
  [ "$(count_steps "$node" step=rewound)" -gt "$rewinds" ] || fail "node $node was not rewound"
done
machine
