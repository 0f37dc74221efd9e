#!/usr/bin/env bash
# Measures reads by primary key (pgbench's script select-only) at a follower of a local cluster, at each read level, and on a single PostgreSQL.
# All clients connect by TCP. Prints the same table as writes.sh; the last column is relative to the single PostgreSQL.
# If PgBouncer is installed, the script also measures it in front of that PostgreSQL: it shows what any process between client and server costs.
# Each round ends with the rate of new connections at the leader.
#
# Environment variables and their defaults:
#   CONNECTIONS="1 16 64"   numbers of connections to measure
#   ROUNDS=3                how often each system is measured
#   SECONDS_PER_RUN=5       duration of one measurement
#   WARM_UP=15              seconds of load for each read level before the first round
set -euo pipefail

port_offset=9300
# shellcheck source=benchmarks/common.sh
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

read -r -a connections <<<"${CONNECTIONS:-1 16 64}"
levels=(local leader linearizable)
rival="PostgreSQL, alone"
port=${BENCH_PORT:-25440}

# load URL CONNECTIONS SECONDS [OPTION...]
load() { bench -n -S -M prepared -j 2 -c "$2" -T "$3" "${@:4}" "$1"; }

# measure NAME URL CONNECTIONS ROUND
measure() {
  load "$2" "$3" "${SECONDS_PER_RUN:-5}" -l --sampling-rate=0.1 --log-prefix="$work/log"
  record reads "$1" "$3" "$4" "$(last_rate)" >>"$work/rounds"
  awk '{ print $3 }' "$work"/log.* >>"$work/times-$1-$3"
  rm "$work"/log.*
}

# connect NAME URL ROUND: each read has a new connection, with a password.
connect() {
  bench -n -S -C -c 4 -j 4 -T "${SECONDS_PER_RUN:-5}" "$2"
  record connections "$1" 4 "$3" "$(last_rate)" >>"$work/connections"
}

start_cluster
start_single "$port"
plain=$(plain_address "$port")
bench -i "$plain"
start_pgbouncer $((port + 1)) "$port"
node=$(node_of_role follower)
follower=$(address "$node")
bench -i "$follower"
at_level() { echo "$follower?options=-c%20omnisql.read_level%3D$1"; }

for level in "${levels[@]}"; do
  load "$(at_level "$level")" "${connections[-1]}" "${WARM_UP:-15}"
done
for ((round = 1; round <= ${ROUNDS:-3}; round++)); do
  for c in "${connections[@]}"; do
    for level in "${levels[@]}"; do
      measure "OmniSQL, $level at a follower" "$(at_level "$level")" "$c" "$round"
    done
    measure "$rival" "$plain" "$c" "$round"
    [ -z "$bouncer" ] || measure PgBouncer "$(plain_address $((port + 1)))" "$c" "$round"
  done
  connect OmniSQL "$(address "$(node_of_role leader)")" "$round"
  [ -z "$bouncer" ] || connect PgBouncer "$(plain_address $((port + 1)))" "$round"
done
[ "$(node_of_role follower)" = "$node" ] || fail "the leader has changed"

machine
python3 "$root/benchmarks/report.py" "$work" "$rival"
awk -F '|' '{ printf "%s, round %d: %d new connections a second\n", $1, $3, $4 }' "$work/connections"
