#!/usr/bin/env bash
# Loads a local cluster of three nodes as much as it can take: pgbench's standard script at the leader and at one follower, upserts at the other
# follower. Fails if there was an election, if a client got an error, or if pgbench's sums differ on a node.
# Needs curl.
#
# Environment variables and their defaults:
#   MINUTES=60       duration of the load
#   CONNECTIONS=20   connections to each node
set -euo pipefail

port_offset=9400
# shellcheck source=benchmarks/common.sh
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

minutes=${MINUTES:-60}

# Every election raises the ballot, also one that the same node wins.
ballots() {
  local node
  for node in 1 2 3; do
    curl -fsS "$(cluster http "$node")/v1/status" | tr -d ' \n' | grep -o '"ballot":{[^}]*}'
  done
}

# load NODE OPTION...
load() { pgbench -n -M prepared -c "${CONNECTIONS:-20}" -T $((minutes * 60)) "${@:2}" "$(address "$1")" >"$work/load-$1" 2>&1; }

start_cluster
pgbench -q -i -s 5 "$(address 1)" >&2
cluster psql 1 <<<'CREATE TABLE item (k bigint PRIMARY KEY, v bigint)' >&2
printf '%s\n' '\set k random(1, 100000)' 'INSERT INTO item VALUES (:k, :k) ON CONFLICT (k) DO UPDATE SET v = item.v + 1;' >"$work/upsert.sql"
before=$(ballots)

loads=()
load 1 & loads+=($!)
load 2 & loads+=($!)
load 3 -f "$work/upsert.sql" & loads+=($!)
for pid in "${loads[@]}"; do
  wait "$pid" || fail "a client got an error: $(tail -n 5 "$work"/load-*)"
done

for node in 1 2 3; do
  echo "node $node: $(awk '/actually processed/ { printf "%s transactions, ", $NF } /^tps/ { printf "%.0f a second", $3 }' "$work/load-$node")," \
    "$(memory "$node" VmHWM) MiB resident at most"
  sums=$(PGOPTIONS='-c omnisql.read_level=linearizable' psql -XtA "$(address "$node")" -c '
    SELECT count(DISTINCT sum) FROM (SELECT sum(abalance) FROM pgbench_accounts UNION ALL SELECT sum(bbalance) FROM pgbench_branches
    UNION ALL SELECT sum(tbalance) FROM pgbench_tellers UNION ALL SELECT sum(delta) FROM pgbench_history) AS sums')
  [ "$sums" = 1 ] || fail "the sums differ on node $node"
done
! grep -E '^number of failed transactions: [1-9]' "$work"/load-* || fail "transactions were rolled back"
[ "$(ballots)" = "$before" ] || fail "there was an election"
echo "No election and no error in $minutes minutes"
