#!/usr/bin/env bash
# Real drivers run transactions through a gateway, with fewer backends than clients, while leaders are killed or hand over. What a driver reports as
# committed must be there once, and nothing that it has rolled back. e2e/drivers has the clients and their judge.
# Usage: scripts/check-drivers.sh [--kills N] [--checkout FOLDER]   (defaults: 20, and the cluster of this checkout)
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
# shellcheck source=scripts/jdk.sh
. "$root/scripts/jdk.sh"
# shellcheck source=scripts/postgresql.sh
. "$root/scripts/postgresql.sh"
cache=${XDG_CACHE_HOME:-$HOME/.cache}/omnisql/drivers
logs=$root/target/driver-logs
export OMNISQL_PORT_OFFSET=${OMNISQL_PORT_OFFSET:-7200}
export OMNISQL_POSTGRES_PARAMETERS_MAX_CONNECTIONS=9 # For 18 clients.

fail() {
  echo "check-drivers.sh: $*" >&2
  exit 1
}

kills=20
checkout=$root
while [ $# -gt 0 ]; do
  case "$1 ${2:-}" in
    "--kills "*) kills=${2:-} ;;
    "--checkout "?*) checkout=$(cd "$2" && pwd) ;;
    *) sed -n '2,/^set /s/^# //p' "$0" >&2 && exit 2 ;;
  esac
  [[ $kills =~ ^[1-9][0-9]*$ ]] || fail "--kills needs a positive number"
  shift 2
done

# Installs a copy in the cache, unless that has the same files already. Compiled libraries stay there.
install_clients() {
  local files
  files=$(cd "$root/e2e/drivers" && find . -type f -exec sha256sum {} + | sort)
  [ "$files" != "$(cat "$cache/installed" 2>/dev/null)" ] || return 0
  echo "Installing the drivers ..."
  mkdir -p "$cache"
  rm -f "$cache/installed" "$cache"/pgjdbc/*.jar
  cp -r "$root/e2e/drivers/." "$cache"
  (cd "$cache" && ./install.sh) >"$work/install.log" 2>&1 </dev/null || { tail -n 30 "$work/install.log" >&2 && fail "the drivers cannot be installed"; }
  echo "$files" >"$cache/installed"
}

keep_logs() {
  rm -rf "$logs"
  mkdir -p "$logs"
  (cd "$work/cluster" && find . -name '*.log' -exec cp --parents {} "$logs" \;)
}

work=$(mktemp -d)
cluster() { "$checkout/run-local-cluster.sh" --data "$work/cluster" "$@"; }
cleanup() {
  cluster stop >/dev/null 2>&1 || true
  rm -rf "$work"
}
trap cleanup EXIT

find_jdk25
PATH=$JAVA_HOME/bin:$PATH
use_postgresql_17 || fail "PostgreSQL 17 is missing"
install_clients
cluster --fresh --gateways 1 --postgres-programs "$postgresql_17" start >"$work/start.log" 2>&1 || { cat "$work/start.log" >&2 && fail "the cluster does not start"; }
status=0
(cd "$cache" && python3 judge.py "$checkout" "$work/cluster" "$kills") || status=$?
keep_logs
[ $status = 0 ] || fail "failed. The logs of clients and nodes are in $logs"
echo "All drivers agree with the database ($SECONDS s)."
