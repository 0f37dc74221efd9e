#!/usr/bin/env bash
# Measures the processor time of a node's Java process from its start until it is ready. The node is the only member of its cluster, and has data.
# The variants take turns. Prints the mean of each with two standard errors.
# Usage: benchmarks/start.sh [FOLDER...]     (checkouts or unpacked archives; default: this checkout)
#
# Environment variables and their defaults:
#   ROUNDS=5   how often each variant is measured
set -euo pipefail

port_offset=8400
# shellcheck source=benchmarks/common.sh
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
[ $# -gt 0 ] || set -- "$root"

(umask 077 && od -An -N32 -tx1 /dev/urandom | tr -d ' \n' >"$work/secret")
export OMNISQL_NODE_ID=1 OMNISQL_CLUSTER_ID=start OMNISQL_CLUSTER_MEMBERS_1=127.0.0.1:$((17001 + port_offset)) \
  OMNISQL_PEER_PORT=$((17001 + port_offset)) OMNISQL_SQL_PORT=$((15431 + port_offset)) OMNISQL_HTTP_PORT=$((18081 + port_offset)) \
  OMNISQL_ADMIN_PORT=$((19081 + port_offset)) OMNISQL_BOOTSTRAP_PASSWORD_FILE=$work/secret OMNISQL_PEER_SECRET_FILE=$work/secret \
  OMNISQL_NODE_DATA_FOLDER=$work/node OMNISQL_POSTGRES_PROGRAMS_FOLDER=$postgresql_17
server=""

end_processes() {
  [ -z "$server" ] || { kill "$server" && wait "$server"; } || true
  server=""
}

is_ready() {
  kill -0 "$server" 2>/dev/null || fail "the node has ended: $(tail -n 3 "$work/node.log")"
  curl -fs --noproxy '*' -m 30 -o /dev/null "http://127.0.0.1:$OMNISQL_ADMIN_PORT/q/health/ready"
}

# measure FOLDER: prints the folder, whether the node has used a cache of its classes, the seconds, and its resident MiB.
measure() {
  local scripts=$1/scripts cache=no
  [ -d "$scripts" ] || scripts=$1/lib/scripts
  "$scripts/launch.sh" node &>"$work/node.log" &
  server=$!
  await 600 "the node is not ready" is_ready
  ! grep -qE 'node\.(jsa|aot)$' "/proc/$server/maps" || cache=yes
  awk -v name="$1 | $cache" -v hertz="$(getconf CLK_TCK)" -v page="$(getconf PAGESIZE)" \
    '{ print name "\t" ($14 + $15) / hertz "\t" $24 * page / 2 ^ 20 }' "/proc/$server/stat"
  end_processes
}

measure "$1" >/dev/null # Creates the data.
for ((round = 1; round <= ${ROUNDS:-5}; round++)); do
  for folder in "$@"; do
    measure "$folder" >>"$work/figures"
    tail -n 1 "$work/figures" >&2
  done
done

echo "| folder | cache | starts | processor time, s | resident MiB |"
echo "|---|---|--:|--:|--:|"
awk -F '\t' '
  { count[$1]++; sum[$1] += $2; squares[$1] += $2 ^ 2; memory[$1] += $3 }
  END {
    for (name in count) {
      n = count[name]
      variance = n > 1 ? (squares[name] - sum[name] ^ 2 / n) / (n - 1) : 0
      printf "| %s | %d | %.1f ± %.1f | %d |\n", name, n, sum[name] / n, 2 * sqrt((variance > 0 ? variance : 0) / n), memory[name] / n
    }
  }' "$work/figures" | sort
machine
