#!/usr/bin/env bash
# Measures a sharded database of two groups of three nodes on this machine. Needs Python.
#
# Environment variables and their defaults:
#   PARTS="keys move"        keys: statements on one key through the router, and at the node that the router uses. If PgBouncer is installed,
#                            also reads through it in place of the router
#                            move: a range moves to the other group while clients write to it
#                            scale, alone: upserts into one group and into two, while each may use only a part of a core. Needs root
#   TURNS=40                 keys: how often the two loads take turns, for half a second each
#   ROUNDS=20                scale: the same, for two seconds each
#   WARM_UP=20               seconds of each load before its first turn
#   GROUP_PERCENT=40         scale: the share of one core for each group
#   MOVE_MIB=1024            move: the size of the range
set -euo pipefail

port_offset=9600
# shellcheck source=benchmarks/common.sh
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

mode=prepared
read -r -a parts <<<"${PARTS:-keys move}"
keys=100000 # In each group.
cgroups=/sys/fs/cgroup
[ ! -f $cgroups/cpu/cpu.cfs_quota_us ] || cgroups=$cgroups/cpu # Version 1.
cgroup=$cgroups/omnisql-bench-$$

[[ ${parts[*]} =~ ^(keys|move|keys\ move|scale)$ ]] || { echo "PARTS is 'keys', 'move', 'keys move' or 'scale'" >&2 && exit 2; }
# The optimising compiler would take most of a group's share for minutes.
[ "${parts[*]}" != scale ] || export OMNISQL_JAVA_OPTS=-XX:TieredStopAtLevel=1

# script NAME KEYS STATEMENT
script() { printf '\\set k random(1, %s)\n%s\n' "$2" "$3" >"$work/$1.sql"; }

# warm_up URL SCRIPT
warm_up() { bench -n -M "$mode" -f "$work/$2.sql" -c 16 -j 2 -T "${WARM_UP:-20}" "$1"; }

# compare_groups NAME CONNECTIONS: prints a row with the rates of so many connections in two groups and of 32 in one, and their ratio.
compare_groups() {
  local options=(-n -M "$mode" -j 2 "$router")
  printf '| %s ' "$1"
  python3 "$root/benchmarks/alternate.py" "${ROUNDS:-20}" 2000 -f "$work/upsert_both.sql" -c "$2" "${options[@]}" -- -f "$work/upsert.sql" -c 32 "${options[@]}"
}

# alternate NAME URL SCRIPT: prints a row with the rates there and at the group, and their ratio.
alternate() {
  local options=(-n -M "$mode" -f "$work/$3.sql" -c 16 -j 2)
  warm_up "$2" "$3"
  printf '| %s ' "$1"
  python3 "$root/benchmarks/alternate.py" "${TURNS:-40}" 500 "${options[@]}" "$2" -- "${options[@]}" "$(address 1)"
}

# What a proxy costs that neither reads nor routes statements.
measure_pgbouncer() {
  local group port
  group=$(address 1)
  port=$(sed -E 's|.*:([0-9]+)/.*|\1|' <<<"$group")
  start_pgbouncer $((port + 8)) "$port" 127.0.0.1 app
  [ -n "$bouncer" ] || return 0
  await 10 "PgBouncer did not start" pg_isready -q -h 127.0.0.1 -p $((port + 8))
  WARM_UP=1 alternate "reads, prepared, PgBouncer in place of the router" "${group/:$port/:$((port + 8))}" read
}

measure_keys() {
  printf '| 16 connections | router, per second | group, per second | ratio ± two standard errors |\n|---|--:|--:|--:|\n'
  alternate "upserts, prepared" "$router" upsert
  alternate "reads, prepared" "$router" read
  measure_pgbouncer
  mode=simple alternate "upserts, not prepared" "$router" upsert
  mode=simple alternate "reads, not prepared" "$router" read
  mode=simple alternate "reads, not prepared, without a kept plan" "$router" read_planned
}

# processes_of GROUP: its nodes, and their PostgreSQL.
processes_of() {
  local file pid
  for file in "$work/cluster/group-$1"/node-*/{node.pid,postgresql/pgdata/postmaster.pid}; do
    pid=$(head -n 1 "$file")
    echo "$pid"
    pgrep -P "$pid" || true
  done
}

