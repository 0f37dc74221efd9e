#!/usr/bin/env bash
# Measures durable writes on this machine, with fsync on everywhere. Compares a local OmniSQL cluster, a single PostgreSQL, and a
# primary with two synchronous standbys. Prints a Markdown table: transactions per second (median of the rounds), latency percentiles over all
# rounds, and the rate relative to the primary with standbys in the same round. Needs pgbench, psql and Python.
#
# Environment variables and their defaults:
#   WORKLOAD=upserts        one-row upserts; transactions: the same between BEGIN and COMMIT; tpcb: pgbench's standard script, scale 20
#   CONNECTIONS="1 16 64"   numbers of connections to measure
#   ROUNDS=3                how often each system is measured
#   SECONDS_PER_RUN=8       duration of one measurement
#   WARM_UP=40              seconds of load for each system before the first round
#   RUN_IN=5                seconds of load on the same connections before each measurement, which do not count
#   PGBENCH_MODE=prepared   query mode of pgbench
#   SYSTEM=all              omnisql: measure only OmniSQL
#   FLUSH_MICROS            makes every fsync of every system take this many microseconds longer, like a disk behind a network. Needs a C compiler
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
seconds=${SECONDS_PER_RUN:-8}
run_in=${RUN_IN:-5}
rounds=${ROUNDS:-3}
read -r -a connections <<<"${CONNECTIONS:-1 16 64}"
mode=${PGBENCH_MODE:-prepared}
work=$(mktemp -d "${TMPDIR:-/tmp}"/omnisql-bench.XXXXXX)
trap 'rm -rf "$work"' EXIT # Until there is more to clean up.
chmod 755 "$work"
base_port=${BENCH_PORT:-25430}
system_only=${SYSTEM:-all}
workload=${WORKLOAD:-upserts}

for program in pgbench psql python3; do
  command -v "$program" >/dev/null || { echo "$program is needed (Debian: apt-get install postgresql-client postgresql-contrib python3)" >&2; exit 1; }
done

# PostgreSQL refuses to run as root: inside a user namespace of its own it is not.
as_postgres=()
[ "$(id -u)" != 0 ] || as_postgres=(unshare -U)

upsert='INSERT INTO bench_table (k, v) VALUES (:k, :k) ON CONFLICT (k) DO UPDATE SET v = EXCLUDED.v;'
create='CREATE TABLE IF NOT EXISTS bench_table (k bigint PRIMARY KEY, v bigint)'
script=(-f "$work/workload.sql")
case "$workload" in
  upserts) printf '%s\n' '\set k random(1, 100000)' "$upsert" >"$work/workload.sql" ;;
  transactions) printf '%s\n' '\set k random(1, 100000)' 'BEGIN;' "$upsert" 'COMMIT;' >"$work/workload.sql" ;;
  tpcb) script=(-b tpcb-like) ;;
  *) echo "WORKLOAD is 'upserts', 'transactions' or 'tpcb'" >&2 && exit 2 ;;
esac
rival="PostgreSQL, ANY 1 of 2 standbys, remote_apply"

# Command prefix for the databases only: it makes their flushes slower.
slowly=()
if [ -n "${FLUSH_MICROS:-}" ]; then
  [[ "$FLUSH_MICROS" =~ ^[0-9]{1,7}$ ]] || { echo "FLUSH_MICROS is a number of microseconds below ten million, not '$FLUSH_MICROS'" >&2; exit 2; }
  command -v cc >/dev/null || { echo "FLUSH_MICROS needs a C compiler (Debian: apt-get install gcc libc6-dev)" >&2; exit 1; }
  cc -shared -fPIC -O2 -o "$work/slow-flush.so" "$root/benchmarks/slow-flush.c" -ldl
  slowly=(env "LD_PRELOAD=$work/slow-flush.so" "FLUSH_MICROS=$FLUSH_MICROS")
fi

cluster() {
  "${slowly[@]}" "$root/run-local-cluster.sh" --data "$work/omnisql" --port-offset 9000 "$@"
}
# The URI without its password, because all users of the machine can see the arguments of commands. PGPASSWORD has the password.
address() { cluster url "$1" | sed 's/:[^:@]*@/@/'; }

# signal_nodes SIGNAL: pauses or continues the nodes. Idle nodes would take about 2 % of two cores from the system that is measured.
signal_nodes() {
  local file
  for file in "$work"/omnisql/node-*/node.pid; do
    [ ! -f "$file" ] || kill "-$1" "$(cat "$file")" || true
  done
}

cleanup() {
  signal_nodes CONT
  cluster stop >/dev/null 2>&1 || true
  local folder
  for folder in "$work"/postgres-*; do
    [ ! -f "$folder/postmaster.pid" ] || kill -QUIT "$(head -n 1 "$folder/postmaster.pid")" 2>/dev/null || true
  done
  sleep 1
  rm -rf "$work"
}
trap cleanup EXIT

