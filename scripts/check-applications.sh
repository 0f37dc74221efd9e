#!/usr/bin/env bash
# Runs real applications and libraries against a local cluster of its own: most once at the leader and once at a follower, in an empty database.
# Each folder of e2e/applications is an application. Its install.sh, if there is one, gets libraries and compiles; it ends with 75 if a server that is
# not a package registry does not answer, and the application is skipped. Its run.sh ends with an error at a
# wrong result; it finds the database in DATABASE_URL and in the variables of libpq (PGHOST, ...), and this folder in OMNISQL_SCRIPTS. For the admin
# API it has the address in ADMIN_URL, and the file with the token's header in ADMIN_HEADER. CLUSTER_FOLDER is the cluster's data folder.
# The application sharding comes last and gets a new cluster, which it turns into a sharded database.
# Usage: scripts/check-applications.sh [--install] [NAME...]   (default: all). --install only installs them, and prints the folder
# PRESSURE=true gives the cluster 5 backends, and each application 50 further clients at its node.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
# shellcheck source=scripts/jdk.sh
. "$root/scripts/jdk.sh"
# shellcheck source=scripts/postgresql.sh
. "$root/scripts/postgresql.sh"
sources=$root/e2e/applications
export OMNISQL_SCRIPTS=$root/scripts
cache=${XDG_CACHE_HOME:-$HOME/.cache}/omnisql/applications
seconds_max=${OMNISQL_APPLICATION_SECONDS:-180}
at_follower_only=(import major-upgrade) # They take long, and a follower passes all their statements to the leader.
# As in the cluster tests: on a busy machine the default timeout causes elections, and each ends the applications' open transactions.
export OMNISQL_TIMING_ELECTION_TIMEOUT_TICKS=100
export OMNISQL_POSTGRES_PARAMETERS_WAL_LEVEL=logical # For major-upgrade.
[ "${PRESSURE:-}" != true ] || export OMNISQL_POSTGRES_PARAMETERS_MAX_CONNECTIONS=5

fail() {
  echo "check-applications.sh: $*" >&2
  exit 1
}

