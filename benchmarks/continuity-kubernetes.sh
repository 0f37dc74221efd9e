#!/usr/bin/env bash
# Measures what the clients of gateways on Kubernetes notice of a rolling update, and of scaling from three members to five and back.
# Prints a Markdown table. Fails at any error, and if a write is lost or happens twice. Needs kubectl, Python and Go.
#
# Usage: continuity-kubernetes.sh NAME HOST PORT IMAGE
#   NAME        a new OmniSqlCluster with three members and gateways, in kubectl's current namespace. It keeps the benchmark's tables
#   HOST PORT   an address that leads to its Service NAME
#   IMAGE       the node's image for the update
set -euo pipefail
shopt -s inherit_errexit

[ $# = 4 ] || { sed -n '2,/^set /s/^# \?//p' "$0" >&2 && exit 2; }
name=$1
image=$4
port_offset=9170
# shellcheck source=benchmarks/common.sh
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
# shellcheck source=benchmarks/continuity-clients.sh
. "$root/benchmarks/continuity-clients.sh"

end_processes() { kill_clients; }

secret() { kubectl get secret "$name-app" -o "go-template={{index .data \"$1\" | base64decode}}"; }

# change SPEC: patches the resource, and waits until the operator has carried that out.
change() {
  local generation
  generation=$(kubectl patch "osc/$name" --type merge -p "{\"spec\": $1}" -o 'jsonpath={.metadata.generation}')
  kubectl wait "osc/$name" --for="jsonpath={.status.observedGeneration}=$generation" --timeout=5m >&2
  kubectl wait "osc/$name" --for=condition=Progressing=False --timeout=20m >&2
  kubectl wait "osc/$name" --for=condition=Ready --timeout=5m >&2
}

kubectl wait "osc/$name" --for=condition=GatewaysReady --timeout=10m >&2
PGUSER=$(secret username) PGPASSWORD=$(secret password) PGDATABASE=$(secret dbname)
export PGUSER PGPASSWORD PGDATABASE PGHOST=$2 PGPORT=$3
start_clients
sleep 20 # Java compiles the code of the nodes.

note_event "rolling update"
change "{\"images\": {\"node\": \"$image\"}}"
note_event "3 to 5 members"
change '{"replicas": 5}'
note_event "5 to 3 members"
change '{"replicas": 3}'
stop_clients
kubectl get pods >&2
report