# load_writes URL CONNECTIONS SECONDS [OPTION...]: runs pgbench. Its output goes to $work/out and is printed if it fails.
load_writes() {
  local url=$1 c=$2 duration=$3
  shift 3
  pgbench -n -M "$mode" "${script[@]}" -c "$c" -j 2 -T "$duration" "$@" "$url" >"$work/out" 2>&1 || { tail "$work/out" >&2; exit 1; }
}

# warm_up URL: runs the load with the most connections. On few cores the Java compiler needs some time to compile the hot code.
warm_up() {
  if [ "$workload" = tpcb ]; then
    # A follower refuses the query while it is still applying the rows of the tables.
    local exists deadline=$((SECONDS + 600))
    until exists=$(psql -qtA "$1" -c "SELECT 1 FROM pg_tables WHERE tablename = 'pgbench_accounts'"); do
      [ $SECONDS -lt $deadline ] || exit 1
      sleep 1
    done
    [ -n "$exists" ] || pgbench -i -s 20 "$1" >"$work/out" 2>&1 || { tail "$work/out" >&2; exit 1; }
  else
    psql -q "$1" -c "$create"
  fi
  load_writes "$1" "${connections[-1]}" "${WARM_UP:-40}"
}

# measure URL CONNECTIONS: writes the microseconds of every transaction that ended in the last $seconds of a run to $work/times.
# The start does not count: connections are opened and compile their statements, and the previous system may still write to disk.
measure() {
  mkdir -p "$work/log"
  load_writes "$1" "$2" $((run_in + seconds)) -l --log-prefix="$work/log/l"
  awk -v seconds="$seconds" '
    { micros[NR] = $3; end[NR] = $5 + $6 / 1e6; if (end[NR] > last) last = end[NR] }
    END { for (i = 1; i <= NR; i++) if (end[i] > last - seconds) print micros[i] }' "$work"/log/l.* >"$work/times"
  rm -rf "$work/log"
}

# keep NAME CONNECTIONS ROUND: stores the figures of the last measurement.
keep() {
  echo "$1|$2|$3|$(awk -v seconds="$seconds" 'END { print NR / seconds }' "$work/times")" | tee -a "$work/rounds" >&2
  cat "$work/times" >>"$work/times-$1-$2"
}

binaries() {
  local found
  found=$(find "${OMNISQL_BINARIES:-$HOME/.cache/omnisql}" /var/cache/omnisql -path '*/postgresql-*/bin/postgres' 2>/dev/null | head -n 1)
  [ -n "$found" ] || { echo "no unpacked PostgreSQL found: start ./run-local-cluster.sh once, or set OMNISQL_BINARIES" >&2; exit 1; }
  dirname "$found"
}

start_postgres() {
  local name=$1 port=$2
  shift 2
  (cd "$work" && exec "${slowly[@]}" "${as_postgres[@]}" "$bin/postgres" -D "$work/postgres-$name" -p "$port" -k "$work" -c listen_addresses=127.0.0.1 \
    -c fsync=on -c synchronous_commit=on -c max_connections=200 -c shared_buffers=128MB -c wal_level=replica "$@") >"$work/$name.log" 2>&1 &
  local deadline=$((SECONDS + 60))
  until psql -q "postgresql://bench@127.0.0.1:$port/postgres" -c 'SELECT 1' >/dev/null 2>&1; do
    [ $SECONDS -lt $deadline ] || { tail "$work/$name.log" >&2; exit 1; }
    sleep 0.2
  done
}

stop_postgres() {
  local pid
  pid=$(head -n 1 "$work/postgres-$1/postmaster.pid")
  kill -INT "$pid"
  while kill -0 "$pid" 2>/dev/null; do sleep 0.1; done
}

init_postgres() {
  "${as_postgres[@]}" "$bin/initdb" -D "$work/postgres-$1" -U bench -A trust -E UTF8 --locale=C >/dev/null
}

single() {
  init_postgres single
  start_postgres single "$base_port"
  warm_up "postgresql://bench@127.0.0.1:$base_port/postgres"
}

