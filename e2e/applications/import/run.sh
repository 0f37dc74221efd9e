#!/usr/bin/env bash
# Imports a database of a plain PostgreSQL with the script of the PostgreSQL image: bad input, failures in the middle, success and repetitions.
set -euo pipefail

# shellcheck source=scripts/postgresql.sh
. "$OMNISQL_SCRIPTS/postgresql.sh"
root=$OMNISQL_SCRIPTS/..
import=$root/images/postgres/omnisql-import

work=$(mktemp -d)
export PGDATABASE=import_$$
stop() {
  stop_plain_postgresql "$work" || true
  dropdb --force "$PGDATABASE" || true
  psql -Xq -d omnisql -c 'DROP ROLE IF EXISTS postgres, reader, clerk, auditor, twin' || true
  rm -rf "$work"
}
trap stop EXIT
createdb "$PGDATABASE"
port=$(python3 -c 'import socket; print(socket.create_server(("127.0.0.1", 0)).getsockname()[1])')
printf 'local all all trust\nhost all all 127.0.0.1/32 scram-sha-256\n' >"$work/hba"
start_plain_postgresql "$work" "$port" "-c listen_addresses=127.0.0.1 -c hba_file=$work/hba"

fail() {
  echo "$*" >&2
  exit 1
}
sql() { psql -XAtq -v ON_ERROR_STOP=1 "$@"; }
at_source() { PGHOST=$work PGPORT=$port PGUSER=postgres PGDATABASE=shop "$@"; }
admin() { curl -sS --fail-with-body -H "@$ADMIN_HEADER" -H 'Content-Type: application/json' -d "$2" "$ADMIN_URL/$1"; }

# await COMMAND...: until it prints t.
await() {
  local deadline=$((SECONDS + 60))
  until [ "$("$@")" = t ]; do
    [ $SECONDS -lt $deadline ] || fail "Still not true: $*"
    sleep 0.1
  done
}

# start SOURCE
start() {
  rm -f "$work/output"
  OMNISQL_IMPORT_SOURCE=$1 "$import" >"$work/output" 2>&1 &
  importer=$!
}

# ends_with STATUS TEXT: the exit status, and a part of the last line.
ends_with() {
  local status=0
  wait "$importer" || status=$?
  [[ $status = "$1" && $(tail -n 1 "$work/output") == *"$2"* ]] || fail "Expected $1 and '$2', but got $status and: $(cat "$work/output")"
  ! grep s3cret "$work/output" || fail "The output contains the password"
}

# expect SOURCE STATUS TEXT
expect() { start "$1" && ends_with "$2" "$3"; }

is_untouched() {
  [ "$(sql -c "SELECT to_regclass('customer'), (SELECT count(*) FROM pg_largeobject_metadata), shobj_description(oid, 'pg_database')
    FROM pg_database WHERE datname = current_database()")" = '|0|' ] || fail "A failed import has left something in the target"
}

at_source createdb shop
at_source sql -f "$root/e2e/applications/pg_dump/tables.sql" -f source.sql >/dev/null
uri="postgresql://reader:s3cret%20%27%5C%40%2F%25@127.0.0.1:$port/shop?sslmode=disable"
keywords="host=127.0.0.1 port = $port dbname=shop user=reader password='s3cret \\'\\\\@/%'"

echo "Bad input"
expect "" 2 "is not set"
expect "postgresql://reader:s3cret/x@127.0.0.1:$port/shop" 2 "percent-encode"
expect "postgresql://reader:x@s3cret@127.0.0.1:$port/shop" 2 "percent-encode"
expect "postgresql://reader:s3cret%zz@127.0.0.1:$port/shop" 2 "percent-encode"
expect "host=127.0.0.1 port=$port user=reader password=my s3cret" 2 "expected NAME=VALUE"
expect "dbname=shop password=s3cret" 2 "must name a host and a user"
expect "$uri&colour=s3cret" 2 "option that libpq does not know"
expect "$keywords password=s3cret" 2 "password authentication failed"
expect "$keywords dbname=missing" 2 'database "missing" does not exist'
expect "$keywords host=$work/nothing" 1 "reading the source failed"
PGHOST=$work/nothing expect "$uri" 1 "writing to the target failed"

