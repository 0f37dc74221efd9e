#!/usr/bin/env bash
# Loads a local cluster of three nodes as much as it can take: pgbench's standard script at the leader and at one follower, upserts at the other
# follower. Fails if there was an election, if a client got an error, if a node repaired itself, or if pgbench's sums differ on a node.
# Needs psql, pgbench and curl.
#
# Environment variables and their defaults:
#   MINUTES=60       duration of the load
#   CONNECTIONS=20   connections to each node
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
minutes=${MINUTES:-60}
work=$(mktemp -d)
cluster() { "$root/run-local-cluster.sh" --data "$work/cluster" --port-offset 9400 "$@"; }
trap 'cluster stop || true; rm -rf "$work"' EXIT

fail() {
  tail -n 20 "$work"/cluster/node-*/node.log >&2
  echo "endurance.sh: $*" >&2
  exit 1
}

# The URI has no password, because all users of the machine can see the arguments of commands.
address() { cluster url "$1" | sed 's/:[^:@]*@/@/'; }

# Every election raises the ballot, also one that the same node wins.
ballots() {
  local node
  for node in 1 2 3; do
    curl -fsS "$(cluster http "$node")/v1/status" | tr -d ' \n' | grep -o '"ballot":{[^}]*}'
  done
}

# load NODE OPTION...
load() { pgbench -n -M prepared -c "${CONNECTIONS:-20}" -T $((minutes * 60)) "${@:2}" "$(address "$1")" >"$work/load-$1" 2>&1; }

cluster start >&2
PGPASSWORD=$(cat "$work/cluster/password")
export PGPASSWORD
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
    "$(awk '/VmHWM/ { print int($2 / 1024) }' "/proc/$(cat "$work/cluster/node-$node/node.pid")/status") MiB resident at most"
  sums=$(PGOPTIONS='-c omnisql.read_level=linearizable' psql -XtA "$(address "$node")" -c '
    SELECT count(DISTINCT sum) FROM (SELECT sum(abalance) FROM pgbench_accounts UNION ALL SELECT sum(bbalance) FROM pgbench_branches
    UNION ALL SELECT sum(tbalance) FROM pgbench_tellers UNION ALL SELECT sum(delta) FROM pgbench_history) AS sums')
  [ "$sums" = 1 ] || fail "the sums differ on node $node"
done
! grep -E '^number of failed transactions: [1-9]' "$work"/load-* || fail "transactions were rolled back"
! grep -E '(data|Tables) differ' "$work"/cluster/node-*/node.log || fail "a node has repaired itself"
[ "$(ballots)" = "$before" ] || fail "there was an election"
echo "No election and no error in $minutes minutes"
