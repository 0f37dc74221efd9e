#!/usr/bin/env bash
# Measures how time and memory of a local cluster grow with the numbers of connections, tables and members. Prints a Markdown table. Fails after an
# error of a client. Needs about 12 GiB of memory.
#
# Environment variables and their defaults:
#   CONNECTIONS="200 2000"   clients at a follower, which connect and then run 20 upserts each
#   TABLES="1000 10000"      tables that a client creates, each in its own transaction. The time ends when a follower has them
#   MEMBERS=7                members are added up to this number. With each odd number, 16 clients at the leader run 32,000 upserts
set -euo pipefail

port_offset=9800
# shellcheck source=benchmarks/common.sh
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

read -r -a connections <<<"${CONNECTIONS:-200 2000}"
read -r -a tables <<<"${TABLES:-1000 10000}"
ulimit -n hard

printf '%s\n' '\set k random(1, 100000)' 'INSERT INTO item VALUES (:k, :k) ON CONFLICT (k) DO UPDATE SET v = EXCLUDED.v;' >"$work/upsert.sql"

# upserts ROLE CONNECTIONS EACH
upserts() { bench -n -M prepared -f "$work/upsert.sql" -j 2 -c "$2" -t "$3" "$(address "$(node_of_role "$1")")"; }

# create_tables COUNT
create_tables() {
  seq -f "CREATE TABLE t$1_%.0f (id int PRIMARY KEY);" "$1" | sql "$(address "$(node_of_role leader)")"
  sql "$(address "$(node_of_role follower)")" -c "/* omnisql: read_level=linearizable */ TABLE t$1_$1"
}

# row NAME COMMAND...
row() {
  local started=$SECONDS
  "${@:2}"
  echo "| $1 | $((SECONDS - started)) | $(memory "$(node_of_role leader)" VmRSS) | $(memory "$(node_of_role follower)" VmRSS) |"
}

export OMNISQL_POSTGRES_PARAMETERS_MAX_CONNECTIONS=${connections[-1]}
start_cluster
sql "$(address 1)" -c 'CREATE TABLE item (k bigint PRIMARY KEY, v bigint)'
upserts follower 16 2000 # Warms up.

echo "| Job | Seconds | Java process of the leader, MiB | of a follower, MiB |"
echo "|---|--:|--:|--:|"
for count in "${connections[@]}"; do
  row "$count connections" upserts follower "$count" 20
done
for count in "${tables[@]}"; do
  row "$count tables" create_tables "$count"
done
for ((count = 3; count <= ${MEMBERS:-7}; count++)); do
  ((count == 3)) || cluster add-node "$count" >/dev/null
  ((count % 2 == 0)) || row "$count members" upserts leader 16 2000
done
grep -hE '^[0-9: .-]+ (WARN|ERROR) ' "$work"/cluster/node-*/node.log >&2 || true
machine
