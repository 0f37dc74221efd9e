#!/usr/bin/env bash
# Measures durable writes on this machine, with fsync on everywhere. Compares a local OmniSQL cluster, a single PostgreSQL, and a
# primary with two synchronous standbys. Prints a Markdown table: transactions per second (median of the rounds), latency percentiles over all
# rounds, and the rate relative to the primary with standbys in the same round. Needs Python.
#
# Environment variables and their defaults:
#   WORKLOAD=upserts        one-row upserts; transactions: the same between BEGIN and COMMIT; tpcb: pgbench's standard script, scale 20.
#                           Several of them, separated by spaces, give one table each
#   CONNECTIONS="1 16 64"   numbers of connections to measure
#   ROUNDS=3                how often each system is measured
#   SECONDS_PER_RUN=8       duration of one measurement
#   WARM_UP=40              seconds of load at the leader and at a follower before the first round of a workload
#   RUN_IN=5                seconds of load on the same connections before each measurement, which do not count
#   PGBENCH_MODE=prepared   query mode of pgbench
#   SYSTEM=all              omnisql: measure only OmniSQL; replicated: leave out the single PostgreSQL
#   FOLLOWER=yes            no: leave out the clients at a follower, and those of PgBouncer (if installed) in front of the primary
#   FLUSH_MICROS            makes every fsync of every system take this many microseconds longer, like a disk behind a network. Needs a C compiler
#   BENCH_PORT=25430        first of five ports for the plain PostgreSQL servers and PgBouncer
set -euo pipefail

port_offset=9000
# shellcheck source=benchmarks/common.sh
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

seconds=${SECONDS_PER_RUN:-8}
run_in=${RUN_IN:-5}
rounds=${ROUNDS:-3}
read -r -a connections <<<"${CONNECTIONS:-1 16 64}"
read -r -a workloads <<<"${WORKLOAD:-upserts}"
mode=${PGBENCH_MODE:-prepared}
base_port=${BENCH_PORT:-25430}
systems=${SYSTEM:-all}
follower=${FOLLOWER:-yes}
rival="PostgreSQL, ANY 1 of 2 standbys, remote_apply"
single=$(plain_address "$base_port")
primary=$(plain_address $((base_port + 1)))

[[ $systems =~ ^(all|omnisql|replicated)$ ]] || { echo "SYSTEM is 'all', 'omnisql' or 'replicated'" >&2 && exit 2; }
[[ $follower =~ ^(yes|no)$ ]] || { echo "FOLLOWER is 'yes' or 'no'" >&2 && exit 2; }
for workload in "${workloads[@]}"; do
  [[ $workload =~ ^(upserts|transactions|tpcb)$ ]] || { echo "WORKLOAD is 'upserts', 'transactions' or 'tpcb'" >&2 && exit 2; }
done
command -v python3 >/dev/null || fail "python3 is needed"
if [ -n "${FLUSH_MICROS:-}" ]; then
  [[ "$FLUSH_MICROS" =~ ^[0-9]{1,7}$ ]] || { echo "FLUSH_MICROS is a number of microseconds below ten million, not '$FLUSH_MICROS'" >&2 && exit 2; }
  slow_down_flushes "$FLUSH_MICROS"
fi

cp "$root/benchmarks/upserts.sql" "$work"
printf '%s\n' 'BEGIN;' "$(cat "$work/upserts.sql")" 'COMMIT;' >"$work/transactions.sql"

# load URL CONNECTIONS SECONDS [OPTION...]
load() {
  local script=(-f "$work/$workload.sql")
  [ "$workload" != tpcb ] || script=(-b tpcb-like)
  bench -n -M "$mode" "${script[@]}" -c "$2" -j 2 -T "$3" "${@:4}" "$1"
}

# create_tables URL
create_tables() {
  if [ "$workload" = tpcb ]; then
    bench -i -s 20 "$1"
  else
    sql "$1" -c 'CREATE TABLE IF NOT EXISTS bench_table (k bigint PRIMARY KEY, v bigint)'
  fi
}

# warm_up URL: on few cores the Java compiler needs some time for the hot code.
warm_up() { load "$1" "${connections[-1]}" "${WARM_UP:-40}"; }

# prepare_rival URL: PostgreSQL only has to fill its caches.
prepare_rival() {
  create_tables "$1"
  load "$1" "${connections[-1]}" 10
}

