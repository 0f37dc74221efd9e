#!/usr/bin/env bash
# Moves a database from a plain PostgreSQL to the cluster and back. The dumps of all three databases must be equal.
set -euo pipefail

# shellcheck source=scripts/postgresql.sh
. "$OMNISQL_SCRIPTS/postgresql.sh"

work=$(mktemp -d)
stop() {
  stop_plain_postgresql "$work" || true
  rm -rf "$work"
}
trap stop EXIT
start_plain_postgresql "$work" 5432

# plain DATABASE COMMAND...: the command at the plain PostgreSQL, as the role that is also the client's at the cluster.
plain() { PGHOST=$work PGPORT=5432 PGDATABASE=$1 "${@:2}"; }
administrator() { PGUSER=postgres plain postgres "$@"; }
administrator createuser "$PGUSER"
for database in first copy; do administrator createdb --owner "$PGUSER" "$database"; done

restore() { psql -X -q -v ON_ERROR_STOP=1 >"$work/restore.log"; }

# contents FILE: the dump without the server's version and the random key.
contents() { grep -v '^$\|^-- Dumped \|^\\\(un\)\?restrict ' "$1"; }
compare() { diff <(contents "$1") <(contents "$2"); }

plain first psql -X -q -v ON_ERROR_STOP=1 -f tables.sql
echo "From the plain PostgreSQL to the cluster"
plain first pg_dump >"$work/first.sql"
restore <"$work/first.sql"
echo "From the cluster to the plain PostgreSQL"
pg_dump >"$work/cluster.sql"
plain copy restore <"$work/cluster.sql"
plain copy pg_dump >"$work/copy.sql"
compare "$work/first.sql" "$work/cluster.sql"
compare "$work/first.sql" "$work/copy.sql"
