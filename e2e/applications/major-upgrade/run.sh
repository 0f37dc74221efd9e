#!/usr/bin/env bash
# Runs the manual's commands for a major upgrade while pgbench writes: from PostgreSQL 15 to the cluster, and from there to PostgreSQL 18.
# Prints the downtime of each switch. UPGRADE_SCALE is the scale of pgbench, and UPGRADE_RATE its transactions per second.
# A subscription commits one transaction at a time, so the default rate is one that it reaches on a busy machine.
set -euo pipefail

# shellcheck source=scripts/postgresql.sh
. "$OMNISQL_SCRIPTS/postgresql.sh"
root=$OMNISQL_SCRIPTS/..
programs=$PWD
work=$(mktemp -d)
cd "$work"

# As in the manual, the passwords are in a file.
password=$PGPASSWORD
export PGDATABASE=upgrade_$$ PGPASSFILE=$work/pgpass
(umask 077 && echo "*:*:*:$PGUSER:$password" >"$PGPASSFILE")
unset PGPASSWORD

stop() {
  for version in 15 18; do PATH=$programs/$version/bin:$PATH stop_plain_postgresql "$work/$version" || true; done
  dropdb --force "$PGDATABASE" || true
  rm -rf "$work"
}
trap stop EXIT

fail() {
  echo "$*" >&2
  exit 1
}
sql() { psql -XAtq -v ON_ERROR_STOP=1 "$@"; }

# start_server VERSION: starts it with the cluster's role and an empty database, and prints its connection string.
start_server() {
  local bin=$programs/$1/bin folder=$work/$1 port
  port=$(python3 -c 'import socket; print(socket.create_server(("127.0.0.1", 0)).getsockname()[1])')
  mkdir "$folder"
  "${as_postgres[@]}" "$bin/initdb" -D "$folder/data" -U postgres --auth-local=trust --auth-host=scram-sha-256 --no-sync -E UTF8 --locale=C >"$folder/initdb.log"
  "${as_postgres[@]}" "$bin/pg_ctl" -s -D "$folder/data" -l "$folder/postgres.log" start \
    -o "-k $folder -p $port -c listen_addresses=127.0.0.1 -c wal_level=logical -c wal_retrieve_retry_interval=100ms"
  sql -h "$folder" -p "$port" -U postgres -d postgres >&2 <<SQL
CREATE ROLE $PGUSER LOGIN REPLICATION PASSWORD '$password';
CREATE DATABASE $PGDATABASE OWNER $PGUSER;
SELECT 'GRANT pg_create_subscription TO $PGUSER' WHERE $1 >= 16 \gexec
SQL
  echo "host=127.0.0.1 port=$port user=$PGUSER dbname=$PGDATABASE"
}

# manual N: runs the commands of this step.
manual() {
  awk -v heading="### $1. " '/^#+ / { wanted = index($0, heading) == 1 } /^```/ { inside = $0 == "```shell"; next } wanted && inside' \
    "$root/docs/upgrade.md" >step.sh
  [ -s step.sh ] || fail "The manual has no commands for step $1"
  bash -euo pipefail step.sh >step.log 2>&1 || fail "Step $1 failed: $(tail -n 20 step.log)"
}

# contents DATABASE: all definitions, rows, large objects and values of sequences. The order of rows may differ. Each version prints the query of a view
# in its own way, so its result is compared instead. The cluster logs unlogged tables.
contents() {
  { pg_dump --no-publications --no-subscriptions "$1" && sql "$1" -c 'TABLE revenue'; } |
    sed -E '/^CREATE .*VIEW /,/;$/d; /^$|^--|^\\(un)?restrict /d; s/^CREATE UNLOGGED /CREATE /' | LC_ALL=C sort
}

