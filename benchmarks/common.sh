# shellcheck shell=bash
# To be sourced by a benchmark, after it has set port_offset. Provides a temporary folder, a local cluster, and plain PostgreSQL servers for
# comparison. All of them run the same PostgreSQL programs, and all stop when the benchmark ends. After a failure the logs stay.

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
# shellcheck source=scripts/postgresql.sh
. "$root/scripts/postgresql.sh"
use_postgresql_17
work=$(mktemp -d "${TMPDIR:-/tmp}"/omnisql-bench.XXXXXX)
chmod 755 "$work"
# Command prefix for all databases.
slowly=()
# Further options of start_cluster.
start_options=()
# The process of PgBouncer, if it runs.
bouncer=""

fail() {
  echo "$(basename "$0"): $*" >&2
  exit 1
}

# await SECONDS FAILURE COMMAND...: repeats the command until it succeeds.
await() {
  local deadline=$((SECONDS + $1))
  until "${@:3}"; do
    [ $SECONDS -lt $deadline ] || fail "$2"
    sleep 0.2
  done
}

sql() { psql -X -qAt -v ON_ERROR_STOP=1 "$@"; }

# bench OPTION...: runs pgbench. Its output goes to $work/out and is printed if it fails.
bench() { pgbench "$@" >"$work/out" 2>&1 || fail "pgbench failed: $(tail "$work/out")"; }

# record WORK SYSTEM CONNECTIONS ROUND VALUE: prints a measurement on both outputs, and adds it to the file of compare.py --targets.
record() {
  echo "$1|$2|$3|$4|$5" >>"${RESULTS:-/dev/null}"
  echo "$2|$3|$4|$5" >&2
  echo "$2|$3|$4|$5"
}

machine() { echo "$(nproc) cores, $(awk '/MemTotal/ { print int($2 / 1048576) }' /proc/meminfo) GiB, $(uname -sr), $(postgres --version | cut -d ' ' -f 2- | tr -d '()')"; }

# slow_down_flushes MICROSECONDS: for all databases that start afterwards. They follow the number in $work/flush-micros.
slow_down_flushes() {
  command -v cc >/dev/null || fail "slow flushes need a C23 compiler as cc, such as GCC 16"
  cc -std=c23 -shared -fPIC -O2 -o "$work/slow-flush.so" "$root/benchmarks/harness/slow-flush.c" -ldl
  echo "$1" >"$work/flush-micros"
  slowly=(env "LD_PRELOAD=$work/slow-flush.so" "FLUSH_MICROS_FILE=$work/flush-micros")
  # A node does not pass its environment on to its PostgreSQL, so it gets a script in place of that program.
  mkdir "$work/bin"
  ln -s "$postgresql_17"/{initdb,pg_rewind} "$work/bin"
  printf '#!/usr/bin/env bash\nexec %s "$@"\n' "${slowly[*]@Q} ${postgresql_17@Q}/postgres" >"$work/bin/postgres"
  chmod 755 "$work/bin" "$work/bin/postgres" "$work/slow-flush.so"
  chmod 644 "$work/flush-micros"
  postgresql_17=$work/bin
}

check_slow_flushes() {
  local file
  while read -r file; do
    grep -q slow-flush.so "/proc/$(head -n 1 "$file")/maps" || fail "the process of $file flushes at full speed"
  done < <(find "$work" -name postmaster.pid -o -name node.pid)
}

# One transaction with 1,000 statements.
print_migration() {
  local n
  echo 'BEGIN;'
  for ((n = 1; n <= 250; n++)); do
    echo "CREATE TABLE t$n (id serial PRIMARY KEY); ALTER TABLE t$n ADD v text; CREATE INDEX ON t$n (v); INSERT INTO t$n (v) VALUES ('a');"
  done
  echo 'COMMIT;'
}

cluster() { "${slowly[@]}" "$root/run-local-cluster.sh" --data "$work/cluster" --port-offset "${port_offset:?}" "$@"; }

start_cluster() {
  cluster --fresh --postgres-programs "$postgresql_17" "${start_options[@]}" start >&2
  PGPASSWORD=$(cat "$work/cluster/password")
  export PGPASSWORD
}

# address NODE: its URI without the password, because all users of the machine can see the arguments of commands. PGPASSWORD has the password.
address() { cluster url "$1" | sed 's/:[^:@]*@/@/'; }

# node_of_role ROLE: the first node that is a leader or a follower.
node_of_role() { cluster status | awk -v role="$1" '$1 == "node" && $3 == role && !found++ { print $2 }'; }