echo "The target's password is not sent to the source"
at_source sql <<<$'\\getenv password PGPASSWORD\nCREATE ROLE twin LOGIN PASSWORD :\'password\''
expect "postgres://twin@127.0.0.1:$port/shop" 2 "no password supplied"

echo "What the source or the cluster must provide"
expect "$uri" 2 'extension "pgstattuple". Add the extension'
sql -c 'CREATE SCHEMA tools'
admin databases "{\"name\": \"$PGDATABASE\", \"extensions\": [{\"name\": \"pgstattuple\", \"schema\": \"tools\"}]}"
expect "$uri" 2 "must be able to read everything"
at_source sql -c 'ALTER ROLE reader BYPASSRLS'
at_source sql -c 'CREATE CAST (varchar AS uuid) WITH INOUT'
expect "$uri" 2 'the cluster refuses cast'
is_untouched
at_source sql -c 'DROP CAST (varchar AS uuid)'

echo "A database with other data"
sql -c 'CREATE TABLE mine AS SELECT 1 AS n'
expect "$uri" 2 "it has table public.mine"
sql -c 'DROP TABLE mine'

# pg_dump reads the large objects last. A lock on their catalog stops it there, while the target has most of the rows.
start_and_hold() {
  PGAPPNAME=holder at_source sql -c 'BEGIN' -c 'LOCK pg_largeobject' -c 'SELECT pg_sleep(120)' >/dev/null 2>&1 &
  await at_source sql -c "SELECT count(*) = 1 FROM pg_locks WHERE relation = 'pg_largeobject'::regclass AND granted"
  start "$uri"
  await at_source sql -c "SELECT count(*) = 1 FROM pg_locks WHERE relation = 'pg_largeobject'::regclass AND NOT granted"
  await sql -c "SELECT count(*) = 1 FROM pg_stat_activity WHERE datname = current_database() AND query LIKE 'COPY %'"
}
end_sessions="SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_activity WHERE application_name ="

echo "The dump breaks off"
start_and_hold
commands=$(pgrep --list-full --pgroup 0)
[[ $commands == *pg_dump* && $commands != *s3cret* ]] || fail "Expected pg_dump, and no password, in these command lines: $commands"
at_source sql -c "$end_sessions 'omnisql-import'" -c "$end_sessions 'holder'" >/dev/null
ends_with 1 "reading the source failed"
is_untouched

echo "The target ends the session"
start_and_hold
sql -c "$end_sessions 'omnisql-import'" >/dev/null
at_source sql -c "$end_sessions 'holder'" >/dev/null
ends_with 1 "writing to the target failed"
is_untouched

echo "The import is stopped"
start_and_hold
kill "$importer"
ends_with 1 "stopped by a signal"
at_source sql -c "$end_sessions 'holder'" >/dev/null
is_untouched

echo "Success; a second run at the same time waits for the first"
start_and_hold
OMNISQL_IMPORT_SOURCE=$keywords "$import" >"$work/second" 2>&1 &
second=$!
await sql -c "SELECT count(*) = 1 FROM pg_locks JOIN pg_database d ON d.oid = database WHERE datname = current_database() AND NOT granted"
at_source sql -c "$end_sessions 'holder'" >/dev/null
ends_with 0 "imported 127.0.0.1:$port/shop"
{ wait "$second" && grep 'was imported before' "$work/second"; } || fail "The second run failed: $(cat "$work/second")"
# The importing role administers the imported roles, and has their privileges only on request.
sql -c 'GRANT postgres, clerk TO CURRENT_USER WITH INHERIT TRUE'
# The schema public of the source was created again, so its dump has remarks and a comment about it.
contents() { pg_dump --no-publications | grep -v '^$\|^--\|^\\\(un\)\?restrict \|^COMMENT ON SCHEMA public'; }
diff <(at_source contents) <(contents)

echo "Repetitions keep later writes, and do not need the source"
sql -c "INSERT INTO customer (email) VALUES ('later@example.org')"
at_source sql -c 'ALTER ROLE reader NOLOGIN'
expect "$uri" 0 "was imported before"
expect "$keywords dbname=other" 2 "is not empty"
[ "$(sql -c 'SELECT count(*), max(id) FROM customer')" = '501|501' ] || fail "A repetition has changed the rows"
