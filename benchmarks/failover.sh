#!/usr/bin/env bash
# Measures failovers of a local cluster of three nodes. In each round a client at a follower has an open transaction without replay while the leader and its
# PostgreSQL are killed. Prints the time from the kill until the client's next transaction has committed on the same connection. Fails if the
# open transaction does not get 40001, if the next one fails, or if writes of other clients outside transactions fail, are lost or happen twice.
# Then it hands the leadership over under the same load, and prints the longest write of each handover.
#
# Environment variables and their defaults:
#   ROUNDS=10     number of failovers
#   HANDOVERS=5   number of handovers
#   RATE=200      writes per second of the other clients
set -euo pipefail
shopt -s inherit_errexit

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
SET omnisql.replay = off;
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

# hand_over: prints the milliseconds of the longest write of the clients at the former leader.
hand_over() {
  local leader
  leader=$(node_of_role leader)
  touch "$work/began"
  load "$leader" 4 &
  sleep 1
  curl -fsS --noproxy '*' -m 30 -o /dev/null -H "@$work/cluster/node-$leader/admin-header" --json '{}' "$(cluster admin "$leader")/admin/v1/leadership"
  wait $!
  [ "$(node_of_role leader)" != "$leader" ] || fail "node $leader still leads"
  find "$work" -maxdepth 1 -name 'writes.*' -newer "$work/began" -exec cat {} + | awk '$3 > longest { longest = $3 } END { print int(longest / 1000) }'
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
  record failover OmniSQL 4 "$round" "${result#* }" &>/dev/null
  cluster start "$leader" >/dev/null
done
for ((round = 1; round <= ${HANDOVERS:-5}; round++)); do
  pause=$(hand_over)
  echo "handover $round: $pause ms"
  record handover OmniSQL 4 "$round" "$pause" &>/dev/null
done
written=$(cat "$work"/writes.* | wc -l)
stored=$(sql "$(address 1)" -c 'SELECT count(*) FROM item WHERE number = 0')
[ "$stored" = "$written" ] || fail "$written writes were acknowledged, but the table has $stored"
sort -n -k 3 "$work/rounds" | awk '{ times[NR] = $3 } END { print "median " times[int(NR / 2) + 1] " ms, worst " times[NR] " ms" }'
machine
