#!/usr/bin/env bash
# Runs a cluster and further parts for compare.py. Prints lines of name and value, and an empty line when all is ready. When its input ends, it
# prints the largest peak memory of a node in MiB, and stops everything. Fails if the leader has changed.
# Usage: servers.sh CHECKOUT PORT_OFFSET [slow-flushes|baseline|single|pgbouncer|pooler|haproxy|relay|gateway|uncounted]...
set -euo pipefail

port_offset=$2
parts=" ${*:3} "
port=${BENCH_PORT:-$((15440 + port_offset))}
plain_connections_max=400
proxies=()
# shellcheck source=benchmarks/common.sh
. "$(dirname "${BASH_SOURCE[0]}")/../common.sh"
# shellcheck source=scripts/jdk.sh
. "$root/scripts/jdk.sh"

wants() { [[ $parts == *" $1 "* ]]; }

end_processes() { [ ${#proxies[@]} = 0 ] || kill "${proxies[@]}"; }

answers() { PGAPPNAME=$PGPASSWORD sql "$1" -c '' 2>/dev/null; }

# announce NAME URL
announce() {
  await 120 "$1 does not answer" answers "$2"
  echo "$1 $2"
}

# start_haproxy PORT SERVER_PORT
start_haproxy() {
  cat >"$work/haproxy.cfg" <<CFG
global
  maxconn 200
listen primary
  mode tcp
  timeout connect 5s
  timeout client 30m
  timeout server 30m
  bind 127.0.0.1:$1
  server primary 127.0.0.1:$2
CFG
  haproxy -db -f "$work/haproxy.cfg" >"$work/haproxy.log" 2>&1 &
  proxies+=($!)
}

# start_relay PORT NODE: with the libraries and the Java options of a node.
start_relay() {
  local socket
  socket=$(find "$work/cluster/node-$2" -name postmaster.pid -exec awk 'NR == 4 { port = $0 } NR == 5 { print $0 "/.s.PGSQL." port }' {} \;)
  find_jdk25
  "$JAVA_HOME/bin/java" "@$root/config/jvm.options" -Xms64m -Xmx256m -cp "$root/node/target/quarkus-app/quarkus-run.jar" \
    "$root/benchmarks/comparison/CopyingRelay.java" "$1" "$socket" >"$work/relay.log" 2>&1 &
  proxies+=($!)
}

! wants pooler || parts+="pgbouncer "
# create_uncounted NODE: only a superuser can turn the counting off for one database.
create_uncounted() {
  local file=$work/cluster/node-$1/postgresql/pgdata/postmaster.pid
  sql -h "$(sed -n 5p "$file")" -p "$(sed -n 4p "$file")" -U omnisql_system postgres -c 'CREATE DATABASE uncounted OWNER app' \
    -c 'ALTER DATABASE uncounted SET pg_stat_statements.track = none' -c 'ALTER DATABASE uncounted SET compute_query_id = off'
}

for program in pgbouncer haproxy; do
  ! wants $program || command -v $program >/dev/null || fail "$program is needed (Debian: apt-get install $program)"
done
! wants slow-flushes || slow_down_flushes 0
root=$1
! wants gateway || start_options=(--gateways 1)
start_cluster </dev/null
leader=$(node_of_role leader)
announce leader "$(address "$leader")"
echo "leader-processes $(find "$work/cluster/node-$leader" \( -name node.pid -o -name postmaster.pid \) -exec head -qn 1 {} + | paste -sd ' ')"
announce follower "$(address $((leader % 3 + 1)))"
! wants gateway || announce gateway "$(address gateway)"
if wants uncounted; then
  create_uncounted "$leader"
  announce uncounted "$(address "$leader" | sed 's,/omnisql,/uncounted,')"
fi
if wants baseline; then
  start_primary_with_standbys "$port" >&2
  announce baseline "$(plain_address "$port")"
  echo "baseline-processes $(head -n 1 "$work/postgres-primary/postmaster.pid")"
fi
if wants pgbouncer; then
  start_pgbouncer $((port + 3)) "$port" >&2
  announce pgbouncer "$(plain_address $((port + 3)))"
  announce pooler "$(plain_address $((port + 3)) | sed 's/postgres$/pooled/')"
fi
if wants single; then
  start_single $((port + 4)) >&2
  announce single "$(plain_address $((port + 4)))"
fi
if wants haproxy; then
  start_haproxy $((port + 5)) "$port"
  announce haproxy "$(plain_address $((port + 5)))"
fi
if wants relay; then
  start_relay $((port + 6)) "$leader"
  announce relay "postgresql://app@127.0.0.1:$((port + 6))/omnisql?sslmode=disable&gssencmode=disable"
fi
! wants slow-flushes || check_slow_flushes
print_migration >"$work/migration.sql"
printf '%s\n' "folder $work" "password $PGPASSWORD" "path $PATH" "machine $(machine)" ""

read -r || true
[ "$(node_of_role leader)" = "$leader" ] || fail "the leader has changed, so the figures do not count"
for n in 1 2 3; do memory $n VmHWM; done | sort -n | tail -n 1
