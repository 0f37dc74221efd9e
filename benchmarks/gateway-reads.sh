#!/usr/bin/env bash
# Measures reads by primary key through a gateway, with three members and then with one. Each member, with its PostgreSQL, may use only a
# part of a core. The gateway and pgbench have no limit, and need more than a core beside them. Needs root.
#
# Environment variables and their defaults:
#   MEMBER_PERCENT=33        the share of one core for each member; several values are measured one after the other
#   LEVEL=linearizable       the read level
#   CONNECTIONS=96
#   WARM_UP=20               seconds of load without a limit
#   ROUNDS=3                 runs for each figure, which is their median
#   SECONDS_PER_RUN=10
set -euo pipefail

port_offset=9250
# shellcheck source=benchmarks/common.sh
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

read -r -a percents <<<"${MEMBER_PERCENT:-33}"
cgroups=/sys/fs/cgroup
[ ! -f $cgroups/cpu/cpu.cfs_quota_us ] || cgroups=$cgroups/cpu # Version 1.
cgroup=$cgroups/omnisql-bench-$$
# All reads need the leader. With the usual 100 ms it would pause for longer than a read takes.
period_micros=10000
[ -w "$cgroups/cgroup.procs" ] || fail "needs the right to create control groups"

node_of() { head -n 1 "$work/cluster/node-$1/node.pid"; }

postgres_of() {
  local postmaster
  postmaster=$(head -n 1 "$work/cluster/node-$1/postgresql/pgdata/postmaster.pid")
  echo "$postmaster"
  pgrep -P "$postmaster" || true
}

# ticks PID...: their processor time, with that of their ended children.
ticks() {
  local pid
  for pid; do cat "/proc/$pid/stat" 2>/dev/null || true; done | sed 's/.*) //' | awk '{ sum += $12 + $13 + $14 + $15 } END { print sum + 0 }'
}

# Prints the ticks of the members' nodes, of their PostgreSQL, and of the gateway.
# shellcheck disable=SC2046 # Lists of numbers.
usage() {
  local n
  echo "$(ticks $(for n in "${members[@]}"; do node_of "$n"; done))" "$(ticks $(for n in "${members[@]}"; do postgres_of "$n"; done))" \
    "$(ticks "$(head -n 1 "$work/cluster/gateway-1/gateway.pid")")"
}

# limit PERCENT
limit() {
  local n pid quota=$(($1 * period_micros / 100))
  for n in "${members[@]}"; do
    mkdir -p "$cgroup-$n"
    if [ -f "$cgroup-$n/cpu.max" ]; then
      echo "$quota $period_micros" >"$cgroup-$n/cpu.max"
    else
      echo $period_micros >"$cgroup-$n/cpu.cfs_period_us"
      echo $quota >"$cgroup-$n/cpu.cfs_quota_us"
    fi
    for pid in $(node_of "$n") $(postgres_of "$n"); do echo "$pid" 2>/dev/null >"$cgroup-$n/cgroup.procs" || true; done
  done
}

# remove_cgroup FOLDER: fails if one of its processes has just started another.
remove_cgroup() {
  local pid
  while read -r pid; do echo "$pid" 2>/dev/null >"$cgroups/cgroup.procs" || true; done <<<"$(cat "$1/cgroup.procs")"
  rmdir "$1" 2>/dev/null
}

unlimit() {
  local folder
  for folder in "$cgroup"-*; do
    [ ! -d "$folder" ] || (await 10 "$folder cannot be removed" remove_cgroup "$folder")
  done
}

end_processes() {
  [ -z "$load" ] || kill "$load" 2>/dev/null || true
  unlimit
}

# The gateway's count of reads.
reads() { curl -fsS "$metrics" | awk '/^omnisql_reads_total/ { sum += $NF } END { printf "%d\n", sum }'; }

# Prints reads per second, the members' mean share of a core in percent, and the microseconds per read of the three parts of usage.
run() {
  local before
  before="$EPOCHREALTIME $(reads) $(usage)"
  sleep "${SECONDS_PER_RUN:-10}"
  echo "$before $EPOCHREALTIME $(reads) $(usage)" | awk -v members=${#members[@]} -v tick="$(getconf CLK_TCK)" '{
    seconds = $6 - $1; reads = $7 - $2; micros = 1e6 / tick / reads
    printf "%.0f | %.0f | %.0f | %.0f | %.0f\n", reads / seconds, 100 * ($8 - $3 + $9 - $4) / tick / seconds / members,
      ($8 - $3) * micros, ($9 - $4) * micros, ($10 - $5) * micros }'
}

# measure WARM_UP_SECONDS: one pgbench lasts for all runs, so that no login counts.
measure() {
  local percent round rounds=${ROUNDS:-3}
  PGOPTIONS="-c omnisql.read_level=${LEVEL:-linearizable}" pgbench -n -M prepared -f "$root/benchmarks/reads.sql" -c "${CONNECTIONS:-96}" -T 3600 \
    "$gateway" >"$work/out" 2>&1 &
  load=$!
  await 120 "pgbench has not started" has_read $(($(reads) + 1000))
  sleep "$1"
  for percent in "${percents[@]}"; do
    limit "$percent"
    sleep 3 # Sessions move to the members that have time.
    for ((round = 0; round < rounds; round++)); do run; done | sort -n | sed -n "$(((rounds + 1) / 2))p" >"$work/median-${#members[@]}-$percent"
    echo "| $percent | ${#members[@]} | $(cat "$work/median-${#members[@]}-$percent") | $(cut -d ' ' -f 1 /proc/loadavg) |"
  done
  unlimit
  kill -ALRM "$load" || fail "pgbench failed: $(tail "$work/out")" # As at the end of its time.
  wait "$load" || fail "pgbench failed: $(tail "$work/out")"
  load=""
}

has_read() { [ "$(reads)" -ge "$1" ]; }

load=""
members=(1 2 3)
export OMNISQL_JAVA_OPTS=-XX:TieredStopAtLevel=1  # The optimising compiler would take most of a member's share for minutes.
export OMNISQL_TIMING_ELECTION_TIMEOUT_TICKS=100 # A member without processor time must not elect.
start_options=(--gateways 1)
start_cluster
gateway=$(address gateway)
metrics=$(cluster admin gateway)/q/metrics
bench -i "$gateway"
machine
echo '| Limit, % of a core | Members | Reads per second | Used, % of a core | Nodes, µs per read | PostgreSQL, µs | Gateway, µs | Load average |'
echo '|--:|--:|--:|--:|--:|--:|--:|--:|'
measure "${WARM_UP:-20}"
members=("$(node_of_role leader)")
for n in 1 2 3; do
  [ "$n" = "${members[0]}" ] || cluster remove-node "$n" >&2
done
measure 3
for percent in "${percents[@]}"; do
  awk -v percent="$percent" '{ rate[NR] = $1 } END { printf "Three members against one, at %s %%: %.2f\n", percent, rate[1] / rate[2] }' "$work"/median-{3,1}-"$percent"
done
