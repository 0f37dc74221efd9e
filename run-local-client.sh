#!/usr/bin/env bash
# Generates load on the local cluster, by default with the two clients of config/client-{1,2}.properties.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
# shellcheck source=scripts/jdk.sh
. "$root/scripts/jdk.sh"

jar=$root/client/target/omnisql-client.jar

usage() {
  cat <<'TEXT'
Usage: ./run-local-client.sh [OPTION...] [FILE...]
       ./run-local-client.sh [OPTION...] check bank|set|register|append [ARGUMENT...]

Generates load on the cluster that ./run-local-cluster.sh has started. Each FILE is the profile of one client; the default is
config/client-1.properties and config/client-2.properties. All clients start at the same time. With groups, they use the router.

With check, it runs a consistency workload on all three nodes and fails if it finds a violation.

Environment variables override the settings of the profiles, for example OMNISQL_CLIENT_READ_LEVEL=local.

Options
  --output FOLDER   folder for the results (default: results/DATE-TIME)
  --data FOLDER     data folder of the cluster, if you gave one to ./run-local-cluster.sh
TEXT
}

fail() {
  echo "run-local-client.sh: $*" >&2
  exit 1
}

build() {
  check_checkout "$root"
  if [ -f "$jar" ] && [ -z "$(find "$root/pom.xml" "$root"/{libs/base,client}/{pom.xml,src/main} -newer "$jar" -print -quit)" ]; then
    return
  fi
  command -v mvn >/dev/null || fail "Maven 3.8 or newer is needed to build (Debian: apt-get install maven)"
  echo "Building the client (the first time downloads its libraries) ..."
  local log
  log=$(mktemp)
  if ! (cd "$root" && mvn -B -pl client -am package -Dquick -DskipKubernetes) >"$log" 2>&1; then
    tail -n 40 "$log" >&2
    fail "the build failed; its log is $log"
  fi
  rm -f "$log"
  touch "$jar"
}

cluster_arguments=()
output=""
arguments=()
while [ $# -gt 0 ]; do
  case "$1" in
    --output)
      [ -n "${2:-}" ] || fail "--output needs a folder"
      output=$2 && shift
      ;;
    --data)
      [ -n "${2:-}" ] || fail "--data needs a folder"
      cluster_arguments=(--data "$2") && shift
      ;;
    -h | --help) usage && exit 0 ;;
    check)
      arguments=("$@")
      break
      ;;
    -*) usage >&2 && fail "unknown option $1" ;;
    *) arguments+=("$1") ;;
  esac
  shift
done

find_jdk25
build

urls=()
router=$("$root/run-local-cluster.sh" ${cluster_arguments[@]+"${cluster_arguments[@]}"} url router 2>/dev/null) || router=
for n in 1 2 3; do
  url=${router:-$("$root/run-local-cluster.sh" ${cluster_arguments[@]+"${cluster_arguments[@]}"} url "$n")} ||
    fail "no cluster is running. Start one with ./run-local-cluster.sh"
  urls+=("$url")
done
# The profiles refer to these variables.
export OMNISQL_NODE_1_URL=${urls[0]} OMNISQL_NODE_2_URL=${urls[1]} OMNISQL_NODE_3_URL=${urls[2]}

java=("$JAVA_HOME/bin/java" -XX:+UseSerialGC -Xmx512m -jar "$jar")

if [ "${arguments[0]:-}" = check ]; then
  workload=${arguments[1]:-}
  [ -n "$workload" ] || fail "check needs a workload: bank, set, register or append"
  output=${output:-$root/results/$(date +%Y%m%d-%H%M%S)-$workload}
  # The URIs contain the password and arguments are visible to all users, so the client reads them from a file.
  exec "${java[@]}" check "$workload" "@"<(printf -- '--url\n%s\n' "${urls[@]}") \
    --output "$output" "${arguments[@]:2}"
fi

output=${output:-$root/results/$(date +%Y%m%d-%H%M%S)}
if [ ${#arguments[@]} -eq 0 ]; then
  arguments=("$root/config/client-1.properties" "$root/config/client-2.properties")
fi

# All clients need some time to connect before the first request.
start_at=$(date -u -d '+4 seconds' +%Y-%m-%dT%H:%M:%SZ)
status=0
"${java[@]}" run --start-at "$start_at" --output "$output" "${arguments[@]}" || status=$?
[ "$status" -ne 0 ] || echo "Results: $output. It has a folder for each client; the plots next to these folders show all clients together"
exit "$status"
