#!/usr/bin/env bash
# Measures what the nodes' small wal_buffers costs COPY and CREATE INDEX. In a local cluster of three nodes, node 2 gets a larger value, and the
# leadership alternates between nodes 1 and 2. Prints the median of each, and the geometric mean of the rounds' ratios with two standard errors.
#
# Environment variables and their defaults:
#   WAL_BUFFERS=16MB  the value of node 2. This is the largest that PostgreSQL chooses by itself
#   ROUNDS=10         rounds after one for the warm-up. Each has one turn of each node
#   ROWS=500000       rows of 100 bytes. The index contains these bytes too
set -euo pipefail

port_offset=8300
# shellcheck source=benchmarks/common.sh
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
wal_buffers=${WAL_BUFFERS:-16MB}

# The processor time of the nodes and of all their processes, also of those that have ended.
cluster_millis() {
  { cat /proc/[0-9]*/stat 2>/dev/null || true; } | sed 's/(.*)//' |
    awk -v nodes="$(cat "$work"/cluster/node-*/node.pid)" -v hertz="$(getconf CLK_TCK)" '
      { parent[$1] = $3; ticks[$1] = $13 + $14 + $15 + $16 }
      END {
        for (n = split(nodes, list); n > 0; n--) is_node[list[n]] = 1
        for (process in ticks) for (p = process; p > 1; p = parent[p]) if (p in is_node) sum += ticks[process]
        print int(sum * 1000 / hertz)
      }'
}

await_nodes() {
  local url
  for url in "${urls[@]}"; do sql "$url" -c '/* omnisql: read_level=linearizable */ SELECT FROM copied LIMIT 0' >/dev/null; done
}

# measure NAME STATEMENT: at the leader. The processor time counts until all nodes have applied the statement.
measure() {
  local started millis used
  used=$(cluster_millis)
  started=$(date +%s%3N)
  sql "${urls[leader]}" -c "$2"
  millis=$(($(date +%s%3N) - started))
  await_nodes
  printf '%s|%s|%s|%s\n' "$1, elapsed" "$leader" "$round" "$millis" "$1, processor" "$leader" "$round" $(($(cluster_millis) - used))
}

lead() {
  [ "$leader" = "$1" ] || OMNISQL_DATA=$work/cluster "$root/bin/omnisql" leader transfer "$1" >&2
  leader=$1
  sql "${urls[leader]}" -c 'DROP TABLE IF EXISTS copied' -c 'CREATE TABLE copied (id int, v text COLLATE "C") WITH (autovacuum_enabled = off)' \
    -c "DO \$\$ BEGIN ASSERT current_setting('wal_buffers') = '${values[leader]}'; END \$\$"
  await_nodes
}

start_cluster
cluster stop 2 >&2
OMNISQL_POSTGRES_PARAMETERS_WAL_BUFFERS=$wal_buffers cluster start 2 >&2
values=([1]=1MB [2]=$wal_buffers)
urls=([1]="$(address 1)" [2]="$(address 2)" [3]="$(address 3)")
leader=$(node_of_role leader)
head -c $((${ROWS:-500000} * 75)) /dev/urandom | base64 -w 100 | awk '{ print NR "\t" $0 }' >"$work/input"

for ((round = 0; round <= ${ROUNDS:-10}; round++)); do
  for node in $((1 + round % 2)) $((2 - round % 2)); do
    lead "$node"
    measure COPY "\\copy copied FROM '$work/input'"
    measure 'CREATE INDEX' 'CREATE INDEX ON copied (v)'
  done
done | tee "$work/figures" >&2

echo "| ms | with 1MB | with $wal_buffers | ratio |"
echo "|---|--:|--:|--:|"
python3 - "$work/figures" <<'PYTHON'
import math, statistics, sys

figures = {}
for name, node, turn, millis in (line.split("|") for line in open(sys.argv[1])):
    if turn != "0":
        figures.setdefault(name, {}).setdefault(node, []).append(int(millis))
for name, nodes in figures.items():
    logs = [math.log(small / large) for small, large in zip(nodes["1"], nodes["2"])]
    ratio = math.exp(statistics.mean(logs))
    margin = 2 * ratio * statistics.stdev(logs) / math.sqrt(len(logs))
    print(f"| {name} | {statistics.median(nodes['1']):.0f} | {statistics.median(nodes['2']):.0f} | {ratio:.2f} ± {margin:.2f} |")
PYTHON
machine