installs_only=no
[ "${1:-}" != --install ] || { installs_only=yes && shift; }
names=("$@")
[ $# -gt 0 ] || mapfile -t names < <(cd "$sources" && printf '%s\n' */run.sh | xargs -n 1 dirname)
for name in "${names[@]}"; do
  [ -f "$sources/$name/run.sh" ] || fail "there is no application '$name' in $sources"
done
python3 -c 'import ensurepip' 2>/dev/null || fail "Python 3.14 or newer with its module venv is missing"
find_jdk25

work=$(mktemp -d)
export CLUSTER_FOLDER=$work/cluster
cluster() { "$root/run-local-cluster.sh" --data "$CLUSTER_FOLDER" --port-offset 7000 "$@"; }
pressure=""
end_pressure() {
  [ -z "$pressure" ] || kill "$pressure"
  pressure=""
}
cleanup() {
  end_pressure
  cluster stop >/dev/null 2>&1 || true
  rm -rf "$work"
}
trap cleanup EXIT

# The file of versions is copied last: it marks a complete installation.
install_python() {
  if ! cmp -s "$sources/requirements.txt" "$cache/python/requirements.txt"; then
    echo "Installing the Python libraries ..."
    rm -rf "$cache/python"
    python3 -m venv "$cache/python"
    "$cache/python/bin/pip" install -q --disable-pip-version-check -r "$sources/requirements.txt"
    cp "$sources/requirements.txt" "$cache/python/"
  fi
  PATH=$cache/python/bin:$PATH
}

# install_application NAME: copies the application to the cache and installs it there, unless the copy has the same files already.
install_application() {
  local folder=$cache/$1 files
  files=$(cd "$sources/$1" && find . -type f -exec sha256sum {} + | sort)
  [ "$files" != "$(cat "$folder/installed" 2>/dev/null)" ] || return 0
  rm -rf "$folder"
  cp -r "$sources/$1" "$folder"
  if [ -f "$folder/install.sh" ]; then
    echo "Installing $1 ..."
    (cd "$folder" && ./install.sh) >"$work/install.log" 2>&1 </dev/null || {
      local status=$?
      tail -n 30 "$work/install.log" >&2
      [ $status = 75 ] || fail "$1 cannot be installed"
      return 75
    }
  fi
  echo "$files" >"$folder/installed"
}

start_cluster() {
  node_in_use=""
  cluster --fresh --postgres-programs "$postgresql_17" start >"$work/start.log" 2>&1 || { cat "$work/start.log" >&2; fail "the cluster does not start"; }
}

# node_of_role ROLE: the first node that is a leader or a follower now. Only the first leader is fixed by the settings.
node_of_role() {
  local deadline=$((SECONDS + 60))
  until [[ $(cluster status) =~ node\ ([0-9])\ \ $1\  ]]; do
    [ $SECONDS -lt $deadline ] || fail "no node is a $1"
    sleep 0.5
  done
  echo "${BASH_REMATCH[1]}"
}

# use_node N: for the programs started from now on.
use_node() {
  [ "$1" != "$node_in_use" ] || return 0
  node_in_use=$1
  DATABASE_URL=$(cluster url "$1")
  [[ $DATABASE_URL =~ ^postgresql://(.*):(.*)@(.*):(.*)/(.*)$ ]] || fail "node $1 has no address"
  PGUSER=${BASH_REMATCH[1]} PGPASSWORD=${BASH_REMATCH[2]} PGHOST=${BASH_REMATCH[3]} PGPORT=${BASH_REMATCH[4]} PGDATABASE=${BASH_REMATCH[5]}
  ADMIN_URL=$(cluster admin "$1")/admin/v1 ADMIN_HEADER=$work/cluster/node-$1/admin-header
  export ADMIN_URL ADMIN_HEADER DATABASE_URL PGUSER PGPASSWORD PGHOST PGPORT PGDATABASE
}

failed=()
runs=0
# run NAME ROLE
run() {
  local log="$work/$1 at the $2" started=$SECONDS node
  node=$(node_of_role "$2")
  use_node "$node"
  runs=$((runs + 1))
  if [ "${PRESSURE:-}" = true ]; then
    "$root/scripts/pressure.sh" "$DATABASE_URL" 2>/dev/null &
    pressure=$!
  fi
  if psql -X -q -v ON_ERROR_STOP=1 -c 'SET client_min_messages = warning' -c 'DROP SCHEMA public CASCADE' -c 'CREATE SCHEMA public' \
    -c 'SELECT lo_unlink(oid) FROM pg_largeobject_metadata' >"$log" 2>&1 &&
    (cd "$cache/$1" && timeout --verbose -k 10 "$seconds_max" ./run.sh) >>"$log" 2>&1 </dev/null; then
    echo "ok $1 at the $2 ($((SECONDS - started)) s)"
    sed -n 's/^Measured: /  /p' "$log"
  else
    echo "FAILED $1 at the $2 ($((SECONDS - started)) s)"
    failed+=("$log")
  fi
  end_pressure
}

report_failures() {
  local log
  for log in "${failed[@]}"; do
    echo "== the last lines of ${log##*/}"
    tail -n 30 "$log"
  done
  echo "== the last warnings and errors of the nodes"
  grep -sE '^[0-9: .-]+ (WARN|ERROR) ' "$CLUSTER_FOLDER"/{{,group-*/}node-*/node,router}.log | tail -n 20 || true
  fail "${#failed[@]} of $runs runs failed"
}

mkdir -p "$cache"
install_python
use_postgresql_17 || fail "PostgreSQL 17 is missing"
installed=()
for name in "${names[@]}"; do
  if install_application "$name"; then
    installed+=("$name")
  elif [ $? = 75 ]; then
    echo "SKIPPED: $name: a program that it needs cannot be downloaded" >&2
  else
    fail "$name cannot be installed"
  fi
done
[ $installs_only = no ] || { echo "$cache" && exit 0; }
names=()
for name in "${installed[@]}"; do [ "$name" = sharding ] || names+=("$name"); done
[ ${#names[@]} = 0 ] || start_cluster
for name in "${names[@]}"; do [[ " ${at_follower_only[*]} " == *" $name "* ]] || run "$name" leader; done
for name in "${names[@]}"; do run "$name" follower; done
[ ${#failed[@]} = 0 ] || report_failures
if [[ " ${installed[*]} " == *" sharding "* ]]; then
  "$root/scripts/build.sh" node router
  start_cluster
  seconds_max=$((3 * seconds_max)) run sharding leader
  [ ${#failed[@]} = 0 ] || report_failures
fi
echo "All applications work."
