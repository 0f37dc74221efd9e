#!/usr/bin/env bash
# Measures large statements on a local cluster of three nodes and on a single PostgreSQL, with fsync on everywhere: COPY, INSERT … SELECT and
# CREATE INDEX. Meanwhile another client writes to another table 20 times a second. Prints the time of each statement, the longest write of the
# other client, and the peak memory of the nodes. Fails if a write fails or a node lacks rows. Needs about 15 GiB of disk.
#
# Environment variables and their defaults:
#   MEGABYTES=1000   size of the input of COPY
#   ROWS=1000000     rows of INSERT … SELECT
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
# shellcheck source=scripts/postgresql.sh
. "$root/scripts/postgresql.sh"
use_postgresql_17
work=$(mktemp -d)
copied_rows=$((${MEGABYTES:-1000} * 1000))
rows=${ROWS:-1000000}
cluster() { "$root/run-local-cluster.sh" --data "$work/cluster" --port-offset 9200 "$@"; }
cleanup() {
  touch "$work/stop"
  cluster stop >/dev/null 2>&1 || true
  stop_plain_postgresql "$work" >/dev/null 2>&1 || true
  rm -rf "$work"
}
trap cleanup EXIT

# The URI without its password, because all users of the machine can see the arguments of commands. PGPASSWORD has the password.
address() { cluster url "$1" | sed 's/:[^:@]*@/@/'; }
sql() { psql -X -qAt -v ON_ERROR_STOP=1 "$@"; }

# write_until_stopped URL: prints the milliseconds of the longest write.
write_until_stopped() {
  {
    printf '%s\n' '\timing on'
    while [ -d "$work" ] && [ ! -f "$work/stop" ]; do
      echo "INSERT INTO other VALUES (1);"
      sleep 0.05
    done
  } | sql "$1" | awk '$2 > longest { longest = $2 } END { print int(longest) }'
}

# The last answer shows that all nodes have applied everything.
await_nodes() {
  local n
  for n in 1 2 3; do
    sql "$(address "$n")" -c "SET omnisql.timeout = '30min'" -c "/* omnisql: read_level=linearizable */ $1"
  done
}

# measure URL STATEMENT [COMMAND...]: prints the milliseconds of the statement, those until the command has also ended, and those of the longest
# other write.
measure() {
  local started committed
  rm -f "$work/stop"
  write_until_stopped "$1" >"$work/longest" &
  started=$(date +%s%3N)
  sql "$1" -c "$2"
  committed=$(date +%s%3N)
  "${@:3}" >/dev/null
  touch "$work/stop"
  wait $!
  echo "$((committed - started)) $(($(date +%s%3N) - started)) $(cat "$work/longest")"
}

# compare NAME STATEMENT
compare() {
  measure "$plain" "$2" true >"$work/figures"
  measure "$(address 1)" "$2" await_nodes 'SELECT FROM other LIMIT 0' >>"$work/figures"
  xargs <"$work/figures" | awk -v name="$1" '{ printf "| %s | %.1f | %.1f | %.1f | %.1f | %d | %d |\n", name, $1 / 1e3, $4 / 1e3, $4 / $1, $5 / 1e3, $3, $6 }'
}

cluster start >&2
PGPASSWORD=$(cat "$work/cluster/password")
export PGPASSWORD
start_plain_postgresql "$work" 5432 "-c fsync=on"
plain="postgresql:///postgres?host=$work&user=postgres"
for url in "$plain" "$(address 1)"; do
  sql "$url" -c 'CREATE TABLE other (n int); CREATE TABLE copied (id int PRIMARY KEY, v text); CREATE TABLE inserted (id int PRIMARY KEY, v text)'
done
head -c $((copied_rows * 744)) /dev/urandom | base64 -w 992 | awk '{ print NR "\t" $0 }' >"$work/input"

echo "| statement | PostgreSQL, s | OmniSQL, s | ratio | until all nodes have it, s | longest other write: PostgreSQL, ms | OmniSQL, ms |"
echo "|---|--:|--:|--:|--:|--:|--:|"
compare "INSERT … SELECT of $rows rows" "INSERT INTO inserted SELECT n, md5(n::text) FROM generate_series(1, $rows) n"
compare "COPY of $((copied_rows / 1000)) MB" "\\copy copied FROM '$work/input'"
compare "CREATE INDEX on these rows" "CREATE INDEX ON copied (md5(v))"
compare "CREATE INDEX CONCURRENTLY" "CREATE INDEX CONCURRENTLY ON copied (md5(v || 'x'))"

counts=$(await_nodes "SELECT (SELECT count(*) FROM copied), (SELECT count(*) FROM inserted)" | sort -u)
[ "$counts" = "$copied_rows|$rows" ] || { echo "large.sh: the nodes have these numbers of rows: $counts" >&2 && exit 1; }
echo
for n in 1 2 3; do
  echo "node $n: at most $(awk '/VmHWM/ { print int($2 / 1024) }' "/proc/$(cat "$work/cluster/node-$n/node.pid")/status") MiB resident"
done
grep -hE '^[0-9: .-]+ (WARN|ERROR) ' "$work"/cluster/node-*/node.log >&2 || true
echo "$(nproc) cores, $(awk '/MemTotal/ { print int($2 / 1048576) }' /proc/meminfo) GiB, $(uname -sr)"