# upgrade OLD NEW
upgrade() {
  export OLD=$1 NEW=$2 PUBLISHER="$1 password=$password"
  local load last first
  # This application is not stopped: the switch must end it without the loss of a commit.
  pgbench --no-vacuum --client 2 --rate "${UPGRADE_RATE:-20}" --time 170 --builtin tpcb-like --file load.sql "$OLD" >load.log 2>&1 &
  load=$!
  manual 2
  kill -0 "$load" || fail "The copy has stopped the application: $(cat load.log)"
  manual 3
  first=$(sql "$NEW" -c "INSERT INTO customer (email) VALUES ('first@example.org') RETURNING extract(epoch FROM clock_timestamp())")
  ! wait "$load" || fail "The old server has not stopped the application"
  last=$(sql "$OLD" -c 'SELECT extract(epoch FROM max(mtime)::timestamptz) FROM pgbench_history')
  [ -n "$last" ] || fail "The application has written nothing"
  [[ $(sql "$OLD" -c 'DELETE FROM note' 2>&1) == *read-only* ]] || fail "The old server accepts writes"

  # The insert shows that the sequence has arrived. Take it back for the comparison.
  sql "$NEW" -c "DELETE FROM customer WHERE email = 'first@example.org'" -c "SELECT setval('customer_id_seq', last_value - 1) FROM customer_id_seq" >/dev/null
  contents "$OLD" >old.sql
  contents "$NEW" >new.sql
  diff old.sql new.sql >differences || fail "The databases differ: $(head -n 20 differences)"
  [ "$(sql "$NEW" -c 'SELECT count(*) >= 500 FROM revenue_stored')" = t ] || fail "The materialized view has too few rows"
  manual 4
  [ "$(sql "$OLD" -c 'SELECT count(*) FROM pg_replication_slots WHERE database = current_database()')" = 0 ] || fail "The old server still has a slot"
  sql "$NEW" -F ' ' -c "SELECT 'Measured: upgrade to', current_setting('server_version'), 'with', pg_size_pretty(pg_database_size(current_database())) || ';',
    'downtime:', round($first - $last, 2), 's'"
}

curl -sS --fail-with-body -o /dev/null -H "@$ADMIN_HEADER" -H 'Content-Type: application/json' "$ADMIN_URL/roles" \
  -d "{\"name\": \"$PGUSER\", \"replication\": true, \"memberOf\": [\"pg_create_subscription\"]}"
createdb "$PGDATABASE"
cluster="host=$PGHOST port=$PGPORT user=$PGUSER dbname=$PGDATABASE"
older=$(start_server 15)
newer=$(start_server 18)

sql "$older" -f "$root/e2e/applications/pg_dump/tables.sql" >/dev/null
sql "$older" <<'SQL'
CREATE EXTENSION citext;
CREATE UNLOGGED TABLE note AS SELECT 'not in the WAL'::citext AS text;
CREATE TABLE "No key" AS SELECT 0 AS n;
GRANT SELECT ON customer TO PUBLIC;
SQL
pgbench --initialize --quiet --scale "${UPGRADE_SCALE:-1}" "$older" 2>load.log
cat >load.sql <<'SQL'
INSERT INTO customer (email) VALUES (gen_random_uuid() || '@example.org');
UPDATE "No key" SET n = n + 1;
SQL

upgrade "$older" "$cluster"
PATH=$programs/18/bin:$PATH upgrade "$cluster" "$newer"

echo "omnisql-import reads the older version, and refuses the newer one"
dropdb --force "$PGDATABASE"
createdb "$PGDATABASE"
import() { OMNISQL_IMPORT_SOURCE="$1 password=$password" "$root/images/postgres/omnisql-import" >import.log 2>&1; }
import "$newer" && status=0 || status=$?
[[ $status = 2 && $(tail -n 1 import.log) == *"server version: 18"* ]] || fail "The import from PostgreSQL 18 ended with $status: $(cat import.log)"
import "$older" || fail "The import from PostgreSQL 15 failed: $(cat import.log)"
rows='SELECT count(*), sum(abalance) FROM pgbench_accounts'
[ "$(sql "$older" -c "$rows")" = "$(sql "$cluster" -c "$rows")" ] || fail "The import from PostgreSQL 15 has other rows"