# remove_cgroup FOLDER: fails if one of its processes has just started another.
remove_cgroup() {
  local pid
  while read -r pid; do echo "$pid" 2>/dev/null >"$cgroups/cgroup.procs" || true; done <<<"$(cat "$1/cgroup.procs")"
  rmdir "$1" 2>/dev/null
}

end_processes() {
  local folder
  for folder in "$cgroup"-*; do
    [ ! -d "$folder" ] || (await 10 "$folder cannot be removed" remove_cgroup "$folder")
  done
}

measure_scale() {
  local g pid percent=${GROUP_PERCENT:-40}
  if [ ! -w "$cgroups/cgroup.procs" ]; then
    echo "SKIPPED: scale needs the right to create control groups" >&2
    return
  fi
  warm_up "$router" upsert_both
  for g in 1 2; do
    mkdir "$cgroup-$g"
    if [ -f "$cgroup-$g/cpu.max" ]; then
      echo "$((percent * 1000)) 100000" >"$cgroup-$g/cpu.max"
    else
      echo $((percent * 1000)) >"$cgroup-$g/cpu.cfs_quota_us"
    fi
    for pid in $(processes_of "$g"); do echo "$pid" 2>/dev/null >"$cgroup-$g/cgroup.procs" || true; done
  done
  printf '| %s %% of a core for each group | two groups, per second | one group, per second | ratio ± two standard errors |\n' "$percent"
  echo '|---|--:|--:|--:|'
  compare_groups "upserts, 32 connections for each group" 64
  compare_groups "upserts, 32 connections in all" 32
  end_processes
}

measure_move() {
  local rows=$((${MOVE_MIB:-1024} * 1024 * 7 / 8)) started load
  sql "$router" -c 'CREATE TABLE large (key int PRIMARY KEY, n int, pad text)' -c "CALL omnisql.shard_table('large', 'key', '{}')" \
    -c "INSERT INTO large SELECT i, 0, repeat(md5(i::text), 32) FROM generate_series(1, $rows) i"
  script large "$rows" 'UPDATE large SET n = n + 1 WHERE key = :k;'
  pgbench -n -M "$mode" -f "$work/large.sql" -c 4 -R 200 -T 3600 -l --log-prefix="$work/moving" "$router" >"$work/out" 2>&1 &
  load=$!
  sleep 2
  started=$SECONDS
  sql "$router" -c "CALL omnisql.move_range('large', 1, 2)"
  started=$((SECONDS - started))
  sleep 3
  kill -ALRM "$load" || fail "pgbench failed: $(tail "$work/out")" # As at the end of its time.
  wait "$load" || fail "pgbench failed: $(tail "$work/out")"
  [ "$(sql "$router" -c 'SELECT count(*), sum(n) FROM large')" = "$rows|$(cat "$work"/moving.* | wc -l)" ] || fail "the move has lost a write"
  echo "Move of $(sql "$router" -c "SELECT pg_size_pretty(bytes) FROM omnisql.ranges WHERE table_name = 'large'::regclass") under 200 updates a second:" \
    "$started s. Longest update $(awk '$3 - $7 > most { most = $3 - $7 } END { printf "%.2f", most / 1e6 }' "$work"/moving.*) s." \
    "Peak memory of the router $(awk '$1 == "VmHWM:" { print int($2 / 1024) }' "/proc/$(cat "$work/cluster/router.pid")/status") MiB."
}

export OMNISQL_TIMING_ELECTION_TIMEOUT_TICKS=100 # A group without processor time must not elect.
cluster --fresh --postgres-programs "$postgresql_17" --groups 2 start >&2
PGPASSWORD=$(cat "$work/cluster/password")
export PGPASSWORD
router=$(address router)
upsert='INSERT INTO kv VALUES (:k, :k) ON CONFLICT (key) DO UPDATE SET value = EXCLUDED.value;'
script upsert $keys "$upsert"
script upsert_both $((2 * keys)) "$upsert"
script read $keys 'SELECT value FROM kv WHERE key = :k;'
script read_planned $keys "SELECT value FROM kv WHERE key = ':k';"
sql "$router" -c 'CREATE TABLE kv (key bigint PRIMARY KEY, value bigint)' -c "INSERT INTO kv SELECT i, i FROM generate_series(1, 2 * $keys) i" \
  -c "CALL omnisql.shard_table('kv', 'key', '{$((keys + 1))}')" -c 'VACUUM ANALYZE kv'
machine
for part in "${parts[@]}"; do
  echo
  "measure_$part"
done
