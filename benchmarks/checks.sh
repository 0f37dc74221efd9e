#!/usr/bin/env bash
# Measures what a node's checks cost: the processor time of idle nodes, and the write rate against a release without the checks of copies and
# of the primary. Both clusters run at once, and their loads take turns. Needs Python and the Git history.
#
# Environment variables and their defaults:
#   BASELINE=28eab2e1   the commit to compare with
#   WARM_UP=40          seconds of load on each cluster before the turns
#   TURNS=500           turns of 150 ms for each cluster
#   IDLE_SECONDS=60     duration of a measurement of idle nodes
set -euo pipefail

port_offset=9700
# shellcheck source=benchmarks/common.sh
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

idle_seconds=${IDLE_SECONDS:-60}

# at_baseline COMMAND...: runs a function of common.sh for the other cluster.
at_baseline() {
  local root=$work/baseline
  local work=$root port_offset=9600
  "$@"
}

end_processes() { at_baseline cluster stop >/dev/null 2>&1; }

# Prints the leader's URI after it has loaded the cluster for a while. The file PGPASSFILE gets its password.
prepare() {
  local url
  start_cluster
  url=$(address "$(node_of_role leader)")
  echo "*:$(sed -E 's|.*:([0-9]+)/.*|\1|' <<<"$url"):*:*:$PGPASSWORD" >>"$PGPASSFILE"
  sql "$url" -c 'CREATE TABLE item (k bigint PRIMARY KEY, v bigint)' -c 'INSERT INTO item SELECT generate_series(1, 100000), 0' -c 'VACUUM ANALYZE item'
  bench "${options[@]}" -T "${WARM_UP:-40}" "$url"
  echo "$url"
}

# ticks NODE: the processor time of the node and its PostgreSQL so far, also of processes that have ended.
ticks() {
  local folder=$work/cluster/node-$1 postmaster pid
  postmaster=$(head -n 1 "$folder/postgresql/pgdata/postmaster.pid")
  for pid in "$(cat "$folder/node.pid")" $(pgrep -P "$postmaster") "$postmaster"; do
    sed 's/.*) //' "/proc/$pid/stat" 2>/dev/null || true
  done | awk '{ sum += $12 + $13 + $14 + $15 } END { print sum }'
}

# measure_idle NAME PAUSE: prints a row with the per cent of a core for each node.
measure_idle() {
  local node before=()
  sleep "$2"
  for node in 1 2 3; do before[node]=$(ticks "$node"); done
  sleep "$idle_seconds"
  printf '| %s ' "$1"
  for node in 1 2 3; do
    awk -v used=$(($(ticks "$node") - before[node])) -v all=$((idle_seconds * $(getconf CLK_TCK))) 'BEGIN { printf "| %.1f ", 100 * used / all }'
  done
  echo '|'
}

mkdir "$work/baseline"
git -C "$root" archive "${BASELINE:-28eab2e1}" | tar -x -C "$work/baseline"
printf '%s\n' '\set k random(1, 100000)' 'INSERT INTO item VALUES (:k, :k) ON CONFLICT (k) DO UPDATE SET v = item.v + 1;' >"$work/upsert.sql"
options=(-n -M prepared -f "$work/upsert.sql" -c 16 -j 2)
unset PGPASSWORD
export PGPASSFILE=$work/passwords
(umask 077 && touch "$PGPASSFILE")
shopt -s inherit_errexit
baseline=$(at_baseline prepare)
ours=$(OMNISQL_EARLY_WAL_READ=false prepare) # Its gain would hide the cost of the checks.

machine
printf '\n| 16 connections | per second | baseline | ratio ± two standard errors |\n|---|--:|--:|--:|\n| upserts '
python3 "$root/benchmarks/alternate.py" "${TURNS:-500}" 150 "${options[@]}" "$ours" -- "${options[@]}" "$baseline"
end_processes

printf '\n| idle, %% of a core; node %s leads | node 1 | node 2 | node 3 |\n|---|--:|--:|--:|\n' "$(node_of_role leader)"
measure_idle "one database" 20
seq -f 'CREATE DATABASE idle_%g STRATEGY file_copy;' 30 | sql "$ours"
measure_idle "30 more databases" 75 # Within a minute autovacuum analyzes the new catalogs.
