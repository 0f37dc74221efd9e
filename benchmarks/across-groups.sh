#!/usr/bin/env bash
# Measures queries and COPY across two groups of three nodes, beside one PostgreSQL on this machine. Fails if their answers differ.
#
# Environment variables and their defaults:
#   ROWS=500000              of the large table
#   RUNS=15                  of each query, in one session; the table has the median
#   WARM_UP=2000             small queries before the COPY, and again after it
#   SETTLE_SECONDS=60        the longest wait for an idle machine before a measurement
#   BENCH_PORT=25440         of the single PostgreSQL
set -euo pipefail

port_offset=9600
# shellcheck source=benchmarks/common.sh
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

rows=${ROWS:-500000}
single_port=${BENCH_PORT:-25440}

# Whether the processors are idle for 80% of the next half second.
is_idle() {
  { head -n 1 /proc/stat && sleep 0.5 && head -n 1 /proc/stat; } |
    awk '{ idle = $5 - idle; all = $2 + $3 + $4 + $5 + $6 + $7 + $8 - all } END { exit idle < 0.8 * all }'
}

# The replay and the vacuum after one system's writes must not slow down the other.
settle() {
  local deadline=$((SECONDS + ${SETTLE_SECONDS:-60}))
  until is_idle; do
    [ $SECONDS -lt $deadline ] || { touch "$work/busy" && return; }
  done
}

# session URL OPTION...: runs psql. Before its session ends, it notes the peak memory of each process of the router's PostgreSQL.
session() {
  LC_ALL=C sql "$@" -c "\\! grep -slx 'PPid:.$router_postgres' /proc/[0-9]*/status | xargs grep -sh VmHWM >>'$work/peaks' || true"
}

# median URL RUNS STATEMENT: prints the milliseconds. The answers go to $work/answer.
median() {
  local run
  settle
  for ((run = 0; run < $2; run++)); do echo "$3"; done | session "$1" -o "$work/answer" -c '\timing on' -f - |
    awk '$1 == "Time:" { print $2 }' | sort -n | awk '{ times[NR] = $1 } END { print times[int((NR + 1) / 2)] }'
}

# compare NAME LIMIT STATEMENT [RUNS]: the limit is a formula of PostgreSQL's time t.
compare() {
  local one sharded doubt=
  rm -f "$work/busy"
  one=$(median "$single" "${4:-${RUNS:-15}}" "$3")
  mv "$work/answer" "$work/expected"
  sharded=$(median "$router" "${4:-${RUNS:-15}}" "$3")
  cmp -s "$work/answer" "$work/expected" || fail "the answers differ: $3"
  [ ! -e "$work/busy" ] || doubt="unknown: the machine was busy"
  awk -v doubt="$doubt" -v name="$1" -v t="$one" -v sharded="$sharded" "BEGIN { limit = $2 }"'
    BEGIN { printf "| %s | %.1f | %.1f | %.1f | %.1f | %s |\n", name, t, sharded, sharded / t, limit, doubt ? doubt : sharded <= limit ? "met" : "missed" }'
}

# After only a few hundred queries, the JIT compilers of the seven Java processes still take much of the processor time.
warm_up() { median "$router" "${WARM_UP:-2000}" 'SELECT region, count(*) FROM tenant WHERE now() IS NOT NULL GROUP BY 1;' >/dev/null; }

in_both() {
  sql "$single" "$@"
  sql "$router" "$@"
}

# note_memory MOMENT
note_memory() {
  echo "| $1 | $(peak "/proc/$(cat "$work/cluster/router.pid")/status") | $(peak "$work/peaks") |" >>"$work/memory"
}

peak() { awk '$1 == "VmHWM:" && $2 > most { most = $2 } END { print int(most / 1024) }' "$1"; }

cluster --fresh --postgres-programs "$postgresql_17" --groups 2 start >&2
PGPASSWORD=$(cat "$work/cluster/password")
export PGPASSWORD
init_postgres single
run_postgres single "$single_port" "jit = off" # As in a node.
single=$(plain_address "$single_port")
router=$(address router)
router_postgres=$(find "$work/cluster/router" -name postmaster.pid -exec head -n 1 {} +)

in_both -c "CREATE TYPE state AS ENUM ('done', 'open'); CREATE TABLE tenant (id int PRIMARY KEY, region int);
  CREATE TABLE event (tenant int, id bigserial, kind int, amount int, at timestamptz, state state, PRIMARY KEY (tenant, id))"
sql "$router" -c "CALL omnisql.shard_table('tenant', 'id', '{250,500,750}'); CALL omnisql.shard_table('event', 'tenant', together_with => 'tenant')"
in_both -c 'INSERT INTO tenant SELECT i, i % 5 FROM generate_series(0, 999) i'
# Twenty rows are recent and open.
sql "$single" -o "$work/rows" -c "COPY (
  SELECT i * 53 % 1000, i % 20, i * 7919 % 100003, now() - CASE WHEN i > 20 THEN i + 200000 ELSE 0 END * interval '1 second',
         CASE WHEN i > 20 THEN 'done' ELSE 'open' END FROM generate_series(1, $rows::bigint) i) TO STDOUT"
warm_up
note_memory "before the rows"

machine
printf '\n| %s rows | PostgreSQL, ms | router, ms | ratio | limit, ms | |\n|---|--:|--:|--:|--:|---|\n' "$rows"
compare "COPY with a serial default" '4 * t' "\\copy event (tenant, kind, amount, at, state) FROM '$work/rows'" 1
in_both -c 'CREATE INDEX ON event (at); CREATE INDEX ON event (state)' -c 'VACUUM ANALYZE tenant, event'
warm_up
compare "count" '2 * t' 'SELECT count(*) FROM event;'
compare "sum, grouped by another column" '2 * t' 'SELECT kind, sum(amount) FROM event GROUP BY 1 ORDER BY 1;'
compare "sum, grouped by the key" '2 * t' 'SELECT tenant, sum(amount) FROM event GROUP BY 1 ORDER BY 1;'
compare "sum of a colocated join" '2 * t' 'SELECT region, sum(amount) FROM event JOIN tenant t ON t.id = tenant GROUP BY 1 ORDER BY 1;'
compare "first ten, without an index" '2 * t' 'SELECT amount, tenant FROM event ORDER BY amount DESC, tenant LIMIT 10;'
compare "condition with now(), indexed" 't + 20' "SELECT amount FROM event WHERE at > now() - interval '1 day' ORDER BY 1;"
compare "condition with an enum, indexed" 't + 20' "SELECT amount FROM event WHERE state = 'open' ORDER BY 1;"
note_memory "after these statements"
[ "$(session "$router" -c 'COPY (SELECT * FROM event) TO STDOUT' | wc -l)" = "$rows" ] || fail "the router has not returned all rows"
note_memory "after a query that returns all rows"
printf '\n| Peak resident memory, MiB | router | largest process of its PostgreSQL |\n|---|--:|--:|\n'
cat "$work/memory"
