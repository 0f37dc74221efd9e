#!/usr/bin/env bash
# Runs pgbench at all three nodes of a new local cluster, while busy processes compete for the cores. Prints the longest pause of commits,
# and the ballots, terms, rewinds and snapshots meanwhile. Fails after a pause above the limit, a snapshot, or a lost write.
#
# Environment variables and their defaults:
#   DURATION=600      seconds of load
#   BUSY_PER_CORE=3   busy processes for each core
#   NODE_NICE=0       nice value of each node's Java process as a whole. 10 is a tenth of a busy process's weight, like a request of 100m
#   PAUSE_MAX=10      limit for the longest pause, in seconds
set -euo pipefail
shopt -s inherit_errexit

port_offset=9350
# shellcheck source=benchmarks/common.sh
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

duration=${DURATION:-600}
nice=${NODE_NICE:-0}
busy=()
clients=()
declare -A addresses lines_before

end_processes() {
  kill "${busy[@]}" "${clients[@]}" 2>/dev/null || true
  busy=()
}

# With autogroups, Linux shares the cores between sessions, and each node and each process of PostgreSQL has its own. In one session all busy
# processes together would get only one share.
start_busy_processes() {
  local n
  for ((n = 0; n < ${BUSY_PER_CORE:-3} * $(nproc); n++)); do
    setsid timeout $((duration + 60)) sh -c 'while :; do :; done' &
    busy+=($!)
  done
}

lower_weight_of_nodes() {
  local n
  [ "$nice" != 0 ] || return 0
  [ "$(cat /proc/sys/kernel/sched_autogroup_enabled)" = 1 ] || fail "NODE_NICE other than 0 needs the autogroups of Linux"
  for n in 1 2 3; do
    echo "$nice" >"/proc/$(cat "$work/cluster/node-$n/node.pid")/autogroup"
    sleep 0.2 # Linux accepts ten changes a second.
  done
}

# load NODE: four clients until the end. After any error but 40001 they connect again.
load() {
  while ((end > EPOCHSECONDS)); do
    timeout $((end - EPOCHSECONDS + 60)) pgbench -n -c 4 -T $((end - EPOCHSECONDS)) --exit-on-abort -l --log-prefix="$work/commits" \
      "${addresses[$1]}" >>"$work/clients.log" 2>&1 || sleep 0.2
  done
}

# The times of all commits, in seconds since 1970.
commit_times() { cat "$work"/commits.* | awk '$3 ~ /^[0-9]+$/ { printf "%d.%06d\n", $5, $6 }'; }

# What the nodes have logged since the load began.
new_log_lines() {
  local n
  for n in 1 2 3; do tail -n "+$((lines_before[$n] + 1))" "$work/cluster/node-$n/node.log"; done
}

count_steps() { grep -c "step=$1" "$work/events.log" || true; }

start_cluster
for n in 1 2 3; do addresses[$n]=$(address $n); done
bench -i -s 4 -I dtGp "${addresses[1]}"
for n in 1 2 3; do lines_before[$n]=$(wc -l <"$work/cluster/node-$n/node.log"); done

lower_weight_of_nodes
start_busy_processes
begin=$EPOCHREALTIME
end=$((EPOCHSECONDS + duration))
for n in 1 2 3; do
  load $n &
  clients+=($!)
done
wait "${clients[@]}"
clients=()
load_average=$(cut -d ' ' -f 1 /proc/loadavg)
end_processes
new_log_lines >"$work/events.log"

commits=$(commit_times | wc -l)
read -r pause paused_at < <({ echo "$begin" && commit_times && echo "$end"; } | sort -n |
  awk -v begin="$begin" 'NR > 1 && $1 - last > longest { longest = $1 - last; at = last - begin } { last = $1 } END { printf "%.1f %d\n", longest, at }')
ballots=$(awk '/Role changed/ && match($0, /ballot=.* leader=/) && !seen[substr($0, RSTART, RLENGTH)]++ { n++ } END { print n + 0 }' "$work/events.log")
snapshots=$(count_steps snapshot-fetched)
echo "$commits commits in $duration s, longest pause $pause s from second $paused_at on, load average $load_average"
echo "$ballots new ballots, $(count_steps term-opened) new terms, $(count_steps rewind-recorded) rewinds, $snapshots snapshots"
machine

awk -v pause="$pause" -v limit="${PAUSE_MAX:-10}" 'BEGIN { exit pause > limit }' || fail "commits paused for $pause s"
[ "$snapshots" = 0 ] || fail "a node needed a snapshot"
stored=$(sql "${addresses[1]}" -c 'SELECT count(*) FROM pgbench_history')
[ "$stored" -ge "$commits" ] || fail "$commits commits were acknowledged, but the table has $stored"
