#!/usr/bin/env bash
# Runs PostgreSQL's regression scripts for queries, writes, triggers and PL/pgSQL through a router, with their tables sharded over two groups, and
# compares each statement with a plain server. Prints the counts, and writes the verdicts to results/sharded-regression. Fails if an answer differs,
# unless it is 0A000 or scripts/sharded_regression/excused.txt lists it. docs/design/router.md describes the method.
# Usage: scripts/check-sharded-regression.sh FOLDER [NAME...]
#   FOLDER  the sources of PostgreSQL 17 (Debian: apt-get source postgresql-17)
#   NAME    a script of src/test/regress/sql; default: those of scripts/sharded_regression/__main__.py
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
# shellcheck source=scripts/postgresql.sh
. "$root/scripts/postgresql.sh"

[ -f "${1:-}/src/test/regress/parallel_schedule" ] || {
  echo "check-sharded-regression.sh: '${1:-}' is no folder with PostgreSQL's sources" >&2
  exit 2
}
sources=$(cd "$1" && pwd)/src/test/regress
use_postgresql_17
"$root/scripts/build.sh" node router
echo "Server: $(postgres --version)"

results=$root/results/sharded-regression
rm -rf "$results"
mkdir -p "$results"
work=$(mktemp -d)
cleanup() {
  stop_plain_postgresql "$work" >/dev/null 2>&1 || true
  rm -rf "$work"
}
trap cleanup EXIT

# Without statistics that arrive at random times, its plans and so its orders of rows are the same in every run.
start_plain_postgresql "$work" 5432 "-c autovacuum=off -c jit=off"
psql -X -q -v ON_ERROR_STOP=1 -h "$work" -p 5432 -U postgres -f "$root/scripts/sharded_regression/plain.sql" postgres
# The processes end before the optimising compiler pays off.
export OMNISQL_JAVA_OPTS=${OMNISQL_JAVA_OPTS:--XX:TieredStopAtLevel=1}
PYTHONPATH=$root/scripts python3 -m sharded_regression "$sources" "$postgresql_17" "$work" "$results" "${@:2}"
