#!/usr/bin/env bash
# Shards the cluster of a Django application, whose steps must then have the results that they had before. The folder keys has all that changes in the
# application. Then pgbench runs in the sharded database.
set -euo pipefail

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cp -r . "$work"
cd "$work"

cluster() { "$OMNISQL_SCRIPTS/../run-local-cluster.sh" --data "$CLUSTER_FOLDER" "$@"; }
django() { python -m django "$@" --settings settings; }
sql() { psql -XAtq -v ON_ERROR_STOP=1 "$@"; }
step() { echo "== $1 (after $SECONDS s)"; }

step "Django on one cluster"
django migrate --verbosity 0 tracker 0002
# The steps change rows and schema, so this run gets a copy.
createdb unsharded
pg_dump | sql --single-transaction --file - unsharded >/dev/null
PGDATABASE=unsharded django steps >expected

step "new keys"
git apply keys/models.patch
cp keys/*.py tracker/migrations
django migrate --verbosity 0 tracker 0003

step "sharding"
cluster --groups 2 >/dev/null
[[ $(cluster url router) =~ :([0-9]+)/ ]]
export PGPORT=${BASH_REMATCH[1]}
sql --file shard.sql
in_group_2=$(sql -c 'SET omnisql.shard_key = 3' -c 'SELECT array_agg(DISTINCT tenant_id) FROM tracker_task')
[ "$in_group_2" = '{3,4}' ] || { echo "Group 2 has the tasks of the tenants $in_group_2" && exit 1; }

status=0
step "Django through the router"
django steps >actual && diff expected actual || status=1
step pgbench
./pgbench.sh || status=1
exit $status
