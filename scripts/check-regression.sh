#!/usr/bin/env bash
# Runs PostgreSQL's own isolation tests and regression scripts on a plain PostgreSQL, at the leader of a cluster and at a follower, and compares
# their output. Prints the counts, and writes the differences to results/regression. Fails if a test that passes on PostgreSQL with the same rights
# does not pass through the cluster.
# Usage: scripts/check-regression.sh FOLDER [NAME...]
#   FOLDER  PostgreSQL's sources (Debian: apt-get source postgresql-17). Scripts of a newer minor version than the server's may crash it
#   NAME    a script of src/test/regress/sql, or a test of src/test/isolation/specs; default: all
# WHERE=leader or WHERE=follower uses only this node. SUITE=regress or SUITE=isolation runs only this suite.
# PRESSURE=true gives the cluster 5 backends, and 50 further clients. It leaves out the isolation tests, which need the process ids of their logins.
# OMNISQL_TEST_POSTGRES_VERSION=18 or 19 chooses the version of the servers; the default is 17.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
# shellcheck source=scripts/jdk.sh
. "$root/scripts/jdk.sh"
# shellcheck source=scripts/postgresql.sh
. "$root/scripts/postgresql.sh"

[ -f "${1:-}/src/test/regress/parallel_schedule" ] || {
  echo "check-regression.sh: '${1:-}' is no folder with PostgreSQL's sources" >&2
  exit 2
}
[[ ${WHERE:-} =~ ^(leader|follower|)$ ]] || { echo "check-regression.sh: WHERE is 'leader' or 'follower'" >&2 && exit 2; }
[[ ${SUITE:-} =~ ^(regress|isolation|)$ ]] || { echo "check-regression.sh: SUITE is 'regress' or 'isolation'" >&2 && exit 2; }
sources=$(cd "$1" && pwd)/src/test
names=("${@:2}")
find_jdk25
version=${OMNISQL_TEST_POSTGRES_VERSION:-17}
if [ "$version" = 17 ]; then
  use_postgresql_17
  programs=$postgresql_17
else
  programs=$(newer_postgresql "$version")
  clients=$programs
  [ -x "$clients/psql" ] || clients=$(newer_postgresql 18) # The embedded binaries have no clients.
  PATH=$programs:$clients:$PATH
fi
echo "Server: $(postgres --version). Client: $(psql --version)"

ISOLATION_TESTER=$(dirname "$(pg_config --pgxs)")/../test/isolation/isolationtester
[ -x "$ISOLATION_TESTER" ] || { echo "check-regression.sh: $ISOLATION_TESTER is missing (Debian: postgresql-client-$version)" >&2 && exit 1; }

results=$root/results/regression
rm -rf "$results"
mkdir -p "$results"
work=$(mktemp -d)
cluster() { "$root/run-local-cluster.sh" --data "$work/cluster" --port-offset "${OMNISQL_PORT_OFFSET:-7000}" "$@"; }
export OMNISQL_POSTGRES_ALLOW_UNLOGGED=true # The scripts print the persistence of their relations.
pressure=""
[ "${PRESSURE:-}" != true ] || export OMNISQL_POSTGRES_PARAMETERS_MAX_CONNECTIONS=5 SUITE=${SUITE:-regress}
cleanup() {
  [ -z "$pressure" ] || kill "$pressure"
  cluster stop >/dev/null 2>&1 || true
  stop_plain_postgresql "$work" >/dev/null 2>&1 || true
  rm -rf "$work"
}
trap cleanup EXIT

export ISOLATION_TESTER
read -r -a suites <<<"${SUITE:-isolation regress}" # The regression scripts leave their objects.

# run WHERE URL
run() {
  local suite
  for suite in "${suites[@]}"; do
    echo "Running src/test/$suite: $1 ..."
    "$root/scripts/regression.py" run "$sources/$suite" "$results/$suite/$1" "$2" "${names[@]}"
  done
}

# run_at WHERE NODE
run_at() {
  [ "${WHERE:-$1}" = "$1" ] || return 0
  cluster --fresh --postgres-version "$version" --postgres-programs "$programs" start >"$work/start.log" 2>&1 || { cat "$work/start.log" >&2; exit 1; }
  if [ "${PRESSURE:-}" = true ]; then
    "$root/scripts/pressure.sh" "$(cluster url "$2")" &
    pressure=$!
  fi
  run "$1" "$(cluster url "$2")"
  if [ -n "$pressure" ]; then
    kill "$pressure"
    pressure=""
    curl -fsS "$(cluster admin "$2")/q/metrics" | grep -E '^omnisql_backend_(starts|reuses|timeouts)_total' || true
  fi
  cluster stop >/dev/null
  mkdir "$results/$1-logs"
  (cd "$work/cluster" && find . -name '*.log' -exec cp --parents {} "$results/$1-logs" ';')
}

# The role has the same rights as the first role of a cluster.
start_plain_postgresql "$work" 5432 "-c max_prepared_transactions=200"
psql -X -q -v ON_ERROR_STOP=1 -h "$work" -U postgres postgres -c 'CREATE ROLE app LOGIN CREATEDB CREATEROLE' -c 'CREATE DATABASE omnisql OWNER app'
run plain "postgresql:///omnisql?host=$work&user=app"
stop_plain_postgresql "$work"
run_at leader 1
run_at follower 2
status=0
for suite in "${suites[@]}"; do
  echo "== src/test/$suite"
  "$root/scripts/regression.py" compare "$sources/$suite" "$results/$suite" || status=1
done
[ "$status" = 0 ]
