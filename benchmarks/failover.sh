#!/usr/bin/env bash
# Measures failovers of a local cluster of three nodes. In each round a client at a follower has an open transaction while the leader and its
# PostgreSQL are killed. Prints the time from the kill until the client's next transaction has committed on the same connection. Fails if the
# open transaction does not get 40001, if the next one fails, or if writes of other clients outside transactions fail, are lost or happen twice.
#
# Environment variables and their defaults:
#   ROUNDS=10   number of failovers
#   RATE=200    writes per second of the other clients
set -euo pipefail

port_offset=9100
# shellcheck source=benchmarks/common.sh
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

# load NODE SECONDS: writes outside transactions. Adds a line for each to the files $work/writes.*.
load() {
  bench -n -c 4 -R "${RATE:-200}" -T "$2" -l --log-prefix="$work/writes" -f - "$(address "$1")" <<<'INSERT INTO item VALUES (0)'
  ! grep -E '^number of failed transactions: [1-9]' "$work/out" || fail "writes outside transactions were rolled back"
}

# measure LEADER FOLLOWER: prints the SQLSTATE of the open transaction, and the milliseconds until the next commit.
measure() {
  local folder=$work/cluster/node-$1
  cluster psql "$2" 2>"$work/client.log" <<SQL | tail -n 1
SELECT pg_sleep(1);
BEGIN;
INSERT INTO item VALUES (1);
\set killed \`date +%s%3N; kill -KILL $(cat "$folder/node.pid") $(head -n 1 "$folder/postgresql/pgdata/postmaster.pid")\`
\set ON_ERROR_STOP off
INSERT INTO item VALUES (1);
\set ON_ERROR_STOP on
ROLLBACK;
BEGIN;
INSERT INTO item VALUES (2);
COMMIT;
\echo :LAST_ERROR_SQLSTATE \`echo \$((\$(date +%s%3N) - :killed))\`
SQL
}

start_cluster
cluster psql 1 <<<'CREATE TABLE item (number int)' >&2
load 1 5
for ((round = 1; round <= ${ROUNDS:-10}; round++)); do
  leader=$(node_of_role leader)
  follower=$((leader % 3 + 1))
  load "$follower" 3 &
  result=$(measure "$leader" "$follower") || fail "the next transaction failed: $(cat "$work/client.log")"
  wait $!
  [ "${result% *}" = 40001 ] || fail "the open transaction did not get 40001: $(cat "$work/client.log")"
  echo "round $round: ${result#* } ms" | tee -a "$work/rounds"
  cluster start "$leader" >/dev/null
done
written=$(cat "$work"/writes.* | wc -l)
stored=$(sql "$(address 1)" -c 'SELECT count(*) FROM item WHERE number = 0')
[ "$stored" = "$written" ] || fail "$written writes were acknowledged, but the table has $stored"
sort -n -k 3 "$work/rounds" | awk '{ times[NR] = $3 } END { print "median " times[int(NR / 2) + 1] " ms, worst " times[NR] " ms" }'
machine
