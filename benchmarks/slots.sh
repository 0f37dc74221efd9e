#!/usr/bin/env bash
# Measures what logical slots cost: pgbench's simple-update at the leaders of two local clusters, in short turns. Both have wal_level = logical.
# The baseline never has a slot, and so no anchors. The other cluster is measured three times:
#   no slot         the control. It shows how much two equal clusters differ.
#   kept slot       a client advances a slot every 5 s. The leader records it, and three anchors follow it. The client's advance counts too, although
#                   any PostgreSQL would have that work, so this is an upper bound of the cost of keeping the slot.
#   streamed slot   pg_recvlogical reads all changes. That adds PostgreSQL's decoding, the node's relay with its barriers, and the consumer.
#
# Environment variables and their defaults:
#   CONNECTIONS=16 WARM_UP=60 MILLISECONDS_PER_TURN=250
#   TURNS=600      for the kept slot. The control has a fifth as many, and the stream a tenth
set -euo pipefail

port_offset=9940
# shellcheck source=benchmarks/common.sh
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
export OMNISQL_POSTGRES_PARAMETERS_WAL_LEVEL=logical
export OMNISQL_TIMING_ELECTION_TIMEOUT_TICKS=100 # A cluster is paused between its turns.
export PGPASSFILE=$work/passwords
unset PGPASSWORD

turns=${TURNS:-600}
load=(-n -N -M prepared -j 2 -c "${CONNECTIONS:-16}")
consumer=""
declare -A uri

baseline() { "$root/run-local-cluster.sh" --data "$work/baseline" --port-offset $((port_offset + 10)) "$@"; }

end_processes() {
  [ -z "$consumer" ] || kill "$consumer" 2>/dev/null || true
  baseline stop >/dev/null 2>&1
}

# start cluster|baseline
start() {
  local leader
  "$1" --fresh --postgres-programs "$postgresql_17" start >&2
  leader=$("$1" status | awk '$1 == "node" && $3 == "leader" { print $2 }')
  [[ $("$1" url "$leader") =~ ^postgresql://app:([^@]+)@([^/]+)/ ]] || fail "the $1 has no leader"
  (umask 077 && echo "${BASH_REMATCH[2]}:*:app:${BASH_REMATCH[1]}" >>"$PGPASSFILE")
  uri[$1]=postgresql://app@${BASH_REMATCH[2]}/omnisql
  curl -fsS -o /dev/null -H "@$work/$1/node-1/admin-header" -H 'Content-Type: application/json' \
    -d '{"name": "app", "replication": true}' "$("$1" admin 1)/admin/v1/roles"
  bench -i "${uri[$1]}"
  sql "${uri[$1]}" -c 'CREATE PUBLICATION changes FOR TABLE pgbench_accounts, pgbench_history'
}

# measure NAME TURNS
measure() {
  printf '| %s ' "$1"
  "$root/benchmarks/alternate_clusters.py" "$2" "${MILLISECONDS_PER_TURN:-250}" \
    "$work/cluster" "${uri[cluster]}" "$work/baseline" "${uri[baseline]}" "${load[@]}"
}

# anchors_are_past LSN
anchors_are_past() {
  local node
  for node in 1 2 3; do
    [ "$(PGPASSWORD=$(cat "$work/cluster/password") PGOPTIONS='-c omnisql.read_level=local' sql "$(address $node)" \
      -c "SELECT confirmed_flush_lsn > '$1' FROM pg_replication_slots WHERE slot_name = 'omnisql_anchor'")" = t ] || return 1
  done
}

stop_consumer() {
  kill "$consumer" || fail "the consumer has ended early"
  wait "$consumer" || true
  consumer=""
}

start cluster
start baseline
pgbench "${load[@]}" -T "${WARM_UP:-60}" "${uri[baseline]}" >/dev/null &
bench "${load[@]}" -T "${WARM_UP:-60}" "${uri[cluster]}"
wait $!

machine
printf '%s\n' '| Cluster | Transactions/s | Baseline | Cost |' '|---|---|---|---|'
measure 'no slot' $((turns / 5))

created=$(sql "${uri[cluster]}" -c "SELECT lsn FROM pg_create_logical_replication_slot('feed', 'pgoutput')")
psql -X -v ON_ERROR_STOP=1 "${uri[cluster]}" >/dev/null <<<"SELECT pg_replication_slot_advance('feed', pg_current_wal_flush_lsn()) \watch 5" &
consumer=$!
measure 'kept slot' "$turns"
await 60 "the anchors have not followed the slot" anchors_are_past "$created"
stop_consumer

await 60 "the slot stays in use" sql "${uri[cluster]}" -o /dev/null -c "SELECT pg_replication_slot_advance('feed', pg_current_wal_flush_lsn())"
pg_recvlogical -d "${uri[cluster]}" --slot feed --start --no-loop -o proto_version=1 -o publication_names=changes --file /dev/null &
consumer=$!
measure 'streamed slot' $((turns / 10))
stop_consumer
