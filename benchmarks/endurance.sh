#!/usr/bin/env bash
# Loads a local cluster of three nodes as much as it can take: pgbench's standard script at the leader and at one follower, upserts at the other
# follower, and bulk loads with VACUUM and TRUNCATE beside them. The nodes check their copies every minute. Fails if there was an election or an
# alarm, if a client got an error, or if pgbench's sums differ on a node.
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

# Extends, truncates, rewrites and drops files, which the check of a copy must not take for damage.
bulk_loads() {
  local end=$((SECONDS + minutes * 60)) url
  url=$(address 1)
  while [ $SECONDS -lt $end ]; do
    seq 200000 | sql "$url" -c 'CREATE TABLE bulk (n int PRIMARY KEY, text text DEFAULT repeat(md5(random()::text), 4))' -c 'COPY bulk (n) FROM STDIN'
    sql "$url" -c 'DELETE FROM bulk WHERE n > 50000' -c 'VACUUM bulk' -c 'SELECT pg_sleep(5)' -c 'VACUUM FULL bulk' -c 'TRUNCATE bulk' \
      -c 'INSERT INTO bulk SELECT generate_series(1, 50000)' -c 'VACUUM item' -c 'SELECT pg_sleep(5)' -c 'DROP TABLE bulk' >/dev/null
    echo "bulk load done"
  done
}

OMNISQL_VERIFY_PERIOD=60s start_cluster
pgbench -q -i -s 5 "$(address 1)" >&2
cluster psql 1 <<<'CREATE TABLE item (k bigint PRIMARY KEY, v bigint)' >&2
printf '%s\n' '\set k random(1, 100000)' 'INSERT INTO item VALUES (:k, :k) ON CONFLICT (k) DO UPDATE SET v = item.v + 1;' >"$work/upsert.sql"
before=$(ballots)

loads=()
load 1 & loads+=($!)
load 2 & loads+=($!)
load 3 -f "$work/upsert.sql" & loads+=($!)
bulk_loads >"$work/load-bulk" 2>&1 & loads+=($!)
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
! grep -E 'Self-check failed|copy of the database is damaged' "$work"/cluster/node-*/node.log || fail "there was an alarm"
echo "No election, alarm or error in $minutes minutes, with $(grep -c "bulk load done" "$work/load-bulk") bulk loads"