with_standbys() {
  local n port=$((base_port + 1))
  init_postgres primary
  # A standby begins with a copy of the stopped primary, because the binaries do not include pg_basebackup.
  for n in 1 2; do
    cp -a "$work/postgres-primary" "$work/postgres-standby$n"
    touch "$work/postgres-standby$n/standby.signal"
  done
  start_postgres primary "$port"
  for n in 1 2; do
    start_postgres "standby$n" $((port + n)) \
      -c "primary_conninfo=host=127.0.0.1 port=$port user=bench application_name=standby$n"
  done
  psql -q "postgresql://bench@127.0.0.1:$port/postgres" \
    -c "ALTER SYSTEM SET synchronous_standby_names = 'ANY 1 (standby1, standby2)'" \
    -c "ALTER SYSTEM SET synchronous_commit = remote_apply"
  stop_postgres primary
  (cd "$work" && exec "${slowly[@]}" "${as_postgres[@]}" "$bin/postgres" -D "$work/postgres-primary" -p "$port" -k "$work" -c listen_addresses=127.0.0.1 \
    -c fsync=on -c max_connections=200 -c shared_buffers=128MB -c wal_level=replica) >>"$work/primary.log" 2>&1 &
  local deadline=$((SECONDS + 60))
  until [ "$(psql -qtA "postgresql://bench@127.0.0.1:$port/postgres" -c 'SELECT count(*) FROM pg_stat_replication' 2>/dev/null)" = 2 ]; do
    [ $SECONDS -lt $deadline ] || { tail "$work"/primary.log "$work"/standby*.log >&2; exit 1; }
    sleep 0.3
  done
  psql -qtA "postgresql://bench@127.0.0.1:$port/postgres" -c "SHOW synchronous_commit" -c "SHOW synchronous_standby_names" >&2
  warm_up "postgresql://bench@127.0.0.1:$port/postgres"
}

# The first node with this role.
node_of_role() {
  cluster status | sed -n "s/^node \([0-9]*\) *$1 .*/\1/p" | head -n 1
}

# Prints the leader if all three nodes follow the same one, otherwise nothing.
agreed_leader() {
  cluster status | sed -n 's/^node [0-9].* leader=\([0-9]*\) .*/\1/p' | sort | uniq -c | awk '$1 == 3 {print $2}'
}

# Waits until all three nodes have followed the same leader for a second, and prints its number.
await_calm() {
  local deadline=$((SECONDS + 60)) before="" now
  while true; do
    now=$(agreed_leader)
    [ -z "$now" ] || [ "$now" != "$before" ] || break
    [ $SECONDS -lt $deadline ] || { echo "writes.sh: the three nodes do not agree on a leader:" >&2; cluster status >&2; exit 1; }
    before=$now
    sleep 1
  done
  echo "$now"
}

omnisql() {
  cluster start >&2
  PGPASSWORD=$(cat "$work/omnisql/password")
  export PGPASSWORD
  warm_up "$(address "$(await_calm)")"
  warm_up "$(address "$(node_of_role follower)")"
}

# measure_omnisql NAME ROLE CONNECTIONS ROUND: repeats a measurement, at most twice, if the leader changed or a node stopped meanwhile.
measure_omnisql() {
  local attempt leader
  for attempt in 1 2 3; do
    leader=$(await_calm)
    measure "$(address "$(node_of_role "$2")")" "$3"
    if [ "$(agreed_leader)" = "$leader" ]; then
      keep "$1" "$3" "$4"
      return
    fi
    echo "writes.sh: the leader changed or a node stopped, so attempt $attempt does not count" >&2
  done
  exit 1
}

measure_rivals() {
  measure "postgresql://bench@127.0.0.1:$base_port/postgres" "$1"
  keep "PostgreSQL, alone" "$1" "$2"
  measure "postgresql://bench@127.0.0.1:$((base_port + 1))/postgres" "$1"
  keep "$rival" "$1" "$2"
}

# measure_ours CONNECTIONS ROUND
measure_ours() {
  signal_nodes CONT
  measure_omnisql "OmniSQL, three nodes, clients at the leader" leader "$1" "$2"
  measure_omnisql "OmniSQL, three nodes, clients at a follower" follower "$1" "$2"
  [ "$system_only" = omnisql ] || signal_nodes STOP
}

case "$system_only" in
  all)
    bin=$(binaries)
    omnisql
    signal_nodes STOP
    single
    with_standbys
    ;;
  omnisql) omnisql ;;
  *) echo "SYSTEM is 'all' or 'omnisql'" >&2 && exit 2 ;;
esac
for ((round = 1; round <= rounds; round++)); do
  for c in "${connections[@]}"; do
    # A system may still write to disk while the next one is measured. So the order changes with each round.
    if [ "$system_only" = omnisql ]; then
      measure_ours "$c" "$round"
    elif ((round % 2)); then
      measure_ours "$c" "$round"
      measure_rivals "$c" "$round"
    else
      measure_rivals "$c" "$round"
      measure_ours "$c" "$round"
    fi
  done
done
signal_nodes CONT
for n in 1 2 3; do
  echo "node $n: $(awk '/VmRSS/ {print int($2/1024)}' "/proc/$(cat "$work/omnisql/node-$n/node.pid")/status") MiB resident after the runs" >&2
done

echo
echo "$(nproc) cores, $(awk '/MemTotal/ {print int($2/1048576)}' /proc/meminfo) GiB, $(uname -sr), $workload, pgbench -M $mode, $rounds rounds of $seconds s, each after $run_in s of the same load${FLUSH_MICROS:+, each flush $FLUSH_MICROS µs longer}"
python3 "$root/benchmarks/report.py" "$work" "$rival"
