#!/usr/bin/env bash
# Measures what the clients of a gateway notice of planned and unplanned changes of three members. No client repeats anything.
# Prints a Markdown table. Fails at any error but a 40001 of Django, Hibernate or pgx after a lost leader, and if a write is lost or happens twice.
# Needs Python and Go.
#
# Environment variables and their defaults:
#   HANDOVERS=10   number of handovers
#   RESTARTS=3     number of rolling restarts
#   KILLS=50       how often the leader and its PostgreSQL are killed
#   SILENCES=50    how often they are stopped for three seconds
#   UPGRADES=1     1 ends with a major upgrade, 0 does not
#   RATE=100       transactions per second of pgbench's four connections
set -euo pipefail
shopt -s inherit_errexit

port_offset=9150
# shellcheck source=benchmarks/common.sh
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
# shellcheck source=benchmarks/continuity-clients.sh
. "$root/benchmarks/continuity-clients.sh"

declare -A admin

end_processes() {
  pkill -CONT -f "$work/cluster" || true
  kill_clients
}

is_ready() { curl -fs --noproxy '*' -m 5 -o /dev/null "${admin[$1]}/q/health/ready"; }

await_members() {
  local n
  for n in 1 2 3; do await 300 "node $n is not ready" is_ready $n; done
}

# signal NAME NODE: to the node and all processes of its PostgreSQL.
signal() {
  local folder=$work/cluster/node-$2 postmaster
  postmaster=$(head -n 1 "$folder/postgresql/pgdata/postmaster.pid")
  # shellcheck disable=SC2046 # One argument for each process.
  kill "-$1" "$(cat "$folder/node.pid")" "$postmaster" $(pgrep -P "$postmaster") 2>/dev/null || true
}

handover() {
  curl -fsS --noproxy '*' -m 60 -o /dev/null -H "@$work/cluster/node-$1/admin-header" --json '{}' "${admin[$1]}/admin/v1/leadership"
  sleep 3
}

rolling_restart() {
  local n
  for n in $(($1 % 3 + 1)) $((($1 + 1) % 3 + 1)) "$1"; do
    cluster stop "$n" >/dev/null
    cluster start "$n" >/dev/null
    await_members
  done
}

killed_leader() {
  signal KILL "$1"
  sleep 2 # The start of a node would take processor time from the failover.
  cluster start "$1" >/dev/null
}

silent_leader() {
  signal STOP "$1"
  sleep 3
  signal CONT "$1"
  sleep 1
}

major_upgrade() { "$root/bin/omnisql" --data "$work/cluster" upgrade --to 18 --programs "$postgresql_18" >&2; }

# repeat COUNT EVENT: calls the function with the leader, and notes when.
repeat() {
  local round leader
  for ((round = 1; round <= $1; round++)); do
    leader=$(node_of_role leader)
    note_event "${2//_/ }"
    "$2" "$leader"
    await_members
  done
}

[ "${UPGRADES:-1}" = 0 ] || postgresql_18=$(newer_postgresql 18)
start_options=(--gateways 1)
start_cluster
[[ $(address gateway) =~ ^postgresql://(.*)@(.*):(.*)/(.*)$ ]] || fail "the gateway has no address"
export PGUSER=${BASH_REMATCH[1]} PGHOST=${BASH_REMATCH[2]} PGPORT=${BASH_REMATCH[3]} PGDATABASE=${BASH_REMATCH[4]}
for n in 1 2 3; do admin[$n]=$(cluster admin $n); done
start_clients
sleep 20 # Java compiles the code of the nodes.

repeat "${HANDOVERS:-10}" handover
repeat "${RESTARTS:-3}" rolling_restart
repeat "${SILENCES:-50}" silent_leader
repeat "${KILLS:-50}" killed_leader
repeat "${UPGRADES:-1}" major_upgrade
stop_clients
report