# measure URL CONNECTIONS: writes the microseconds of every transaction that ended in the last $seconds of a run to $work/times.
# The start does not count: connections are opened and compile their statements, and the previous system may still write to disk.
measure() {
  mkdir -p "$work/log"
  load "$1" "$2" $((run_in + seconds)) -l --log-prefix="$work/log/l"
  awk -v seconds="$seconds" '
    { micros[NR] = $3; end[NR] = $5 + $6 / 1e6; if (end[NR] > last) last = end[NR] }
    END { for (i = 1; i <= NR; i++) if (end[i] > last - seconds) print micros[i] }' "$work"/log/l.* >"$work/times"
  rm -rf "$work/log"
}

# keep NAME CONNECTIONS: stores the figures of the last measurement.
keep() {
  record "$label" "$1" "$2" "$round" "$(awk -v seconds="$seconds" 'END { print NR / seconds }' "$work/times")" >>"$work/$workload/rounds"
  cat "$work/times" >>"$work/$workload/times-$1-$2"
}

# Prints the leader if all three nodes follow the same one, otherwise nothing.
agreed_leader() { cluster status | sed -n 's/^node [0-9].* leader=\([0-9][0-9]*\) .*/\1/p' | sort | uniq -c | awk '$1 == 3 { print $2 }'; }

find_leader() {
  leader=$(agreed_leader)
  [ -n "$leader" ]
}

# measure_omnisql NAME STEP CONNECTIONS: measures at the node that is STEP after the leader. Repeats it, at most twice, if the leader changed meanwhile.
measure_omnisql() {
  local attempt
  for attempt in 1 2 3; do
    await 60 "the three nodes do not agree on a leader" find_leader
    measure "$(address $(((leader + $2 - 1) % 3 + 1)))" "$3"
    if [ "$(agreed_leader)" = "$leader" ]; then
      keep "$1" "$3"
      return
    fi
    echo "writes.sh: the leader changed or a node stopped, so attempt $attempt does not count" >&2
  done
  exit 1
}

measure_ours() {
  measure_omnisql "OmniSQL, three nodes, clients at the leader" 0 "$1"
  [ "$follower" = no ] || measure_omnisql "OmniSQL, three nodes, clients at a follower" 1 "$1"
}

# The idle nodes keep running, which takes about 2 % of two cores. A pause would make them elect a leader and restart their PostgreSQL.
measure_rivals() {
  if [ "$systems" = all ]; then
    measure "$single" "$1"
    keep "PostgreSQL, alone" "$1"
  fi
  if [ "$systems" != omnisql ]; then
    measure "$primary" "$1"
    keep "$rival" "$1"
  fi
  if [ -n "$bouncer" ]; then
    measure "$(plain_address $((base_port + 4)))" "$1"
    keep PgBouncer "$1"
  fi
}

start_cluster
[ "$systems" != all ] || start_single "$base_port"
[ "$systems" = omnisql ] || start_primary_with_standbys $((base_port + 1))
[ "$systems" = omnisql ] || [ "$follower" = no ] || start_pgbouncer $((base_port + 4)) $((base_port + 1))
[ -z "${FLUSH_MICROS:-}" ] || check_slow_flushes
for workload in "${workloads[@]}"; do
  mkdir "$work/$workload"
  label=$workload${FLUSH_MICROS:+ with slow flushes}
  [ "$systems" != all ] || prepare_rival "$single"
  [ "$systems" = omnisql ] || prepare_rival "$primary"
  await 60 "the three nodes do not agree on a leader" find_leader
  create_tables "$(address "$leader")"
  if [ "$workload" = "${workloads[0]}" ]; then
    load "$(address "$leader")" "${connections[-1]}" 10
    record "$label" "OmniSQL, first 10 s" "${connections[-1]}" "$rounds" "$(last_rate)" >/dev/null
  fi
  warm_up "$(address "$leader")"
  [ "$follower" = no ] || warm_up "$(address $((leader % 3 + 1)))"
  for ((round = 1; round <= rounds; round++)); do
    for c in "${connections[@]}"; do
      # A system may still write to disk while the next one is measured. So the order changes with each round.
      if ((round % 2)); then
        measure_ours "$c"
        measure_rivals "$c"
      else
        measure_rivals "$c"
        measure_ours "$c"
      fi
    done
  done
  echo
  echo "$(machine), $workload, pgbench -M $mode, $rounds rounds of $seconds s," \
    "each after $run_in s of the same load${FLUSH_MICROS:+, each flush $FLUSH_MICROS µs longer}"
  python3 "$root/benchmarks/report.py" "$work/$workload" "$rival"
done
for n in 1 2 3; do
  echo "node $n: $(memory "$n" VmRSS) MiB resident after the runs" >&2
done
