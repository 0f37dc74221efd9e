#!/usr/bin/env bash
# Measures how fast a node of a cluster of five catches up while clients write to the other nodes: after it was down, and after it lost its disk.
# Prints a Markdown table, and the largest size of the logs on disk. Fails if a log needs more disk than omnisql.log.retained-bytes and two
# files of 64 MiB, or if the databases differ at the end. Needs curl.
#
# Environment variables and their defaults:
#   ENTRIES=1000000             number of writes that the node is behind
#   RATE=1000                   writes per second while it catches up
#   CONNECTIONS=64              connections that write
#   RETAINED_BYTES=1073741824   omnisql.log.retained-bytes. With a smaller value the node needs a snapshot
#   PATIENCE_SECONDS=3600       time after which the script gives up
set -euo pipefail

port_offset=9600
# shellcheck source=benchmarks/common.sh
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

command -v curl >/dev/null || fail "curl is needed"
entries=${ENTRIES:-1000000}
connections=${CONNECTIONS:-64}
rate=${RATE:-1000}
patience=${PATIENCE_SECONDS:-3600}
retained=${RETAINED_BYTES:-1073741824}
export OMNISQL_LOG_RETAINED_BYTES=$retained OMNISQL_READY_SECONDS=$patience
bound=$((retained + 2 * (64 << 20)))
load=
watch=
end_processes() {
  [ -z "$load" ] || kill "$load" 2>/dev/null || true
  [ -z "$watch" ] || kill "$watch" 2>/dev/null || true
}

cat >"$work/upsert.sql" <<'SQL'
\set k random(1, 100000)
INSERT INTO bench_table (k, v) VALUES (:k, :k) ON CONFLICT (k) DO UPDATE SET v = bench_table.v + EXCLUDED.v
SQL

# field NODE NAME: prints a number from the node's status, or 0 if the node does not answer.
field() {
  local found
  found=$(curl -sf -m 2 "$(cat "$work/http-$1")/v1/status" | tr -d '\n' | grep -oE "\"$2\" *: *[0-9]+" | head -n 1 | grep -oE '[0-9]+$') || true
  echo "${found:-0}"
}
http_of() { cluster http "$1" | sed 's,/*$,,; /^http/!s,^,http://,' >"$work/http-$1"; }
installed() { cat "$work/cluster/node-$1"/*.log 2>/dev/null | grep -c 'Snapshot fetched:' || true; }

watch_disks() {
  local max=0 node bytes
  while sleep 1; do
    for node in 1 2 3; do
      bytes=$(field "$node" diskBytes)
      [ "$bytes" -le "$max" ] || { max=$bytes; echo "$max" >"$work/disk-max"; }
    done
  done
}

# await_caught_up NODE: waits until the node lacks fewer than 1,000 of the entries that node 1 has applied.
await_caught_up() {
  local deadline=$((SECONDS + patience)) goal
  while :; do
    goal=$(field 1 appliedIndex)
    [ "$(field "$1" appliedIndex)" -lt $((goal - 1000)) ] || [ "$goal" = 0 ] || return 0
    [ $SECONDS -lt $deadline ] || fail "node $1 did not catch up within $patience s"
    sleep 0.2
  done
}

# measure WHAT NODE COMMAND...: runs the command, waits until the node has caught up, and prints a row of the table.
measure() {
  local what=$1 node=$2 behind before began snapshots way
  shift 2
  snapshots=$(installed "$node")
  [ "${2:-}" != replace-node ] || snapshots=0 # Its log file is deleted with its folder.
  before=$(field 1 appliedIndex)
  behind=$((before - $(cat "$work/applied-$node")))
  began=$(date +%s%N)
  "$@" >&2
  http_of "$node"
  await_caught_up "$node"
  local milliseconds=$((($(date +%s%N) - began) / 1000000))
  way="the log"
  [ "$(installed "$node")" = "$snapshots" ] || way="a snapshot and the log"
  awk -v what="$what" -v behind="$behind" -v way="$way" -v ms="$milliseconds" -v written=$(($(field 1 appliedIndex) - before)) \
    'BEGIN { printf "| %s | %d | %s | %.1f | %.0f |\n", what, behind, way, ms / 1000, written * 1000 / ms }'
}

start_cluster
cluster add-node 4 >&2
cluster add-node 5 >&2
first=$(address 1)
for node in 1 2 3 4 5; do http_of "$node"; done
psql -q "$first" -c 'CREATE TABLE bench_table (k bigint PRIMARY KEY, v bigint)'
echo 0 >"$work/disk-max"
field 5 appliedIndex >"$work/applied-5"
cluster kill 5 >&2
field 4 appliedIndex >"$work/applied-4"
cluster kill 4 >&2
watch_disks &
watch=$!

began=$(date +%s%N)
pgbench -n -M prepared -f "$work/upsert.sql" -c "$connections" -j 2 -t $(((entries + connections - 1) / connections)) "$first" >"$work/pgbench.out" 2>&1
awk -v ms=$((($(date +%s%N) - began) / 1000000)) -v n="$entries" 'BEGIN { printf "%d writes in %.1f s, %.0f a second\n\n", n, ms / 1000, n * 1000 / ms }'

pgbench -n -M prepared -f "$work/upsert.sql" -c "$connections" -j 2 -T $((2 * patience)) -R "$rate" "$first" >"$work/load.out" 2>&1 &
load=$!
echo "| node | entries behind | catches up from | caught up after s | writes of the other nodes in this time, 1/s |"
echo "|---|--:|---|--:|--:|"
measure "node 4, after it was down" 4 cluster start 4
echo 0 >"$work/applied-4"
measure "node 4, with an empty disk" 4 cluster replace-node 4
measure "node 5, after it was down" 5 cluster start 5
kill -0 "$load" 2>/dev/null || { cat "$work/load.out" >&2; echo "catch-up.sh: pgbench stopped before the end of the measurement" >&2; exit 1; }
kill "$load"
wait "$load" 2>/dev/null || true
load=
kill "$watch"
wait "$watch" 2>/dev/null || true
watch=

sums=
for node in 1 2 3 4 5; do
  sum=$(psql -qtA "$(address "$node")" -c "SET omnisql.read_level = 'linearizable'" -c 'SELECT count(*), sum(v), sum(k * v) FROM bench_table')
  echo "node $node: $sum" >&2
  [ -z "$sums" ] || [ "$sum" = "$sums" ] || fail "the databases differ"
  sums=$sum
done
disk=$(cat "$work/disk-max")
echo
echo "Log on the disks of nodes 1 to 3: at most $((disk >> 20)) MiB; limit $((bound >> 20)) MiB ($((retained >> 20)) MiB and two files). All five databases are equal."
machine
[ "$disk" -le "$bound" ] || fail "a log was larger than the limit"
