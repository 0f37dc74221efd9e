#!/usr/bin/env bash
# Measures what open pages of the web console cost: pgbench's simple-update at the leader, in turns with and without them. The pages are spread
# over the nodes; half of them show the cluster and half the activity. Their program runs on the same machine, so its work counts too.
# Throughput is noisy, so the script also measures the share of the machine's processor time that the pages take from an idle cluster.
#
# Environment variables and their defaults:
#   PAGES=10 CONNECTIONS=16 ROUNDS=10 SECONDS_PER_RUN=10 WARM_UP=30 IDLE_SECONDS=30
set -euo pipefail

port_offset=9700
# shellcheck source=benchmarks/common.sh
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

pages=""
end_processes() { [ -z "$pages" ] || kill "$pages" 2>/dev/null; }

# load SECONDS: sets rate to the transactions per second.
load() {
  bench -n -N -M prepared -j 2 -c "${CONNECTIONS:-16}" -T "$1" "$leader"
  rate=$(awk '/^tps/ { print $3 }' "$work/out")
}

# idle SECONDS: sets busy to the percentage of the machine's processor time that is in use.
idle() {
  busy=$({ head -n 1 /proc/stat && sleep "$1" && head -n 1 /proc/stat; } |
    awk '{ work = $2 + $3 + $4 + $7 + $8 - work; rest = $5 + $6 - rest } END { printf "%.2f", 100 * work / (work + rest) }')
}

without_pages() { "$@"; }

# with_pages COMMAND...
with_pages() {
  rm -f "$work/pages"
  python3 "$root/benchmarks/console_pages.py" "${PAGES:-10}" "${nodes[@]}" >"$work/pages" &
  pages=$!
  await 60 "the pages could not log in" test -s "$work/pages"
  "$@"
  kill "$pages" || fail "a call of a page failed"
  wait "$pages" || true
  pages=""
}

start_cluster
leader=$(address "$(node_of_role leader)")
nodes=("$(cluster http 1)" "$(cluster http 2)" "$(cluster http 3)")
bench -i "$leader"
with_pages load "${WARM_UP:-30}"

machine
echo "| round | transactions/s without pages | with pages | ratio |"
echo "|--:|--:|--:|--:|"
declare -A rates
for ((round = 1; round <= ${ROUNDS:-10}; round++)); do
  # The order changes, because the speed of a machine drifts.
  order=(without_pages with_pages)
  [ $((round % 2)) = 1 ] || order=(with_pages without_pages)
  for run in "${order[@]}"; do
    "$run" load "${SECONDS_PER_RUN:-10}"
    rates[$run]=$rate
  done
  echo "$round ${rates[without_pages]} ${rates[with_pages]}" | awk '{ printf "| %d | %.0f | %.0f | %.3f |\n", $1, $2, $3, $3 / $2 }' | tee -a "$work/rounds"
done
awk '{ print $8 }' "$work/rounds" | sort -n |
  awk '{ ratio[NR] = $1 } END { printf "Median ratio: %.3f\n", (ratio[int((NR + 1) / 2)] + ratio[int(NR / 2) + 1]) / 2 }'

with_pages idle "${IDLE_SECONDS:-30}"
busy_with_pages=$busy
without_pages idle "${IDLE_SECONDS:-30}"
echo "Processor time of the idle machine: $busy % without pages, $busy_with_pages % with pages"