# memory NODE FIELD: VmRSS (resident) or VmHWM (its peak) of the node's Java process, in MiB.
memory() { awk -v field="$2:" '$1 == field { print int($2 / 1024) }' "/proc/$(cat "$work/cluster/node-$1/node.pid")/status"; }

# plain_address PORT
plain_address() { echo "postgresql://postgres@127.0.0.1:$1/postgres"; }

# Only this run knows the password, because all users of the machine can reach the port. Checksums are on, as in OmniSQL: pg_rewind needs
# them, or the same WAL from wal_log_hints.
init_postgres() {
  "${as_postgres[@]}" initdb -D "$work/postgres-$1" -U postgres -A scram-sha-256 --pwfile=<(echo "$PGPASSWORD") -E UTF8 --locale=C -k >/dev/null
}

# run_postgres NAME PORT [SETTING...]
run_postgres() {
  printf '%s\n' "port = $2" "listen_addresses = '127.0.0.1'" "unix_socket_directories = '$work'" "max_connections = ${plain_connections_max:-200}" "${@:3}" \
    >>"$work/postgres-$1/postgresql.conf"
  "${slowly[@]}" "${as_postgres[@]}" pg_ctl -s -D "$work/postgres-$1" -l "$work/$1.log" start || fail "$(tail "$work/$1.log")"
}

# start_single PORT: one PostgreSQL with its default settings. Needs start_cluster first.
start_single() {
  init_postgres single
  run_postgres single "$1"
}

has_two_standbys() { [ "$(sql "$(plain_address "$1")" -c "SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'quorum'")" = 2 ]; }

# start_primary_with_standbys PORT: a commit returns when one of two standbys has applied it. They use the next two ports. Needs start_cluster first.
start_primary_with_standbys() {
  local n
  init_postgres primary
  for n in 1 2; do
    cp -a "$work/postgres-primary" "$work/postgres-standby$n"
    touch "$work/postgres-standby$n/standby.signal"
  done
  # Without wal_keep_size a standby that falls behind during a large load would be lost, and the primary would have less to do.
  run_postgres primary "$1" "synchronous_standby_names = 'ANY 1 (standby1, standby2)'" "synchronous_commit = remote_apply" "wal_keep_size = 1GB"
  for n in 1 2; do
    run_postgres "standby$n" $(($1 + n)) "primary_conninfo = 'host=127.0.0.1 port=$1 user=postgres application_name=standby$n'"
  done
  await 60 "the standbys did not connect" has_two_standbys "$1"
}

# start_pgbouncer PORT SERVER_PORT [HOST ROLE]: in session mode, and for the database pooled in transaction mode with 20 backends. Does nothing if
# PgBouncer is not installed. Like a node, it logs no logins and checks them with the server's verifier; from a password it would derive one each time.
# Only a superuser can read a verifier, so measure no logins with a ROLE.
start_pgbouncer() {
  command -v pgbouncer >/dev/null || return 0
  local secret=$PGPASSWORD
  [ $# -gt 2 ] || secret=$(sql "$(plain_address "$2")" -c 'SELECT rolpassword FROM pg_authid WHERE rolname = current_user')
  (umask 077 && echo "\"${4:-postgres}\" \"$secret\"" >"$work/pgbouncer.users")
  cat >"$work/pgbouncer.ini" <<INI
[databases]
* = host=${3:-$work} port=$2 pool_size=100
pooled = host=${3:-$work} port=$2 dbname=postgres pool_size=20 pool_mode=transaction
[pgbouncer]
max_client_conn = 2100
listen_addr = 127.0.0.1
listen_port = $1
unix_socket_dir =
auth_type = scram-sha-256
auth_file = $work/pgbouncer.users
log_connections = 0
log_disconnections = 0
INI
  "${as_postgres[@]}" pgbouncer "$work/pgbouncer.ini" 2>"$work/pgbouncer.log" &
  bouncer=$!
}

# A benchmark redefines this to end its own processes.
end_processes() { :; }

clean_up() {
  local status=$? folder
  trap : INT TERM PIPE # A second signal would leave servers behind.
  end_processes || true
  [ -z "$bouncer" ] || kill "$bouncer" 2>/dev/null || true
  cluster stop >/dev/null 2>&1 || true
  for folder in "$work"/postgres-*; do
    [ ! -f "$folder/postmaster.pid" ] || "${as_postgres[@]}" pg_ctl -s -D "$folder" -m immediate stop || true
  done
  if [ $status = 0 ]; then
    rm -rf "$work"
  else
    find "$work" -type f ! -name '*.log' -delete
    echo "$(basename "$0"): the logs are in $work" >&2
  fi
}
trap clean_up EXIT
