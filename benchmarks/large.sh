#!/usr/bin/env bash
# Measures large statements on a local cluster of three nodes and on a primary with two synchronous standbys, with fsync on everywhere: COPY,
# INSERT … SELECT, CREATE INDEX and a migration. Meanwhile another client writes to another table 20 times a second. Prints the time of each, the
# longest write of the other client, and the peak memory of the nodes. Fails if a write fails or a node lacks rows. Needs about 20 GiB of disk.
#
# Environment variables and their defaults:
#   MEGABYTES=1000   size of the input of COPY
#   ROWS=1000000     rows of INSERT … SELECT
#   ONLY=            copy: measure only COPY
#   BENCH_PORT=25450 first of three ports for the plain PostgreSQL servers
set -euo pipefail

port_offset=9200
# shellcheck source=benchmarks/common.sh
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

copied_rows=$((${MEGABYTES:-1000} * 1000))
rows=${ROWS:-1000000}
only=${ONLY:-}
port=${BENCH_PORT:-25450}
plain=$(plain_address "$port")
[[ $only =~ ^(copy|)$ ]] || { echo "ONLY is 'copy' or empty" >&2 && exit 2; }
[ -z "$only" ] || rows=0

# write_until_stopped URL: prints the milliseconds of the longest write.
write_until_stopped() {
  {
    printf '%s\n' '\timing on'
    while [ -f "$work/writing" ]; do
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
  sync # The previous measurement may have left data that are not on disk yet.
  touch "$work/writing"
  write_until_stopped "$1" >"$work/longest" &
  started=$(date +%s%3N)
  sql "$1" -c "$2"
  committed=$(date +%s%3N)
  "${@:3}" >/dev/null
  rm "$work/writing"
  wait $!
  echo "$((committed - started)) $(($(date +%s%3N) - started)) $(cat "$work/longest")"
}

has_replayed() { [ "$(sql "$plain" -c "SELECT count(*) FROM pg_stat_replication WHERE replay_lsn >= '$1'")" = 2 ]; }

await_standbys() { await 1800 "a standby did not catch up" has_replayed "$(sql "$plain" -c 'SELECT pg_current_wal_lsn()')"; }

# compare NAME STATEMENT
compare() {
  measure "$plain" "$2" await_standbys >"$work/figures"
  measure "$(address "$(node_of_role leader)")" "$2" await_nodes 'SELECT FROM other LIMIT 0' >>"$work/figures"
  record "$1" PostgreSQL 1 1 "$(awk 'NR == 1 { print $1 }' "$work/figures")" &>/dev/null
  record "$1" OmniSQL 1 1 "$(awk 'NR == 2 { print $1 }' "$work/figures")" &>/dev/null
  xargs <"$work/figures" | awk -v name="$1" '{ printf "| %s | %.1f | %.1f | %.1f | %.1f | %d | %d |\n", name, $1 / 1e3, $4 / 1e3, $4 / $1, $5 / 1e3, $3, $6 }'
}

start_cluster
start_primary_with_standbys "$port"
for url in "$plain" "$(address "$(node_of_role leader)")"; do
  # Autovacuum of one system would run while the other is measured, and do a part of its own next statement's work.
  columns='(id int PRIMARY KEY, v text) WITH (autovacuum_enabled = off)'
  sql "$url" -c "CREATE TABLE other (n int); CREATE TABLE copied $columns; CREATE TABLE inserted $columns"
done
head -c $((copied_rows * 744)) /dev/urandom | base64 -w 992 | awk '{ print NR "\t" $0 }' >"$work/input"
print_migration >"$work/migration.sql"

echo "| statement | primary with standbys, s | OmniSQL, s | ratio | until all nodes have it, s | longest other write: PostgreSQL, ms | OmniSQL, ms |"
echo "|---|--:|--:|--:|--:|--:|--:|"
[ -n "$only" ] || compare "INSERT … SELECT of $rows rows" "INSERT INTO inserted SELECT n, md5(n::text) FROM generate_series(1, $rows) n"
compare "COPY of $((copied_rows / 1000)) MB" "\\copy copied FROM '$work/input'"
[ -n "$only" ] || compare "CREATE INDEX on these rows" "CREATE INDEX ON copied (md5(v))"
[ -n "$only" ] || compare "CREATE INDEX CONCURRENTLY" "CREATE INDEX CONCURRENTLY ON copied (md5(v || 'x'))"
[ -n "$only" ] || compare "migration of 1,000 statements" "\\i '$work/migration.sql'"

counts=$(await_nodes "SELECT (SELECT count(*) FROM copied), (SELECT count(*) FROM inserted)" | sort -u)
[ "$counts" = "$copied_rows|$rows" ] || fail "the nodes have these numbers of rows: $counts"
echo
for n in 1 2 3; do
  echo "node $n: at most $(memory "$n" VmHWM) MiB resident"
done
grep -hE '^[0-9: .-]+ (WARN|ERROR) ' "$work"/cluster/node-*/node.log >&2 || true
machine
